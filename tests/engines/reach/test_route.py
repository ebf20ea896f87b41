"""Routes from a door to its nearest facility: their pieces, their sentence, and what is in the way.

Coordinates count from the corner (WEST, SOUTH) in ten-millionths of a degree, roughly centimetres. "a" names a need.
"""

import itertools
import math

import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.nearest import compute_home_to_facility_times
from mulin.engines.reach.route import sum_walking_ms, trace_route_segments
from mulin.engines.reach.snap import compute_times_to_edge_ends
from mulin.engines.reach.ways import Spot, Way
from tests.engines.reach.towns import SOUTH, WEST, generate_town, scatter_points

WALKERS = reach.walkers()
PATH = Way.FOOTPATH
STAIRS = Way.FOOTPATH | Way.STEPS
ONLY_NEED = 0  # the index of the need in a search for just one


def find_end_point(net, segment, along_mm):
    """Return the point of the network at this position, or None if the position is not at an end of its segment."""
    if along_mm == 0:
        return int(net.seg_a[segment])
    if along_mm == net.length_mm[segment]:
        return int(net.seg_b[segment])
    return None


def assert_connected_and_open(cost, pieces):
    """Each piece begins where the one before it ended, and the route passes no shut point.

    A piece is (segment, from_mm, to_mm): a stretch along one straight segment of a way.
    """
    # `cost.shut` marks the junctions that the walker cannot pass, and `node_point` gives the point of each junction.
    shut_points = set(cost.net.node_point[np.flatnonzero(cost.shut)].tolist())
    for (segment, _from_mm, to_mm), (next_segment, next_from_mm, _next_to_mm) in itertools.pairwise(pieces):
        end = find_end_point(cost.net, segment, to_mm)
        next_start = find_end_point(cost.net, next_segment, next_from_mm)
        # A way that `reach.link` has added may join two segments in their middles, where there is no point to compare.
        if end is not None and next_start is not None:
            assert end == next_start
        assert end not in shut_points


def assert_route_agrees_with_search(nearest, door, goal, time_ms, first_junction):
    """The route from `door` to `goal`, traced and explained, takes the `time_ms` that the search found."""
    cost = nearest.cost
    pieces = trace_route_segments(nearest, ONLY_NEED, door, goal, first_junction)
    # An offset is the walk between a point and its nearest way.
    door_offset_ms = compute_times_to_edge_ends(cost, door).offset_ms[0]
    goal_offset_ms = compute_times_to_edge_ends(cost, goal).offset_ms[0]

    assert sum_walking_ms(cost, pieces) + (door_offset_ms + goal_offset_ms) == time_ms
    assert_connected_and_open(cost, pieces)

    route = reach.explain(nearest, door, "a")
    assert route.seconds == math.ceil(int(time_ms) / 1000)
    assert route.points[0] == (int(door.lon7[0]), int(door.lat7[0]))
    assert route.points[-1] == (int(goal.lon7[0]), int(goal.lat7[0]))

    summed_metres = sum(leg.metres for leg in route.legs) + route.off_m
    rounding_metres = len(route.legs) + 2  # every figure is in whole metres
    assert abs(summed_metres - route.metres) <= rounding_metres


@pytest.mark.parametrize("seed", range(20))
def test_traced_route_is_connected_and_takes_the_computed_time(seed):
    # The four walkers take turns. In every other town, `reach.link` adds a trial way between two random places.
    net = generate_town(seed)
    cost = reach.costs(net, list(WALKERS.values())[seed % 4])
    if seed % 2:
        ends = scatter_points(net, seed + 1, count=2)
        cost = reach.link(cost, ends.take([0]), ends.take([1]))

    doors = scatter_points(net, seed, count=15)
    goals = scatter_points(net, seed + 5, count=3)
    nearest = reach.nearest(cost, {"a": goals}, limit_s=2400)
    # For each door: the time to its nearest goal, that goal's index, and the first junction on the way there (-1 if
    # the walk passes none). The route is traced from that junction.
    times_to_edge_ends = compute_times_to_edge_ends(cost, doors)
    times, goal_indexes, first_junctions = compute_home_to_facility_times(nearest, ONLY_NEED, doors, times_to_edge_ends)

    doors_in_reach = np.flatnonzero(goal_indexes >= 0).tolist()  # the others have -1
    assert doors_in_reach

    for door_index in doors_in_reach:
        assert_route_agrees_with_search(
            nearest,
            door=doors.take([door_index]),
            goal=goals.take([goal_indexes[door_index]]),
            time_ms=times[door_index],
            first_junction=int(first_junctions[door_index]),
        )


def build_street(spots=None, flags=(PATH, STAIRS, PATH)):
    """A straight street of three ways, each 96 m long, with these `flags`.

    `spots` says what stands at its points, 0 to 3 from the west.
    """
    spots = spots or {}
    rows = [{"id": i, "lon7": WEST + 10_000 * i, "lat7": SOUTH, "spot": int(spots.get(i, 0))} for i in range(4)]
    ways = [{"points": [i, i + 1], "flags": int(flag), "name": f"{i}街"} for i, flag in enumerate(flags)]
    return reach.build(reach.from_tables(rows, ways))


def explain_route(net, walker, limit=1200, **names):
    """Explain the walk from the west end of the street to a clinic at its east end, within `limit` seconds."""
    door = reach.snap(net, [WEST], [SOUTH])
    clinic = reach.snap(net, [WEST + 30_000], [SOUTH])
    nearest = reach.nearest(reach.costs(net, WALKERS[walker]), {"clinic": clinic}, limit)
    return reach.explain(nearest, door, "clinic", **names)


