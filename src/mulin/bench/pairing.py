"""Benchmark of helper pairing against SciPy, OR-Tools and a greedy method, and of repairs against a full re-solve.

A problem lists the possible pairs as edges. Edge `e` joins household `rows[e]` to helper `cols[e]` at `cost[e]`
seconds. A helper takes at most `capacity` households, and their first, second and third add `load_cost[0]`, `[1]` and
`[2]`. A household without a helper is charged its `risk` (1 to 4) times `unmet`, a penalty above all costs together.

`pairing.verify` returns a plan's `cost`, which covers edges and loads, and its `objective`, which adds the penalties.
"""

from __future__ import annotations

import gc
import statistics
import time
from collections.abc import Iterator
from dataclasses import replace

import numpy as np
from numpy.typing import NDArray
from scipy.sparse import csr_array
from scipy.sparse.csgraph import min_weight_full_bipartite_matching
from scipy.spatial import KDTree

from mulin.bench import (
    Figure,
    Options,
    get_peak_memory_mb,
    is_comparison_library_installed,
    time_callables_in_alternation,
)
from mulin.engines import pairing
from mulin.engines.pairing.problem import Ints

TITLE = "Pairing: 50,000 helpers with 20,000 households, proven; a helper leaves"

FULL = (50_000, 20_000)  # helpers and households
QUICK = (12_000, 5_000)
NEAREST_HELPERS = 50
_PRICE_OF_CHANGE = 300  # a repair breaks an existing pair only if that saves this many seconds


def run(options: Options) -> Iterator[Figure]:
    """Measure pairing on a generated town with enough and with too few helpers, and repairs after departures."""
    helpers, households = QUICK if options.quick else FULL
    rounds = 1 if options.quick else 3
    scarce_rounds = 1 if options.quick else 2
    departures = 8 if options.quick else 20

    problem, walk_metres = _generate_pairing_problem(seed=7, helpers=helpers, households=households)
    yield from _bench_helper_household_matching(
        problem, walk_metres, rounds, note=f"{len(problem.rows):,} edges", is_main_case=True
    )
    yield from _bench_pairing_plan_repairs(problem, departures)

    scarce_problem = _make_helpers_scarce(problem)
    yield from _bench_helper_household_matching(
        scarce_problem, walk_metres, scarce_rounds, note="12 helpers for 20 households, one each", is_main_case=False
    )
    yield Figure("peak_mb", get_peak_memory_mb(), "MB")


def _generate_pairing_problem(seed: int, helpers: int, households: int) -> tuple[pairing.Problem, Ints]:
    """Generate clustered homes, linking each household to its 50 nearest helpers within half an hour's walk."""
    rng = np.random.default_rng(seed)
    centres = rng.uniform(0, 6_000, (60, 2))  # 60 neighbourhoods in a square of 6 km
    helper_homes = centres[rng.integers(0, 60, helpers)] + rng.normal(0, 350, (helpers, 2))
    household_homes = centres[rng.integers(0, 60, households)] + rng.normal(0, 350, (households, 2))

    # Both have one row for each household and one column for each of its nearest helpers.
    distances, nearest_helpers = KDTree(helper_homes).query(
        household_homes, k=NEAREST_HELPERS, distance_upper_bound=1_800
    )
    # Flattened, they give one candidate edge each. The tree gives infinity where it finds too few within the bound.
    is_near = np.isfinite(distances.ravel())
    edge_households = np.repeat(np.arange(households), NEAREST_HELPERS)[is_near]
    edge_helpers = nearest_helpers.ravel()[is_near]
    walk_metres = distances.ravel()[is_near]

    allowed = rng.random(len(edge_households)) < 0.84  # bans, sex, times that do not suit
    edge_households = edge_households[allowed]
    edge_helpers = edge_helpers[allowed]
    walk_metres = walk_metres[allowed]

    lacks_skill = rng.random(len(edge_households)) < 0.25
    lacks_dialect = rng.random(len(edge_households)) < 0.2
    mismatch_cost = 300 * lacks_skill + 120 * lacks_dialect
    problem = pairing.Problem(
        helpers=[f"h{index}" for index in range(helpers)],
        households=[f"k{index}" for index in range(households)],
        rows=edge_households.astype(np.int64),
        cols=edge_helpers.astype(np.int64),
        cost=(walk_metres.astype(np.int64) + mismatch_cost).astype(np.int64),
        capacity=rng.integers(1, 4, helpers).astype(np.int64),
        risk=rng.choice([1, 2, 3, 4], households, p=[0.5, 0.3, 0.15, 0.05]).astype(np.int64),
    )
    return problem, walk_metres.astype(np.int64)


