"""Staff pages for follow-ups on visits and ended pairs, and for reassigning a visit to the right people."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions import follow_up_outcomes, follow_ups, reopening, visits
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.wrong_person import reassign_visit
from mulin.apps.care.desk.action_subjects import build_pair_action_page_header, format_pair_title, log_care_access
from mulin.apps.care.desk.pairs import list_follow_up_history
from mulin.apps.care.forms.visits import (
    DeathForm,
    HospitalStayForm,
    LateCheckOutForm,
    ReassignVisitForm,
    list_follow_up_results,
)
from mulin.apps.care.models import URGENT, FollowUp, Visit
from mulin.apps.care.queries.follow_ups import find_follow_up_handlers, load_handler_names
from mulin.apps.care.queries.visit_reports import list_follow_up_reports
from mulin.core import gate
from mulin.core.access.participants import resolve_participant_field
from mulin.core.access.second_person import describe_second_person
from mulin.core.dates import to_local_date
from mulin.core.forms.act_day import ActDayForm
from mulin.core.gate import Viewer
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.history import Topic, list_person_history
from mulin.core.people.models import Person
from mulin.core.people.note_parts import build_note_url
from mulin.core.people.queries import mark_kinds
from mulin.core.people.queries.marks import read_column_values
from mulin.core.people.rules.presence import has_departed
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, Link, Record, serve_action, serve_record
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.handing_over import find_step_side

Result = FollowUp.Result
RECENT_CONTACTS = 6


def _build_parent_link(follow_up: FollowUp) -> Link:
    """Return the link to a follow-up's pair, or without one to its resident."""
    if follow_up.pair:
        return Link(format_pair_title(follow_up.pair), reverse("care:pair", args=[follow_up.pair.uuid]))
    return Link(follow_up.person.name, reverse("people:person", args=[follow_up.person.uuid]))


def _find_emergency_contact(person: Person, viewer: Viewer, now: datetime) -> dict[str, str]:
    """Return the name and telephone of a resident's emergency contact, as far as they are recorded."""
    kinds = [mark_kinds.BUILTIN_COLUMNS[code] for code in (mark_kinds.CONTACT, mark_kinds.CONTACT_PHONE)]
    values = read_column_values([person], kinds, viewer=viewer, now=now)[person.pk]
    return {"name": values.get(mark_kinds.CONTACT, ""), "phone": values.get(mark_kinds.CONTACT_PHONE, "")}


def _describe_escalation(search: FollowUp, by: Viewer, now: datetime) -> str:
    """Say whom to telephone about a search that has just been escalated."""
    handler = find_follow_up_handlers(search.person, now).get(search.uuid)
    if handler is None or handler.ref == by.ref:
        return _("已登记。系统中没有可接办的上级，请立即电话向上级报告。")
    return _("已上报，请立即电话告知%(name)s。") % {"name": handler.name}


def save_follow_up_result(row: FollowUp, result: str, day: date, by: Viewer, now: datetime) -> tuple[str, str]:
    """Save a follow-up's result; return what to tell the worker, and the URL to go to next.

    A hospital stay or a death needs a date, so nothing is saved for these two results. The worker is sent on to
    the form that asks for the date and saves the result.
    """
    if result in {Result.HOSPITAL, Result.DIED}:
        # `?do=` opens an action by its key. These two values are the keys in `_build_hospital_and_death_actions`.
        return _("住院或去世还须在紧急待办中填写日期。"), reverse(
            "care:follow_up", args=[row.uuid], query={"do": result}
        )

    if result in {Result.MISSING, Result.ESCALATED}:
        successor = follow_up_outcomes.report_resident_missing(
            row=row, escalate=result == Result.ESCALATED, on=day, by=by, now=now
        )
        # The follow-up that comes next is of the kind MISSING only once the case has been escalated.
        if successor.kind == FollowUp.Kind.MISSING:
            message = _describe_escalation(successor, by, now)
        else:
            message = _("已登记，该待办仍为紧急。如再次查找仍未找到，系统将上报。")
        return message, reverse("care:follow_up", args=[successor.uuid])

    follow_ups.record_follow_up_result(row=row, result=result, on=day, by=by, now=now)
    return _("该待办已处理。"), _build_parent_link(row).href


def _choose_note_subject(follow_up: FollowUp, viewer: Viewer) -> Person:
    """Return the resident, or her helper if only he is left to talk to."""
    if follow_up.pair and follow_up.kind not in URGENT and has_departed(follow_up.person):
        helper = follow_up.pair.helper.person
        is_on_roll = not (helper.guest or has_departed(helper))  # a note cannot be about a guest
        if is_on_roll and gate.has_permission(viewer, "read", helper):
            return helper
    return follow_up.person


