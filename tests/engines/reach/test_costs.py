import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.costs import BLOCKED, UNREACHED
from mulin.engines.reach.ways import Spot, Way
from tests.engines.reach.towns import SOUTH, WEST, generate_town

WALKERS = reach.walkers()


def build_way(flags=0, rise_cm=None, spots=(0, 0)):
    """A way of about 100 m, split in the middle."""
    rows = []
    for index in range(3):
        row = {"id": index, "lon7": WEST, "lat7": SOUTH + 4511 * index, "spot": spots[0] if index == 1 else 0}
        if rise_cm is not None:
            row["height_cm"] = rise_cm * index // 2
        rows.append(row)

    return reach.build(reach.from_tables(rows, [{"points": [0, 1, 2], "flags": int(flags), "length_mm": 100_000}]))


def sum_times(net, walker):
    """Return the milliseconds that the walker needs for the whole way, ahead and back."""
    cost = reach.costs(net, WALKERS[walker])
    return int(cost.ahead.sum()), int(cost.back.sum())


def test_surface_and_stairs_set_each_walkers_time():
    assert sum_times(build_way(), "adult") == (76_924, 76_924)
    assert sum_times(build_way(Way.ROUGH), "old") == (150_000, 150_000)
    assert sum_times(build_way(Way.STEPS), "old") == (312_500, 312_500)
    assert sum_times(build_way(Way.STEPS), "wheelchair")[0] >= BLOCKED
    assert sum_times(build_way(Way.STEPS | Way.RAMP), "wheelchair")[0] == pytest.approx(100_000 / 0.9 * 1.6, abs=2)
    assert sum_times(build_way(Way.STEPS | Way.RAMP), "old") == (312_500, 312_500)
    assert sum_times(build_way(Way.NO_WHEELS), "wheelchair")[0] >= BLOCKED
    assert sum_times(build_way(Way.NO_WHEELS), "pram")[0] < BLOCKED
    assert sum_times(build_way(Way.CLOSED), "adult")[0] >= BLOCKED


def test_slope_follows_toblers_hiking_function():
    up, down = sum_times(build_way(rise_cm=500), "adult")
    if up < down:
        up, down = down, up

    assert up == pytest.approx(76_923 * np.exp(3.5 * 0.10 - 0.175), abs=2)
    assert down == pytest.approx(76_923 * np.exp(0 - 0.175), abs=2)


def test_a_ramp_steeper_than_one_in_twelve_stops_a_wheelchair():
    assert sum_times(build_way(rise_cm=820), "wheelchair")[0] < BLOCKED
    assert sum_times(build_way(rise_cm=860), "wheelchair")[0] >= BLOCKED
    assert sum_times(build_way(rise_cm=860), "old")[0] < BLOCKED


def test_a_crossing_is_waited_for_once_and_only_on_foot():
    plain_ms = sum_times(build_way(Way.FOOTPATH), "old")[0]
    assert sum_times(build_way(Way.FOOTPATH, spots=(Spot.SIGNALS, 0)), "old")[0] == plain_ms + 20_000
    assert sum_times(build_way(spots=(Spot.SIGNALS, 0)), "old")[0] == plain_ms


def test_kerbs_and_turnstiles_stop_a_wheelchair_but_not_a_pram():
    for spot in (Spot.KERB, Spot.NARROW):
        net = build_way(Way.FOOTPATH, spots=(spot, 0))
        assert reach.costs(net, WALKERS["wheelchair"]).shut.sum() == 1
        assert not reach.costs(net, WALKERS["pram"]).shut.any()

    assert (
        sum_times(build_way(Way.FOOTPATH, spots=(Spot.KERB, 0)), "pram")[0] == sum_times(build_way(), "pram")[0] + 4000
    )
    assert reach.costs(build_way(spots=(Spot.SHUT, 0)), WALKERS["adult"]).shut.sum() == 1


def test_every_arc_costs_something_and_parts_add_up():
    for seed in range(6):
        cost = reach.costs(generate_town(seed), list(WALKERS.values())[seed % 4])

        assert cost.arc_ms.min() >= 1
        assert cost.to_goal.shape == cost.from_start.shape

        segment = np.arange(len(cost.ahead))
        length = cost.net.length_mm
        for whole, part in zip((cost.ahead, cost.back), cost.part(segment, length), strict=True):
            assert (part == whole).all()
        for part in cost.part(segment, 0 * length):
            assert (part == 0).all()

        blocked_segments = np.flatnonzero(cost.ahead >= BLOCKED)
        assert (cost.part(blocked_segments, length[blocked_segments] * 0 + 1)[0] > 12 * 3600 * 1000).all()


def test_closing_leaves_the_rest_alone():
    cost = reach.costs(generate_town(1), WALKERS["adult"])
    closed_cost = reach.closed(cost, [2])
    edge_count = len(cost.net.u)

    assert closed_cost.arc_ms[[2, 2 + edge_count]].tolist() == [UNREACHED, UNREACHED]

    other_arcs = np.setdiff1d(np.arange(2 * edge_count), [2, 2 + edge_count])
    assert (closed_cost.arc_ms[other_arcs] == cost.arc_ms[other_arcs]).all()
