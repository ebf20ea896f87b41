"""Dual prices of a pairing plan: shortest distances in its residual network, by vectorised label correction.

A household's price is what it would cost if it wanted one helper more, a helper's what one household more would
cost. The savings are the other side: what one helper less wanted, or one slot more, would save.

All costs are in seconds. A `Problem` provides:

- `demand`: how many helpers each household wants. `wanted` is the same array, or None as a shorthand for one each.
- `load_cost`: what a helper's first, second ... household costs, at index 0, 1 ... Each of these places is a "slot".
- `unmet`: a price so high that no saving on walks makes up for a missing helper. A household pays it times its `risk`
  (1 to `RISK_CLASSES`) for each helper that it lacks.

Anybody's first helper comes before anybody's second. So if some household wants several, having no helper at all is
priced as if the risk were `RISK_CLASSES` higher. The highest possible penalty is thus `2 * RISK_CLASSES * unmet`.
"""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

import numpy as np

from mulin.engines.pairing.problem import RISK_CLASSES, Flags, Ints, Problem

FAR = np.int64(2**62)  # stands for infinity


def _compute_extra_household_costs(problem: Problem, load: Ints) -> Ints:
    """Return each helper's cost of taking one more household, or FAR if the helper is full."""
    load_costs = np.append(np.array(problem.load_cost, np.int64), FAR)
    next_slot = np.minimum(load, len(load_costs) - 1)
    return np.where(load < problem.capacity, load_costs[next_slot], FAR)


def _compute_helper_loss_costs(problem: Problem, served: Ints) -> Ints:
    """Return each household's cost of losing one helper, or FAR if it has none."""
    any_wants_several = problem.wanted is not None and bool((problem.demand > 1).any())
    is_last_helper = (served == 1) & any_wants_several
    risk = problem.risk + np.where(is_last_helper, RISK_CLASSES, 0)  # having nobody outranks every class of risk
    cost = risk * problem.unmet
    return np.where(served > 0, cost, FAR)


def _compute_extra_helper_gains(problem: Problem, served: Ints) -> Ints:
    """Return each household's saving from one more helper, or -FAR if it lacks none."""
    any_wants_several = problem.wanted is not None and bool((problem.demand > 1).any())
    is_first_helper = (served == 0) & any_wants_several
    risk = problem.risk + np.where(is_first_helper, RISK_CLASSES, 0)  # having nobody outranks every class of risk
    cost = risk * problem.unmet
    return np.where(served < problem.demand, cost, -FAR)


class EdgeArrays(NamedTuple):
    """Candidate edges as arrays: household, helper, cost in seconds, and whether the edge is a pair."""

    rows: Ints
    cols: Ints
    cost: Ints
    used: Flags


def _count_pairs(problem: Problem, pair_rows: Ints, pair_cols: Ints) -> tuple[Ints, Ints]:
    """Return how many helpers each household has, and how many households each helper has."""
    served = np.bincount(pair_rows, minlength=len(problem.households)).astype(np.int64)
    load = np.bincount(pair_cols, minlength=len(problem.helpers)).astype(np.int64)
    return served, load


def _concatenate_ranges(begins: Ints, ends: Ints) -> Ints:
    """Return the numbers of several ranges in one array: begins 2, 7 and ends 4, 10 give 2, 3, 7, 8, 9."""
    sizes = ends - begins
    first_positions = np.cumsum(sizes) - sizes  # where each range starts in the result
    shifts = np.repeat(begins - first_positions, sizes)  # by position in the result
    numbers: Ints = np.arange(sizes.sum()) + shifts
    return numbers


class _EdgesByHelper:
    """An index that finds the edges of given helpers. Building it means sorting, so that waits for the first use."""

    def __init__(self, helper_by_edge: Ints, helper_count: int) -> None:
        self._helper_by_edge = helper_by_edge
        self._helper_count = helper_count

    @cached_property
    def _sorted_edges(self) -> Ints:
        return np.argsort(self._helper_by_edge, kind="stable")

    @cached_property
    def _starts(self) -> Ints:
        """Helper h's edges are `_sorted_edges[_starts[h] : _starts[h + 1]]`."""
        return np.searchsorted(self._helper_by_edge[self._sorted_edges], np.arange(self._helper_count + 1))

    def find_edges(self, helpers: Ints) -> Ints:
        positions = _concatenate_ranges(self._starts[helpers], self._starts[helpers + 1])
        return self._sorted_edges[positions]


