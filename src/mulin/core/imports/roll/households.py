"""Putting the residents of an imported list into the households that it names."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import cached_property
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.imports.plan import ImportRow
from mulin.core.imports.roll.corrections import NewerCorrections
from mulin.core.imports.roll.household_columns import HEAD, NUMBER
from mulin.core.people.changes import former_values, reviews
from mulin.core.people.changes.households import build_household
from mulin.core.people.facts.households import get_member_sort_key
from mulin.core.people.journal import get_open_edit
from mulin.core.people.matching.rows import RegisteredPerson
from mulin.core.people.models import Household, Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.choices import Relation
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key

BATCH = 500


class _HouseholdKey(NamedTuple):
    """A household of the list: its door's path, and its 户号 or else its head's normalised name."""

    path: str
    number: str
    head: str


class HouseholdAssignments:
    """The households that the accepted rows of an import name, with the lines of their members."""

    def __init__(self, corrections: NewerCorrections, person_ids: Iterable[int]) -> None:
        self._corrections = corrections
        self._person_ids = sorted(person_ids)
        self._lines: dict[str, dict[_HouseholdKey, list[int]]] = defaultdict(dict)  # by the door's path
        self._known_ids: dict[int, int] = {}  # of the registered residents, by line
        self.changed_paths: set[str] = set()  # the doors that `write` has to rearrange
        self._first_key_by_household: dict[int, _HouseholdKey] = {}  # by the stored household's id

    @cached_property
    def _stored(self) -> dict[int, tuple[int | None, str | None]]:
        """The household's id and 户号 of each resident whom the list may name."""
        stored: dict[int, tuple[int | None, str | None]] = {}
        for batch in split_into_batches(self._person_ids):
            rows = Person.objects.filter(pk__in=batch).values_list("pk", "household", "household__number")
            stored |= {pk: (household_id, number) for pk, household_id, number in rows}
        return stored

    def accept_row(self, row: ImportRow, subject: str, path: str, known: RegisteredPerson | None) -> bool:
        """Note a valid row's household for `write`, and return whether it changes a registered resident's household.

        `subject` is the person's name, `path` the door, and `known` the registered resident whom the row matched.
        A row is ignored if it names no household, or if the resident's stored household is newer.
        """
        key = _HouseholdKey(path, row.text(NUMBER), build_name_key(row.text(HEAD)))
        if not (key.number or key.head):
            return False

        if known is None:
            self._lines[path].setdefault(key, []).append(row.line)
            self.changed_paths.add(path)
            return False

        changes_household = self._leaves_stored_household(key, known)
        if changes_household:
            # A list can be older than the record. The record wins if its household was last changed by hand, or if
            # the list gives one that the resident had before, unless the user chose to take the list as it is.
            if self._corrections.keeps_stored_value(known.pk, former_values.HOUSEHOLD, key, subject, _("所属户")):
                return False
            _household_id, old_number = self._stored.get(known.pk, (None, ""))
            label = _("户号") if key.number else _("户主")
            row.note_change(subject, label, old_number or "", key.number or row.text(HEAD))

        self._lines[path].setdefault(key, []).append(row.line)
        self._known_ids[row.line] = known.pk
        changes_door = known.path != path  # this includes a resident who had no door, and so no household
        if changes_household or changes_door:
            self.changed_paths.add(path)
        return changes_household

    def _leaves_stored_household(self, key: _HouseholdKey, resident: RegisteredPerson) -> bool:
        """Return whether a row puts a resident who already has a household into another one; call it in row order."""
        household_id, number = self._stored.get(resident.pk, (None, None))
        if household_id is None:
            return False
        if key.number:
            return key.number != number

        # Without a 户号, only a split can be seen. For example, A and B are stored as one household. A is listed first,
        # under the head A, and so stays. B is listed under the head B, and so leaves.
        first_key = self._first_key_by_household.setdefault(household_id, key)
        return key != first_key

    def assign_at_door(self, path: str, door: Door, new_ids: Mapping[int, int]) -> None:
        """Rearrange a door's households in memory; `new_ids` are the ids of the new residents, by line."""
        if path not in self.changed_paths:
            return

        for key, lines in self._lines[path].items():
            door.assign_household(key, {self._known_ids.get(line) or new_ids.get(line, 0) for line in lines})

    def write(self, new_ids: Mapping[int, int], now: datetime) -> None:
        """Put the residents into their households; `new_ids` are the ids of the new residents, by line."""
        lines = [line for lines_by_key in self._lines.values() for lines in lines_by_key.values() for line in lines]
        listed_ids = {self._known_ids.get(line) or new_ids[line] for line in lines}
        for paths in split_into_batches(sorted(self.changed_paths)):
            doors = load_doors(paths, listed_ids)
            for path, door in doors.items():
                self.assign_at_door(path, door, new_ids)
            _save_doors(doors.values(), now)


