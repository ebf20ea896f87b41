"""Keeping to one head (户主) in each household that a list of residents touches.

As on the forms, a row that names a second head is refused, and a head who merely joins another's household steps down.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from mulin.core.imports.roll.households import Door, HouseholdAssignments, load_doors
from mulin.core.imports.roll.pending_resident import PendingResident
from mulin.core.people.changes.households import build_household
from mulin.core.people.journal import get_open_edit
from mulin.core.people.models import Household, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.choices import Relation
from mulin.core.places.models import Kind

_FIRST_NEW_KEY = 2**62  # plus its line, the key of a new resident who is not saved yet


class HeadSeat(NamedTuple):
    """A head's key, and the household by its door's path and its label."""

    person_id: int
    path: str
    label: str


class SecondHead(NamedTuple):
    """Somebody whom a list would make a second head: their line and name, and the name of the first."""

    line: int
    name: str
    first_head: str


def load_head_seats(paths: Collection[str]) -> set[HeadSeat]:
    """Return the present heads of the households at some doors."""
    heads = list_current_residents().filter(relation=Relation.HEAD, household__isnull=False)
    seats = set[HeadSeat]()
    for batch in split_into_batches(sorted(paths)):
        rows = heads.filter(place_path__in=batch).values_list("pk", "place_path", "household__label")
        seats.update(HeadSeat(*row) for row in rows)
    return seats


def _pair_second_heads(before: Collection[HeadSeat], after: Iterable[HeadSeat]) -> Iterator[tuple[int, int]]:
    """Yield the key of each new head of a household that has one already, with that one's key."""
    first_heads: dict[tuple[str, str], int] = {}
    for seat in sorted(after, key=lambda seat: (seat not in before, seat.person_id)):
        first_head = first_heads.setdefault((seat.path, seat.label), seat.person_id)
        if first_head != seat.person_id and seat not in before:
            yield seat.person_id, first_head


def step_down_second_heads(paths: Collection[str], before: Collection[HeadSeat]) -> None:
    """Forget the relation of each head whom an import has brought into another's household at some doors."""
    person_ids = [person_id for person_id, _first_head in _pair_second_heads(before, load_head_seats(paths))]
    get_open_edit().watch(person_ids)
    for batch in split_into_batches(person_ids):
        Person.objects.filter(pk__in=batch).update(relation="")


def _list_head_seats(path: str, door: Door) -> list[HeadSeat]:
    return [
        HeadSeat(person.pk, path, household.label)
        for person, household in door.household_of.items()
        if household and person.relation == Relation.HEAD
    ]


def _changes_door(resident: PendingResident) -> bool:
    return resident.record is None or resident.record.path != resident.home.path


def _may_add_head(resident: PendingResident) -> bool:
    relation = dict(resident.detail_changes.particulars).get("relation")
    if relation or resident.record is None:
        return relation == Relation.HEAD
    return resident.record.left or _changes_door(resident)


def _find_default_household(door: Door) -> Household | None:
    """Return the household that newcomers join, as `get_or_create_default_households` will decide it."""
    occupied = [household for household in door.households if household in door.household_of.values()]
    if occupied:
        return occupied[0] if len(occupied) == 1 else None

    household = build_household(door.place, {other.label for other in door.households})
    door.households.append(household)
    return household


class HouseholdRehearsal:
    """The households as a list would leave them, worked out in memory. `lines` are those of registered residents."""

    def __init__(
        self,
        residents: Sequence[PendingResident],
        departing_ids: Collection[int],
        households: HouseholdAssignments,
        lines: Mapping[int, int],
    ) -> None:
        self._departing_ids = departing_ids
        self._households = households
        self._lines = lines
        self._mover_ids = {resident.record.pk for resident in residents if resident.record and _changes_door(resident)}
        self._residents_by_path: dict[str, list[PendingResident]] = defaultdict(list)
        for resident in residents:
            is_at_door = resident.home.door is not None or resident.home.place.kind == Kind.DOOR
            if is_at_door and resident.departure is None:
                self._residents_by_path[resident.home.path].append(resident)

    def list_second_heads(self) -> Iterator[SecondHead]:
        """Yield those who would be the second head of a household."""
        paths = {path for path, residents in self._residents_by_path.items() if any(map(_may_add_head, residents))}
        for batch in split_into_batches(sorted(paths | self._households.changed_paths)):
            doors = load_doors(batch)
            records = (resident.record for path in batch for resident in self._residents_by_path[path])
            registered = Person.objects.in_bulk([record.pk for record in records if record])
            for path in batch:
                residents = self._residents_by_path[path]
                if path in doors:
                    yield from self._rehearse_door(path, doors[path], registered)
                elif len(residents) > 1:  # at a door that is yet to be created
                    yield from self._rehearse_door(path, Door(residents[0].home.place), registered)

    def _rehearse_door(self, path: str, door: Door, registered: Mapping[int, Person]) -> Iterator[SecondHead]:
        seats_before = _list_head_seats(path, door)
        self._apply_rows(door, self._residents_by_path[path], registered)
        new_ids = {resident.line: _FIRST_NEW_KEY + resident.line for resident in self._residents_by_path[path]}
        self._households.assign_at_door(path, door, new_ids)

        names = {person.pk: person.name for person in door.household_of}
        for person_id, first_head in _pair_second_heads(seats_before, _list_head_seats(path, door)):
            line = self._lines.get(person_id, person_id - _FIRST_NEW_KEY)
            yield SecondHead(line, names[person_id], names[first_head])

    def _apply_rows(self, door: Door, residents: Sequence[PendingResident], registered: Mapping[int, Person]) -> None:
        """Let people leave and arrive at a door in the order in which the import writes it."""
        door.household_of = {
            person: household for person, household in door.household_of.items() if person.pk not in self._departing_ids
        }
        default_household = _find_default_household(door)
        door.household_of = {
            person: household for person, household in door.household_of.items() if person.pk not in self._mover_ids
        }

        stored_households = {household.pk: household for household in door.households if household.pk}
        for resident in residents:
            person = registered[resident.record.pk] if resident.record else _build_new_person(resident)
            for column, value in resident.detail_changes.particulars:
                setattr(person, column, value)

            door.household_of.pop(person, None)  # the key is replaced too, since it carries the relation
            own_household = stored_households.get(person.household_id or 0)
            door.household_of[person] = default_household if _changes_door(resident) else own_household


def _build_new_person(resident: PendingResident) -> Person:
    listed = resident.listed
    return Person(
        pk=_FIRST_NEW_KEY + resident.line,
        name=listed.name,
        name_key=listed.normalized.name,
        birth_year=listed.birth_year,
    )
