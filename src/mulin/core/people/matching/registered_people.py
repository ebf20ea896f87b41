"""Registered people as `matching` compares them: under their own, merged and former names and doors.

`Person.objects` has one row for each resident. `Person.records` has every row, so also those of guests, who are not
residents and are not matched here, and those that were merged into another record.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from datetime import datetime
from functools import lru_cache
from itertools import product
from sys import intern
from typing import Any, NamedTuple

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes import former_values
from mulin.core.people.matching.decision import match_row_to_person
from mulin.core.people.matching.rows import ImportedListIndex, PersonInRow, RegisteredPerson
from mulin.core.people.models import Person
from mulin.core.people.models.residence import FormerValue
from mulin.core.people.queries import Namesake, build_namesake_details
from mulin.core.people.rules import phone as phones
from mulin.core.places import address
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import find_places_matching_address, get_community_path

MOST_CANDIDATES = 8
COLUMNS = (
    "pk", "name", "name_key", "place_path", "birth_year", "phone", "source_key", "source_list", "left_on", "added_at",
    "birth_date",
)  # fmt: skip


@lru_cache(maxsize=64)  # everybody of one list was registered at the same moment
def _get_local_year(moment: datetime) -> int:
    return to_local_date(moment).year


def build_registered_person(values: Sequence[Any]) -> RegisteredPerson:
    """Build a person for matching from the values of `COLUMNS`."""
    pk, _name, name_key, path, birth_year, phone, source_key, source_list, left_on, added_at, birth_date = values
    # The resident's number in an imported list, prefixed so that two lists' numbers stay apart.
    listed_number = ""
    if source_key:
        listed_number = f"{source_list or get_community_path(path)}#{source_key}"

    phone_digits = phones.extract_phone_digits(phone)
    has_left = left_on is not None
    added_year = _get_local_year(added_at)
    return RegisteredPerson(
        pk=pk,
        name=name_key,
        path=intern(path),
        year=birth_year,
        phone=phone_digits,
        number=listed_number,
        left=has_left,
        since=added_year,
        born=birth_date,
    )


def load_registered_people(people: QuerySet[Person]) -> dict[int, RegisteredPerson]:
    """Return some residents for matching, by primary key."""
    registered_people = map(build_registered_person, people.order_by("pk").values_list(*COLUMNS))
    return {person.pk: person for person in registered_people}


def list_merged_entries(merged_records: QuerySet[Person]) -> list[RegisteredPerson]:
    """Return an entry for each merged record of a resident, so that its name and door lead to the kept record."""
    merged_records = merged_records.filter(guest=False, merged_into__isnull=False)
    kept_people = load_registered_people(Person.objects.filter(pk__in=merged_records.values("merged_into")))

    entries = []
    for kept_id, *values in merged_records.order_by("pk").values_list("merged_into", *COLUMNS):
        if kept := kept_people.get(kept_id):
            entry = build_registered_person(values)
            birth_year = entry.year or kept.year
            entries.append(entry._replace(pk=kept.pk, left=kept.left, year=birth_year))
    return entries


def list_former_entries(people: QuerySet[Person]) -> list[RegisteredPerson]:
    """Return an entry for each former name, door and birth year of some residents."""
    rows = FormerValue.objects.filter(person__in=people, field__in=former_values.READABLE_FIELDS)
    values = defaultdict(list)
    for person_id, field_name, value in rows.order_by("pk").values_list("person", "field", "value"):
        values[person_id, field_name].append(value)
    if not values:
        return []

    entries = []
    for person in load_registered_people(Person.objects.filter(pk__in=rows.values("person"))).values():
        names = dict.fromkeys([person.name, *values[person.pk, former_values.NAME]])
        paths = dict.fromkeys([person.path, *values[person.pk, former_values.HOME]])
        years = dict.fromkeys([person.year, *(int(year) for year in values[person.pk, former_values.YEAR] if year)])
        # The present values come first in each list, so the first combination is the present one.
        _present, *former = product(names, paths, years)
        entries += [
            person._replace(name=name, path=path, year=year, is_former_entry=True) for name, path, year in former
        ]
    return entries


def select_people_ever_named(name_keys: Collection[str]) -> QuerySet[Person]:
    """Return the street's residents, also those who left, who have or had one of these normalised names."""
    renamed = FormerValue.objects.filter(field=former_values.NAME, value__in=name_keys)
    return Person.objects.filter(Q(name_key__in=name_keys) | Q(pk__in=renamed.values("person")))


