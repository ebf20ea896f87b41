"""Queries for meetings by date, and meetings as calendar feed events."""

from __future__ import annotations

from datetime import datetime
from operator import attrgetter

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.exports.calendar_feed import FeedEvent
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.places.models import list_title_columns

LIST_COLUMNS = (
    "title",
    "kind",
    "state",
    "starts_at",
    "room",
    "facility__ends_on",
    "thread__number",
    *list_title_columns("place"),
)


def _list_scheduled_meetings(viewer: Viewer, within: str) -> QuerySet[Meeting]:
    """Return the visible meetings that have a start time, leaving out those only requested so far."""
    meetings = gate.filter_visible(Meeting.objects.filter(place_path__startswith=within), viewer, "list")
    scheduled_meetings = meetings.filter(starts_at__isnull=False)
    return scheduled_meetings.select_related("thread", "place", "facility").order_by("starts_at", "pk")


def list_meetings_between(viewer: Viewer, first: datetime, last: datetime, *, within: str = "") -> QuerySet[Meeting]:
    """Return the meetings that start from `first` up to `last`, with only the columns that a list shows."""
    return _list_scheduled_meetings(viewer, within).filter(starts_at__gte=first, starts_at__lt=last).only(*LIST_COLUMNS)


def list_meeting_calendar_events(since: datetime, *, within: str = "") -> list[FeedEvent]:
    """Return a calendar event for every meeting from `since` on, the same for every subscriber."""
    meetings = _list_scheduled_meetings(ANONYMOUS, within).filter(starts_at__gte=since)
    return [build_meeting_calendar_event(meeting) for meeting in meetings.prefetch_related("agenda")]


def build_meeting_calendar_event(meeting: Meeting) -> FeedEvent:
    """Build the calendar event of a scheduled meeting, without an end time, which is not known."""
    assert meeting.starts_at is not None  # noqa: S101  only scheduled meetings are passed in
    items = sorted(meeting.agenda.all(), key=attrgetter("order"))
    description_lines = [meeting.notice, *(f"{item.order}. {item.title}" for item in items)]
    return FeedEvent(
        number=meeting.thread.number,
        starts=meeting.starts_at,
        summary=_("%(kind)s：%(title)s") % {"kind": meeting.get_kind_display(), "title": meeting.title},
        location=f"{meeting.place.title} {meeting.announced_room}".strip(),
        description="\n".join(part for part in description_lines if part),
        path=reverse("deliberation:meeting", args=[meeting.thread.number]),
        cancelled=meeting.state in {Meeting.State.CANCELLED, Meeting.State.INQUORATE},
        room=str(meeting.facility.uuid) if meeting.facility else "",
    )
