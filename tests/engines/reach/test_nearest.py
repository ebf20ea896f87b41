import itertools
from dataclasses import replace

import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.costs import UNREACHED
from tests.engines.reach.towns import SOUTH, WEST, cap_times, compute_times_with_networkx, generate_town, scatter_points

WALKERS = list(reach.walkers().values())


def compute_door_times(cost, sources, doors, limit_s):
    """Return the milliseconds to the nearest facility, with a row for each door and a column for each need."""
    times, _facilities = reach.nearest(cost, sources, limit_s).at(doors)
    return times


@pytest.mark.parametrize("block", range(10))
def test_door_times_are_the_least_network_times_on_200_random_towns(block):
    for seed in range(block * 20, block * 20 + 20):
        net = generate_town(seed, size=4 + seed % 3)
        cost = reach.costs(net, WALKERS[seed % 4], minute=None)  # without a time of day, every gate is open
        doors = scatter_points(net, seed, count=12)
        points = scatter_points(net, seed + 1000, count=4)
        # The milliseconds from each door (rows) to each point (columns).
        table = compute_times_with_networkx(cost, doors, points)
        limit = 60 + seed
        nearest = reach.nearest(cost, {"a": points}, limit)
        times_by_need, facilities_by_need = nearest.at(doors)
        times = times_by_need[:, 0]
        facilities = facilities_by_need[:, 0]

        assert times.tolist() == cap_times(table.min(axis=1), limit).tolist(), seed

        # `facilities` holds the index of each door's nearest point, or -1 if none is within the limit.
        served_doors = np.flatnonzero(facilities >= 0)
        assert len(served_doors) == (times < UNREACHED).sum()
        assert (table[served_doors, facilities[served_doors]] == times[served_doors]).all(), seed


@pytest.mark.parametrize("seed", range(8))
def test_k_nearest_are_the_k_least_with_their_facilities(seed):
    net = generate_town(seed, size=5)
    cost = reach.costs(net, WALKERS[seed % 4])
    doors = scatter_points(net, seed, count=15)
    points = scatter_points(net, seed + 7, count=6)
    table = cap_times(compute_times_with_networkx(cost, doors, points), limit_s=300)
    times, facilities = reach.several(cost, points, k=4, limit_s=300).at(doors)

    # Of two facilities at the same time, the one with the lower number comes first.
    nearest_four = np.argsort(table, axis=1, kind="stable")[:, :4]
    expected_times = np.take_along_axis(table, nearest_four, axis=1)
    expected_facilities = np.where(expected_times < UNREACHED, nearest_four, -1)

    assert (times == expected_times).all()
    assert (facilities == expected_facilities).all()


@pytest.mark.parametrize("seed", range(6))
def test_a_longer_limit_only_adds(seed):
    net = generate_town(seed, size=7)
    cost = reach.costs(net, WALKERS[seed % 4])
    doors = scatter_points(net, seed, count=30)
    points = {"a": scatter_points(net, seed + 5, count=3)}
    times_by_limit = {limit: compute_door_times(cost, points, doors, limit) for limit in (30, 90, 200, 600)}

    for shorter_limit, longer_limit in itertools.pairwise(times_by_limit):
        shorter_times = times_by_limit[shorter_limit]
        longer_times = times_by_limit[longer_limit]
        was_reached = shorter_times < UNREACHED
        assert (longer_times[was_reached] == shorter_times[was_reached]).all()
        assert (longer_times[~was_reached] > shorter_limit * 1000).all()


