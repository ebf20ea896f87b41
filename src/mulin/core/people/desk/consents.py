"""Staff pages that record and end a resident's consents and delegations."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.people import actions, queries
from mulin.core.people.desk.resident_record import build_person_action_page_header, get_person_or_404
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.forms.residents import ConsentForm, ConsentWithdrawalForm, DelegationEndForm, DelegationForm
from mulin.core.people.models import Delegation, Person
from mulin.core.refusals import FieldRefusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


@declare_page_access(verb="people.edit", post=True)
def add_consent(request: Request, uuid: UUID) -> HttpResponse:
    """Show and process the form that records a resident's consent."""
    person = get_person_or_404(request.viewer, uuid, "people.edit")
    now = timezone.now()
    delegations = person.delegations_given.select_related("delegate").order_by("pk")

    def record_consent_from_form(form: ConsentForm) -> None:
        data = form.cleaned_data
        given_by = Person.objects.get(uuid=data["given_by"]) if data["given_by"] else None
        actions.record_consent(person=person, by=request.viewer, now=now, **{**data, "given_by": given_by})

    note = _("本人可随时撤回。")
    if queries.needs_guardian_consent(person, now=now):
        note = _("该居民可能未满十四周岁，须由监护人同意。请先将监护人登记为受托人。")

    delegates = [(str(delegation.delegate.uuid), delegation.delegate.name) for delegation in delegations]
    form = partial(ConsentForm, delegates=delegates)
    action = Action(_("登记授权同意"), record_consent_from_form, form, note=note, success=_("已登记授权同意。"))
    return serve_action(request, build_person_action_page_header(person), action)


@declare_page_access(verb="people.edit", post=True)
def revoke_consent(request: Request, uuid: UUID) -> HttpResponse:
    """Show and process the form that withdraws a consent, for one subject or a whole purpose."""
    person = get_person_or_404(request.viewer, uuid, "people.edit")

    def withdraw_consent_from_form(form: ConsentWithdrawalForm) -> None:
        purpose = form.cleaned_data["purpose"]
        subject = form.cleaned_data["subject"] or None
        withdrawn_count = actions.withdraw_consent(
            person=person,
            purpose=purpose,
            subject=subject,
            on=form.cleaned_data["on"],
            by=request.viewer,
            now=timezone.now(),
        )

        if subject is None:
            require(withdrawn_count, _("未撤回任何授权：该居民没有这一类别的有效授权。请核对授权内容。"))
            messages.success(request, _("授权已撤回，立即生效。"))
            return

        if not withdrawn_count:
            why = _("未撤回任何授权：该编号下没有这项授权。如需撤回该类别的全部授权，请清空编号后再提交。")
            raise FieldRefusal(field="subject", why=why)

        messages.success(request, _("已撤回编号 %(number)s 的授权，其他事项不受影响。") % {"number": subject})
        if standing_count := queries.count_standing_consents(person, purpose):
            warning = _("该类别仍有 %(n)s 项授权有效。如本人要求全部停止，请不填编号再撤回一次。")
            messages.warning(request, warning % {"n": standing_count})

    action = Action(
        _("撤回授权"),
        withdraw_consent_from_form,
        partial(ConsentWithdrawalForm, initial={name: request.GET.get(name, "") for name in ("purpose", "subject")}),
        note=_("撤回后，将立即停止依据该授权公开信息、联系本人或登记资料。居民以后可以重新授权。"),
        success="",
    )
    return serve_action(request, build_person_action_page_header(person), action)


@declare_page_access(verb="people.edit", post=True)
def add_delegation(request: Request, uuid: UUID) -> HttpResponse:
    """Show and process the form that records who may act for a resident."""
    viewer = request.viewer
    now = timezone.now()
    person = get_person_or_404(viewer, uuid, "people.edit")

    def create_delegation_from_form(form: DelegationForm) -> None:
        data = form.cleaned_data
        delegate = resolve_person_field(form, "delegate", viewer)
        terms = {name: data[name] for name in ("purposes", "starts_on", "ends_on")}
        actions.create_delegation(principal=person, delegate=delegate, by=viewer, now=now, **terms)

    action = Action(
        _("登记委托代办"),
        create_delegation_from_form,
        partial(DelegationForm, initial={"starts_on": to_local_date(now)}),
        note=_("受托人须已建立居民档案，且只能代办勾选的事项。委托可随时终止。"),
        success=_("已登记委托代办。"),
    )
    return serve_action(request, build_person_action_page_header(person), action)


@declare_page_access(verb="people.edit", post=True)
def terminate_delegation(request: Request, uuid: UUID) -> HttpResponse:
    """Show and process the form that ends a delegation."""
    delegation = gate.get_visible_or_404(
        Delegation.objects.select_related("principal__place", "delegate"), request.viewer, "read", uuid=uuid
    )
    gate.require_permission(request.viewer, "people.edit", delegation.principal)

    def end_delegation(form: DelegationEndForm) -> None:
        now = timezone.now()
        day = form.cleaned_data["on"]
        earlier_day = day if day < to_local_date(now) else None
        ended = actions.end_delegation(delegation=delegation, on=earlier_day, by=request.viewer, now=now)
        if ended.starts_on > to_local_date(now):
            warning = _("该委托尚未开始，只能缩短为 %(day)s 当天有效，此后失效。")
            messages.warning(request, warning % {"day": ended.starts_on.isoformat()})
        elif earlier_day:
            messages.success(request, _("已保存。"))
        else:
            messages.success(request, _("委托已终止，今天之后失效。"))

    action = Action(
        _("终止委托"),
        end_delegation,
        DelegationEndForm,
        note=_("对%(name)s的委托将于今天结束，已代办的事项仍然有效。") % {"name": delegation.delegate.name},
        success="",
    )
    return serve_action(request, build_person_action_page_header(delegation.principal), action)
