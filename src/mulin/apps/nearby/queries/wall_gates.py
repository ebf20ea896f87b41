"""Simulating the effect of a new gate in a wall on all residents and needs at once.

`reach` is the engine that computes walks. A `reach.Snap` holds points, such as doors, attached to the nearest way of
the walking network. A `cost` is the time that one kind of walker needs for each segment of that network.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from mulin.apps.nearby.queries.gaps import NEAR_M, ServiceGap
from mulin.apps.nearby.queries.walking_times import WalkingTimes
from mulin.core.places.walk_time import WALK_LIMIT_SECONDS
from mulin.core.places.walking_network import WalkingMap
from mulin.engines import reach
from mulin.engines.reach.nearest import round_up_to_seconds

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class ProposedGate:
    """A proposed passage from beside a building to a facility, with its benefit.

    `people` gain at least one need within ten minutes; `person_needs_gained` counts every pair of person and need.
    """

    building_index: int
    facility_index: int
    metres: int
    people: int
    person_needs_gained: int


def _measure_passages(walking_map: WalkingMap, doors: reach.Snap, places: reach.Snap) -> NDArray[np.float64]:
    """Return the straight metres from each door to each place, (doors, places); infinite where no passage can be."""
    door_points = walking_map.net.project(doors.lon7, doors.lat7)
    place_points = walking_map.net.project(places.lon7, places.lat7)
    offsets = door_points[:, None, :] - place_points[None, :, :]  # (doors, places, 2): metres east and north
    distances: NDArray[np.float64] = np.hypot(offsets[:, :, 0], offsets[:, :, 1])

    # A passage needs both of its ends on the walking network; an edge of -1 means off it.
    distances[doors.edge < 0, :] = np.inf
    distances[:, places.edge < 0] = np.inf
    return distances


def _compute_seconds_with_passage(times: WalkingTimes, door: reach.Snap, place: reach.Snap) -> NDArray[np.int32]:
    """Return the walking seconds, as (buildings, needs), if there were a passage from a door to a place."""
    solution_today = times.reach  # the walking times from everywhere to each need
    cost_with_passage = reach.link(solution_today.cost, door, place)
    changes = reach.what_if(solution_today, cost=cost_with_passage)  # only the times that differ
    solution_with_passage = changes.reach()  # all times, with those changes applied
    milliseconds, _facility_indexes = solution_with_passage.at(times.walking_map.doors)
    return round_up_to_seconds(milliseconds)


def _find_gained_needs(times: WalkingTimes, door: reach.Snap, place: reach.Snap) -> NDArray[np.bool_]:
    """Return, as (buildings, scored needs), what a passage from a door to a place brings within ten minutes."""
    walking_map = times.walking_map
    seconds_after = _compute_seconds_with_passage(times, door, place)

    # Only a need with the flag `counts` is required to be within a ten-minute walk, so only those are scored.
    scored_columns = [column for column, mapped_need in enumerate(walking_map.needs) if mapped_need.counts]
    seconds_before = times.nearest_by_building.seconds
    is_reached_before = _is_within_ten_minutes(seconds_before[:, scored_columns])
    is_reached_after = _is_within_ten_minutes(seconds_after[:, scored_columns])
    return is_reached_after & ~is_reached_before


def simulate_new_wall_gate(times: WalkingTimes, people: Ints, gap: ServiceGap, need: str) -> ProposedGate | None:
    """Simulate the shortest new passage from unserved buildings to a service; None if too far or useless.

    `gap` is the buildings of one compound that have no facility for `need` within a ten-minute walk. It `is_cut_off`
    if there is one within `NEAR_M` in a straight line, so that a gate or a bridge could help.
    """
    walking_map = times.walking_map
    facility_indexes = times.facility_indexes_by_need[need]
    # On a drawing, a passage of known length would be added to walks that are only estimated.
    if walking_map.is_drawn or not gap.is_cut_off or not facility_indexes:
        return None

    doors = walking_map.doors.take(gap.buildings)
    places = walking_map.places.take(np.array(facility_indexes, np.int64))
    distances = _measure_passages(walking_map, doors, places)
    door_row, place_column = divmod(int(distances.argmin()), len(places))  # of the shortest distance
    if distances[door_row, place_column] > NEAR_M:
        return None

    gained_needs = _find_gained_needs(times, doors.take([door_row]), places.take([place_column]))
    residents = people.sum(axis=1)  # per building, over all age groups
    gains_any_need = gained_needs.any(axis=1)
    people_helped = int(residents[gains_any_need].sum())
    if not people_helped:
        return None

    return ProposedGate(
        building_index=gap.buildings[door_row],
        facility_index=facility_indexes[place_column],
        metres=int(distances[door_row, place_column]),
        people=people_helped,
        person_needs_gained=int(residents @ gained_needs.sum(axis=1)),
    )


def _is_within_ten_minutes(seconds: NDArray[np.int32]) -> NDArray[np.bool_]:
    is_within: NDArray[np.bool_] = (seconds >= 0) & (seconds <= WALK_LIMIT_SECONDS)
    return is_within
