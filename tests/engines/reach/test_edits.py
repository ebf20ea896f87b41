import pytest

from mulin.engines import reach
from tests.engines.reach.towns import SOUTH, WEST

OLD = reach.walkers()["old"]
CHAIR = reach.walkers()["wheelchair"]
NO_ROUTE = -1  # the seconds of a walk that is out of reach


def find_segments_with_flag(net, flag):
    """Return, for each segment (a straight piece of a way), whether the way that it belongs to has the flag."""
    way_flags_by_segment = net.raw.flags[net.seg_way]
    return (way_flags_by_segment & flag) > 0


def build_streets(extra=()):
    """Two parallel streets, about 220 m apart, that nothing joins but the `extra` ways."""
    # Offsets are east and north of the corner (WEST, SOUTH), in ten-millionths of a degree. Northwards, one is
    # 11.085 mm, so the streets are 20,000 x 11.085 mm = 221.7 m apart.
    offsets = [(0, 0), (20_000, 0), (40_000, 0), (0, 20_000), (40_000, 20_000), (20_000, 10_000)]
    rows = [{"id": i, "lon7": WEST + x, "lat7": SOUTH + y} for i, (x, y) in enumerate(offsets)]
    return reach.from_tables(rows, [{"points": [0, 1, 2], "name": "长街"}, {"points": [3, 4]}, *extra])


def measure_walk_seconds(raw, edits=(), walker=OLD, minute=None):
    """Return the seconds from a door on the southern street to a shop on the northern one."""
    net = reach.build(raw, edits)
    door = reach.snap(net, [WEST + 1000], [SOUTH])
    shop = reach.snap(net, [WEST + 1000], [SOUTH + 20_000])
    cost = reach.costs(net, walker, minute)
    nearest = reach.nearest(cost, {"shop": shop}, limit_s=3600)
    return int(nearest.seconds(door)[0, 0])


def test_a_drawn_path_joins_both_streets():
    path = reach.Path(((WEST + 1000, SOUTH + 100), (WEST + 1000, SOUTH + 19_900)), name="小桥")

    assert measure_walk_seconds(build_streets()) == NO_ROUTE
    assert measure_walk_seconds(build_streets(), [path]) == pytest.approx(221.7 / 0.8, abs=2)  # metres at 0.8 m/s

    net = reach.build(build_streets(), [path])
    assert net.outcomes[0].applied
    assert "小桥" in net.raw.names

    # Joining the path splits the streets, but leaves them as long as before.
    unedited_net = reach.build(build_streets())
    is_drawn = find_segments_with_flag(net, reach.Way.DRAWN)
    streets_mm = int(net.length_mm[~is_drawn].sum())
    assert streets_mm == pytest.approx(int(unedited_net.length_mm.sum()), abs=4)


def test_a_path_with_one_loose_end_says_so_and_a_far_one_is_left_out():
    # This path starts on the southern street and ends less than halfway to the northern one.
    half_joined_path = reach.Path(((WEST + 1000, SOUTH), (WEST + 1000, SOUTH + 9_000)))
    far_path = reach.Path(((WEST, SOUTH + 500_000), (WEST, SOUTH + 600_000)))  # over 5 km to the north
    single_point_path = reach.Path(((WEST, SOUTH),))
    net = reach.build(build_streets(), [half_joined_path, far_path, single_point_path])

    assert [outcome.applied for outcome in net.outcomes] == [True, False, False]
    assert net.outcomes[0].sentence == "手绘道路仅一端接入路网"
    assert "未接入路网" in net.outcomes[1].sentence
    # The defects are the two edits that were not applied, and that the two streets are still not connected.
    assert len(net.defects()) == 3


def test_a_gate_with_hours_opens_and_closes():
    path = reach.Path(((WEST + 1000, SOUTH), (WEST + 1000, SOUTH + 20_000)))
    gate = reach.Gate((WEST + 1000, SOUTH + 10_000), hours=((6 * 60, 22 * 60),))

    seconds_at_no_given_time = measure_walk_seconds(build_streets(), [path, gate])
    assert seconds_at_no_given_time > 0
    assert measure_walk_seconds(build_streets(), [path, gate], minute=12 * 60) == seconds_at_no_given_time
    assert measure_walk_seconds(build_streets(), [path, gate], minute=23 * 60) == NO_ROUTE

    net = reach.build(build_streets(), [path, gate])
    assert list(reach.gates(net).values()) == [gate.hours]

    with pytest.raises(reach.BadQuestion, match="分钟超出范围"):
        reach.costs(net, OLD, minute=7 * 24 * 60)  # the first minute after the week