def _make_helpers_scarce(problem: pairing.Problem) -> pairing.Problem:
    """Return the problem with too few helpers, of capacity one each, so that some households stay unpaired."""
    rng = np.random.default_rng(8)
    available_share = 0.6 * len(problem.households) / len(problem.helpers)  # 12 helpers for 20 households
    is_available = rng.random(len(problem.helpers)) < available_share
    return replace(problem, capacity=is_available.astype(np.int64))


class _ScipyBaseline:
    """SciPy's bipartite matching on a prebuilt matrix, with no model building, prices or proof."""

    def __init__(self, problem: pairing.Problem) -> None:
        # The matrix has a row for each household. A helper has one column (a slot) for each household that they can
        # take, and after all slots every household has a column of its own for staying unpaired.
        households = len(problem.households)
        first_slot = np.concatenate(([0], np.cumsum(problem.capacity)))  # each helper's first column, then the total
        slot_count = int(first_slot[-1])

        # The matrix's entries are listed in groups, one for each slot number. An edge gives one entry for each slot of
        # its helper, at the edge's cost plus that slot's load cost.
        rows: list[Ints] = []
        columns: list[Ints] = []
        costs: list[Ints] = []
        for slot, load in enumerate(problem.load_cost):
            edges_with_slot = np.flatnonzero(problem.capacity[problem.cols] > slot)
            helpers = problem.cols[edges_with_slot]
            rows.append(problem.rows[edges_with_slot])
            columns.append(first_slot[helpers] + slot)
            costs.append(problem.cost[edges_with_slot] + load)

        # The last group has one entry for each household, for staying unpaired.
        rows.append(np.arange(households))
        columns.append(slot_count + np.arange(households))
        costs.append(problem.risk * problem.unmet)

        row = np.concatenate(rows)
        column = np.concatenate(columns)
        # SciPy takes a zero for a missing edge, so every weight is raised by 1; `__call__` takes that off again.
        weight = np.concatenate(costs) + 1
        shape = (households, slot_count + households)
        self.matrix = csr_array((weight.astype(np.float64), (row, column)), shape=shape)
        self.households = households

    def __call__(self) -> int:
        """Solve the matching and return the optimal objective value."""
        rows, cols = min_weight_full_bipartite_matching(self.matrix)
        return int(self.matrix[rows, cols].sum()) - self.households


def _solve_with_ortools(problem: pairing.Problem) -> int:
    """Return the optimal objective from OR-Tools' minimum-cost flow, including building the model."""
    from ortools.graph.python import min_cost_flow  # an optional peer

    # The nodes are the households, then the helpers, then the sink.
    households = len(problem.households)
    helpers = len(problem.helpers)
    sink = households + helpers
    household_nodes = np.arange(households)
    helper_indices = np.arange(helpers)

    # One unit flows from each household to the sink, through a helper's slot or directly if it stays unpaired.
    # The arcs are listed in groups: household to helper, household to sink, then helper to sink for each slot.
    tails = [problem.rows, household_nodes]
    heads = [households + problem.cols, np.full(households, sink)]
    costs: list[NDArray[np.int64]] = [problem.cost, problem.risk * problem.unmet]
    for slot, load in enumerate(problem.load_cost):
        helpers_with_slot = helper_indices[problem.capacity > slot]
        tails.append(households + helpers_with_slot)
        heads.append(np.full(len(helpers_with_slot), sink))
        costs.append(np.full(len(helpers_with_slot), load))

    solver = min_cost_flow.SimpleMinCostFlow()
    arc_tails = np.concatenate(tails)
    arc_capacities = np.ones(len(arc_tails), np.int64)
    solver.add_arcs_with_capacity_and_unit_cost(arc_tails, np.concatenate(heads), arc_capacities, np.concatenate(costs))
    supplies = np.append(np.ones(households, np.int64), -households)  # 1 for each household, and the sink takes all
    solver.set_nodes_supplies(np.append(household_nodes, sink), supplies)
    if solver.solve() != solver.OPTIMAL:
        raise ArithmeticError("the peer found no flow")
    return int(solver.optimal_cost())


