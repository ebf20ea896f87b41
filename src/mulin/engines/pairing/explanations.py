"""Explanations of a pairing plan: why each pair, the next best helpers, and where one more helper saves most.

An "edge" is a possible pair. Edge e joins the household with the index `problem.rows[e]` and the helper with the index
`problem.cols[e]`, and `plan.edges` lists the edges that were chosen. All costs are in seconds. Besides the cost of its
edge, a pair pays for the helper's "slot": `problem.load_cost[0]` for a first household, `[1]` for a second, and so on.

`plan.stability` is a bonus in seconds that the solver took off the cost of every pair that already exists, so that
such pairs tend to be kept. The explanations use the same discounted costs.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from mulin.engines.pairing.dual_prices import EdgeArrays, compute_marginal_savings
from mulin.engines.pairing.problem import Ints, Plan, Problem, discount_costs_of_current_pairs


@dataclass(frozen=True)
class Option:
    """One candidate helper of a household, with the costs of choosing that helper.

    Parameters
    ----------
    helper : str
        Reference.
    cost : int
        Seconds of the pair itself.
    price : int
        Seconds that giving the helper one household more would cost others (the helper's load included).
    more : int
        For others: having this helper instead costs at most so many seconds more than what the household has now.

    """

    helper: str
    cost: int
    price: int
    more: int


@dataclass(frozen=True)
class Why:
    """The explanation of which helpers a household received and why.

    Parameters
    ----------
    household : str
        Reference.
    chosen, others : tuple of Option
        Helpers it has, and the next best, cheapest first.
    reason : str
        `paired`; `short` (has some of the helpers it wants); `no_candidates`; or `taken`: every candidate's
        slots go to households of the same or higher risk, or keep others from being left out.
    blocked_by : tuple of str
        For `taken` and `short`: the households that have its candidates, highest risk first.

    """

    household: str
    chosen: tuple[Option, ...]
    others: tuple[Option, ...]
    reason: str
    blocked_by: tuple[str, ...] = ()


def _compute_release_saving(problem: Problem, plan: Plan, row: int, pair_helpers: Ints, pair_costs: Ints) -> int:
    """Return what a household saves by giving up the dearest of its helpers, or by no longer being left out."""
    load = np.bincount(problem.cols[plan.edges], minlength=len(problem.helpers))  # households, by helper
    savings: list[int] = []
    for helper, pair_cost in zip(pair_helpers.tolist(), pair_costs.tolist(), strict=True):
        last_slot_cost = problem.load_cost[load[helper] - 1]
        savings.append(pair_cost + last_slot_cost)
    if savings:
        return max(savings)
    return problem.unmet_cost(row, unit=0)  # it has no helper: the penalty for the first one that it misses


def _list_rival_households(problem: Problem, plan: Plan, row: int, candidate_helpers: Ints) -> tuple[str, ...]:
    """Return the other households that have one of a household's candidate helpers, highest risk first."""
    is_with_candidate = np.isin(problem.cols[plan.edges], candidate_helpers)  # by pair of the plan
    rival_rows = set(problem.rows[plan.edges[is_with_candidate]].tolist()) - {row}
    highest_risk_first = sorted(rival_rows, key=lambda rival: (-int(problem.risk[rival]), rival))
    return tuple(problem.households[rival] for rival in highest_risk_first)


def _list_available_edges(problem: Problem, row: int) -> Ints:
    """Return the edges of the household with the index `row`, without those to helpers who can take nobody."""
    # A household's edges are consecutive, and `problem.start` holds the first edge of each household.
    edges = np.arange(problem.start[row], problem.start[row + 1])
    helpers = problem.cols[edges]
    has_capacity = problem.capacity[helpers] > 0
    available_edges: Ints = edges[has_capacity]
    return available_edges


def _rank_options(problem: Problem, plan: Plan, row: int, edges: Ints) -> tuple[list[Option], list[Option]]:
    """Return the options for a household's `edges`, each list best first: the chosen helpers, and the others."""
    # Each of these arrays has one entry for each of `edges`.
    helpers = problem.cols[edges]
    costs = discount_costs_of_current_pairs(problem, plan.stability)[edges]
    prices = plan.helper_price[helpers]
    # `used` is `np.isin(edges, plan.edges)`, computed faster. `plan.edges` is sorted, so the positions before and after
    # an edge's place in it differ only if the edge is there.
    used = np.searchsorted(plan.edges, edges, side="right") > np.searchsorted(plan.edges, edges)

    # Changing to another helper costs the new pair and making room at that helper (the price), and saves what the
    # household gives up. For example, a pair of 400 and a price of 120, in place of 300, is 220 more. It may turn out
    # less, because nothing is counted for another household that could use the slot which this one frees.
    saving = _compute_release_saving(problem, plan, row, helpers[used], costs[used])
    extra_costs = np.where(used, 0, np.maximum(0, costs + prices - saving))

    # The lowest extra cost first, then the lowest cost, then by reference.
    helper_ids = [problem.helpers[col] for col in helpers.tolist()]
    ranking = sorted(zip(extra_costs.tolist(), costs.tolist(), helper_ids, prices.tolist(), used.tolist(), strict=True))
    chosen_options = []
    other_options = []
    for extra_cost, pair_cost, helper_id, helper_price, is_used in ranking:
        option = Option(helper=helper_id, cost=pair_cost, price=helper_price, more=extra_cost)
        if is_used:
            chosen_options.append(option)
        else:
            other_options.append(option)
    return chosen_options, other_options


def explain(problem: Problem, plan: Plan, household: str, *, most: int = 3) -> Why:
    """Explain why a household got its helpers, and list the next best ones.

    Parameters
    ----------
    problem, plan : Problem, Plan
        As solved.
    household : str
        Reference.
    most : int
        How many other options to tell.

    Raises
    ------
    ValueError
        There is no such household.

    """
    if household not in problem.households:
        raise ValueError(f"There is no household {household!r}.")

    problem = problem.without(plan.left)  # the helpers who have left
    row = list(problem.households).index(household)
    edges = _list_available_edges(problem, row)
    chosen_options, other_options = _rank_options(problem, plan, row, edges)

    chosen = tuple(chosen_options)
    next_best = tuple(other_options[:most])
    if len(chosen) >= int(problem.demand[row]):
        return Why(household, chosen, next_best, reason="paired")

    if chosen:
        reason = "short"
    elif len(edges):
        reason = "taken"
    else:
        reason = "no_candidates"
    rivals = _list_rival_households(problem, plan, row, candidate_helpers=problem.cols[edges])
    return Why(household, chosen, next_best, reason, blocked_by=rivals)


def shadow_prices(problem: Problem, plan: Plan) -> dict[int, int]:
    """Return, per location, the cost in seconds that one more local helper, taking one household, would save.

    A location is a "node" of the walking network, and `problem.nodes` has the node of each helper. Costs are known only
    for existing helpers, so the new helper is imagined as a copy of one at that node, with the same edges at the same
    costs. The copy that saves most gives the node's figure.

    Parameters
    ----------
    problem, plan : Problem, Plan
        With the helpers' `nodes`; the plan must be optimal.

    Returns
    -------
    dict of int to int
        Seconds saved per node. `problem.unmet` is the lowest penalty for a missing helper and exceeds any walk, so a
        saving of that size means that somebody left out would be covered.

    Raises
    ------
    ValueError
        The problem has no nodes, or the plan is not optimal.

    """
    if problem.nodes is None:
        raise ValueError("the helpers have no nodes")

    nodes = problem.nodes
    problem = problem.without(plan.left)
    cost = discount_costs_of_current_pairs(problem, plan.stability)
    used = np.zeros(len(problem.rows), bool)
    used[plan.edges] = True

    # By household: what the rest of the plan would save if the household got one of its helpers from somewhere else.
    household_saving, _ = compute_marginal_savings(problem, EdgeArrays(problem.rows, problem.cols, cost, used))

    # Taking a household brings that household's saving, and costs the edge and the new helper's first slot.
    first_slot_cost = problem.load_cost[0]
    gain_by_edge = household_saving[problem.rows] - cost - first_slot_cost
    gain = np.zeros(len(problem.helpers), np.int64)  # by helper: the highest over its edges
    np.maximum.at(gain, problem.cols, gain_by_edge)

    saving_by_node: dict[int, int] = {}
    for node, saving in zip(nodes, gain.tolist(), strict=True):
        saving_by_node[node] = max(saving_by_node.get(node, 0), saving)

    return saving_by_node
