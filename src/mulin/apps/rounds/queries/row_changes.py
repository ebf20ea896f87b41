"""Comparing a table's rows with the roll and with the table's rule. Nothing is saved here."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from copy import copy
from datetime import datetime
from typing import NamedTuple

from django.db.models import Exists, OuterRef, Q

from mulin.apps.rounds.models import Attempt, Round, Stop
from mulin.apps.rounds.queries.stops import DEPARTED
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


def _get_key(row: Stop | Target) -> tuple[int | None, int | None, int | None]:
    return row.person_id, row.place_id, row.household_id


def _find_matches(round_: Round, paths: Sequence[str], now: datetime) -> list[Target] | None:
    """Return what a table's rule chooses within some places or within all; None if the rule has lapsed."""
    narrowed_round = copy(round_)
    if paths:
        areas = follow_places(round_.areas.split()) or [round_.place_path]
        overlaps = [path for path in paths if path.startswith(tuple(areas))]
        overlaps += [area for area in areas if area.startswith(tuple(paths))]
        if not overlaps:
            return []
        narrowed_round.areas = " ".join(overlaps)

    # The rule must give the same rows whoever wrote the roll.
    grants = tuple(Grant(verb, round_.place_path) for verb in ROLES["secretary"].verbs)
    with catch_refusal():
        return find_rule_targets(narrowed_round, Viewer(ref=SYSTEM.ref, grants=grants), now)
    return None


