from typing import NamedTuple

import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.costs import BLOCKED, UNREACHED
from mulin.engines.reach.ways import Spot, Way
from tests.engines.reach.towns import SOUTH, WEST, generate_town

# The figures of the walkers, from the engine's `walkers.toml`:
#
#   walker      m/s   rough ground   stairs       kerb         wait at signals
#   adult       1.3   time x 1       1154 ms/m    0 ms         15,000 ms
#   old         0.8   time x 1.2     3125 ms/m    2000 ms      20,000 ms
#   wheelchair  0.9   time x 1.6     impassable   impassable   20,000 ms
#   pram        1.1   time x 1.3     3636 ms/m    4000 ms      15,000 ms
#
# A time of `BLOCKED` or more means that the walker cannot pass.
WALKERS = reach.walkers()


def build_way(flags=0, rise_cm=None, middle_spot=0):
    """A way of about 100 m, split in the middle."""
    rows = []
    for index, spot in enumerate((0, middle_spot, 0)):
        row = {"id": index, "lon7": WEST, "lat7": SOUTH + 4511 * index, "spot": spot}  # 50 m further north each
        if rise_cm is not None:
            row["height_cm"] = rise_cm * index // 2
        rows.append(row)

    return reach.build(reach.from_tables(rows, [{"points": [0, 1, 2], "flags": int(flags), "length_mm": 100_000}]))


class Times(NamedTuple):
    ahead: int
    back: int


def sum_times(net, walker):
    """Return the milliseconds that the walker needs for the whole way."""
    cost = reach.costs(net, WALKERS[walker])
    return Times(int(cost.ahead.sum()), int(cost.back.sum()))


def test_surface_and_stairs_set_each_walkers_time():
    assert sum_times(build_way(), "adult") == (76_924, 76_924)  # 100 m at 1.3 m/s
    assert sum_times(build_way(Way.ROUGH), "old") == (150_000, 150_000)  # 100 m at 0.8 m/s = 125 s, times 1.2
    assert sum_times(build_way(Way.STEPS), "old") == (312_500, 312_500)  # 100 m at 3125 ms/m
    assert sum_times(build_way(Way.STEPS), "wheelchair").ahead >= BLOCKED

    # A wheelchair takes the ramp at its pace on rough ground. Somebody on foot still climbs the stairs.
    steps_with_ramp = build_way(Way.STEPS | Way.RAMP)
    assert sum_times(steps_with_ramp, "wheelchair").ahead == pytest.approx(100_000 / 0.9 * 1.6, abs=2)
    assert sum_times(steps_with_ramp, "old") == (312_500, 312_500)

    assert sum_times(build_way(Way.NO_WHEELS), "wheelchair").ahead >= BLOCKED
    assert sum_times(build_way(Way.NO_WHEELS), "pram").ahead < BLOCKED
    assert sum_times(build_way(Way.CLOSED), "adult").ahead >= BLOCKED


def test_slope_follows_toblers_hiking_function():
    times = sum_times(build_way(rise_cm=500), "adult")
    up = max(times)
    down = min(times)

    def compute_tobler_time(slope):
        """Time grows with exp(3.5 * |slope + 0.05|); on the flat the way takes 76,923 ms."""
        return 76_923 * np.exp(3.5 * abs(slope + 0.05) - 3.5 * 0.05)

    assert up == pytest.approx(compute_tobler_time(slope=0.05), abs=2)
    assert down == pytest.approx(compute_tobler_time(slope=-0.05), abs=2)


def test_a_ramp_steeper_than_one_in_twelve_stops_a_wheelchair():
    # One in twelve is a rise of 833 cm.
    assert sum_times(build_way(rise_cm=820), "wheelchair").ahead < BLOCKED
    assert sum_times(build_way(rise_cm=860), "wheelchair").ahead >= BLOCKED
    assert sum_times(build_way(rise_cm=860), "old").ahead < BLOCKED


def test_a_crossing_is_waited_for_once_and_only_on_a_footpath():
    """A footpath with signals crosses a road there. Whoever walks along the road itself does not wait at them."""
    plain_ms = sum_times(build_way(Way.FOOTPATH), "old").ahead
    footpath_with_signals = build_way(Way.FOOTPATH, middle_spot=Spot.SIGNALS)
    road_with_signals = build_way(middle_spot=Spot.SIGNALS)

    assert sum_times(footpath_with_signals, "old").ahead == plain_ms + 20_000
    assert sum_times(road_with_signals, "old").ahead == plain_ms


def test_kerbs_and_turnstiles_stop_a_wheelchair_but_not_a_pram():
    for spot in (Spot.KERB, Spot.NARROW):
        net = build_way(Way.FOOTPATH, middle_spot=spot)
        assert reach.costs(net, WALKERS["wheelchair"]).shut.sum() == 1
        assert not reach.costs(net, WALKERS["pram"]).shut.any()

    plain_ms = sum_times(build_way(), "pram").ahead
    footpath_with_kerb = build_way(Way.FOOTPATH, middle_spot=Spot.KERB)
    assert sum_times(footpath_with_kerb, "pram").ahead == plain_ms + 4000

    shut_way = build_way(middle_spot=Spot.SHUT)
    assert reach.costs(shut_way, WALKERS["adult"]).shut.sum() == 1


def test_every_arc_costs_something_and_parts_add_up():
    """A segment is a straight piece of a way, an edge a run of segments between junctions, and an arc one direction."""
    walkers = list(WALKERS.values())
    for seed in range(6):
        cost = reach.costs(generate_town(seed), walkers[seed % 4])

        assert cost.arc_ms.min() >= 1
        # The search has one table of weights for going backwards from a goal, and one for going forwards from a start.
        assert cost.to_goal.shape == cost.from_start.shape

        # `part` gives the times, ahead and back, for the first so many millimetres of each segment. Its full length
        # costs as much as the segment, and a length of zero costs zero.
        segments = np.arange(len(cost.ahead))
        lengths = cost.net.length_mm
        for whole, part in zip((cost.ahead, cost.back), cost.part(segments, lengths), strict=True):
            assert (part == whole).all()
        for part in cost.part(segments, np.zeros_like(lengths)):
            assert (part == 0).all()

        # Even one millimetre of a blocked segment takes more than twelve hours.
        blocked_segments = np.flatnonzero(cost.ahead >= BLOCKED)
        one_millimetre = np.ones_like(lengths[blocked_segments])
        ahead_ms, _back_ms = cost.part(blocked_segments, one_millimetre)
        assert (ahead_ms > 12 * 3600 * 1000).all()


def test_closing_leaves_the_rest_alone():
    cost = reach.costs(generate_town(1), WALKERS["adult"])
    closed_cost = reach.closed(cost, edges=[2])
    edge_count = len(cost.net.u)
    closed_arcs = [2, 2 + edge_count]  # an edge has one arc in each direction

    assert closed_cost.arc_ms[closed_arcs].tolist() == [UNREACHED, UNREACHED]

    other_arcs = np.setdiff1d(np.arange(2 * edge_count), closed_arcs)
    assert (closed_cost.arc_ms[other_arcs] == cost.arc_ms[other_arcs]).all()
