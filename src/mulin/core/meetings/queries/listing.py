"""Queries that list meetings and their attendees."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from django.db.models import F, QuerySet

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Office
from mulin.core.groups.queries import list_local_offices
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.people.models import Person
from mulin.core.people.queries import search_people
from mulin.core.places.queries import get_current_community_path
from mulin.core.records.models import Thread

HELD_STATES = frozenset({Meeting.State.HELD, Meeting.State.MINUTES, Meeting.State.CONFIRMED})
_MAX_SEARCH_RESULTS = 10


def list_visible_meetings(
    viewer: Viewer, *, state: str = "", within: str = "", purpose: str = "list"
) -> QuerySet[Meeting]:
    """List the meetings a viewer may see: undated ones first, then by start time, latest first."""
    meetings = gate.filter_visible(Meeting.objects.filter(place_path__startswith=within), viewer, purpose)
    if state:
        meetings = meetings.filter(state=state)
    return meetings.select_related("thread", "place", "convenor").order_by(F("starts_at").desc(nulls_first=True), "-pk")


def list_meeting_attendance(meeting: Meeting, viewer: Viewer) -> QuerySet[Attendance]:
    """List a meeting's attendance rows, which only its organisers may read."""
    seats = gate.filter_visible(Attendance.objects.filter(meeting=meeting), viewer, "read")
    return seats.select_related("person__place", "office__group").order_by("-pk")


def get_visible_threads_by_number(numbers: Iterable[str], viewer: Viewer) -> dict[str, Thread]:
    """Return the threads with the given register numbers that the viewer may read, keyed by number."""
    given_numbers = [number for number in numbers if number]
    if not given_numbers:
        return {}

    threads = gate.filter_visible(Thread.objects.filter(number__in=given_numbers), viewer, "read")
    return {thread.number: thread for thread in threads}


def search_possible_attendees(text: str, meeting: Meeting, viewer: Viewer) -> list[Person]:
    """Search the residents of a meeting's place by name or flat, for signing them in."""
    if not text.strip():
        return []
    return list(
        search_people(text, viewer=viewer, within=get_current_community_path(meeting.place_path))[:_MAX_SEARCH_RESULTS]
    )


def list_offices_for_meeting(meeting: Meeting, now: datetime) -> QuerySet[Office]:
    """List the offices whose holders may be signed in to a meeting by name."""
    return list_local_offices(meeting.place_path, to_local_date(meeting.starts_at or now))
