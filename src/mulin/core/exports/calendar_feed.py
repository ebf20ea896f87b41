"""The shared builder of iCalendar feeds: apps describe events, and revisions are read from the register.

A calendar keeps its old copy of an event unless SEQUENCE has gone up. Here that is the seconds from the opening of the
event's thread to its last change, plus the number of its entries: two changes in one second are two revisions, and no
app has to remember to raise anything.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.db.models import Count, Max
from django.http import HttpRequest, HttpResponse
from icalendar import Calendar, Event

from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.records.models import Entry, Thread

PAST_EVENTS_PERIOD = timedelta(days=92)  # how long an event stays in the calendars that subscribed
REFRESH = timedelta(hours=6)  # after which a subscriber should ask again
_ROOM_VERBS = ("place_opened", "place_changed", "place_closed")
CHUNK = 5000  # thread numbers in one query


@dataclass(frozen=True, kw_only=True)
class FeedEvent:
    """One calendar event of the thread `number`; cancelled events stay listed so that calendars remove them.

    `uid` tells several dates of one thread apart. `room` is the uuid of the facility whose name stands in `location`.
    """

    number: str
    starts: date | datetime
    summary: str
    location: str
    path: str
    uid: str = ""
    ends: datetime | None = None
    description: str = ""
    cancelled: bool = False
    room: str = ""


class Revision(NamedTuple):
    """A thread's iCalendar SEQUENCE number, which only grows, and the time of its last change."""

    sequence: int
    changed_at: datetime


def _load_calendar_event_revisions(numbers: Collection[str]) -> dict[str, Revision]:
    revisions = {}
    sorted_numbers = sorted(numbers)
    for start in range(0, len(sorted_numbers), CHUNK):
        threads = Thread.objects.filter(number__in=sorted_numbers[start : start + CHUNK])
        rows = threads.values_list("number", "opened_at", "changed_at").annotate(Count("entries"), Max("entries__at"))
        for number, opened_at, changed_at, entry_count, last_entry_at in rows:
            last_change = max(opened_at, changed_at, last_entry_at or changed_at)
            seconds_since_opening = int((last_change - opened_at).total_seconds())
            revisions[number] = Revision(seconds_since_opening + entry_count, last_change)

    return revisions


def _load_room_change_times() -> dict[str, list[datetime]]:
    times_by_room = defaultdict(list)
    for payload, at in Entry.objects.filter(verb__in=_ROOM_VERBS).values_list("payload", "at"):
        room_uuid = json.loads(payload).get("place", "-")  # not "", which is the room of an event without one
        times_by_room[room_uuid].append(at)
    return times_by_room


def _build_ical_event(
    request: HttpRequest, feed_event: FeedEvent, revision: Revision, room_changes: list[datetime]
) -> Event:
    changed_at = max([revision.changed_at, *room_changes])
    host, _colon, _port = request.get_host().partition(":")
    properties = {
        "uid": f"{feed_event.uid or feed_event.number}@{host}",
        "dtstart": feed_event.starts,
        "dtend": feed_event.ends,
        "dtstamp": changed_at,
        "last-modified": changed_at,
        "sequence": revision.sequence + len(room_changes),
        "summary": feed_event.summary,
        "location": feed_event.location,
        "description": feed_event.description or None,
        "url": request.build_absolute_uri(feed_event.path),
        "status": "CANCELLED" if feed_event.cancelled else "CONFIRMED",
    }

    event = Event()
    for name, value in properties.items():
        if value is not None:
            event.add(name, value)

    return event


def serve_calendar_feed(request: HttpRequest, events: Iterable[FeedEvent], *, title: str, file: str) -> HttpResponse:
    """Return the events as an iCalendar response with the given title and file name."""
    feed_events = list(events)
    calendar = Calendar()
    properties = {
        "prodid": "-//Mulin//meetings//ZH",
        "version": "2.0",
        "method": "PUBLISH",
        "name": title,
        "x-wr-calname": title,
    }
    for name, value in properties.items():
        calendar.add(name, value)

    calendar.add("refresh-interval", REFRESH, parameters={"VALUE": "DURATION"})

    revisions = _load_calendar_event_revisions({event.number for event in feed_events})
    room_changes = _load_room_change_times() if any(event.room for event in feed_events) else {}
    for event in feed_events:
        ical_event = _build_ical_event(request, event, revisions[event.number], room_changes.get(event.room, []))
        calendar.add_component(ical_event)

    response = HttpResponse(calendar.to_ical(), content_type="text/calendar; charset=utf-8")
    return mark_as_download(response, file, discloses=NOBODY, inline=True)