@pytest.mark.parametrize("seed", range(6))
def test_a_slower_walker_never_reaches_more(seed):
    net = generate_town(seed, size=7)
    doors = scatter_points(net, seed, count=40)
    points = {"a": scatter_points(net, seed + 5, count=3)}
    for walker in WALKERS:
        slow_walker = walker.with_speed(walker.speed_mm_s * 2 // 3)
        fast_ms = compute_door_times(reach.costs(net, walker), points, doors, limit_s=240)
        slow_ms = compute_door_times(reach.costs(net, slow_walker), points, doors, limit_s=240)
        assert (slow_ms >= fast_ms).all()


@pytest.mark.parametrize("seed", range(6))
def test_on_the_flat_there_and_back_take_the_same_time_and_detours_never_pay(seed):
    net = generate_town(seed, size=5, hills=False, walls=False)
    cost = reach.costs(net, WALKERS[0])
    points = scatter_points(net, seed, count=12, spread=0)  # on the ways, not beside them
    # The seconds from each point to each other one; a pair that is out of reach gets the value `beyond`.
    times = reach.many_to_many(cost, points, points, limit_s=3600).dense(beyond=10**6)

    # A walk begins and ends with a part of a segment, whose time is rounded to milliseconds. The two directions may
    # therefore differ slightly, and rounding up to whole seconds can turn that into a difference of 1 s.
    assert (np.abs(times - times.T) <= 1).all()

    # The axes are start, stop on the way, and end.
    direct_times = times[:, None, :]
    detour_times = times[:, :, None] + times[None, :, :]
    assert (direct_times <= detour_times + 1).all()


def test_uphill_and_downhill_are_not_confused():
    """The search runs outwards from the facilities, so it must use the reversed graph."""
    points = [
        {"id": 1, "lon7": WEST, "lat7": SOUTH, "height_cm": 0},
        {"id": 2, "lon7": WEST + 40000, "lat7": SOUTH, "height_cm": 5000},
    ]
    net = reach.build(reach.from_tables(points, [{"points": [1, 2]}]))
    cost = reach.costs(net, WALKERS[0])
    below = reach.snap(net, [WEST], [SOUTH])
    above = reach.snap(net, [WEST + 40000], [SOUTH])
    up_ms = compute_door_times(cost, {"shop": above}, below, limit_s=3600).item()
    down_ms = compute_door_times(cost, {"shop": below}, above, limit_s=3600).item()

    # The time on the flat at 1.3 m/s, times Tobler's factor for a rise of 50 m. Tobler's pace is proportional to
    # exp(3.5 * |grade + 0.05|), and the factor is that pace divided by its value on the flat.
    metres = int(net.length_mm[0]) / 1000
    flat_ms = metres / 1.3 * 1000
    grade = 50 / metres
    flat_exponent = 0.175  # 3.5 * |0 + 0.05|
    assert up_ms == pytest.approx(flat_ms * np.exp(3.5 * abs(grade + 0.05) - flat_exponent), abs=2)
    assert down_ms == pytest.approx(flat_ms * np.exp(3.5 * abs(-grade + 0.05) - flat_exponent), abs=2)
    assert up_ms > down_ms


def test_two_facilities_at_one_point_and_one_in_the_canal():
    net = generate_town(3, walls=False)
    cost = reach.costs(net, WALKERS[1])
    point = scatter_points(net, seed=1, count=1)
    canal = reach.snap(net, [WEST - 300_000], [SOUTH])

    assert canal.edge[0] == -1  # no way is near enough, so the point is attached to no edge
    _point_index, message = canal.report()[0]
    assert "未接入路网" in message

    sources = point.joined(point).joined(canal)
    times, facilities = reach.nearest(cost, {"a": sources}).at(point)
    # A point is joined to its nearest way by a straight walk of `offset_mm`. Every walk goes by the ways, so even that
    # from a point to a facility at the same point goes out to the way and back.
    offset_ms = int(point.offset_mm[0]) * 1000 // cost.walker.speed_mm_s
    assert times[0, 0] == 2 * offset_ms
    assert facilities[0, 0] == 0

    no_facility = -1
    _times, nearest_three = reach.several(cost, sources, k=3).at(point)
    assert nearest_three.tolist() == [[0, 1, no_facility]]

    out_of_reach = -1
    assert reach.nearest(cost, {"a": canal}).seconds(point).tolist() == [[out_of_reach]]


def test_invalid_queries_are_refused():
    net = generate_town(1)
    cost = reach.costs(net, WALKERS[0])
    with pytest.raises(reach.BadQuestion, match="步行时限"):
        reach.nearest(cost, {}, limit_s=0)

    with pytest.raises(reach.BadQuestion, match="不能少于 1 个"):
        reach.several(cost, scatter_points(net, seed=1, count=2), k=0)

    with pytest.raises(reach.BadQuestion, match="尚未计算"):
        reach.nearest(cost, {"a": scatter_points(net, seed=1, count=2)}).index("b")

    # Asking about no need at all is valid.
    doors = scatter_points(net, seed=1, count=3)
    assert reach.nearest(cost, {}).seconds(doors).shape == (3, 0)


def test_the_limit_is_kept_when_seconds_are_rounded():
    net = generate_town(2, walls=False)
    cost = reach.costs(net, replace(WALKERS[0], speed_mm_s=777))
    doors = scatter_points(net, seed=9, count=60)
    nearest = reach.nearest(cost, {"a": scatter_points(net, seed=4, count=2)}, limit_s=100)
    seconds = nearest.seconds(doors)
    ms, _facilities = nearest.at(doors)

    is_reached = seconds >= 0
    is_within_limit = ms <= 100_000
    assert (is_reached == is_within_limit).all()
    assert seconds.max() <= 100


def test_a_need_without_facilities_reaches_nobody():
    net = generate_town(1, size=9)
    sources = {"a": scatter_points(net, seed=1, count=3), "none": scatter_points(net, seed=1, count=0)}
    nearest = reach.nearest(reach.costs(net, WALKERS[1]), sources, limit_s=400)
    times_with_facilities, times_without = nearest.time_ms

    assert times_with_facilities.dtype == np.int32
    assert (times_with_facilities < UNREACHED).any()
    assert (times_without == UNREACHED).all()
