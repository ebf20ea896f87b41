"""The best plan, proven: both solvers, an independent reference, cover by risk, and forged proofs.

In a `Problem`, edge `i` joins household `rows[i]` to helper `cols[i]` and costs `cost[i]` seconds. A plan is the edges
chosen, with a price for each helper and household, from which `verify` proves that no plan is cheaper.
"""

from __future__ import annotations

from dataclasses import replace
from itertools import product

import numpy as np
import pytest

from mulin.engines.pairing import Plan, Problem, solve, verify
from tests.engines.pairing.sample_problems import generate_town, pair_greedily, solve_with_networkx

RISKS = (4, 3, 2, 1)  # highest first
# Helpers, households, and the most helpers that a household knows.
SIZES = [(4, 6, 3), (10, 8, 4), (12, 30, 6), (40, 40, 12), (3, 30, 3), (60, 40, 20)]


def int_array(*values: int) -> np.ndarray:
    return np.array(values, np.int64)


def build_single_edge_problem(capacity: int) -> Problem:
    return Problem(
        helpers=["h"],
        households=["a"],
        rows=int_array(0),
        cols=int_array(0),
        cost=int_array(5),
        capacity=int_array(capacity),
        risk=int_array(3),
    )


def count_covered_by_risk(problem: Problem, plan: Plan) -> tuple[int, ...]:
    """Return how many households of each risk have a helper, highest risk first."""
    cover = verify(problem, plan).cover
    covered_and_all = [cover[risk] for risk in RISKS]
    return tuple(covered for covered, _all in covered_and_all)


@pytest.mark.parametrize("backend", ["csgraph", "pure"])
@pytest.mark.parametrize("seed", range(6))
def test_one_helper_each_is_solved_and_proven(backend: str, seed: int) -> None:
    for helpers, households, near in SIZES:
        problem = generate_town(seed, helpers, households, near, lowest=-600)
        for stability in (0, 300):
            proof = verify(problem, solve(problem, backend=backend, stability=stability))
            assert proof.optimal
            assert proof.objective == solve_with_networkx(problem, stability)


@pytest.mark.parametrize("seed", range(6))
def test_several_helpers_each_are_solved_and_proven(seed: int) -> None:
    for helpers, households, near in SIZES:
        problem = generate_town(seed, helpers, households, near, wanted=3)
        plan = solve(problem)
        proof = verify(problem, plan)
        assert plan.backend == "pure"
        assert proof.optimal
        assert proof.objective == solve_with_networkx(problem)


def find_best_cover_by_brute_force(problem: Problem) -> tuple[int, ...]:
    """Best cover by risk, highest risk first, over every choice there is."""
    household_rows = range(len(problem.households))
    known_helpers = [problem.cols[problem.rows == row].tolist() for row in household_rows]
    choices = [[None, *helpers] for helpers in known_helpers]  # None leaves the household without a helper
    best_cover = (-1,)  # less than any real cover
    for assignment in product(*choices):
        assigned_helpers = [helper for helper in assignment if helper is not None]
        load = np.bincount(assigned_helpers, minlength=len(problem.helpers))
        if (load <= problem.capacity).all():
            covered_risks = [problem.risk[row] for row, helper in enumerate(assignment) if helper is not None]
            cover = tuple(covered_risks.count(risk) for risk in RISKS)
            best_cover = max(best_cover, cover)

    return best_cover


@pytest.mark.parametrize("seed", range(8))
def test_cover_is_lexicographically_greatest(seed: int) -> None:
    problem = generate_town(seed, helpers=4, households=7, near=3)
    plan = solve(problem)
    assert count_covered_by_risk(problem, plan) == find_best_cover_by_brute_force(problem)


def test_solver_is_never_worse_than_greedy_pairing() -> None:
    for seed in range(5):
        problem = generate_town(seed, helpers=120, households=100, near=8)
        solver_plan = solve(problem)
        solver_proof = verify(problem, solver_plan)
        greedy_plan = replace(solver_plan, edges=np.array(pair_greedily(problem), np.int64))
        greedy_proof = verify(problem, greedy_plan)

        assert greedy_proof.feasible
        assert solver_proof.objective <= greedy_proof.objective
        assert count_covered_by_risk(problem, solver_plan) >= count_covered_by_risk(problem, greedy_plan)


def test_everybody_gets_a_first_helper_before_anybody_a_second() -> None:
    problem = Problem(
        helpers=["h1", "h2"],
        households=["a", "b"],
        rows=int_array(0, 0, 1),
        cols=int_array(0, 1, 1),
        cost=int_array(10, 10, 900),
        capacity=int_array(1, 1),
        risk=int_array(4, 1),
        wanted=int_array(2, 1),
    )
    plan = solve(problem)

    assert plan.edges.tolist() == [0, 2]  # a with h1, b with h2
    assert verify(problem, plan).optimal