@dataclass
class Door:
    """One door's households and residents while an import rearranges them."""

    place: Place
    households: list[Household] = field(default_factory=list)
    household_of: dict[Person, Household | None] = field(default_factory=dict)
    renumbered: list[Household] = field(default_factory=list)
    assigned: list[Household] = field(default_factory=list)

    def assign_household(self, key: _HouseholdKey, person_ids: Collection[int]) -> None:
        """Put some residents into the household with this key, which may be a new one."""
        members = sorted((person for person in self.household_of if person.pk in person_ids), key=get_member_sort_key)
        if not members:
            return

        household = self._find_household(key, members)
        if household is None:
            household = build_household(self.place, {other.label for other in self.households}, key.number)
            self.households.append(household)
        elif key.number and key.number != household.number:
            household.number = key.number
            self.renumbered.append(household)
        self.household_of |= dict.fromkeys(members, household)
        self.assigned.append(household)

    def _find_household(self, key: _HouseholdKey, members: Sequence[Person]) -> Household | None:
        """Return the household at this door that a key of the list means, or None if a new one is needed.

        That is the one with the key's 户号, or else the head's present one unless it belongs to another family. If the
        key names no head who lives at this door, the first of `members` stands in for the head.
        """
        if key.number:
            for household in self.households:
                if household.number == key.number:
                    return household

        head = next((person for person in self.household_of if person.name_key == key.head), members[0])
        present_household = self.household_of[head]
        if present_household is None or self._belongs_to_other_family(present_household, key, head, members):
            return None
        return present_household

    def _belongs_to_other_family(
        self, household: Household, key: _HouseholdKey, head: Person, members: Sequence[Person]
    ) -> bool:
        """Return whether the head's present household stays with its other members, so that `key` needs a new one.

        For example, parents and their son are stored as one household, and the list gives the son one of his own. He
        is then the `head`, and his parents are the `others`.
        """
        others = [
            person
            for person, their_household in self.household_of.items()
            if their_household is household and person not in (head, *members)
        ]
        if not others:  # nobody would be left in it
            return False

        # A household has only one head (户主), so two people who are recorded as heads cannot share one.
        if head.relation == Relation.HEAD and any(person.relation == Relation.HEAD for person in others):
            return True

        if key.number:
            # No household at this door has the son's new 户号. If this one has a 户号 at all, that is the parents'.
            return bool(household.number) or household in self.assigned

        # With no 户号 to go by, it stays with the parents if they come first in the list, and so were assigned to it.
        return household in self.assigned


def load_doors(paths: Sequence[str], listed_ids: Collection[int] = ()) -> dict[str, Door]:
    """Load doors with their present residents, and those departed ones whose household the list names."""
    places = Place.objects.filter(path__in=paths, kind=Kind.DOOR)
    doors = {place.pk: Door(place) for place in places}
    households = Household.objects.filter(door__in=places).order_by("pk").in_bulk()
    for household in households.values():
        doors[household.door_id].households.append(household)
    for person in Person.objects.filter(place__in=places).order_by("pk"):
        if person.left_on is None or person.pk in listed_ids:
            doors[person.place_id].household_of[person] = households.get(person.household_id)
    return {door.place.path: door for door in doors.values()}


def _save_doors(doors: Collection[Door], now: datetime) -> None:
    Household.objects.bulk_create(household for door in doors for household in door.households if household.pk is None)
    _save_household_numbers(doors)
    _save_moves(doors, now)


def _save_household_numbers(doors: Collection[Door]) -> None:
    renumbered = [household for door in doors for household in door.renumbered]
    get_open_edit().watch(person.pk for door in doors if door.renumbered for person in door.household_of)
    Household.objects.bulk_update(renumbered, ["number"], batch_size=BATCH)


def _save_moves(doors: Collection[Door], now: datetime) -> None:
    moved_people = []
    former_household_ids = set()
    for door in doors:
        for person, household in door.household_of.items():
            if household and household.pk != person.household_id:
                former_household_ids.add(person.household_id)
                person.household = household
                moved_people.append(person)

    get_open_edit().watch(person.pk for person in moved_people)
    Person.objects.bulk_update(moved_people, ["household"], batch_size=BATCH)
    # With no `reasons`, this opens no review of the households that people have left. It only closes lapsed ones.
    reviews.review_households(former_household_ids, now, reasons=())
