"""The rows whose resident or household has died or left: how each is marked, and whose it was."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple

from django.db.models import F

from mulin.apps.rounds.models import Stop
from mulin.apps.rounds.queries.stops import DEPARTED, load_people_at_stops
from mulin.core.dates import start_of_day
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Change, Person


class RowPeople(NamedTuple):
    """Whom a row is about, and its mark if they have gone, such as 已去世."""

    people: list[Person]
    departure: str = ""


def _list_leavings(household_ids: Collection[int]) -> list[tuple[int | None, int, datetime]]:
    """Return each time that somebody left one of these households, as its key, her key and when it was entered."""
    departed_people = Person.objects.filter(household__in=household_ids, left_on__isnull=False)
    leavings = [
        (person.household_id, person.pk, person.left_noted_at or start_of_day(person.left_on or date.min))
        for person in departed_people.only("household", "left_noted_at", "left_on")
    ]

    moves = Change.objects.standing().filter(field=Change.HOUSEHOLD, old__in=[str(pk) for pk in household_ids])
    return leavings + [(int(old), pk, at) for old, pk, at in moves.values_list("old", "person", "edit__at")]


def _load_former_members(stops: Sequence[Stop]) -> dict[int, list[Person]]:
    """Return by row those who left its household while the row was that household's, the eldest first."""
    if not stops:
        return {}

    leavings_by_household = defaultdict[int | None, list[tuple[int, datetime]]](list)
    for household_id, person_id, at in _list_leavings({stop.household_id for stop in stops if stop.household_id}):
        leavings_by_household[household_id].append((person_id, at))

    stop_ids_by_person = defaultdict[int, set[int]](set)
    for stop in stops:
        ended_at = stop.changed_at if stop.change in DEPARTED else None
        for person_id, at in leavings_by_household[stop.household_id]:
            if (stop.matched_at or stop.round.made_at) <= at <= (ended_at or at):
                stop_ids_by_person[person_id].add(stop.pk)

    members: dict[int, list[Person]] = {stop.pk: [] for stop in stops}
    people = Person.objects.filter(pk__in=stop_ids_by_person)
    for person in people.order_by(F("birth_year").asc(nulls_last=True), "pk"):
        for stop_id in stop_ids_by_person[person.pk]:
            members[stop_id].append(person)
    return members


def _name_departure(stop: Stop, people: Sequence[Person], departed_people: Mapping[int, Person]) -> str:
    """Return a row's mark. A table that is over does not follow the roll, so the roll itself is asked for its rows."""
    if stop.change in DEPARTED:
        return stop.get_change_display()

    labels = set()
    for person in people:
        if not person.place_path.startswith(stop.round.place_path):  # anything later is the new community's knowledge
            labels.add(str(Stop.Change.LEFT.label))
        elif person.pk in departed_people:
            labels.add(departed_people[person.pk].departure_label)
        else:
            return ""
    return str(Stop.Change.LEFT.label) if len(labels) > 1 else "".join(labels)


def load_row_people(stops: Sequence[Stop], day: date | None = None) -> dict[int, RowPeople]:
    """Return by row what `load_people_at_stops` does, but for a household that has gone its former members."""
    people = load_people_at_stops(stops, day)
    # Whoever lives at such a household's door today is another family.
    gone_households = [
        stop for stop in stops if stop.household_id and (not people[stop.pk] or (stop.change in DEPARTED and not day))
    ]
    people |= _load_former_members(gone_households)

    departed_ids = [person.pk for members in people.values() for person in members if person.left_on]
    departed_people = annotate_deaths(Person.records.all()).in_bulk(departed_ids)
    return {
        stop.pk: RowPeople(people[stop.pk], _name_departure(stop, people[stop.pk], departed_people)) for stop in stops
    }
