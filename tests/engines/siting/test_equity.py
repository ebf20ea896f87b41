"""Plans that weigh long walks more than short ones.

`cost` holds the walking times from `n` doors (rows) to `m` sites (columns), and a plan opens `p` of the sites.
"""

from dataclasses import replace

import numpy as np
import pytest

from mulin.engines import siting
from mulin.engines.siting import relaxation
from mulin.engines.siting.kernel import load_siting_c_library
from tests.engines.siting.sample_problems import find_least_score, generate_street_matrix, generate_walk_times


def compute_ede(cost, people, kappa, choice):
    """Return the equally distributed equivalent of the walking times to the chosen sites.

    That is a mean in which long walks weigh more. `kappa` is the aversion to inequality: near 0 the result is the
    ordinary mean, and the larger `kappa` is, the nearer the result comes to the longest walk.
    """
    times = cost[:, choice].min(axis=1)
    return np.log((people * np.exp(kappa * times)).sum() / people.sum()) / kappa


@pytest.mark.parametrize("seed", range(15))
def test_the_plan_has_the_least_equivalent_of_all(seed):
    cost, people = generate_walk_times(seed, m=9)
    kappa = [0.001, 0.004, 0.02][seed % 3]
    plan = siting.equity(cost, p=3, kappa=kappa, weight=people)

    assert plan.siting.proven

    best = find_least_score(lambda choice: compute_ede(cost, people, kappa, choice), m=9, p=3)
    assert compute_ede(cost, people, kappa, list(plan.siting.sites)) == pytest.approx(best, rel=1e-6)
    assert plan.ede_s == pytest.approx(best, abs=1)
    assert plan.mean_s <= plan.ede_s + 1 <= plan.worst_s + 2  # each with a second to spare for rounding
    assert siting.verify_equity(cost, p=3, plan=plan, weight=people)

    for forged_plan in (replace(plan, ede_s=plan.ede_s - 1), replace(plan, kappa=kappa * 2)):
        assert not siting.verify_equity(cost, p=3, plan=forged_plan, weight=people)


def test_fixed_sites_may_be_given_as_an_iterator():
    plan = siting.equity([[0, 900], [0, 900]], p=1, fixed=iter([1]))

    assert plan.siting.sites == (1,)


def test_more_aversion_looks_after_the_worst_off():
    # Site 0 is at the door of nine people and far from the tenth; site 1 is a fair walk for everybody.
    cost = np.array([[0, 500]] * 9 + [[1500, 600]])

    mild = siting.equity(cost, p=1, kappa=0.0001)
    strong = siting.equity(cost, p=1, kappa=0.02)

    assert mild.siting.sites == (0,)
    assert strong.siting.sites == (1,)
    assert strong.worst_s < mild.worst_s


def test_somebody_nearly_out_of_reach_does_not_break_the_arithmetic():
    cost, people = generate_walk_times(seed=3)
    cost[0] = 10**7
    plan = siting.equity(cost, p=2, kappa=0.01, weight=people)

    assert siting.verify_equity(cost, p=2, plan=plan, weight=people)
    assert plan.worst_s == 10**7


def test_zero_aversion_or_no_people_is_refused():
    cost, people = generate_walk_times(seed=1)
    with pytest.raises(siting.BadCosts, match="kappa"):
        siting.equity(cost, p=2, kappa=0)
    with pytest.raises(siting.BadCosts, match="没有服务对象"):
        siting.equity(cost, p=2, weight=people * 0)


def test_the_linear_relaxation_shortens_the_proof_that_a_plan_is_best(monkeypatch):
    """The solver proves a plan best by branch and bound, and `nodes` counts the branches that it had to examine.

    Its lower bounds come from a price for each door. Adjusting the prices step by step never quite reaches the best
    ones, whereas the linear relaxation, in which sites may be partly open, gives them at once. The limits on `nodes`
    are not derived: they only separate a short proof from a long one for this network.
    """
    cost = generate_street_matrix(seed=0, n=80)
    plan = siting.equity(cost, p=27)  # chooses 27 of the 80 sites

    assert plan.siting.proven
    assert plan.siting.nodes <= 5
    assert siting.verify_equity(cost, p=27, plan=plan)

    # The relaxation is skipped if it has more than `MAX_PAIRS` pairs of door and site, so 0 switches it off.
    monkeypatch.setattr(relaxation, "MAX_PAIRS", 0)
    plan_without_relaxation = siting.equity(cost, p=27)
    assert plan_without_relaxation.siting.value == plan.siting.value

    # Without the C library, NumPy adjusts the prices in other steps, so the number of nodes differs.
    nodes_exceeded = 100 if load_siting_c_library() else 5
    assert plan_without_relaxation.siting.nodes > nodes_exceeded
