"""Meetings by their time, and as events for everybody's own calendar."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from icalendar import Calendar, Event

from mulin.core import gate
from mulin.core.gate import PASSER_BY, Viewer
from mulin.core.meetings.models import AgendaItem, Meeting

PAST = timedelta(days=92)  # how long a meeting stays in the calendars that subscribed
MOST = 500
AGAIN = timedelta(hours=6)  # after which a subscriber should ask again
LISTED = (
    "title",
    "kind",
    "state",
    "starts_at",
    "room",
    "thread__number",
    "place__kind",
    "place__name",
    "place__name_en",
)
_STANDING = {"cancelled": "CANCELLED", "inquorate": "CANCELLED"}


def _called(viewer: Viewer, within: str) -> QuerySet[Meeting]:
    """Meetings with a time; one that was only asked for is in no calendar."""
    rows = gate.visible(Meeting.objects.filter(place_path__startswith=within), viewer, "list")
    return rows.filter(starts_at__isnull=False).select_related("thread", "place").order_by("starts_at", "pk")


def between(viewer: Viewer, first: datetime, last: datetime, *, within: str = "") -> QuerySet[Meeting]:
    """The meetings from one moment up to another, with what a list shows of them."""
    return _called(viewer, within).filter(starts_at__gte=first, starts_at__lt=last).only(*LISTED)


def feed(now: datetime, *, within: str = "") -> list[Meeting]:
    """What a calendar that subscribes is told, whoever asks: the last three months and all that is called."""
    rows = _called(PASSER_BY, within).filter(starts_at__gte=now - PAST)
    return list(rows.prefetch_related("agenda")[:MOST])


def calendar(meetings: Iterable[Meeting], *, title: str, host: str, link: Callable[[str], str]) -> Calendar:
    """Meetings as a calendar of that title; `link` gives the address of a number."""
    made = Calendar()
    facts = {"prodid": "-//Mulin//meetings//ZH", "version": "2.0", "method": "PUBLISH"}
    for name, value in (facts | {"name": title, "x-wr-calname": title}).items():
        made.add(name, value)
    made.add("refresh-interval", AGAIN, parameters={"VALUE": "DURATION"})
    for row in meetings:
        made.add_component(_event(row, host, link(row.thread.number)))
    return made


def _event(row: Meeting, host: str, address: str) -> Event:
    """A cancelled one stays, for only so does it leave the calendars it stands in. Nobody knows when it will end."""
    items = sorted(row.agenda.all(), key=_order)
    text = [row.notice, *(f"{item.order}. {item.title}" for item in items)]
    made = Event()
    facts = {
        "uid": f"{row.thread.number}@{host}",
        "dtstart": row.starts_at,
        "dtstamp": row.thread.changed_at,
        "last-modified": row.thread.changed_at,
        "sequence": int(row.thread.changed_at.timestamp() - row.thread.opened_at.timestamp()),
        "summary": _("%(kind)s：%(title)s") % {"kind": row.get_kind_display(), "title": row.title},
        "location": f"{row.place.title} {row.room}".strip(),
        "description": "\n".join(part for part in text if part),
        "url": address,
        "status": _STANDING.get(row.state, "CONFIRMED"),
    }
    for name, value in facts.items():
        made.add(name, value)
    return made


def _order(item: AgendaItem) -> int:
    return item.order