def _serve_result(request: Request, follow_up: FollowUp, now: datetime, *, may_handle: bool) -> HttpResponse:
    """Open the note, or store the result that the form of an earlier version posted."""
    with refusal_as_message(request):
        if request.method != "POST":
            require(
                may_handle, _("当前无法“%(action)s”，可能已由同事处理，请查看最新状态。") % {"action": _("登记结果")}
            )
            subject = _choose_note_subject(follow_up, request.viewer)
            return redirect(build_note_url(subject, how="", alarm=str(follow_up.uuid), back=request.path))

        result = request.POST.get("result", "")
        require(result in list_follow_up_results(follow_up.kind), _("请选择处理结果。"))
        form = ActDayForm(request.POST)
        require(form.is_valid(), " ".join(str(errors[0]) for errors in form.errors.values()))

        message, url = save_follow_up_result(follow_up, result, form.cleaned_data["on"], request.viewer, now)
        messages.success(request, message)
        return redirect(url)
    return redirect(request.path)


def _build_hospital_and_death_actions(request: Request, follow_up: FollowUp, now: datetime) -> dict[str, Action]:
    by = request.viewer
    require_open = partial(follow_ups.require_follow_up_open_to, follow_up, by)
    today = to_local_date(now)
    parent_url = _build_parent_link(follow_up).href

    def report_hospital_stay(form: HospitalStayForm) -> str:
        follow_up_outcomes.report_resident_in_hospital(row=follow_up, by=by, now=now, **form.cleaned_data)
        return parent_url

    def report_death(form: DeathForm) -> str:
        follow_up_outcomes.report_resident_death(row=follow_up, by=by, now=now, **form.cleaned_data)
        return reverse("people:person", args=[follow_up.person.uuid])

    if follow_up.pair:
        hospital_note = _(
            "走访将暂停，已安排的走访将取消。帮扶人只会得知居民不在家。到期后，系统会提醒您确认是否恢复走访。"
        )
        hospital_success = _("已登记住院，走访暂停。")
        death_success = _("已登记去世。请亲自告知帮扶人，并作废邻里卡、注销爱心储蓄卡。")
    else:
        hospital_note = _("如该居民有帮扶人，走访将暂停。到期后，系统会提醒您确认是否恢复走访。")
        hospital_success = _("已登记住院。")
        death_success = _("已登记去世。")

    return {
        "hospital": Action(
            _("登记住院"),
            report_hospital_stay,
            partial(HospitalStayForm, initial={"until": today + timedelta(days=7)}),
            guard=require_open,
            note=hospital_note,
            success=hospital_success,
        ),
        "died": Action(
            _("登记去世"),
            report_death,
            partial(DeathForm, initial={"on": follow_up.person.left_on or today}),
            guard=require_open,
            note=_(
                "请先向家属或派出所核实。居民档案将登记为迁出或去世，结对和报名随之结束。如登记有误，"
                "可在居民档案中撤销。"
            ),
            success=death_success,
        ),
    }


def _build_follow_up_actions(request: Request, follow_up: FollowUp, now: datetime) -> dict[str, Action]:
    """Return the actions of a follow-up's page, by the key that selects each in `?do=`."""
    by = request.viewer
    visit = follow_up.visit
    # Nobody may handle their own case. A viewer is involved as the resident, as the helper, or as somebody who
    # recorded the visit that the resident has denied.
    is_uninvolved = not follow_ups.is_involved_in_follow_up(follow_up, by)
    require_open = partial(follow_ups.require_follow_up_open_to, follow_up, by)
    parent_url = _build_parent_link(follow_up).href

    is_owner = follow_up.owner and by.ref == f"login:{follow_up.owner.uuid}"
    actions = {
        "take": Action(
            _("认领"),
            lambda _form: follow_ups.take_over_follow_up(row=follow_up, by=by, now=now),
            guard=require_open,
            offered=not is_owner,
            note=_("该待办将转到您名下。"),
        ),
        "reopen": Action(
            _("撤销处理结果"),
            lambda _form: reopening.reopen_follow_up(row=follow_up, by=by, now=now),
            guard=partial(reopening.require_follow_up_reopenable, follow_up, by),
            note=_("该待办将恢复为未处理。已有联系上本人的记录时，不再重新查找。"),
            success=_("已撤销。"),
            icon="undo-2",
        ),
    }

    if follow_up.kind in URGENT:
        actions |= _build_hospital_and_death_actions(request, follow_up, now)

    if visit is None:
        return actions

    def end_visit(form: LateCheckOutForm) -> str:
        visits.end_visit_retroactively(visit=visit, by=by, now=now, **form.cleaned_data)
        return parent_url

    def undo_denial(_form: object) -> str:
        visits.undo_visit_denial(visit=visit, by=by, now=now)
        return parent_url

    side = find_step_side(request)
    if side and side.is_taker:  # a resident supervisor writes no notes
        actions["uphold"] = Action(
            _("确认未上门"),
            lambda form: follow_ups.record_follow_up_result(
                row=follow_up, result=Result.SPOKE, on=form.cleaned_data["on"], by=by, now=now
            ),
            ActDayForm,
            guard=require_open,
            note=_("请先向双方核实。本次走访不计时长。"),
            frequent=True,
        )

    return actions | {
        # The helper never checked out, so a worker enters the time at which the helper left.
        "left": Action(
            _("补记签退"),
            end_visit,
            LateCheckOutForm,
            guard=partial(visits.require_visit_left_open, visit, by),
            offered=is_uninvolved,
            note=_("补记后须由其他同事核实。"),
        ),
        # The resident said by mistake that nobody had come, so the visit is put up for confirmation again.
        "again": Action(
            _("重新核实"),
            undo_denial,
            guard=require_open,
            offered=follow_up.kind == FollowUp.Kind.DENIED,
            note=_("居民记错时使用，这次走访将恢复为待核实。"),
        ),
    }


