from dataclasses import replace

import pytest

from mulin.engines import siting
from tests.engines.siting.sample_problems import find_least_score, generate_walk_times


@pytest.mark.parametrize("seed", range(12))
def test_no_plan_covers_more(seed):
    """A plan chooses `p` of `m` sites for `n` doors; `cost` has the seconds from each door (row) to each site (column).

    The solver minimises the number of people who are out of reach, so that number is the plan's `siting.value`.
    """
    cost, people = generate_walk_times(seed, m=9)
    question = {"p": 2, "radius": 300, "weight": people, "forbidden": [0]}

    def count_people_out_of_reach(sites):
        is_out_of_reach = cost[:, sites].min(axis=1) > 300
        return int(people @ is_out_of_reach)

    plan = siting.max_cover(cost, **question)
    fewest_left_out = find_least_score(count_people_out_of_reach, m=9, p=2, forbidden=[0])

    assert plan.siting.value == fewest_left_out
    assert plan.covered == int(people.sum()) - fewest_left_out
    assert plan.siting.proven
    assert siting.verify_cover(cost, plan=plan, **question)

    forged_plan = replace(plan, covered=plan.covered + 1)
    assert not siting.verify_cover(cost, plan=forged_plan, **question)


def test_everybody_counts_once_without_weights():
    cost, _ = generate_walk_times(seed=1, n=14)
    plan = siting.max_cover(cost, p=3, radius=400)

    assert plan.total == 14
    is_within_reach = cost[:, plan.siting.sites].min(axis=1) <= 400
    assert plan.covered == int(is_within_reach.sum())

    with pytest.raises(siting.BadCosts, match="半径"):
        siting.max_cover(cost, p=3, radius=-1)
