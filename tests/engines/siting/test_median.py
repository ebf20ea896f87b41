"""The p-median problem: choose `p` sites so that the total walk from each door to its nearest chosen site is least.

`cost[i, j]` is the walk from door i to site j, and `weight` the number of people at each door. A plan's `value` is its
total walk. It is `proven` if that equals its `lower_bound`, which `verify` checks against the plan's certificate.
`kernel=True` uses the compiled C library, and False the NumPy version.
"""

import os
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from scipy import sparse
from scipy.optimize import Bounds, LinearConstraint, milp

from mulin.bench.siting import read_pmedian_file
from mulin.engines import siting
from mulin.engines.siting.problem import build_median_problem
from tests.engines.siting.sample_problems import find_least_score, generate_street_matrix, generate_walk_times


@pytest.mark.parametrize("seed", range(40))
@pytest.mark.parametrize("kernel", [True, False])
def test_the_plan_is_the_best_of_all_plans(seed, kernel):
    site_count = 9
    cost, people = generate_walk_times(seed, m=site_count)
    p = 1 + seed % 4
    # Every third seed fixes one site; every second forbids two others.
    fixed = [seed % site_count] if seed % 3 == 1 else []
    forbidden = [(seed + 4) % site_count, (seed + 5) % site_count] if seed % 2 else []
    constraints = {"weight": people, "fixed": fixed, "forbidden": forbidden}

    def compute_total_walk(sites):
        walk_to_nearest_site = cost[:, sites].min(axis=1)
        return int(people @ walk_to_nearest_site)

    plan = siting.p_median(cost, p, kernel=kernel, **constraints)
    best = find_least_score(compute_total_walk, site_count, p, fixed, forbidden)

    assert plan.value == plan.lower_bound == best
    assert plan.proven
    assert siting.verify(cost, p, plan, **constraints)
    assert set(fixed) <= set(plan.sites)
    assert not set(forbidden) & set(plan.sites)


@pytest.mark.parametrize(("n", "p"), [(40, 3), (60, 6), (90, 30)])
def test_larger_plans_agree_with_highs(n, p):
    cost = generate_street_matrix(n + p, n)
    plan = siting.p_median(cost, p)

    # The same problem as an integer programme. Its variables are n * n shares ("demand i goes to site j"),
    # then n whole numbers ("site j is open"). For n = 2 the two matrices below are:
    #
    #                     shares: 00 01 10 11   open: 0  1
    #     sums                     1  1  .  .         .  .    = 1
    #                              .  .  1  1         .  .    = 1
    #                              .  .  .  .         1  1    = p
    #     only_if_open             1  .  .  .        -1  .   <= 0
    #                              .  1  .  .         . -1   <= 0
    #                              .  .  1  .        -1  .   <= 0
    #                              .  .  .  1         . -1   <= 0
    identity = sparse.eye(n)
    ones_row = np.ones((1, n))
    objective = np.concatenate([cost.ravel(), np.zeros(n)]).astype(float)
    is_whole_number = np.concatenate([np.zeros(n * n), np.ones(n)])
    # Each demand's shares add up to 1, and the open sites add up to p.
    sums = sparse.block_diag([sparse.kron(identity, ones_row), ones_row])
    required_sums = np.append(np.ones(n), p)
    # A share minus its site's "open" is at most 0: only an open site serves anybody.
    only_if_open = sparse.hstack([sparse.eye(n * n), -sparse.kron(ones_row.T, identity)])
    solution = milp(
        objective,
        constraints=[
            LinearConstraint(sums, lb=required_sums, ub=required_sums),
            LinearConstraint(only_if_open, lb=-np.inf, ub=0),
        ],
        integrality=is_whole_number,
        bounds=Bounds(0, 1),
        options={"mip_rel_gap": 0},
    )

    assert plan.value == round(solution.fun)
    assert plan.proven
    assert siting.verify(cost, p, plan)


def test_a_plan_that_had_to_be_split_into_cases_is_certified():
    """A certificate is a branch-and-bound tree, whose nodes are called cases.

    `branch[k]` is the site on which case k is split into "with it" and "without it". `price[k]` has a price for each
    door, from which `verify` computes a lower bound for that case. Every leaf's bound must reach the plan's, and
    prices of zero give a bound of only zero.
    """
    split_plans = 0
    for seed in range(30):
        cost = generate_street_matrix(seed, n=80)
        plan = siting.p_median(cost, 4)
        certificate = plan.certificate
        if certificate.cases > 1:
            assert plan.proven
            assert siting.verify(cost, 4, plan)

            without_last_case = replace(certificate, branch=certificate.branch[:-1], price=certificate.price[:-1])
            assert not siting.verify(cost, 4, replace(plan, certificate=without_last_case))

            first_leaf = np.flatnonzero(certificate.branch < 0)[0]  # a case that is not split has the branch -1
            price = certificate.price.copy()
            price[first_leaf] = 0
            with_unpriced_leaf = replace(certificate, price=price)
            assert not siting.verify(cost, 4, replace(plan, certificate=with_unpriced_leaf))

            split_plans += 1

    assert split_plans >= 2


