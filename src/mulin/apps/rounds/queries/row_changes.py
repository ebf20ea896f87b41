"""Comparing a table's rows with the roll and with the table's rule. Nothing is saved here."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from copy import copy
from datetime import datetime
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q

from mulin.apps.rounds.models import Attempt, Row, Table
from mulin.apps.rounds.queries.rows import DEPARTED
from mulin.apps.rounds.queries.targets import Target, find_rule_targets, follow_places
from mulin.core.access.capabilities import ROLES
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.models import Change, Person
from mulin.core.people.queries import list_current_residents
from mulin.core.places.models import Place
from mulin.core.places.queries import find_latest_successor
from mulin.core.refusals import catch_refusal

_ARRIVALS = (Change.REGISTRATION, Change.PLACE, Change.HOUSEHOLD)


class HouseholdMove(NamedTuple):
    """A current resident who has just left a household, and her new home."""

    person_id: int
    old_household_id: int | None
    new_home: Target


def _get_key(row: Row | Target) -> tuple[int | None, int | None, int | None]:
    return row.person_id, row.place_id, row.household_id


def _find_matches(table: Table, paths: Sequence[str], now: datetime) -> list[Target] | None:
    """Return what a table's rule chooses within some places or within all; None if the rule has lapsed."""
    narrowed_table = copy(table)
    if paths:
        areas = follow_places(table.areas.split()) or [table.place_path]
        overlaps = [path for path in paths if path.startswith(tuple(areas))]
        overlaps += [area for area in areas if area.startswith(tuple(paths))]
        if not overlaps:
            return []
        narrowed_table.areas = " ".join(overlaps)

    # The rule must give the same rows whoever wrote the roll.
    grants = tuple(Grant(verb, table.place_path) for verb in ROLES["secretary"].verbs)
    with catch_refusal():
        return find_rule_targets(narrowed_table, Viewer(ref=SYSTEM.ref, grants=grants), now)
    return None


