"""The pairing solver based on SciPy's sparse bipartite matching, with dual prices as proof."""

from __future__ import annotations

import numpy as np
import scipy

from mulin.engines.pairing.dual_prices import EdgeArrays, compute_dual_prices
from mulin.engines.pairing.problem import Ints, Problem


def _match_households_to_slots(problem: Problem, cost: Ints) -> Ints:
    """Return the best pairs, matching each household to a helper's slot or to a column meaning "unserved".

    Fewer edges do not help: on 50,000 helpers and 20,000 households the 14 nearest edges of each household took
    as long as all 42, and with fewer the prices asked for more edges and a second matching.
    """
    household_count = len(problem.households)
    load_costs = np.array(problem.load_cost, np.int64)
    slots = np.minimum(problem.capacity, np.bincount(problem.cols, minlength=len(problem.helpers)))
    first_slot = np.concatenate(([0], np.cumsum(slots)))
    slot_count = int(first_slot[-1])

    # Each edge is repeated once for every slot of its helper.
    copies = slots[problem.cols]
    edge = np.repeat(np.arange(len(problem.rows)), copies)
    slot = np.arange(len(edge)) - np.repeat(np.cumsum(copies) - copies, copies)  # 0, 1, ... among an edge's copies

    # The matrix has a column for every slot, followed by an "unserved" column for every household.
    household_rows = np.arange(household_count)
    row = np.concatenate((problem.rows[edge], household_rows))
    column = np.concatenate((first_slot[problem.cols[edge]] + slot, slot_count + household_rows))
    # The matching wants weights above 0: one second and the lowest cost more on every edge, which moves no optimum.
    lowest_cost = min(0, int(cost.min())) if len(cost) else 0
    slot_weights = cost[edge] + load_costs[slot] - lowest_cost + 1
    unserved_weights = problem.risk * problem.unmet - lowest_cost + 1
    weight = np.concatenate((slot_weights, unserved_weights))

    matrix = scipy.sparse.csr_array(
        (weight.astype(np.float64), (row, column)), shape=(household_count, slot_count + household_count)
    )
    matched_row, matched_column = scipy.sparse.csgraph.min_weight_full_bipartite_matching(matrix)

    # Turn the matched slots back into edges, looked up by a key made of household and helper.
    slot_helper = np.repeat(np.arange(len(problem.helpers)), slots)
    is_real_slot = matched_column < slot_count
    matched_households = matched_row[is_real_slot].astype(np.int64)
    matched_helpers = slot_helper[matched_column[is_real_slot]]
    key_base = max(1, len(problem.helpers))
    keys = problem.rows * key_base + problem.cols
    matched_keys = matched_households * key_base + matched_helpers

    is_sorted = (np.diff(keys) > 0).all()
    order = np.arange(len(keys)) if is_sorted else np.argsort(keys)
    matched_edges: Ints = order[np.searchsorted(keys[order], matched_keys)].astype(np.int64)
    return matched_edges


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
