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
    """Convert an augmenting path into the households' changes of helper.

    `orphans` maps a household whose pair was dissolved beforehand to its former helper.
    """
    new_helper_of: dict[int, int] = {}
    old_helper_of: dict[int, int] = dict(orphans)
    total = 0
    for position, edge in enumerate(path):
        household = int(problem.rows[edge])
        helper = int(problem.cols[edge])
        if position % 2:  # the path's edges are in turn made and broken
            old_helper_of[household] = helper
            total -= int(cost[edge])
        else:
            new_helper_of[household] = helper
            total += int(cost[edge])

    # An empty path leaves the orphan without a helper, which is a move too.
    households = list(dict.fromkeys(int(problem.rows[edge]) for edge in path)) or list(orphans)
    moves = tuple(
        Move(
            problem.households[household],
            _get_helper_id_by_index(problem, old_helper_of.get(household)),
            _get_helper_id_by_index(problem, new_helper_of.get(household)),
        )
        for household in households
    )
    return Chain(moves, total)


def _sort_highest_risk_first(problem: Problem, pairs: list[tuple[int, int]]) -> list[tuple[int, int]]:
    def rank_pair(pair: tuple[int, int]) -> tuple[int, int, int]:
        household, helper = pair
        return -int(problem.risk[household]), household, helper

    return sorted(pairs, key=rank_pair)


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
    departed_ids = tuple(sorted({*plan.left, *leave} - {*join}))
    problem = problem.without(departed_ids)
    cost = discount_costs_of_current_pairs(problem, plan.stability)
    is_unavailable = problem.capacity == 0  # by helper
    helper_price = np.where(is_unavailable, compute_prohibitive_helper_price(problem, cost), plan.helper_price)
    network = ResidualNetwork(problem, cost, plan.household_price, helper_price, toll=price)

    changed_households: set[int] = set()
    if change:
        changed_households = {index for index, name in enumerate(problem.households) if name in change}

    served = np.bincount(problem.rows[plan.edges], minlength=len(problem.households))  # helpers, by household
    network.unmet = np.maximum(0, problem.demand - served)

    # Dissolve the pairs of helpers who have left and of households that have changed.
    is_dissolved = is_unavailable[problem.cols[plan.edges]]  # by pair of the plan
    if changed_households:
        is_dissolved |= np.isin(problem.rows[plan.edges], list(changed_households))

    # The (household, helper) of each dissolved pair.
    orphans = [(int(problem.rows[edge]), int(problem.cols[edge])) for edge in plan.edges[is_dissolved].tolist()]
    network.set_initial_pairs(plan.edges[~is_dissolved])
    freed_helpers = {helper for household, helper in orphans if household in changed_households}
    waiting_households = _reset_changed_households(network, changed_households)
    joined_helpers = [index for index, name in enumerate(problem.helpers) if name in join] if join else []

    # Find a helper for each dissolved pair's household, and then for what the changed households still want.
    chains = []
    for household, helper in _sort_highest_risk_first(problem, orphans):
        path = network.assign_helper_to(household)
        chain = _convert_path_to_helper_changes(problem, cost, path, orphans={household: helper})
        if chain.moves:
            chains.append(chain)

    for household in waiting_households:
        path = network.assign_helper_to(household)
        if path:
            chains.append(_convert_path_to_helper_changes(problem, cost, path, orphans={}))

    # Fill the slots that are new or have become free, for as long as that saves anything.
    for helper in joined_helpers:
        network.raise_helper_price(helper)

    for helper in dict.fromkeys((*joined_helpers, *sorted(freed_helpers))):
        while (saving_path := network.fill_free_slot(helper)) is not None:
            chains.append(_convert_path_to_helper_changes(problem, cost, saving_path, orphans={}))

    return Plan(
        edges=network.list_paired_edges(),
        household_price=network.price[HOUSEHOLD],
        helper_price=network.price[HELPER],
        backend="repair",
        stability=plan.stability,
        chains=tuple(chains),
        left=departed_ids,
    )


def _reset_changed_households(network: ResidualNetwork, changed_households: set[int]) -> list[int]:
    """Reset changed households' dual prices and shortfalls; return one entry per helper still to assign."""
    waiting_households: list[int] = []
    problem = network.problem
    cost = network.cost
    for household in sorted(changed_households):
        # The new price is that of the cheapest among its edges (`begin` to `end`), or of being left out.
        begin = int(problem.start[household])
        end = int(problem.start[household + 1])
        offers = cost[begin:end] + network.price[HELPER][problem.cols[begin:end]]
        penalty = problem.unmet_cost(household, 0) if problem.demand[household] else 0
        network.price[HOUSEHOLD][household] = min(penalty, int(offers.min())) if len(offers) else penalty

        waiting_households += [household] * int(network.unmet[household])
        network.unmet[household] = 0

    return waiting_households
