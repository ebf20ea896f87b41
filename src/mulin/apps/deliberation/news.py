"""The newspaper's announcement of upcoming meetings."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse
from django.utils.timezone import localtime

from mulin.core import gate
from mulin.core.dates import ZONE
from mulin.core.gate import ANONYMOUS
from mulin.core.i18n.date_formats import format_chinese_datetime
from mulin.core.meetings.models import Meeting
from mulin.core.publications import news
from mulin.core.publications.news import (
    TALKS,
    NewsPeriod,
    Story,
    ensure_full_stop,
)

MAX_UPCOMING_MEETINGS = 8


def _list_upcoming_meeting_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield one story that announces the upcoming meetings, if there are any."""
    meetings = Meeting.objects.filter(
        place_path__below=span.path, state=Meeting.State.NOTICED, starts_at__gt=span.until
    )
    meetings = gate.filter_visible(meetings, ANONYMOUS, "read").select_related("place").order_by("starts_at", "pk")
    lines = [
        f"{format_chinese_datetime(localtime(meeting.starts_at, ZONE))}，"
        f"{meeting.room or meeting.place.name}：{ensure_full_stop(meeting.title)}"
        for meeting in meetings[:MAX_UPCOMING_MEETINGS]
    ]
    if lines and not span.past:
        yield Story(
            key="coming",
            section=TALKS,
            title="近期会议，欢迎参加" if len(lines) > 1 else "下次会议，欢迎参加",
            text=("欢迎居民到会发言。行动不便的，可以打电话请工作人员转达意见。", *lines),
            weight=6,
            must=True,
            link=reverse("calendar"),
        )


def register_news() -> None:
    news.register("deliberation", _list_upcoming_meeting_stories)
