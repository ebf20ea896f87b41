"""Benchmark of walking-time computation against pandana, plain SciPy, networkx and pyrosm.

A network's edges run from junction `u` to junction `v`. Each consists of segments that run from point `seg_a` to point
`seg_b`, and `node_point` gives each junction's point. `lon7` and `lat7` are degrees times ten million.
"""

from __future__ import annotations

import contextlib
import importlib
import io
import math
import statistics
import time
import warnings
from collections.abc import Callable, Iterator
from dataclasses import replace
from fractions import Fraction
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray
from scipy.sparse import csr_array
from scipy.sparse.csgraph import dijkstra

from mulin.bench import Figure, Options, is_comparison_library_installed, time_callables_in_alternation
from mulin.bench.pages import bench_drawn_circle
from mulin.bench.reach_lattice import bench_lattice
from mulin.engines import reach

TITLE = "Reach: nearest facility of ten needs from every junction, what-if, reading an extract"

Ints = NDArray[np.int64]
LIMIT_S = 800  # at a metre per second: 800 m, as the peers measure
_LIMIT_METRES = LIMIT_S
ONE_METRE_PER_SECOND = replace(
    reach.walkers()["adult"], speed_mm_s=1000, stairs_ms_per_m=1000, kerb_ms=0, crossing_ms={}, slope="none"
)
NEEDS = 10
_GRID_FACILITIES = 1700
_FACILITIES_PER_JUNCTION = Fraction(1700, 62770)  # about 27 per 1,000, as on the tiled networks


def run(options: Options) -> Iterator[Figure]:
    """Measure nearest-facility queries, what-if updates, accuracy, map reading and growth with network size."""
    path = _find_osm_extract(options)
    net = reach.build(reach.read_osm(path)) if path else _generate_grid_street_network(size=120)
    label = path.name if path else "synthetic grid"
    rounds = 3 if options.quick else 7
    yield Figure("network.junctions", net.size, note=f"{label}, {len(net.u)} edges, {len(net.seg_a)} steps")

    # The peers know no barriers, so no junction is shut.
    cost = replace(reach.costs(net, ONE_METRE_PER_SECOND), shut=np.zeros(net.size, bool))
    # Map extracts differ in size, so they get facilities at a fixed density. The grid is always the same.
    facility_count = int(net.size * _FACILITIES_PER_JUNCTION) if path else _GRID_FACILITIES
    shops = _place_random_facilities(net, facility_count)
    yield from _bench_nearest_facility(cost, shops, rounds)
    yield from _compare_with_pandana(cost, shops, rounds)
    yield from _bench_incremental_walking_time_updates(cost, shops, trials=100 if options.quick else 400)
    yield from _compare_with_networkx(cost, shops)
    if path:
        yield from _bench_osm_reading(path, rounds=1 if options.quick else 5)

    yield from _bench_scaling_with_network_size(cost, quick=options.quick)
    yield from bench_lattice(rounds)
    yield from bench_drawn_circle(options)


def _find_osm_extract(options: Options) -> Path | None:
    if "pbf" in options.files:
        return options.files["pbf"]
    if options.data is None:
        return None

    extracts = sorted((options.data / "streets").glob("*.pbf"), key=lambda path: path.stat().st_size)
    if not extracts:
        return None

    porto_extracts = [path for path in extracts if "porto" in path.name]
    return porto_extracts[0] if porto_extracts else extracts[-1]  # or else the largest


def _generate_grid_street_network(size: int) -> reach.Network:
    """Generate a square of `size` by `size` slightly displaced junctions, with 85 per cent of its streets."""
    rng = np.random.default_rng(0)
    points = []
    for number in range(size * size):
        row, column = divmod(number, size)
        lon7 = 1_200_000_000 + column * 9000 + int(rng.integers(-2000, 2000))
        lat7 = 300_000_000 + row * 9000 + int(rng.integers(-2000, 2000))
        points.append({"id": number, "lon7": lon7, "lat7": lat7})

    ways: list[dict[str, object]] = []
    for number in range(size * size):
        row, column = divmod(number, size)
        if column + 1 < size and rng.random() < 0.85:
            ways.append({"points": [number, number + 1]})
        if row + 1 < size and rng.random() < 0.85:
            ways.append({"points": [number, number + size]})
    return reach.build(reach.from_tables(points, ways))


