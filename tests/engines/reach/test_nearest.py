import itertools
from dataclasses import replace

import numpy as np
import pytest

from mulin.engines import reach
from mulin.engines.reach.costs import UNREACHED
from tests.engines.reach.towns import SOUTH, WEST, cap_times, compute_times_with_networkx, generate_town, scatter_points

WALKERS = list(reach.walkers().values())


@pytest.mark.parametrize("block", range(10))
def test_door_times_are_the_least_network_times_on_200_random_towns(block):
    for seed in range(block * 20, block * 20 + 20):
        net = generate_town(seed, size=4 + seed % 3)
        cost = reach.costs(net, WALKERS[seed % 4], minute=None)
        doors = scatter_points(net, seed, 12)
        points = scatter_points(net, seed + 1000, 4)
        table = compute_times_with_networkx(cost, doors, points)
        limit = 60 + seed
        nearest = reach.nearest(cost, {"a": points}, limit)
        times, facilities = nearest.at(doors)

        assert times[:, 0].tolist() == cap_times(table.min(axis=1), limit).tolist(), seed

        served_doors = np.flatnonzero(facilities[:, 0] >= 0)
        assert len(served_doors) == (times[:, 0] < UNREACHED).sum()
        assert (table[served_doors, facilities[served_doors, 0]] == times[served_doors, 0]).all(), seed


@pytest.mark.parametrize("seed", range(8))
def test_k_nearest_are_the_k_least_with_their_facilities(seed):
    net = generate_town(seed, size=5)
    cost = reach.costs(net, WALKERS[seed % 4])
    doors = scatter_points(net, seed, 15)
    points = scatter_points(net, seed + 7, 6)
    table = cap_times(compute_times_with_networkx(cost, doors, points), 300)
    times, facilities = reach.several(cost, points, 4, 300).at(doors)
    order = np.lexsort((np.broadcast_to(np.arange(6), table.shape), table), axis=1)[:, :4]
    expected_times = np.take_along_axis(table, order, axis=1)

    assert (times == expected_times).all()
    assert (facilities == np.where(expected_times < UNREACHED, order, -1)).all()


@pytest.mark.parametrize("seed", range(6))
def test_a_longer_limit_only_adds(seed):
    net = generate_town(seed, size=7)
    cost = reach.costs(net, WALKERS[seed % 4])
    doors = scatter_points(net, seed, 30)
    points = {"a": scatter_points(net, seed + 5, 3)}
    limits = (30, 90, 200, 600)
    times = [reach.nearest(cost, points, limit).at(doors)[0] for limit in limits]

    for shorter_limit, (shorter_times, longer_times) in zip(limits, itertools.pairwise(times), strict=False):
        assert (longer_times[shorter_times < UNREACHED] == shorter_times[shorter_times < UNREACHED]).all()
        assert (longer_times[shorter_times == UNREACHED] > shorter_limit * 1000).all()


