"""Pages for managing activities, used by workers and by residents who hold an office or lead one.

`details` (also reached as `desk.file`) is an activity with its programme. `details.row` is the `Activity`, and
`details.open` says that one of its dates is neither over nor cancelled. Each of `details.slots` is one date, whose
`row` is the `Occasion`.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta
from functools import partial
from typing import Any, NamedTuple

from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import ngettext, pgettext_lazy

from mulin.apps.culture import arrangements
from mulin.apps.culture.actions import attendance, dates, lottery, planning, sign_up_deadline
from mulin.apps.culture.actions.sign_ups import sign_up_parties
from mulin.apps.culture.desk import summary
from mulin.apps.culture.desk.activity_desk import ActivityDesk, build_activity_state_cell, list_activity_history
from mulin.apps.culture.desk.telling import Telling
from mulin.apps.culture.forms import planning as forms
from mulin.apps.culture.forms.copying import CopyActivityForm
from mulin.apps.culture.forms.step_form import ActivityActionForm
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import activities, sign_up_lists
from mulin.apps.culture.queries.activities import ProgrammeSlot
from mulin.apps.culture.rules import kinds
from mulin.apps.culture.rules.money import KINDS as MONEY_KINDS
from mulin.core import gate
from mulin.core.dates import ZONE, to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_groups_managed_by
from mulin.core.notifications.arrangements_desk import add_dependency_check
from mulin.core.places.queries import list_communities
from mulin.core.records import money
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    choose_base_template,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text

LATEST = 5  # sign-ups shown
DATES = 120  # occasions shown in each list
TITLE = _("活动课程")


def _may_create_activity(request: Request) -> bool:
    return (
        request.viewer.can_somewhere(RUN_PERMISSION)
        or list_groups_managed_by(request.viewer, to_local_date(timezone.now())).exists()
    )


class _Flag(NamedTuple):
    label: Text
    condition: Q


def _filter_activities_by_community(rows: QuerySet[Activity], paths: list[str]) -> QuerySet[Activity]:
    """Filter activities by community, always including those of the whole sub-district."""
    subdistrict_codes = [path.split("/")[0] for path in paths]
    return rows.filter(place_path__in=[*paths, *(f"{code}/" for code in subdistrict_codes)])


def _list_activities_run_by(viewer: Viewer, now: datetime, *, over: bool, is_searching: bool) -> QuerySet[Activity]:
    """Return the activities that the viewer runs, annotated with `at`: the next date, or the last if `over`."""
    rows = activities.list_visible_activities(viewer, now, purpose="run", over=over).select_related("group")
    # Staff find a stall under its festival, its `parent`. A resident may run only the stall, so it stays listed.
    is_staff = bool(viewer.grants)
    if is_staff and not is_searching:
        rows = rows.filter(parent=None)

    # An activity that is not public is listed only for staff who run activities in its place, and not if cancelled.
    activities_in_scope = Activity.objects.filter(viewer.build_scope_filter(RUN_PERMISSION))
    uncancelled_in_scope = activities_in_scope.exclude(thread__state="cancelled")
    return rows.filter(Q(thread__public=True) | Q(pk__in=uncancelled_in_scope))


@declare_page_access(signed_in=True)
def list_managed_activities(request: Request) -> HttpResponse:
    """List the activities that the viewer runs: coming ones, or finished ones with `?over=1`."""
    viewer = request.viewer
    now = timezone.now()
    over = bool(request.GET.get("over"))
    is_searching = bool(request.GET.get("kind") or request.GET.get("q"))
    rows = _list_activities_run_by(viewer, now, over=over, is_searching=is_searching)

    attendee_sign_ups = SignUp.objects.filter(occasion=None, state__in=activities.ACTIVE)  # a helper's has an occasion
    live_occasions = Occasion.objects.filter(cancelled=False)
    own_or_parts = Q(activity=OuterRef("pk")) | Q(activity__parent=OuterRef("pk"))
    lacks_helpers = Exists(activities.list_understaffed_occasions(now).filter(own_or_parts))
    rows = rows.annotate(
        signed=activities.build_count_subquery(attendee_sign_ups, "activity"),
        dates=activities.build_count_subquery(live_occasions, "activity"),
        short=lacks_helpers,
    )
    flags = {"open": _Flag(_("报名中"), Q(stage=Activity.Stage.OPEN)), "helpers": _Flag(_("缺志愿者"), Q(short=True))}

    def build_title_cell(activity: Any) -> Cell:
        tags = ((flags["helpers"].label, "warm"),) if activity.short else ()
        if activity.thread.public:
            url = reverse("culture:keep", args=[activity.number])
        else:
            # An activity that was recorded afterwards is not public, and has its page in the work log.
            first_occasion = 1
            url = reverse("worklog:event", args=[activity.number, first_occasion])
        return Cell(activity.title, href=url, note=activity.number, tags=tags)

    links = []
    if viewer.can_somewhere(RUN_PERMISSION):
        links.append(Link(_("补记"), reverse("worklog:new", query={"category": "activity"}), "pencil-line"))
    links.append(Link(_("全部活动"), reverse("culture:activities"), "eye"))

    listing = Listing(
        title=TITLE if viewer.grants else _("我负责的活动"),
        rows=rows,
        columns=[
            Column(pgettext_lazy("kind", "活动"), build_title_cell, sort="title"),
            Column(_("编号"), "number", shown=False),
            Column(_("状态"), partial(build_activity_state_cell, over=over)),
            Column(_("类别"), "traits__title", sort="kind"),
            Column(_("主办"), lambda activity: activity.group.title if activity.group else activity.place.title),
            Column(_("最后一场") if over else _("下一场"), "at", sort="at"),  # see `_list_activities_run_by`
            Column(_("场次"), "dates", sort="dates", numeric=True),
            Column(_("报名人数"), lambda activity: activity.signed if activity.traits.signs_up else None, numeric=True),
            Column(pgettext_lazy("activity", "名额"), "places", numeric=True),
        ],
        views=[
            ListTab(_("未结束")),
            *(ListTab(flag.label, f"?only={name}") for name, flag in flags.items()),
            ListTab(_("已结束"), "?over=1"),
        ],
        filters=[
            SearchFilter(_("名称或编号"), ["title", "thread__number"], storable=True),
            ChoiceFilter("kind", _("类别"), kinds.list_activity_kind_choices()),
            ChoiceFilter(
                "place",
                _("社区"),
                [(community.path, community.title) for community in list_communities()],
                apply=_filter_activities_by_community,
            ),
            ChoiceFilter(
                "only",
                _("只看"),
                [(name, flag.label) for name, flag in flags.items()],
                apply=lambda activity_rows, ticked: activity_rows.filter(*(flags[name].condition for name in ticked)),
            ),
            DateFilter(_("日期"), "at__date"),
        ],
        export=Export(NOBODY),
        links=links,
        primary=Link(_("发布活动"), reverse("culture:new"), "plus") if _may_create_activity(request) else "",
        empty=_("暂无活动"),
        layout=choose_base_template(request.viewer),
    )
    return serve_list(request, listing)


def _build_initial_time_and_place(occasion: Occasion) -> dict[str, Any]:
    starts = occasion.starts_at.astimezone(ZONE)
    ends = occasion.ends_at.astimezone(ZONE)
    initial: dict[str, Any] = {"day": starts.date(), "starts": starts.time(), "ends": ends.time()}
    if occasion.room:
        initial["room"] = str(occasion.room.uuid)
    else:
        initial["spot"] = occasion.spot
    return initial


def _announce_with_parts_and_pupils(form: forms.NewActivityForm, now: datetime) -> Activity:
    by = form.viewer
    pupils = form.list_pupils()
    arguments = form.arguments()
    with write_to_register(by=by, now=now):
        activity = planning.announce_activity(by=by, now=now, **arguments)
        is_replay = activity.parts.exists() or activity.sign_ups.exists()
        if is_replay:
            return activity

        for part in form.list_part_arguments():
            try:
                planning.announce_activity(parent=activity, place=activity.place, by=by, now=now, **part)
            except Refusal as refusal:
                message = _("项目“%(title)s”无法复制，可取消勾选后另行添加：%(why)s")
                raise Refusal(message % {"title": part["words"].title, "why": refusal}) from refusal
        if pupils:
            parties = [[pupil] for pupil in pupils]
            sign_up_parties(number=activity.number, parties=parties, namesake=True, by=by, now=now)
    return activity


@declare_page_access(signed_in=True, post=True)
def create_activity(request: Request) -> HttpResponse:
    """Show and handle the form for a new activity; the query string may preset `kind`, `group` or `parent`.

    With `copy`, the number of an earlier activity, the form is filled in from that one.
    """
    viewer = request.viewer
    now = timezone.now()
    parent = None
    initial: dict[str, Any] = {name: request.GET[name] for name in ("kind", "group") if name in request.GET}
    back = Link(TITLE, reverse("culture:desk"))

    parent_number = request.GET.get("parent", "").replace("\x00", "")  # PostgreSQL does not accept NUL in text
    if parent_number:
        details = activities.get_activity_or_404(parent_number, viewer, now, "run")
        parent = details.row
        initial = {"kind": "stall", **initial}
        back = ActivityDesk(request, details).parent
        open_occasions = [slot.row for slot in details.slots if slot.activity == parent and slot.open]
        if open_occasions:
            initial |= _build_initial_time_and_place(open_occasions[0])
    elif not _may_create_activity(request):
        raise Http404

    form_class: Callable[..., forms.NewActivityForm] = forms.NewActivityForm
    if source_number := request.GET.get("copy", "").replace("\x00", ""):
        source = activities.get_activity_or_404(source_number, viewer, now, "run")
        form_class = partial(CopyActivityForm, source=source)
        back = ActivityDesk(request, source).parent

    @transaction.atomic  # naming a colleague creates her record
    def save_new_activity(form: forms.NewActivityForm) -> str:
        activity = _announce_with_parts_and_pupils(form, now)
        next_page = "group-post" if form.cleaned_data.get("then_post") else "culture:keep"
        return reverse(next_page, args=[(parent or activity).number])

    action = Action(
        _("新增项目") if parent else _("发布活动"),
        save_new_activity,
        partial(form_class, viewer=viewer, parent=parent, today=to_local_date(now), initial=initial),
        note=_("除带队人和学员姓名外，其余内容发布后均公开。"),
        success=_("已发布。请打印通知并张贴。"),
        fields="culture/new_fields.html",
    )
    return serve_action(
        request, ActionSubject(title=back.label, url=back.href, layout=choose_base_template(request.viewer)), action
    )


def _build_activity_actions(desk: ActivityDesk) -> dict[str, Action]:
    details = desk.file
    activity = details.row
    planning_action = partial(desk.build_action, group=_("活动安排"))
    closing_action = partial(desk.build_action, group=_("经费和总结"))
    return {
        "posted": planning_action(
            _("张贴抽签结果"),
            forms.LotteryPostedForm,
            lottery.record_lottery_result_posted,
            guard=partial(lottery.require_lottery_drawn, activity),
            offered=not activity.posted_on,
            note=_("请先打印并张贴。张贴日期记入公开台账。"),
            button=_("确认已张贴"),
            intro="culture/posted_intro.html",
            icon="megaphone",
        ),
        "day": planning_action(
            _("整天改期或取消"),
            forms.ChangeDayForm,
            dates.move_or_cancel_activity_day,
            offered=details.open,
            note=_("原因将公开，并通知已报名的居民和志愿者。"),
            button=_("保存并通知"),
            frequent=True,
            icon="calendar-days",
        ),
        "dates": planning_action(
            _("新增场次"),
            forms.AddOccasionsForm,
            dates.add_occasions_to_activity,
            note=_("新增场次将立即公开。"),
            icon="plus",
        ),
        "places": planning_action(
            _("调整名额"),
            forms.PlaceCountsForm,
            lottery.change_activity_seat_counts,
            guard=partial(lottery.require_limited_places, activity),
            note=_("名额数量公开。抽签后新增的名额按候补顺序递补。"),
            frequent=True,
            icon="users-round",
            edits=True,
        ),
        "closing": planning_action(
            _("调整报名截止时间"),
            forms.SignUpDeadlineForm,
            sign_up_deadline.change_sign_up_deadline,
            guard=partial(sign_up_deadline.require_sign_up_open, activity),
            offered=details.open,
            note=_("新的截止时间将记入公开台账，并通知已报名的居民。已张贴的通知请重新打印。"),
            icon="clock",
            edits=True,
        ),
        "words": planning_action(
            _("编辑活动介绍"),
            forms.EditActivityForm,
            planning.update_activity,
            note=_("除带队人姓名外，其余内容发布后均公开。"),
            button=_("保存"),
            icon="pencil-line",
            edits=True,
        ),
        "money": closing_action(
            _("登记收支"),
            forms.ActivityMoneyForm,
            planning.record_activity_money,
            note=_("保存后立即公开，不能修改，只能冲销。"),
            icon="piggy-bank",
        ),
        "counter": closing_action(
            _("冲销"),
            forms.ReverseMoneyForm,
            planning.reverse_activity_money,
            offered=any(
                line.thread_id == activity.thread_id for line in money.list_unreversed_money_lines(details.money)
            ),
            note=_("原记录和冲销原因均公开。"),
            icon="undo-2",
        ),
        "report": summary.build_summary_action(desk),
        "certify": closing_action(
            _("开具学习证明"),
            ActivityActionForm,
            attendance.issue_course_certificates,
            then=lambda _proofs: desk.build_page_url("paper", "certificate"),
            guard=partial(attendance.require_course_finished, activity),
            offered=bool(details.outcome.came),
            note=_("为每位到课居民开具一份，学时按点名册计算。"),
            success="",
            icon="graduation-cap",
        ),
    }


def _suggest_next_activity_step(
    desk: ActivityDesk, actions: dict[str, Action], slots_awaiting_roll: list[ProgrammeSlot]
) -> tuple[Text, str | Link]:
    """Return a hint and the next step, which is the name of one of `actions` or a link to another page.

    The page shows the next step as its primary button. If the named action is not `offered`, it shows none.
    """
    details = desk.file
    activity = details.row

    def build_occasion_link(slot: ProgrammeSlot, label: Text, *, action: str, icon: str) -> Link:
        href = reverse("culture:occasion", args=[slot.activity.number, slot.row.order], query={"do": action})
        return Link(label, href, icon)

    if actions["posted"].is_offered:
        return _("已抽签，请打印并张贴结果。"), "posted"

    if slots_awaiting_roll:
        count = len(slots_awaiting_roll)
        text = ngettext("有 %(n)s 场的点名册尚未录入。", "有 %(n)s 场的点名册尚未录入。", count) % {"n": count}
        return text, build_occasion_link(slots_awaiting_roll[0], _("录入点名册"), action="roll", icon="list-checks")
    if details.open and activity.traits.signs_up:
        return "", Link(_("登记报名"), desk.build_page_url("sign_ups", do="come"), "plus")

    if details.slots_needing_helpers:
        missing_helpers = sum(slot.missing_helpers for slot in details.slots_needing_helpers)
        text = ngettext("还缺 %(n)s 名志愿者。", "还缺 %(n)s 名志愿者。", missing_helpers) % {"n": missing_helpers}
        return text, build_occasion_link(
            details.slots_needing_helpers[0], _("登记志愿者"), action="help", icon="hand-heart"
        )

    attendance_count = details.outcome.came
    has_written_report = bool(activity.outcome)
    if not details.open and attendance_count and not has_written_report:
        return _("活动已结束，请填写总结。"), "report"
    return "", "certify"  # offered only for a finished course, so other activities get no button


@declare_page_access(signed_in=True, post=True)
def manage_activity(request: Request, number: str) -> HttpResponse:
    """Show an activity's management page: dates, missing helpers, latest sign-ups, money and history."""
    viewer = request.viewer
    details = activities.get_activity_or_404(number, viewer, timezone.now(), "run")
    activity = details.row
    desk = ActivityDesk(request, details)
    opens_summary = request.method == "GET" and request.GET.get("do") == "report"
    if opens_summary and (writeup_url := summary.find_writeup_url(desk)):
        return redirect(writeup_url)

    slots_awaiting_roll = [slot for slot in details.slots if slot.awaits_roll_call and slot.row.ends_at <= details.now]
    actions = _build_activity_actions(desk)
    actions["places"] = add_dependency_check(request, actions["places"], activity)
    hint, next_step = _suggest_next_activity_step(desk, actions, slots_awaiting_roll)

    # Last week's dates stay in view, so that she can still note whom she told.
    occasions = Occasion.objects.filter(activities.build_occasions_filter(activity))
    telling = Telling(desk, occasions.filter(ends_at__gt=details.now - timedelta(weeks=1)))
    actions |= telling.build_actions()
    if telling.hint:
        hint = telling.hint
        next_step = "told"

    def build_context() -> dict[str, Any]:
        sign_ups = gate.filter_visible(
            activity.sign_ups.filter(occasion=None, state__in=activities.ACTIVE), viewer, "list"
        )
        paste_links = desk.list_paste_links() if activity.traits.signs_up and details.open else []
        latest_sign_ups = sign_ups.none()
        sign_up_totals = None
        if activity.traits.signs_up:
            latest_sign_ups = sign_ups.select_related("person").order_by("-pk")[:LATEST]
            sign_up_totals = sign_up_lists.compute_sign_up_totals(activity)

        current_slots = [*(slot for slot in details.past_slots if slot.awaits_roll_call), *details.coming_slots]
        past_slots = [slot for slot in details.past_slots if not slot.awaits_roll_call]
        return desk.build_context("keep") | {
            "turn": hint,
            "telling": telling,
            "visible_links": [*paste_links, *desk.list_sign_up_check_links()],
            "setbacks": arrangements.list_activity_setbacks(activity),
            "status": build_activity_state_cell(activity, over=not details.open),
            "current": current_slots[:DATES],
            "past": past_slots[-DATES:],
            "latest": latest_sign_ups,
            "sums": sign_up_totals,
            "real": money.build_money_table(details.money, MONEY_KINDS),
            "planned": money.build_money_table(details.money, MONEY_KINDS, planned=True),
            "history": list_activity_history(activity),
        }

    print_group = _("打印和查看")
    links = [Link(_("打印通知"), desk.build_page_url("notice", "notice"), "printer", print_group, frequent=True)]
    if activity.traits.has_parts:
        links.append(Link(_("新增项目"), reverse("culture:new", query={"parent": number}), "plus", _("活动安排")))
        links.append(Link(_("打印分工表"), desk.build_page_url("paper", "tasks"), "printer", print_group))
    if not activity.parent_id and _may_create_activity(request):
        links.append(Link(_("复制为新活动"), reverse("culture:new", query={"copy": number}), "plus", _("活动安排")))
    if details.outcome.came:
        links.append(Link(_("打印活动账目"), desk.build_page_url("notice", "account"), "printer", print_group))
    links.append(Link(_("预览公开页面"), desk.build_page_url("activity"), "eye", print_group))

    record = Record(
        title=activity.title,
        number=number,
        url=request.path,
        parent=Link(TITLE, reverse("culture:desk")),
        template="culture/keep.html",
        group_post=number,
        facts="culture/activity_facts.html",
        context=build_context,
        layout=choose_base_template(request.viewer),
    )
    return serve_record(request, record, actions, next_step=next_step, links=links)