def _place_random_facilities(net: reach.Network, total: int) -> dict[str, reach.Snap]:
    """Place about `total` facilities of ten kinds at random junctions, some kinds more often than others."""
    rng = np.random.default_rng(1)
    weights = np.linspace(40, 300, NEEDS)  # from the rarest kind to the commonest
    counts = np.maximum(weights / weights.sum() * total, 2).astype(int)
    facilities = {}
    for need, count in enumerate(counts):
        junctions = rng.choice(net.size, int(count), replace=False)
        points = net.node_point[junctions]
        facilities[f"need {need}"] = reach.snap(net, net.raw.lon7[points], net.raw.lat7[points])
    return facilities


def _list_facility_junctions(cost: reach.Costs, shops: dict[str, reach.Snap]) -> list[Ints]:
    """Return the street junction of every facility, grouped by type of facility."""
    net = cost.net
    point_to_node = {int(point): node for node, point in enumerate(net.node_point)}
    junctions = []
    for snapped in shops.values():
        # The facilities stand on junctions, so each is at the start or the end of its segment.
        ends = np.where(snapped.along_mm == 0, net.seg_a[snapped.segment], net.seg_b[snapped.segment])
        junctions.append(np.array([point_to_node[int(point)] for point in ends]))
    return junctions


def _bench_nearest_facility(cost: reach.Costs, shops: dict[str, reach.Snap], rounds: int) -> Iterator[Figure]:
    nodes = _list_facility_junctions(cost, shops)
    graph = csr_array(cost.goal_graph)

    def run_plain_dijkstra() -> None:
        for sources in nodes:
            dijkstra(graph, indices=sources, min_only=True, limit=LIMIT_S * 1000.0)

    timings = time_callables_in_alternation(
        rounds, ours=lambda: reach.nearest(cost, shops, LIMIT_S), bare=run_plain_dijkstra
    )
    our_timing = timings["ours"]
    scipy_timing = timings["bare"]
    yield Figure("nearest.ms", our_timing.wall_s * 1000, "ms", rounds=rounds, note="ten needs, every junction, 800 m")
    note = f"bare scipy calls {scipy_timing.wall_s * 1000:.1f} ms"
    yield Figure(
        "nearest.ratio_scipy", our_timing.wall_s / scipy_timing.wall_s, "x", rounds=rounds, target=1.2, note=note
    )

    doors = reach.snap(cost.net, cost.net.raw.lon7, cost.net.raw.lat7)
    nearest = reach.nearest(cost, shops, LIMIT_S)
    door_timing = time_callables_in_alternation(rounds, doors=lambda: nearest.seconds(doors))["doors"]
    yield Figure(
        "doors.us_per_door",
        door_timing.wall_s / len(doors) * 1e6,
        "us",
        rounds=rounds,
        note=f"{len(doors)} doors x {NEEDS}",
    )


def _measure_worst_disagreement_with_pandana(peer_tables: list[Any], our_times_ms: tuple[NDArray[Any], ...]) -> float:
    """Return the largest difference, in metres, between pandana's distance to the nearest facility and ours."""
    worst_metres = 0.0
    for peer_table, our_ms in zip(peer_tables, our_times_ms, strict=True):  # one of each for every need
        peer_metres = peer_table[1].to_numpy()  # the column of the nearest facility
        our_metres = our_ms / 1000  # at a metre per second
        # Where no facility is within the limit, pandana reports the limit itself. Its last metre is therefore left out.
        both_reach = (peer_metres < _LIMIT_METRES - 1) & (our_ms < reach.UNREACHED)
        errors = np.abs(peer_metres - our_metres)[both_reach]
        worst_metres = max(worst_metres, float(errors.max()))
    return worst_metres


