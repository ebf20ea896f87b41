"""Walking times from buildings to facilities, computed by `engines.reach` on the map of `core.places`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from typing import NamedTuple

import numpy as np
from django.utils import timezone
from numpy.typing import NDArray

from mulin.apps.nearby.rules.paces import OLD, SEARCH_LIMIT_SECONDS
from mulin.core.places.drawn_map import find_needs_declared_absent
from mulin.core.places.models import Facility, Need, StepFree
from mulin.core.places.opening_hours import minute_of_week
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_path
from mulin.core.places.walk_time import WALK_LIMIT_SECONDS, WalkTime, compute_gap_limit, round_up_minutes
from mulin.core.places.walking_network import WalkingMap
from mulin.core.records.calendar import get_cached_calendar
from mulin.engines import reach
from mulin.engines.reach.nearest import round_up_to_seconds


class NearestByBuilding(NamedTuple):
    """The walk from each building to each need's nearest facility, as (buildings, needs) arrays; -1 if unreachable."""

    seconds: NDArray[np.int32]
    positions_in_need: NDArray[np.int32]


@dataclass(frozen=True)
class WalkingTimes:
    """The nearest facility of each kind from everywhere at one walking pace.

    A facility's *index* is its place in `walking_map.facilities`. The search knows it only by its *position* among the
    facilities of its need; `facility_indexes_by_need[need][position]` is its index.
    """

    walking_map: WalkingMap
    reach: reach.Reach
    facility_indexes_by_need: Mapping[str, tuple[int, ...]]

    @cached_property
    def nearest_by_building(self) -> NearestByBuilding:
        """Return the walk from every building's door to the nearest facility of every need."""
        time, positions_in_need = self.reach.at(self.walking_map.doors)
        return NearestByBuilding(round_up_to_seconds(time), positions_in_need)

    @cached_property
    def is_beyond_reach(self) -> NDArray[np.bool_]:
        """Return, as (buildings, needs), where no mapped facility can be within ten minutes."""
        seconds = self.nearest_by_building.seconds
        return (seconds < 0) | (seconds > compute_gap_limit(estimated=self.walking_map.is_drawn))

    @cached_property
    def is_unregistered(self) -> NDArray[np.bool_]:
        """Return, as (buildings, needs), where a drawing has nothing near, but the community has yet to mark it."""
        if not self.walking_map.is_drawn:
            return np.zeros_like(self.is_beyond_reach)
        return self.is_beyond_reach & ~_find_answered_needs(self.walking_map)

    @property
    def is_gap(self) -> NDArray[np.bool_]:
        """Return, as (buildings, needs), where a need is known to be beyond ten minutes (盲区)."""
        return self.is_beyond_reach & ~self.is_unregistered

    def get_facility(self, need: str, position: int) -> Facility:
        """Return the facility at a position among those of one need."""
        facility_index = self.facility_indexes_by_need[need][position]
        return self.walking_map.facilities[facility_index]


@dataclass(frozen=True)
class NearestFacility:
    """The nearest facility for one kind of service, with the walking time to it.

    `seconds` is -1 beyond `SEARCH_LIMIT_SECONDS`. `unmapped_facility` is set where none lies within ten minutes, but
    the community has one without coordinates that might.
    """

    number: int  # shown in the list on the page and on the map marker
    need: Need
    seconds: int
    facility_index: int  # in `WalkingMap.facilities`; -1 if there is none
    facility: Facility | None
    is_estimated: bool
    is_unregistered: bool  # see `WalkingTimes.is_unregistered`
    unmapped_facility: Facility | None = None

    @property
    def minutes(self) -> int:
        """Return the walking time in whole minutes, for a page of a street map."""
        return round_up_minutes(self.seconds)

    @property
    def time(self) -> WalkTime:
        """Return the walking time."""
        return WalkTime(self.seconds, self.is_estimated)

    @property
    def is_within_reach(self) -> bool:
        """Return whether the facility is within a ten-minute walk."""
        return 0 <= self.seconds <= WALK_LIMIT_SECONDS


@dataclass(frozen=True)
class FacilityRoute:
    """The route from a building to the nearest facility of a need, or the obstacle that prevents one."""

    need: Need
    route: reach.Route
    facility: Facility | None

    @property
    def minutes(self) -> int:
        """Return the walking time in whole minutes."""
        return round_up_minutes(self.route.seconds)


def _find_answered_needs(walking_map: WalkingMap) -> NDArray[np.bool_]:
    """Return, as (buildings, needs), whether the building's community has marked the need or said 附近没有."""
    community_paths = [get_community_path(path) for path in walking_map.buildings]
    answered_needs = {path: set(find_needs_declared_absent(path)) for path in set(community_paths)}
    for facility, edge in zip(walking_map.facilities, walking_map.places.edge.tolist(), strict=True):
        if edge >= 0:
            answered_needs.setdefault(get_community_path(facility.place_path), set()).add(facility.need)

    rows = [[need.code in answered_needs[path] for need in walking_map.needs] for path in community_paths]
    return np.array(rows, bool).reshape(len(community_paths), len(walking_map.needs))


def is_facility_open(facility: Facility, local_time: datetime, *, holiday: bool) -> bool | None:
    """Return whether a facility is open at a local time, or None if its hours are unknown."""
    if facility.is_temporarily_closed(local_time.date()):
        return False

    hours = parse_opening_hours(facility.hours)
    return None if hours is None else hours.is_open_at(local_time, holiday=holiday)


def is_public_holiday(local_time: datetime) -> bool:
    """Return whether a moment falls on a public holiday."""
    return get_cached_calendar().is_holiday(local_time.date())