class RowComparison:
    """How a table's rows within some `paths`, or all of them, differ from the roll.

    `changed_rows` have their new values, `newcomers` lack a row, and `surplus_rows` are empty doubles.
    """

    def __init__(self, table: Table, paths: Sequence[str], moves: Sequence[HouseholdMove], now: datetime) -> None:
        self.changed_rows: set[Row] = set()
        self.surplus_rows: list[Row] = []
        self.newcomers: list[Target] = []
        self._table = table
        self._now = now
        self._rows = self._load_rows(paths)

        if table.target == Table.Target.PEOPLE:
            self._follow_people()
        else:
            self._follow_places()
            self._follow_households(moves)

        matches = None if table.selection is None else _find_matches(table, paths, now)
        if matches is not None:
            self._follow_rule(matches)

    def _load_rows(self, paths: Sequence[str]) -> list[Row]:
        column = "person__place_path" if self._table.target == Table.Target.PEOPLE else "place__path"
        is_within = Q()
        for path in paths:
            is_within |= Q((f"{column}__below", path))

        rows = self._table.rows.filter(is_within, typed_name="", typed_door="", person__merged_into=None)
        # The answer that is being saved may be what changed the roll, and is not yet in the row's `outcome`.
        results = Attempt.objects.filter(row=OuterRef("pk")).exclude(outcome=Attempt.Outcome.MISSED)
        return list(rows.annotate(has_result=Exists(results)).order_by("pk"))

    def _set_change(self, row: Row, change: str) -> None:
        if row.change != change:
            row.change = change
            row.changed_at = self._now if change else None
            self.changed_rows.add(row)

    def _is_here(self, path: str) -> bool:
        return path.startswith(self._table.place_path)

    def _follow_people(self) -> None:
        people = Person.records.filter(pk__in=[row.person_id for row in self._rows if row.person_id])
        departed_people = people.exclude(left_on=None, place_path__startswith=self._table.place_path)
        departed_by_id = annotate_deaths(departed_people).in_bulk()

        for row in self._rows:
            if person := departed_by_id.get(row.person_id):
                # What happens after a move is the new community's knowledge.
                has_died_here = person.died and self._is_here(person.place_path)
                self._set_change(row, Row.Change.DIED if has_died_here else Row.Change.LEFT)
            elif row.change in DEPARTED:
                self._set_change(row, "")

    def _follow_places(self) -> None:
        """Give a row the place that its own has become, as when a building was put under another estate."""
        place_ids = {row.place_id for row in self._rows if row.place_id}
        former_places = Place.objects.filter(pk__in=place_ids, successor__isnull=False).select_related("successor")
        successors = {place.pk: find_latest_successor(place) for place in former_places}

        for row in self._rows:
            successor = successors.get(row.place_id) if row.place_id else None
            if successor and self._is_here(successor.path):
                row.place_id = successor.pk
                self.changed_rows.add(row)

    def _follow_households(self, moves: Sequence[HouseholdMove]) -> None:
        rows = [row for row in self._rows if row.household_id]
        residents = list_current_residents().filter(
            household__in=[row.household_id for row in rows], place_path__startswith=self._table.place_path
        )
        members = defaultdict[int | None, set[int]](set)
        for household_id, person_id in residents.values_list("household", "pk"):
            members[household_id].add(person_id)

        mover_ids = {move.person_id for move in moves}
        destinations = defaultdict[int | None, Counter[Target]](Counter)
        for move in moves:
            destinations[move.old_household_id][move.new_home] += 1

        # A family's move is stored as one household emptied and another filled, even if two families swap flats.
        new_homes = {}
        for row in rows:
            if row.change in DEPARTED:
                if self._has_returned(row, members[row.household_id]):
                    self._set_change(row, "")
            elif destinations[row.household_id] and members[row.household_id] <= mover_ids:
                new_homes[row], _mover_count = destinations[row.household_id].most_common(1)[0]
            elif not members[row.household_id]:
                self._set_change(row, self._name_end_of_household(row))

        rows_in_place = {row.household_id: row for row in rows if row not in new_homes and row.change not in DEPARTED}
        for row, new_home in new_homes.items():
            self._move_row(row, new_home, rows_in_place)

    def _has_returned(self, row: Row, member_ids: set[int]) -> bool:
        """Return whether a household that left is back, since the next family at a door may get its record."""
        if not member_ids:
            return False

        since = row.changed_at or self._table.made_at
        arrivals = Change.objects.standing().filter(person__in=member_ids, field__in=_ARRIVALS, edit__at__gte=since)
        return bool(member_ids - set(arrivals.values_list("person", flat=True)))

    @staticmethod
    def _name_end_of_household(row: Row) -> str:
        former_members = Person.objects.filter(household=row.household_id, left_noted_at__isnull=False)
        last_member = annotate_deaths(former_members).order_by("left_noted_at", "pk").last()
        return Row.Change.DIED if last_member and last_member.died else Row.Change.LEFT

    def _move_row(self, row: Row, new_home: Target, rows_in_place: dict[int | None, Row]) -> None:
        if new_home.household_id is None or not self._is_here(new_home.path):
            self._set_change(row, Row.Change.LEFT)
            return

        # If members are moved one by one, the rule has already given the first of them an empty row.
        if other := rows_in_place.get(new_home.household_id):
            is_empty = Row.objects.filter(Row.derived_when, pk=other.pk).exists()
            if not (is_empty and other.change in {Row.Change.JOINED, Row.Change.UNFIT}):
                self._set_change(row, Row.Change.MERGED)
                return
            self._rows.remove(other)
            self.surplus_rows.append(other)

        first_door_id = row.noted_place_id or row.place_id
        is_back = new_home.place_id == first_door_id
        row.noted_place_id = None if is_back else first_door_id
        row.place_id = new_home.place_id
        row.household_id = new_home.household_id
        rows_in_place[row.household_id] = row
        self.changed_rows.add(row)
        self._set_change(row, "" if is_back else Row.Change.MOVED)

    def _follow_rule(self, matches: Sequence[Target]) -> None:
        """Take in who meets the rule, and drop who no longer does, unless she has a result or was added by hand."""
        matched_keys = {_get_key(target) for target in matches}
        present_rows = [row for row in self._rows if row.change not in DEPARTED]
        for row in present_rows:
            if _get_key(row) in matched_keys:
                self._keep_matching_row(row)
            elif row.matched_at and not vars(row)["has_result"]:
                self._set_change(row, Row.Change.UNFIT)

        listed_keys = {_get_key(row) for row in present_rows}
        self.newcomers = [target for target in matches if _get_key(target) not in listed_keys]

    def _keep_matching_row(self, row: Row) -> None:
        if row.change == Row.Change.UNFIT:
            self._set_change(row, Row.Change.JOINED)
        if row.matched_at is None:
            row.matched_at = self._now
            self.changed_rows.add(row)
