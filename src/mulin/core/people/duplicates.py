"""Detection of duplicate person records: same identity number, or same name with the same year or phone."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, groupby
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q

from mulin.core.gate import Viewer
from mulin.core.people.models import SENSITIVE, Different, IdentityNumber, Person
from mulin.core.people.phone import extract_phone_digits
from mulin.core.people.sensitive_reads import split_into_batches
from mulin.core.places.models import Kind

MOST = 50  # pairs shown at a time


class _PersonRow(NamedTuple):
    name: str
    pk: int
    year: int | None
    phone: str
    place: int
    kind: str


def list_likely_duplicate_people(viewer: Viewer) -> list[tuple[Person, Person]]:
    """Return likely duplicate pairs that the viewer may merge, without those marked as different people.

    Pairs with the same identity number come first, then the same telephone, then the same door. In each
    pair the older record comes first.
    """
    different = set(Different.objects.values_list("one", "other"))
    numbered = list(_list_duplicates_by_identity_number(viewer))
    alike = _skip_pairs_with_two_id_numbers(
        [pair for pair in _list_duplicate_people_by_name(viewer) if pair[1:] not in different]
    )
    pairs = [*(pair for pair in numbered if pair[1:] not in different), *alike]
    pairs.sort(key=lambda pair: pair[0])  # those who fit equally well stay in the order of their names
    keys = [key for pair in pairs[:MOST] for key in pair[1:]]
    people = Person.objects.select_related("place").in_bulk(keys)
    return [(people[one], people[other]) for _weight, one, other in pairs[:MOST]]


def _list_duplicates_by_identity_number(viewer: Viewer) -> Iterator[tuple[int, int, int]]:
    """Yield pairs of records that have the same identity number, whatever their names."""
    mine = (viewer.build_scope_filter(verb, "person__place_path") for verb in (SENSITIVE, "people.edit"))
    rows = IdentityNumber.objects.filter(*mine, person__merged_into=None)
    # Equal keyed hashes mean equal numbers, so nothing has to be decrypted.
    shared = rows.filter(Exists(IdentityNumber.objects.filter(mac=OuterRef("mac")).exclude(pk=OuterRef("pk"))))
    for _mac, found in groupby(shared.order_by("mac", "person").values_list("mac", "person"), key=lambda row: row[0]):
        for one, other in combinations([person for _same, person in found], 2):
            yield -1, one, other


def _skip_pairs_with_two_id_numbers(pairs: list[tuple[int, int, int]]) -> list[tuple[int, int, int]]:
    """Drop pairs in which both records have an identity number, since the numbers decide those."""
    keys = list({key for pair in pairs for key in pair[1:]})
    numbered = {
        key
        for some in split_into_batches(keys)
        for key in IdentityNumber.objects.filter(person__in=some).values_list("person", flat=True)
    }
    return [pair for pair in pairs if not numbered.issuperset(pair[1:])]


def _list_duplicate_people_by_name(viewer: Viewer) -> Iterator[tuple[int, int, int]]:
    same = Q(birth_year=OuterRef("birth_year")) | Q(phone=OuterRef("phone")) & ~Q(phone="")
    others = Person.objects.filter(same, name_key=OuterRef("name_key")).exclude(pk=OuterRef("pk"))
    found = (
        Person.objects.filter(viewer.build_scope_filter("people.edit"))
        .filter(Exists(others))
        .order_by("name_key", "pk")
    )
    rows = found.values_list("name_key", "pk", "birth_year", "phone", "place", "place__kind")
    for _name, people in groupby((_PersonRow(*row) for row in rows), key=lambda record: record.name):
        for one, other in combinations(people, 2):
            if (weight := _rank_duplicate_likelihood(one, other)) is not None:
                yield weight, one.pk, other.pk


def _rank_duplicate_likelihood(one: _PersonRow, other: _PersonRow) -> int | None:
    """Rank how likely two namesakes are one person: 0 is most likely, None is not a duplicate.

    Namesakes with different doors and different telephones are not duplicates: many people share a name
    and a birth year.
    """
    if one.year and other.year and one.year != other.year:
        return None
    numbers = {extract_phone_digits(one.phone), extract_phone_digits(other.phone)} - {""}
    if one.phone and other.phone and len(numbers) == 1:
        return 0
    at_doors = one.kind == other.kind == Kind.DOOR
    if one.year != other.year or one.year is None or (at_doors and one.place != other.place and len(numbers) > 1):
        return None
    return 1 if at_doors and one.place == other.place else 2