def _pair_households_greedily(problem: pairing.Problem, edge_costs: Ints) -> Ints:
    """Pair households in order of risk, each with the available helper for whom `edge_costs` is lowest."""
    free_capacity = problem.capacity.tolist()
    chosen_edges = []
    order = np.lexsort((edge_costs, problem.rows))  # by household, then by cost
    sorted_edges = order.tolist()
    sorted_helpers = problem.cols[order].tolist()
    first_position = problem.start.tolist()  # where each household's edges begin
    for household in np.argsort(-problem.risk, kind="stable").tolist():
        for position in range(first_position[household], first_position[household + 1]):
            helper = sorted_helpers[position]
            if free_capacity[helper]:
                free_capacity[helper] -= 1
                chosen_edges.append(sorted_edges[position])
                break

    return np.array(sorted(chosen_edges), np.int64)


def _count_paired_households_by_risk(proof: pairing.Certificate) -> list[int]:
    """Return how many households of each risk class have a helper, the highest risk first."""
    covers = [proof.cover[risk] for risk in (4, 3, 2, 1)]
    return [paired_count for paired_count, _household_count in covers]


def _bench_helper_household_matching(
    problem: pairing.Problem, walk_metres: Ints, rounds: int, *, note: str, is_main_case: bool
) -> Iterator[Figure]:
    """Time the solver against its peers and compare their results; only the main case has targets for ratios."""
    prefix = "match." if is_main_case else "scarce."
    scipy_baseline = _ScipyBaseline(problem)
    latest_result: list[tuple[pairing.Plan, pairing.Certificate]] = []  # filled by `run_mulin_solver`
    objectives: dict[str, int] = {}

    def run_mulin_solver() -> None:
        plan = pairing.solve(replace(problem))  # a copy, without the cached properties of an earlier round
        latest_result[:] = [(plan, pairing.verify(problem, plan))]

    def run_scipy_solver() -> None:
        objectives["scipy"] = scipy_baseline()

    def run_ortools_solver() -> None:
        objectives["ortools"] = _solve_with_ortools(problem)

    contestants = {"ours": run_mulin_solver, "scipy": run_scipy_solver}
    if is_comparison_library_installed("ortools"):
        contestants["ortools"] = run_ortools_solver
    timings = time_callables_in_alternation(rounds, **contestants)

    plan, proof = latest_result[0]
    our_cpu_s = timings["ours"].cpu_s
    scipy_cpu_s = timings["scipy"].cpu_s
    ortools_cpu_s = timings["ortools"].cpu_s if "ortools" in timings else None
    yield Figure(
        f"{prefix}cpu_s",
        our_cpu_s,
        "s",
        rounds=rounds,
        peer="OR-Tools min-cost flow",
        peer_value=ortools_cpu_s,
        note=f"model and proof included; {note}",
    )
    scipy_target = 1.5 if is_main_case else None
    yield Figure(
        f"{prefix}ratio_scipy",
        our_cpu_s / scipy_cpu_s,
        "x",
        rounds=rounds,
        target=scipy_target,
        note="bare SciPy call on a finished matrix",
    )

    is_same_objective = all(value == proof.objective for value in objectives.values()) and proof.optimal
    peer_names = ", ".join(objectives)
    if "ortools" not in objectives:
        peer_names += "; OR-Tools not installed"
    yield Figure(
        f"{prefix}same_objective",
        float(is_same_objective),
        target=1,
        at_most=False,
        note=f"proven, and equal to {peer_names}",
    )

    greedy_prefix = "greedy." if is_main_case else "scarce.greedy_"
    yield from _compare_with_greedy(
        problem,
        plan,
        proof,
        edge_costs=walk_metres,
        prefix=greedy_prefix,
        target=1.3 if is_main_case else None,
        note="nearest first, as done by hand",
    )
    yield from _compare_with_greedy(
        problem,
        plan,
        proof,
        edge_costs=problem.cost,
        prefix=f"{greedy_prefix}by_cost_",
        target=None,
        note="least cost first, which nobody does by hand",
    )


