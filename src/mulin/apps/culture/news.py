"""Newspaper stories about activities: reports of past ones with their figures, and invitations to coming ones."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from django.db.models import Q
from django.urls import reverse
from django.utils import translation

from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.queries import sign_up_lists
from mulin.apps.culture.queries.activities import ActivityDetails, ProgrammeSlot
from mulin.apps.culture.rules import formatting, kinds
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_chinese_date, format_chinese_datetime
from mulin.core.parsing import amounts
from mulin.core.publications import news
from mulin.core.records import money

AHEAD = timedelta(days=45)
# A story's weight, from 1 to 10, decides how prominently the newspaper prints it.
_FESTIVAL_REPORT_WEIGHT = 7
_INVITATION_WEIGHT = 5
_REPORT_WEIGHT = 4


def _build_activity_news_story(
    activity: Activity, key: str, title: str, paragraphs: list[str], weight: int
) -> news.Story:
    return news.Story(
        key=f"{key}:{activity.number}",
        section=news.HELP,
        title=title,
        text=tuple(news.ensure_full_stop(part) for part in paragraphs if part),
        weight=weight,
        place_path=activity.place_path,
        number=activity.number,
        link=reverse("culture:activity", args=[activity.number]),
    )


def _list_draw_and_helper_paragraphs(details: ActivityDetails, held_slots: list[ProgrammeSlot]) -> list[str]:
    """Return the paragraphs on an activity's seat lottery and on its helpers at the dates held in the period."""
    activity = details.row
    paragraphs = []

    # The draw is reported once, in the period of the first date that was held.
    first_slot_ever_held = next(slot for slot in details.slots if slot.row.came)
    was_drawn = bool(activity.day_code)
    if was_drawn and held_slots[0] == first_slot_ever_held:
        entrant_count = sum(ticket.people for ticket in sign_up_lists.list_lottery_tickets(activity))
        paragraphs.append(
            f"{entrant_count}人报名，{activity.drawn_for}个名额由抽签产生；未中签的居民下次可多一次抽签机会"
        )

    if helper_count := sum(slot.helpers_present for slot in held_slots):
        minutes = sum(slot.helpers_present * slot.row.minutes for slot in held_slots)
        duration = formatting.format_duration(minutes).replace(" ", "")
        paragraphs.append(f"志愿者参与{helper_count}人次，共服务{duration}")

    return paragraphs


def _list_cancellation_paragraphs(slots: list[ProgrammeSlot]) -> list[str]:
    """Return a paragraph for each distinct day and reason among the cancelled dates."""
    cancellations = [
        (format_chinese_date(to_local_date(slot.row.starts_at)), slot.row.why) for slot in slots if slot.row.cancelled
    ]
    return [f"{day}的场次已取消：{why}" for day, why in dict.fromkeys(cancellations)]


def _build_past_activity_news_story(details: ActivityDetails, span: news.NewsPeriod) -> news.Story:
    """Report an activity's dates in the period; its target, spending and outcome only if those are all its dates."""
    activity = details.row
    period_slots = [slot for slot in details.slots if span.since < slot.row.starts_at <= span.until]
    held_slots = [slot for slot in period_slots if slot.row.came]  # `came` is the attendance
    covers_all_dates = len(period_slots) == len(details.slots)

    first_day = format_chinese_date(to_local_date(held_slots[0].row.starts_at))
    last_day = format_chinese_date(to_local_date(held_slots[-1].row.starts_at))
    days = first_day if first_day == last_day else f"{first_day}到{last_day}"
    attendance = sum(slot.row.came for slot in held_slots)
    occasion_count = len(held_slots)
    attendance_text = f"到场{attendance}人" if occasion_count == 1 else f"举办{occasion_count}场，到场{attendance}人次"
    host = activity.group.name if activity.group else activity.place.name
    lead = f"{days}，{host}的“{activity.title}”{attendance_text}"
    expected_attendance = activity.hoped
    if expected_attendance and covers_all_dates:
        lead += f"，原计划{expected_attendance}人次"

    paragraphs = [
        lead,
        *_list_draw_and_helper_paragraphs(details, held_slots),
        *_list_cancellation_paragraphs(period_slots),
    ]
    if covers_all_dates:
        spent_fen = money.compute_money_totals(details.money).went  # `went` sums the expenses; 100 fen are one yuan
        if spent_fen:
            paragraphs.append(f"共支出{amounts.format_hundredths(spent_fen)}元，明细均可查询")
        paragraphs.append(activity.outcome)

    is_festival = activity.traits.has_parts  # a kind of activity that has sub-activities, such as stalls
    weight = _FESTIVAL_REPORT_WEIGHT if is_festival else _REPORT_WEIGHT
    title = f"{activity.title}：{attendance_text}"
    return _build_activity_news_story(activity, "held", title, paragraphs, weight)