def _lower_household_prices(links: EdgeArrays, edges: Ints, household_price: Ints, helper_price: Ints) -> None:
    """Lower `household_price` in place wherever one of `edges` offers less: the edge's cost plus its helper's price."""
    offers = links.cost[edges] + helper_price[links.cols[edges]]
    np.minimum.at(household_price, links.rows[edges], offers)  # each household keeps its lowest offer


def _lower_prices_until_settled(links: EdgeArrays, household_price: Ints, helper_price: Ints, most_rounds: int) -> bool:
    """Lower both arrays of prices in place, in turns (as in Bellman-Ford); return whether they stopped changing."""
    pair_households = links.rows[links.used]
    pair_helpers = links.cols[links.used]
    pair_costs = links.cost[links.used]
    edge_index = _EdgesByHelper(links.cols, helper_count=len(helper_price))

    for _ in range(most_rounds):
        # A helper gets room if one of its households leaves, at that household's price less the pair's cost.
        leaving_prices = household_price[pair_households]
        offers = np.where(leaving_prices < FAR, leaving_prices - pair_costs, FAR)
        is_better = offers < helper_price[pair_helpers]
        if not is_better.any():
            return True
        np.minimum.at(helper_price, pair_helpers[is_better], offers[is_better])

        # That in turn lowers the prices of the households which could move to such a helper.
        cheaper_helpers = np.unique(pair_helpers[is_better])
        their_edges = edge_index.find_edges(cheaper_helpers)
        unused_edges = their_edges[~links.used[their_edges]]
        _lower_household_prices(links, unused_edges, household_price, helper_price)
    return False


def compute_dual_prices(problem: Problem, links: EdgeArrays, most_rounds: int = 1_000_000) -> tuple[Ints, Ints] | None:
    """Return the prices of households and helpers: the cheapest way for the plan to meet one more request for help.

    The two kinds of price depend on each other:

    - A household can use one of its present helpers for the new request, and pay the penalty for the old one. Or it
      takes a further helper, at the edge's cost plus that helper's price.
    - A helper can use a free slot, at its load cost. Or one of the helper's households leaves to make room, at that
      household's price less the cost of the pair that ends.

    For example, the helper H is full, and serves A at a cost of 100. A could instead have G, whose free slot costs 0,
    at a cost of 250. A's price is then 250, and H's is 250 - 100 = 150.

    The prices serve as a proof: `certificate.compute_dual_bound` turns them into a cost that no plan can go below.

    Parameters
    ----------
    problem : Problem
        The problem.
    links : EdgeArrays
        The edges that count.
    most_rounds : int
        Give up after so many rounds. Prices fall without end if some exchange of helpers would make the plan cheaper.

    Returns
    -------
    (int64 array, int64 array) or None
        Household and helper prices, or None.

    """
    pairs = np.flatnonzero(links.used)
    served, load = _count_pairs(problem, links.rows[pairs], links.cols[pairs])

    # The first prices are those of the direct choices. A full helper has no free slot, and an unserved household has
    # no helper to give up, so they start at FAR.
    helper_price = _compute_extra_household_costs(problem, load)
    household_price = _compute_helper_loss_costs(problem, served)
    has_free_slot = helper_price < FAR
    edges_to_free_slots = np.flatnonzero(~links.used & has_free_slot[links.cols])
    _lower_household_prices(links, edges_to_free_slots, household_price, helper_price)

    has_settled = _lower_prices_until_settled(links, household_price, helper_price, most_rounds)
    if not has_settled:
        return None

    # A served household's price is lowered to what its own pair costs. If H in the example had a free slot at 30, A's
    # price would fall from 250 to 100 + 30, and the bound would stay the same. A household with several helpers would
    # fall to the cost of its cheapest pair, which would weaken the bound.
    everybody_wants_one = problem.wanted is None
    if everybody_wants_one:
        _lower_household_prices(links, pairs, household_price, helper_price)

    # Whoever received no offer still has the price FAR. The caps replace it with a price that can be summed.
    max_helper_price = compute_prohibitive_helper_price(problem, links.cost)
    max_household_price = 2 * RISK_CLASSES * problem.unmet  # the highest possible penalty
    return np.minimum(household_price, max_household_price), np.minimum(helper_price, max_helper_price)


