import numpy as np
import pytest
import shapely

from mulin.engines import reach
from tests.engines.reach.towns import SOUTH, WEST, generate_town


@pytest.mark.parametrize("seed", range(5))
def test_the_foot_is_on_the_nearest_way(seed):
    """Snapping finds each point's foot, which is the nearest spot on any way.

    A segment is the straight line between the points `seg_a` and `seg_b`, whose positions in metres are in `net.xy`.
    An edge is a run of segments between two junctions, and `seg_edge` gives each segment's edge. The foot lies
    `along_mm` into its segment and `offset_mm` from the point. A point beyond `max_m` gets the edge -1.
    """
    net = generate_town(seed)
    rng = np.random.default_rng(seed)
    lon7 = WEST + rng.integers(-4000, 20_000, 80)
    lat7 = SOUTH + rng.integers(-4000, 20_000, 80)
    snapped = reach.snap(net, lon7, lat7, max_m=40)
    is_attached = snapped.edge >= 0

    # Shapely measures the distance of each point to every segment.
    lines = shapely.linestrings(np.stack([net.xy[net.seg_a], net.xy[net.seg_b]], axis=1))
    for number, place in enumerate(net.project(lon7, lat7)):
        metres = shapely.distance(lines, shapely.Point(place)).min()
        assert snapped.offset_mm[number] == pytest.approx(metres * 1000, abs=30)
        assert is_attached[number] == (snapped.offset_mm[number] <= 40_000)

    assert 0 < is_attached.sum() < 80
    segments = snapped.segment[is_attached]
    assert (net.seg_edge[segments] == snapped.edge[is_attached]).all()
    assert (snapped.along_mm[is_attached] <= net.length_mm[segments]).all()


def test_long_segments_are_found_from_their_middle():
    # A segment of 9.6 km is followed by two of 1 m, so the search has several to choose from. The point lies 10 m
    # beside the long one, but kilometres from its ends.
    rows = [{"id": i, "lon7": WEST + x, "lat7": SOUTH} for i, x in enumerate((0, 1_000_000, 1_000_100, 1_000_200))]
    ways = [{"points": [0, 1]}, {"points": [1, 2, 3]}]
    net = reach.build(reach.from_tables(rows, ways))
    snapped = reach.snap(net, [WEST + 400_000], [SOUTH + 900])

    assert snapped.edge[0] >= 0
    assert int(snapped.offset_mm[0]) == pytest.approx(9_977, abs=20)  # 900e-7 degree to the north


def test_a_door_two_kilometres_away_is_reported_and_not_attached():
    net = generate_town(1)
    # Coordinates are in ten-millionths of a degree, here just under a centimetre, so 210,000 are about 2 km.
    snapped = reach.snap(net, [WEST, WEST - 210_000], [SOUTH, SOUTH])
    near, far = 0, 1  # the two doors

    assert snapped.edge[far] == -1
    metres = int(snapped.offset_mm[far]) // 1000
    assert snapped.report() == [(far, f"距最近的道路 {metres:,} 米，未接入路网")]
    assert snapped.offset_mm[far] > 1_900_000

    cost = reach.costs(net, reach.walkers()["old"])
    nearest = reach.nearest(cost, sources={"a": snapped.take([near])}, limit_s=3600)
    only_need = 0  # `seconds` has a row for each door and a column for each need
    out_of_reach = -1
    assert nearest.seconds(snapped)[far, only_need] == out_of_reach


def test_no_points_are_accepted_and_invalid_points_refused():
    net = generate_town(1)

    assert len(reach.snap(net, [], [])) == 0

    with pytest.raises(reach.BadPlace, match="数量不一致"):
        reach.snap(net, [WEST], [])
    with pytest.raises(reach.BadPlace, match="超出有效范围"):
        reach.snap(net, [WEST * 100], [SOUTH])
