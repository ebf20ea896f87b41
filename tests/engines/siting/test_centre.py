from dataclasses import replace

import pytest

from mulin.engines import siting
from tests.engines.siting.sample_problems import find_least_score, generate_walk_times


@pytest.mark.parametrize("seed", range(15))
def test_plan_minimises_the_longest_walk(seed):
    cost, _ = generate_walk_times(seed)
    fixed = [seed % 9] if seed % 2 else []
    plan = siting.p_centre(cost, 3, fixed=fixed)
    best = find_least_score(lambda choice: int(cost[:, choice].min(axis=1).max()), 9, 3, fixed)

    assert plan.value == plan.lower_bound == best
    assert plan.proven
    assert siting.verify_centre(cost, 3, plan, fixed=fixed)

    forged_plan = replace(plan, value=best - 1, lower_bound=best - 1)
    assert not siting.verify_centre(cost, 3, forged_plan, fixed=fixed)


def test_a_bound_without_proof_is_not_believed():
    cost, _ = generate_walk_times(4)
    plan = siting.p_centre(cost, 2)

    assert plan.certificate is not None
    assert not siting.verify_centre(cost, 2, replace(plan, certificate=None))

    plan_for_four = siting.p_centre(cost, 4)
    assert not siting.verify_centre(cost, 4, replace(plan_for_four, lower_bound=plan_for_four.value + 1))
