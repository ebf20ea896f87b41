"""Against networkx on whole extracts: real ones where MULIN_DATA points to them, a made-up town otherwise."""

import os
from dataclasses import replace
from pathlib import Path

import networkx as nx
import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.costs import UNREACHED
from tests.engines.reach.towns import generate_town

FILES = sorted((Path(os.environ["MULIN_DATA"]) / "streets").glob("*.pbf")) if os.environ.get("MULIN_DATA") else []
METRE = replace(
    reach.walkers()["adult"], speed_mm_s=1000, stairs_ms_per_m=1000, slope="none", crossing_ms={}, kerb_ms=0
)


@pytest.mark.parametrize("file", [*FILES, None], ids=[*(file.name for file in FILES), "synthetic"])
def test_metres_agree_with_an_independent_engine_to_two_centimetres(file):
    net = reach.build(reach.read_osm(file)) if file else generate_town(7, size=30)
    cost = reach.costs(net, METRE)
    rng = np.random.default_rng(0)
    source_nodes = rng.choice(np.flatnonzero(~cost.shut), 40, replace=False)
    source_points = net.node_point[source_nodes]
    points = reach.snap(net, net.raw.lon7[source_points], net.raw.lat7[source_points])
    nearest = reach.nearest(cost, {"a": points}, 2000)

    # Lengths anew from the coordinates, as floats, uncontracted, without the engine's tables of arcs.
    raw = net.raw
    graph = nx.Graph()
    shut_points = set(net.node_point[np.flatnonzero(cost.shut)].tolist())
    way_of_ref = np.repeat(np.arange(len(raw.flags)), np.diff(raw.start))
    is_walkable = raw.flags & (reach.Way.WALL | reach.Way.WATER) == 0
    starts = np.flatnonzero((np.diff(way_of_ref, append=-1) == 0) & is_walkable[way_of_ref])

    for a, b in zip(raw.refs[starts].tolist(), raw.refs[starts + 1].tolist(), strict=True):
        if a != b and a not in shut_points and b not in shut_points:
            phi = np.radians((raw.lat7[a] + raw.lat7[b]) / 2e7)
            east = 111412.84 * np.cos(phi) - 93.5 * np.cos(3 * phi) + 0.118 * np.cos(5 * phi)
            north = 111132.92 - 559.82 * np.cos(2 * phi) + 1.175 * np.cos(4 * phi) - 0.0023 * np.cos(6 * phi)
            metres = np.hypot((raw.lon7[a] - raw.lon7[b]) * east, (raw.lat7[a] - raw.lat7[b]) * north) / 1e7
            graph.add_edge(a, b, m=float(metres))

    graph.add_nodes_from(net.node_point.tolist())
    metres_by_point = nx.multi_source_dijkstra_path_length(
        graph, {int(point) for point in source_points}, cutoff=2000, weight="m"
    )
    expected_metres = np.array([metres_by_point.get(int(point), np.inf) for point in net.node_point])
    engine_metres = np.where(nearest.time_ms[0] < UNREACHED, nearest.time_ms[0] / 1000, np.inf)
    reached_by_both = np.isfinite(expected_metres) & np.isfinite(engine_metres)

    assert reached_by_both.sum() > 100
    assert np.abs(expected_metres[reached_by_both] - engine_metres[reached_by_both]).max() <= 0.02

    # What only one of the two reaches lies at the limit.
    reached_by_one = (np.isfinite(expected_metres) != np.isfinite(engine_metres)) & (
        np.minimum(expected_metres, engine_metres) < 1999.9
    )
    assert not reached_by_one.any()