def _load_entries_by_name(name_keys: Collection[str]) -> dict[str, list[RegisteredPerson]]:
    """Return the present, merged and former entries of everybody ever so named; an unknown name gives []."""
    namesakes = select_people_ever_named(name_keys)
    entries_by_name = defaultdict(list)
    for entry in (
        *load_registered_people(namesakes).values(),
        *list_merged_entries(Person.records.filter(name_key__in=name_keys)),
        *list_former_entries(namesakes),
    ):
        entries_by_name[entry.name].append(entry)
    return entries_by_name


def match_typed_people(typed_people: Sequence[PersonInRow]) -> list[tuple[Person | None, list[Person]]]:
    """Return, for each typed or pasted person, the resident who is certainly meant, or else those who may be meant."""
    names = {typed.name for typed in typed_people}
    if not names:
        return []

    entries_by_name = _load_entries_by_name(names)
    ids = {entry.pk for entries in entries_by_name.values() for entry in entries}
    people = Person.objects.select_related("place").in_bulk(ids)

    answers: list[tuple[Person | None, list[Person]]] = []
    for typed in typed_people:
        # The matcher was made for imported lists, whose other rows help to tell namesakes apart. A typed person has
        # no other rows, but the worker can be asked at once, so the flag makes the matcher ask more readily.
        no_other_rows = ImportedListIndex(is_one_typed_person=True)
        # The result has either a matching `person`, or the candidates to `ask` about.
        result = match_row_to_person(typed, entries_by_name[typed.name], no_other_rows)
        if result.person is not None and _is_certain_at_counter(typed, result.person):
            answers.append((people[result.person.pk], []))
            continue

        matches = [result.person] if result.person else result.ask[:MOST_CANDIDATES]
        candidates = sorted((people[match.pk] for match in matches), key=lambda person: (person.place_path, person.pk))
        answers.append((None, candidates))
    return answers


def find_typed_doors(typed_address: str, within: str) -> list[Place]:
    """Return the doors of a place that an address beside a pasted name may mean."""
    parsed = address.parse_address(typed_address)
    if not parsed or not parsed.door:
        return []
    return list(find_places_matching_address(within, parsed))


def build_pasted_person(name: str, doors: Sequence[Place], phone: str, within: str) -> PersonInRow:
    """Return a pasted name as the matcher reads it; an address counts only if it means one door."""
    path = doors[0].path if len(doors) == 1 else within
    return PersonInRow(build_name_key(name), path, phone=phones.extract_phone_digits(phone))


class FormerNamesakes(NamedTuple):
    """What the roll knows of a pasted name that fits no present resident.

    `renamed` had the name before. `absence` says why a namesake cannot be chosen: a departure, or a home in
    another community.
    """

    renamed: tuple[Person, ...] = ()
    absence: str = ""


def find_former_namesakes(typed_people: Sequence[PersonInRow], viewer: Viewer, within: str) -> list[FormerNamesakes]:
    """Return, for each pasted person, the matches that a search of a place's present names would miss."""
    answers = []
    for typed, (match, doubtful) in zip(typed_people, match_typed_people(typed_people), strict=True):
        namesakes = [match] if match else doubtful
        answers.append(_describe_former_namesakes(typed, namesakes, viewer, within))
    return answers


def _describe_former_namesakes(
    typed: PersonInRow, namesakes: Sequence[Person], viewer: Viewer, within: str
) -> FormerNamesakes:
    """Return which namesakes now have another name, and one reason why the others cannot be chosen."""
    living_here = [person for person in namesakes if person.place_path.startswith(within)]
    readable = [person for person in living_here if gate.has_permission(viewer, "read", person)]
    renamed = tuple(person for person in readable if not person.left_on and person.name_key != typed.name)

    first_departed = next((person for person in readable if person.left_on), None)
    if first_departed is not None:
        return FormerNamesakes(renamed, absence=first_departed.departure_label)

    someone_lives_elsewhere = len(living_here) < len(namesakes)
    return FormerNamesakes(renamed, absence=_("是其他社区的居民") if someone_lives_elsewhere else "")


def _is_certain_at_counter(typed: PersonInRow, match: RegisteredPerson) -> bool:
    """Return whether a worker who typed a name, as at the service counter, need not be asked to confirm the match.

    That is so if the resident's present door or telephone was given with the name.
    """
    is_same_door = typed.path == match.path and Place.objects.filter(path=typed.path, kind=Kind.DOOR).exists()
    is_same_phone = bool(typed.phone) and typed.phone == match.phone
    return not match.is_former_entry and (is_same_door or is_same_phone)


def build_candidate(person: Person, viewer: Viewer) -> Namesake:
    """Return a person to choose from; of one whom the viewer may not read, only that the record exists."""
    if gate.has_permission(viewer, "read", person):
        return build_namesake_details(person)
    return Namesake(person, door="", birth_year=None, phone="", is_elsewhere=True)
