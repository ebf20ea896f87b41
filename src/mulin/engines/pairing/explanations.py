"""Explanations of a pairing plan: why each pair, the next best helpers, and where one more helper saves most."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from mulin.engines.pairing.dual_prices import EdgeArrays, compute_marginal_savings
from mulin.engines.pairing.problem import Plan, Problem, discount_costs_of_current_pairs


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
        Seconds that giving her one household more would cost others (her load included).
    more : int
        For others: having her instead costs at most so many seconds more than what the household has now.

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
    problem = problem.without(plan.left)
    row = list(problem.households).index(household)
    edges = np.arange(problem.start[row], problem.start[row + 1])
    edges = edges[problem.capacity[problem.cols[edges]] > 0]
    cost = discount_costs_of_current_pairs(problem, plan.stability)[edges]
    price = plan.helper_price[problem.cols[edges]]
    used = np.searchsorted(plan.edges, edges, side="right") > np.searchsorted(plan.edges, edges)  # `isin` is slower

    load = np.bincount(problem.cols[plan.edges], minlength=len(problem.helpers))
    freed = [int(cost[rank]) + problem.load_cost[load[problem.cols[edges[rank]]] - 1] for rank in np.flatnonzero(used)]
    saved = max(freed) if freed else problem.unmet_cost(row, 0)
    extra_costs = np.where(used, 0, np.maximum(0, cost + price - saved))
    names = [problem.helpers[col] for col in problem.cols[edges].tolist()]
    ranked = sorted(zip(extra_costs.tolist(), cost.tolist(), names, price.tolist(), used.tolist(), strict=True))
    chosen = tuple(Option(name, own, paid, extra) for extra, own, name, paid, taken in ranked if taken)
    free = [one for one in ranked if not one[-1]][:most]
    others = tuple(Option(name, own, paid, extra) for extra, own, name, paid, _taken in free)
    blocked_by: tuple[str, ...] = ()
    reason = "paired"
    if len(chosen) < int(problem.demand[row]):
        reason = "short" if chosen else "taken" if len(edges) else "no_candidates"
        rival_edges = plan.edges[np.isin(problem.cols[plan.edges], problem.cols[edges])]
        who = sorted(
            {int(problem.rows[edge]) for edge in rival_edges} - {row}, key=lambda one: (-int(problem.risk[one]), one)
        )
        blocked_by = tuple(problem.households[one] for one in who)

    return Why(household, chosen, others, reason, blocked_by)


def shadow_prices(problem: Problem, plan: Plan) -> dict[int, int]:
    """Return, per location, the cost in seconds that one more local helper, taking one household, would save.

    Parameters
    ----------
    problem, plan : Problem, Plan
        With the helpers' `nodes`; the plan must be optimal.

    Returns
    -------
    dict of int to int
        Seconds saved per node; `problem.unmet` and more means that somebody left out would be covered.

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

    household_saving, _ = compute_marginal_savings(problem, EdgeArrays(problem.rows, problem.cols, cost, used))
    gain = np.zeros(len(problem.helpers), np.int64)
    np.maximum.at(gain, problem.cols, household_saving[problem.rows] - cost - problem.load_cost[0])

    saving_by_node: dict[int, int] = {}
    for node, saving in zip(nodes, gain.tolist(), strict=True):
        saving_by_node[node] = max(saving_by_node.get(node, 0), saving)

    return saving_by_node
