"""Registered people as `decision` compares them: under their own, merged and former names and doors.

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
from typing import Any

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes import former_values
from mulin.core.people.matching.rows import RegisteredPerson
from mulin.core.people.models import Person
from mulin.core.people.queries import Namesake, build_namesake_details
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules import phone as phones
from mulin.core.places.queries import get_community_path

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
    changes = former_values.select_replacing_changes().filter(field__in=former_values.READABLE_FIELDS)
    rows = changes.filter(record__in=people.values("pk"))
    values = defaultdict(list)
    for former_value in former_values.list_former_values(rows):
        if former_value.key:
            values[former_value.person_id, former_value.field].append(former_value.key)

    # By their keys: until PostgreSQL has counted a new list, it would run `rows` again for every resident.
    changed_people: dict[int, RegisteredPerson] = {}
    for batch in split_into_batches(sorted({person_id for person_id, _field in values})):
        changed_people |= load_registered_people(Person.objects.filter(pk__in=batch))

    entries = []
    for person in changed_people.values():
        names = dict.fromkeys([person.name, *values[person.pk, former_values.NAME]])
        paths = dict.fromkeys([person.path, *values[person.pk, former_values.HOME]])
        years = dict.fromkeys([person.year, *(int(year) for year in values[person.pk, former_values.YEAR])])
        # The present values come first in each list, so the first combination is the present one.
        _present, *former = product(names, paths, years)
        entries += [
            person._replace(name=name, path=path, year=year, is_former_entry=True) for name, path, year in former
        ]
    return entries


def select_people_ever_named(name_keys: Collection[str]) -> QuerySet[Person]:
    """Return the street's residents, also those who left, who have or had one of these normalised names."""
    return Person.objects.filter(Q(name_key__in=name_keys) | Q(pk__in=former_values.select_renamed_ids(name_keys)))


def build_candidate(person: Person, viewer: Viewer) -> Namesake:
    """Return a person to choose from; of one whom the viewer may not read, only that the record exists."""
    if gate.has_permission(viewer, "read", person):
        return build_namesake_details(person)
    return Namesake(person, door="", birth_year=None, phone="", is_elsewhere=True)
