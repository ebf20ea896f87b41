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
    steps = np.append(np.array(problem.load_cost, np.int64), FAR)
    return np.where(load < problem.capacity, steps[np.minimum(load, len(steps) - 1)], FAR)


def _compute_helper_loss_costs(problem: Problem, served: Ints) -> Ints:
    """Return each household's cost of losing one helper, or FAR if it has none."""
    several = problem.wanted is not None and bool((problem.demand > 1).any())
    last = (served == 1) & several
    cost = (problem.risk + np.where(last, RISK_CLASSES, 0)) * problem.unmet
    return np.where(served > 0, cost, FAR)


def _compute_extra_helper_gains(problem: Problem, served: Ints) -> Ints:
    """Return each household's saving from one more helper, or -FAR if it lacks none."""
    several = problem.wanted is not None and bool((problem.demand > 1).any())
    cost = (problem.risk + np.where((served == 0) & several, RISK_CLASSES, 0)) * problem.unmet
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
    links : Links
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
    helper = _compute_extra_household_costs(problem, load)
    household = _compute_helper_loss_costs(problem, served)
    unused = np.flatnonzero(~used & (helper[cols] < FAR))
    np.minimum.at(household, rows[unused], cost[unused] + helper[cols[unused]])
    pair_row = rows[edges]
    pair_col = cols[edges]
    pair_cost = cost[edges]
    by_helper = np.zeros(0, np.int64)
    starts = np.zeros(0, np.int64)
    for _ in range(most_rounds):
        offered = np.where(household[pair_row] < FAR, household[pair_row] - pair_cost, FAR)
        better = offered < helper[pair_col]
        if not better.any():
            break
        np.minimum.at(helper, pair_col[better], offered[better])
        changed = np.unique(pair_col[better])
        if not len(starts):
            by_helper = np.argsort(cols, kind="stable")
            starts = np.searchsorted(cols[by_helper], np.arange(len(problem.helpers) + 1))
        sizes = starts[changed + 1] - starts[changed]
        places = np.repeat(starts[changed] - np.cumsum(sizes) + sizes, sizes) + np.arange(sizes.sum())
        touched = by_helper[places]
        touched = touched[~used[touched]]
        np.minimum.at(household, rows[touched], cost[touched] + helper[cols[touched]])
    else:
        return None
    if problem.wanted is None:  # served by one: what serving it costs is price enough
        np.minimum.at(household, pair_row, pair_cost + helper[pair_col])
    highest = compute_prohibitive_helper_price(problem, cost)
    return np.minimum(household, 2 * RISK_CLASSES * problem.unmet), np.minimum(helper, highest)


def compute_prohibitive_helper_price(problem: Problem, cost: Ints) -> int:
    """Return a helper price so high that leaving any household unserved is cheaper, on any edge."""
    return 2 * RISK_CLASSES * problem.unmet - (min(0, int(cost.min())) if len(cost) else 0)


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
    steps = np.array((0, *problem.load_cost), np.int64)
    household = _compute_extra_helper_gains(problem, served)
    helper = np.where(load > 0, steps[load], -FAR)
    for _ in range(most_rounds):
        before = helper.copy()
        known = edges[helper[cols[edges]] > -FAR]
        np.maximum.at(household, rows[known], cost[known] + helper[cols[known]])
        known = unused[household[rows[unused]] > -FAR]
        np.maximum.at(helper, cols[known], household[rows[known]] - cost[known])
        if (before == helper).all():
            return np.maximum(household, 0), np.maximum(helper, 0)
    raise ValueError("the plan is not optimal: its savings do not settle")
