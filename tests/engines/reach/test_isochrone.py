import itertools
import json
from typing import NamedTuple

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
    cost = reach.costs(net, WALKERS["old"])
    (area,) = reach.isochrone(cost, middle, limits_s=[300], width_m=20)

    assert area.metres == pytest.approx(480, abs=1)  # 300 s at 0.8 m/s, in both directions
    # A street of that length, 20 m to either side, and two half circles.
    assert area.square_metres == pytest.approx(480 * 40 + np.pi * 400, rel=0.01)

    end = reach.snap(net, [WEST], [SOUTH])
    (area_from_end,) = reach.isochrone(cost, end, limits_s=[300])
    assert area_from_end.metres == pytest.approx(240, abs=1)


class Stride(NamedTuple):
    """At most a metre of a segment, between two nodes of the graph."""

    segment: int
    length_mm: int
    start: object
    end: object


def name_node(net, segment, along_mm):
    """Name a position by its point of the network at either end of a segment, else by (segment, millimetres)."""
    end_points = {0: int(net.seg_a[segment]), int(net.length_mm[segment]): int(net.seg_b[segment])}
    return end_points.get(along_mm, (segment, along_mm))


def list_strides(net, origin_segment, origin_mm):
    """Cut every segment into strides, with a cut at the origin: slow, plain, and independent of the engine."""
    strides = []
    for segment in range(len(net.seg_a)):
        length_mm = int(net.length_mm[segment])
        cuts = [0, origin_mm, length_mm] if segment == origin_segment else [0, length_mm]
        marks = set()
        for from_mm, to_mm in itertools.pairwise(cuts):
            stride_count = (to_mm - from_mm) // 1000 + 1  # one more than the whole metres, so none is over a metre
            marks.update(np.linspace(from_mm, to_mm, stride_count + 1).astype(int))

        for from_mm, to_mm in itertools.pairwise(sorted(marks)):
            start = name_node(net, segment, from_mm)
            end = name_node(net, segment, to_mm)
            strides.append(Stride(segment, to_mm - from_mm, start, end))
    return strides


def build_stride_graph(net, cost, strides):
    """Return the graph of the strides that the walker can pass, weighted in milliseconds.

    `cost.ahead` and `cost.back` are each segment's milliseconds in its two directions, or `BLOCKED`. `cost.shut` marks
    the junctions that the walker cannot pass, and `net.node_point` gives the point at which each junction lies.
    """
    graph = nx.DiGraph()
    shut_points = set(net.node_point[np.flatnonzero(cost.shut)].tolist())
    for segment, stride_mm, start, end in strides:
        if start in shut_points or end in shut_points:
            continue

        segment_mm = max(int(net.length_mm[segment]), 1)
        if cost.ahead[segment] < BLOCKED:
            graph.add_edge(start, end, ms=cost.ahead[segment] * stride_mm / segment_mm)
        if cost.back[segment] < BLOCKED:
            graph.add_edge(end, start, ms=cost.back[segment] * stride_mm / segment_mm)
    return graph


def sum_reached_mm(cost, strides, ms_by_node, ms_left):
    """Sum the strides that can be entered in time, from either end."""
    reached_mm = 0
    for segment, stride_mm, start, end in strides:
        is_entered_at_start = ms_by_node.get(start, np.inf) <= ms_left and cost.ahead[segment] < BLOCKED
        is_entered_at_end = ms_by_node.get(end, np.inf) <= ms_left and cost.back[segment] < BLOCKED
        if is_entered_at_start or is_entered_at_end:
            reached_mm += stride_mm
    return reached_mm


@pytest.mark.parametrize("seed", range(6))
def test_length_reached_is_what_networkx_reaches(seed):
    net = generate_town(seed)
    cost = reach.costs(net, list(WALKERS.values())[seed % 4])  # the four kinds of walker take turns
    origin = scatter_points(net, seed, count=1, spread=0)
    areas = reach.isochrone(cost, origin, limits_s=[40, 100, 250])

    origin_segment = int(origin.segment[0])
    origin_mm = int(origin.along_mm[0])
    strides = list_strides(net, origin_segment, origin_mm)
    graph = build_stride_graph(net, cost, strides)
    start = name_node(net, origin_segment, origin_mm)
    graph.add_node(start)
    ms_by_node = nx.single_source_dijkstra_path_length(graph, start, weight="ms")
    # The offset is the straight walk from the origin to its segment, which uses up some of the time.
    offset_ms = int(origin.offset_mm[0]) * 1000 // cost.walker.speed_mm_s

    for area in areas:
        reached_mm = sum_reached_mm(cost, strides, ms_by_node, ms_left=area.limit_s * 1000 - offset_ms)

        # Strides are counted whole, so the oracle is too long by up to a metre wherever the reached streets end.
        # They end in many places, and the tolerance allows for 60 of them.
        assert area.metres <= reached_mm / 1000 + 1
        assert area.metres >= reached_mm / 1000 - 60

    small_area, middle_area, large_area = areas
    assert small_area.metres <= middle_area.metres <= large_area.metres
    assert small_area.shape.difference(middle_area.shape.buffer(1e-7)).is_empty
    assert json.loads(large_area.geojson())["type"] in {"Polygon", "MultiPolygon"}


def test_origin_off_the_network_is_refused():
    net = generate_town(1)
    far_origin = reach.snap(net, [WEST], [SOUTH - 500_000])
    with pytest.raises(reach.BadPlace, match="起点"):
        reach.isochrone(reach.costs(net, WALKERS["old"]), far_origin, limits_s=[300])