def _compare_with_pandana(cost: reach.Costs, shops: dict[str, reach.Snap], rounds: int) -> Iterator[Figure]:
    if not is_comparison_library_installed("pandana"):
        yield Figure("nearest.ratio_pandana", None, peer="pandana", target=20, at_most=False)
        return

    with contextlib.redirect_stdout(io.StringIO()), warnings.catch_warnings():
        warnings.simplefilter("ignore")
        pandana = importlib.import_module("pandana")
        pandas = importlib.import_module("pandas")

        net = cost.net
        xy = net.xy[net.node_point]
        is_not_loop = net.u != net.v
        build_start = time.perf_counter()
        peer_network = pandana.Network(
            pandas.Series(xy[:, 0]),
            pandas.Series(xy[:, 1]),
            pandas.Series(net.u[is_not_loop]),
            pandas.Series(net.v[is_not_loop]),
            pandas.DataFrame({"m": net.edge_mm[is_not_loop] / 1000}),
        )
        build_s = time.perf_counter() - build_start
        for need, nodes in zip(shops, _list_facility_junctions(cost, shops), strict=True):
            x, y = pandas.Series(xy[nodes, 0]), pandas.Series(xy[nodes, 1])
            peer_network.set_pois(need, maxdist=_LIMIT_METRES, maxitems=5, x_col=x, y_col=y)

        def query_nearest_pois(count: int) -> list[Any]:
            return [peer_network.nearest_pois(_LIMIT_METRES, need, num_pois=count) for need in shops]

        timings = time_callables_in_alternation(
            rounds,
            ours=lambda: reach.nearest(cost, shops, LIMIT_S),
            peer=lambda: query_nearest_pois(1),
            five=lambda: [reach.several(cost, points, 5, LIMIT_S) for points in shops.values()],
            peer_five=lambda: query_nearest_pois(5),
        )

        nearest = reach.nearest(cost, shops, LIMIT_S)
        worst_metres = _measure_worst_disagreement_with_pandana(query_nearest_pois(1), nearest.time_ms)

    our_s = timings["ours"].wall_s
    peer_s = timings["peer"].wall_s
    note = f"pandana's nearest_pois {peer_s * 1000:.0f} ms"
    yield Figure("nearest.ratio_pandana", peer_s / our_s, "x", rounds=rounds, target=20, at_most=False, note=note)
    yield Figure(
        "several5.ratio_pandana",
        timings["peer_five"].wall_s / timings["five"].wall_s,
        "x",
        rounds=rounds,
        note=f"with the facilities' identity; pandana {timings['peer_five'].wall_s * 1000:.0f} ms",
    )
    yield Figure("pandana.build_s", build_s, "s", note="the peer's preparation, not counted above")
    yield Figure("agreement.pandana_max_m", worst_metres, "m", target=0.02)


def _bench_incremental_walking_time_updates(
    cost: reach.Costs, shops: dict[str, reach.Snap], trials: int
) -> Iterator[Figure]:
    nearest = reach.nearest(cost, shops, LIMIT_S)
    rng = np.random.default_rng(2)
    net = cost.net
    need = next(iter(shops))
    add_times = list[float]()
    remove_times = list[float]()
    touched_counts = list[int]()
    nearest.tree(0)  # built now, so that it is not part of the timing
    template_site = shops[need].take([0])

    for _ in range(trials):
        junction_point = int(net.node_point[rng.integers(net.size)])
        site = _place_site_at_junction(template_site, net, junction_point)
        started = time.perf_counter()
        delta = reach.what_if(nearest, add={need: site})
        add_times.append(time.perf_counter() - started)
        touched_counts.append(delta.touched())

        started = time.perf_counter()
        reach.what_if(nearest, remove={need: [int(rng.integers(len(shops[need])))]})
        remove_times.append(time.perf_counter() - started)

    yield Figure(
        "what_if.median_ms", statistics.median(add_times) * 1000, "ms", rounds=trials, target=1.0, note="add a facility"
    )
    yield Figure(
        "what_if.max_ms",
        max(add_times) * 1000,
        "ms",
        rounds=trials,
        note=f"{statistics.mean(touched_counts):.0f} junctions on average",
    )
    yield Figure("what_if.remove_median_ms", statistics.median(remove_times) * 1000, "ms", rounds=trials)


