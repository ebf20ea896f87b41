"""The staff page of one pair: recording both sides' answers, planning visits and noting phone reports."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.db.models import F, Q
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.care import paper
from mulin.apps.care.actions import pair_resuming, visits
from mulin.apps.care.actions.existing_pairs import delete_mistaken_pair, require_pair_deletable
from mulin.apps.care.actions.pair_ending import require_not_own_pair
from mulin.apps.care.actions.pairing import HELPER, HOME, require_pair_proposed
from mulin.apps.care.desk.action_subjects import build_care_overview_link, format_pair_title, log_care_access
from mulin.apps.care.desk.lists import describe_visit_state
from mulin.apps.care.desk.mistaken_ends import build_lift_ban_action
from mulin.apps.care.desk.people import build_visit_pause_actions, describe_pair_end
from mulin.apps.care.forms.visits import PairEndForm, PairSideForm, PlanVisitForm, VisitForm, VisitOutcomeForm
from mulin.apps.care.models import URGENT, Assessment, FollowUp, Pair, Visit
from mulin.apps.care.queries.due import filter_pairs_responsible_for_visit
from mulin.apps.care.queries.follow_ups import load_handler_names
from mulin.apps.care.queries.pairs import CARE_PERMISSION, RUNNING, describe_confirmer, load_current_assessments
from mulin.apps.care.queries.visit_reports import select_reports
from mulin.apps.care.rules.codes import NEEDS, TIPS, list_code_labels
from mulin.apps.care.views.pair_buttons import (
    build_pair_buttons,
    build_visit_buttons,
    flash_visit_planned,
    serve_pair_button,
)
from mulin.core import gate
from mulin.core.dates import drop_unknown_time, start_of_day, to_act_moment, to_local_date
from mulin.core.people.models import ContactRecord
from mulin.core.records import undo_window
from mulin.core.records.day_corrections import mark_late_entry
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, TimelineItem, build_due_cell, serve_record

_MAX_SHOWN = 12  # the page shows at most this many visits, and at most this many follow-ups


def _get_pair_or_404(request: Request, uuid: UUID) -> Pair:
    viewer = request.viewer
    pair = gate.get_visible_or_404(
        Pair.objects.select_related("person__place", "helper__person__place"), viewer, "read", uuid=uuid
    )
    gate.require_permission(viewer, CARE_PERMISSION, pair)
    return pair


def list_follow_up_history(follow_ups: Iterable[FollowUp], handler_names: Mapping[UUID, str]) -> Iterator[TimelineItem]:
    """Yield an item for the cause of each follow-up, preceded by an item for its result if it is done."""
    for follow_up in follow_ups:
        href = reverse("care:follow_up", args=[follow_up.uuid])
        handler_name = handler_names[follow_up.uuid]
        if follow_up.done_at:
            done_at = to_act_moment(follow_up.done_on, follow_up.done_at)
            yield TimelineItem(done_at, mark_late_entry(follow_up.get_result_display(), done_at, follow_up.done_at))

        # The tone is the colour that highlights the cause while the follow-up is open.
        if follow_up.done_at:
            tone = ""
        elif follow_up.kind in URGENT:
            tone = "warm"
        else:
            tone = "gold"
        handler_text = _("经办：%(name)s") % {"name": handler_name} if handler_name else ""
        yield TimelineItem(
            follow_up.raised_at,
            follow_up.title,
            who=handler_text,
            href=href,
            icon="triangle-alert",
            tone=tone,
        )


def _list_pair_history(
    pair: Pair, past_visits: list[Visit], follow_up_items: Iterable[TimelineItem]
) -> list[TimelineItem]:
    steps = [(pair.ended_at, describe_pair_end(pair))]
    if pair.is_entered:
        steps.append((pair.made_at, _("登记结对")))
    else:
        steps += [
            (pair.began_at, _("开始结对")),
            (pair.home_yes_at, _("%(name)s同意") % {"name": pair.person.name}),
            (pair.helper_yes_at, _("%(name)s同意") % {"name": pair.helper.person.name}),
            (pair.made_at, _("提出结对")),
        ]

    contacts = ContactRecord.objects.filter(source_uuid__in=[visit.uuid for visit in past_visits])
    typing_times = dict(contacts.values_list("source_uuid", "recorded_at"))

    timeline = list(follow_up_items)
    for visit in past_visits:
        title = _("走访：%(service)s") % {"service": visit.get_service_display()}
        # A cancelled visit may have been planned for the future; the history must not run ahead of now.
        at = visit.began_at or min(visit.starts_at, timezone.now())
        if visit.how == Visit.How.OWN and visit.minutes:  # the helper named a length, but no hour
            at = start_of_day(to_local_date(at))
        title = mark_late_entry(title, visit.ended_at or at, typing_times.get(visit.uuid))
        timeline.append(
            TimelineItem(at, title, describe_visit_state(visit), visit.get_outcome_display(), icon="door-open")
        )

    timeline += [TimelineItem(at, title, icon="handshake") for at, title in steps if at]
    # Every item has a time here; the fallback is for the type, in which `at` is optional.
    timeline.sort(key=lambda item: item.at or pair.made_at, reverse=True)
    if pair.is_entered:
        timeline.append(TimelineItem(pair.start, _("开始结对"), icon="handshake"))
    return [
        replace(item, at=drop_unknown_time(item.at)) if isinstance(item.at, datetime) else item for item in timeline
    ]


def _build_pair_actions(
    request: Request, pair: Pair, assessment: Assessment | None, now: datetime
) -> dict[str, Action]:
    """Build a pair's staff actions; all but planning are the residents' buttons, with a form and a note."""
    by = request.viewer
    require_proposed = partial(require_pair_proposed, pair)
    is_active = pair.state == Pair.State.ACTIVE
    sides = {HOME: pair.person.name, HELPER: pair.helper.person.name}
    agreed_at = {HOME: pair.home_yes_at, HELPER: pair.helper_yes_at}
    unanswered_sides = {side: name for side, name in sides.items() if not agreed_at[side]}
    is_paused = bool(assessment and assessment.paused_until)
    needs = assessment.needs if assessment else ""

    def save_planned_visit(form: PlanVisitForm) -> None:
        visits.plan_visit(pair=pair, by=by, now=now, **form.cleaned_data)
        flash_visit_planned(request, form.cleaned_data["starts_at"])

    def delete_pair(_form: object) -> str:
        delete_mistaken_pair(pair=pair, by=by, now=now)
        return reverse("care:desk")

    buttons = build_pair_buttons(request, pair, now)
    side_form = partial(PairSideForm, sides=sides)
    ended_at = pair_resuming.find_voluntary_pair_end_time(pair)
    undo_deadline = undo_window.find_undo_deadline(ended_at, now)
    plan_action = Action(
        _("安排走访"),
        save_planned_visit,
        partial(PlanVisitForm, needs=needs),
        guard=partial(visits.require_visits_plannable, pair, is_paused=is_paused),
        note=_("双方都会收到通知。"),
        success="",
        icon="calendar-days",
        frequent=True,
    )
    return {
        "plan": plan_action,
        "yes": replace(
            buttons["yes"],
            form=partial(PairSideForm, sides=unanswered_sides),
            guard=require_proposed,
            offered=bool(unanswered_sides),
            note=_("双方均同意后，当天开始结对。"),
            icon="check",
        ),
        "no": replace(buttons["no"], form=side_form, guard=require_proposed, note=_("该户需另行安排帮扶人。")),
        "withdraw": replace(buttons["withdraw"], guard=require_proposed, note=_("将停止征求意见，两人今后仍可配对。")),
        "stop": replace(
            buttons["stop"],
            form=partial(PairEndForm, sides=sides),
            offered=is_active,
            note=_("请选择由哪一方提出。已安排的走访将取消，双方都会收到通知，今后不再配对。请为该户另行安排帮扶人。"),
        ),
        "back": replace(
            buttons["back"],
            guard=partial(undo_window.require_undo_window, ended_at, now),
            note=_("已安排的走访将恢复。已收到结束通知的一方会收到更正通知。"),
        ),
        # Two people who have parted are not paired again until this is lifted.
        "allow": replace(
            buttons["allow"],
            guard=partial(require_not_own_pair, pair, by),
            offered=pair.parted and not undo_deadline,
            note=_("须经双方同意。"),
        ),
        "lift_ban": build_lift_ban_action(request, Q(helper=pair.helper_id, person=pair.person_id)),
        "delete": Action(
            _("删除误登记的结对"),
            delete_pair,
            guard=partial(require_pair_deletable, pair),
            offered=is_active,
            note=_("仅用于登记错的结对，不通知双方。"),
            success=_("已删除。"),
        ),
        **_build_visit_actions(request, pair, now),
    }


def _build_visit_actions(request: Request, pair: Pair, now: datetime) -> dict[str, Action]:
    """Build the staff actions on one visit of a pair; the visit's row links to them."""
    buttons = build_visit_buttons(request, pair, now)
    initial = {"visit": request.GET.get("visit", "")}

    def build_action(name: str, form_class: type[VisitForm], note: str) -> Action:
        form = partial(form_class, initial=initial)
        return replace(buttons[name], form=form, note=note, in_menu=False, intro="care/visit.html")

    return {
        "begin": build_action("begin", VisitForm, _("帮扶人来电告知已到达时，由您代为登记。")),
        "end": build_action("end", VisitOutcomeForm, _("登记后须由其他同事核实。")),
        "cancel": build_action("cancel", VisitForm, _("双方都会收到通知，走访时限不变。")),
        "not-so": build_action("not-so", VisitForm, _("居民表示无人上门。本次不计时长，并转同事跟进。")),
    }


