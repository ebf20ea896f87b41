"""The sidebar of the to-do page (待办): today's appointments and repeatedly reported matters."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from django.db.models import Count
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.care.models import Visit
from mulin.apps.care.queries.pairs import select_managed_pairs
from mulin.apps.voice.models import VoiceLink
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_path_prefixes
from mulin.portal.calendar import list_events_on_day
from mulin.portal.todo.rows import TaskItem

TOPIC_DAYS = 14
TOPICS = 5
MAX_VISITS_LISTED = 3  # more of them fold into one line


class Appointment(NamedTuple):
    """One of today's appointments on the to-do page."""

    at: datetime
    title: str
    href: str
    note: str = ""


class RecurringMatter(NamedTuple):
    """A matter, with the number of reports linked to it in the last two weeks."""

    number: str
    title: str
    voices: int


def list_todays_appointments(viewer: Viewer, items: Sequence[TaskItem], now: datetime) -> list[Appointment]:
    """List today's meetings, sittings, lessons, activities and visits in the viewer's places, by time."""
    # A meeting can be both a task and a calendar event. Keying by time and full title makes the two one appointment.
    # `item.task.text` is that full title; `item.text` is the same title, translated and shortened for display.
    appointments = {
        (item.task.at, item.task.text): Appointment(item.task.at, item.text, item.task.url)
        for item in items
        if item.task.at and item.task.due == item.today
    }
    for path in {grant.path for grant in viewer.grants if grant.verb == "voice.read"}:
        # With `within=""` the calendar covers all places, and names each meeting's community beside its room.
        # With a path it leaves that name out, which suits only a viewer who works in that one place.
        is_whole_subdistrict = len(list_path_prefixes(path)) == 1
        within = "" if is_whole_subdistrict else path
        for event in list_events_on_day(viewer, to_local_date(now), within=within, now=now):
            is_called_off = event.off
            if event.at and not is_called_off:
                # The viewer's own task leads to the staff page of the meeting.
                own_appointment = appointments.get((event.at, event.title))
                href = own_appointment.href if own_appointment else event.url
                note = " · ".join(filter(None, (event.kind, event.where)))
                appointments[event.at, event.title] = Appointment(event.at, event.title, href, note)

    return sorted([*appointments.values(), *_list_todays_visits(viewer, now)])


def _list_todays_visits(viewer: Viewer, now: datetime) -> Iterator[Appointment]:
    """Yield today's care visits under the helper's name, so that onlookers cannot see who is visited."""
    if not viewer.can_somewhere("care.work"):
        return

    today = to_local_date(now)
    todays_visits = Visit.objects.filter(
        pair__in=select_managed_pairs(viewer), starts_at__gte=start_of_day(today), starts_at__lt=end_of_day(today)
    )
    todays_visits = todays_visits.filter(state__in=[Visit.State.PLANNED, Visit.State.BEGUN]).order_by("starts_at", "pk")
    visits = list(todays_visits.values_list("starts_at", "pair__helper__person__name", "pair__uuid"))
    if len(visits) > MAX_VISITS_LISTED:
        href = reverse("care:visits", query={"from": today, "to": today, "state": ["planned", "begun"]})
        first_starts_at, _helper_name, _pair_uuid = visits[0]
        title = ngettext("帮扶走访 %(n)s 户", "帮扶走访 %(n)s 户", len(visits)) % {"n": len(visits)}
        yield Appointment(first_starts_at, title, href)
        return

    for at, helper_name, pair_uuid in visits:
        yield Appointment(at, _("帮扶走访"), reverse("care:pair", args=[pair_uuid]), helper_name)


def list_repeatedly_reported_matters(viewer: Viewer, now: datetime) -> list[RecurringMatter]:
    """List the matters reported more than once in the last two weeks, most reported first."""
    scope = viewer.build_scope_filter("voice.read", "matter__place_path")
    links = VoiceLink.objects.filter(scope, undone_at=None, voice__heard_at__gte=now - timedelta(days=TOPIC_DAYS))
    report_counts = links.values_list("matter__thread__number", "matter__title").annotate(n=Count("pk")).filter(n__gt=1)
    rows = report_counts.order_by("-n", "-matter__thread__number")[:TOPICS]
    # The query runs only if the cache has no answer; "topics" and the scope are part of the cache key.
    return get_cached_count(lambda: [RecurringMatter(*row) for row in rows], "topics", scope, now=now)
