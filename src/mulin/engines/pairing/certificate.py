"""Checking a pairing plan for feasibility and optimality, independently of the solver."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np

from mulin.engines.pairing.problem import RISK_CLASSES, Ints, Plan, Problem, discount_costs_of_current_pairs


@dataclass(frozen=True)
class Certificate:
    """The result of checking a pairing plan: feasibility, cost and a lower bound.

    Parameters
    ----------
    feasible : bool
        Every pair is a candidate edge used once, no helper above capacity, no household above what it wants.
    cost : int
        Walking, skills, dialect, continuity and load, seconds.
    objective : int
        `cost` and the price of those left out.
    bound : int
        No plan can be below this: the value of the prices as a dual solution, true for any prices.
    cover : dict of int to (int, int)
        Per risk class, households with at least one helper, and households.
    problems : tuple of str
        What is not allowed.

    """

    feasible: bool
    cost: int
    objective: int
    bound: int
    cover: dict[int, tuple[int, int]]
    problems: tuple[str, ...] = ()

    @property
    def gap(self) -> int:
        """Return the most by which the pairing plan's cost, in seconds, can exceed that of the best plan."""
        return self.objective - self.bound

    @property
    def optimal(self) -> bool:
        """Return whether the plan is proven optimal: feasible, and as cheap as the lower bound."""
        return self.feasible and self.gap == 0


def _count_household_and_helper_pairs(problem: Problem, plan: Plan) -> tuple[Ints, Ints]:
    """Return how many helpers each household has, and how many households each helper has."""
    per_household = np.bincount(problem.rows[plan.edges], minlength=len(problem.households)).astype(np.int64)
    per_helper = np.bincount(problem.cols[plan.edges], minlength=len(problem.helpers)).astype(np.int64)
    return per_household, per_helper


def _compute_missing_helper_penalties(problem: Problem) -> tuple[Ints, Ints]:
    """Return each household's penalty for missing one of several helpers, and for having no helper at all.

    `problem.unmet` is a price in seconds, so high that no saving on walks makes up for a missing helper. A household
    pays it times its risk (1 to 4). `problem.demand` is how many helpers each household wants; `problem.wanted` is the
    same array, or None as a shorthand for one each.
    """
    base_penalty = problem.risk * problem.unmet

    # Anybody's first helper comes before anybody's second: with the surcharge, having none at risk 1 costs 5 times
    # `unmet`, and missing a second at risk 4 only 4 times. If nobody wants a second, there is nothing to outrank.
    any_wants_several = problem.wanted is not None and bool((problem.demand > 1).any())
    no_helper_surcharge = RISK_CLASSES * problem.unmet if any_wants_several else 0
    return base_penalty, base_penalty + no_helper_surcharge


def _sum_capped_household_prices(problem: Problem, household_price: Ints) -> int:
    """Add up the household's price for each helper wanted, but never more than the penalty for doing without."""
    base_penalty, no_helper_penalty = _compute_missing_helper_penalties(problem)
    wants_helper = problem.demand > 0
    further_helpers = np.maximum(problem.demand - 1, 0)
    for_first_helper = np.minimum(household_price, no_helper_penalty) * wants_helper
    for_further_helpers = np.minimum(household_price, base_penalty) * further_helpers
    return int((for_first_helper + for_further_helpers).sum())


def _sum_slot_bargains(problem: Problem, helper_price: Ints) -> int:
    """Add up, over every slot (a helper's place for one household), how far its cost is below the helper's price."""
    total = 0
    for slot, load_cost in enumerate(problem.load_cost):  # slot 0 is a helper's first household
        has_slot = problem.capacity > slot
        total += int(np.maximum(0, helper_price - load_cost)[has_slot].sum())
    return total


def _sum_edge_bargains(problem: Problem, plan: Plan) -> int:
    """Add up, over every possible pair, how far its cost plus the helper's price is below the household's price."""
    cost = discount_costs_of_current_pairs(problem, plan.stability)
    # By edge; `rows` holds each edge's household and `cols` its helper.
    bargains = plan.household_price[problem.rows] - cost - plan.helper_price[problem.cols]
    return int(np.maximum(0, bargains).sum())


def compute_dual_bound(problem: Problem, plan: Plan) -> int:
    """Return a cost that no plan can go below, computed from the plan's prices (the dual linear programme).

    The prices are an estimate of what each wanted helper costs. A plan can cost less than that estimate only by using
    bargains: slots and edges that are cheaper than the prices say. It can use each of them at most once, so the
    estimate less all bargains is a lower bound, whatever the prices are.

    For example, a household priced 250 takes a helper priced 60, by an edge that costs 100 and a slot that costs 20.
    The bargains are 250 - 100 - 60 = 90 on the edge and 60 - 20 = 40 on the slot, and 250 - 90 - 40 is the real 120.

    A plan is judged on the problem as it was solved: without the helpers who have left (`plan.left`), and with
    `plan.stability` seconds taken off the cost of each pair that exists today.
    """
    problem = problem.without(plan.left)
    estimate = _sum_capped_household_prices(problem, plan.household_price)
    return estimate - _sum_slot_bargains(problem, plan.helper_price) - _sum_edge_bargains(problem, plan)


def verify(problem: Problem, plan: Plan) -> Certificate:
    """Check a pairing plan's feasibility and its dual bound, without using the solver.

    Parameters
    ----------
    problem : Problem
        What was to be solved.
    plan : Plan
        Pairs and prices.

    Returns
    -------
    Certificate
        `optimal` is a proof; otherwise `gap` bounds how much better a plan could be.

    """
    problem = problem.without(plan.left)  # the helpers who have left
    faults: list[str] = []
    edges = plan.edges
    if len(edges) and (edges.min() < 0 or edges.max() >= len(problem.rows)):
        return Certificate(feasible=False, cost=0, objective=0, bound=0, cover={}, problems=("an edge is not there",))
    if len(np.unique(edges)) != len(edges):
        faults.append("an edge is used twice")

    served, load = _count_household_and_helper_pairs(problem, plan)
    overloaded = np.flatnonzero(load > problem.capacity).tolist()
    overserved = np.flatnonzero(served > problem.demand).tolist()
    faults += [f"helper {problem.helpers[index]} above capacity" for index in overloaded]
    faults += [f"household {problem.households[index]} above what it wants" for index in overserved]
    if faults:
        return Certificate(feasible=False, cost=0, objective=0, bound=0, cover={}, problems=tuple(faults))

    # At index n: what a helper's first n households cost together.
    total_cost_by_load = np.concatenate(([0], np.cumsum(np.array(problem.load_cost, np.int64))))
    pair_costs = discount_costs_of_current_pairs(problem, plan.stability)[edges]
    cost = int(pair_costs.sum() + total_cost_by_load[load].sum())

    base_penalty, no_helper_penalty = _compute_missing_helper_penalties(problem)
    # A household with no helper pays `no_helper_penalty` for its first one, and `base_penalty` for any others.
    is_unserved = (served == 0) & (problem.demand > 0)
    missing_first = is_unserved.astype(np.int64)  # 1 or 0
    missing_further = problem.demand - served - missing_first
    penalty = int((base_penalty * missing_further + no_helper_penalty * missing_first).sum())

    cover = {}
    for risk in range(RISK_CLASSES, 0, -1):
        in_class = problem.risk == risk
        served_count = int((in_class & (served > 0)).sum())
        household_count = int((in_class & (problem.demand > 0)).sum())
        cover[risk] = (served_count, household_count)

    return Certificate(
        feasible=True, cost=cost, objective=cost + penalty, bound=compute_dual_bound(problem, plan), cover=cover
    )
