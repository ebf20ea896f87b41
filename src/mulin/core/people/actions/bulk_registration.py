"""Registration of many people at once from an imported list. Writes no register entry (personal data)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from django.db import transaction

from mulin.core.events import PeopleMoved, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import departures, facts, search
from mulin.core.people import phone as phones
from mulin.core.people.actions.registration import LONGEST_NAME, clean_birth_year, require_residential_place
from mulin.core.people.models import Household, Person
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.permission import require_permission_at

BATCH = 500
UPDATED_FIELDS = [
    "name", "name_key", "phone", "birth_year", "place", "place_path", "household", "source_key", "source_list",
    "left_on", "left_noted_at",
]  # fmt: skip


@dataclass(frozen=True)
class ImportedPerson:
    """One person's row in an imported list.

    `known` is the primary key of a person who is already registered; the name may then be empty.
    `source_key` is the person's number in the list of the community `source_list` (its path). A new person
    with `left_on` is registered as having left on that day. `particulars` are validated values of the
    personal details, by column.
    """

    name: str
    place: Place
    phone: str = ""
    birth_year: int | None = None
    source_key: str = ""
    source_list: str = ""
    known: int | None = None
    left_on: date | None = None
    left_day_unknown: bool = False
    particulars: tuple[tuple[str, str | date], ...] = ()


def bulk_register_people(*, listed: Sequence[ImportedPerson], by: Viewer, now: datetime) -> list[Person]:
    """Create the new people of a list and update the known ones in one transaction; return the new ones.

    An empty phone, birth year or list number changes nothing. A known person who had left is recorded as
    having returned.
    """
    for path in {one.place.path for one in listed}:
        require_permission_at(by, "people.edit", path)
    with transaction.atomic():
        homes = _get_or_create_households([one.place for one in listed])
        new = []
        for one in listed:
            require_residential_place(one.place)
            if one.known is None:
                person = Person(added_at=now)
                _copy_row_to_person(person, one, homes, now)
                person.left_on = one.left_on
                person.left_noted_at = one.left_on and now
                person.left_day_unknown = one.left_day_unknown
                new.append(person)
        Person.objects.bulk_create(new, batch_size=BATCH)
        search.index_people(new)
        changes = {one.known: one for one in listed if one.known is not None}
        keys = list(changes)
        moved = list[str]()
        returned = list[Person]()
        for start in range(0, len(keys), BATCH):
            for person in Person.objects.select_for_update(no_key=True).filter(pk__in=keys[start : start + BATCH]):
                require_permission_at(by, "people.edit", person.place_path)
                if changes[person.pk].place.pk != person.place_id:
                    moved.append(str(person.uuid))
                if person.left_on:
                    returned.append(person)
                _copy_row_to_person(person, changes[person.pk], homes, now)
                search.index_person(person)
                person.save(update_fields=[*UPDATED_FIELDS, *facts.list_detail_columns()])
        for start in range(0, len(returned), BATCH):
            departures.record_return_of_departed_people(returned[start : start + BATCH], by=by, now=now)
        for start in range(0, len(moved), BATCH):
            publish_event(PeopleMoved(tuple(moved[start : start + BATCH]), now))
    return new


def _copy_row_to_person(person: Person, one: ImportedPerson, homes: dict[int, Household | None], now: datetime) -> None:
    if one.name or not person.name:
        person.name = clean_place_name(one.name, LONGEST_NAME)
        person.name_key = build_name_key(person.name)
    person.phone = phones.clean_phone_number(one.phone) or person.phone
    person.birth_year = clean_birth_year(one.birth_year, now) or person.birth_year
    if person.birth_date and person.birth_date.year != person.birth_year:
        person.birth_date = None
    for name, value in one.particulars:
        setattr(person, name, value)
    if person.birth_date:
        person.birth_year = person.birth_date.year
    if one.source_key:
        person.source_key = collapse_whitespace(one.source_key)[:80]
        person.source_list = one.source_list
    person.left_on = person.left_noted_at = None
    if person.place_id != one.place.pk:
        person.place = one.place
        person.place_path = one.place.path
        person.household = homes.get(one.place.pk)


def _get_or_create_households(places: Sequence[Place]) -> dict[int, Household | None]:
    """Return each door's household, creating it if missing; None where a door has several to choose from."""
    doors = list({place.pk: place for place in places if place.kind == Kind.DOOR}.values())
    found: dict[int, Household | None] = {}
    for start in range(0, len(doors), BATCH):
        some = doors[start : start + BATCH]
        for household in Household.objects.filter(door__in=some):
            found[household.door_id] = None if household.door_id in found else household
        made = [Household(door=door) for door in some if door.pk not in found]
        found.update({household.door_id: household for household in Household.objects.bulk_create(made)})
    return found
