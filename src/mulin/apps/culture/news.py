"""The newspaper's invitations to coming activities."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta

from django.db.models import Q
from django.urls import reverse
from django.utils import translation

from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.apps.culture.rules import kinds
from mulin.core.i18n.date_formats import format_chinese_datetime
from mulin.core.publications import news

AHEAD = timedelta(days=45)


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

    return news.Story(
        key=f"coming:{activity.number}",
        section=news.HELP,
        title=f"邀您参加：{activity.title}",
        text=tuple(news.ensure_full_stop(part) for part in paragraphs if part),
        place_path=activity.place_path,
        number=activity.number,
        link=reverse("culture:activity", args=[activity.number]),
    )


def _list_activity_stories(span: news.NewsPeriod) -> Iterator[news.Story]:
    """Yield invitations to what follows the period; a festival gets one only for a date of its own."""
    street_code, _slash, _rest = span.path.partition("/")
    is_local = Q(place_path__startswith=span.path) | Q(place_path=f"{street_code}/")
    activities = Activity.objects.filter(is_local, parent=None, thread__public=True)
    activities = activities.exclude(kind__in=kinds.list_kinds_with_trait("regular"))
    activities = activities.select_related("thread", "place", "group").order_by("pk")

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