def _compare_with_greedy(
    problem: pairing.Problem,
    plan: pairing.Plan,
    proof: pairing.Certificate,
    *,
    edge_costs: Ints,
    prefix: str,
    target: float | None,
    note: str,
) -> Iterator[Figure]:
    greedy_plan = replace(plan, edges=_pair_households_greedily(problem, edge_costs))
    greedy_proof = pairing.verify(problem, greedy_plan)
    cost_ratio = greedy_proof.cost / max(1, proof.cost)
    yield Figure(f"{prefix}cost_ratio", cost_ratio, "x", target=target, at_most=False, note=note)

    our_cover = _count_paired_households_by_risk(proof)
    greedy_cover = _count_paired_households_by_risk(greedy_proof)
    is_not_below = our_cover >= greedy_cover  # as lists, so the highest risk decides first
    cover_note = f"by risk: ours {our_cover}, greedy {greedy_cover}"
    yield Figure(f"{prefix}not_below", float(is_not_below), target=1, at_most=False, note=cover_note)


def _bench_pairing_plan_repairs(problem: pairing.Problem, departures: int) -> Iterator[Figure]:
    """Time repairing a plan after one helper leaves against a full re-solve, and count other changed pairs."""
    rng = np.random.default_rng(9)
    plan = pairing.solve(problem)
    original_edges = set(plan.edges.tolist())
    paired_helpers = np.unique(problem.cols[plan.edges])

    time_ratios: list[float] = []
    changed_counts: list[int] = []
    gaps: list[float] = []
    exact_count = 0
    for helper in rng.choice(paired_helpers, departures, replace=False).tolist():
        leaver = problem.helpers[helper]
        # Collect now, so that a garbage collection is less likely to fall inside the timing.
        gc.collect()
        repair_start = time.process_time()
        repaired = pairing.repair(problem, plan, leave=[leaver], price=_PRICE_OF_CHANGE)
        repair_end = time.process_time()
        fresh_plan = pairing.solve(problem.without([leaver]))
        solve_end = time.process_time()
        time_ratios.append((repair_end - repair_start) / (solve_end - repair_end))

        leaver_edges = {edge for edge in original_edges if problem.cols[edge] == helper}
        other_dropped_edges = original_edges - set(repaired.edges.tolist()) - leaver_edges
        other_households = {int(problem.rows[edge]) for edge in other_dropped_edges}
        changed_counts.append(len(other_households))

        fresh_proof = pairing.verify(problem.without([leaver]), fresh_plan)
        repaired_proof = pairing.verify(problem, repaired)  # a repaired plan records its leavers, which `verify` omits
        # Equal penalties for unpaired households cancel out in the difference. They would dwarf the divisor, so the
        # excess is measured against the cost alone.
        excess = repaired_proof.objective - fresh_proof.objective
        gaps.append(excess / max(1, fresh_proof.cost))

        # If changing a pair has no price, the repair must be as good as solving afresh.
        free_repair_proof = pairing.verify(problem, pairing.repair(problem, plan, leave=[leaver], price=0))
        if free_repair_proof.optimal and free_repair_proof.objective == fresh_proof.objective:
            exact_count += 1

    yield Figure(
        "repair.ratio_full", statistics.median(time_ratios), "x", rounds=departures, target=0.15, note="CPU, price 300"
    )
    yield Figure("repair.other_pairs_changed_max", float(max(changed_counts)), rounds=departures, target=2)
    yield Figure("repair.cost_above_best", 100 * max(gaps), "%", rounds=departures, note="worst, price 300")
    yield Figure("repair.exact_at_price_0", exact_count / departures, rounds=departures, target=1, at_most=False)
