"""Plans in which each site can serve only so many people.

`cost` holds the walking times from `n` doors (rows) to `m` sites (columns), and a plan opens `p` of the sites.
"""

import os
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from scipy.optimize import linprog

from mulin.engines import siting
from tests.engines.siting.sample_problems import generate_walk_times, list_choices

INFEASIBLE_COST = 10**12


def compute_transport_cost(cost, demand, capacity, choice):
    """Return the least cost of serving everybody from the chosen sites, by a linear program."""
    door_count = len(demand)
    site_count = len(choice)
    # The unknowns are the flows from each door to each site. These rows sum them by door, and by site.
    demand_rows = np.kron(np.eye(door_count), np.ones((1, site_count)))
    capacity_rows = np.kron(np.ones((1, door_count)), np.eye(site_count))
    solution = linprog(
        cost[:, choice].ravel(), A_eq=demand_rows, b_eq=demand, A_ub=capacity_rows, b_ub=capacity[choice]
    )
    return round(solution.fun) if solution.success else INFEASIBLE_COST


@pytest.mark.parametrize("seed", range(8))
def test_no_other_sites_and_no_other_sharing_cost_less(seed):
    cost, people = generate_walk_times(seed, n=8, m=6)
    rng = np.random.default_rng(seed)
    capacity = rng.integers(people.sum() // 4, people.sum() // 2, 6)
    constraints = {"p": 4, "fixed": [1]}  # open four of the six sites, site 1 among them
    plan = siting.capacitated(cost, people, capacity, **constraints)
    choices = list_choices(m=6, **constraints)
    best = min(compute_transport_cost(cost, people, capacity, choice) for choice in choices)

    assert plan.value == best
    # Both bounds say that no plan costs less. `lower_bound` is what the plan's own prices prove, which may be weaker
    # than `solver_bound`, the bound that the solver claims.
    assert plan.lower_bound <= plan.solver_bound <= plan.value
    assert siting.verify_capacitated(cost, people, capacity, plan, **constraints)

    forged_plan = replace(plan, lower_bound=plan.value + 1)
    assert not siting.verify_capacitated(cost, people, capacity, forged_plan, **constraints)

    # The first door's people are each sent one site further.
    forged_flow = plan.flow.copy()
    forged_flow[0] = np.roll(forged_flow[0], 1)
    if (forged_flow != plan.flow).any():
        assert not siting.verify_capacitated(cost, people, capacity, replace(plan, flow=forged_flow), **constraints)


def test_opening_costs_decide_how_many():
    cost, people = generate_walk_times(3, n=10, m=5)
    capacity = np.full(5, int(people.sum()))
    costly_plan = siting.capacitated(cost, people, capacity, opening=[10**6] * 5)
    free_plan = siting.capacitated(cost, people, capacity, opening=[0] * 5)

    assert len(costly_plan.sites) == 1
    cost_at_nearest_sites = int(people @ cost.min(axis=1))
    assert free_plan.value == cost_at_nearest_sites
    assert free_plan.proven
    assert siting.verify_capacitated(cost, people, capacity, costly_plan, opening=[10**6] * 5)


def test_insufficient_capacity_is_refused_with_figures():
    cost = [[1, 2, 3]] * 2
    with pytest.raises(siting.TooLittleRoom, match="需服务 20 人，可开放的地点最多容纳 15 人"):
        siting.capacitated(cost, demand=[10, 10], capacity=[9, 6, 2], p=2)
    with pytest.raises(siting.TooLittleRoom):
        siting.capacitated(cost, demand=[10, 10], capacity=[19, 6, 2], p=2, forbidden=[0])
    with pytest.raises(siting.BadCosts, match="数量不一致"):
        siting.capacitated(cost, demand=[10], capacity=[9, 6, 2], p=2)


def check_made_up_instance():
    """The plan costs as little as the best of all choices of one to four sites."""
    cost, people = generate_walk_times(9, n=6, m=4)
    capacity = np.full(4, 70)
    opening = np.array([900, 4000, 500, 7000])
    total_costs = []
    for site_count in range(1, 5):
        for choice in list_choices(m=4, p=site_count):
            opening_cost = int(opening[choice].sum())
            total_costs.append(compute_transport_cost(cost, people, capacity, choice) + opening_cost)

    plan = siting.capacitated(cost, people, capacity, opening=opening)

    assert plan.value == min(total_costs)


def check_cap71(path):
    """The file gives two counts, each site's capacity and opening cost, then each customer's demand and costs."""
    words = iter(path.read_text().split())
    site_count = int(next(words))
    customer_count = int(next(words))

    capacity = []
    opening = []
    for _ in range(site_count):
        capacity.append(float(next(words)))
        opening.append(float(next(words)))

    demand = []
    cost = []
    for _ in range(customer_count):
        demand.append(int(next(words)))
        cost.append([float(next(words)) for _ in range(site_count)])

    people = np.array(demand)
    # Costs are given for the whole demand: per head they are fractions, taken to a millionth.
    cost_per_head = np.rint(np.array(cost) / people[:, None] * 1e6).astype(np.int64)
    opening_millionths = np.rint(np.array(opening) * 1e6).astype(int)
    plan = siting.capacitated(cost_per_head, people, np.array(capacity).astype(int), opening=opening_millionths)

    assert plan.value / 1e6 == pytest.approx(932615.75, abs=0.1)


def test_classic_warehouse_instance_is_solved():
    """The benchmark cap71 where its file is given, else a made-up instance."""
    folder = os.environ.get("MULIN_DATA")
    if folder:
        check_cap71(Path(folder) / "siting" / "cap71.txt")
    else:
        check_made_up_instance()
