"""The rows whose resident or household has died or left: how each is marked, and whose it was."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple

from django.db.models import F

from mulin.apps.rounds.models import Row
from mulin.apps.rounds.queries.rows import DEPARTED, load_people_at_rows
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


def _load_former_members(rows: Sequence[Row]) -> dict[int, list[Person]]:
    """Return by row those who left its household while the row was that household's, the eldest first."""
    if not rows:
        return {}

    leavings_by_household = defaultdict[int | None, list[tuple[int, datetime]]](list)
    for household_id, person_id, at in _list_leavings({row.household_id for row in rows if row.household_id}):
        leavings_by_household[household_id].append((person_id, at))

    row_ids_by_person = defaultdict[int, set[int]](set)
    for row in rows:
        ended_at = row.changed_at if row.change in DEPARTED else None
        for person_id, at in leavings_by_household[row.household_id]:
            if (row.matched_at or row.table.made_at) <= at <= (ended_at or at):
                row_ids_by_person[person_id].add(row.pk)

    members: dict[int, list[Person]] = {row.pk: [] for row in rows}
    people = Person.objects.filter(pk__in=row_ids_by_person)
    for person in people.order_by(F("birth_year").asc(nulls_last=True), "pk"):
        for row_id in row_ids_by_person[person.pk]:
            members[row_id].append(person)
    return members


def _name_departure(row: Row, people: Sequence[Person], departed_people: Mapping[int, Person]) -> str:
    """Return a row's mark. A table that is over does not follow the roll, so the roll itself is asked for its rows."""
    if row.change in DEPARTED:
        return row.get_change_display()

    labels = set()
    for person in people:
        if not person.place_path.startswith(row.table.place_path):  # anything later is the new community's knowledge
            labels.add(str(Row.Change.LEFT.label))
        elif person.pk in departed_people:
            labels.add(departed_people[person.pk].departure_label)
        else:
            return ""
    return str(Row.Change.LEFT.label) if len(labels) > 1 else "".join(labels)


def load_row_people(rows: Sequence[Row], day: date | None = None) -> dict[int, RowPeople]:
    """Return by row what `load_people_at_rows` does, but for a household that has gone its former members."""
    people = load_people_at_rows(rows, day)
    # Whoever lives at such a household's door today is another family.
    gone_households = [
        row for row in rows if row.household_id and (not people[row.pk] or (row.change in DEPARTED and not day))
    ]
    people |= _load_former_members(gone_households)

    departed_ids = [person.pk for members in people.values() for person in members if person.left_on]
    departed_people = annotate_deaths(Person.records.all()).in_bulk(departed_ids)
    return {row.pk: RowPeople(people[row.pk], _name_departure(row, people[row.pk], departed_people)) for row in rows}