def _place_site_at_junction(site: reach.Snap, net: reach.Network, point: int) -> reach.Snap:
    """Return a site snapped to a junction, without searching all ways for the nearest one."""
    # The site stands at the start of a segment that begins there, or else at the end of one that ends there.
    segments = np.flatnonzero(net.seg_a == point)
    along_mm = 0
    if not len(segments):
        segments = np.flatnonzero(net.seg_b == point)
        along_mm = int(net.length_mm[segments[0]])
    first_segment = segments[:1]  # as an array of one
    return replace(
        site,
        edge=net.seg_edge[first_segment],
        segment=first_segment,
        along_mm=np.array([along_mm]),
        offset_mm=np.array([0]),
    )


def _measure_segments_in_metres(net: reach.Network) -> NDArray[np.float64]:
    """Return the length of every segment, computed anew as floats from its coordinates."""
    starts = net.seg_a
    ends = net.seg_b
    raw = net.raw
    latitude = np.radians((raw.lat7[starts] + raw.lat7[ends]) / 2e7)  # of each segment's middle
    # The usual series for the length of a degree on the WGS-84 ellipsoid.
    metres_per_degree_east = 111412.84 * np.cos(latitude) - 93.5 * np.cos(3 * latitude) + 0.118 * np.cos(5 * latitude)
    metres_per_degree_north = (
        111132.92 - 559.82 * np.cos(2 * latitude) + 1.175 * np.cos(4 * latitude) - 0.0023 * np.cos(6 * latitude)
    )
    east_e7 = (raw.lon7[starts] - raw.lon7[ends]) * metres_per_degree_east
    north_e7 = (raw.lat7[starts] - raw.lat7[ends]) * metres_per_degree_north
    metres: NDArray[np.float64] = np.hypot(east_e7, north_e7) / 1e7
    return metres


def _build_networkx_graph(nx: Any, cost: reach.Costs) -> Any:
    """Build a graph of the uncontracted segments, without those at shut junctions; `m` is an edge's length."""
    net = cost.net
    metres = _measure_segments_in_metres(net)
    shut_points = set(net.node_point[np.flatnonzero(cost.shut)].tolist())
    graph = nx.Graph()
    graph.add_nodes_from(set(net.node_point.tolist()))
    for start, end, length in zip(net.seg_a.tolist(), net.seg_b.tolist(), metres.tolist(), strict=True):
        if start not in shut_points and end not in shut_points:
            existing_edge = graph.get_edge_data(start, end)
            shortest = min(length, existing_edge["m"]) if existing_edge else length
            graph.add_edge(start, end, m=shortest)
    return graph


def _compare_with_networkx(cost: reach.Costs, shops: dict[str, reach.Snap]) -> Iterator[Figure]:
    if not is_comparison_library_installed("networkx"):
        yield Figure("agreement.max_m", None, "m", peer="networkx", target=0.02)
        return

    nx = importlib.import_module("networkx")
    net = cost.net
    graph = _build_networkx_graph(nx, cost)

    nearest = reach.nearest(cost, shops, LIMIT_S)
    worst_metres = 0.0
    compared_count = 0
    for nodes, ms in zip(_list_facility_junctions(cost, shops), nearest.time_ms, strict=True):
        sources = {int(net.node_point[node]) for node in nodes if not cost.shut[node]}
        distances = nx.multi_source_dijkstra_path_length(graph, sources, cutoff=LIMIT_S, weight="m")
        expected_metres = np.array([distances.get(int(point), math.inf) for point in net.node_point])
        both_reach = np.isfinite(expected_metres) & (ms < reach.UNREACHED)
        our_metres = ms[both_reach] / 1000  # at a metre per second
        errors = np.abs(expected_metres[both_reach] - our_metres)
        worst_metres = max(worst_metres, float(errors.max(initial=0.0)))
        compared_count += int(both_reach.sum())

    yield Figure("agreement.max_m", worst_metres, "m", target=0.02, note=f"networkx, {compared_count} times")


