"""Candidates with reasons, explanations per household, and what one more helper saves.

`candidates` takes walking seconds from each household's node to each helper's node, and allows 1800 at most. In the
`Problem` that it makes, edge `i` joins household `rows[i]` to helper `cols[i]` and costs `cost[i]` seconds.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date

import numpy as np
import pytest

from mulin.engines.pairing import (
    Helper,
    Household,
    Problem,
    Weights,
    candidates,
    explain,
    shadow_prices,
    solve,
    verify,
)
from tests.engines.pairing.sample_problems import generate_town, solve_with_networkx

DAY = date(2026, 5, 1)
TRAINED_UNTIL = date(2027, 1, 1)


def int_array(*values: int) -> np.ndarray:
    return np.array(values, np.int64)


def build_helper(name: str, node: int = 0, **values: object) -> Helper:
    return Helper(name, node, trained_until=TRAINED_UNTIL, **values)


def test_hard_rules_refuse_with_a_reason() -> None:
    helpers = [
        build_helper("good", skills=frozenset({"bath"}), sex="f", slots=frozenset({"mon"})),
        build_helper("far", node=1),
        build_helper("lost", node=2),
        build_helper("banned"),
        build_helper("away", active=False),
        build_helper("full", capacity=0),
        Helper("raw", node=0),
        Helper("stale", node=0, trained_until=date(2026, 4, 30)),
        build_helper("man", sex="m", skills=frozenset({"bath"}), slots=frozenset({"mon"})),
        build_helper("unskilled", sex="f", slots=frozenset({"mon"})),
        build_helper("busy", sex="f", skills=frozenset({"bath"}), slots=frozenset({"tue"})),
    ]
    households = [
        Household("a", node=0, risk=4, needs=frozenset({"bath"}), only_sex="f", slots=frozenset({"mon"})),
        Household("secret", node=0, consent=False),
        Household("old", node=0, assessed_until=date(2026, 4, 30)),
    ]
    walk = np.array([[60, 1801, -1]])  # seconds to nodes 0, 1 and 2: near, just too far, no way
    weights = Weights(required=frozenset({"bath"}))

    selection = candidates(helpers, households, walk, day=DAY, weights=weights, bans=frozenset({("banned", "a")}))

    # Only one pair is possible.
    (candidate_col,) = selection.problem.cols
    assert selection.problem.helpers[candidate_col] == "good"
    assert len(selection.problem.rows) == 1

    # These people are left out altogether.
    assert {(refusal.code, refusal.helper or refusal.household) for refusal in selection.refused} == {
        ("inactive", "away"), ("no_capacity", "full"), ("untrained", "raw"), ("untrained", "stale"),
        ("no_consent", "secret"), ("not_assessed", "old"),
    }  # fmt: skip

    # The other helpers do not suit household "a": "far" and "lost", "banned", "man", "unskilled" and "busy".
    assert selection.counts["a"] == {"too_far": 2, "banned": 1, "sex": 1, "skill": 1, "slots": 1}


def test_cost_is_walking_time_plus_penalties_in_seconds() -> None:
    households = [Household("a", node=0, needs=frozenset({"bath", "read"}), dialect="wu", helper="current")]
    helpers = [
        build_helper("lacks-a-skill", skills=frozenset({"read"}), dialects=frozenset({"wu"})),
        build_helper("current", node=1, skills=frozenset({"bath", "read"})),
    ]
    walk = np.array([[100, 400]])

    selection = candidates(helpers, households, walk, day=DAY)

    # The walk, plus 300 for a missing skill or 120 for another dialect, less 600 for the current helper.
    assert selection.problem.cost.tolist() == [100 + 300, 400 + 120 - 600]
    assert selection.problem.current.tolist() == [False, True]
    assert verify(selection.problem, solve(selection.problem)).optimal


def test_only_the_nearest_helpers_and_the_current_one_are_kept() -> None:
    helpers = [build_helper(f"h{number}", node=number) for number in range(6)]
    households = [Household("a", node=0, helper="h5"), Household("b", node=0)]
    walk = np.array([[10, 20, 30, 40, 50, 1700]])  # one row, as both households live at node 0; a column per helper

    selection = candidates(helpers, households, walk, day=DAY, k=3)  # three candidates for each household
    problem = selection.problem

    def get_kept_helpers(row: int) -> set[str]:
        return {problem.helpers[col] for col in problem.cols[problem.rows == row]}

    assert get_kept_helpers(row=0) == {"h0", "h1", "h5"}
    assert get_kept_helpers(row=1) == {"h0", "h1", "h2"}
    assert selection.counts["b"] == {"beyond_nearest": 3}

    without_helpers = candidates([], households, np.zeros((1, 0), np.int64), day=DAY)
    assert without_helpers.nobody() == ["a", "b"]  # the households that have no candidate


def test_each_pair_is_explained() -> None:
    # Edge by edge: "a" is 60 seconds from "near" and 100 from "far"; "b" and "c" know only "near"; "d" knows nobody.
    problem = Problem(
        helpers=["near", "far"],
        households=["a", "b", "c", "d"],
        rows=int_array(0, 0, 1, 2),
        cols=int_array(0, 1, 0, 0),
        cost=int_array(60, 100, 70, 10),
        capacity=int_array(1, 1),
        risk=int_array(4, 3, 1, 2),
    )
    plan = solve(problem)

    assert verify(problem, plan).optimal

    # "a" takes the farther helper, so that "b", the next in risk, gets one too.
    paired = explain(problem, plan, "a")
    assert (paired.reason, paired.chosen[0].helper) == ("paired", "far")
    assert paired.others[0].helper == "near"
    assert paired.others[0].more > 0  # the extra seconds that choosing "near" would cost

    left_out = explain(problem, plan, "c")
    assert (left_out.reason, left_out.blocked_by) == ("taken", ("b",))
    assert explain(problem, plan, "d").reason == "no_candidates"

    with pytest.raises(ValueError, match="nobody"):
        explain(problem, plan, "nobody")


def add_twin_of_helper(problem: Problem, col: int) -> Problem:
    """Return the problem with one more helper, who has the edges of helper `col` and room for one household."""
    helper_edges = np.flatnonzero(problem.cols == col)
    twin_col = len(problem.helpers)
    rows = np.concatenate((problem.rows, problem.rows[helper_edges]))
    cols = np.concatenate((problem.cols, np.full(len(helper_edges), twin_col)))
    cost = np.concatenate((problem.cost, problem.cost[helper_edges]))

    by_household = np.argsort(rows, kind="stable")  # the order that `Problem` requires
    return replace(
        problem,
        helpers=[*problem.helpers, "one more"],
        rows=rows[by_household],
        cols=cols[by_household],
        cost=cost[by_household],
        capacity=np.append(problem.capacity, 1),
        current=np.zeros(len(rows), bool),
        nodes=None,
    )


@pytest.mark.parametrize("seed", range(4))
def test_a_shadow_price_is_what_one_more_helper_really_saves(seed: int) -> None:
    problem = generate_town(seed, helpers=10, households=14, near=5)
    plan = solve(problem)
    prices = shadow_prices(problem, plan)
    # Helpers may share a node; its price is the most that a twin of any of them saves.
    savings_by_node: dict[int, int] = {}
    for col, node in enumerate(problem.nodes):
        saving = solve_with_networkx(problem) - solve_with_networkx(add_twin_of_helper(problem, col))
        savings_by_node[node] = max(savings_by_node.get(node, 0), saving)

    assert prices == savings_by_node

    with pytest.raises(ValueError, match="nodes"):
        shadow_prices(replace(problem, nodes=None), plan)
