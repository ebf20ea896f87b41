"""The pairing solver based on SciPy's sparse bipartite matching, with dual prices as proof.

An "edge" is a possible pair. Edge e joins the household with the index `problem.rows[e]` and the helper with the index
`problem.cols[e]`, at `cost[e]` seconds. A matching pairs one to one, so each helper is split into "slots", one for each
household that the helper may take. The first slot costs `problem.load_cost[0]` seconds extra, the second `[1]`, and so
on. A household that stays unserved costs its risk times `problem.unmet`, which is more than any walk.
"""

from __future__ import annotations

import numpy as np
import scipy

from mulin.engines.pairing.dual_prices import EdgeArrays, compute_dual_prices
from mulin.engines.pairing.problem import Ints, Problem


def _build_slot_matrix(problem: Problem, cost: Ints, slots_by_helper: Ints) -> scipy.sparse.csr_array:
    """Build the matching's weights: a row for each household, a column for each slot, then the "unserved" columns.

    The slots are numbered helper by helper. Each household has an "unserved" column of its own.
    """
    household_count = len(problem.households)
    first_slot = np.concatenate(([0], np.cumsum(slots_by_helper)))  # by helper, and the total at the end
    slot_count = int(first_slot[-1])

    # An edge gives one entry of the matrix for every slot of its helper. For two edges with 2 and 3 slots:
    #
    # - `entries_by_edge` is [2, 3]
    # - `first_entry_by_edge` is [0, 2]
    # - `entry_edge` is [0, 0, 1, 1, 1]
    # - `entry_load` is [0, 1, 0, 1, 2], for the helper's first, second ... slot
    entries_by_edge = slots_by_helper[problem.cols]
    first_entry_by_edge = np.cumsum(entries_by_edge) - entries_by_edge
    entry_edge = np.repeat(np.arange(len(problem.rows)), entries_by_edge)
    entry_load = np.arange(len(entry_edge)) - np.repeat(first_entry_by_edge, entries_by_edge)
    entry_helper = problem.cols[entry_edge]

    households = np.arange(household_count)
    matrix_rows = np.concatenate((problem.rows[entry_edge], households))
    matrix_columns = np.concatenate((first_slot[entry_helper] + entry_load, slot_count + households))

    # The matching wants weights above 0. Raising all of them by the same amount moves no optimum.
    lowest_cost = min(0, int(cost.min())) if len(cost) else 0
    load_costs = np.array(problem.load_cost, np.int64)
    slot_weights = cost[entry_edge] + load_costs[entry_load] - lowest_cost + 1
    unserved_weights = problem.risk * problem.unmet - lowest_cost + 1
    weights = np.concatenate((slot_weights, unserved_weights))

    return scipy.sparse.csr_array(
        (weights.astype(np.float64), (matrix_rows, matrix_columns)),
        shape=(household_count, slot_count + household_count),
    )


def _find_edges(problem: Problem, households: Ints, helpers: Ints) -> Ints:
    """Return the edge of each pair of a household and a helper, searched by one number made of the two."""
    key_base = max(1, len(problem.helpers))
    edge_keys = problem.rows * key_base + problem.cols
    pair_keys = households * key_base + helpers

    is_sorted = (np.diff(edge_keys) > 0).all()
    edges_by_key = np.arange(len(edge_keys)) if is_sorted else np.argsort(edge_keys)
    positions = np.searchsorted(edge_keys[edges_by_key], pair_keys)
    edges: Ints = edges_by_key[positions].astype(np.int64)
    return edges


def _match_households_to_slots(problem: Problem, cost: Ints) -> Ints:
    """Return the edges of the best pairs.

    Every edge goes into the matching, because leaving out the long ones saves no time. With 50,000 helpers and 20,000
    households, each household's 14 nearest edges took as long as all 42. With fewer still, the result was not optimal
    and the matching had to be run again.
    """
    edges_by_helper = np.bincount(problem.cols, minlength=len(problem.helpers))
    slots_by_helper = np.minimum(problem.capacity, edges_by_helper)
    matrix = _build_slot_matrix(problem, cost, slots_by_helper)
    matched_rows, matched_columns = scipy.sparse.csgraph.min_weight_full_bipartite_matching(matrix)

    helper_by_slot = np.repeat(np.arange(len(problem.helpers)), slots_by_helper)
    is_served = matched_columns < len(helper_by_slot)
    households = matched_rows[is_served].astype(np.int64)
    helpers = helper_by_slot[matched_columns[is_served]]
    return _find_edges(problem, households, helpers)


def solve_matching(problem: Problem, cost: Ints) -> tuple[Ints, Ints, Ints]:
    """Return the optimal pairs and dual prices when every household wants one helper.

    Returns
    -------
    int64 arrays
        Edges used, ascending, household prices (K,), helper prices (H,).

    """
    used = np.zeros(len(problem.rows), bool)
    used[_match_households_to_slots(problem, cost)] = True
    prices = compute_dual_prices(problem, EdgeArrays(problem.rows, problem.cols, cost, used))
    if prices is None:
        raise ArithmeticError("the matching is not optimal")

    household_prices, helper_prices = prices
    return np.flatnonzero(used).astype(np.int64), household_prices, helper_prices