class RowComparison:
    """How a table's rows within some `paths`, or all of them, differ from the roll.

    `changed_stops` have their new values, `newcomers` lack a row, and `surplus_stops` are empty doubles.
    """

    def __init__(self, round_: Round, paths: Sequence[str], moves: Sequence[HouseholdMove], now: datetime) -> None:
        self.changed_stops: set[Stop] = set()
        self.surplus_stops: list[Stop] = []
        self.newcomers: list[Target] = []
        self._round = round_
        self._now = now
        self._stops = self._load_stops(paths)

        if round_.target == Round.Target.PEOPLE:
            self._follow_people()
        else:
            self._follow_places()
            self._follow_households(moves)

        matches = None if round_.selection is None else _find_matches(round_, paths, now)
        if matches is not None:
            self._follow_rule(matches)

    def _load_stops(self, paths: Sequence[str]) -> list[Stop]:
        column = "person__place_path" if self._round.target == Round.Target.PEOPLE else "place__path"
        is_within = Q()
        for path in paths:
            is_within |= Q((f"{column}__below", path))

        stops = self._round.stops.filter(is_within, typed_name="", typed_door="", person__merged_into=None)
        # The answer that is being saved may be what changed the roll, and is not yet in the stop's `outcome`.
        results = Attempt.objects.filter(stop=OuterRef("pk")).exclude(outcome=Attempt.Outcome.MISSED)
        return list(stops.annotate(has_result=Exists(results)).order_by("pk"))

    def _set_change(self, stop: Stop, change: str) -> None:
        if stop.change != change:
            stop.change = change
            stop.changed_at = self._now if change else None
            self.changed_stops.add(stop)

    def _is_here(self, path: str) -> bool:
        return path.startswith(self._round.place_path)

    def _follow_people(self) -> None:
        people = Person.records.filter(pk__in=[stop.person_id for stop in self._stops])
        departed_people = people.exclude(left_on=None, place_path__startswith=self._round.place_path)
        departed_by_id = annotate_deaths(departed_people).in_bulk()

        for stop in self._stops:
            if person := departed_by_id.get(stop.person_id):
                # What happens after a move is the new community's knowledge.
                has_died_here = person.died and self._is_here(person.place_path)
                self._set_change(stop, Stop.Change.DIED if has_died_here else Stop.Change.LEFT)
            elif stop.change in DEPARTED:
                self._set_change(stop, "")

    def _follow_places(self) -> None:
        """Give a row the place that its own has become, as when a building was put under another estate."""
        place_ids = {stop.place_id for stop in self._stops}
        former_places = Place.objects.filter(pk__in=place_ids, successor__isnull=False).select_related("successor")
        successors = {place.pk: find_latest_successor(place) for place in former_places}

        for stop in self._stops:
            successor = successors.get(stop.place_id) if stop.place_id else None
            if successor and self._is_here(successor.path):
                stop.place_id = successor.pk
                self.changed_stops.add(stop)

    def _follow_households(self, moves: Sequence[HouseholdMove]) -> None:
        stops = [stop for stop in self._stops if stop.household_id]
        residents = list_current_residents().filter(
            household__in=[stop.household_id for stop in stops], place_path__startswith=self._round.place_path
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
        for stop in stops:
            if stop.change in DEPARTED:
                if self._has_returned(stop, members[stop.household_id]):
                    self._set_change(stop, "")
            elif destinations[stop.household_id] and members[stop.household_id] <= mover_ids:
                new_homes[stop], _mover_count = destinations[stop.household_id].most_common(1)[0]
            elif not members[stop.household_id]:
                self._set_change(stop, self._name_end_of_household(stop))

        rows_in_place = {
            stop.household_id: stop for stop in stops if stop not in new_homes and stop.change not in DEPARTED
        }
        for stop, new_home in new_homes.items():
            self._move_row(stop, new_home, rows_in_place)

    def _has_returned(self, stop: Stop, member_ids: set[int]) -> bool:
        """Return whether a household that left is back, since the next family at a door may get its record."""
        if not member_ids:
            return False

        since = stop.changed_at or self._round.made_at
        arrivals = Change.objects.standing().filter(person__in=member_ids, field__in=_ARRIVALS, edit__at__gte=since)
        return bool(member_ids - set(arrivals.values_list("person", flat=True)))

    @staticmethod
    def _name_end_of_household(stop: Stop) -> str:
        former_members = Person.objects.filter(household=stop.household_id, left_noted_at__isnull=False)
        last_member = annotate_deaths(former_members).order_by("left_noted_at", "pk").last()
        return Stop.Change.DIED if last_member and last_member.died else Stop.Change.LEFT

    def _move_row(self, stop: Stop, new_home: Target, rows_in_place: dict[int | None, Stop]) -> None:
        if new_home.household_id is None or not self._is_here(new_home.path):
            self._set_change(stop, Stop.Change.LEFT)
            return

        # If members are moved one by one, the rule has already given the first of them an empty row.
        if other := rows_in_place.get(new_home.household_id):
            is_empty = Stop.objects.filter(Stop.derived_when, pk=other.pk).exists()
            if not (is_empty and other.change in {Stop.Change.JOINED, Stop.Change.UNFIT}):
                self._set_change(stop, Stop.Change.MERGED)
                return
            self._stops.remove(other)
            self.surplus_stops.append(other)

        first_door_id = stop.noted_place_id or stop.place_id
        is_back = new_home.place_id == first_door_id
        stop.noted_place_id = None if is_back else first_door_id
        stop.place_id = new_home.place_id
        stop.household_id = new_home.household_id
        rows_in_place[stop.household_id] = stop
        self.changed_stops.add(stop)
        self._set_change(stop, "" if is_back else Stop.Change.MOVED)

    def _follow_rule(self, matches: Sequence[Target]) -> None:
        """Take in who meets the rule, and drop who no longer does, unless she has a result or was added by hand."""
        matched_keys = {_get_key(target) for target in matches}
        present_stops = [stop for stop in self._stops if stop.change not in DEPARTED]
        for stop in present_stops:
            if _get_key(stop) in matched_keys:
                self._keep_matching_row(stop)
            elif stop.matched_at and not vars(stop)["has_result"]:
                self._set_change(stop, Stop.Change.UNFIT)

        listed_keys = {_get_key(stop) for stop in present_stops}
        self.newcomers = [target for target in matches if _get_key(target) not in listed_keys]

    def _keep_matching_row(self, stop: Stop) -> None:
        if stop.change == Stop.Change.UNFIT:
            self._set_change(stop, Stop.Change.JOINED)
        if stop.matched_at is None:
            stop.matched_at = self._now
            self.changed_stops.add(stop)