@declare_page_access(verb=CARE_PERMISSION, post=True)
def show_follow_up(request: Request, uuid: UUID) -> HttpResponse:
    """Show a follow-up: its cause, its assignee, whom to telephone, and what was done."""
    viewer = request.viewer
    now = timezone.now()
    queryset = FollowUp.objects.select_related(
        "pair__person__place", "pair__helper__person__place", "contact__person__place", "visit", "owner"
    )
    follow_up = gate.get_visible_or_404(queryset, viewer, "read", uuid=uuid)
    pair = follow_up.pair
    person = follow_up.person
    may_handle = follow_up.done_at is None and not follow_ups.is_involved_in_follow_up(follow_up, viewer)
    if get_requested_action(request) == "finish":
        return _serve_result(request, follow_up, now, may_handle=may_handle)

    def build_context() -> dict[str, Any]:
        shown_people = [person, pair.helper.person] if pair else [person]
        log_care_access(shown_people, viewer, field="phone")
        reports = list_follow_up_reports(follow_up, viewer)
        if reports:
            log_care_access([person], viewer)

        with_same_cause = FollowUp.objects.filter(pair=pair, visit=follow_up.visit, contact=follow_up.contact)
        related_follow_ups = list(with_same_cause.order_by("-pk"))
        handler_names = load_handler_names(related_follow_ups, person, now)
        relative = _find_emergency_contact(person, viewer, now)
        history = list(list_follow_up_history(related_follow_ups, handler_names))
        contacts = [] if pair else list_person_history(person, viewer, RECENT_CONTACTS, Topic.VISITS)
        return {
            "row": follow_up,
            "handler_name": handler_names[follow_up.uuid],
            "pair": pair,
            "person": person,
            "relative": relative,
            "urgent": follow_up.kind in URGENT,
            "second_person": partial(
                describe_second_person,
                "care.work",
                follow_up.person.place_path,
                partial(follow_ups.is_involved_in_follow_up, follow_up),
                hands_over=follow_up.kind == FollowUp.Kind.DENIED,
            ),
            "involved": follow_ups.is_involved_in_follow_up(follow_up, viewer),
            "history": history,
            "contacts": contacts,
            "reports": reports,
        }

    record = Record(
        title=_("%(act)s：%(subject)s") % {"act": person.name, "subject": follow_up.title},
        url=request.path,
        parent=_build_parent_link(follow_up),
        template="care/follow_up.html",
        facts="care/follow_up_facts.html",
        dated=follow_up,
        may_hand_over=follow_up.kind == FollowUp.Kind.DENIED and follow_up.done_at is None and not may_handle,
        context=build_context,
    )
    links = []
    if follow_up.visit and follow_up.kind == FollowUp.Kind.DENIED and follow_up.done_at is None:
        links.append(Link(_("更正走访对象"), reverse("care:wrong_person", args=[follow_up.visit.uuid])))

    actions = _build_follow_up_actions(request, follow_up, now)
    result_link = Link(_("登记结果"), f"{request.path}?do=finish", "check")
    return serve_record(request, record, actions, next_step=result_link if may_handle else "", links=links)


@declare_page_access(verb=CARE_PERMISSION, post=True)
def correct_visit_people(request: Request, uuid: UUID) -> HttpResponse:
    """Let staff reassign a visit to the right resident or helper."""
    viewer = request.viewer
    now = timezone.now()
    queryset = Visit.objects.select_related("pair__person__place", "pair__helper__person")
    visit = gate.get_visible_or_404(queryset, viewer, "read", uuid=uuid)
    gate.require_permission(viewer, CARE_PERMISSION, visit)

    @transaction.atomic
    def save_reassignment(form: ReassignVisitForm) -> str:
        day = to_local_date(visit.began_at or visit.starts_at)
        person = visit.pair.person
        if form.cleaned_data["person"]:
            person = resolve_person_field(form, "person", viewer, on=day)

        helper = visit.pair.helper.person
        if form.cleaned_data["helper"]:
            helper = resolve_participant_field(form, "helper", viewer, place_path=person.place_path, on=day)

        reassigned_visit = reassign_visit(visit=visit, helper=helper, person=person, by=viewer, now=now)
        return reverse("care:pair", args=[reassigned_visit.pair.uuid])

    action = Action(
        _("更正走访对象"),
        save_reassignment,
        ReassignVisitForm,
        note=_("已计入的时长将全部冲销，更正后重新核实、审核。公开台账将记录本次更正，只显示编号，不显示姓名。"),
        success=_("已更正走访人员。"),
        button=_("更正"),
        intro="care/visit.html",
    )
    return serve_action(request, build_pair_action_page_header(visit.pair, viewer, visit=visit), action)
