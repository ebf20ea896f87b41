"""Repairing a pairing plan when people leave, join or change, breaking a pair only if it saves enough."""

from __future__ import annotations

from collections.abc import Collection

import numpy as np

from mulin.engines.pairing.dual_prices import compute_prohibitive_helper_price
from mulin.engines.pairing.problem import Chain, Ints, Move, Plan, Problem, discount_costs_of_current_pairs
from mulin.engines.pairing.residual import HELPER, HOUSEHOLD, ResidualNetwork


def _get_helper_id_by_index(problem: Problem, helper: int | None) -> str | None:
    return None if helper is None else problem.helpers[helper]


def _convert_path_to_helper_changes(problem: Problem, cost: Ints, path: list[int], orphans: dict[int, int]) -> Chain:
    """Convert an augmenting path into the households' changes of helper."""
    joined: dict[int, int] = {}
    parted: dict[int, int] = dict(orphans)
    total = 0
    for position, edge in enumerate(path):
        household = int(problem.rows[edge])
        helper = int(problem.cols[edge])
        if position % 2:
            parted[household] = helper
            total -= int(cost[edge])
        else:
            joined[household] = helper
            total += int(cost[edge])
    order = list(dict.fromkeys(int(problem.rows[edge]) for edge in path)) or list(orphans)
    moves = tuple(
        Move(
            problem.households[who],
            _get_helper_id_by_index(problem, parted.get(who)),
            _get_helper_id_by_index(problem, joined.get(who)),
        )
        for who in order
    )
    return Chain(moves, total)


def repair(
    problem: Problem,
    plan: Plan,
    *,
    leave: Collection[str] = (),
    join: Collection[str] = (),
    change: Collection[str] = (),
    price: int = 300,
) -> Plan:
    """Repair a pairing plan by augmenting paths after helpers leave or join, or households change.

    Parameters
    ----------
    problem : Problem
        The problem as it is now: the same helpers, households and edges in the same order as when `plan` was made;
        costs, capacities and risks of those named below may differ.
    plan : Plan
        Made by `solve` or by an earlier repair.
    leave : collection of str
        Helpers who leave; their capacity becomes 0.
    join : collection of str
        Helpers who are new or can take more: until now their capacity was lower.
    change : collection of str
        Households whose edges or risk changed; they are paired anew.
    price : int
        Seconds that breaking a pair must save. 0 is exact: as good as solving anew. Above 0 the parts are repaired
        one after another, so several at once are not jointly best; `verify` tells the gap.

    Returns
    -------
    Plan
        With the chains of moves, and those who left; each household named in a chain left one helper and joined
        another.

    """
    left = tuple(sorted({*plan.left, *leave} - {*join}))
    problem = problem.without(left)
    cost = discount_costs_of_current_pairs(problem, plan.stability)
    helper_price = np.where(problem.capacity == 0, compute_prohibitive_helper_price(problem, cost), plan.helper_price)
    work = ResidualNetwork(problem, cost, plan.household_price, helper_price, toll=price)
    again = {place for place, name in enumerate(problem.households) if name in change} if change else set()
    served = np.bincount(problem.rows[plan.edges], minlength=len(problem.households))
    work.unmet = np.maximum(0, problem.demand - served)
    gone = problem.capacity[problem.cols[plan.edges]] == 0
    if again:
        gone |= np.isin(problem.rows[plan.edges], list(again))
    orphans = [(int(problem.rows[edge]), int(problem.cols[edge])) for edge in plan.edges[gone].tolist()]
    work.set_initial_pairs(plan.edges[~gone])
    freed = {helper for household, helper in orphans if household in again}
    waiting = _reset_changed_households(work, again)
    joined = [place for place, name in enumerate(problem.helpers) if name in join] if join else []
    chains = [
        chain
        for household, helper in sorted(orphans, key=lambda pair: (-int(problem.risk[pair[0]]), pair))
        if (
            chain := _convert_path_to_helper_changes(
                problem, cost, work.assign_helper_to(household), {household: helper}
            )
        ).moves
    ]
    for household in waiting:
        path = work.assign_helper_to(household)
        chains += [_convert_path_to_helper_changes(problem, cost, path, {})] if path else []
    for helper in joined:
        work.raise_helper_price(helper)
    for helper in dict.fromkeys((*joined, *sorted(freed))):
        while (better := work.fill_free_slot(helper)) is not None:
            chains.append(_convert_path_to_helper_changes(problem, cost, better, {}))
    prices = (work.price[HOUSEHOLD], work.price[HELPER])
    return Plan(work.list_paired_edges(), *prices, "repair", plan.stability, tuple(chains), left)


def _reset_changed_households(work: ResidualNetwork, again: set[int]) -> list[int]:
    """Reset changed households' dual prices and shortfalls; return one entry per helper still to assign."""
    waiting: list[int] = []
    problem = work.problem
    cost = work.cost
    for place in sorted(again):
        begin = int(problem.start[place])
        end = int(problem.start[place + 1])
        offers = cost[begin:end] + work.price[HELPER][problem.cols[begin:end]]
        lowest = problem.unmet_cost(place, 0) if problem.demand[place] else 0
        work.price[HOUSEHOLD][place] = min(lowest, int(offers.min())) if len(offers) else lowest
        waiting += [place] * int(work.unmet[place])
        work.unmet[place] = 0
    return waiting
