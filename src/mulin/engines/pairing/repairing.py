"""Repairing a pairing plan when people leave, join or change, breaking a pair only if it saves enough.

An edge is a possible pair: edge `e` joins household `problem.rows[e]` to helper `problem.cols[e]`. A plan lists the
edges that are pairs. An augmenting path is a chain of moves, such as "A takes B's helper, and B takes a free one".

A plan also holds a dual price for everybody: what it would cost to find a household one more helper, or to give a
helper one more household. The search for the cheapest path relies on one rule: no choice that is still open may be
cheaper than the price says. For example, a household's price is at most the cost of an unused edge plus that helper's
price. A repair starts from the old plan's prices, and corrects them where a change breaks this rule.
"""

from __future__ import annotations

from collections.abc import Collection

import numpy as np

from mulin.engines.pairing.dual_prices import compute_prohibitive_helper_price
from mulin.engines.pairing.problem import Chain, Ints, Move, Plan, Problem, discount_costs_of_current_pairs
from mulin.engines.pairing.residual import HELPER, HOUSEHOLD, ResidualNetwork


def _get_helper_id_by_index(problem: Problem, helper: int | None) -> str | None:
    return None if helper is None else problem.helpers[helper]


def _convert_path_to_helper_changes(
    problem: Problem, cost: Ints, path: list[int], former_helper_of: dict[int, int]
) -> Chain:
    """Convert an augmenting path, a list of edges, into the households' changes of helper.

    The path's edges are in turn made and broken, beginning with a made one wherever the search started. For example,
    [A-h1, B-h1, B-h2] means that A gets h1, B loses h1, and B gets h2.

    If A's pair with h0 was dissolved beforehand, `former_helper_of` is {A: h0}, and A's move is h0 to h1.
    The chain's cost is that of the path alone: the dissolved pair is lost whichever path is taken.
    """
    made_edges = path[0::2]
    broken_edges = path[1::2]
    new_helper_of = {int(problem.rows[edge]): int(problem.cols[edge]) for edge in made_edges}
    old_helper_of = former_helper_of | {int(problem.rows[edge]): int(problem.cols[edge]) for edge in broken_edges}
    total = sum(int(cost[edge]) for edge in made_edges) - sum(int(cost[edge]) for edge in broken_edges)

    # An empty path means that no replacement was found. The dissolved pair's household then moves to "no helper".
    households_on_path = list(dict.fromkeys(int(problem.rows[edge]) for edge in path))
    households = households_on_path if path else list(former_helper_of)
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
        A toll, not a dual price: the seconds that breaking a pair must save. 0 is exact: as good as solving anew.
        Above 0 each departure, arrival and change is repaired in turn, so several at once are not jointly best;
        `verify` tells the gap.

    Returns
    -------
    Plan
        With the chains of moves, and those who left; each household named in a chain left one helper and joined
        another.

    """
    departed_ids = tuple(sorted({*plan.left, *leave} - {*join}))
    problem = problem.without(departed_ids)
    network = _build_network(problem, plan, toll=price)

    changed_households: set[int] = set()
    if change:
        changed_households = {index for index, name in enumerate(problem.households) if name in change}
    joined_helpers = [index for index, name in enumerate(problem.helpers) if name in join] if join else []

    # 1. Take out of the old plan what no longer holds.
    dissolved_pairs = _keep_unaffected_pairs(network, plan, changed_households)
    _reset_changed_households(network, changed_households)
    waiting_households = _reopen_unmet_needs(network, changed_households)

    # 2. The households that now need a helper look for one.
    chains = _replace_dissolved_pairs(network, dissolved_pairs)
    chains += _assign_helpers_to_waiting(network, waiting_households)

    # 3. The helpers who have gained room look for households that would be better off with them.
    freed_helpers = {helper for household, helper in dissolved_pairs if household in changed_households}
    chains += _fill_free_slots(network, joined_helpers, freed_helpers)

    return Plan(
        edges=network.list_paired_edges(),
        household_price=network.price[HOUSEHOLD],
        helper_price=network.price[HELPER],
        backend="repair",
        stability=plan.stability,
        chains=tuple(chains),
        left=departed_ids,
    )


def _build_network(problem: Problem, plan: Plan, toll: int) -> ResidualNetwork:
    """Build a network with the old plan's prices and unmet needs, but without its pairs yet."""
    # `plan.stability` is the number of seconds that was taken off the cost of existing pairs when the plan was solved.
    # The plan's prices belong to those discounted costs, so the repair uses the same discount, whatever the toll.
    cost = discount_costs_of_current_pairs(problem, plan.stability)
    # A helper without capacity gets a price so high that every household would rather do without.
    is_unavailable = problem.capacity == 0  # by helper
    helper_price = np.where(is_unavailable, compute_prohibitive_helper_price(problem, cost), plan.helper_price)
    network = ResidualNetwork(problem, cost, plan.household_price, helper_price, toll=toll)

    # `unmet` counts the helpers that each household had to do without in the old plan. A pair that the repair dissolves
    # is not counted here: `assign_helper_to` adds it if it finds no replacement.
    served = np.bincount(problem.rows[plan.edges], minlength=len(problem.households))  # helpers, by household
    network.unmet = np.maximum(0, problem.demand - served)
    return network


