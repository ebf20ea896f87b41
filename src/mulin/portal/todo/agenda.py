"""Today's appointments in the sidebar of the to-do page (待办)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import NamedTuple

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.care.models import Visit
from mulin.apps.care.queries.pairs import select_managed_pairs
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.queries import list_path_prefixes
from mulin.core.records.kept_sql import ViewerStatements, fetch_rows
from mulin.portal.calendar import list_events_on_day
from mulin.portal.todo.rows import TaskItem

MAX_VISITS_LISTED = 3  # more of them fold into one line
_ALL_PLACES = ""  # the path that every place's path begins with


class Appointment(NamedTuple):
    """One of today's appointments on the to-do page."""

    at: datetime
    title: str
    href: str
    note: str = ""


def list_todays_appointments(viewer: Viewer, items: Sequence[TaskItem], now: datetime) -> list[Appointment]:
    """List today's meetings, sittings, lessons, activities and visits in the viewer's places, by time."""
    appointments = _index_task_appointments(items)

    for event in _list_calendar_appointments(viewer, now):
        # A meeting can be both a task and a calendar event. It is listed once, with the task's link to the staff page.
        already_listed = appointments.get((event.at, event.title))
        appointments[event.at, event.title] = event._replace(href=already_listed.href) if already_listed else event

    visits = _list_visit_appointments(viewer, now)
    return sorted([*appointments.values(), *visits])


def _index_task_appointments(items: Sequence[TaskItem]) -> dict[tuple[datetime, str], Appointment]:
    """Return today's tasks that have a time of day, by that time and their full title."""
    appointments = {}
    for item in items:
        task = item.task
        if task.at and task.due == item.today:
            full_title = task.text
            shortened_title = item.text
            appointments[task.at, full_title] = Appointment(task.at, shortened_title, task.url)
    return appointments


def _list_calendar_appointments(viewer: Viewer, now: datetime) -> Iterator[Appointment]:
    """Yield today's calendar events that have a time of day, in the places whose reports the viewer may read."""
    place_paths = {grant.path for grant in viewer.grants if grant.verb == "voice.read"}
    for path in place_paths:
        # Only the calendar of all places names each meeting's community, which a sub-district's worker needs.
        is_whole_subdistrict = len(list_path_prefixes(path)) == 1
        calendar_path = _ALL_PLACES if is_whole_subdistrict else path

        for event in list_events_on_day(viewer, to_local_date(now), within=calendar_path, now=now):
            if event.at and not event.is_called_off:
                note = " · ".join(filter(None, (event.kind, event.where)))
                yield Appointment(event.at, event.title, event.url, note)


def _select_todays_visits(viewer: Viewer, now: datetime) -> QuerySet[Visit]:
    today = to_local_date(now)
    # A pair is a helper and the resident whom that helper visits.
    return Visit.objects.filter(
        pair__in=select_managed_pairs(viewer),
        starts_at__gte=start_of_day(today),
        starts_at__lt=end_of_day(today),
        state__in=[Visit.State.PLANNED, Visit.State.BEGUN],
    ).order_by("starts_at", "pk")


def _list_visit_appointments(viewer: Viewer, now: datetime) -> list[Appointment]:
    """List today's care visits under the helper's name, so that onlookers cannot see who is visited."""
    if not viewer.can_somewhere("care.work"):
        return []

    if not fetch_rows(ViewerStatements(viewer, now).prepare("today's visits", _select_todays_visits)):
        return []

    unfinished_visits = _select_todays_visits(viewer, now)
    visit_values = unfinished_visits.values_list("starts_at", "pair__helper__person__name", "pair__uuid")
    visits = [
        Appointment(starts_at, _("帮扶走访"), reverse("care:pair", args=[pair_uuid]), note=helper_name)
        for starts_at, helper_name, pair_uuid in visit_values
    ]

    if len(visits) > MAX_VISITS_LISTED:
        return [_fold_visits(visits, to_local_date(now))]
    return visits


def _fold_visits(visits: Sequence[Appointment], today: date) -> Appointment:
    """Return one appointment for all the visits, at the time of the first, which leads to their list."""
    title = ngettext("帮扶走访 %(n)s 户", "帮扶走访 %(n)s 户", len(visits)) % {"n": len(visits)}
    href = reverse("care:visits", query={"from": today, "to": today, "state": ["planned", "begun"]})
    return Appointment(visits[0].at, title, href)
