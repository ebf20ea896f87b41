"""Keeping the attendance figures of a branch's meetings when the record of a member or of a visitor is erased."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection
from dataclasses import replace

from django.db.models import Q

from mulin.core.gate import SYSTEM, Grant
from mulin.core.groups.models import Group, GroupKind
from mulin.core.people.models import Person
from mulin.core.people.past.erased_counts import Counted, Recount
from mulin.core.records.models import Thread
from mulin.core.worklog import queries
from mulin.core.worklog.sources import Event, EventQuery, list_event_sources

_READER = replace(SYSTEM, grants=tuple(Grant(verb, "") for verb in (queries.PERMISSION, "meeting.call", "people.read")))


def _list_concerned_events(person_ids: Collection[int]) -> list[Event]:
    """Return the events for a whole branch that some people came to, or that one of their branches held."""
    is_attended = Q(pk__in=[])
    for person in Person.records.filter(pk__in=person_ids):
        for source in list_event_sources():
            is_attended |= Q(pk__in=source.list_attended(person))

    branches = Group.objects.filter(kind=GroupKind.BRANCH, memberships__person__in=person_ids).distinct()
    choices = [EventQuery(viewer=_READER, group=branch) for branch in branches]
    if numbers := set(Thread.objects.filter(is_attended).values_list("number", flat=True)):
        choices.append(EventQuery(viewer=_READER, numbers=numbers))

    events = {event.key: event for choice in choices for event in queries.list_events(choice)}
    return list(filter(queries.is_for_whole_branch, events.values()))


def prepare_member_count(person_ids: Collection[int]) -> Recount:
    """Prepare to count who was expected, and who came by name, at each event that concerns some people."""
    events = _list_concerned_events(person_ids)

    def recount() -> Counter[Counted]:
        counts = Counter[Counted]()
        for event in events:
            details = queries.load_event_details(event)
            members = queries.list_expected_members(event, details, _READER)
            for figure, count in ((queries.EXPECTED, len(members)), (queries.NAMED, len(details.attendees))):
                counts[Counted(queries.build_erased_kind(figure, event), event.place.path, event.day)] = count
        return counts

    return recount
