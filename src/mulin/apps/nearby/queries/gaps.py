"""Service gaps: which buildings and how many people lack a need, and where a wall is the cause.

`people` is an array of resident counts, (buildings, age groups).
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from mulin.apps.nearby.queries.walking_times import WalkingTimes
from mulin.apps.nearby.rules.ages import FIRST_OLD_AGE_GROUP, UNKNOWN_AGE_GROUP
from mulin.core.places.drawn_map import is_point_near_edge
from mulin.core.places.models import Need
from mulin.core.places.walk_time import WalkTime
from mulin.core.places.walking_network import WalkingMap

NEAR_M = 250  # so near in a straight line that ten minutes should do

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class NeedShortfall:
    """The number of people who cannot walk to a kind of service within ten minutes, out of a total."""

    need: Need
    people: int
    total: int
    unregistered: int = 0  # the people of whom it is not known, because their community has yet to mark the need

    @property
    def percent(self) -> int:
        """Return the unserved share as a whole percentage."""
        return 100 * self.people // self.total if self.total else 0


@dataclass(frozen=True)
class ServiceGap:
    """The buildings of one residential compound that lack a kind of service within a ten-minute walk.

    `nearest_walk` and `farthest_walk` are None beyond the search limit; `straight_m` is the
    straight-line distance, or -1 if there is no such facility at all.
    """

    compound_path: str  # of a compound or a hamlet
    buildings: tuple[int, ...]  # indexes into the walking map's buildings
    people: int
    old: int  # how many of `people` are older residents
    nearest_walk: WalkTime | None
    farthest_walk: WalkTime | None
    straight_m: int
    is_estimated: bool

    @property
    def nearest(self) -> int | None:
        """Return the fewest minutes that one of the buildings needs."""
        return self.nearest_walk.shortest if self.nearest_walk else None

    @property
    def farthest(self) -> int | None:
        """Return the most minutes that one of the buildings needs."""
        return self.farthest_walk.longest if self.farthest_walk else None

    @property
    def is_cut_off(self) -> bool:
        """Return whether a facility is so near in a straight line that a gate or bridge would close the gap."""
        return 0 <= self.straight_m <= NEAR_M


def select_buildings_within(times: WalkingTimes, paths: Sequence[str]) -> NDArray[np.bool_]:
    """Return a boolean mask of the buildings at or below one of the place paths."""
    return np.array([path.startswith(tuple(paths)) for path in times.walking_map.buildings], bool)


def count_unserved_people_per_service(times: WalkingTimes, people: Ints, paths: Sequence[str]) -> list[NeedShortfall]:
    """Count, per scored kind of service, the people in the given places who cannot walk to it in time."""
    residents_in_places = people.sum(axis=1) * select_buildings_within(times, paths)  # 0 for a building outside
    resident_count = int(residents_in_places.sum())
    unserved_by_need = (residents_in_places @ times.is_gap).tolist()
    unregistered_by_need = (residents_in_places @ times.is_unregistered).tolist()
    return [
        NeedShortfall(need, unserved_by_need[column], resident_count, unregistered_by_need[column])
        for column, need in enumerate(times.walking_map.needs)
        if need.counts  # it is scored
    ]


def count_unregistered_people(times: WalkingTimes, people: Ints, paths: Sequence[str], need: str) -> int:
    """Count the people in the given places whose community has yet to mark a need on its drawing."""
    column = [mapped_need.code for mapped_need in times.walking_map.needs].index(need)
    return int(people[times.is_unregistered[:, column] & select_buildings_within(times, paths)].sum())


def count_buildings_near_edge(walking_map: WalkingMap, paths: Sequence[str]) -> int:
    """Count the buildings in the given places whose nearest facilities may lie beyond the pictures."""
    if not walking_map.is_drawn:
        return 0

    def list_paths_near_edge() -> list[str]:
        points = zip(walking_map.doors.lon7.tolist(), walking_map.doors.lat7.tolist(), strict=True)
        buildings = zip(walking_map.buildings, points, strict=True)
        return [path for path, point in buildings if is_point_near_edge(point, walking_map.frames)]

    return sum(path.startswith(tuple(paths)) for path in walking_map.memoize("near edge", list_paths_near_edge))


def find_service_gaps(times: WalkingTimes, people: Ints, paths: Sequence[str], need: str) -> list[ServiceGap]:
    """Return the compounds in the given places with buildings that lack a service, most people first."""
    column = next(number for number, mapped_need in enumerate(times.walking_map.needs) if mapped_need.code == need)
    door_seconds = times.nearest_by_building.seconds
    seconds = door_seconds[:, column]  # -1 if unreachable
    straight_metres = _compute_straight_distances(times, need)
    is_out_of_reach = times.is_gap[:, column]
    is_inhabited = people.sum(axis=1) > 0
    unserved_buildings = np.flatnonzero(is_out_of_reach & select_buildings_within(times, paths) & is_inhabited)

    buildings_by_compound: dict[str, list[int]] = {}
    for number in unserved_buildings.tolist():
        parent_path, _slash, _building = times.walking_map.buildings[number].rstrip("/").rpartition("/")
        buildings_by_compound.setdefault(f"{parent_path}/", []).append(number)

    estimated = times.walking_map.is_drawn
    gaps = []
    for compound_path, numbers in buildings_by_compound.items():
        walk_seconds = seconds[numbers]
        reached_seconds = walk_seconds[walk_seconds >= 0]
        nearest = WalkTime(int(reached_seconds.min()), estimated) if len(reached_seconds) else None
        all_reached = len(reached_seconds) == len(walk_seconds)
        farthest = WalkTime(int(reached_seconds.max()), estimated) if all_reached else None
        straight_m = int(straight_metres[numbers].min()) if len(straight_metres) else -1
        if estimated and nearest is None:  # the facility may be on another picture, at an invented distance
            straight_m = -1
        gaps.append(
            ServiceGap(
                compound_path=compound_path,
                buildings=tuple(numbers),
                people=int(people[numbers].sum()),
                old=int(people[numbers, FIRST_OLD_AGE_GROUP:UNKNOWN_AGE_GROUP].sum()),
                nearest_walk=nearest,
                farthest_walk=farthest,
                straight_m=straight_m,
                is_estimated=estimated,
            )
        )

    return sorted(gaps, key=lambda gap: (-gap.people, gap.compound_path))


def _compute_straight_distances(times: WalkingTimes, need: str) -> Ints:
    """Return each building's straight-line metres to the nearest facility of a need; empty if none exists."""
    facilities = times.walking_map.places.take(np.array(times.facility_indexes_by_need[need], np.int64))
    if not len(facilities):
        return np.empty(0, np.int64)

    doors = times.walking_map.net.project(times.walking_map.doors.lon7, times.walking_map.doors.lat7)
    facility_points = times.walking_map.net.project(facilities.lon7, facilities.lat7)
    offsets = doors[:, None, :] - facility_points[None, :, :]  # (doors, facilities, 2): metres east and north
    distances = np.hypot(offsets[:, :, 0], offsets[:, :, 1])  # (doors, facilities)
    metres: Ints = distances.min(axis=1).astype(np.int64)
    return metres
