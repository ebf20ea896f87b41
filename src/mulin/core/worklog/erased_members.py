"""Keeping the attendance figures of a branch's meetings when the record of a member or of a visitor is erased."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from dataclasses import replace

from django.db.models import Q

from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.people.models import Person
from mulin.core.people.past.erased_counts import Counted, Recount
from mulin.core.places.models import Place
from mulin.core.records.models import Thread
from mulin.core.worklog import queries
from mulin.core.worklog.sources import Event, EventQuery, list_event_sources


def _build_reader() -> Viewer:
    """Return a viewer of all events and members; whoever erases may not see a branch's."""
    street_paths = Place.objects.filter(parent=None).values_list("path", flat=True)
    verbs = (queries.PERMISSION, "meeting.call", "people.read")
    return replace(SYSTEM, grants=tuple(Grant(verb, path) for path in street_paths for verb in verbs))


def _list_concerned_events(person_ids: Collection[int], reader: Viewer) -> list[Event]:
    """Return the events for a whole branch that some people came to, or that one of their branches held."""
    is_attended = Q(pk__in=[])
    for person in Person.records.filter(pk__in=person_ids):
        for source in list_event_sources():
            is_attended |= Q(pk__in=source.list_attended(person))

    branches = Group.objects.filter(kind=GroupKind.BRANCH, memberships__person__in=person_ids).distinct()
    choices = [EventQuery(viewer=reader, group=branch) for branch in branches]
    if numbers := set(Thread.objects.filter(is_attended).values_list("number", flat=True)):
        choices.append(EventQuery(viewer=reader, numbers=numbers))

    events = {event.key: event for choice in choices for event in queries.list_events(choice)}
    return list(filter(queries.is_for_whole_branch, events.values()))


def prepare_member_count(person_ids: Collection[int]) -> Recount:
    """Prepare to count who was expected, and who came by name, at each event that concerns some people."""
    reader = _build_reader()
    events = _list_concerned_events(person_ids, reader)

    def recount() -> Counter[Counted]:
        counts = Counter[Counted]()
        for event in events:
            details = queries.load_event_details(event)
            members = queries.list_expected_members(event, details, reader)
            for figure, count in ((queries.EXPECTED, len(members)), (queries.NAMED, len(details.attendees))):
                counts[Counted(queries.build_erased_kind(figure, event), event.place.path, event.day)] = count
        return counts

    return recount
