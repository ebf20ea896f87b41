"""Detection of duplicate person records: same identity number, or same name with the same year or phone."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, groupby
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q

from mulin.core.gate import Viewer
from mulin.core.people.models import SENSITIVE, Different, IdentityNumber, Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.models import Kind

MOST = 50  # pairs shown at a time
# How likely two records are one person; the lowest rank is listed first.
_RANK_SAME_ID_NUMBER = -1
_RANK_SAME_PHONE = 0
_RANK_SAME_DOOR = 1
_RANK_SAME_YEAR = 2


class _PersonRow(NamedTuple):
    name: str
    pk: int
    year: int | None
    phone: str
    place: int
    kind: str


class _Pair(NamedTuple):
    rank: int  # the lower, the more likely the two are one person
    older_id: int
    newer_id: int

    @property
    def ids(self) -> tuple[int, int]:
        return self.older_id, self.newer_id


def list_likely_duplicate_people(viewer: Viewer) -> list[tuple[Person, Person]]:
    """Return likely duplicate pairs that the viewer may merge, without those marked as different people.

    Pairs with the same identity number come first, then the same telephone, then the same door. In each
    pair the older record comes first.
    """
    different = set(Different.objects.values_list("one", "other"))
    same_number = [pair for pair in _list_duplicates_by_identity_number(viewer) if pair.ids not in different]
    same_name = [pair for pair in _list_duplicate_people_by_name(viewer) if pair.ids not in different]

    pairs = [*same_number, *_skip_pairs_with_two_id_numbers(same_name)]
    pairs.sort(key=lambda pair: pair.rank)  # those who fit equally well stay in the order of their names

    person_ids = [person_id for pair in pairs[:MOST] for person_id in pair.ids]
    people = Person.objects.select_related("place").in_bulk(person_ids)
    return [(people[pair.older_id], people[pair.newer_id]) for pair in pairs[:MOST]]


def _list_duplicates_by_identity_number(viewer: Viewer) -> Iterator[_Pair]:
    """Yield pairs of records that have the same identity number, whatever their names."""
    in_scope = (viewer.build_scope_filter(verb, "person__place_path") for verb in (SENSITIVE, "people.edit"))
    numbers = IdentityNumber.objects.filter(*in_scope, person__merged_into=None)
    # Equal keyed hashes mean equal numbers, so nothing has to be decrypted.
    shared = numbers.filter(Exists(IdentityNumber.objects.filter(mac=OuterRef("mac")).exclude(pk=OuterRef("pk"))))
    rows = shared.order_by("mac", "person").values_list("mac", "person")

    for _mac, same_number_rows in groupby(rows, key=lambda row: row[0]):
        person_ids = [person_id for _same_mac, person_id in same_number_rows]
        for older_id, newer_id in combinations(person_ids, 2):
            yield _Pair(_RANK_SAME_ID_NUMBER, older_id, newer_id)


def _skip_pairs_with_two_id_numbers(pairs: list[_Pair]) -> list[_Pair]:
    """Drop pairs in which both records have an identity number, since the numbers decide those."""
    person_ids = list({person_id for pair in pairs for person_id in pair.ids})
    ids_with_number = {
        person_id
        for batch in split_into_batches(person_ids)
        for person_id in IdentityNumber.objects.filter(person__in=batch).values_list("person", flat=True)
    }
    return [pair for pair in pairs if not ids_with_number.issuperset(pair.ids)]


def _list_duplicate_people_by_name(viewer: Viewer) -> Iterator[_Pair]:
    same_year = Q(birth_year=OuterRef("birth_year"))
    same_phone = Q(phone=OuterRef("phone")) & ~Q(phone="")
    namesakes = Person.objects.filter(same_year | same_phone, name_key=OuterRef("name_key")).exclude(pk=OuterRef("pk"))
    candidates = (
        Person.objects.filter(viewer.build_scope_filter("people.edit"))
        .filter(Exists(namesakes))
        .order_by("name_key", "pk")
    )

    rows = candidates.values_list("name_key", "pk", "birth_year", "phone", "place", "place__kind")
    for _name, people in groupby((_PersonRow(*row) for row in rows), key=lambda record: record.name):
        for older, newer in combinations(people, 2):
            if (rank := _rank_duplicate_likelihood(older, newer)) is not None:
                yield _Pair(rank, older.pk, newer.pk)


def _rank_duplicate_likelihood(first: _PersonRow, second: _PersonRow) -> int | None:
    """Rank how likely two namesakes are one person; None is not a duplicate.

    Two known birth years that differ rule a pair out. The same telephone is enough even if a year is missing; without
    it, both years must be known. Namesakes with different doors and different telephones are not duplicates: many
    people share a name and a birth year.
    """
    has_conflicting_years = first.year and second.year and first.year != second.year
    if has_conflicting_years:
        return None

    # A missing telephone is "". With one missing, the two have neither the same phone nor different phones.
    phone_numbers = {extract_phone_digits(first.phone), extract_phone_digits(second.phone)} - {""}
    has_same_phone = first.phone and second.phone and len(phone_numbers) == 1
    has_different_phones = len(phone_numbers) > 1
    if has_same_phone:
        return _RANK_SAME_PHONE

    has_same_known_year = first.year is not None and first.year == second.year
    if not has_same_known_year:
        return None

    both_at_doors = first.kind == second.kind == Kind.DOOR
    if both_at_doors and first.place == second.place:
        return _RANK_SAME_DOOR
    if both_at_doors and has_different_phones:
        return None
    return _RANK_SAME_YEAR
