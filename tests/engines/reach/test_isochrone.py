import itertools
import json

import networkx as nx
import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.costs import BLOCKED
from tests.engines.reach.towns import SOUTH, WEST, generate_town, scatter_points

WALKERS = reach.walkers()


def test_along_one_street_it_is_as_long_as_the_time_allows():
    rows = [{"id": i, "lon7": WEST + 100_000 * i, "lat7": SOUTH} for i in range(2)]
    net = reach.build(reach.from_tables(rows, [{"points": [0, 1]}]))
    middle = reach.snap(net, [WEST + 50_000], [SOUTH])
    area = reach.isochrone(reach.costs(net, WALKERS["old"]), middle, [300], width_m=20)[0]

    assert area.metres == pytest.approx(480, abs=1)
    # A street of that length, 20 m to either side, and two half circles.
    assert area.square_metres == pytest.approx(480 * 40 + np.pi * 400, rel=0.01)

    end = reach.snap(net, [WEST], [SOUTH])
    assert reach.isochrone(reach.costs(net, WALKERS["old"]), end, [300])[0].metres == pytest.approx(240, abs=1)


@pytest.mark.parametrize("seed", range(6))
def test_length_reached_is_what_networkx_reaches(seed):
    net = generate_town(seed)
    cost = reach.costs(net, list(WALKERS.values())[seed % 4])
    origin = scatter_points(net, seed, 1, spread=0)
    areas = reach.isochrone(cost, origin, [40, 100, 250])

    graph = nx.DiGraph()
    shut_points = set(net.node_point[np.flatnonzero(cost.shut)].tolist())
    segment = int(origin.segment[0])
    along = int(origin.along_mm[0])
    cuts = {segment: [0, along, int(net.length_mm[segment])]}
    stride_ends = {}
    for seg in range(len(net.seg_a)):
        # Every segment in strides of at most a metre: slow, plain, and independent.
        marks = cuts.get(seg, [0, int(net.length_mm[seg])])
        marks = sorted(
            {
                mark
                for lo, hi in itertools.pairwise(marks)
                for mark in np.linspace(lo, hi, (hi - lo) // 1000 + 2).astype(int)
            }
        )
        ends = {0: int(net.seg_a[seg]), int(net.length_mm[seg]): int(net.seg_b[seg])}
        for lo, hi in itertools.pairwise(marks):
            a = ends.get(lo, (seg, lo))
            b = ends.get(hi, (seg, hi))
            stride_ends[(seg, lo, hi)] = a, b
            length = max(int(net.length_mm[seg]), 1)
            if cost.ahead[seg] < BLOCKED and a not in shut_points and b not in shut_points:
                graph.add_edge(a, b, ms=cost.ahead[seg] * (hi - lo) / length)
            if cost.back[seg] < BLOCKED and a not in shut_points and b not in shut_points:
                graph.add_edge(b, a, ms=cost.back[seg] * (hi - lo) / length)

    segment_ends = {0: int(net.seg_a[segment]), int(net.length_mm[segment]): int(net.seg_b[segment])}
    start = segment_ends.get(along, (segment, along))
    offset = int(origin.offset_mm[0]) * 1000 // cost.walker.speed_mm_s
    graph.add_node(start)
    ms_by_node = nx.single_source_dijkstra_path_length(graph, start, weight="ms")

    for area in areas:
        ms_left = area.limit_s * 1000 - offset
        reached_mm = sum(
            hi - lo
            for (seg, lo, hi), (a, b) in stride_ends.items()
            if (ms_by_node.get(a, np.inf) <= ms_left and cost.ahead[seg] < BLOCKED)
            or (ms_by_node.get(b, np.inf) <= ms_left and cost.back[seg] < BLOCKED)
        )

        # Strides are counted whole, so the oracle is too long by up to a metre at each end of what is reached.
        assert area.metres <= reached_mm / 1000 + 1
        assert area.metres >= reached_mm / 1000 - 60

    assert areas[0].metres <= areas[1].metres <= areas[2].metres
    assert areas[0].shape.difference(areas[1].shape.buffer(1e-7)).is_empty
    assert json.loads(areas[2].geojson())["type"] in {"Polygon", "MultiPolygon"}


def test_origin_off_the_network_is_refused():
    net = generate_town(1)
    far_origin = reach.snap(net, [WEST], [SOUTH - 500_000])
    with pytest.raises(reach.BadPlace, match="起点"):
        reach.isochrone(reach.costs(net, WALKERS["old"]), far_origin, [300])
