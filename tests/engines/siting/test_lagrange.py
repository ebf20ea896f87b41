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
from tests.engines.siting.sample_problems import generate_walk_times, list_choices


@pytest.mark.parametrize("seed", range(15))
@pytest.mark.parametrize("kernel", [True, False])
def test_lagrangian_bound_never_exceeds_the_optimum(seed, kernel):
    cost, people = generate_walk_times(seed, n=10, m=7)
    task = build_median_problem(cost, 3, people)
    cost_by_choice = {tuple(choice): task.compute_total_cost(choice) for choice in list_choices(7, 3)}
    best = min(cost_by_choice.values())
    rng = np.random.default_rng(seed)
    for status in (np.zeros(7, np.int8), np.array([IN, OUT, 0, 0, 0, 0, 0], np.int8)):
        for price in (rng.integers(0, 50_000, 10), np.zeros(10, np.int64)):
            bound = compute_lagrangian_bound(price, compute_lagrangian_site_gains(task.cost, price, 16), status, 3)
            allowed_costs = [
                total_cost
                for choice, total_cost in cost_by_choice.items()
                if status[0] != IN or (0 in choice and 1 not in choice)
            ]
            assert bound <= min(allowed_costs) * 16

    ascent = run_subgradient_ascent(
        task, np.zeros(7, np.int8), np.zeros(10, np.int64), ROOT_SETTINGS, upper=best, scale=16, kernel=kernel
    )

    gains = compute_lagrangian_site_gains(task.cost, ascent.price, 16)
    assert ascent.bound == compute_lagrangian_bound(ascent.price, gains, np.zeros(7, np.int8), 3)
    assert ascent.bound <= best * 16

    # With a target above the best, what is fixed away must really cost that much.
    target = best + 200
    fixed = fix_sites_by_reduced_cost(ascent.bound, ascent.earn, np.zeros(7, np.int8), 3, target * 16)
    for choice, total_cost in cost_by_choice.items():
        if total_cost < target:
            assert all(fixed[site] != OUT for site in choice)
            assert all(site in choice for site in np.flatnonzero(fixed == IN))
    assert (fixed == FREE).sum() + (fixed == IN).sum() >= 3


@pytest.mark.parametrize("seed", range(10))
def test_exchanges_are_exact(seed):
    cost, people = generate_walk_times(seed)
    for p in (1, 3):
        task = build_median_problem(cost, p, people, fixed=[2])
        chosen = np.array([2, 4, 6][:p])
        profit = compute_swap_savings(task, chosen)
        for position in range(p):
            for site in range(9):
                if site in chosen or chosen[position] == 2:
                    assert profit[position, site] < -(10**15)
                    continue
                exchanged = chosen.copy()
                exchanged[position] = site
                assert profit[position, site] == task.compute_total_cost(chosen) - task.compute_total_cost(exchanged)


@pytest.mark.parametrize("kernel", [True, False])
def test_search_ends_where_no_exchange_helps(kernel):
    for seed in range(5):
        cost, people = generate_walk_times(seed, n=60, m=25)
        task = build_median_problem(cost, 4, people, fixed=[3], forbidden=[1])
        chosen = run_local_search(task, 5, kernel=kernel)
        assert len(np.unique(chosen)) == 4
        assert 3 in task.sites[chosen]
        assert 1 not in task.sites[chosen]
        assert compute_swap_savings(task, chosen).max() <= 0
        assert (chosen == run_local_search(task, 5, kernel=kernel)).all()
