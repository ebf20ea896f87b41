"""The staff list of associations, and the management page of one, for workers and its officers alike.

Three permissions apply. `RUN` is held by the workers who run activities in a place. `FILE` is held by whoever approves
an association's filing (备案), usually the sub-district office. `KEEP` opens the management page: it is given to the
workers with `RUN` at the association's place, and to its own officers.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import partial
from typing import Any

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import ngettext, pgettext_lazy

from mulin.apps.culture.actions import associations as actions
from mulin.apps.culture.actions.associations import FILE, KEEP, PROFILE_FIELDS, RUN
from mulin.apps.culture.associations import describe_association_day
from mulin.apps.culture.desk.association_list import (
    build_association_listing,
    build_association_state_cell,
    list_filing_requirements,
)
from mulin.apps.culture.desk.association_members import build_member_actions
from mulin.apps.culture.forms import associations as association_forms
from mulin.apps.culture.models import Association, FilingRule
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.forms.act_day import ActDayForm
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_office_holders
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.records import money
from mulin.core.records.models import Money
from mulin.core.records.money_forms import MoneyForm, MoneyReversalForm
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, serve_list, serve_record
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.register_history import build_register_timeline

ENTRIES = {
    "association_begun": (_("已录入社团"), "flag"),
    "association_changed": (_("变更名称或类别"), "pencil-line"),
    "association_applied": (pgettext_lazy("history", "申请备案"), "send"),
    "association_returned": (pgettext_lazy("history", "退回申请"), "undo-2"),
    "association_filed": (pgettext_lazy("history", "备案通过"), "shield-check"),
    "association_registered": (pgettext_lazy("history", "录入民政登记"), "shield-check"),
    "association_asleep": (pgettext_lazy("history", "暂停活动"), "pause"),
    "association_woke": (pgettext_lazy("history", "恢复活动"), "rotate-ccw"),
    "association_closed": (pgettext_lazy("history", "解散社团"), "circle-x"),
}
KINDS = {
    "dues": money.MoneyCategory(_("会费"), incoming=True),
    "grant": money.MoneyCategory(_("街道或社区资助"), incoming=True),
    "gift": money.MoneyCategory(_("捐赠"), incoming=True),
    "goods": money.MoneyCategory(_("物品采购"), incoming=False),
    "other": money.MoneyCategory(_("其他支出"), incoming=False),
}


@declare_page_access(verb=RUN, post=True)
def list_managed_associations(request: Request) -> HttpResponse:
    """List the associations where the viewer works, with the filing requirements."""
    context = {"steps": list_filing_requirements(), "excluded": associations.EXCLUDED}
    return serve_list(request, build_association_listing(request), "culture/associations_desk.html", context)


def _build_filing_actions(association: Association, by: Viewer, rules: Iterable[FilingRule]) -> dict[str, Action]:
    arguments: dict[str, Any] = {"number": association.number, "by": by, "now": timezone.now()}
    state = association.state
    build_action = partial(Action, group=_("备案和状态"))
    is_staff = by.can(RUN, association.group.place_path)
    may_file = by.can(FILE, association.group.place_path)

    def build_filing_action(label: Text, step: str, **options: Any) -> Action:
        return build_action(
            label,
            lambda form: actions.record_association_filing(step=step, **form.cleaned_data, **arguments),
            partial(association_forms.FilingForm, step=step, rules=rules),
            guard=partial(actions.require_filing_possible, association, step, by, timezone.localdate()),
            note=_("结果和依据将公开，并通知负责人。"),
            intro="culture/filing_intro.html",
            icon="shield-check",
            **options,
        )

    filing_actions = {
        "apply": build_action(
            _("申请备案"),
            lambda _form: actions.request_association_filing(**arguments),
            guard=partial(associations.require_association_step, state, "association_applied"),
            offered=not association.applied_at,
            note=_("申请后请将材料报送街道办。"),
            intro="culture/filing_intro.html",
            icon="send",
        ),
        "sleep": build_action(
            _("暂停活动"),
            lambda form: actions.suspend_or_close_association(for_good=False, **form.cleaned_data, **arguments),
            association_forms.StoppingForm,
            guard=partial(associations.require_association_step, state, "association_asleep"),
            note=_("须先取消未举办的场次。暂停后可以恢复。"),
            icon="pause",
        ),
        "wake": build_action(
            _("恢复活动"),
            lambda form: actions.reactivate_association(**form.cleaned_data, **arguments),
            ActDayForm,
            guard=partial(associations.require_association_step, state, "association_woke"),
            icon="rotate-ccw",
        ),
    }
    if may_file:
        filing_actions["file"] = build_filing_action(_("审核备案"), associations.FILED, button=_("备案通过"))
        filing_actions["back"] = build_action(
            _("退回申请"),
            lambda form: actions.send_back_filing_request(**form.cleaned_data, **arguments),
            association_forms.AssociationReasonForm,
            guard=partial(actions.require_filing_requested, association),
            note=_("将通知负责人，补齐材料后可重新申请。"),
            icon="undo-2",
        )
        filing_actions["register"] = build_filing_action(_("录入民政登记"), associations.REGISTERED)
    if may_file or is_staff:
        filing_actions["close"] = build_action(
            _("解散社团"),
            lambda form: actions.suspend_or_close_association(for_good=True, **form.cleaned_data, **arguments),
            association_forms.StoppingForm,
            guard=partial(actions.require_association_closable, association, by),
            note=_("解散后不可恢复。已备案的社团将同时公示本年度账目。"),
            icon="circle-x",
        )
    return filing_actions


def _build_profile_actions(association: Association, by: Viewer) -> dict[str, Action]:
    arguments: dict[str, Any] = {"number": association.number, "by": by, "now": timezone.now()}
    build_action = partial(
        Action, group=_("资料和成员"), guard=partial(actions.require_association_not_closed, association)
    )
    profile = {name: getattr(association, name) for name in PROFILE_FIELDS}
    profile |= {"name": association.group.name, "phone": association.group.phone}

    return {
        "describe": build_action(
            _("编辑资料"),
            lambda form: actions.update_association(
                about=form.to_association_profile(), based_on=form.cleaned_data["based_on"], **arguments
            ),
            partial(
                association_forms.EditAssociationForm,
                initial=profile | {"based_on": actions.compute_association_version(association)},
            ),
            note=_("以上内容将在社团页面公开。"),
            button=_("保存"),
            icon="pencil-line",
            edits=True,
        ),
    }


def _build_money_actions(
    association: Association, by: Viewer, lines: list[Money], year_context: dict[str, Any]
) -> dict[str, Action]:
    now = timezone.now()
    build_action = partial(Action, group=_("经费"))

    def record_money_line(form: MoneyForm) -> None:
        money.record_money_lines(
            association.thread, [form.build_money_line()], by=by, now=now, key=form.cleaned_data["key"]
        )

    def reverse_line(form: MoneyReversalForm) -> None:
        cleaned = form.cleaned_data
        money.reverse_money_line(
            association.thread, cleaned["line"], why=cleaned["why"], by=by, now=now, key=cleaned["key"]
        )

    def publish_annual_account(form: association_forms.AccountYearForm) -> str:
        actions.post_annual_account(**form.cleaned_data, number=association.number, by=by, now=now)
        return reverse("culture:association_keep", args=[association.number], query=form.cleaned_data)

    return {
        "pay": build_action(
            _("登记收支"),
            record_money_line,
            partial(MoneyForm, kinds=KINDS),
            offered=association.state != associations.CLOSED or by.can(RUN, association.group.place_path),
            note=_("已在活动中登记的收支会自动计入，请勿重复登记。"),
            icon="piggy-bank",
        ),
        "counter": build_action(
            _("冲销"),
            reverse_line,
            partial(MoneyReversalForm, rows=lines),
            offered=bool(money.list_unreversed_money_lines(lines)),
            note=_("原记录和冲销原因均公开。"),
            icon="undo-2",
        ),
        "post": build_action(
            _("公示年度账目"),
            publish_annual_account,
            partial(association_forms.AccountYearForm, initial={"year": year_context["chosen"]}),
            offered=not year_context["stands"],  # the posted account is missing or out of date
            note=_("以上数据将立即公开并记入公开台账。"),
            intro="culture/year_intro.html",
            icon="megaphone",
        ),
    }


def _build_account_year_context(request: Request, association: Association) -> dict[str, Any]:
    """Return the context for the requested year's account; by default last year if still owed, else this year."""
    today = timezone.localdate()
    first_year = to_local_date(association.thread.opened_at).year
    years = sorted(range(first_year, today.year + 1), reverse=True)
    accounts = {account.year: account for account in association.accounts.all()}

    last_year = today.year - 1
    last_account = accounts.get(last_year)
    is_last_year_posted = last_account is not None and last_account.whole  # `whole`: posted after the year ended
    owes_last_year = queries.owes_annual_account(association, last_year) and not is_last_year_posted
    default_year = last_year if owes_last_year else today.year
    chosen_year = next((year for year in years if str(year) == request.GET.get("year")), default_year)

    figures = queries.compute_annual_figures(association, chosen_year, today)
    account = accounts.get(chosen_year)
    is_up_to_date = False
    if account and queries.parse_posted_figures(account) == figures:
        # An account that was posted during its year must be posted again once the year is over.
        is_up_to_date = account.whole or chosen_year == today.year

    return {
        "years": years,
        "chosen": chosen_year,
        "year": figures,
        "account": account,
        "stands": is_up_to_date,
        "owed": owes_last_year and chosen_year == last_year,
    }