def _build_upcoming_activity_news_story(details: ActivityDetails) -> news.Story:
    activity = details.row
    next_occasion = next(slot.row for slot in details.slots if slot.open)
    paragraphs = [f"{format_chinese_datetime(next_occasion.starts_at)}，{next_occasion.where}", activity.text]
    if activity.closes_at and activity.closes_at > details.now:
        paragraphs.append(
            f"{activity.places}个名额，{format_chinese_datetime(activity.closes_at)}前可到窗口或致电报名。报名不分先后，人数超出则抽签"
        )
    elif activity.traits.signs_up:
        paragraphs.append("报名已截止，如有空位仍可补报" if activity.closes_at else "请提前到窗口或致电报名")
    elif details.parts_to_sign_up:
        with translation.override("zh-hans"):
            paragraphs += [*(note.rstrip("。") for note in details.signing_notes), "其他项目可直接参加"]
    else:
        paragraphs.append("无需报名，欢迎参加")

    if missing_helpers := sum(slot.missing_helpers for slot in details.slots_needing_helpers):
        paragraphs.append(f"还需志愿者{missing_helpers}人次")

    return _build_activity_news_story(activity, "coming", f"邀您参加：{activity.title}", paragraphs, _INVITATION_WEIGHT)


def _list_activity_stories(span: news.NewsPeriod) -> Iterator[news.Story]:
    """Yield a report of each activity held in the period, then invitations to those that follow it.

    A festival's sub-activities get no story of their own. The festival is reported if it or any of them was held,
    but it gets an invitation only for a date of its own.
    """
    street_code, _slash, _rest = span.path.partition("/")
    is_local = Q(place_path__startswith=span.path) | Q(place_path=f"{street_code}/")
    activities = Activity.objects.filter(is_local, parent=None, thread__public=True)
    activities = activities.exclude(kind__in=kinds.list_kinds_with_trait("regular"))
    activities = activities.select_related("thread", "place", "group").order_by("pk")

    held_occasions = Occasion.objects.filter(came__gt=0, starts_at__gt=span.since, starts_at__lte=span.until)
    was_held = Q(pk__in=held_occasions.values("activity")) | Q(pk__in=held_occasions.values("activity__parent"))
    for activity in activities.filter(was_held):
        yield _build_past_activity_news_story(ActivityDetails(activity, span.until), span)

    if span.past:  # the period is being reported long afterwards, so invitations would be out of date
        return

    upcoming_occasions = Occasion.objects.filter(
        cancelled=False, starts_at__gt=span.until, starts_at__lt=span.until + AHEAD
    )
    has_unlimited_places = Q(places=None)
    is_joinable = Q(stage=Activity.Stage.OPEN) | has_unlimited_places
    for activity in activities.filter(is_joinable, pk__in=upcoming_occasions.values("activity")):
        yield _build_upcoming_activity_news_story(ActivityDetails(activity, span.until))


def register_news() -> None:
    news.register("activities", _list_activity_stories)
