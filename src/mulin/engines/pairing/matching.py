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


def _expand_edges_to_slots(slots_by_edge: Ints) -> tuple[Ints, Ints]:
    """Return every combination of an edge and a slot of its helper, as an array of edges and an array of slots.

    For example, two edges whose helpers have 2 and 3 slots give the edges [0, 0, 1, 1, 1] and slots [0, 1, 0, 1, 2].
    """
    edges = np.repeat(np.arange(len(slots_by_edge)), slots_by_edge)
    first_position_by_edge = np.cumsum(slots_by_edge) - slots_by_edge  # [0, 2] in the example
    slots = np.arange(len(edges)) - np.repeat(first_position_by_edge, slots_by_edge)
    return edges, slots


def _build_slot_matrix(problem: Problem, cost: Ints, slots_by_helper: Ints) -> scipy.sparse.csr_array:
    """Build the matching's weights: a row for each household, a column for each slot, then the "unserved" columns.

    For example, take two helpers with 2 and 3 slots, and two households. Columns 0 and 1 are the first helper's slots,
    and 2 to 4 the second's. Column 5 leaves the first household unserved, and column 6 the second.
    """
    household_count = len(problem.households)
    first_column_by_helper = np.concatenate(([0], np.cumsum(slots_by_helper)))  # [0, 2, 5]: the total is at the end
    slot_count = int(first_column_by_helper[-1])

    # An edge gives one entry of the matrix for every slot of its helper.
    entry_edge, entry_slot = _expand_edges_to_slots(slots_by_helper[problem.cols])
    entry_helper = problem.cols[entry_edge]
    slot_columns = first_column_by_helper[entry_helper] + entry_slot

    households = np.arange(household_count)
    unserved_columns = slot_count + households
    matrix_rows = np.concatenate((problem.rows[entry_edge], households))
    matrix_columns = np.concatenate((slot_columns, unserved_columns))

    # The matching wants weights above 0. Raising all of them by the same amount moves no optimum.
    lowest_cost = min(0, int(cost.min())) if len(cost) else 0
    load_costs = np.array(problem.load_cost, np.int64)
    slot_weights = cost[entry_edge] + load_costs[entry_slot] - lowest_cost + 1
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

    A dual price is what one more request for help would cost at a household or a helper. The prices prove that the
    pairs are optimal, and they cannot be computed if some cycle of moves would make the plan cheaper.

    Returns
    -------
    int64 arrays
        The edges used, in ascending order; a price for each household; a price for each helper.

    """
    used = np.zeros(len(problem.rows), bool)
    used[_match_households_to_slots(problem, cost)] = True
    prices = compute_dual_prices(problem, EdgeArrays(problem.rows, problem.cols, cost, used))
    if prices is None:
        raise ArithmeticError("the matching is not optimal")

    household_prices, helper_prices = prices
    return np.flatnonzero(used).astype(np.int64), household_prices, helper_prices