def test_stability_keeps_the_current_pair_against_a_nearer_helper() -> None:
    problem = Problem(
        helpers=["old", "near"],
        households=["a"],
        rows=int_array(0, 0),
        cols=int_array(0, 1),
        cost=int_array(500, 300),
        capacity=int_array(1, 1),
        risk=int_array(2),
        current=np.array([True, False]),
    )

    plain_plan = solve(problem)
    stable_plan = solve(problem, stability=201)  # just over the 200 seconds that "near" saves

    assert plain_plan.edges.tolist() == [1]  # with "near"
    assert stable_plan.edges.tolist() == [0]  # with "old"


def test_problems_without_possible_pairs_are_solved() -> None:
    no_values = int_array()
    empty_problem = Problem(
        helpers=[], households=[], rows=no_values, cols=no_values, cost=no_values, capacity=no_values, risk=no_values
    )

    assert verify(empty_problem, solve(empty_problem)).optimal

    without_helpers = replace(empty_problem, households=["a"], risk=int_array(3))
    proof = verify(without_helpers, solve(without_helpers))
    assert proof.optimal
    assert proof.cover[3] == (0, 1)  # none of the one household of risk 3

    without_capacity = build_single_edge_problem(capacity=0)
    assert verify(without_capacity, solve(without_capacity)).optimal
    assert solve(without_capacity).edges.tolist() == []


def test_a_forged_plan_is_not_proven() -> None:
    problem = generate_town(seed=1, helpers=40, households=40, near=8)
    plan = solve(problem)

    assert verify(problem, plan).gap == 0  # the gap is the most by which another plan could be cheaper

    # With a pair taken out, the plan is allowed but no longer the best.
    without_one = replace(plan, edges=plan.edges[1:])
    assert verify(problem, without_one).feasible
    assert not verify(problem, without_one).optimal

    # Wrong prices open a gap, and cannot make it negative.
    with_shifted_prices = replace(plan, helper_price=plan.helper_price + 7, household_price=plan.household_price - 3)
    assert verify(problem, with_shifted_prices).gap > 0
    with_tripled_prices = replace(plan, household_price=plan.household_price * 3)
    assert verify(problem, with_tripled_prices).gap >= 0

    infeasible_edges = {
        "one edge twice": [0, 0],
        "negative index": [-1],
        "index past the end": [10**6],
        "every edge": list(range(len(problem.rows))),
    }
    for edges in infeasible_edges.values():
        proof = verify(problem, replace(plan, edges=np.array(edges, np.int64)))
        assert not proof.feasible
        assert proof.problems


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        pytest.param({"risk": int_array(5)}, "risk", id="risk_above_4"),
        pytest.param({"capacity": int_array(4)}, "capacity", id="capacity_above_the_3_load_costs"),
        pytest.param({"cost": np.array([1.5])}, "int64", id="fractional_cost"),
        pytest.param({"cols": int_array(7)}, "not there", id="unknown_helper"),
        pytest.param({"cost": int_array(1, 2)}, "lengths", id="more_costs_than_edges"),
        pytest.param({"load_cost": (5, 1, 2)}, "load_cost", id="load_costs_not_ascending"),
        pytest.param({"load_cost": ()}, "load_cost", id="no_load_costs"),
        pytest.param({"wanted": int_array(-1)}, "wanted", id="negative_wanted"),
        pytest.param({"cost": int_array(2**60)}, "64 bits", id="huge_cost"),
        pytest.param(
            {"rows": int_array(0, 0), "cols": int_array(0, 0), "cost": int_array(1, 2)},
            "same two",
            id="same_edge_twice",
        ),
        pytest.param({"nodes": [1, 2]}, "nodes", id="more_nodes_than_helpers"),
        pytest.param({"current": np.zeros(3, bool)}, "current", id="more_flags_than_edges"),
    ],
)
def test_invalid_problem_is_refused(changes: dict[str, object], message: str) -> None:
    problem = build_single_edge_problem(capacity=1)
    with pytest.raises(ValueError, match=message):
        replace(problem, **changes)


def test_unknown_or_unsuitable_backend_is_refused() -> None:
    problem = generate_town(seed=2, helpers=5, households=5, near=3, wanted=2)
    with pytest.raises(ValueError, match="backend"):
        solve(problem, backend="luck")
    with pytest.raises(ValueError, match="one helper"):
        solve(problem, backend="csgraph")


def test_costs_too_large_for_floats_are_solved_in_integers() -> None:
    town = generate_town(seed=3, helpers=12, households=20, near=6)
    problem = replace(town, cost=town.cost * 10**10 + 1)
    plan = solve(problem)

    assert plan.backend == "pure"
    assert verify(problem, plan).optimal
    assert verify(problem, plan).objective == solve_with_networkx(problem)

    with pytest.raises(ValueError, match="csgraph"):
        solve(problem, backend="csgraph")
