"""Chat-group posts about an activity: its notice and its draw result, neither of which names a resident."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.culture import policies
from mulin.apps.culture.draw_posts import build_result_posts_for_group
from mulin.apps.culture.models import Activity
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.apps.culture.rules import formatting
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import GroupPost, shorten_text
from mulin.core.records.models import Thread
from mulin.core.web.public_links import has_public_address
from mulin.core.workbench import Link

MOST_DATES = 4
MOST_CODES = 120


def _list_activity_date_lines(file: ActivityDetails) -> Iterator[tuple[str, str]]:
    """Yield the labelled lines for an activity's next dates, their rooms, and coming cancelled dates."""
    own = [slot.row for slot in file.slots if slot.activity == file.row]
    coming = [row for row in own if row.ends_at > file.now]
    held = [row for row in coming if not row.cancelled]
    shown = held[:MOST_DATES]
    rooms = {row.where for row in held}
    if held:
        spans = [
            f"{formatting.format_day_and_hours(row.starts_at, row.ends_at)} {row.where if len(rooms) > 1 else ''}"
            for row in shown
        ]
        hours = {formatting.format_time_range(row.starts_at, row.ends_at) for row in held}
        if len(held) > 1 and len(hours) == len(rooms) == 1:  # said once, so that each date fits a line of the picture
            spans = [
                _("每次 %(hours)s") % {"hours": hours.pop()},
                *(formatting.format_day_with_weekday(to_local_date(row.starts_at)) for row in shown),
            ]
        more = [_("之后还有 %(n)s 次") % {"n": len(held) - len(shown)}] if len(held) > len(shown) else []
        yield _("时间"), "\n".join(line.strip() for line in (*spans, *more))
    if len(rooms) == 1 and held[0].where:
        yield _("地点"), held[0].where
    if held and (cancelled := [row for row in coming if row.cancelled]):
        yield (
            _("已取消"),
            shorten_text("\n".join(formatting.format_day_and_hours(row.starts_at, row.ends_at) for row in cancelled)),
        )


def _describe_how_to_sign_up(file: ActivityDetails) -> str:
    row = file.row
    if row.places and row.closes_at and row.closes_at <= file.now:
        return _("报名已截止。现在报名，有空位可直接参加，否则排在候补末位。")
    if row.places and row.closes_at:
        return _("共 %(n)s 个名额，%(until)s 截止报名") % {
            "n": row.places,
            "until": formatting.format_weekday_and_time(row.closes_at),
        }
    if row.traits.signs_up:
        return _("需提前报名")
    if file.parts_to_sign_up:
        return shorten_text("\n".join([*file.signing_notes, _("其他项目可直接参加。")]))
    return _("无需报名，欢迎参加")


def _build_activity_notice_chat_post(file: ActivityDetails) -> GroupPost:
    row = file.row
    if not file.open:
        text = _("本活动已取消。") if row.thread.state == "cancelled" else _("本活动已结束。") + f"\n{row.outcome}"
        return GroupPost(kind=str(row.traits.title), title=row.title, text=shorten_text(text), call=_("查看详情"))
    facts = [*_list_activity_date_lines(file), (_("报名须知"), _describe_how_to_sign_up(file))]
    if row.traits.signs_up or file.gaps:
        online = _("扫码或点击链接，填写姓名、门牌和电话即可，无需邻里卡")
        facts.append((_("报名方式"), online if has_public_address() else _("群内接龙、致电社区或到窗口报名")))
    if row.rain_plan:
        facts.append((_("雨天安排"), row.rain_plan))
    if gap := sum(slot.gap for slot in file.gaps):
        facts.append((_("志愿者"), _("还缺 %(n)s 人") % {"n": gap}))
    call = _("报名参加") if row.traits.signs_up else _("查看详情")
    return GroupPost(kind=str(row.traits.title), title=row.title, text=shorten_text(row.text), facts=facts, call=call)


def _build_lottery_result_chat_post(row: Activity) -> GroupPost:
    tickets = sign_up_lists.list_lottery_tickets(row)
    lots = sign_up_lists.compute_lottery_result(row, tickets) if len(tickets) <= MOST_CODES else []
    codes = [
        (_("中签报名号"), _("、").join(sorted(lot.ticket.code for lot in lots if lot.placed))),
        (_("候补名单（按顺序）"), _("、").join(lot.ticket.code for lot in lots if not lot.placed)),
    ]
    sums = {"n": sum(ticket.people for ticket in tickets), "places": row.drawn_for}
    return GroupPost(
        name="draw",
        kind=_("抽签结果"),
        title=row.title,
        text=_("共 %(n)s 人报名，抽取 %(places)s 个名额。请核对您报名条上的报名号。") % sums,
        facts=[(label, value) for label, value in codes if value],
        call=_("查询报名号"),
    )


def build_activity_chat_posts(thread: Thread, now: datetime) -> Iterator[GroupPost]:
    """Yield an activity's group-chat posts: the lottery result while dates are still to come, then the notice."""
    file = ActivityDetails(Activity.objects.select_related("thread").get(thread=thread), now)
    if file.row.day_code and file.open:
        yield _build_lottery_result_chat_post(file.row)
    yield _build_activity_notice_chat_post(file)


def list_organiser_next_step_links(thread: Thread, viewer: Viewer, now: datetime) -> Iterator[Link]:
    """Yield an organiser's links to print or post the wall notice and to return to the activity."""
    row = Activity.objects.select_related("thread", "leader", "parent__leader").get(thread=thread)
    if not policies.may_run_activity(viewer, row, to_local_date(now)):
        return
    record = reverse("culture:keep", args=[row.number])
    if row.stage == Activity.Stage.DRAWN and not row.posted_on:
        yield Link(_("张贴抽签结果"), f"{record}?do=posted", "megaphone")
    else:
        yield Link(_("打印通知"), reverse("culture:notice", args=[row.number, "notice"]), "printer")
    yield Link(_("管理活动"), record, "calendar-days")


def register_group_posts() -> None:
    group_posts.register(
        "activity", build_activity_chat_posts, list_organiser_next_step_links, build_result_posts_for_group
    )
