"""Other plans within a margin, for every objective: all that are one exchange away, with their right figures.

`cost` holds the walking times from `n` doors (rows) to `m` sites (columns), and a plan opens `p` of the sites. Each
`score_` function rates a plan, and lower is better. A solver's `within_permille` is its margin: with 300, it offers
the plans that are at most 30% worse than the best.
"""

import numpy as np
import pytest

from mulin.engines import siting
from tests.engines.siting.sample_problems import generate_walk_times, list_choices
from tests.engines.siting.test_capacitated import compute_transport_cost
from tests.engines.siting.test_equity import compute_ede


def solve_centre(cost, _people):
    return siting.p_centre(cost, p=3, within_permille=300)


def score_centre(cost, _people, sites):
    """Return the longest walk to the nearest of the sites."""
    return int(cost[:, sites].min(axis=1).max())


def solve_cover(cost, people):
    return siting.max_cover(cost, p=3, radius=300, weight=people, within_permille=300)


def score_cover(cost, people, sites):
    """Return the number of people beyond the radius of every site."""
    is_out_of_reach = cost[:, sites].min(axis=1) > 300
    return int(people @ is_out_of_reach)


def solve_equity(cost, people):
    return siting.equity(cost, p=3, kappa=0.004, weight=people, within_permille=100)


def score_equity(cost, people, sites):
    """Return the equally distributed equivalent: a mean of the walking times in which long walks weigh more."""
    return compute_ede(cost, people, kappa=0.004, choice=sites)


def solve_capacity(cost, people):
    capacity = np.full(7, people.sum() // 2)  # each of the 7 sites holds half the people
    return siting.capacitated(cost, people, capacity, p=3, within_permille=200)


def score_capacity(cost, people, sites):
    capacity = np.full(7, people.sum() // 2)
    return compute_transport_cost(cost, people, capacity, sites)


CASES = {
    "centre": (solve_centre, score_centre),
    "cover": (solve_cover, score_cover),
    "equity": (solve_equity, score_equity),
    "capacity": (solve_capacity, score_capacity),
}


@pytest.mark.parametrize("name", CASES)
@pytest.mark.parametrize("seed", range(3))
def test_every_plan_one_exchange_away_within_the_margin(name, seed):
    cost, people = generate_walk_times(seed, n=12, m=7)
    solve, score = CASES[name]
    plan = solve(cost, people)
    site_plan = getattr(plan, "siting", plan)  # some solvers wrap their choice of sites in a larger result
    best = score(cost, people, list(site_plan.sites))

    # The margin of "cover" is a share of the people covered, whereas its score counts those who are not.
    if name == "cover":
        covered = people.sum() - best
        allowed_loss = covered * 300 // 1000
        worst_allowed = best + allowed_loss
    else:
        margin_factors = {"centre": 1.3, "equity": 1.1, "capacity": 1.2}  # `within_permille` of 300, 100 and 200
        worst_allowed = best * margin_factors[name]

    best_sites = set(site_plan.sites)
    one_exchange_away = [choice for choice in list_choices(m=7, p=3) if len(best_sites.intersection(choice)) == 2]
    expected_sites = {tuple(choice) for choice in one_exchange_away if score(cost, people, choice) <= worst_allowed}
    offered_sites = {alternative.sites for alternative in site_plan.alternatives}

    if name == "equity":
        # This solver converts its margin into one for its own rounded costs, so it may miss a plan at the very edge.
        assert offered_sites <= expected_sites
        assert len(expected_sites - offered_sites) <= 1
    else:
        assert offered_sites == expected_sites
        offered_values = [alternative.value for alternative in site_plan.alternatives]
        assert offered_values == sorted(score(cost, people, list(sites)) for sites in offered_sites)
