"""Residents who come back to a home that was moved or merged while they counted as gone."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from mulin.core.events import PeopleMoved, PersonStayed, subscribe
from mulin.core.gate import SYSTEM
from mulin.core.people import journal
from mulin.core.people.changes.households import get_or_create_household
from mulin.core.people.models import Edit
from mulin.core.people.queries import list_current_residents
from mulin.core.places.queries import find_latest_successor
from mulin.portal.places.steps import RowWriter


def _bring_to_successors(uuids: Sequence[str], now: datetime) -> None:
    stragglers = list_current_residents().filter(uuid__in=uuids, place__successor__isnull=False)
    for person in stragglers.select_related("place", "household"):
        home = find_latest_successor(person.place)
        has_household_there = person.household and person.household.door_id == home.pk
        household = person.household if has_household_there else get_or_create_household(home)

        values = {"place_id": home.pk, "place_path": home.path, "household_id": household.pk if household else None}
        with journal.record_edit(Edit.Source.MOVE, by=SYSTEM, now=now):
            RowWriter().update_rows({person: values})


def _on_person_stayed(event: PersonStayed) -> None:
    """Let the person follow a home that was moved or merged meanwhile."""
    _bring_to_successors([event.person], event.at)


def _on_people_moved(event: PeopleMoved) -> None:
    """Let whoever came back to a home that was moved or merged follow it."""
    _bring_to_successors(event.people, event.at)


def subscribe_to_returns() -> None:
    subscribe(PersonStayed, _on_person_stayed)
    subscribe(PeopleMoved, _on_people_moved)
