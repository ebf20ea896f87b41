"""The management page of one date of an activity: attendance, helpers, moving and cancelling."""

from __future__ import annotations

from dataclasses import replace

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.culture import policies
from mulin.apps.culture.actions import attendance, dates, paper_sign_ups, sign_ups
from mulin.apps.culture.desk.activity_desk import ActivityDesk, list_activity_history
from mulin.apps.culture.forms import planning as forms
from mulin.apps.culture.forms.sign_ups import AttendanceForm, ShiftSignUpForm
from mulin.apps.culture.forms.step_form import ActivityActionForm
from mulin.apps.culture.queries import activities
from mulin.apps.culture.queries import attendance as attendance_queries
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Link, Record, choose_base_template, serve_record


@declare_page_access(signed_in=True, post=True)
def manage_occasion(request: Request, number: str, order: int) -> HttpResponse:
    """Show who is expected at or attended one date of an activity, and the next step due."""
    viewer = request.viewer
    now = timezone.now()
    file = activities.get_activity_or_404(number, viewer, now, "run")
    row = gate.get_visible_or_404(
        file.row.occasions.select_related("room"), viewer, "read", order=min(order, dates.MAX_OCCASIONS + 1)
    )
    desk = ActivityDesk(request, file, row)
    lines = attendance_queries.list_attendance_rows(file.row, row)
    on = not row.cancelled
    over = row.ends_at <= now
    helpers = [line for line in lines if line.sign_up and line.sign_up.occasion_id]
    waiting = list(attendance_queries.list_occasion_unconfirmed_shifts(row)) if row.came and helpers else []
    gap = max(0, row.helpers_wanted - len(helpers)) if on and not over else 0
    paper_fits = on and row.helpers_wanted > len(helpers) and paper_sign_ups.may_enter_paper_sign_ups(file.row, viewer)
    wrote = row.recorder in (viewer.person, viewer.ref.rpartition(":")[2])
    actions = {
        "roll": desk.build_action(
            _("更正点名册") if row.rolled_at else _("录入点名册"),
            AttendanceForm,
            attendance.record_attendance,
            offered=on and row.starts_at <= now,
            note=_("只公开到场人数。"),
            button=_("保存点名册"),
            fields="culture/roll_fields.html",
            icon="list-checks",
            edits=True,
        ),
        "confirm": desk.build_action(
            _("确认服务时长"),
            ActivityActionForm,
            attendance.confirm_helper_shifts,
            offered=bool(waiting) and over and not wrote,
            note=_("您将以本人名义证明以上志愿者已提供服务，时长随即转入爱心储蓄卡。"),
            intro="culture/confirm_intro.html",
            icon="shield-check",
        ),
        "help": desk.build_action(
            _("登记志愿者"),
            ShiftSignUpForm,
            sign_ups.sign_up_helpers,
            offered=gap > 0 or paper_fits,
            note=_("志愿者姓名不公开。"),
            icon="hand-heart",
        ),
        "move": desk.build_action(
            _("调整场次"),
            forms.MoveOccasionForm,
            dates.reschedule_activity_occasion,
            offered=not row.came,
            note=_("仅影响本场次，将通知已报名的居民和志愿者。"),
            icon="calendar-days",
            edits=True,
        ),
        "cancel": desk.build_action(
            _("取消场次"),
            forms.CancelOccasionForm,
            dates.cancel_activity_occasion,
            offered=on and not row.came,
            note=_("仅影响本场次，将通知已报名的居民和志愿者。"),
            button=_("停办并通知"),
            icon="circle-x",
        ),
    }
    if file.row.traits.whole:
        note = _("仅影响本场次，当天的项目不变。如需一并调整，请在活动页选择“整天改期或取消”。")
        actions |= {
            name: add_dependency_check(request, replace(actions[name], note=note), row) for name in ("move", "cancel")
        }
    turns = {
        "roll": actions["roll"].offered and not row.rolled_at and _("请按纸质点名册录入到场情况。"),
        "confirm": waiting and _("志愿者的服务时长须由点名人以外的人员确认。"),
        "help": gap and ngettext("还缺 %(n)s 名志愿者。", "还缺 %(n)s 名志愿者。", gap) % {"n": gap},
    }
    next_step, turn = next(((name, text) for name, text in turns.items() if text), ("", ""))
    parent = file.row.parent
    back = parent if parent and policies.may_run_activity(viewer, parent, to_local_date(now)) else file.row
    context = {"occasion": row, "lines": lines, "helpers": helpers, "waiting": waiting, "turn": turn}
    record = Record(
        title=_("%(title)s · 第 %(n)s 场") % {"title": file.row.title, "n": row.order},
        url=request.path,
        parent=Link(back.title, reverse("culture:keep", args=[back.number])),
        template="culture/occasion.html",
        facts="culture/occasion_facts.html",
        context=lambda: (
            desk.build_context()
            | context
            | {
                "stamp": attendance_queries.compute_attendance_checksum(lines),
                "history": list_activity_history(file.row, row.order),
            }
        ),
        layout=choose_base_template(request.viewer),
    )
    links = [*(desk.list_paste_links() if gap > 0 else []), *desk.list_sign_up_check_links()]
    if on and row.starts_at <= now and viewer.can(policies.RUN_PERMISSION, file.row.place_path):
        label = _("照片和台账") if row.rolled_at else _("补记")
        links.append(Link(label, request.path + "?do=log", "camera", frequent=True))
        if request.GET.get("do") == "log":
            return redirect(
                reverse("worklog:event", args=[number, row.order], query={"do": "files"} if row.rolled_at else {})
            )
    return serve_record(request, record, actions, next_step=next_step, links=links)
