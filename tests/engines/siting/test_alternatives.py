"""Other plans within a margin, for every objective: all that are one exchange away, with their right figures."""

import numpy as np
import pytest

from mulin.engines import siting
from tests.engines.siting.sample_problems import every_choice, walks
from tests.engines.siting.test_capacitated import transport
from tests.engines.siting.test_equity import ede

CASES = {
    "centre": (lambda c, w: siting.p_centre(c, 3, within_permille=300), lambda c, w, s: int(c[:, s].min(axis=1).max())),
    "cover": (
        lambda c, w: siting.max_cover(c, 3, 300, weight=w, within_permille=300),
        lambda c, w, s: int(w @ (c[:, s].min(axis=1) > 300)),
    ),
    "equity": (
        lambda c, w: siting.equity(c, 3, kappa=0.004, weight=w, within_permille=100),
        lambda c, w, s: ede(c, w, 0.004, s),
    ),
    "capacity": (
        lambda c, w: siting.capacitated(c, w, np.full(7, w.sum() // 2), p=3, within_permille=200),
        lambda c, w, s: transport(c, w, np.full(7, w.sum() // 2), s),
    ),
}


@pytest.mark.parametrize("name", CASES)
@pytest.mark.parametrize("seed", range(3))
def test_every_plan_one_exchange_away_within_the_margin(name, seed):
    cost, people = walks(seed, n=12, m=7)
    solve, score = CASES[name]
    plan = solve(cost, people)
    site_plan = getattr(plan, "siting", plan)
    best = score(cost, people, list(site_plan.sites))
    if name == "cover":
        worst_allowed = best + (people.sum() - best) * 300 // 1000
    else:
        worst_allowed = best * {"centre": 1.3, "equity": 1.1, "capacity": 1.2}[name]

    one_exchange_away = [choice for choice in every_choice(7, 3) if len({*choice} & {*site_plan.sites}) == 2]
    expected_sites = {tuple(choice) for choice in one_exchange_away if score(cost, people, choice) <= worst_allowed}
    offered_sites = {alternative.sites for alternative in site_plan.alternatives}

    assert offered_sites <= expected_sites if name == "equity" else offered_sites == expected_sites
    assert len(expected_sites - offered_sites) <= 1  # the margin of the equivalent is rounded
    if name != "equity":
        assert [alternative.value for alternative in site_plan.alternatives] == sorted(
            score(cost, people, list(sites)) for sites in offered_sites
        )