def _bench_osm_reading(path: Path, rounds: int) -> Iterator[Figure]:
    contestants: dict[str, Callable[[], object]] = {"ours": lambda: reach.build(reach.read_osm(path))}
    if is_comparison_library_installed("pyrosm"):

        def read_with_pyrosm() -> object:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")
                return importlib.import_module("pyrosm").OSM(str(path)).get_network("walking", nodes=True)

        read_with_pyrosm()  # once beforehand, so that its imports are not timed
        contestants["peer"] = read_with_pyrosm

    timings = time_callables_in_alternation(rounds, **contestants)
    our_timing = timings["ours"]
    yield Figure("pbf.s", our_timing.wall_s, "s", rounds=rounds, note=f"{path.name}: read, marked, contracted")
    if "peer" not in timings:
        yield Figure("pbf.ratio_pyrosm", None, "x", peer="pyrosm", target=1.5, at_most=False)
        return

    peer_s = timings["peer"].wall_s
    note = f"pyrosm {timings['peer'].wall_s:.2f} s"
    yield Figure(
        "pbf.ratio_pyrosm", peer_s / our_timing.wall_s, "x", rounds=rounds, target=1.5, at_most=False, note=note
    )
    yield Figure("pbf.cpu_ratio_pyrosm", timings["peer"].cpu_s / our_timing.cpu_s, "x", rounds=rounds)


def _repeat_with_offsets(values: Ints, offsets: Ints) -> Ints:
    """Return the values once for each offset, with that offset added: [1, 2] and [0, 10] give [1, 2, 11, 12]."""
    rows: Ints = offsets[:, None] + values[None, :]
    return rows.ravel()


def _lay_out_tiled_junctions(net: reach.Network, copies: int) -> tuple[Ints, Ints]:
    """Return `lon7` and `lat7` of the junctions of all copies, laid side by side like tiles, row by row.

    For example, of four copies the second lies east of the first, and the third and fourth lie north of those two.
    """
    raw = net.raw
    tiles_per_row = max(1, math.isqrt(copies))
    tile_width = int(np.ptp(raw.lon7)) + 10_000  # the network's extent, and a gap of 0.001 degrees
    tile_height = int(np.ptp(raw.lat7)) + 10_000

    tile_rows, tile_columns = np.divmod(np.arange(copies), tiles_per_row)
    lon7 = _repeat_with_offsets(raw.lon7[net.node_point], offsets=tile_columns * tile_width)
    lat7 = _repeat_with_offsets(raw.lat7[net.node_point], offsets=tile_rows * tile_height)
    return lon7, lat7


def _list_tiled_edges(net: reach.Network, copies: int) -> tuple[Ints, Ints, Ints]:
    """Return `u`, `v` and the length in millimetres of the edges of all copies and of the streets that join them.

    The junctions are numbered copy after copy. For example, with 100 junctions the second copy has 100 to 199.
    """
    first_junctions = np.arange(copies) * net.size
    copied_u = _repeat_with_offsets(net.u, offsets=first_junctions)
    copied_v = _repeat_with_offsets(net.v, offsets=first_junctions)

    # A street of ten metres joins the first junction of each copy to that of the next.
    u = np.concatenate([copied_u, first_junctions[:-1]])
    v = np.concatenate([copied_v, first_junctions[1:]])
    length_mm = np.concatenate([np.tile(net.edge_mm, copies), np.full(copies - 1, 10_000)])
    return u, v, length_mm


