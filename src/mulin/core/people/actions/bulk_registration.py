"""Registration of many people at once from an imported list. Writes no register entry (personal data)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from mulin.core.events import PeopleMoved, publish_event
from mulin.core.gate import Viewer
from mulin.core.people import facts, journal, search
from mulin.core.people.actions.registration import LONGEST_NAME, clean_birth_year
from mulin.core.people.changes import departures, reviews
from mulin.core.people.changes.households import delete_unused_households, get_or_create_default_households
from mulin.core.people.changes.relocation import require_residential_place
from mulin.core.people.models import Departure, Edit, Household, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.people.rules import phone as phones
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.permission import require_permission_at

BATCH = 500
_LONGEST_SOURCE_KEY = 80
UPDATED_FIELDS = [
    "name", "name_key", "phone", "birth_year", "place", "place_path", "household", "source_key", "source_list",
    "left_on", "left_noted_at",
]  # fmt: skip


@dataclass(frozen=True)
class ImportedPerson:
    """One person's row in an imported list.

    `registered_pk` is the primary key of a person who is already registered; the name may then be empty.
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
    registered_pk: int | None = None
    left_on: date | None = None
    left_day_unknown: bool = False
    particulars: tuple[tuple[str, str | date], ...] = ()
    died: bool = False
    later_death_on: date | None = None  # of a new person who had moved away on `left_on`


def bulk_register_people(*, listed: Sequence[ImportedPerson], by: Viewer, now: datetime) -> list[Person]:
    """Create the new people of a list and update the known ones in one transaction; return the new ones.

    An empty phone, birth year or list number changes nothing. A known person who had left is recorded as
    having returned.
    """
    for path in {listed_person.place.path for listed_person in listed}:
        require_permission_at(by, "people.edit", path)

    with journal.record_edit(Edit.Source.IMPORT, by=by, now=now) as edit:
        households = get_or_create_default_households(listed_person.place for listed_person in listed)
        for listed_person in listed:
            require_residential_place(listed_person.place)

        new_rows = [listed_person for listed_person in listed if listed_person.registered_pk is None]
        known_rows = {
            listed_person.registered_pk: listed_person
            for listed_person in listed
            if listed_person.registered_pk is not None
        }
        new_people = _create_listed_people(new_rows, households, now)
        edit.note_registered(new_people)
        edit.watch(known_rows)
        _update_listed_people(known_rows, households, by, now)

        # Whoever returns to a vacant flat has her own household again, and leaves the door's new one unused.
        offered_ids = {household.pk for household in households.values() if household}
        delete_unused_households(offered_ids - {person.household_id for person in new_people})
        reviews.review_households_of_newcomers((person.household_id for person in new_people), now)
    return new_people


def _create_listed_people(
    listed: Sequence[ImportedPerson], households: dict[int, Household | None], now: datetime
) -> list[Person]:
    people = []
    for listed_person in listed:
        person = Person(added_at=now)
        _copy_row_to_person(person, listed_person, households, now)
        person.left_on = listed_person.left_on
        person.left_noted_at = now if listed_person.left_on else None
        person.left_day_unknown = listed_person.left_day_unknown
        people.append(person)

    Person.objects.bulk_create(people, batch_size=BATCH)
    Departure.objects.bulk_create(
        Departure(person=person, died=listed_person.died, noted_at=now)
        for person, listed_person in zip(people, listed, strict=True)
        if listed_person.left_on
    )
    Departure.objects.bulk_create(
        Departure(person=person, died=True, died_on=listed_person.later_death_on, noted_at=now)
        for person, listed_person in zip(people, listed, strict=True)
        if listed_person.later_death_on
    )
    search.index_people(people)
    return people


def _update_listed_people(
    listed: Mapping[int, ImportedPerson], households: dict[int, Household | None], by: Viewer, now: datetime
) -> None:
    """Update known people from their rows, which `listed` holds by primary key; handle returns and moves."""
    person_ids = list(listed)
    old_household_ids: dict[Person, int | None] = {}  # of those who move
    returned = []
    for start in range(0, len(person_ids), BATCH):
        for person in Person.objects.select_for_update(no_key=True).filter(pk__in=person_ids[start : start + BATCH]):
            require_permission_at(by, "people.edit", person.place_path)
            if listed[person.pk].place.pk != person.place_id:
                old_household_ids[person] = person.household_id
            if person.left_on:
                returned.append(person)

            _copy_row_to_person(person, listed[person.pk], households, now)
            search.index_person(person)
            person.save(update_fields=[*UPDATED_FIELDS, *facts.list_detail_columns()])

    for start in range(0, len(returned), BATCH):
        departures.record_return_of_departed_people(returned[start : start + BATCH], by=by, now=now)

    ids_with_relation = {
        person_id for person_id, listed_person in listed.items() if "relation" in dict(listed_person.particulars)
    }
    _forget_relations_to_former_heads(old_household_ids, ids_with_relation)

    movers = list(old_household_ids)
    reviews.review_households(old_household_ids.values(), now)
    reviews.review_households_of_newcomers((person.household_id for person in [*movers, *returned]), now)
    _publish_moves(movers, now)


def _publish_moves(movers: Sequence[Person], now: datetime) -> None:
    moved_uuids = [str(person.uuid) for person in movers]
    for start in range(0, len(moved_uuids), BATCH):
        publish_event(PeopleMoved(tuple(moved_uuids[start : start + BATCH]), now))


def _forget_relations_to_former_heads(
    old_household_ids: Mapping[Person, int | None], ids_with_relation: Collection[int]
) -> None:
    """Clear the movers' relations to the head of their household (`Person.relation`) where the head may have changed.

    `old_household_ids` maps each mover, who is already saved in the new household, to the old one. The people in
    `ids_with_relation` are skipped, because the list has just given their relation.
    """
    mover_ids_by_move = defaultdict(set)
    for person, old_household_id in old_household_ids.items():
        mover_ids_by_move[old_household_id, person.household_id].add(person.pk)

    for (old_household_id, new_household_id), mover_ids in mover_ids_by_move.items():
        if old_household_id is None:
            continue

        # The relations still hold only if the movers left nobody behind and joined nobody.
        members_of_both = list_current_residents().filter(household__in=[old_household_id, new_household_id])
        has_other_members = members_of_both.exclude(pk__in=mover_ids).exists()
        if has_other_members:
            Person.objects.filter(pk__in=mover_ids.difference(ids_with_relation)).update(relation="")


def _copy_row_to_person(
    person: Person, row: ImportedPerson, households: dict[int, Household | None], now: datetime
) -> None:
    """Set a person's fields from a row and clear any departure; the caller saves."""
    if row.name or not person.name:
        person.name = clean_place_name(row.name, LONGEST_NAME)
        person.name_key = build_name_key(person.name)
    person.phone = phones.clean_phone_number(row.phone) or person.phone

    # A new birth year drops a stored date of another year; a date among the row's details then sets the year.
    person.birth_year = clean_birth_year(row.birth_year, now) or person.birth_year
    if person.birth_date and person.birth_date.year != person.birth_year:
        person.birth_date = None
    for column, value in row.particulars:
        setattr(person, column, value)
    if person.birth_date:
        person.birth_year = person.birth_date.year

    if row.source_key:
        person.source_key = collapse_whitespace(row.source_key)[:_LONGEST_SOURCE_KEY]
        person.source_list = row.source_list

    person.left_on = person.left_noted_at = None
    if person.place_id != row.place.pk:
        person.place = row.place
        person.place_path = row.place.path
        person.household = households.get(row.place.pk)
