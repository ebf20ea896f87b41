"""The staff page of one pair: recording both sides' answers, planning visits and noting phone reports."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from datetime import datetime
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import F
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.apps.care import paper
from mulin.apps.care.actions import pair_resuming, visits
from mulin.apps.care.actions.pairing import HELPER, HOME
from mulin.apps.care.desk.action_subjects import build_care_overview_link, format_pair_title, log_care_access
from mulin.apps.care.desk.lists import describe_visit_state
from mulin.apps.care.desk.people import build_visit_pause_actions
from mulin.apps.care.forms.visits import PairSideForm, PlanVisitForm, VisitForm, VisitOutcomeForm
from mulin.apps.care.models import URGENT, Assessment, FollowUp, Pair, Visit
from mulin.apps.care.queries.due import filter_pairs_responsible_for_visit
from mulin.apps.care.queries.pairs import CARE_PERMISSION, RUNNING, load_current_assessments
from mulin.apps.care.rules.codes import NEEDS, TIPS, list_code_labels
from mulin.apps.care.views.pair_buttons import dispatch_pair_button, flash_visit_planned
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.records import undo_window
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import Action, Link, Record, TimelineItem, build_due_cell, serve_record

VISITS = 12


def _get_pair_or_404(request: Request, uuid: UUID) -> Pair:
    viewer = request.viewer
    pair = gate.get_visible_or_404(
        Pair.objects.select_related("person__place", "helper__person__place"), viewer, "read", uuid=uuid
    )
    gate.require_permission(viewer, CARE_PERMISSION, pair)
    return pair


def list_follow_up_history(rows: Iterable[FollowUp]) -> Iterator[TimelineItem]:
    """Yield timeline items for follow-ups: each one's result, then its cause."""
    for row in rows:
        href = reverse("care:follow_up", args=[row.uuid])
        owner = row.owner.display_name if row.owner else ""
        if row.done_at:
            yield TimelineItem(row.done_at, row.get_result_display())
        tone = "" if row.done_at else "warm" if row.kind in URGENT else "gold"
        who = _("经办：%(name)s") % {"name": owner} if owner else ""
        yield TimelineItem(row.raised_at, row.get_kind_display(), who, href=href, icon="triangle-alert", tone=tone)


def _list_pair_history(row: Pair, made: Iterable[Visit], followed: Iterable[FollowUp]) -> list[TimelineItem]:
    steps = (
        (row.ended_at, _("结对结束：%(why)s") % {"why": row.get_end_display()}),
        (row.began_at, _("开始结对")),
        (row.home_yes_at, _("%(name)s同意") % {"name": row.person.name}),
        (row.helper_yes_at, _("%(name)s同意") % {"name": row.helper.person.name}),
        (row.made_at, _("提出结对")),
    )
    items = list(list_follow_up_history(followed))
    for visit in made:
        title = _("走访：%(service)s") % {"service": visit.get_service_display()}
        # A cancelled visit may have been planned for the future; the history must not run ahead of now.
        at = visit.began_at or min(visit.starts_at, timezone.now())
        items.append(
            TimelineItem(at, title, describe_visit_state(visit), visit.get_outcome_display(), icon="door-open")
        )
    items += [TimelineItem(at, title, icon="handshake") for at, title in steps if at]
    return sorted(items, key=lambda item: item.at or row.made_at, reverse=True)


def _build_pair_actions(request: Request, row: Pair, stands: Assessment | None, now: datetime) -> dict[str, Action]:
    """Build a pair's staff actions; all but planning use the same handlers as the residents' buttons."""
    by = request.viewer
    asked = row.state == Pair.State.PROPOSED
    active = row.state == Pair.State.ACTIVE
    sides = {HOME: row.person.name, HELPER: row.helper.person.name}
    silent = {side: sides[side] for side, yes in ((HOME, row.home_yes_at), (HELPER, row.helper_yes_at)) if not yes}
    visit = {"visit": request.GET.get("visit", "")}

    def save_planned_visit(form: PlanVisitForm) -> None:
        visits.plan_visit(pair=row, by=by, now=now, **form.cleaned_data)
        flash_visit_planned(request, form.cleaned_data["starts_at"])

    def run_button_handler(name: str, _form: object) -> None:
        data = request.POST.copy()
        data["do"] = name
        messages.success(request, dispatch_pair_button(pair=row, data=data, by=by, now=now))

    def build_button_action(name: str, label: str, **more: Any) -> tuple[str, Action]:
        return name, Action(label, partial(run_button_handler, name), success="", **more)

    of_visit = partial(
        build_button_action, form=partial(VisitForm, initial=visit), in_menu=False, intro="care/visit.html"
    )
    either = partial(PairSideForm, sides=sides)
    back_until = undo_window.find_undo_deadline(pair_resuming.find_voluntary_pair_end_time(row), now)
    planning = Action(
        _("安排走访"),
        save_planned_visit,
        partial(PlanVisitForm, needs=stands.needs if stands else ""),
        offered=active and not (stands and stands.paused_until),
        note=_("双方都会收到通知。"),
        success="",
        icon="calendar-days",
        frequent=True,
    )
    return {"plan": planning} | dict(
        [
            build_button_action(
                "yes",
                _("登记同意"),
                form=partial(PairSideForm, sides=silent),
                offered=asked and bool(silent),
                note=_("双方均同意后，当天开始结对。"),
                icon="check",
            ),
            build_button_action("no", _("登记不同意"), form=either, offered=asked, note=_("该户需另行安排帮扶人。")),
            build_button_action(
                "withdraw", _("撤回结对提议"), offered=asked, note=_("将停止征求意见，两人今后仍可配对。")
            ),
            build_button_action(
                "stop",
                _("结束结对"),
                form=either,
                offered=active,
                note=_("请选择提出方。已安排的走访将取消并通知双方，两人今后不再配对。该户需另行安排帮扶人。"),
            ),
            build_button_action(
                "back",
                _("恢复结对"),
                offered=bool(back_until),
                note=_("已安排的走访将恢复。已收到结束通知的一方会收到更正通知。"),
            ),
            build_button_action(
                "allow", _("允许再次配对"), offered=row.parted and not back_until, note=_("须经双方同意。")
            ),
            of_visit("begin", _("登记到达"), note=_("帮扶人来电告知已到达时，由您代为登记。")),
            of_visit(
                "end",
                _("登记走访结果"),
                form=partial(VisitOutcomeForm, initial=visit),
                note=_("登记后须由其他同事核实。"),
            ),
            of_visit("cancel", _("取消走访"), note=_("双方都会收到通知，走访时限不变。")),
            of_visit("not-so", _("登记走访不属实"), note=_("居民表示无人上门。本次不计时长，并转同事跟进。")),
        ]
    )


