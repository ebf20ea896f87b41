import itertools

import numpy as np
import pytest

from mulin.engines import reach
from tests.engines.reach.towns import SOUTH, WEST, generate_town


def build_single_way(*points, **way):
    """Build one way through the points, each (east, north) of the town's corner in units of 1e-7 degree."""
    rows = [{"id": i, "lon7": WEST + x, "lat7": SOUTH + y} for i, (x, y) in enumerate(points)]
    return reach.from_tables(rows, [{"points": list(range(len(points))), **way}])


def test_length_is_kept_by_contraction():
    """Contraction joins each run of straight segments between two junctions into one edge.

    `length_mm` has the length of each segment and `edge_mm` that of each edge. `u` and `v` are the junctions at the
    ends of each edge, and `component` says to which connected part of the network each junction belongs.
    """
    for seed in range(5):
        net = generate_town(seed)
        assert net.edge_mm.sum() == net.length_mm.sum()
        assert (net.component[net.u] == net.component[net.v]).all()


def test_lengths_match_the_wgs84_ellipsoid():
    """The expected lengths were computed elsewhere, for 0.01 degree at 30 N."""
    net = reach.build(build_single_way((0, 0), (100_000, 0)))
    assert net.edge_mm[0] == pytest.approx(964_862, abs=3)

    net = reach.build(build_single_way((0, 0), (0, 100_000)))
    assert net.edge_mm[0] == pytest.approx(1_108_525, abs=60)


def test_a_given_length_is_believed():
    net = reach.build(build_single_way((0, 0), (1000, 0), (3000, 0), length_mm=90_001))
    assert net.edge_mm.tolist() == [90_001]
    assert sorted(net.length_mm.tolist()) == [30_001, 60_000]  # shared 1:2, as the two segments are drawn


def test_stairs_stay_an_edge_of_their_own():
    rows = [{"id": i, "lon7": WEST + 1000 * i, "lat7": SOUTH} for i in range(4)]
    ways = [{"points": [0, 1]}, {"points": [1, 2], "flags": int(reach.Way.STEPS)}, {"points": [2, 3]}]
    net = reach.build(reach.from_tables(rows, ways))

    assert len(net.u) == 3


def test_disconnected_parts_are_reported():
    rows = [{"id": i, "lon7": WEST + 1000 * i, "lat7": SOUTH} for i in range(5)]
    net = reach.build(reach.from_tables(rows, [{"points": [0, 1]}, {"points": [1, 2]}, {"points": [3, 4]}]))

    # Point 1 only continues the street from 0 to 2, so it is no junction. That leaves four, of which two are cut off.
    assert net.defects() == ["有 1 片道路未与主路网连通，共 2 个路口（全部 4 个）"]
    assert net.component.max() == 1

    snapped = reach.snap(net, [WEST + 3500], [SOUTH + 100])  # beside the cut-off way from point 3 to point 4
    assert snapped.island.tolist() == [True]
    assert snapped.report() == [(0, "所在道路未与主路网连通")]


def test_footpath_share_gives_footpath_and_total_metres():
    rows = [{"id": i, "lon7": WEST + 10_000 * i, "lat7": SOUTH} for i in range(3)]
    ways = [{"points": [0, 1], "flags": int(reach.Way.FOOTPATH)}, {"points": [1, 2]}]
    net = reach.build(reach.from_tables(rows, ways))

    footpath_m, total_m = net.footpath_share()

    assert (footpath_m, total_m) == (96, 192)  # each way is 0.001 degree long


def test_inconsistent_tables_are_refused():
    point = {"id": 1, "lon7": WEST, "lat7": SOUTH}
    with pytest.raises(reach.BadTable, match="编号 1 重复"):
        reach.from_tables([point, point], [])

    with pytest.raises(reach.BadTable, match="不存在的节点 7"):
        reach.from_tables([point], [{"points": [1, 7]}])

    with pytest.raises(reach.BadTable, match="至少需要 2 个"):
        reach.from_tables([point], [{"points": [1]}])

    with pytest.raises(reach.BadTable, match="超出有效范围"):
        reach.from_tables([{"id": 1, "lon7": WEST * 10, "lat7": SOUTH}], [])

    with pytest.raises(reach.BadTable, match="负数"):
        reach.from_tables([point, point | {"id": 2}], [{"points": [1, 2], "length_mm": -1}])

    with pytest.raises(reach.NoWays, match="表中没有道路"):
        reach.from_tables([point], [])

    with pytest.raises(reach.NoWays, match="没有可通行的路段"):
        reach.build(reach.from_tables([point], [{"points": [1, 1]}]))


def test_slots_are_sorted_and_hold_every_pair_once():
    """`topology` is a sparse matrix of the junctions, with one entry (a slot) for each neighbour of a junction.

    `indices` lists the neighbours of all junctions, one junction after another, and `indptr` says where each begins.
    """
    topology = generate_town(8, size=8).topology
    for junction, (start, end) in enumerate(itertools.pairwise(topology.indptr)):
        neighbours = topology.indices[start:end]
        assert (np.diff(neighbours) > 0).all()
        assert junction not in neighbours
