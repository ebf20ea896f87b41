import numpy as np
import pytest

from mulin.engines.siting.lagrange import (
    FREE,
    IN,
    OUT,
    ROOT_SETTINGS,
    compute_lagrangian_bound,
    compute_lagrangian_site_gains,
    fix_sites_by_reduced_cost,
    run_subgradient_ascent,
)
from mulin.engines.siting.local_search import compute_swap_savings, run_local_search
from mulin.engines.siting.problem import build_median_problem
from tests.engines.siting.sample_problems import every_choice, walks


@pytest.mark.parametrize("seed", range(15))
@pytest.mark.parametrize("kernel", [True, False])
def test_no_prices_ever_promise_too_much(seed, kernel):
    cost, people = walks(seed, n=10, m=7)
    task = build_median_problem(cost, 3, people)
    value = {tuple(choice): task.compute_total_cost(choice) for choice in every_choice(7, 3)}
    best = min(value.values())
    rng = np.random.default_rng(seed)
    for status in (np.zeros(7, np.int8), np.array([IN, OUT, 0, 0, 0, 0, 0], np.int8)):
        for price in (rng.integers(0, 50_000, 10), np.zeros(10, np.int64)):
            bound = compute_lagrangian_bound(price, compute_lagrangian_site_gains(task.cost, price, 16), status, 3)
            allowed = [v for c, v in value.items() if status[0] != IN or (0 in c and 1 not in c)]
            assert bound <= min(allowed) * 16
    found = run_subgradient_ascent(
        task, np.zeros(7, np.int8), np.zeros(10, np.int64), ROOT_SETTINGS, upper=best, scale=16, kernel=kernel
    )
    assert found.bound == compute_lagrangian_bound(
        found.price, compute_lagrangian_site_gains(task.cost, found.price, 16), np.zeros(7, np.int8), 3
    )
    assert found.bound <= best * 16
    fixed = fix_sites_by_reduced_cost(found.bound, found.earn, np.zeros(7, np.int8), 3, (best - 1) * 16 + 1)
    cheaper = [choice for choice, v in value.items() if v < best]
    assert not cheaper
    # With a target above the best, what is fixed away must really cost that much.
    target = best + 200
    fixed = fix_sites_by_reduced_cost(found.bound, found.earn, np.zeros(7, np.int8), 3, target * 16)
    for choice, v in value.items():
        if v < target:
            assert all(fixed[j] != OUT for j in choice)
            assert all(j in choice for j in np.flatnonzero(fixed == IN))
    assert (fixed == FREE).sum() + (fixed == IN).sum() >= 3


@pytest.mark.parametrize("seed", range(10))
def test_exchanges_are_exact(seed):
    cost, people = walks(seed)
    for p in (1, 3):
        task = build_median_problem(cost, p, people, fixed=[2])
        chosen = np.array([2, 4, 6][:p])
        profit = compute_swap_savings(task, chosen)
        for place in range(p):
            for j in range(9):
                if j in chosen or chosen[place] == 2:
                    assert profit[place, j] < -(10**15)
                    continue
                other = chosen.copy()
                other[place] = j
                assert profit[place, j] == task.compute_total_cost(chosen) - task.compute_total_cost(other)


@pytest.mark.parametrize("kernel", [True, False])
def test_search_ends_where_no_exchange_helps(kernel):
    for seed in range(5):
        cost, people = walks(seed, n=60, m=25)
        task = build_median_problem(cost, 4, people, fixed=[3], forbidden=[1])
        chosen = run_local_search(task, 5, kernel=kernel)
        assert len(np.unique(chosen)) == 4
        assert 3 in task.sites[chosen]
        assert 1 not in task.sites[chosen]
        assert compute_swap_savings(task, chosen).max() <= 0
        assert (chosen == run_local_search(task, 5, kernel=kernel)).all()