def _keep_unaffected_pairs(network: ResidualNetwork, plan: Plan, changed_households: set[int]) -> list[tuple[int, int]]:
    """Give the network the old pairs whose helper has not left and whose household has not changed.

    Return the others, which are dissolved, as (household, helper).
    """
    problem = network.problem
    is_dissolved = problem.capacity[problem.cols[plan.edges]] == 0  # by pair of the plan
    if changed_households:
        is_dissolved |= np.isin(problem.rows[plan.edges], list(changed_households))

    network.set_initial_pairs(plan.edges[~is_dissolved])
    return [(int(problem.rows[edge]), int(problem.cols[edge])) for edge in plan.edges[is_dissolved].tolist()]


def _reset_changed_households(network: ResidualNetwork, changed_households: set[int]) -> None:
    """Give each changed household a new dual price, because the old one was based on its old edges and risk.

    The search requires that none of a household's options is cheaper than its price. The cost of its cheapest option
    is the highest price for which that holds.
    """
    for household in sorted(changed_households):
        network.price[HOUSEHOLD][household] = _compute_cheapest_option_cost(network, household)


def _compute_cheapest_option_cost(network: ResidualNetwork, household: int) -> int:
    """Return the least that a household without helpers must pay: for taking a helper, or for doing without one."""
    problem = network.problem

    # Taking a helper costs the edge plus the helper's price. A household's edges are numbered consecutively, from its
    # `problem.start` up to that of the next household.
    own_edges = slice(int(problem.start[household]), int(problem.start[household + 1]))
    helper_costs = network.cost[own_edges] + network.price[HELPER][problem.cols[own_edges]]

    # Doing without costs a penalty. `unit` is the number of helpers that the household already does without.
    wants_helper = problem.demand[household] != 0
    penalty = problem.unmet_cost(household, unit=0) if wants_helper else 0

    if len(helper_costs) == 0:
        return penalty
    return min(penalty, int(helper_costs.min()))


def _reopen_unmet_needs(network: ResidualNetwork, changed_households: set[int]) -> list[int]:
    """Clear the changed households' `network.unmet`, and return each household once for every helper it lacked.

    After its change, a household may get a helper that the old plan could not give it. If it still cannot,
    `assign_helper_to` counts that helper as unmet again.
    """
    waiting_households: list[int] = []
    for household in sorted(changed_households):
        waiting_households += [household] * int(network.unmet[household])
        network.unmet[household] = 0
    return waiting_households


def _replace_dissolved_pairs(network: ResidualNetwork, dissolved_pairs: list[tuple[int, int]]) -> list[Chain]:
    """Find a helper for the household of each dissolved (household, helper) pair, and return the chains of moves."""
    chains = []
    for household, helper in _sort_highest_risk_first(network.problem, dissolved_pairs):
        path = network.assign_helper_to(household)
        chain = _convert_path_to_helper_changes(
            network.problem, network.cost, path, former_helper_of={household: helper}
        )
        if chain.moves:
            chains.append(chain)
    return chains


def _assign_helpers_to_waiting(network: ResidualNetwork, waiting_households: list[int]) -> list[Chain]:
    """Try to give each listed household one more helper, and return the chains of moves."""
    chains = []
    for household in waiting_households:
        path = network.assign_helper_to(household)
        if path:
            chains.append(_convert_path_to_helper_changes(network.problem, network.cost, path, former_helper_of={}))
    return chains


def _fill_free_slots(network: ResidualNetwork, joined_helpers: list[int], freed_helpers: set[int]) -> list[Chain]:
    """Give each helper more households for as long as that saves anything, and return the chains of moves.

    `joined_helpers` are new or can take more than before. `freed_helpers` have lost a household that changed.
    """
    # `fill_free_slot` takes a helper's price, less the load cost of the free slot, as the most that filling it can
    # save. So a joined helper's price is first raised to the most that any household would gain from that helper.
    # A freed helper was already available in the old plan, and keeps the price from there.
    for helper in joined_helpers:
        network.raise_helper_price(helper)

    chains = []
    for helper in dict.fromkeys((*joined_helpers, *sorted(freed_helpers))):
        while (path := network.fill_free_slot(helper)) is not None:
            chains.append(_convert_path_to_helper_changes(network.problem, network.cost, path, former_helper_of={}))
    return chains
