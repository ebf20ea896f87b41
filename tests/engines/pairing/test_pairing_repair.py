"""Somebody leaves, joins or changes: exact at price 0, few broken pairs at a price, and told as chains.

The price is the number of seconds that a repair must save for each existing pair that it breaks. In a `Problem`, edge
`i` joins household `rows[i]` to helper `cols[i]` and costs `cost[i]` seconds. `plan.left` names the helpers who have
left. A proof's `objective` is the plan's total cost, and its `gap` the most by which another plan could be cheaper.
"""

from __future__ import annotations

from dataclasses import replace

import numpy as np
import pytest

from mulin.engines.pairing import Plan, Problem, repair, solve, verify
from tests.engines.pairing.sample_problems import generate_town, solve_with_networkx

TOWNS = [
    {"helpers": 30, "households": 25, "near": 8},
    {"helpers": 15, "households": 30, "near": 6},
    {"helpers": 60, "households": 60, "near": 10},
]


def int_array(*values: int) -> np.ndarray:
    return np.array(values, np.int64)


def collect_pairs(problem: Problem, plan: Plan) -> set[tuple[int, int]]:
    """Return each pair of the plan as (index of the household, index of the helper)."""
    return {(int(problem.rows[edge]), int(problem.cols[edge])) for edge in plan.edges}


@pytest.mark.parametrize("seed", range(6))
def test_at_price_0_a_departure_is_repaired_exactly(seed: int) -> None:
    for size in TOWNS:
        problem = generate_town(seed, **size)
        plan = solve(problem)
        for departure in range(4):
            helper_index = (seed * 7 + departure * 5) % len(problem.helpers)  # an arbitrary choice
            leaving_helper = problem.helpers[helper_index]
            plan = repair(problem, plan, leave=[leaving_helper], price=0)
            proof = verify(problem, plan)
            assert proof.optimal
            assert proof.objective == solve_with_networkx(problem.without(plan.left))


@pytest.mark.parametrize("seed", range(6))
def test_at_price_0_an_arrival_is_taken_in_exactly(seed: int) -> None:
    for size in TOWNS:
        problem = generate_town(seed, **size)
        absent = [problem.helpers[index] for index in range(seed, len(problem.helpers), 6)]  # every sixth helper
        plan = solve(problem.without(absent))
        plan = repair(problem, plan, join=absent, price=0)

        proof = verify(problem, plan)
        assert proof.objective == solve_with_networkx(problem)
        assert proof.optimal


def change_costs_of_households(problem: Problem, rows: list[int], rng: np.random.Generator) -> Problem | None:
    """Return the problem with other costs on the edges of these households, or None if no suitable costs are found.

    A repair may be given changes only for the households that it is told of. But `unmet`, the penalty for a missing
    helper, depends on the highest cost of any edge and applies to every household. So new costs must leave it as it is.
    """
    is_changed_edge = np.isin(problem.rows, rows)
    shuffled_costs = rng.permutation(problem.cost)
    smaller_costs = problem.cost[::-1] // 2  # the second try, which cannot raise the highest cost
    for other_costs in (shuffled_costs, smaller_costs):
        changed_problem = replace(problem, cost=np.where(is_changed_edge, other_costs, problem.cost))
        keeps_penalty = changed_problem.unmet == problem.unmet
        if keeps_penalty:
            return changed_problem
    return None


@pytest.mark.parametrize("seed", range(6))
def test_at_price_0_a_changed_household_is_paired_anew_exactly(seed: int) -> None:
    for size in TOWNS:
        problem = generate_town(seed, **size)
        plan = solve(problem)
        rng = np.random.default_rng(seed)
        changed_rows = rng.choice(len(problem.households), 3, replace=False).tolist()
        changed_problem = change_costs_of_households(problem, changed_rows, rng)
        if changed_problem is None:
            continue  # the change would concern every household, so this town cannot be used

        plan = repair(changed_problem, plan, change=[problem.households[row] for row in changed_rows], price=0)

        proof = verify(changed_problem, plan)
        assert proof.objective == solve_with_networkx(changed_problem)
        assert proof.optimal