def test_gate_far_from_any_way_or_with_reversed_hours_is_not_applied():
    edits = [reach.Gate((WEST, SOUTH + 500_000)), reach.Gate((WEST, SOUTH), hours=((600, 500),))]
    net = reach.build(build_streets(), edits)

    assert [outcome.applied for outcome in net.outcomes] == [False, False]
    assert "未能加入路网" in net.outcomes[0].sentence
    assert "开放时间" in net.outcomes[1].sentence


def test_a_ramp_lets_wheels_over_the_stairs():
    stairs = {"points": [0, 3], "flags": int(reach.Way.STEPS), "name": "台阶"}

    assert measure_walk_seconds(build_streets([stairs]), walker=CHAIR) == NO_ROUTE

    ramp = reach.Ramp((WEST + 100, SOUTH + 10_000))
    assert measure_walk_seconds(build_streets([stairs]), [ramp], walker=CHAIR) > 0
    # Somebody on foot still takes the stairs.
    assert measure_walk_seconds(build_streets([stairs]), [ramp]) == measure_walk_seconds(build_streets([stairs]))

    net_without_stairs = reach.build(build_streets(), [ramp])
    assert not net_without_stairs.outcomes[0].applied


def test_works_close_the_way_for_everybody():
    path = {"points": [0, 3]}
    works = reach.Closed((WEST, SOUTH + 10_000))

    assert measure_walk_seconds(build_streets([path])) > 0
    assert measure_walk_seconds(build_streets([path]), [works]) == NO_ROUTE


def test_a_split_keeps_the_length_that_was_given():
    rows = [{"id": i, "lon7": WEST + 10_000 * i, "lat7": SOUTH} for i in range(2)]
    raw = reach.from_tables(rows, [{"points": [0, 1], "length_mm": 300_000}])
    net = reach.build(raw, [reach.Gate((WEST + 2500, SOUTH))])

    assert net.length_mm.sum() == 300_000
    assert sorted(net.length_mm.tolist()) == [75_000, 225_000]


def build_comb():
    """A street of four blocks, 100 m each, with a side street at each of its three crossings.

    The points are 10,000 apart in both directions, and point 0 is at (WEST, SOUTH). No way uses the points 5 and 9.

        5    6    7    8    9
             |    |    |
        0 -- 1 -- 2 -- 3 -- 4
    """
    rows = [{"id": i, "lon7": WEST + i % 5 * 10_000, "lat7": SOUTH + i // 5 * 10_000} for i in range(10)]
    street = {"points": range(5), "length_mm": 400_000}
    return reach.from_tables(rows, [{"points": [1, 6]}, street, {"points": [2, 7]}, {"points": [3, 8]}])


@pytest.mark.parametrize("block", range(4))
def test_works_close_one_block_of_a_street(block):
    net = reach.build(build_comb(), [reach.Closed((WEST + block * 10_000 + 5000, SOUTH))])
    is_closed = find_segments_with_flag(net, reach.Way.CLOSED)

    assert {*net.seg_a[is_closed], *net.seg_b[is_closed]} == {block, block + 1}
    assert net.length_mm[is_closed].sum() == 100_000
    assert net.length_mm.sum() == reach.build(build_comb()).length_mm.sum()


def test_a_gate_at_the_mouth_of_a_side_street_leaves_the_street_open():
    # The gate is just north of point 2, and the shop at point 0. One door is at point 4, and the other just before 7.
    net = reach.build(build_comb(), [reach.Gate((WEST + 20_000, SOUTH + 30), shut=True)])
    shop = reach.snap(net, [WEST], [SOUTH])
    doors = reach.snap(net, [WEST + 40_000, WEST + 20_000], [SOUTH, SOUTH + 9000])
    nearest = reach.nearest(reach.costs(net, OLD), {"shop": shop}, limit_s=3600)
    seconds_along_street, seconds_behind_gate = nearest.seconds(doors)[:, 0]

    assert seconds_along_street == pytest.approx(500, abs=1)  # 400 m at 0.8 m/s
    assert seconds_behind_gate == NO_ROUTE
