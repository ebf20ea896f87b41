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
    cost, people = generate_walk_times(seed)
    p = 1 + seed % 4
    fixed = [seed % 9] if seed % 3 == 1 else []
    forbidden = [(seed + 4) % 9, (seed + 5) % 9] if seed % 2 else []
    constraints = {"weight": people, "fixed": fixed, "forbidden": forbidden}
    plan = siting.p_median(cost, p, kernel=kernel, **constraints)
    best = find_least_score(lambda choice: int(people @ cost[:, choice].min(axis=1)), 9, p, fixed, forbidden)

    assert plan.value == plan.lower_bound == best
    assert plan.proven
    assert siting.verify(cost, p, plan, **constraints)
    assert set(fixed) <= set(plan.sites)
    assert not set(forbidden) & set(plan.sites)


@pytest.mark.parametrize(("n", "p"), [(40, 3), (60, 6), (90, 30)])
def test_larger_plans_agree_with_highs(n, p):
    cost = generate_street_matrix(n + p, n)
    plan = siting.p_median(cost, p)
    identity = sparse.eye(n)
    ones_row = np.ones((1, n))
    served_once = sparse.block_diag([sparse.kron(identity, ones_row), ones_row])  # and p sites are open
    only_if_open = sparse.hstack([sparse.eye(n * n), -sparse.kron(ones_row.T, identity)])
    solution = milp(
        np.concatenate([cost.ravel(), np.zeros(n)]).astype(float),
        constraints=[
            LinearConstraint(served_once, np.append(np.ones(n), p), np.append(np.ones(n), p)),
            LinearConstraint(only_if_open, -np.inf, 0),
        ],
        integrality=np.concatenate([np.zeros(n * n), np.ones(n)]),
        bounds=Bounds(0, 1),
        options={"mip_rel_gap": 0},
    )

    assert plan.value == round(solution.fun)
    assert plan.proven
    assert siting.verify(cost, p, plan)


def test_a_plan_that_had_to_be_split_into_cases_is_certified():
    split_plans = 0
    for seed in range(30):
        cost = generate_street_matrix(seed, 80)
        plan = siting.p_median(cost, 4)
        if plan.certificate.cases > 1:
            assert plan.proven
            assert siting.verify(cost, 4, plan)

            truncated_certificate = replace(
                plan.certificate, branch=plan.certificate.branch[:-1], price=plan.certificate.price[:-1]
            )
            assert not siting.verify(cost, 4, replace(plan, certificate=truncated_certificate))

            leaf = np.flatnonzero(plan.certificate.branch < 0)[0]
            price = plan.certificate.price.copy()
            price[leaf] = 0
            assert not siting.verify(cost, 4, replace(plan, certificate=replace(plan.certificate, price=price)))

            split_plans += 1

    assert split_plans >= 2


def test_forged_plans_fail_verification():
    cost, people = generate_walk_times(5)
    plan = siting.p_median(cost, 3, weight=people)

    def verify_plan(candidate):
        return siting.verify(cost, 3, candidate, weight=people)

    assert verify_plan(plan)

    worse_sites = tuple(sorted({*range(9)} - {*plan.sites}))[:3]
    value = build_median_problem(cost, 3, people).compute_total_cost(list(worse_sites))
    nearest = np.array(worse_sites)[np.argmin(cost[:, worse_sites], axis=1)]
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
    cost = generate_street_matrix(7, 120)
    proven_plan = siting.p_median(cost, 5)
    plan = siting.p_median(cost, 5, max_nodes=1, kernel=False)

    assert plan.lower_bound <= proven_plan.value <= plan.value
    assert plan.proven == (plan.lower_bound == plan.value)
    assert siting.verify(cost, 5, plan)
    assert not siting.verify(cost, 5, replace(plan, lower_bound=proven_plan.value + 1, proven=False))


def test_alternatives_are_other_plans_within_the_margin():
    cost, people = generate_walk_times(11, n=40, m=15)
    plan = siting.p_median(cost, 4, weight=people, within_permille=100)

    assert plan.alternatives
    for alternative in plan.alternatives:
        assert len(set(alternative.sites)) == 4
        assert alternative.sites != plan.sites
        assert alternative.value == build_median_problem(cost, 4, people).compute_total_cost(list(alternative.sites))
        assert plan.value <= alternative.value <= plan.value * 1.1
    assert [alternative.value for alternative in plan.alternatives] == sorted(
        alternative.value for alternative in plan.alternatives
    )


def test_the_same_question_has_the_same_answer():
    cost = generate_street_matrix(3, 100)
    first_plan = siting.p_median(cost, 6)
    second_plan = siting.p_median(cost, 6)

    assert (first_plan.sites, first_plan.nodes) == (second_plan.sites, second_plan.nodes)
    assert (first_plan.certificate.price == second_plan.certificate.price).all()


def test_extreme_site_counts_and_zero_weights_are_solved():
    cost, people = generate_walk_times(2)
    assert siting.p_median(cost, 9, weight=people).value == int(people @ cost.min(axis=1))
    assert siting.p_median(cost, 1, weight=people).value == int((people @ cost).min())

    plan_for_nobody = siting.p_median(cost, 2, weight=people * 0)
    assert (plan_for_nobody.value, plan_for_nobody.proven) == (0, True)


@pytest.mark.parametrize(
    ("change", "kind", "message"),
    [
        ({"p": 10}, siting.Impossible, "能选的只有 9 个"),
        ({"p": 0}, siting.Impossible, "至少要选一个"),
        ({"forbidden": range(9)}, siting.Impossible, "都被排除"),
        ({"fixed": [1], "forbidden": [1]}, siting.Impossible, "既要保留又被排除"),
        ({"fixed": [0, 1, 2]}, siting.Impossible, "只让选 2 个"),
        ({"fixed": [12]}, siting.Impossible, "第 12 号不存在"),
        ({"weight": [1, 2]}, siting.BadCosts, "人数却有 2 个"),
        ({"weight": [-1] * 14}, siting.BadCosts, "负数"),
        ({"cost": []}, siting.BadCosts, "空的"),
        ({"cost": [[1.5]]}, siting.BadCosts, "不是整数"),
        ({"cost": [[1, -1]]}, siting.BadCosts, "走不到的地方"),
        ({"cost": [[2**60, 1], [1, 2]]}, siting.BadCosts, "太大"),
    ],
)
def test_invalid_problem_is_refused(change, kind, message):
    arguments = {"cost": generate_walk_times(1)[0], "p": 2} | change
    with pytest.raises(kind, match=message):
        siting.p_median(arguments.pop("cost"), arguments.pop("p"), **arguments)


def list_classic_instances():
    folder = Path(os.environ.get("MULIN_DATA", "")) / "siting"
    table = folder / "pmed_optima.csv"
    if not os.environ.get("MULIN_DATA") or not table.is_file():
        return []
    rows = [line.split(",") for line in table.read_text().split()[1:]]
    return [(folder / f"{name}.txt", int(best)) for name, best in rows if int(name[4:]) <= 15]


@pytest.mark.parametrize(
    ("file", "best"),
    [*list_classic_instances(), (None, None)],
    ids=[*(file.stem for file, _ in list_classic_instances()), "synthetic"],
)
def test_classic_instances_are_solved_and_certified(file, best):
    if file is None:
        cost = generate_street_matrix(1, 150)
        p = 8
    else:
        cost, p = read_pmedian_file(file)

    plan = siting.p_median(cost, p)

    assert plan.proven
    assert best in {None, plan.value}
    assert siting.verify(cost, p, plan)
