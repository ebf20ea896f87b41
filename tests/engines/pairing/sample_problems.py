"""Made-up pairing problems for the tests, and a reference that knows nothing of the engine's solver.

A `Problem` lists its possible pairs as edges: edge `i` joins household `rows[i]` to helper `cols[i]` and costs
`cost[i]` seconds. `demand` is how many helpers each household wants: the same as `wanted`, or one each if that is None.
`unmet` is the unit of penalty for a missing helper, and is multiplied by the household's `risk`, from 1 to 4.
`load_cost` holds the seconds that are added for a helper's first, second and third household: 0, 120 and 360.
"""

from __future__ import annotations

import networkx as nx
import numpy as np

from mulin.engines.pairing import Problem


def generate_town(seed: int, helpers: int, households: int, near: int, *, wanted: int = 1, lowest: int = 0) -> Problem:
    """A random town: each household (a row) knows up to `near` helpers (columns), at a cost from `lowest`.

    With `wanted` above 1, each household wants from none up to that many helpers; otherwise it wants one.
    """
    rng = np.random.default_rng(seed)
    rows = []
    cols = []
    for row in range(households):
        known_count = min(helpers, int(rng.integers(0, near + 1)))
        known_helpers = rng.choice(helpers, size=known_count, replace=False)
        rows += [row] * len(known_helpers)
        cols += sorted(known_helpers.tolist())

    current = rng.random(len(rows)) < 0.2  # the edges that are pairs today
    cost = rng.integers(lowest, 1800, len(rows)).astype(np.int64)
    capacity = rng.integers(0, 4, helpers).astype(np.int64)
    risk = rng.integers(1, 5, households).astype(np.int64)
    wanted_helpers = None if wanted == 1 else rng.integers(0, wanted + 1, households).astype(np.int64)
    node_count = max(1, helpers // 2)  # the places where helpers live; some share one
    return Problem(
        helpers=[f"h{number}" for number in range(helpers)],
        households=[f"k{number}" for number in range(households)],
        rows=np.array(rows, np.int64),
        cols=np.array(cols, np.int64),
        cost=cost,
        capacity=capacity,
        risk=risk,
        wanted=wanted_helpers,
        current=current,
        nodes=rng.integers(0, node_count, helpers).tolist(),
    )


def list_unmet_penalties(problem: Problem, row: int) -> list[int]:
    """Return the penalties for the first, second ... helper that the household in `row` wants and goes without.

    Each penalty is the household's `risk` times `unmet`. The solver pays the cheapest penalties first, so a surcharge
    on one of them is paid only if the household gets nobody at all. That surcharge puts anybody's first helper before
    anybody's second: getting nobody at risk 1 weighs 1 + 4 = 5, and lacking a second helper at risk 4 only 4.

    If no household wants a second helper, there is nothing to outweigh, and the engine adds no surcharge.
    """
    anybody_wants_several = problem.wanted is not None and (problem.demand > 1).any()
    wanted_count = int(problem.demand[row])
    penalties = []
    for unit in range(wanted_count):
        leaves_nobody = anybody_wants_several and unit == wanted_count - 1
        surcharge = 4 if leaves_nobody else 0  # the highest risk
        penalties.append((int(problem.risk[row]) + surcharge) * problem.unmet)
    return penalties


def solve_with_networkx(problem: Problem, stability: int = 0) -> int:
    """Return the least objective, as found by networkx's network simplex.

    Each wanted helper is a unit that flows from its household to the sink: through a helper and one of her slots,
    or through an "unmet" node at a penalty. A helper has one slot for each household that she can take, and each
    slot costs its `load_cost`. A current pair costs `stability` seconds less.
    """
    net = nx.DiGraph()
    net.add_node("sink", demand=int(problem.demand.sum()))
    for row in range(len(problem.households)):
        net.add_node(("household", row), demand=-int(problem.demand[row]))
        for unit, penalty in enumerate(list_unmet_penalties(problem, row)):
            net.add_edge(("household", row), ("unmet", row, unit), capacity=1, weight=penalty)
            net.add_edge(("unmet", row, unit), "sink", capacity=1, weight=0)

    for col in range(len(problem.helpers)):
        for slot in range(int(problem.capacity[col])):
            net.add_edge(("helper", col), ("slot", col, slot), capacity=1, weight=problem.load_cost[slot])
            net.add_edge(("slot", col, slot), "sink", capacity=1, weight=0)

    cost = problem.cost - stability * problem.current.astype(np.int64)
    for row, col, seconds in zip(problem.rows.tolist(), problem.cols.tolist(), cost.tolist(), strict=True):
        net.add_edge(("household", row), ("helper", col), capacity=1, weight=seconds)

    objective, _flows = nx.network_simplex(net)
    return int(objective)


def pair_greedily(problem: Problem) -> list[int]:
    """Pair as people do by hand: riskiest household first, each with the nearest helper who has room."""
    load = np.zeros(len(problem.helpers), np.int64)
    chosen_edges = []
    riskiest_first = np.argsort(-problem.risk, kind="stable").tolist()
    for row in riskiest_first:
        edges = range(problem.start[row], problem.start[row + 1])  # the edges of this household
        for edge in sorted(edges, key=lambda edge: problem.cost[edge]):
            helper = problem.cols[edge]
            if load[helper] < problem.capacity[helper]:
                load[helper] += 1
                chosen_edges.append(edge)
                break

    return sorted(chosen_edges)
