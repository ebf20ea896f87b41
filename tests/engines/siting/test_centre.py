"""Plans that make the longest walk as short as possible.

`cost` holds the walking times from `n` doors (rows) to `m` sites (columns), and a plan opens `p` of the sites.
"""

from dataclasses import replace

import pytest

from mulin.engines import siting
from tests.engines.siting.sample_problems import find_least_score, generate_street_matrix, generate_walk_times


@pytest.mark.parametrize("seed", range(15))
def test_plan_minimises_the_longest_walk(seed):
    cost, _ = generate_walk_times(seed, m=9)
    fixed = [seed % 9] if seed % 2 else []  # every other case has a site that must be opened

    def measure_longest_walk(sites):
        return int(cost[:, sites].min(axis=1).max())

    plan = siting.p_centre(cost, p=3, fixed=fixed)
    best = find_least_score(measure_longest_walk, m=9, p=3, fixed=fixed)

    assert plan.value == plan.lower_bound == best
    assert plan.proven
    assert siting.verify_centre(cost, p=3, siting=plan, fixed=fixed)

    forged_plan = replace(plan, value=best - 1, lower_bound=best - 1)
    assert not siting.verify_centre(cost, p=3, siting=forged_plan, fixed=fixed)


def test_a_bound_without_proof_is_not_believed():
    cost, _ = generate_walk_times(seed=4)
    plan = siting.p_centre(cost, p=2)
    assert plan.certificate is not None

    unproven_plan = replace(plan, certificate=None)
    assert not siting.verify_centre(cost, p=2, siting=unproven_plan)

    plan_for_four = siting.p_centre(cost, p=4)
    overstated_plan = replace(plan_for_four, lower_bound=plan_for_four.value + 1)
    assert not siting.verify_centre(cost, p=4, siting=overstated_plan)


def test_the_node_limit_holds_without_the_kernel():
    """The proof that a plan is best is a search tree, and `nodes` counts its nodes.

    `kernel=False` uses NumPy instead of the compiled C library. A proof that `max_nodes` cuts short is no certificate.
    """
    cost = generate_street_matrix(seed=8, n=20)  # its proof takes 15 nodes

    plan = siting.p_centre(cost, p=4, max_nodes=1, kernel=False)

    assert plan.nodes <= 3  # even a limit of 1 may let the root be split into its two branches
    assert plan.certificate is None
