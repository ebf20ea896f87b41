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
    kernel: bool | None = None,
) -> Pairs:
    """Return the walking times within the limit from every a to every b, searching from the smaller side.

    `kernel` has no effect; it is accepted because earlier versions had a compiled search.

    Raises
    ------
    BadQuestion
        The limit is not between 1 second and 12 hours.

    """
    limit_ms = convert_limit_to_ms(limit_s)
    # Each search starts from one point, so searching from the smaller side takes fewer. The walk is always from a to b.
    if len(a) <= len(b):
        a_indexes, b_indexes, walk_times = _search_walks(cost, limit_ms, few=a, many=b, towards_few=False)
    else:
        b_indexes, a_indexes, walk_times = _search_walks(cost, limit_ms, few=b, many=a, towards_few=True)

    # Two points on one edge reach each other without passing any junction, so the searches miss them.
    a_costs = compute_times_to_edge_ends(cost, a)
    b_costs = compute_times_to_edge_ends(cost, b)
    pairs = find_pairs_on_same_edge(a, b)
    direct_ms = compute_same_edge_times(a, a_costs, b, b_costs, pairs)
    direct_a, direct_b = pairs

    empty = np.empty(0, np.int64)
    a_index = np.concatenate([empty, *a_indexes, direct_a])
    b_index = np.concatenate([empty, *b_indexes, direct_b])
    pair_ms = np.concatenate([empty, *walk_times, direct_ms])

    fastest = _select_fastest_walks(a_index, b_index, pair_ms, limit_ms)
    return Pairs((len(a), len(b)), a_index[fastest], b_index[fastest], round_up_to_seconds(pair_ms[fastest]))


def _search_walks(
    cost: Costs, limit_ms: int, *, few: Snap, many: Snap, towards_few: bool
) -> tuple[list[Ints], list[Ints], list[Ints]]:
    """Search the network once from each point of `few`, and look up the points of `many` in the result.

    A walk may take longer in one direction than in the other. With `towards_few` the walks are timed from `many` to
    `few`, and otherwise from `few` to `many`.

    Return the walks within the limit as three columns: the index in `few`, the index in `many` and the milliseconds.
    Each column is a list with one array for each search. A pair of points may have several walks.
    """
    # One row for each way in which a point of `many` joins the network: the point, the junction and the time.
    entry_point, entry_node, entry_ms = find_network_entry_junctions(
        cost, many, compute_times_to_edge_ends(cost, many), towards=not towards_few
    )

    junction_ms = np.full(cost.net.size, BLOCKED, np.int64)
    few_indexes = []
    many_indexes = []
    walk_times = []
    starts = list_search_start_junctions(cost, few, towards=towards_few)
    for few_index, reached_nodes, reached_ms in search_from_each_start(cost, starts, limit_ms, towards=towards_few):
        junction_ms[reached_nodes] = reached_ms
        walk_ms = junction_ms[entry_node] + entry_ms
        within_limit = np.flatnonzero(walk_ms <= limit_ms)
        few_indexes.append(np.full(len(within_limit), few_index))
        many_indexes.append(entry_point[within_limit])
        walk_times.append(walk_ms[within_limit])
        # Reset only what this search touched, so that one array serves all searches.
        junction_ms[reached_nodes] = BLOCKED

    return few_indexes, many_indexes, walk_times


def _select_fastest_walks(a_index: Ints, b_index: Ints, pair_ms: Ints, limit_ms: int) -> Ints:
    """Return the row of each pair's fastest walk, if that is within the limit, in the order of (a, b)."""
    # Sorted by a, then b, then time, a pair's fastest walk is the row at which a or b changes.
    sorted_rows = np.lexsort((pair_ms, b_index, a_index))
    is_within_limit = pair_ms[sorted_rows] <= min(limit_ms, UNREACHED - 1)
    rows = sorted_rows[is_within_limit]
    is_new_a = np.diff(a_index[rows], prepend=-1) != 0
    is_new_b = np.diff(b_index[rows], prepend=-1) != 0
    fastest_rows: Ints = rows[is_new_a | is_new_b]
    return fastest_rows