def _describe_confirmer(latest_visits: list[Visit]) -> str:
    """Return who can confirm the latest visit that waits for it, or "" if none does."""
    visit = next((visit for visit in latest_visits if visit.state == Visit.State.ENDED), None)
    return describe_confirmer(visit) if visit else ""


def _list_pair_links(pair: Pair, *, needs_stand_in: bool) -> Iterator[Link]:
    def build_url(view_name: str) -> str:
        return reverse(f"care:{view_name}", args=[pair.uuid])

    if needs_stand_in:
        yield Link(_("安排替班"), build_url("stand_in"))
    if pair.state == Pair.State.ACTIVE:
        yield Link(_("录入帮扶记录表"), reverse("care:visits", query={"do": "sheet"}))
    if pair.state != Pair.State.ENDED:
        yield Link(_("设置回避"), build_url("apart"))
        yield Link(_("打印征求意见信"), build_url("letters"), icon="printer", group=_("打印"))
    if pair.state == Pair.State.ACTIVE:
        yield Link(pgettext("button", "打印走访回条"), build_url("slip"), icon="printer", group=_("打印"))


@declare_page_access(verb=CARE_PERMISSION, post=True)
def show_pair(request: Request, uuid: UUID) -> HttpResponse:
    """Show a pair to staff: both sides, the planned visits and the history."""
    viewer = request.viewer
    now = timezone.now()
    pair = _get_pair_or_404(request, uuid)
    today = to_local_date(now)

    assessment = load_current_assessments([pair.person_id]).get(pair.person_id)
    open_first = F("done_at").desc(nulls_first=True)
    follow_ups = list(pair.follow_ups.order_by(open_first)[:_MAX_SHOWN])
    latest_visits = list(pair.visits.order_by("-starts_at", "-pk")[:_MAX_SHOWN])
    open_follow_up = next((follow_up for follow_up in follow_ups if follow_up.done_at is None), None)
    begun_visit = next((visit for visit in latest_visits if visit.state == Visit.State.BEGUN), None)
    chosen_visit = next((visit for visit in latest_visits if str(visit.uuid) == request.GET.get("visit")), None)

    def build_context() -> dict[str, Any]:
        log_care_access([pair.person, pair.helper.person], viewer)
        is_responsible = filter_pairs_responsible_for_visit(Pair.objects.filter(pk=pair.pk), today).exists()
        due_cell = build_due_cell(pair.next_due, today) if is_responsible else None
        needs = list_code_labels(assessment.needs, NEEDS) if assessment else []
        tips = list_code_labels(assessment.tips, TIPS) if assessment else []

        # RUNNING is planned or begun. All other visits go into the history, including cancelled ones.
        running_visits = [visit for visit in reversed(latest_visits) if visit.state in RUNNING]
        past_visits = [visit for visit in latest_visits if visit.state not in RUNNING]
        correctable_visits = [visit for visit in latest_visits if visit.ended_at]
        handler_names = load_handler_names(follow_ups, pair.person, now)
        reports = select_reports(viewer).filter(visit__in=latest_visits).order_by("-pk")
        return {
            "pair": pair,
            "reports": [report for report in reports if report.has_message],
            "today": today,
            "due": due_cell,
            "stands": assessment,  # the assessment of the resident's needs that is in force, or None
            "needs": needs,
            "tips": tips,
            "waiting": open_follow_up,
            "handler_name": handler_names[open_follow_up.uuid] if open_follow_up else "",
            "confirmer": _describe_confirmer(latest_visits),
            "running": running_visits,
            "ended": correctable_visits,
            "visit": chosen_visit,
            "history": _list_pair_history(pair, past_visits, list_follow_up_history(follow_ups, handler_names)),
        }

    record = Record(
        title=format_pair_title(pair),
        url=request.path,
        parent=build_care_overview_link(),
        template="care/pair.html",
        facts="care/pair_facts.html",
        context=build_context,
        default_post="plan",
        dated=chosen_visit or pair,  # the object whose dates the page's "correct a date" action edits
    )

    actions = _build_pair_actions(request, pair, assessment, now)
    if pair.state == Pair.State.ACTIVE:
        actions |= build_visit_pause_actions(request, pair.person, assessment)
    if chosen_visit and "cancel" in actions:
        actions["cancel"] = replace(actions["cancel"], guard=partial(visits.require_visit_cancellable, chosen_visit))

    next_step: str | Link
    if open_follow_up:
        next_step = Link(_("去跟进"), reverse("care:follow_up", args=[open_follow_up.uuid]), "arrow-right")
    elif begun_visit:
        next_step = Link(_("登记走访结果"), f"{request.path}?do=end&visit={begun_visit.uuid}", "check")
    elif assessment and assessment.paused_until:
        next_step = "resume"
    elif pair.state == Pair.State.PROPOSED:
        next_step = "yes"
    else:
        next_step = "plan"

    is_regular_pair = pair.last_on is None  # a stand-in's pair has a last day
    needs_stand_in = pair.state == Pair.State.ACTIVE and pair.helper.away_until is not None and is_regular_pair
    links = _list_pair_links(pair, needs_stand_in=needs_stand_in)
    return serve_record(request, record, actions, next_step=next_step, links=links)


@declare_page_access(verb=CARE_PERMISSION, get=False, post=True)
def submit_pair_action(request: Request, uuid: UUID) -> HttpResponse:
    """Perform a pair action that has no form fields, on behalf of one side."""
    return serve_pair_button(request, _get_pair_or_404(request, uuid), reverse("care:pair", args=[uuid]))


@declare_page_access(verb=CARE_PERMISSION)
def download_pair_letters(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of the letters that ask both sides of a pair to agree."""
    now = timezone.now()
    pair = _get_pair_or_404(request, uuid)
    return paper.render_pair_letters([pair], load_current_assessments([pair.person_id]), today=to_local_date(now))


@declare_page_access(verb=CARE_PERMISSION)
def download_visit_report_form(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of the paper report form (slip) that a helper takes along on a visit."""
    return paper.render_visit_report_forms(request, [_get_pair_or_404(request, uuid)])