def test_route_is_summarised_in_one_sentence():
    net = build_street({1: Spot.SIGNALS}, flags=(PATH, PATH, STAIRS))
    route = explain_route(net, "old", name="诊所", facility_name="东村诊所")

    # The "old" walker takes 241 s for 193 m on the flat at 0.8 m/s, 302 s for the stairs at 3.125 s a metre, and waits
    # 20 s at the lights. That makes 563 s.
    assert route.sentence == "到东村诊所（诊所）步行约 10 分钟，289 米，其中台阶 96 米，过街 1 次。"
    assert (route.seconds, route.metres, route.stairs_m, route.crossings) == (563, 289, 96, 1)
    assert [(leg.name, leg.kind, leg.turn) for leg in route.legs] == [
        ("0街", "path", ""),
        ("1街", "path", "直行"),
        ("2街", "steps", "直行"),
    ]


def test_legs_name_their_turns():
    offsets = [(0, 0), (10_000, 0), (10_000, 10_000), (20_000, 10_000)]  # east, then north, then east again
    rows = [{"id": i, "lon7": WEST + x, "lat7": SOUTH + y} for i, (x, y) in enumerate(offsets)]
    ways = [{"points": [i, i + 1], "name": f"{i}街"} for i in range(3)]
    net = reach.build(reach.from_tables(rows, ways))
    door = reach.snap(net, [WEST], [SOUTH])
    shop = reach.snap(net, [WEST + 20_000], [SOUTH + 10_000])
    nearest = reach.nearest(reach.costs(net, WALKERS["adult"]), {"a": shop})
    route = reach.explain(nearest, door, "a")

    assert [leg.turn for leg in route.legs] == ["", "左转", "右转"]


@pytest.mark.parametrize(
    ("net", "walker", "kind", "words"),
    [
        (build_street(), "wheelchair", "steps", "有台阶，没有坡道"),
        (build_street({1: Spot.KERB}, flags=(PATH, PATH, PATH)), "wheelchair", "kerb", "路缘石"),
        (build_street({2: Spot.NARROW}, flags=(PATH, PATH, PATH)), "wheelchair", "barrier", "栏杆"),
        (build_street({2: Spot.SHUT}, flags=(PATH, PATH, PATH)), "adult", "barrier", "栏杆"),
        (build_street(flags=(0, int(Way.NO_WHEELS), 0)), "wheelchair", "unfit", "轮椅"),
        (build_street(flags=(0, 0, int(Way.CLOSED))), "adult", "works", "封闭"),
    ],
    ids=["stairs", "kerb", "narrow_barrier", "shut_barrier", "way_unfit_for_wheels", "road_works"],
)
def test_what_is_in_the_way_is_named(net, walker, kind, words):
    route = explain_route(net, walker)
    assert route.facility == -1  # none is reached
    assert route.obstacle.kind == kind
    assert words in route.sentence
    assert WEST <= route.obstacle.lon7 <= WEST + 30_000


def test_a_slope_too_steep_for_a_wheelchair_is_named():
    # A rise of 10 m in every 96 m is more than one in twelve.
    rows = [{"id": i, "lon7": WEST + 10_000 * i, "lat7": SOUTH, "height_cm": 1000 * i} for i in range(4)]
    net = reach.build(reach.from_tables(rows, [{"points": [0, 1, 2, 3]}]))

    route = explain_route(net, "wheelchair")

    assert (route.obstacle.kind, route.obstacle.sentence) == ("steep", "有一段坡太陡")


def test_a_what_if_closure_is_named_as_works():
    net = build_street(flags=(PATH, PATH, PATH))
    cost = reach.closed(reach.costs(net, WALKERS["wheelchair"]), edges=[0])
    door = reach.snap(net, [WEST], [SOUTH])
    shop = reach.snap(net, [WEST + 30_000], [SOUTH])

    route = reach.explain(reach.nearest(cost, {"a": shop}), door, "a")

    assert route.obstacle.kind == "works"


def test_distance_is_not_blamed_on_an_obstacle():
    route = explain_route(build_street(), "wheelchair", limit=60)

    assert route.obstacle is None
    assert route.sentence == "1 分钟内走不到clinic。"


def test_a_need_without_facilities_and_a_door_off_the_network_are_named():
    net = build_street(flags=(PATH, PATH, PATH))
    cost = reach.costs(net, WALKERS["adult"])
    without_facilities = reach.nearest(cost, {"a": scatter_points(net, seed=1, count=0)})

    door = reach.snap(net, [WEST], [SOUTH])
    assert reach.explain(without_facilities, door, "a").sentence == "还没有登记a。"

    far_door = reach.snap(net, [WEST], [SOUTH + 200_000])
    assert "暂时无法估算" in reach.explain(without_facilities, far_door, "a").sentence


def test_a_gate_that_is_closed_now_is_named():
    gate = reach.Gate((WEST + 15_000, SOUTH), hours=((0, 60),))  # open in the week's first 60 minutes only
    net = reach.build(build_street(flags=(PATH, PATH, PATH)).raw, [gate])
    door = reach.snap(net, [WEST], [SOUTH])
    shop = reach.snap(net, [WEST + 30_000], [SOUTH])
    nearest = reach.nearest(reach.costs(net, WALKERS["old"], minute=100), {"a": shop})
    route = reach.explain(nearest, door, "a")

    assert route.obstacle.kind == "gate"
    # Without a `limit_s`, `reach.nearest` searches for 600 seconds.
    assert route.sentence == "10 分钟内走不到a：路上有一处出入口此时关闭。"
