"""Walls and water between a door and its nearest way."""

import numpy as np
import pytest
import shapely

from mulin.engines import reach
from mulin.engines.reach import Way
from tests.engines.reach.towns import SOUTH, WEST, generate_town

OLD = reach.walkers()["old"]


def build_ground(*, lane=True, kind=Way.WALL, edits=()):
    """A street, 20 m north of it a wall or a bank, and 60 m behind that a lane that reaches the street in the east."""
    points = [(0, 0), (10_000, 0), (0, 7200), (10_000, 7200), (-2000, 1800), (9000, 1800)]
    rows = [
        {"id": point_id, "lon7": WEST + east, "lat7": SOUTH + north} for point_id, (east, north) in enumerate(points)
    ]
    ways = [{"points": [0, 1], "name": "大街"}, {"points": [4, 5], "flags": int(kind)}]
    if lane:
        ways.append({"points": [2, 3, 1], "name": "里弄"})
    return reach.build(reach.from_tables(rows, ways), edits)


def list_way_names(net, snapped):
    return [
        net.raw.names[int(net.raw.name[net.seg_way[segment]])] if segment >= 0 else None for segment in snapped.segment
    ]


def test_a_door_behind_a_wall_takes_the_lane_on_its_side():
    net = build_ground()
    doors = reach.snap(net, [WEST + 3000] * 3, [SOUTH + 2200, SOUTH + 1500, SOUTH + 5000])

    assert list_way_names(net, doors) == ["里弄", "大街", "里弄"]
    assert doors.report() == []
    assert int(doors.offset_mm[0]) == pytest.approx(55_400, abs=200)

    shop = {"药店": reach.snap(net, [WEST + 3000], [SOUTH])}
    seconds = reach.nearest(reach.costs(net, OLD), shop, 3600).seconds(doors)[:, 0]
    assert seconds[0] > 10 * seconds[1]


def test_without_a_lane_a_wall_is_reported_and_water_is_not_crossed():
    for kind, attached, words in ((Way.WALL, True, "隔着一道墙"), (Way.WATER, False, "中间隔着水，没有接上路网")):
        net = build_ground(lane=False, kind=kind)
        door = reach.snap(net, [WEST + 3000], [SOUTH + 2200])
        assert (door.edge[0] >= 0) == attached
        assert door.across.tolist() == [True]
        assert words in door.report()[0][1]


def test_a_door_in_the_wall_and_a_path_along_it_are_not_stopped():
    net = build_ground(kind=Way.WATER)

    assert list_way_names(net, reach.snap(net, [WEST + 3000], [SOUTH + 1800])) == ["大街"]

    towpath_points = [(WEST, SOUTH), (WEST, SOUTH + 1800), (WEST + 8000, SOUTH + 1800), (WEST + 8000, SOUTH)]
    towpath = reach.Path(tuple(towpath_points), name="纤道")
    net = build_ground(kind=Way.WATER, edits=[towpath])
    assert list_way_names(net, reach.snap(net, [WEST + 3000] * 2, [SOUTH + 2200, SOUTH + 1500])) == ["纤道", "纤道"]


def test_a_wall_drawn_by_hand_counts_and_is_not_walked_on():
    wall = reach.Path(((WEST - 2000, SOUTH + 900), (WEST + 9000, SOUTH + 900)), int(Way.WALL))
    net = build_ground(lane=False, edits=[wall])

    assert net.outcomes[0].applied
    assert len(net.u) == 1
    assert reach.snap(net, [WEST + 3000], [SOUTH + 1000]).across[0]


@pytest.mark.parametrize("seed", range(6))
def test_on_random_ground_each_point_takes_the_nearest_way_on_its_side(seed):
    rng = np.random.default_rng(seed)
    barrier_ends = rng.integers(-2000, 17_000, (12, 2, 2)) + np.array([WEST, SOUTH])
    kinds = [int(rng.choice([Way.WALL, Way.WATER])) for _ in barrier_ends]
    walls = [reach.Path(tuple(map(tuple, line.tolist())), kind) for line, kind in zip(barrier_ends, kinds, strict=True)]
    net = reach.build(generate_town(seed, hills=False, walls=False).raw, walls)
    points = WEST + rng.integers(0, 15_000, 60), SOUTH + rng.integers(0, 15_000, 60)
    snapped = reach.snap(net, *points, max_m=60)
    ways = shapely.linestrings(np.stack([net.xy[net.seg_a], net.xy[net.seg_b]], axis=1))
    barrier_lines = shapely.linestrings(np.array([net.project(line[:, 0], line[:, 1]) for line in barrier_ends]))
    for number, place in enumerate(net.project(*points)):
        links = shapely.shortest_line(shapely.Point(place), ways)
        crossed = shapely.crosses(links[:, None], barrier_lines[None, :])
        is_near = shapely.length(links) <= 60
        avoids_water = is_near & ~crossed[:, np.array(kinds) == Way.WATER].any(axis=1)
        avoids_barriers = is_near & ~crossed.any(axis=1)
        allowed = avoids_barriers if avoids_barriers.any() else avoids_water

        assert (snapped.edge[number] >= 0) == allowed.any()
        assert snapped.across[number] == (is_near.any() and not avoids_barriers.any())
        if allowed.any():
            assert snapped.offset_mm[number] == pytest.approx(shapely.length(links)[allowed].min() * 1000, abs=30)
