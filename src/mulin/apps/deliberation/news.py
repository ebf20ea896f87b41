"""The newspaper's announcement of upcoming meetings."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse
from django.utils.timezone import localtime

from mulin.core import gate
from mulin.core.dates import ZONE
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.models import GroupKind
from mulin.core.i18n.date_formats import format_chinese_datetime
from mulin.core.meetings.models import Meeting
from mulin.core.publications import news
from mulin.core.publications.news import (
    TALKS,
    NewsPeriod,
    Story,
)

MAX_UPCOMING_MEETINGS = 8
_OPEN_KINDS = (Meeting.Kind.TALK, Meeting.Kind.ASSEMBLY)
# Other kinds, such as a party or staff meeting, are not announced.
_ATTENDEES: dict[str, str] = {
    Meeting.Kind.COUNCIL: "议事会成员",
    Meeting.Kind.HEARING: "听证代表",
    Meeting.Kind.APPRAISAL: "评议人员",
    Meeting.Kind.DELEGATES: "居民（村民）代表",
    Meeting.Kind.GROUP: "本组村民",
    Meeting.Kind.OWNERS: "业主",
    Meeting.Kind.COLLECTIVE: "集体经济组织成员（代表）",
}


def _describe_meeting(meeting: Meeting) -> str:
    when = format_chinese_datetime(localtime(meeting.starts_at, ZONE))
    who = "欢迎居民参加" if meeting.kind in _OPEN_KINDS else f"请{_ATTENDEES[meeting.kind]}参加"
    return f"{when}，{meeting.announced_room or meeting.place.name}：{meeting.title.rstrip('。')}，{who}。"


def _list_upcoming_meeting_stories(span: NewsPeriod) -> Iterator[Story]:
    """Yield one story that announces the upcoming meetings, each to those whom it is for."""
    rows = Meeting.objects.filter(place_path__below=span.path, state=Meeting.State.NOTICED, starts_at__gt=span.until)
    rows = rows.filter(kind__in=[*_OPEN_KINDS, *_ATTENDEES]).exclude(convenor__kind=GroupKind.BRANCH)
    rows = gate.filter_visible(rows, ANONYMOUS, "read").select_related("place", "facility").order_by("starts_at", "pk")
    meetings = list(rows[:MAX_UPCOMING_MEETINGS])
    if not meetings or span.past:
        return

    is_open_to_all = all(meeting.kind in _OPEN_KINDS for meeting in meetings)
    title = "近期会议" if len(meetings) > 1 else "下次会议"
    yield Story(
        key="coming",
        section=TALKS,
        title=f"{title}，欢迎参加" if is_open_to_all else f"{title}预告",
        text=(*map(_describe_meeting, meetings), "不到会的居民如有意见，可以打电话请工作人员转达。"),
        weight=6,
        must=True,
        link=reverse("calendar"),
    )


def register_news() -> None:
    news.register("deliberation", _list_upcoming_meeting_stories)
