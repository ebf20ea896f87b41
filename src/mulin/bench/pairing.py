"""Benchmark of helper pairing against SciPy, OR-Tools and a greedy method, and of repairs against a full re-solve."""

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

FULL = (50_000, 20_000)
QUICK = (12_000, 5_000)
NEAREST_HELPERS = 50


def run(options: Options) -> Iterator[Figure]:
    """Measure pairing on a generated town with enough and with too few helpers, and repairs after departures."""
    helpers, households = QUICK if options.quick else FULL
    rounds = 1 if options.quick else 3
    scarce_rounds = 1 if options.quick else 2
    departures = 8 if options.quick else 20

    problem, walk_metres = _generate_pairing_problem(seed=7, helpers=helpers, households=households)
    yield from _bench_helper_household_matching(problem, walk_metres, rounds, f"{len(problem.rows):,} edges")
    yield from _bench_pairing_plan_repairs(problem, departures)

    scarce_problem = _make_helpers_scarce(problem)
    yield from _bench_helper_household_matching(
        scarce_problem, walk_metres, scarce_rounds, "12 helpers for 20 households, one each", prefix="scarce."
    )
    yield Figure("peak_mb", get_peak_memory_mb(), "MB")


def _generate_pairing_problem(seed: int, helpers: int, households: int) -> tuple[pairing.Problem, Ints]:
    """Generate clustered homes, linking each household to its 50 nearest helpers within half an hour's walk."""
    rng = np.random.default_rng(seed)
    centres = rng.uniform(0, 6_000, (60, 2))  # 60 neighbourhoods in a square of 6 km
    helper_homes = centres[rng.integers(0, 60, helpers)] + rng.normal(0, 350, (helpers, 2))
    household_homes = centres[rng.integers(0, 60, households)] + rng.normal(0, 350, (households, 2))

    distance, nearest_helpers = KDTree(helper_homes).query(
        household_homes, k=NEAREST_HELPERS, distance_upper_bound=1_800
    )
    edge_households = np.repeat(np.arange(households), NEAREST_HELPERS)
    is_too_far = ~np.isfinite(distance.ravel())  # the tree gives infinity where it finds too few within the bound
    rows = edge_households[~is_too_far]
    cols = nearest_helpers.ravel()[~is_too_far]
    walk_metres = distance.ravel()[~is_too_far]

    allowed = rng.random(len(rows)) < 0.84  # bans, sex, times that do not suit
    rows = rows[allowed]
    cols = cols[allowed]
    walk_metres = walk_metres[allowed]

    mismatch_cost = 300 * (rng.random(len(rows)) < 0.25) + 120 * (rng.random(len(rows)) < 0.2)  # a skill, a dialect
    problem = pairing.Problem(
        helpers=[f"h{index}" for index in range(helpers)],
        households=[f"k{index}" for index in range(households)],
        rows=rows.astype(np.int64),
        cols=cols.astype(np.int64),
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
        households = len(problem.households)
        # A helper gets one column for each household that they can take; every household gets one more for staying
        # unpaired.
        first_slot = np.concatenate(([0], np.cumsum(problem.capacity)))  # each helper's first column, then the total
        # Each edge is repeated once for each of its helper's slots; `slot` counts 0, 1, 2 within these copies.
        copies = problem.capacity[problem.cols]
        slot_edges = np.repeat(np.arange(len(problem.rows)), copies)
        first_copy = np.cumsum(copies) - copies
        slot = np.arange(len(slot_edges)) - np.repeat(first_copy, copies)
        loads = np.array(problem.load_cost, np.int64)

        household_indices = np.arange(households)
        row = np.concatenate((problem.rows[slot_edges], household_indices))
        column = np.concatenate((first_slot[problem.cols[slot_edges]] + slot, first_slot[-1] + household_indices))
        # SciPy takes a zero for a missing edge, so every weight is raised by 1; `__call__` takes that off again.
        weight = np.concatenate((problem.cost[slot_edges] + loads[slot] + 1, problem.risk * problem.unmet + 1))
        shape = (households, int(first_slot[-1]) + households)
        self.matrix = csr_array((weight.astype(np.float64), (row, column)), shape=shape)
        self.households = households

    def __call__(self) -> int:
        """Solve the matching and return the optimal objective value."""
        rows, cols = min_weight_full_bipartite_matching(self.matrix)
        return int(self.matrix[rows, cols].sum()) - self.households


def _solve_with_ortools(problem: pairing.Problem) -> int:
    """Return the optimal objective from OR-Tools' minimum-cost flow, including building the model."""
    from ortools.graph.python import min_cost_flow  # an optional peer

    households = len(problem.households)
    helpers = len(problem.helpers)
    sink = households + helpers
    household_nodes = np.arange(households)
    helper_indices = np.arange(helpers)

    # One unit flows from each household to the sink, through a helper's slot or directly if it stays unpaired.
    tails = [problem.rows, household_nodes]
    heads = [households + problem.cols, np.full(households, sink)]
    costs: list[NDArray[np.int64]] = [problem.cost, problem.risk * problem.unmet]
    for slot, load in enumerate(problem.load_cost):
        helpers_with_slot = helper_indices[problem.capacity > slot]
        tails.append(households + helpers_with_slot)
        heads.append(np.full(len(helpers_with_slot), sink))
        costs.append(np.full(len(helpers_with_slot), load))

    solver = min_cost_flow.SimpleMinCostFlow()
    tail = np.concatenate(tails)
    head = np.concatenate(heads)
    cost = np.concatenate(costs)
    solver.add_arcs_with_capacity_and_unit_cost(tail, head, np.ones(len(tail), np.int64), cost)
    solver.set_nodes_supplies(np.append(household_nodes, sink), np.append(np.ones(households, np.int64), -households))
    if solver.solve() != solver.OPTIMAL:
        raise ArithmeticError("the peer found no flow")
    return int(solver.optimal_cost())


def _pair_households_greedily(problem: pairing.Problem, edge_costs: Ints) -> Ints:
    """Pair households in order of risk, each with the available helper for whom `edge_costs` is lowest."""
    free_capacity = problem.capacity.tolist()
    chosen_edges = []
    order = np.lexsort((edge_costs, problem.rows))  # by household, then by cost
    edges = order.tolist()
    cols = problem.cols[order].tolist()
    start = problem.start.tolist()
    for household in np.argsort(-problem.risk, kind="stable").tolist():
        for position in range(start[household], start[household + 1]):
            if free_capacity[cols[position]]:
                free_capacity[cols[position]] -= 1
                chosen_edges.append(edges[position])
                break

    return np.array(sorted(chosen_edges), np.int64)


def _count_paired_households_by_risk(proof: pairing.Certificate) -> list[int]:
    """Return how many households of each risk class have a helper, the highest risk first."""
    covers = [proof.cover[risk] for risk in (4, 3, 2, 1)]
    return [paired_count for paired_count, _household_count in covers]


def _bench_helper_household_matching(
    problem: pairing.Problem, walk_metres: Ints, rounds: int, note: str, prefix: str = "match."
) -> Iterator[Figure]:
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
    is_main_case = prefix == "match."
    yield Figure(
        f"{prefix}cpu_s",
        our_cpu_s,
        "s",
        rounds,
        peer="OR-Tools min-cost flow",
        peer_value=ortools_cpu_s,
        note=f"model and proof included; {note}",
    )
    scipy_target = 1.5 if is_main_case else None
    yield Figure(
        f"{prefix}ratio_scipy",
        our_cpu_s / scipy_cpu_s,
        "x",
        rounds,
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
        "",
        target=1,
        at_most=False,
        note=f"proven, and equal to {peer_names}",
    )

    greedy_prefix = "greedy." if is_main_case else "scarce.greedy_"
    by_hand_target = 1.3 if is_main_case else None
    for name, edge_order, target, greedy_note in (
        ("", walk_metres, by_hand_target, "nearest first, as done by hand"),
        ("by_cost_", problem.cost, None, "least cost first, which nobody does by hand"),
    ):
        greedy_proof = pairing.verify(problem, replace(plan, edges=_pair_households_greedily(problem, edge_order)))
        our_cover = _count_paired_households_by_risk(proof)
        greedy_cover = _count_paired_households_by_risk(greedy_proof)
        yield Figure(
            f"{greedy_prefix}{name}cost_ratio",
            greedy_proof.cost / max(1, proof.cost),
            "x",
            target=target,
            at_most=False,
            note=greedy_note,
        )

        note = f"by risk: ours {our_cover}, greedy {greedy_cover}"
        yield Figure(
            f"{greedy_prefix}{name}not_below", float(our_cover >= greedy_cover), "", target=1, at_most=False, note=note
        )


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
        repaired = pairing.repair(problem, plan, leave=[leaver], price=300)
        repair_end = time.process_time()
        fresh_plan = pairing.solve(problem.without([leaver]))
        solve_end = time.process_time()
        time_ratios.append((repair_end - repair_start) / (solve_end - repair_end))

        leaver_edges = {edge for edge in original_edges if problem.cols[edge] == helper}
        other_households = {
            int(problem.rows[edge]) for edge in original_edges - set(repaired.edges.tolist()) - leaver_edges
        }
        changed_counts.append(len(other_households))

        fresh_proof = pairing.verify(problem.without([leaver]), fresh_plan)
        repaired_proof = pairing.verify(problem, repaired)
        gaps.append((repaired_proof.objective - fresh_proof.objective) / max(1, fresh_proof.cost))

        free_repair_proof = pairing.verify(problem, pairing.repair(problem, plan, leave=[leaver], price=0))
        if free_repair_proof.optimal and free_repair_proof.objective == fresh_proof.objective:
            exact_count += 1

    yield Figure(
        "repair.ratio_full", statistics.median(time_ratios), "x", departures, target=0.15, note="CPU, price 300"
    )
    yield Figure("repair.other_pairs_changed_max", float(max(changed_counts)), "", departures, target=2)
    yield Figure("repair.cost_above_best", 100 * max(gaps), "%", departures, note="worst, price 300")
    yield Figure("repair.exact_at_price_0", exact_count / departures, "", departures, target=1, at_most=False)