def compute_prohibitive_helper_price(problem: Problem, cost: Ints) -> int:
    """Return a helper price so high that leaving any household unserved is cheaper, on any edge."""
    highest_penalty = 2 * RISK_CLASSES * problem.unmet  # the highest risk, and as much again for having no helper
    lowest_cost = int(cost.min(initial=0))  # never above 0; an edge with a negative cost offsets part of the price
    return highest_penalty - lowest_cost


def _raise_household_savings(links: EdgeArrays, pairs: Ints, household_saving: Ints, helper_saving: Ints) -> None:
    """Raise `household_saving` in place: ending a pair saves its cost, plus what freeing the helper's slot saves."""
    households = links.rows[pairs]
    slot_savings = helper_saving[links.cols[pairs]]
    is_known = slot_savings > -FAR
    savings = links.cost[pairs][is_known] + slot_savings[is_known]
    np.maximum.at(household_saving, households[is_known], savings)  # each keeps its highest saving


def _raise_helper_savings(links: EdgeArrays, unused: Ints, household_saving: Ints, helper_saving: Ints) -> None:
    """Raise `helper_saving` in place: a household that takes the slot brings its saving, less the pair's cost."""
    helpers = links.cols[unused]
    mover_savings = household_saving[links.rows[unused]]
    is_known = mover_savings > -FAR
    savings = mover_savings[is_known] - links.cost[unused][is_known]
    np.maximum.at(helper_saving, helpers[is_known], savings)


def compute_marginal_savings(problem: Problem, links: EdgeArrays, most_rounds: int = 10_000) -> tuple[Ints, Ints]:
    """Return the saving (never negative) if a household wanted one helper less or a helper had one more slot for free.

    For example, A has G at a cost of 250, because H, who would cost only 100, is full with B at 60. If A wanted no
    helper, that would save 250. One more slot at H would let A move there and save 150. If B wanted no helper, that
    would free such a slot and save 60 + 150.

    Returns
    -------
    int64 array, int64 array
        By household, and by helper.

    Raises
    ------
    ValueError
        The plan is not optimal.

    """
    pairs = np.flatnonzero(links.used)
    unused = np.flatnonzero(~links.used)
    served, load = _count_pairs(problem, links.rows[pairs], links.cols[pairs])

    # A helper with `load` households pays `problem.load_cost[load - 1]` for the last of them. The leading 0 shifts the
    # costs by one, so that `load` itself is the index.
    last_slot_costs = np.array((0, *problem.load_cost), np.int64)

    # The savings start from the direct ones, or from -FAR where there is none. A household that lacks a helper stops
    # paying that penalty if it wants one less, just as it would if it got one more.
    household_saving = _compute_extra_helper_gains(problem, served)
    # With one more slot at no cost, a helper could move a household there from the last slot in use, and save its cost.
    helper_saving = np.where(load > 0, last_slot_costs[load], -FAR)

    # Each kind of saving can raise the other, so they are updated in turns until they settle.
    for _ in range(most_rounds):
        previous_saving = helper_saving.copy()
        _raise_household_savings(links, pairs, household_saving, helper_saving)
        _raise_helper_savings(links, unused, household_saving, helper_saving)
        if (previous_saving == helper_saving).all():
            return np.maximum(household_saving, 0), np.maximum(helper_saving, 0)

    raise ValueError("the plan is not optimal: its savings do not settle")
