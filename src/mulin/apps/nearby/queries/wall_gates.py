"""Simulating the effect of a new gate in a wall on all residents and needs at once."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from mulin.apps.nearby.queries.gaps import NEAR_M, ServiceGap
from mulin.apps.nearby.queries.walking_times import WalkingTimes
from mulin.apps.nearby.rules.paces import WALK_LIMIT_SECONDS
from mulin.engines import reach
from mulin.engines.reach.nearest import round_up_to_seconds

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class ProposedGate:
    """A proposed passage from beside a building to a facility, with its benefit.

    `people` gain at least one need within ten minutes; `gains` counts every pair of person and need.
    """

    building: int
    facility: int
    metres: int
    people: int
    gains: int


def simulate_new_wall_gate(times: WalkingTimes, people: Ints, gap: ServiceGap, need: str) -> ProposedGate | None:
    """Simulate the shortest new passage from unserved buildings to a service; None if too far or useless."""
    walking_map = times.ground
    numbers = times.numbers[need]
    if not gap.walled or not numbers:
        return None

    doors = walking_map.doors.take(gap.buildings)
    places = walking_map.places.take(np.array(numbers, np.int64))
    door_points = walking_map.net.project(doors.lon7, doors.lat7)
    place_points = walking_map.net.project(places.lon7, places.lat7)
    # The offsets of every door from every facility, as an east and a north matrix.
    east, north = (door_points[:, None, :] - place_points[None, :, :]).transpose(2, 0, 1)
    distances = np.hypot(east, north)
    # A passage needs both of its ends on the walking network.
    distances[(doors.edge < 0)[:, None] | (places.edge < 0)[None, :]] = np.inf
    door, place = divmod(int(distances.argmin()), len(places))  # the row and column of the shortest distance
    if distances[door, place] > NEAR_M:
        return None

    cost_with_gate = reach.link(times.reach.cost, doors.take([door]), places.take([place]))
    reach_with_gate = reach.what_if(times.reach, cost=cost_with_gate).reach()
    time_after, _facility_indexes = reach_with_gate.at(walking_map.doors)
    seconds_after = round_up_to_seconds(time_after)

    scored_columns = [column for column, mapped_need in enumerate(walking_map.needs) if mapped_need.counts]
    seconds_before, _nearest_facilities = times.doors
    is_reached_before = _is_within_ten_minutes(seconds_before[:, scored_columns])
    is_reached_after = _is_within_ten_minutes(seconds_after[:, scored_columns])
    gained_needs = is_reached_after & ~is_reached_before

    weights = people.sum(axis=1)
    people_helped = int(weights[gained_needs.any(axis=1)].sum())
    if not people_helped:
        return None

    return ProposedGate(
        building=gap.buildings[door],
        facility=numbers[place],
        metres=int(distances[door, place]),
        people=people_helped,
        gains=int(weights @ gained_needs.sum(axis=1)),
    )


def _is_within_ten_minutes(seconds: NDArray[np.int32]) -> NDArray[np.bool_]:
    is_within: NDArray[np.bool_] = (seconds >= 0) & (seconds <= WALK_LIMIT_SECONDS)
    return is_within