def _suggest_next_association_step(
    association: Association, *, missing_members: int, owes_account: bool, may_file: bool
) -> tuple[Text, str | Link]:
    if association.applied_at:
        if may_file:
            return _("请核对材料，通过备案或退回申请。"), "file"
        return _("请将材料报送街道办，等待审核。"), ""

    if association.state == associations.IDEA:
        if missing_members > 0:
            text = ngettext("再增加 %(n)s 名成员即可申请备案。", "再增加 %(n)s 名成员即可申请备案。", missing_members)
            return text % {"n": missing_members}, "admit"
        return _("成员人数已达标，可以申请备案。"), "apply"

    if owes_account:
        return _("上年度账目尚未公示。"), "post"

    is_active = association.state in associations.ACTIVE
    next_step = _build_new_activity_link(association) if is_active else "wake"
    return "", next_step


def _list_association_history(association: Association) -> list[TimelineItem]:
    return build_register_timeline(association.thread, ENTRIES, describe=describe_association_day, names_residents=True)


def _build_new_activity_link(association: Association) -> Link:
    href = reverse("culture:new", query={"kind": "practice", "group": association.group.uuid})
    return Link(_("安排社团活动"), href, "calendar-days", _("资料和成员"))


@declare_page_access(signed_in=True, post=True)
def manage_association(request: Request, number: str) -> HttpResponse:
    """Show an association's management page: filing, members, money and annual account."""
    viewer = request.viewer
    today = timezone.localdate()
    association = gate.get_visible_or_404(queries.get_association_queryset(), viewer, KEEP, thread__number=number)
    current_memberships = queries.list_current_memberships(association).select_related("person")
    memberships = list(current_memberships.order_by("starts_on", "pk"))
    members = [membership.person for membership in memberships]
    rules = FilingRule.objects.all()
    lines = list(money.list_money_lines(association.thread))
    year_context = _build_account_year_context(request, association)

    page_actions = (
        _build_profile_actions(association, viewer)
        | build_member_actions(association, viewer, memberships)
        | _build_money_actions(association, viewer, lines, year_context)
        | _build_filing_actions(association, viewer, rules)
    )
    # Changing the leader or closing can affect appointments that depend on the group. The pages of these two actions
    # therefore list those appointments, and warn afterwards of any that no longer hold.
    for name in {"lead", "close"} & page_actions.keys():
        page_actions[name] = add_dependency_check(request, page_actions[name], association.group)

    terms = queries.get_filing_requirements(associations.FILED, today, rules)
    hint, next_step = _suggest_next_association_step(
        association,
        missing_members=terms.members - len(members),
        owes_account=year_context["owed"],
        may_file="file" in page_actions,
    )

    # A term counts as held on its last day, so a leader who was replaced today would otherwise still be shown.
    officers = list_office_holders(association.group, today).exclude(ends_on=today).select_related("person")
    is_staff = viewer.can_somewhere(RUN)
    context = {
        **year_context,
        "association": association,
        "status": build_association_state_cell(association),
        "members": members,
        "officers": officers,
        "ahead": queries.list_next_occasions(association, timezone.now()),
        "terms": terms,
        "turn": hint,
        "table": money.build_money_table(lines, KINDS),
    }

    url = request.path
    if "year" in request.GET:
        url += f"?year={year_context['chosen']}"
    list_route = "culture:associations_desk" if is_staff else "culture:associations"

    record = Record(
        title=association.group.title,
        number=number,
        url=url,
        parent=Link(pgettext_lazy("menu", "社团"), reverse(list_route)),
        template="culture/association_keep.html",
        facts="culture/association_facts.html",
        dated=association,  # adds the action that corrects the association's mistyped dates
        context=lambda: context | {"history": _list_association_history(association)},
        layout="desk.html" if is_staff else "base.html",
    )

    links = []
    if association.state not in {associations.CLOSED, associations.ASLEEP}:
        links.append(_build_new_activity_link(association))
    if not is_staff:
        links.append(Link(_("我负责的活动"), reverse("culture:desk"), "list-checks", _("资料和成员"), frequent=True))
    links.append(Link(_("预览公开页面"), reverse("culture:association", args=[number]), "eye", _("资料和成员")))
    return serve_record(request, record, page_actions, next_step=next_step, links=links)
