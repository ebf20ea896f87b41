"""The management page of one date of an activity: attendance, helpers, moving and cancelling."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from functools import partial
from typing import Any

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.culture import policies
from mulin.apps.culture.actions import attendance, dates, paper_sign_ups, sign_ups
from mulin.apps.culture.desk.activity_desk import ActivityDesk, list_activity_history
from mulin.apps.culture.desk.telling import Telling
from mulin.apps.culture.forms import planning as forms
from mulin.apps.culture.forms.sign_ups import AttendanceForm, ShiftSignUpForm
from mulin.apps.culture.forms.step_form import ActivityActionForm
from mulin.apps.culture.models import Activity, Occasion, Presence
from mulin.apps.culture.queries import activities
from mulin.apps.culture.queries import attendance as attendance_queries
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, choose_base_template, serve_record


def _build_occasion_actions(
    desk: ActivityDesk, occasion: Occasion, unconfirmed_shifts: list[Presence], open_places: int
) -> dict[str, Action]:
    def require_helper_wanted() -> None:
        sign_ups.require_room_for_helpers(open_places)
        # Helpers may have signed up on paper in time, so a worker can still enter them after the date is over.
        may_enter_paper = paper_sign_ups.may_enter_paper_sign_ups(desk.file.row, desk.request.viewer)
        sign_ups.require_shift_joinable(occasion, desk.file.now, is_from_paper=may_enter_paper)

    actions = {
        "roll": desk.build_action(
            _("更正点名册") if occasion.rolled_at else _("录入点名册"),
            AttendanceForm,
            attendance.record_attendance,
            guard=partial(attendance.require_occasion_begun, occasion, desk.file.now),
            note=_("只公开到场人数。"),
            button=_("保存点名册"),
            fields="culture/roll_fields.html",
            icon="list-checks",
            edits=True,
        ),
        "confirm": desk.build_action(
            _("确认服务时长"),
            ActivityActionForm,
            partial(attendance.confirm_helper_shifts, approves_hours=True),
            guard=partial(
                attendance.require_shifts_confirmable, occasion, unconfirmed_shifts, desk.request.viewer, desk.file.now
            ),
            offered=bool(unconfirmed_shifts),
            note=_("您将以本人名义证明以上志愿者已提供服务，时长随即转入爱心储蓄卡。"),
            intro="culture/confirm_intro.html",
            icon="shield-check",
        ),
        "help": desk.build_action(
            _("登记志愿者"),
            ShiftSignUpForm,
            sign_ups.sign_up_helpers,
            guard=require_helper_wanted,
            note=_("志愿者姓名不公开。"),
            icon="hand-heart",
        ),
        "move": desk.build_action(
            _("调整场次"),
            forms.MoveOccasionForm,
            dates.reschedule_activity_occasion,
            guard=partial(dates.require_occasion_movable, occasion),
            note=_("仅影响本场次，将通知已报名的居民和志愿者。"),
            icon="calendar-days",
            edits=True,
        ),
        "cancel": desk.build_action(
            _("取消场次"),
            forms.CancelOccasionForm,
            dates.cancel_activity_occasion,
            guard=partial(dates.require_occasion_cancellable, desk.file.row, occasion),
            offered=not occasion.cancelled,
            note=_("仅影响本场次，将通知已报名的居民和志愿者。"),
            button=_("停办并通知"),
            icon="circle-x",
        ),
    }
    if desk.file.row.traits.has_parts:
        note = _("仅调整本场次，当天的其他项目不变。如需一并调整，请在活动页选择“整天改期或取消”。")
        for name in ("move", "cancel"):
            actions[name] = add_dependency_check(desk.request, replace(actions[name], note=note), occasion)
    return actions


def _suggest_next_occasion_step(
    *, awaits_roll: bool, has_unconfirmed_shifts: bool, missing_helpers: int
) -> tuple[str, str]:
    """Return a hint and the name of the action that is due next."""
    if awaits_roll:
        return _("请按纸质点名册录入到场情况。"), "roll"
    if has_unconfirmed_shifts:
        return _("志愿者的服务时长须由点名人以外的人员确认。"), "confirm"
    if missing_helpers:
        hint = ngettext("还缺 %(n)s 名志愿者。", "还缺 %(n)s 名志愿者。", missing_helpers) % {"n": missing_helpers}
        return hint, "help"
    return "", ""


def _choose_breadcrumb_activity(activity: Activity, viewer: Viewer, today: date) -> Activity:
    """Return the festival that an activity is part of, if the viewer may run that, or else the activity itself."""
    festival = activity.parent
    if festival and policies.may_run_activity(viewer, festival, today):
        return festival
    return activity


@declare_page_access(signed_in=True, post=True)
def manage_occasion(request: Request, number: str, order: int) -> HttpResponse:
    """Show who is expected at or attended one date of an activity, and the next step due."""
    viewer = request.viewer
    now = timezone.now()
    details = activities.get_activity_or_404(number, viewer, now, "run")
    activity = details.row
    # The URL accepts any integer, so an oversized one is replaced by the first number that no occasion can have.
    capped_order = min(order, dates.MAX_OCCASIONS + 1)
    occasion = gate.get_visible_or_404(activity.occasions.select_related("room"), viewer, "read", order=capped_order)
    desk = ActivityDesk(request, details, occasion)
    lines = attendance_queries.list_attendance_rows(activity, occasion)

    takes_place = not occasion.cancelled
    is_over = occasion.ends_at <= now

    # Helpers sign up for one occasion, attendees for the whole activity.
    helpers = [line for line in lines if line.sign_up and line.sign_up.occasion_id]
    unconfirmed_shifts = []
    if occasion.came and helpers:
        unconfirmed_shifts = list(attendance_queries.list_occasion_unconfirmed_shifts(occasion))

    open_places = occasion.helpers_wanted - len(helpers)
    is_understaffed = takes_place and open_places > 0
    missing_helpers = open_places if is_understaffed and not is_over else 0

    may_confirm = bool(attendance.list_shifts_to_confirm(occasion, unconfirmed_shifts, viewer))
    actions = _build_occasion_actions(desk, occasion, unconfirmed_shifts, open_places)
    telling = Telling(desk, activity.occasions.filter(pk=occasion.pk))
    actions |= telling.build_actions()
    hint, next_step = _suggest_next_occasion_step(
        awaits_roll=actions["roll"].is_offered and not occasion.rolled_at,
        has_unconfirmed_shifts=bool(unconfirmed_shifts),
        missing_helpers=missing_helpers,
    )
    if next_step == "confirm" and not may_confirm:
        hint += " " + attendance.describe_shift_confirmer(occasion, unconfirmed_shifts)
    if telling.hint:
        hint = telling.hint
        next_step = "told"

    parent_activity = _choose_breadcrumb_activity(activity, viewer, to_local_date(now))

    def build_context() -> dict[str, Any]:
        return {
            **desk.build_context(),
            "occasion": occasion,
            "lines": lines,
            "helpers": helpers,
            "waiting": unconfirmed_shifts,
            "turn": hint,
            "telling": telling,
            "stamp": attendance_queries.compute_attendance_checksum(lines),
            "history": list_activity_history(activity, occasion.order),
        }

    record = Record(
        title=_("%(title)s · 第 %(n)s 场") % {"title": activity.title, "n": occasion.order},
        url=request.path,
        parent=Link(parent_activity.title, reverse("culture:keep", args=[parent_activity.number])),
        template="culture/occasion.html",
        facts="culture/occasion_facts.html",
        context=build_context,
        layout=choose_base_template(request.viewer),
    )

    paste_links = desk.list_paste_links() if missing_helpers else []
    links = [*paste_links, *desk.list_sign_up_check_links()]

    # The occasion's photos and log are kept by the worklog app. The link to them leads to this view with `?do=log`,
    # which redirects there.
    has_begun = takes_place and occasion.starts_at <= now
    may_open_work_log = has_begun and viewer.can(policies.RUN_PERMISSION, activity.place_path)
    if may_open_work_log and request.GET.get("do") == "log":
        query = {"do": "files"} if occasion.rolled_at else {}
        return redirect(reverse("worklog:event", args=[number, occasion.order], query=query))
    if may_open_work_log:
        label = _("照片和台账") if occasion.rolled_at else _("补记")
        links.append(Link(label, request.path + "?do=log", "camera", frequent=True))

    return serve_record(request, record, actions, next_step=next_step, links=links)