@pytest.mark.parametrize("seed", range(6))
def test_a_slower_walker_never_reaches_more(seed):
    net = generate_town(seed, size=7)
    doors = scatter_points(net, seed, 40)
    points = {"a": scatter_points(net, seed + 5, 3)}
    for walker in WALKERS:
        slow_walker = walker.with_speed(walker.speed_mm_s * 2 // 3)
        fast_s, slow_s = (
            reach.nearest(reach.costs(net, body), points, 240).at(doors)[0] for body in (walker, slow_walker)
        )
        assert (slow_s >= fast_s).all()


@pytest.mark.parametrize("seed", range(6))
def test_on_the_flat_there_and_back_take_the_same_time_and_detours_never_pay(seed):
    net = generate_town(seed, size=5, hills=False, walls=False)
    cost = reach.costs(net, WALKERS[0])
    points = scatter_points(net, seed, 12, spread=0)
    times = reach.many_to_many(cost, points, points, 3600).dense(beyond=10**6)

    # Halves of a segment are rounded down one by one: 1 ms per end, 1 s after rounding up to seconds.
    assert (np.abs(times - times.T) <= 1).all()
    assert (times[:, None, :] <= times[:, :, None] + times[None, :, :] + 1).all()


def test_uphill_and_downhill_are_not_confused():
    """The search runs outwards from the facilities, so it must use the reversed graph."""
    points = [
        {"id": 1, "lon7": WEST, "lat7": SOUTH, "height_cm": 0},
        {"id": 2, "lon7": WEST + 40000, "lat7": SOUTH, "height_cm": 5000},
    ]
    net = reach.build(reach.from_tables(points, [{"points": [1, 2]}]))
    cost = reach.costs(net, WALKERS[0])
    below, above = (reach.snap(net, [WEST + east], [SOUTH]) for east in (0, 40000))
    up = reach.nearest(cost, {"shop": above}, 3600).at(below)[0][0, 0]
    down = reach.nearest(cost, {"shop": below}, 3600).at(above)[0][0, 0]
    metres = int(net.length_mm[0]) / 1000
    grade = 50 / metres

    assert up == pytest.approx(metres / 1.3 * 1000 * np.exp(3.5 * abs(grade + 0.05) - 0.175), abs=2)
    assert down == pytest.approx(metres / 1.3 * 1000 * np.exp(3.5 * abs(-grade + 0.05) - 0.175), abs=2)
    assert up > down


def test_two_facilities_at_one_point_and_one_in_the_canal():
    net = generate_town(3, walls=False)
    cost = reach.costs(net, WALKERS[1])
    point = scatter_points(net, 1, 1)
    canal = reach.snap(net, [WEST - 300_000], [SOUTH])

    assert canal.edge[0] == -1
    assert "没有接上路网" in canal.report()[0][1]

    sources = point.joined(point).joined(canal)
    times, facilities = reach.nearest(cost, {"a": sources}).at(point)
    assert times[0, 0] == 2 * (int(point.offset_mm[0]) * 1000 // cost.walker.speed_mm_s)
    assert facilities[0, 0] == 0

    nearest_three = reach.several(cost, sources, 3).at(point)[1][0]
    assert nearest_three.tolist() == [0, 1, -1]
    assert reach.nearest(cost, {"a": canal}).seconds(point).tolist() == [[-1]]


def test_invalid_queries_are_refused():
    net = generate_town(1)
    cost = reach.costs(net, WALKERS[0])
    with pytest.raises(reach.BadQuestion, match="步行时限"):
        reach.nearest(cost, {}, 0)

    with pytest.raises(reach.BadQuestion, match="至少要一个"):
        reach.several(cost, scatter_points(net, 1, 2), 0)

    with pytest.raises(reach.BadQuestion, match="没有算过"):
        reach.nearest(cost, {"a": scatter_points(net, 1, 2)}).index("b")
    assert reach.nearest(cost, {}).seconds(scatter_points(net, 1, 3)).shape == (3, 0)


def test_the_limit_is_kept_when_seconds_are_rounded():
    net = generate_town(2, walls=False)
    cost = reach.costs(net, replace(WALKERS[0], speed_mm_s=777))
    doors = scatter_points(net, 9, 60)
    nearest = reach.nearest(cost, {"a": scatter_points(net, 4, 2)}, 100)
    seconds = nearest.seconds(doors)
    ms = nearest.at(doors)[0]

    assert ((seconds >= 0) == (ms <= 100_000)).all()
    assert seconds.max() <= 100


def test_a_need_without_facilities_reaches_nobody():
    net = generate_town(1, size=9)
    sources = {"a": scatter_points(net, 1, 3), "none": scatter_points(net, 1, 0)}
    times_with_facilities, times_without = reach.nearest(reach.costs(net, WALKERS[1]), sources, 400).time_ms

    assert times_with_facilities.dtype == np.int32
    assert (times_with_facilities < UNREACHED).any()
    assert (times_without == UNREACHED).all()
