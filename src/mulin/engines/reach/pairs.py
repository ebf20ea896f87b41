"""Sparse many-to-many walking times within a limit."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from mulin.engines.reach.costs import BLOCKED, UNREACHED, Costs
from mulin.engines.reach.nearest import (
    convert_limit_to_ms,
    find_network_entry_junctions,
    list_search_start_junctions,
    round_up_to_seconds,
)
from mulin.engines.reach.search import search_from_each_start
from mulin.engines.reach.snap import Snap, compute_same_edge_times, compute_times_to_edge_ends, find_pairs_on_same_edge

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class Pairs:
    """The pairs of points within the walking limit, sorted by (a, b).

    Parameters
    ----------
    shape
        How many points there were on either side.
    a, b, seconds
        (K,) who walks, to whom, whole seconds. All others are farther than the limit.

    """

    shape: tuple[int, int]
    a: Ints
    b: Ints
    seconds: NDArray[np.int32]

    def dense(self, beyond: int = -1) -> NDArray[np.int32]:
        """Return the walking seconds as a full (A, B) matrix, with `beyond` where out of reach."""
        table = np.full(self.shape, beyond, np.int32)
        table[self.a, self.b] = self.seconds
        return table


def many_to_many(
    cost: Costs,
    a: Snap,
    b: Snap,
    limit_s: int = 900,
    *,
    kernel: bool | None = None,  # noqa: ARG001 - released
) -> Pairs:
    """Return the walking times within the limit from every a to every b, searching from the smaller side.

    Raises
    ------
    BadQuestion
        The limit is not between 1 second and 12 hours.

    """
    limit_ms = convert_limit_to_ms(limit_s)
    along = len(a) <= len(b)
    few, many = (a, b) if along else (b, a)
    who, node, ms = find_network_entry_junctions(cost, many, compute_times_to_edge_ends(cost, many), towards=along)
    row = np.full(cost.net.size, BLOCKED, np.int64)
    left = []
    right = []
    total = []
    for number, reached, time in search_from_each_start(
        cost, list_search_start_junctions(cost, few, towards=not along), limit_ms, towards=not along
    ):
        row[reached] = time
        sums = row[node] + ms
        near = np.flatnonzero(sums <= limit_ms)
        left.append(np.full(len(near), number))
        right.append(who[near])
        total.append(sums[near])
        # Reset only what this search touched, so that one array serves all searches.
        row[reached] = BLOCKED
    doors = compute_times_to_edge_ends(cost, a)
    goals = compute_times_to_edge_ends(cost, b)
    pairs = find_pairs_on_same_edge(a, b)
    direct = compute_same_edge_times(a, doors, b, goals, pairs)
    sides = (left, right) if along else (right, left)
    i, j = (np.concatenate([np.empty(0, np.int64), *side, end]) for side, end in zip(sides, pairs, strict=True))
    t = np.concatenate([np.empty(0, np.int64), *total, direct])
    order = np.lexsort((t, j, i))
    order = order[t[order] <= min(limit_ms, UNREACHED - 1)]
    fresh = (np.diff(i[order], prepend=-1) != 0) | (np.diff(j[order], prepend=-1) != 0)
    order = order[fresh]
    return Pairs((len(a), len(b)), i[order], j[order], round_up_to_seconds(t[order]))