def _list_pair_links(row: Pair, *, needs_stand_in: bool) -> Iterator[Link]:
    def build_pair_link(label: str, name: str, icon: str = "") -> Link:
        return Link(label, reverse(f"care:{name}", args=[row.uuid]), icon, _("打印") if icon else "")

    if needs_stand_in:
        yield build_pair_link(_("安排替班"), "stand_in")
    if row.state != Pair.State.ENDED:
        yield build_pair_link(_("设置回避"), "apart")
        yield build_pair_link(_("打印征求意见信"), "letters", "printer")
    if row.state == Pair.State.ACTIVE:
        yield build_pair_link(pgettext("button", "打印走访回条"), "slip", "printer")


@declare_page_access(verb=CARE_PERMISSION, post=True)
def show_pair(request: Request, uuid: UUID) -> HttpResponse:
    """Show a pair to staff: both sides, the planned visits and the history."""
    viewer = request.viewer
    now = timezone.now()
    row = _get_pair_or_404(request, uuid)
    today = to_local_date(now)
    stands = load_current_assessments([row.person_id]).get(row.person_id)
    followed = list(row.follow_ups.select_related("owner").order_by(F("done_at").desc(nulls_first=True))[:VISITS])
    latest = list(row.visits.order_by("-starts_at", "-pk")[:VISITS])
    waiting = next((one for one in followed if one.done_at is None), None)
    begun = next((one for one in latest if one.state == Visit.State.BEGUN), None)
    chosen = next((one for one in latest if str(one.uuid) == request.GET.get("visit")), None)

    def build_context() -> dict[str, Any]:
        log_care_access([row.person, row.helper.person], viewer)
        owed = filter_pairs_responsible_for_visit(Pair.objects.filter(pk=row.pk), today).exists()
        return {
            "pair": row,
            "today": today,
            "due": build_due_cell(row.next_due, today) if owed else None,
            "stands": stands,
            "needs": list_code_labels(stands.needs, NEEDS) if stands else [],
            "tips": list_code_labels(stands.tips, TIPS) if stands else [],
            "waiting": waiting,
            "running": [one for one in latest[::-1] if one.state in RUNNING],
            "ended": [one for one in latest if one.ended_at],
            "visit": chosen,
            "history": _list_pair_history(row, (one for one in latest if one.state not in RUNNING), followed),
        }

    record = Record(
        title=format_pair_title(row),
        url=request.path,
        parent=build_care_overview_link(),
        template="care/pair.html",
        facts="care/pair_facts.html",
        context=build_context,
        default_post="plan",
        dated=chosen or row,
    )
    actions = _build_pair_actions(request, row, stands, now)
    if row.state == Pair.State.ACTIVE:
        actions |= build_visit_pause_actions(request, row.person, stands)
    next_step: str | Link = "yes" if row.state == Pair.State.PROPOSED else "plan"
    if waiting:
        next_step = Link(_("去跟进"), reverse("care:follow_up", args=[waiting.uuid]), "arrow-right")
    elif begun:
        next_step = Link(_("登记走访结果"), f"{request.path}?do=end&visit={begun.uuid}", "check")
    elif stands and stands.paused_until:
        next_step = "resume"
    uncovered = row.state == Pair.State.ACTIVE and row.helper.away_until is not None and row.last_on is None
    return serve_record(
        request, record, actions, next_step=next_step, links=_list_pair_links(row, needs_stand_in=uncovered)
    )


@declare_page_access(verb=CARE_PERMISSION, get=False, post=True)
def submit_pair_action(request: Request, uuid: UUID) -> HttpResponse:
    """Perform a pair action that has no form fields, on behalf of one side."""
    row = _get_pair_or_404(request, uuid)
    with refusal_as_message(request, messages.WARNING):
        messages.success(
            request, dispatch_pair_button(pair=row, data=request.POST, by=request.viewer, now=timezone.now())
        )
    return redirect("care:pair", uuid)


@declare_page_access(verb=CARE_PERMISSION)
def download_pair_letters(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of the letters that ask both sides of a pair to agree."""
    now = timezone.now()
    row = _get_pair_or_404(request, uuid)
    return paper.render_pair_letters([row], load_current_assessments([row.person_id]), today=to_local_date(now))


@declare_page_access(verb=CARE_PERMISSION)
def download_visit_report_form(request: Request, uuid: UUID) -> HttpResponse:
    """Return the PDF of the paper report form (slip) that a helper takes along on a visit."""
    return paper.render_visit_report_forms(request, [_get_pair_or_404(request, uuid)])
