"""Benchmark of facility siting to a proven optimum, against HiGHS on the textbook p-median model."""

from __future__ import annotations

import csv
import importlib
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import numpy as np
from numpy.typing import NDArray
from scipy.sparse import csr_array, eye_array, hstack, kron, vstack
from scipy.sparse.csgraph import shortest_path

from mulin.bench import Figure, Options, is_comparison_library_installed, time_callables_in_alternation
from mulin.engines import siting
from mulin.engines.siting.kernel import load_siting_c_library

TITLE = "Siting: p-median proven and certified, beside HiGHS; equity for 300 doors"

Ints = NDArray[np.int64]
HIGHS_INSTANCES = ("pmed1", "pmed3", "pmed7")
_QUICK_INSTANCES = 8  # about so many


class _Instance(NamedTuple):
    name: str
    cost: Ints
    p: int  # the number of sites to open
    published_optimum: int | None


def run(options: Options) -> Iterator[Figure]:
    """Measure p-median solving and certification, compare with HiGHS, and time equitable siting."""
    yield Figure("kernel", float(load_siting_c_library() is not None), note="1 = compiled loops in use")
    folder = options.files.get("pmed")
    if not folder and options.data:
        folder = options.data / "siting"

    instances = _load_pmedian_instances(folder) if folder else _generate_pmedian_instances()
    if options.quick:
        step = max(1, len(instances) // _QUICK_INSTANCES)
        instances = instances[::step]

    yield from _bench_pmedian(instances)
    problems_by_name = {instance.name: (instance.cost, instance.p) for instance in instances}
    yield from _compare_with_highs(problems_by_name, rounds=1 if options.quick else 3)
    yield from _bench_equitable_siting(rounds=3)


def read_pmedian_file(path: Path) -> tuple[Ints, int]:
    """Return the shortest-path distances and p of an OR-Library p-median file.

    Where an edge is listed twice, the later length wins.
    """
    lines = [[round(float(word)) for word in line.split()] for line in path.read_text().splitlines() if line.strip()]
    (node_count, _edge_count, p), *edges = lines
    graph = np.full((node_count, node_count), np.inf)
    for start, end, length in edges:  # the file counts nodes from 1
        graph[start - 1, end - 1] = graph[end - 1, start - 1] = length

    np.fill_diagonal(graph, np.inf)
    # SciPy reads a zero in a dense matrix as "no edge".
    graph[np.isinf(graph)] = 0
    return shortest_path(graph, directed=False).astype(np.int64), p


def _load_pmedian_instances(folder: Path) -> list[_Instance]:
    rows = []
    for table in sorted(folder.glob("*.csv")):
        rows += [row for row in csv.DictReader(table.open(encoding="utf-8")) if "optimum" in row]
    rows.sort(key=lambda row: (len(row["instance"]), row["instance"]))  # pmed2 before pmed10

    instances = []
    for row in rows:
        cost, p = read_pmedian_file(folder / f"{row['instance']}.txt")
        instances.append(_Instance(row["instance"], cost, p, published_optimum=int(row["optimum"])))
    return instances


def _generate_pmedian_instances() -> list[_Instance]:
    return [
        _Instance(f"made-up {node_count}/{p}", _generate_distance_matrix(node_count, seed=p), p, published_optimum=None)
        for node_count, p in ((100, 5), (100, 10), (200, 10), (300, 30), (400, 10))
    ]


def _generate_distance_matrix(node_count: int, seed: int) -> Ints:
    rng = np.random.default_rng(seed)
    graph = np.zeros((node_count, node_count))
    chain = [(node, node + 1) for node in range(node_count - 1)]  # keeps the graph connected
    shortcuts = [rng.choice(node_count, 2, replace=False).tolist() for _ in range(node_count * node_count // 50)]
    for start, end in [*chain, *shortcuts]:
        graph[start, end] = graph[end, start] = rng.integers(1, 101)
    lengths: Ints = shortest_path(graph, directed=False).astype(np.int64)
    return lengths


def _bench_pmedian(instances: list[_Instance]) -> Iterator[Figure]:
    optimal_count = 0
    proven_count = 0
    certified_count = 0
    most_cases = 0
    solving_s = 0.0
    checking_s = 0.0
    slowest_name = ""
    slowest_s = 0.0
    for name, cost, p, published_optimum in instances:
        started = time.process_time()
        plan = siting.p_median(cost, p)
        instance_s = time.process_time() - started

        started = time.process_time()
        certified_count += siting.verify(cost, p, plan)
        checking_s += time.process_time() - started

        solving_s += instance_s
        is_optimal = plan.proven if published_optimum is None else plan.value == published_optimum
        optimal_count += is_optimal
        proven_count += plan.proven
        most_cases = max(most_cases, plan.nodes)  # the cases that the search examined
        if instance_s > slowest_s:
            slowest_name = name
            slowest_s = instance_s

    count = len(instances)
    yield Figure("pmed.instances", count)
    yield Figure(
        "pmed.optimal", optimal_count, target=count, at_most=False, note="value equal to the published optimum"
    )
    yield Figure("pmed.proven", proven_count, target=count - 1, at_most=False)
    yield Figure("certificates.verified", certified_count, target=count, at_most=False, note="without a solver")
    note = f"slowest {slowest_name} {slowest_s:.2f} s, most cases {most_cases}"
    yield Figure("pmed.cpu_s", solving_s, "s", target=60, note=note)
    yield Figure("certificates.cpu_s", checking_s, "s")


def _compare_with_highs(instances: dict[str, tuple[Ints, int]], rounds: int) -> Iterator[Figure]:
    names = [name for name in HIGHS_INSTANCES if name in instances]
    if not names:  # generated instances have other names
        names = list(instances)[:1]
    if not is_comparison_library_installed("highspy"):
        yield Figure("highs.ratio_min", None, "x", peer="highspy", target=10, at_most=False)
        return

    ratios = []
    for name in names:
        cost, p = instances[name]
        timings = time_callables_in_alternation(
            rounds, ours=partial(siting.p_median, cost, p), peer=partial(_solve_with_highs, cost, p)
        )
        ratio = timings["peer"].cpu_s / max(timings["ours"].cpu_s, 1e-4)
        ratios.append(ratio)
        note = f"CPU: HiGHS on the classic model {timings['peer'].cpu_s:.3f} s, ours {timings['ours'].cpu_s:.4f} s"
        yield Figure(f"highs.ratio.{name}", ratio, "x", rounds=rounds, target=10, at_most=False, note=note)

    yield Figure("highs.ratio_min", min(ratios), "x", rounds=rounds, target=10, at_most=False)


def _solve_with_highs(cost: Ints, p: int) -> int:
    """Build and solve the textbook p-median model (x_ij <= y_j for every pair, gap 0) with HiGHS."""
    highspy: Any = importlib.import_module("highspy")
    clients, sites = cost.shape

    # The variables are x_ij (client i is served by site j), client by client, and then y_j (site j is open).
    x_count = clients * sites
    variable_count = x_count + sites

    # A block of constraints has a row for each constraint and a column for each variable, so it is built from its
    # columns for x beside its columns for y. For example, with two clients and two sites:
    #
    #                       x_00 x_01 x_10 x_11    y_0  y_1
    #     served_once          1    1    0    0      0    0    = 1
    #                          0    0    1    1      0    0    = 1
    #     only_open_sites      1    0    0    0     -1    0   <= 0
    #                          0    1    0    0      0   -1   <= 0
    #                          0    0    1    0     -1    0   <= 0
    #                          0    0    0    1      0   -1   <= 0
    #     site_count           0    0    0    0      1    1    = p

    # For each client i: the sum of x_ij over all sites is 1.
    x_of_own_client = kron(eye_array(clients), np.ones((1, sites)))
    served_once = hstack([x_of_own_client, csr_array((clients, sites))])
    # For each client i and site j: x_ij - y_j <= 0.
    y_of_own_site = kron(np.ones((clients, 1)), eye_array(sites))
    only_open_sites = hstack([eye_array(x_count), -y_of_own_site])
    # The sum of all y_j is p.
    site_count = hstack([csr_array((1, x_count)), csr_array(np.ones((1, sites)))])
    constraints = csr_array(vstack([served_once, only_open_sites, site_count]))

    model = highspy.HighsLp()
    model.num_col_ = variable_count
    model.num_row_ = constraints.shape[0]
    model.col_cost_ = np.concatenate([cost.ravel(), np.zeros(sites)]).astype(float)
    model.col_lower_ = np.zeros(variable_count)
    model.col_upper_ = np.ones(variable_count)
    # The bounds of the three blocks, in the same order.
    model.row_lower_ = np.concatenate([np.ones(clients), np.full(x_count, -highspy.kHighsInf), [p]])
    model.row_upper_ = np.concatenate([np.ones(clients), np.zeros(x_count), [p]])
    x_types = [highspy.HighsVarType.kContinuous] * x_count
    y_types = [highspy.HighsVarType.kInteger] * sites
    model.integrality_ = x_types + y_types
    model.a_matrix_.format_ = highspy.MatrixFormat.kRowwise
    model.a_matrix_.start_ = constraints.indptr
    model.a_matrix_.index_ = constraints.indices
    model.a_matrix_.value_ = constraints.data

    solver = highspy.Highs()
    solver.setOptionValue("output_flag", False)
    solver.setOptionValue("mip_rel_gap", 0.0)
    solver.passModel(model)
    solver.run()
    objective: int = round(solver.getInfo().objective_function_value)
    return objective


def _bench_equitable_siting(rounds: int) -> Iterator[Figure]:
    cost = _generate_distance_matrix(node_count=300, seed=5)
    people = np.random.default_rng(6).integers(1, 60, size=300)
    p = 5
    timings = time_callables_in_alternation(rounds, ours=lambda: siting.equity(cost, p, weight=people))
    plan = siting.equity(cost, p, weight=people)

    is_verified = siting.verify_equity(cost, p, plan, weight=people)
    note = f"300 x 300, p = 5, proven: {plan.siting.proven}, checked: {is_verified}"
    yield Figure("equity300.cpu_s", timings["ours"].cpu_s, "s", rounds=rounds, target=1.0, note=note)
