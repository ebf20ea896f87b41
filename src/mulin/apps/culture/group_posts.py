"""Chat-group posts about an activity: its notice and its draw result, neither of which names a resident."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.culture import policies
from mulin.apps.culture.draw_posts import build_result_posts_for_group
from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_day_with_weekday, format_time_range, format_weekday_and_time
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import GroupPost, shorten_text
from mulin.core.records.models import Thread
from mulin.core.web.public_links import has_public_address
from mulin.core.workbench import Link

MOST_DATES = 4
MOST_CODES = 120


def _list_time_lines(occasions: Sequence[Occasion]) -> list[str]:
    """Return a line for each of the first dates, with its room if the rooms differ, and how many more follow."""
    shown_occasions = occasions[:MOST_DATES]
    rooms = {occasion.where for occasion in occasions}
    hours = {format_time_range(occasion.starts_at, occasion.ends_at) for occasion in occasions}

    lines = []
    if len(occasions) > 1 and len(hours) == 1 and len(rooms) == 1:
        # State the hours once, so that each date fits one line of the picture.
        lines.append(_("每次 %(hours)s") % {"hours": hours.pop()})
        lines += [format_day_with_weekday(to_local_date(occasion.starts_at)) for occasion in shown_occasions]
    else:
        for occasion in shown_occasions:
            location = occasion.where if len(rooms) > 1 else ""
            lines.append(f"{format_weekday_and_time(occasion.starts_at, occasion.ends_at)} {location}")

    if hidden_count := len(occasions) - len(shown_occasions):
        lines.append(_("之后还有 %(n)s 次") % {"n": hidden_count})
    return [line.strip() for line in lines]


def _list_activity_date_lines(details: ActivityDetails) -> Iterator[tuple[str, str]]:
    """Yield the labelled lines for an activity's next dates, their rooms, and coming cancelled dates."""
    own_occasions = [slot.row for slot in details.slots if slot.activity == details.row]
    upcoming_occasions = [occasion for occasion in own_occasions if occasion.ends_at > details.now]
    live_occasions = [occasion for occasion in upcoming_occasions if not occasion.cancelled]
    rooms = {occasion.where for occasion in live_occasions}

    if live_occasions:
        yield _("时间"), "\n".join(_list_time_lines(live_occasions))

    if len(rooms) == 1 and live_occasions[0].where:
        yield _("地点"), live_occasions[0].where

    cancelled_occasions = [occasion for occasion in upcoming_occasions if occasion.cancelled]
    if live_occasions and cancelled_occasions:
        cancelled_lines = [
            format_weekday_and_time(occasion.starts_at, occasion.ends_at) for occasion in cancelled_occasions
        ]
        yield _("已取消"), shorten_text("\n".join(cancelled_lines))


def _describe_how_to_sign_up(details: ActivityDetails) -> str:
    """Return the notice's text on whether and how to sign up.

    An activity with a limited number of `places` takes sign-ups until `closes_at`, and draws lots if there are too
    many. Otherwise its kind (`traits`) says whether sign-up is needed.
    """
    activity = details.row
    if activity.places and activity.closes_at and activity.closes_at <= details.now:
        return _("报名已截止。现在报名，有空位可直接参加，否则排在候补末位。")

    if activity.places and activity.closes_at:
        return _("共 %(n)s 个名额，%(until)s 截止报名") % {
            "n": activity.places,
            "until": format_weekday_and_time(activity.closes_at),
        }

    if activity.traits.signs_up:
        return _("需提前报名")

    # A festival that is open to all may have sub-activities that need sign-up. `signing_notes` has a sentence for each.
    if details.parts_to_sign_up:
        return shorten_text("\n".join([*details.signing_notes, _("其他项目可直接参加。")]))

    return _("无需报名，欢迎参加")


def _build_activity_notice_chat_post(details: ActivityDetails) -> GroupPost:
    activity = details.row
    if not details.open:
        is_cancelled = activity.thread.state == "cancelled"
        ended_text = _("本活动已结束。") + f"\n{activity.outcome}"
        text = _("本活动已取消。") if is_cancelled else ended_text
        return GroupPost(
            kind=str(activity.traits.title), title=activity.title, text=shorten_text(text), call=_("查看详情")
        )

    facts = [*_list_activity_date_lines(details), (_("报名须知"), _describe_how_to_sign_up(details))]
    short_shifts = details.slots_needing_helpers
    if activity.traits.signs_up or short_shifts:
        if has_public_address():
            instructions = _("扫码或点击链接，填写姓名、门牌和电话即可，无需邻里卡")
        else:
            instructions = _("群内接龙、致电社区或到窗口报名")
        facts.append((_("报名方式"), instructions))
    if activity.rain_plan:
        facts.append((_("雨天安排"), activity.rain_plan))
    if missing_helpers := sum(slot.missing_helpers for slot in short_shifts):
        facts.append((_("志愿者"), _("还缺 %(n)s 人") % {"n": missing_helpers}))

    call = _("报名参加") if activity.traits.signs_up else _("查看详情")
    return GroupPost(
        kind=str(activity.traits.title), title=activity.title, text=shorten_text(activity.text), facts=facts, call=call
    )


def _build_lottery_result_chat_post(activity: Activity) -> GroupPost:
    tickets = sign_up_lists.list_lottery_tickets(activity)
    lots = sign_up_lists.compute_lottery_result(activity, tickets) if len(tickets) <= MOST_CODES else []
    codes = [
        (_("中签报名号"), _("、").join(sorted(lot.ticket.code for lot in lots if lot.placed))),
        (_("候补名单（按顺序）"), _("、").join(lot.ticket.code for lot in lots if not lot.placed)),
    ]
    counts = {"n": sum(ticket.people for ticket in tickets), "places": activity.drawn_for}
    return GroupPost(
        name="draw",
        kind=_("抽签结果"),
        title=activity.title,
        text=_("共 %(n)s 人报名，抽取 %(places)s 个名额。请核对您报名条上的报名号。") % counts,
        facts=[(label, value) for label, value in codes if value],
        call=_("查询报名号"),
    )


def build_activity_chat_posts(thread: Thread, now: datetime) -> Iterator[GroupPost]:
    """Yield an activity's group-chat posts: the lottery result while dates are still to come, then the notice."""
    details = ActivityDetails(Activity.objects.select_related("thread").get(thread=thread), now)
    was_drawn = bool(details.row.day_code)  # the draw is seeded with this code
    if was_drawn and details.open:
        yield _build_lottery_result_chat_post(details.row)
    yield _build_activity_notice_chat_post(details)


def list_organiser_next_step_links(thread: Thread, viewer: Viewer, now: datetime) -> Iterator[Link]:
    """Yield an organiser's links to print or post the wall notice and to return to the activity."""
    activity = Activity.objects.select_related("thread", "leader", "parent__leader").get(thread=thread)
    if not policies.may_run_activity(viewer, activity, to_local_date(now)):
        return

    manage_url = reverse("culture:keep", args=[activity.number])
    if activity.stage == Activity.Stage.DRAWN and not activity.posted_on:
        yield Link(_("张贴抽签结果"), f"{manage_url}?do=posted", "megaphone")
    else:
        yield Link(_("打印通知"), reverse("culture:notice", args=[activity.number, "notice"]), "printer")

    yield Link(_("管理活动"), manage_url, "calendar-days")


def register_group_posts() -> None:
    group_posts.register(
        "activity", build_activity_chat_posts, list_organiser_next_step_links, build_result_posts_for_group
    )
