"""Against networkx on whole extracts: real ones where MULIN_DATA points to them, a made-up town otherwise."""

import os
from dataclasses import replace
from itertools import pairwise
from pathlib import Path

import networkx as nx
import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.costs import UNREACHED
from tests.engines.reach.towns import generate_town

FILES = sorted((Path(os.environ["MULIN_DATA"]) / "streets").glob("*.pbf")) if os.environ.get("MULIN_DATA") else []
# A walker who takes one second for each metre, whatever the way.
METRE = replace(
    reach.walkers()["adult"], speed_mm_s=1000, stairs_ms_per_m=1000, slope="none", crossing_ms={}, kerb_ms=0
)


def measure_metres(raw, first_point, second_point):
    """Return the distance between two nearby points, by the metres in a degree at their latitude (WGS 84)."""
    latitude = np.radians((raw.lat7[first_point] + raw.lat7[second_point]) / 2e7)
    east_per_degree = 111412.84 * np.cos(latitude) - 93.5 * np.cos(3 * latitude) + 0.118 * np.cos(5 * latitude)
    north_per_degree = (
        111132.92 - 559.82 * np.cos(2 * latitude) + 1.175 * np.cos(4 * latitude) - 0.0023 * np.cos(6 * latitude)
    )
    east = (raw.lon7[first_point] - raw.lon7[second_point]) * east_per_degree
    north = (raw.lat7[first_point] - raw.lat7[second_point]) * north_per_degree
    return float(np.hypot(east, north) / 1e7)  # coordinates are in ten-millionths of a degree


def build_independent_graph(net, cost):
    """Take the lengths anew from the coordinates, as floats, uncontracted, without the engine's tables of arcs.

    `net.raw` holds the ways as surveyed. `raw.refs` lists the points of all ways one after another, and `raw.start`
    says where each way begins in that list. The engine's nodes are only the junctions among these points, and
    `net.node_point` gives the point of each node. The graph that is returned is one of points.
    """
    raw = net.raw
    shut_nodes = np.flatnonzero(cost.shut)  # nodes that the walker cannot pass, such as closed gates
    shut_points = set(net.node_point[shut_nodes].tolist())
    is_walkable = (raw.flags & (reach.Way.WALL | reach.Way.WATER)) == 0  # for each way

    graph = nx.Graph()
    for way in np.flatnonzero(is_walkable):
        way_points = raw.refs[raw.start[way] : raw.start[way + 1]].tolist()
        for first_point, second_point in pairwise(way_points):
            is_shut = first_point in shut_points or second_point in shut_points
            if first_point != second_point and not is_shut:
                graph.add_edge(first_point, second_point, m=measure_metres(raw, first_point, second_point))

    graph.add_nodes_from(net.node_point.tolist())
    return graph


@pytest.mark.parametrize("file", [*FILES, None], ids=[*(file.name for file in FILES), "synthetic"])
def test_metres_agree_with_an_independent_engine_to_two_centimetres(file):
    net = reach.build(reach.read_osm(file)) if file else generate_town(7, size=30)
    cost = reach.costs(net, METRE)
    rng = np.random.default_rng(0)
    passable_nodes = np.flatnonzero(~cost.shut)
    source_nodes = rng.choice(passable_nodes, 40, replace=False)
    source_points = net.node_point[source_nodes]

    # The distance from each node to its nearest source, first by the engine, for which a second is a metre here.
    snapped_sources = reach.snap(net, net.raw.lon7[source_points], net.raw.lat7[source_points])
    nearest = reach.nearest(cost, {"a": snapped_sources}, limit_s=2000)
    (time_ms,) = nearest.time_ms  # one row for each kind of source
    engine_metres = np.where(time_ms < UNREACHED, time_ms / 1000, np.inf)

    # Then by networkx.
    graph = build_independent_graph(net, cost)
    graph_sources = {int(point) for point in source_points}
    metres_by_point = nx.multi_source_dijkstra_path_length(graph, graph_sources, cutoff=2000, weight="m")
    expected_metres = np.array([metres_by_point.get(int(point), np.inf) for point in net.node_point])

    reached_by_both = np.isfinite(expected_metres) & np.isfinite(engine_metres)
    assert reached_by_both.sum() > 100
    assert np.abs(expected_metres[reached_by_both] - engine_metres[reached_by_both]).max() <= 0.02

    # What only one of the two reaches lies at the limit.
    reached_by_one = np.isfinite(expected_metres) != np.isfinite(engine_metres)
    is_within_limit = np.minimum(expected_metres, engine_metres) < 1999.9
    assert not (reached_by_one & is_within_limit).any()
