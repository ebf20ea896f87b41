"""Walls and water between a door and its nearest way.

`reach.snap` takes longitudes and latitudes and attaches each point to a way. In its result, `edge` and `segment` are
negative for a point that is not attached, and `offset_mm` is the distance from the point to its way.
"""

import numpy as np
import pytest
import shapely

from mulin.engines import reach
from mulin.engines.reach import Way
from tests.engines.reach.towns import SOUTH, WEST, generate_town

OLD = reach.walkers()["old"]


def build_ground(*, lane=True, kind=Way.WALL, edits=()):
    """A street, 20 m north of it a wall or a bank, and 60 m behind that a lane that reaches the street in the east."""
    # Points are east and north of the corner (WEST, SOUTH), in ten-millionths of a degree. Northwards, one is 11.08 mm.
    street_ends = [(0, 0), (10_000, 0)]  # points 0 and 1
    lane_ends = [(0, 7200), (10_000, 7200)]  # points 2 and 3
    barrier_ends = [(-2000, 1800), (9000, 1800)]  # points 4 and 5
    points = [*street_ends, *lane_ends, *barrier_ends]
    rows = [
        {"id": point_id, "lon7": WEST + east, "lat7": SOUTH + north} for point_id, (east, north) in enumerate(points)
    ]
    ways = [{"points": [0, 1], "name": "大街"}, {"points": [4, 5], "flags": int(kind)}]
    if lane:
        ways.append({"points": [2, 3, 1], "name": "里弄"})
    return reach.build(reach.from_tables(rows, ways), edits)


def list_way_names(net, snapped):
    """Name the way that each point is attached to; None stands for a point that is not attached."""
    names = []
    for segment in snapped.segment:
        if segment < 0:
            names.append(None)
        else:
            way = net.seg_way[segment]  # the way of which this straight piece is a part
            name_index = int(net.raw.name[way])  # `name` holds, for each way, a position in the tuple `names`
            names.append(net.raw.names[name_index])
    return names


def test_a_door_behind_a_wall_takes_the_lane_on_its_side():
    net = build_ground()
    # The wall runs at SOUTH + 1800: one door is just behind it, one before it, and one far behind it.
    doors = reach.snap(net, [WEST + 3000] * 3, [SOUTH + 2200, SOUTH + 1500, SOUTH + 5000])

    assert list_way_names(net, doors) == ["里弄", "大街", "里弄"]
    assert doors.report() == []
    # From the first door to the lane it is 7200 - 2200 = 5000 units, at 11.08 mm each.
    assert int(doors.offset_mm[0]) == pytest.approx(55_400, abs=200)

    shop = {"药店": reach.snap(net, [WEST + 3000], [SOUTH])}
    nearest = reach.nearest(reach.costs(net, OLD), shop, limit_s=3600)
    seconds_to_shop = nearest.seconds(doors)[:, 0]  # the shop is the only column
    seconds_behind_wall, seconds_before_wall, _seconds_far_behind = seconds_to_shop
    assert seconds_behind_wall > 10 * seconds_before_wall


@pytest.mark.parametrize(
    ("kind", "attached", "words"),
    [(Way.WALL, True, "之间有围墙"), (Way.WATER, False, "中间有水域阻隔，未接入路网")],
    ids=["wall", "water"],
)
def test_without_a_lane_a_wall_is_reported_and_water_is_not_crossed(kind, attached, words):
    net = build_ground(lane=False, kind=kind)
    door = reach.snap(net, [WEST + 3000], [SOUTH + 2200])

    is_attached = door.edge[0] >= 0
    assert is_attached == attached
    assert door.across.tolist() == [True]  # a barrier lies between the door and the way

    _door_index, message = door.report()[0]
    assert words in message


def test_door_on_the_bank_is_not_cut_off_by_the_water():
    net = build_ground(kind=Way.WATER)
    door_on_the_bank = reach.snap(net, [WEST + 3000], [SOUTH + 1800])

    assert list_way_names(net, door_on_the_bank) == ["大街"]


