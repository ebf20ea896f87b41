import itertools

import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.nearest import compute_home_to_facility_times
from mulin.engines.reach.route import sum_walking_ms, trace_route_segments
from mulin.engines.reach.snap import compute_times_to_edge_ends
from mulin.engines.reach.ways import Spot, Way
from tests.engines.reach.towns import SOUTH, WEST, generate_town, scatter_points

WALKERS = reach.walkers()


@pytest.mark.parametrize("seed", range(20))
def test_traced_route_is_connected_and_takes_the_computed_time(seed):
    net = generate_town(seed)
    cost = reach.costs(net, list(WALKERS.values())[seed % 4])
    if seed % 2:
        ends = scatter_points(net, seed + 1, 2)
        cost = reach.link(cost, ends.take([0]), ends.take([1]))

    doors = scatter_points(net, seed, 15)
    points = scatter_points(net, seed + 5, 3)
    nearest = reach.nearest(cost, {"a": points}, 2400)
    times, facilities, first_nodes = compute_home_to_facility_times(
        nearest, 0, doors, compute_times_to_edge_ends(cost, doors)
    )

    route_count = 0
    for door_index in range(len(doors)):
        if facilities[door_index] < 0:
            continue

        door = doors.take([door_index])
        goal = points.take([facilities[door_index]])
        pieces = trace_route_segments(nearest, 0, door, goal, int(first_nodes[door_index]))
        door_offset = compute_times_to_edge_ends(cost, door).offset_ms[0]
        goal_offset = compute_times_to_edge_ends(cost, goal).offset_ms[0]
        offsets = door_offset + goal_offset

        assert sum_walking_ms(cost, pieces) + offsets == times[door_index]

        shut_points = set(cost.net.node_point[np.flatnonzero(cost.shut)].tolist())
        ends = []
        for seg, begin, end in pieces:
            length = int(cost.net.length_mm[seg])
            # `0` comes last, so that it wins for a segment without length.
            points_by_mm = {length: int(cost.net.seg_b[seg]), 0: int(cost.net.seg_a[seg])}
            ends.append([points_by_mm.get(mm, (seg, mm)) for mm in (begin, end)])
        for (_, left), (right, _) in itertools.pairwise(ends):
            assert left == right or not isinstance(left, int) or not isinstance(right, int)
            assert left not in shut_points

        route = reach.explain(nearest, door, "a")
        assert route.seconds == -(-int(times[door_index]) // 1000)
        assert route.points[0] == (int(door.lon7[0]), int(door.lat7[0]))
        assert route.points[-1] == (int(goal.lon7[0]), int(goal.lat7[0]))
        assert abs(sum(leg.metres for leg in route.legs) + route.off_m - route.metres) <= len(route.legs) + 2

        route_count += 1

    assert route_count == (facilities >= 0).sum() > 0


def build_street(spots=None, flags=(8, 9, 8)):
    rows = [{"id": i, "lon7": WEST + 10_000 * i, "lat7": SOUTH, "spot": int((spots or {}).get(i, 0))} for i in range(4)]
    ways = [{"points": [i, i + 1], "flags": int(flag), "name": f"{i}街"} for i, flag in enumerate(flags)]
    return reach.build(reach.from_tables(rows, ways))


def explain_route(net, walker, limit=1200, **names):
    door, shop = (reach.snap(net, [WEST + east], [SOUTH]) for east in (0, 30_000))
    nearest = reach.nearest(reach.costs(net, WALKERS[walker]), {"clinic": shop}, limit)
    return reach.explain(nearest, door, "clinic", **names)


def test_route_is_summarised_in_one_sentence():
    route = explain_route(build_street({1: Spot.SIGNALS}, (8, 8, 9)), "old", name="诊所", facility_name="东村诊所")

    # 193 m on the flat, 96 m of stairs, one light: 241 + 302 + 20 seconds
    assert route.sentence == "到东村诊所（诊所）步行约 10 分钟，289 米，其中台阶 96 米，过街 1 次。"
    assert (route.seconds, route.metres, route.stairs_m, route.crossings) == (563, 289, 96, 1)
    assert [(leg.name, leg.kind, leg.turn) for leg in route.legs] == [
        ("0街", "path", ""),
        ("1街", "path", "直行"),
        ("2街", "steps", "直行"),
    ]


def test_legs_name_their_turns():
    offsets = [(0, 0), (10_000, 0), (10_000, 10_000), (20_000, 10_000)]
    rows = [{"id": i, "lon7": WEST + x, "lat7": SOUTH + y} for i, (x, y) in enumerate(offsets)]
    ways = [{"points": [i, i + 1], "name": f"{i}街"} for i in range(3)]
    net = reach.build(reach.from_tables(rows, ways))
    door = reach.snap(net, [WEST], [SOUTH])
    shop = reach.snap(net, [WEST + 20_000], [SOUTH + 10_000])
    route = reach.explain(reach.nearest(reach.costs(net, WALKERS["adult"]), {"a": shop}), door, "a")

    assert [leg.turn for leg in route.legs] == ["", "左转", "右转"]


@pytest.mark.parametrize(
    ("net", "walker", "kind", "words"),
    [
        (build_street(), "wheelchair", "steps", "有台阶，没有坡道"),
        (build_street({1: Spot.KERB}, (8, 8, 8)), "wheelchair", "kerb", "路缘石"),
        (build_street({2: Spot.NARROW}, (8, 8, 8)), "wheelchair", "barrier", "栏杆"),
        (build_street({2: Spot.SHUT}, (8, 8, 8)), "adult", "barrier", "栏杆"),
        (build_street(flags=(0, int(Way.NO_WHEELS), 0)), "wheelchair", "unfit", "轮椅"),
        (build_street(flags=(0, 0, int(Way.CLOSED))), "adult", "works", "封闭"),
    ],
)
def test_what_is_in_the_way_is_named(net, walker, kind, words):
    route = explain_route(net, walker)
    assert route.facility == -1
    assert route.obstacle.kind == kind
    assert words in route.sentence
    assert WEST <= route.obstacle.lon7 <= WEST + 30_000


def test_distance_is_not_blamed_on_an_obstacle():
    route = explain_route(build_street(), "wheelchair", limit=60)

    assert route.obstacle is None
    assert route.sentence == "1 分钟内走不到clinic。"

    net = build_street(flags=(8, 8, 8))
    cost = reach.costs(net, WALKERS["adult"])
    without_facilities = reach.nearest(cost, {"a": scatter_points(net, 1, 0)})
    assert reach.explain(without_facilities, reach.snap(net, [WEST], [SOUTH]), "a").sentence == "还没有登记a。"

    far_door = reach.snap(net, [WEST], [SOUTH + 200_000])
    assert "没有接上路网" in reach.explain(without_facilities, far_door, "a").sentence


def test_a_gate_that_is_closed_now_is_named():
    net = reach.build(build_street(flags=(8, 8, 8)).raw, [reach.Gate((WEST + 15_000, SOUTH), hours=((0, 60),))])
    door, shop = (reach.snap(net, [WEST + east], [SOUTH]) for east in (0, 30_000))
    nearest = reach.nearest(reach.costs(net, WALKERS["old"], minute=100), {"a": shop})
    route = reach.explain(nearest, door, "a")

    assert route.obstacle.kind == "gate"
    assert route.sentence == "10 分钟内走不到a：路上有一处出入口此时关闭。"
