"""The search for the p best of m sites for n doors: its lower bounds, and its exchanges of one site for another.

A choice of sites costs the total walk of all people to their nearest chosen site. During the search each site has a
status: forced IN, forced OUT, or still FREE. `kernel=True` uses the compiled C library, and False the NumPy version.

The lower bound is a Lagrangian relaxation. It drops the rule that each door goes to exactly one site, and gives each
door a price instead. A site's gain (also called `earn`) is the sum of cost minus price over the doors for which that is
negative. The bound is the sum of all prices plus the gains of the best p sites that the statuses allow. Whatever the
prices are, no choice costs less than that.
"""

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

SCALE = 16  # prices and bounds count in this fraction of a unit of cost


@pytest.mark.parametrize("seed", range(15))
@pytest.mark.parametrize("kernel", [True, False])
def test_lagrangian_bound_never_exceeds_the_optimum(seed, kernel):
    """The bound holds at any prices and after the ascent, and forcing sites by it excludes no good choice."""
    cost, people = generate_walk_times(seed, n=10, m=7)
    p = 3
    problem = build_median_problem(cost, p, people)
    cost_by_choice = {tuple(choice): problem.compute_total_cost(choice) for choice in list_choices(m=7, p=p)}
    # These costs are in whole units. They are multiplied by `SCALE` wherever they meet a bound.
    best = min(cost_by_choice.values())

    # At any prices, with all sites free, and with site 0 forced in and site 1 out.
    all_free = np.full(7, FREE, np.int8)
    two_forced = np.array([IN, OUT, FREE, FREE, FREE, FREE, FREE], np.int8)
    best_with_two_forced = min(total for choice, total in cost_by_choice.items() if 0 in choice and 1 not in choice)
    rng = np.random.default_rng(seed)
    for status, optimum in ((all_free, best), (two_forced, best_with_two_forced)):
        for price in (rng.integers(0, 50_000, 10), np.zeros(10, np.int64)):
            gains = compute_lagrangian_site_gains(problem.cost, price, SCALE)
            assert compute_lagrangian_bound(price, gains, status, p) <= optimum * SCALE

    # The ascent adjusts the prices step by step to raise the bound; `ROOT_SETTINGS` are its step sizes and limits.
    # The bound that it reports must be the one that its final prices give.
    start_prices = np.zeros(10, np.int64)
    ascent = run_subgradient_ascent(
        problem, all_free.copy(), start_prices, ROOT_SETTINGS, upper=best, scale=SCALE, kernel=kernel
    )

    gains = compute_lagrangian_site_gains(problem.cost, ascent.price, SCALE)
    assert ascent.bound == compute_lagrangian_bound(ascent.price, gains, all_free, p)
    assert ascent.bound <= best * SCALE

    # `fix_sites_by_reduced_cost` forces a site IN or OUT where the bound and the sites' gains (`ascent.earn`) show that
    # the opposite would cost at least the target. So every choice that costs less must still be possible afterwards.
    target = best + 200  # any figure above the best will do, so that such choices exist
    new_status = fix_sites_by_reduced_cost(ascent.bound, ascent.earn, all_free, p, target * SCALE)
    for choice, total_cost in cost_by_choice.items():
        if total_cost < target:
            assert all(new_status[site] != OUT for site in choice)
            assert all(site in choice for site in np.flatnonzero(new_status == IN))
    assert (new_status == FREE).sum() + (new_status == IN).sum() >= p


@pytest.mark.parametrize("seed", range(10))
def test_exchanges_are_exact(seed):
    cost, people = generate_walk_times(seed, m=9)
    fixed_site = 2
    for chosen in (np.array([fixed_site]), np.array([fixed_site, 4, 6])):
        p = len(chosen)
        problem = build_median_problem(cost, p, people, fixed=[fixed_site])
        savings = compute_swap_savings(problem, chosen)
        for position in range(p):
            for site in range(9):
                is_forbidden_swap = site in chosen or chosen[position] == fixed_site
                if is_forbidden_swap:
                    assert savings[position, site] < -(10**15)  # so low that it is never picked
                    continue
                exchanged = chosen.copy()
                exchanged[position] = site
                assert savings[position, site] == problem.compute_total_cost(chosen) - problem.compute_total_cost(
                    exchanged
                )


@pytest.mark.parametrize("kernel", [True, False])
def test_search_ends_where_no_exchange_helps(kernel):
    for seed in range(5):
        cost, people = generate_walk_times(seed, n=60, m=25)
        problem = build_median_problem(cost, p=4, weight=people, fixed=[3], forbidden=[1])
        chosen = run_local_search(problem, rounds=5, kernel=kernel)

        # A problem leaves out the columns of forbidden sites, and `chosen` holds column numbers. `problem.sites` maps
        # them back to site numbers; the two are the same only if nothing is forbidden.
        chosen_sites = problem.sites[chosen]
        assert len(np.unique(chosen)) == 4
        assert 3 in chosen_sites
        assert 1 not in chosen_sites
        assert compute_swap_savings(problem, chosen).max() <= 0
        assert (chosen == run_local_search(problem, rounds=5, kernel=kernel)).all()