def _list_shut_gates(walking_map: WalkingMap, minute: int) -> tuple[int, ...]:
    """Return the nodes of the gates that have opening hours and are shut at this minute of the week."""
    shut_gates = []
    for node, hours in reach.gates(walking_map.net).items():
        if hours and not any(opens <= minute < closes for opens, closes in hours):
            shut_gates.append(node)
    return tuple(shut_gates)


def compute_walking_times(walking_map: WalkingMap, pace: str, *, open_at: datetime | None = None) -> WalkingTimes:
    """Compute walking times at one pace; with `open_at`, use only facilities and gates open at that time.

    Results are cached by the set of open facilities and gates, so a whole afternoon is computed once.
    """
    walker = reach.walkers()[pace]
    usable_indexes = list(range(len(walking_map.facilities)))
    # Only facilities known to have steps are excluded; those with unknown access still count.
    if walker.wheels:
        usable_indexes = [index for index in usable_indexes if walking_map.facilities[index].step_free != StepFree.NO]

    minute = None
    shut_gates: tuple[int, ...] = ()
    if open_at is not None:
        local_time = timezone.localtime(open_at)
        minute = minute_of_week(local_time)
        is_holiday = is_public_holiday(local_time)
        # Unlike with access, doubt excludes here: a facility whose hours are unknown is not shown as open.
        usable_indexes = [
            index
            for index in usable_indexes
            if is_facility_open(walking_map.facilities[index], local_time, holiday=is_holiday) is True
        ]
        shut_gates = _list_shut_gates(walking_map, minute)

    # The map has one cache for several kinds of result; "circle" only tells these keys from the others.
    cache_key = ("circle", pace, tuple(usable_indexes), shut_gates)
    return walking_map.memoize(
        cache_key, lambda: _search_nearest_facilities(walking_map, walker, tuple(usable_indexes), minute)
    )


def _search_nearest_facilities(
    walking_map: WalkingMap, walker: reach.Walker, usable_indexes: tuple[int, ...], minute: int | None
) -> WalkingTimes:
    """Search from everywhere for the nearest of the facilities at these indexes of `walking_map.facilities`."""
    indexes_by_need: dict[str, list[int]] = {need.code: [] for need in walking_map.needs}
    for index in usable_indexes:
        need_code = walking_map.facilities[index].need
        if need_code in indexes_by_need:
            indexes_by_need[need_code].append(index)

    cost = reach.costs(walking_map.net, walker, minute)
    places = {code: walking_map.places.take(np.array(indexes, np.int64)) for code, indexes in indexes_by_need.items()}
    nearest = reach.nearest(cost, places, SEARCH_LIMIT_SECONDS)
    return WalkingTimes(walking_map, nearest, {code: tuple(indexes) for code, indexes in indexes_by_need.items()})


def select_connected_buildings(walking_map: WalkingMap) -> NDArray[np.bool_]:
    """Return a mask of the buildings whose walks are known.

    A part that is cut off from the main network is a neighbourhood of its own if it has a facility, and otherwise a
    fault of the map.
    """
    doors = walking_map.doors
    is_connected = doors.edge >= 0
    if not doors.island.any():
        return is_connected

    seconds = compute_walking_times(walking_map, OLD).nearest_by_building.seconds
    return is_connected & (~doors.island | (seconds >= 0).any(axis=1))


def list_nearest_facilities(times: WalkingTimes, building: int) -> list[NearestFacility]:
    """Return the nearest facility of every need from one building, in the order of the needs."""
    seconds, positions_in_need = times.nearest_by_building
    unmapped_facilities = times.walking_map.list_unmapped_facilities(times.walking_map.buildings[building])

    nearest_facilities = []
    for column, need in enumerate(times.walking_map.needs):
        position = int(positions_in_need[building, column])
        facility_index = -1
        facility = None
        if position >= 0:
            facility_index = times.facility_indexes_by_need[need.code][position]
            facility = times.walking_map.facilities[facility_index]

        nearest = NearestFacility(
            number=column + 1,
            need=need,
            seconds=int(seconds[building, column]),
            facility_index=facility_index,
            facility=facility,
            is_estimated=times.walking_map.is_drawn,
            is_unregistered=bool(times.is_unregistered[building, column]),
        )
        if times.is_beyond_reach[building, column]:
            unmapped_facility = next((unmapped for unmapped in unmapped_facilities if unmapped.need == need.code), None)
            nearest = replace(nearest, unmapped_facility=unmapped_facility)
        nearest_facilities.append(nearest)

    return nearest_facilities


def find_route_to_nearest_facility(times: WalkingTimes, building: int, need: str) -> FacilityRoute | None:
    """Return the route from a building to the nearest facility of a need; None for an unknown need."""
    wanted_need = next((mapped_need for mapped_need in times.walking_map.needs if mapped_need.code == need), None)
    if wanted_need is None:
        return None

    route = reach.explain(times.reach, times.walking_map.doors.take([building]), need, name=wanted_need.title)
    facility = times.get_facility(need, route.facility) if route.facility >= 0 else None
    return FacilityRoute(wanted_need, route, facility)


def compute_ten_minute_walking_area(times: WalkingTimes, building: int) -> reach.Area | None:
    """Compute the area within a ten-minute walk of a building; None off the network, and on a drawn map."""
    door = times.walking_map.doors.take([building])
    if door.edge[0] < 0 or times.walking_map.is_drawn:  # on a lattice the area is a guess, and takes a minute
        return None
    return reach.isochrone(times.reach.cost, door, [WALK_LIMIT_SECONDS])[0]
