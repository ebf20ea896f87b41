"""Dual prices of a pairing plan: shortest distances in its residual network, by vectorised label correction.

A household's price is what it would cost if it wanted one helper more, a helper's what one household more would
cost. The savings are the other side: what one helper less wanted, or one slot more, would save.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from mulin.engines.pairing.problem import RISK_CLASSES, Flags, Ints, Problem

FAR = np.int64(2**62)


def _compute_extra_household_costs(problem: Problem, load: Ints) -> Ints:
    """Return each helper's cost of taking one more household, or FAR if the helper is full."""
    load_costs = np.append(np.array(problem.load_cost, np.int64), FAR)
    next_slot = np.minimum(load, len(load_costs) - 1)
    return np.where(load < problem.capacity, load_costs[next_slot], FAR)


def _compute_helper_loss_costs(problem: Problem, served: Ints) -> Ints:
    """Return each household's cost of losing one helper, or FAR if it has none."""
    any_wants_several = problem.wanted is not None and bool((problem.demand > 1).any())
    is_last_helper = (served == 1) & any_wants_several
    cost = (problem.risk + np.where(is_last_helper, RISK_CLASSES, 0)) * problem.unmet
    return np.where(served > 0, cost, FAR)


def _compute_extra_helper_gains(problem: Problem, served: Ints) -> Ints:
    """Return each household's saving from one more helper, or -FAR if it lacks none."""
    any_wants_several = problem.wanted is not None and bool((problem.demand > 1).any())
    is_first_helper = (served == 0) & any_wants_several
    cost = (problem.risk + np.where(is_first_helper, RISK_CLASSES, 0)) * problem.unmet
    return np.where(served < problem.demand, cost, -FAR)


class EdgeArrays(NamedTuple):
    """Candidate edges as arrays: household, helper, cost in seconds, and whether the edge is a pair."""

    rows: Ints
    cols: Ints
    cost: Ints
    used: Flags


def compute_dual_prices(problem: Problem, links: EdgeArrays, most_rounds: int = 1_000_000) -> tuple[Ints, Ints] | None:
    """Return the dual prices of households and helpers: their distances to the sink in the residual network.

    Parameters
    ----------
    problem : Problem
        The problem.
    links : EdgeArrays
        The edges that count.
    most_rounds : int
        Give up after so many rounds: the plan has a negative cycle, so it is not optimal.

    Returns
    -------
    (int64 array, int64 array) or None
        Household and helper prices, or None.

    """
    rows, cols, cost, used = links
    edges = np.flatnonzero(used)
    served = np.bincount(rows[edges], minlength=len(problem.households)).astype(np.int64)
    load = np.bincount(cols[edges], minlength=len(problem.helpers)).astype(np.int64)

    helper_price = _compute_extra_household_costs(problem, load)
    household_price = _compute_helper_loss_costs(problem, served)
    unused = np.flatnonzero(~used & (helper_price[cols] < FAR))
    np.minimum.at(household_price, rows[unused], cost[unused] + helper_price[cols[unused]])

    pair_row = rows[edges]
    pair_col = cols[edges]
    pair_cost = cost[edges]
    edges_by_helper = np.zeros(0, np.int64)
    starts = np.zeros(0, np.int64)
    # Each round lowers the helpers' prices along the pairs, then the households' along those helpers' other edges.
    for _ in range(most_rounds):
        offered_price = np.where(household_price[pair_row] < FAR, household_price[pair_row] - pair_cost, FAR)
        is_better = offered_price < helper_price[pair_col]
        if not is_better.any():
            break

        np.minimum.at(helper_price, pair_col[is_better], offered_price[is_better])
        changed_helpers = np.unique(pair_col[is_better])
        if not len(starts):  # the edges are grouped by helper only once a round needs them
            edges_by_helper = np.argsort(cols, kind="stable")
            starts = np.searchsorted(cols[edges_by_helper], np.arange(len(problem.helpers) + 1))

        # Gather the edges of all changed helpers without a Python loop.
        sizes = starts[changed_helpers + 1] - starts[changed_helpers]
        positions = np.repeat(starts[changed_helpers] - np.cumsum(sizes) + sizes, sizes) + np.arange(sizes.sum())
        touched_edges = edges_by_helper[positions]
        touched_edges = touched_edges[~used[touched_edges]]
        np.minimum.at(household_price, rows[touched_edges], cost[touched_edges] + helper_price[cols[touched_edges]])
    else:
        return None

    if problem.wanted is None:  # with one helper each, a household's price need not exceed the cost of its pair
        np.minimum.at(household_price, pair_row, pair_cost + helper_price[pair_col])

    max_helper_price = compute_prohibitive_helper_price(problem, cost)
    max_household_price = 2 * RISK_CLASSES * problem.unmet
    return np.minimum(household_price, max_household_price), np.minimum(helper_price, max_helper_price)


def compute_prohibitive_helper_price(problem: Problem, cost: Ints) -> int:
    """Return a helper price so high that leaving any household unserved is cheaper, on any edge."""
    lowest_cost = int(cost.min(initial=0))  # never above 0
    return 2 * RISK_CLASSES * problem.unmet - lowest_cost


def compute_marginal_savings(problem: Problem, links: EdgeArrays, most_rounds: int = 10_000) -> tuple[Ints, Ints]:
    """Return the saving (never negative) if a household wanted one helper less or a helper had one more slot.

    Returns
    -------
    int64 array, int64 array
        Shape (K,) and (H,).

    Raises
    ------
    ValueError
        The plan is not optimal.

    """
    rows, cols, cost, used = links
    edges = np.flatnonzero(used)
    unused = np.flatnonzero(~used)
    served = np.bincount(rows[edges], minlength=len(problem.households)).astype(np.int64)
    load = np.bincount(cols[edges], minlength=len(problem.helpers)).astype(np.int64)

    load_costs = np.array((0, *problem.load_cost), np.int64)  # by load: what the helper's last household costs
    household_saving = _compute_extra_helper_gains(problem, served)
    helper_saving = np.where(load > 0, load_costs[load], -FAR)
    for _ in range(most_rounds):
        previous_saving = helper_saving.copy()
        reached_pairs = edges[helper_saving[cols[edges]] > -FAR]
        np.maximum.at(household_saving, rows[reached_pairs], cost[reached_pairs] + helper_saving[cols[reached_pairs]])

        reached_unused = unused[household_saving[rows[unused]] > -FAR]
        offered_saving = household_saving[rows[reached_unused]] - cost[reached_unused]
        np.maximum.at(helper_saving, cols[reached_unused], offered_saving)
        if (previous_saving == helper_saving).all():
            return np.maximum(household_saving, 0), np.maximum(helper_saving, 0)

    raise ValueError("the plan is not optimal: its savings do not settle")