def test_path_along_the_bank_serves_doors_on_both_sides():
    towpath_points = [(WEST, SOUTH), (WEST, SOUTH + 1800), (WEST + 8000, SOUTH + 1800), (WEST + 8000, SOUTH)]
    towpath = reach.Path(tuple(towpath_points), name="纤道")
    net = build_ground(kind=Way.WATER, edits=[towpath])
    doors_on_both_sides = reach.snap(net, [WEST + 3000] * 2, [SOUTH + 2200, SOUTH + 1500])

    assert list_way_names(net, doors_on_both_sides) == ["纤道", "纤道"]


def test_a_wall_drawn_by_hand_counts_and_is_not_walked_on():
    wall = reach.Path(((WEST - 2000, SOUTH + 900), (WEST + 9000, SOUTH + 900)), flags=int(Way.WALL))
    net = build_ground(lane=False, edits=[wall])

    assert net.outcomes[0].applied
    assert len(net.u) == 1  # the street is the only edge

    door_behind_wall = reach.snap(net, [WEST + 3000], [SOUTH + 1000])
    assert door_behind_wall.across[0]


def find_allowed_links(link_metres, crossed, is_water):
    """Return which links a point may take, and whether it has ways within 60 metres but all lie behind barriers.

    A link is the shortest line from the point to one segment. `crossed` has a row for each link and a column for each
    barrier. A wall is crossed only if no link avoids every barrier; water never is. So a point behind a wall is still
    attached, and a point behind water is not.
    """
    is_near = link_metres <= 60
    crosses_barrier = crossed.any(axis=1)
    avoids_barriers = is_near & ~crosses_barrier
    if avoids_barriers.any():
        return avoids_barriers, False

    crosses_water = crossed[:, is_water].any(axis=1)
    avoids_water = is_near & ~crosses_water
    return avoids_water, is_near.any()


@pytest.mark.parametrize("seed", range(6))
def test_on_random_ground_each_point_takes_the_nearest_way_on_its_side(seed):
    rng = np.random.default_rng(seed)
    # Twelve barriers and sixty points.
    barrier_ends = rng.integers(-2000, 17_000, (12, 2, 2)) + np.array([WEST, SOUTH])  # (barrier, end, lon7 and lat7)
    kinds = [int(rng.choice([Way.WALL, Way.WATER])) for _ in barrier_ends]
    barriers = [
        reach.Path((tuple(start), tuple(end)), flags=kind)
        for (start, end), kind in zip(barrier_ends.tolist(), kinds, strict=True)
    ]
    net = reach.build(generate_town(seed, hills=False, walls=False).raw, barriers)
    lon7 = WEST + rng.integers(0, 15_000, 60)
    lat7 = SOUTH + rng.integers(0, 15_000, 60)

    snapped = reach.snap(net, lon7, lat7, max_m=60)

    # Shapely finds the answer anew: the shortest line from the point to every segment, and the barriers it crosses.
    # A segment is a straight piece of a way, from the point `seg_a` to the point `seg_b`. `net.xy` holds the network's
    # points in metres, and `net.project` converts other longitudes and latitudes to the same metres.
    segment_ends = np.stack([net.xy[net.seg_a], net.xy[net.seg_b]], axis=1)  # (segment, end, x and y)
    segment_lines = shapely.linestrings(segment_ends)
    projected_barrier_ends = [net.project(lon7=ends[:, 0], lat7=ends[:, 1]) for ends in barrier_ends]
    barrier_lines = shapely.linestrings(np.array(projected_barrier_ends))
    is_water = np.array(kinds) == Way.WATER
    for number, place in enumerate(net.project(lon7, lat7)):
        links = shapely.shortest_line(shapely.Point(place), segment_lines)
        link_metres = shapely.length(links)
        crossed = shapely.crosses(links[:, None], barrier_lines[None, :])  # every link against every barrier
        allowed, is_behind_barrier = find_allowed_links(link_metres, crossed, is_water)

        is_attached = snapped.edge[number] >= 0
        assert is_attached == allowed.any()
        assert snapped.across[number] == is_behind_barrier
        if allowed.any():
            assert snapped.offset_mm[number] == pytest.approx(link_metres[allowed].min() * 1000, abs=30)
