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


def simulate_new_wall_gate(known: WalkingTimes, people: Ints, gap: ServiceGap, need: str) -> ProposedGate | None:
    """Simulate the shortest new passage from unserved buildings to a service; None if too far or useless."""
    ground = known.ground
    numbers = known.numbers[need]
    if not gap.walled or not numbers:
        return None
    doors = ground.doors.take(gap.buildings)
    places = ground.places.take(np.array(numbers, np.int64))
    from_, to = (ground.net.project(points.lon7, points.lat7) for points in (doors, places))
    far = np.hypot(*(from_[:, None, :] - to[None, :, :]).transpose(2, 0, 1))
    # A passage needs both of its ends on the walking network.
    far[(doors.edge < 0)[:, None] | (places.edge < 0)[None, :]] = np.inf
    door, place = divmod(int(far.argmin()), len(places))
    if far[door, place] > NEAR_M:
        return None
    opened = reach.link(known.reach.cost, doors.take([door]), places.take([place]))
    after = round_up_to_seconds(reach.what_if(known.reach, cost=opened).reach().at(ground.doors)[0])
    counted = [column for column, one in enumerate(ground.needs) if one.counts]
    gained = _is_within_ten_minutes(after[:, counted]) & ~_is_within_ten_minutes(known.doors[0][:, counted])
    weights = people.sum(axis=1)
    helped = int(weights[gained.any(axis=1)].sum())
    if not helped:
        return None
    return ProposedGate(
        gap.buildings[door], numbers[place], int(far[door, place]), helped, int(weights @ gained.sum(axis=1))
    )


def _is_within_ten_minutes(seconds: NDArray[np.int32]) -> NDArray[np.bool_]:
    found: NDArray[np.bool_] = (seconds >= 0) & (seconds <= WALK_LIMIT_SECONDS)
    return found