def _enlarge_network_by_tiling(cost: reach.Costs, target: int) -> reach.Costs:
    """Build a network of about `target` junctions from copies of the given one, each joined to the next by a street."""
    net = cost.net
    copies = max(1, target // net.size)
    lon7, lat7 = _lay_out_tiled_junctions(net, copies)
    u, v, length_mm = _list_tiled_edges(net, copies)

    size = copies * net.size
    edges = len(u)
    # The tiled network is simplified: every point is a junction, every edge is one segment, and all segments belong to
    # one plain, level way.
    tiled_raw = replace(
        net.raw,
        lon7=lon7,
        lat7=lat7,
        spot=np.zeros(size, np.int64),  # each point's flags: no gate, kerb or crossing
        height_cm=np.full(size, reach.NO_HEIGHT),
        flags=np.zeros(1, np.int64),  # the flags of the one way: no stairs or the like
    )
    tiled_network = reach.Network(
        raw=tiled_raw,
        node_point=np.arange(size),
        u=u,
        v=v,
        seg_start=np.arange(edges + 1),  # each edge's first segment, then the total
        seg_a=u,
        seg_b=v,
        seg_way=np.zeros(edges, np.int64),  # each segment's way
        length_mm=length_mm,
        component=np.zeros(size, np.int64),  # each junction's connected part; all count as the main one
    )
    return reach.costs(tiled_network, ONE_METRE_PER_SECOND)


def _place_facilities_on_tiled_network(net: reach.Network, total: int) -> dict[str, reach.Snap]:
    """Place `total` facilities, equally many of each kind, at the starts of random edges."""
    rng = np.random.default_rng(3)
    shops = {}
    for need in range(NEEDS):
        edges = rng.choice(len(net.u), total // NEEDS, replace=False)
        start_points = net.node_point[net.u[edges]]
        zeros = np.zeros(len(edges), np.int64)
        shops[f"need {need}"] = reach.Snap(
            edge=edges,
            segment=edges,  # in the tiled network every edge is one segment
            along_mm=zeros,
            offset_mm=zeros,
            lon7=net.raw.lon7[start_points],
            lat7=net.raw.lat7[start_points],
            island=np.zeros(len(edges), bool),
            across=np.zeros(len(edges), bool),
        )
    return shops


def _bench_scaling_with_network_size(cost: reach.Costs, *, quick: bool) -> Iterator[Figure]:
    sizes = []
    seconds = []
    targets = [cost.net.size, 250_000]
    if not quick:
        targets.append(1_000_000)

    for target in targets:
        large_cost = _enlarge_network_by_tiling(cost, target)
        facility_count = round(27_000 * large_cost.net.size / 1_000_000)
        shops = _place_facilities_on_tiled_network(large_cost.net, facility_count)

        # Build the cached graphs now, so that they are not part of the timing.
        _ = large_cost.to_goal, large_cost.goal_graph
        rounds = 3
        timing = time_callables_in_alternation(rounds, ours=partial(reach.nearest, large_cost, shops, LIMIT_S))["ours"]
        sizes.append(large_cost.net.size)
        seconds.append(timing.wall_s)
        if target == 1_000_000:
            note = f"{large_cost.net.size} junctions, {facility_count} facilities, {NEEDS} needs"
            yield Figure("million.s", timing.wall_s, "s", rounds=rounds, target=4.0, note=note)
            yield Figure("million.cpu_s", timing.cpu_s, "s", rounds=rounds, note="one core; apart from what else runs")

    exponent = math.log(seconds[-1] / seconds[0]) / math.log(sizes[-1] / sizes[0])
    yield Figure("growth_exponent.nearest", exponent, target=1.3, note=f"{sizes[0]} to {sizes[-1]} junctions")