@pytest.mark.parametrize("seed", range(8))
def test_at_a_price_few_pairs_are_broken_and_cover_is_kept(seed: int) -> None:
    problem = generate_town(seed, helpers=80, households=70, near=10)
    plan = solve(problem)
    busy_helper_cols = [int(problem.cols[edge]) for edge in plan.edges[:4]]
    for helper_col in busy_helper_cols:
        leaving_helper = problem.helpers[helper_col]
        pairs_before = collect_pairs(problem, plan)
        repaired_plan = repair(problem, plan, leave=[leaving_helper], price=300)
        exact_plan = solve(problem.without([leaving_helper]))
        proof = verify(problem, repaired_plan)
        exact_proof = verify(problem.without([leaving_helper]), exact_plan)

        # The repair covers as many households as a new plan, and its gap accounts for what it costs more.
        assert proof.feasible
        assert proof.cover == exact_proof.cover
        assert exact_proof.objective <= proof.objective
        assert proof.gap >= proof.objective - exact_proof.objective

        # For each household that lost its helper, at most two others are moved.
        orphans = {row for row, col in pairs_before if col == helper_col}
        broken_pairs = pairs_before - collect_pairs(problem, repaired_plan)
        other_moved_households = {row for row, _col in broken_pairs} - orphans
        assert len(other_moved_households) <= 2 * max(1, len(orphans))


def test_chains_tell_who_moves_where() -> None:
    # In seconds, granny is 60 from Wang and 90 from Zhang; uncle is 50 from Zhang and 400 from Li.
    problem = Problem(
        helpers=["wang", "zhang", "li"],
        households=["granny", "uncle"],
        rows=int_array(0, 0, 1, 1),
        cols=int_array(0, 1, 1, 2),
        cost=int_array(60, 90, 50, 400),
        capacity=int_array(1, 1, 1),
        risk=int_array(3, 2),
    )
    plan = repair(problem, solve(problem), leave=["wang"], price=300)
    (chain,) = plan.chains

    assert [(move.household, move.left, move.joins) for move in chain.moves] == [
        ("granny", "wang", "zhang"),
        ("uncle", "zhang", "li"),
    ]
    # The chain starts after Wang has gone, so granny's old walk to him is not counted.
    assert chain.cost == 90 - 50 + 400  # two new walks, less uncle's old one
    assert plan.left == ("wang",)

    # Wang's return would save (90 + 400) - (60 + 50) = 380 by breaking two pairs. That is worth it at a price of 150
    # each, but not at 300.
    plan_at_high_price = repair(problem, plan, join=["wang"], price=300)
    assert collect_pairs(problem, plan_at_high_price) == collect_pairs(problem, plan)

    plan_at_low_price = repair(problem, plan, join=["wang"], price=150)
    assert collect_pairs(problem, plan_at_low_price) == {(0, 0), (1, 1)}  # granny with Wang, uncle with Zhang
    assert plan_at_low_price.left == ()


def test_a_price_keeps_pairs_that_would_save_little() -> None:
    problem = Problem(
        helpers=["new", "old"],
        households=["a"],
        rows=int_array(0, 0),
        cols=int_array(0, 1),
        cost=int_array(100, 350),
        capacity=int_array(1, 1),
        risk=int_array(1),
    )
    plan = solve(problem.without(["new"]))

    # The new helper would save 250.
    plan_at_high_price = repair(problem, plan, join=["new"], price=300)
    plan_at_low_price = repair(problem, plan, join=["new"], price=200)

    assert collect_pairs(problem, plan_at_high_price) == {(0, 1)}  # still with "old"
    assert collect_pairs(problem, plan_at_low_price) == {(0, 0)}  # with "new"


def test_household_is_unpaired_when_its_last_helper_leaves() -> None:
    problem = Problem(
        helpers=["h"],
        households=["a"],
        rows=int_array(0),
        cols=int_array(0),
        cost=int_array(100),
        capacity=int_array(1),
        risk=int_array(4),
    )
    plan = repair(problem, solve(problem), leave=["h"])

    assert plan.edges.tolist() == []

    (chain,) = plan.chains
    assert [(move.household, move.left, move.joins) for move in chain.moves] == [("a", "h", None)]
    assert verify(problem, plan).optimal