def test_forged_plans_fail_verification():
    cost, people = generate_walk_times(seed=5)
    plan = siting.p_median(cost, 3, weight=people)

    def verify_plan(candidate):
        return siting.verify(cost, 3, candidate, weight=people)

    assert verify_plan(plan)

    unused_sites = sorted(set(range(9)) - set(plan.sites))
    worse_sites = tuple(unused_sites[:3])
    value = build_median_problem(cost, 3, people).compute_total_cost(list(worse_sites))
    nearest_positions = np.argmin(cost[:, worse_sites], axis=1)
    nearest = np.array(worse_sites)[nearest_positions]
    assert value > plan.value
    assert not verify_plan(replace(plan, sites=worse_sites, assign=nearest, value=value, lower_bound=value))
    assert not verify_plan(replace(plan, sites=worse_sites))
    assert not verify_plan(replace(plan, value=plan.value - 1))
    assert not verify_plan(replace(plan, value=plan.value - 1, lower_bound=plan.value - 1))
    assert not verify_plan(replace(plan, certificate=None))
    assert not verify_plan(replace(plan, sites=plan.sites[:2]))
    assert not verify_plan(replace(plan, assign=np.full(len(cost), worse_sites[0])))
    assert not siting.verify(cost, 3, plan, weight=people, forbidden=[plan.sites[0]])
    assert not siting.verify(cost, 3, plan, weight=people, fixed=[worse_sites[0]])


def test_a_plan_without_time_to_prove_has_an_honest_gap():
    cost = generate_street_matrix(seed=7, n=120)
    proven_plan = siting.p_median(cost, 5)
    plan = siting.p_median(cost, 5, max_nodes=1, kernel=False)

    assert plan.lower_bound <= proven_plan.value <= plan.value
    assert plan.proven == (plan.lower_bound == plan.value)
    assert siting.verify(cost, 5, plan)
    assert not siting.verify(cost, 5, replace(plan, lower_bound=proven_plan.value + 1, proven=False))


def test_alternatives_are_other_plans_within_the_margin():
    cost, people = generate_walk_times(seed=11, n=40, m=15)
    plan = siting.p_median(cost, 4, weight=people, within_permille=100)

    assert plan.alternatives
    for alternative in plan.alternatives:
        assert len(set(alternative.sites)) == 4
        assert alternative.sites != plan.sites
        assert alternative.value == build_median_problem(cost, 4, people).compute_total_cost(list(alternative.sites))
        assert plan.value <= alternative.value <= plan.value * 1.1

    values = [alternative.value for alternative in plan.alternatives]
    assert values == sorted(values)


def test_the_same_question_has_the_same_answer():
    cost = generate_street_matrix(seed=3, n=100)
    first_plan = siting.p_median(cost, 6)
    second_plan = siting.p_median(cost, 6)

    assert (first_plan.sites, first_plan.nodes) == (second_plan.sites, second_plan.nodes)
    assert (first_plan.certificate.price == second_plan.certificate.price).all()


def test_extreme_site_counts_and_zero_weights_are_solved():
    cost, people = generate_walk_times(seed=2)

    plan_with_every_site = siting.p_median(cost, 9, weight=people)
    walk_to_nearest_site = cost.min(axis=1)
    assert plan_with_every_site.value == int(people @ walk_to_nearest_site)

    plan_with_one_site = siting.p_median(cost, 1, weight=people)
    total_walk_by_site = people @ cost
    assert plan_with_one_site.value == int(total_walk_by_site.min())

    plan_for_nobody = siting.p_median(cost, 2, weight=people * 0)
    assert (plan_for_nobody.value, plan_for_nobody.proven) == (0, True)


@pytest.mark.parametrize(
    ("change", "kind", "message"),
    [
        ({"p": 10}, siting.Impossible, "可选地点只有 9 个"),
        ({"p": 0}, siting.Impossible, "不能少于 1 个"),
        ({"forbidden": range(9)}, siting.Impossible, "均已被排除"),
        ({"fixed": [1], "forbidden": [1]}, siting.Impossible, "不能同时设为保留和排除"),
        ({"fixed": [0, 1, 2]}, siting.Impossible, "超过选址数量（2 个）"),
        ({"fixed": [12]}, siting.Impossible, "第 12 号不存在"),
        ({"weight": [1, 2]}, siting.BadCosts, "人数有 2 项"),
        ({"weight": [-1] * 14}, siting.BadCosts, "负数"),
        ({"cost": []}, siting.BadCosts, "为空"),
        ({"cost": [[1.5]]}, siting.BadCosts, "非整数值"),
        ({"cost": [[1, -1]]}, siting.BadCosts, "无法到达的地点"),
        ({"cost": [[2**60, 1], [1, 2]]}, siting.BadCosts, "过大"),
    ],
)
def test_invalid_problem_is_refused(change, kind, message):
    cost, _people = generate_walk_times(seed=1)  # 14 doors and 9 sites
    arguments = {"cost": cost, "p": 2} | change
    with pytest.raises(kind, match=message):
        siting.p_median(arguments.pop("cost"), arguments.pop("p"), **arguments)


def list_classic_instances():
    """List the files pmed1 to pmed15 with their known optima; none where the data is not installed."""
    folder = Path(os.environ.get("MULIN_DATA", "")) / "siting"
    table = folder / "pmed_optima.csv"
    if not os.environ.get("MULIN_DATA") or not table.is_file():
        return []

    _heading, *lines = table.read_text().split()
    instances = []
    for line in lines:
        name, best = line.split(",")
        if int(name.removeprefix("pmed")) <= 15:
            instances.append((folder / f"{name}.txt", int(best)))
    return instances


@pytest.mark.parametrize(
    ("file", "best"),
    [*list_classic_instances(), (None, None)],
    ids=[*(file.stem for file, _ in list_classic_instances()), "synthetic"],
)
def test_classic_instances_are_solved_and_certified(file, best):
    if file is None:
        cost = generate_street_matrix(seed=1, n=150)
        p = 8
    else:
        cost, p = read_pmedian_file(file)

    plan = siting.p_median(cost, p)

    assert plan.proven
    if best is not None:
        assert plan.value == best
    assert siting.verify(cost, p, plan)
