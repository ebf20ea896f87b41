"""Updating walking times after a change gives what computing them anew gives.

"a" and "b" are two needs, each with its facilities. A result holds one array of junction times for each need, in that
order, and `at(doors)` gives each door's times and nearest facilities. `remove` and `take` name facilities by index.
"""

import numpy as np
import pytest

from mulin.engines import reach
from tests.engines.reach.towns import SOUTH, WEST, cap_times, compute_times_with_networkx, generate_town, scatter_points

WALKERS = list(reach.walkers().values())  # adult, old, wheelchair, pram
ADULT = reach.walkers()["adult"]
OLD = reach.walkers()["old"]


def assert_equals_full_computation(delta, cost, sources, limit):
    """Check that the update equals a full computation bit for bit, and return the updated result."""
    updated = delta.reach()
    recomputed = reach.nearest(cost, sources, limit)

    for updated_times, recomputed_times in zip(updated.time_ms, recomputed.time_ms, strict=True):
        assert updated_times.dtype == recomputed_times.dtype
        assert (updated_times == recomputed_times).all()

    doors = scatter_points(cost.net, seed=5, count=20)
    updated_door_times, updated_facilities = updated.at(doors)
    recomputed_door_times, recomputed_facilities = recomputed.at(doors)
    assert (updated_door_times == recomputed_door_times).all()
    assert (updated_facilities == recomputed_facilities).all()

    return updated


@pytest.mark.parametrize("seed", range(25))
def test_an_update_equals_the_full_computation(seed):
    rng = np.random.default_rng(seed)
    net = generate_town(seed, size=7)
    cost = reach.costs(net, WALKERS[seed % 4])
    places = {"a": scatter_points(net, seed, count=4), "b": scatter_points(net, seed + 1, count=2)}
    limit = int(rng.integers(60, 500))
    nearest = reach.nearest(cost, places, limit)

    # Two facilities are added. Each stage goes on from the last, and keeps `places` as the update should leave them.
    new_places = scatter_points(net, seed + 2, count=2)
    delta = reach.what_if(nearest, add={"a": new_places})
    places = {"a": places["a"].joined(new_places), "b": places["b"]}
    nearest = assert_equals_full_computation(delta, cost, places, limit)

    # Three of the six are removed.
    places_a, places_b = nearest.places
    places = {"a": places_a.take(np.array([0, 2, 5])), "b": places_b}
    delta = reach.what_if(nearest, remove={"a": [1, 3, 4]})
    nearest = assert_equals_full_computation(delta, cost, places, limit)

    # Works close some edges.
    closed_edges = rng.integers(0, len(net.u), 4).tolist()
    cost_with_works = reach.closed(cost, closed_edges)
    delta = reach.what_if(nearest, cost=cost_with_works)
    nearest = assert_equals_full_computation(delta, cost_with_works, places, limit)

    # Gates close, while facilities are added and removed.
    closed_junctions = rng.integers(0, net.size, 3).tolist()
    cost_with_gates = reach.gate_closed(cost_with_works, closed_junctions)
    places = {"a": places["a"].take([0, 2]).joined(new_places), "b": places["b"]}
    delta = reach.what_if(nearest, add={"a": new_places}, remove={"a": [1]}, cost=cost_with_gates)
    nearest = assert_equals_full_computation(delta, cost_with_gates, places, limit)

    # A link joins two places.
    ends = scatter_points(net, seed + 3, count=2, spread=100)
    cost_with_link = reach.link(cost_with_gates, ends.take([0]), ends.take([1]))
    delta = reach.what_if(nearest, cost=cost_with_link)
    nearest = assert_equals_full_computation(delta, cost_with_link, places, limit)

    # A second link starts at the same place, and a facility of the other need is removed.
    third_end = scatter_points(net, seed + 4, count=1, spread=100)
    cost_with_two_links = reach.link(cost_with_link, ends.take([0]), third_end)
    delta = reach.what_if(nearest, cost=cost_with_two_links, remove={"b": [0]})
    places = {"a": places["a"], "b": places["b"].take([1])}
    assert_equals_full_computation(delta, cost_with_two_links, places, limit)


@pytest.mark.parametrize("seed", range(10))
def test_taking_away_and_putting_back_changes_nothing(seed):
    net = generate_town(seed, size=7)
    cost = reach.costs(net, WALKERS[seed % 4])
    points = scatter_points(net, seed, count=5)
    before = reach.nearest(cost, {"a": points}, limit_s=300)

    # The last facility is removed and added again.
    removal = reach.what_if(before, remove={"a": [4]})
    after = reach.what_if(removal.reach(), add={"a": points.take([4])}).reach()

    assert (after.time_ms[0] == before.time_ms[0]).all()

    doors = scatter_points(net, seed=3, count=30)
    _times, facilities_after = after.at(doors)
    _times, facilities_before = before.at(doors)
    assert (facilities_after == facilities_before).all()

    # Three edges are closed and opened again.
    with_works = reach.what_if(before, cost=reach.closed(cost, [0, 3, 7])).reach()
    reopened = reach.what_if(with_works, cost=cost).reach()
    assert (reopened.time_ms[0] == before.time_ms[0]).all()


@pytest.mark.parametrize("seed", range(10))
def test_times_with_a_link_agree_with_networkx(seed):
    net = generate_town(seed, size=5)
    ends = scatter_points(net, seed + 20, count=2, spread=0)
    base_cost = reach.costs(net, WALKERS[seed % 4])
    cost = reach.link(base_cost, ends.take([0]), ends.take([1]), length_mm=1)
    doors = scatter_points(net, seed, count=12)
    points = scatter_points(net, seed + 9, count=3)
    times, _facilities = reach.nearest(cost, {"a": points}, limit_s=600).at(doors)
    times_without_link, _facilities = reach.nearest(base_cost, {"a": points}, limit_s=600).at(doors)

    assert (times <= times_without_link).all()

    # The same times by networkx, in the town without the link. Each table has a row for each start and a column for
    # each destination.
    direct = compute_times_with_networkx(base_cost, doors, points)
    to_link = compute_times_with_networkx(base_cost, doors, ends)
    from_link = compute_times_with_networkx(base_cost, ends, points)

    # A walk through the link goes to one of its ends, over it, and on from the other end. A column of times by door
    # plus a row of times by point gives a table of doors by points.
    doors_to_end_0, doors_to_end_1 = to_link[:, [0]], to_link[:, [1]]
    end_0_to_points, end_1_to_points = from_link[[0]], from_link[[1]]
    from_end_0_to_1 = doors_to_end_0 + end_1_to_points
    from_end_1_to_0 = doors_to_end_1 + end_0_to_points
    link_ms = 1  # the link is 1 mm long, and people walk at about 1 mm a millisecond

    # Coordinates are whole numbers, so even with `spread=0` an end lies a few millimetres off its way. `to_link`
    # includes the walk off the way to one end, and `from_link` the walk back from the other. The link itself starts and
    # ends on the ways, so both offsets are taken off.
    both_offsets_ms = (ends.offset_mm * 1000 // base_cost.walker.speed_mm_s).sum()
    through_link = np.minimum(from_end_0_to_1, from_end_1_to_0) + link_ms - both_offsets_ms

    fastest_by_door = np.minimum(direct, through_link).min(axis=1)
    expected_times = cap_times(fastest_by_door, limit_s=600)
    errors_ms = np.abs(times[:, 0].astype(float) - expected_times)  # the only column is need "a"
    assert errors_ms.max() <= 1


def test_only_what_changes_is_touched():
    net = generate_town(4, size=12, walls=False)
    cost = reach.costs(net, OLD)
    sources = {"a": scatter_points(net, seed=1, count=6), "b": scatter_points(net, seed=2, count=6)}
    nearest = reach.nearest(cost, sources, limit_s=600)
    delta = reach.what_if(nearest, add={"a": scatter_points(net, seed=3, count=1)})

    assert 0 < delta.touched() < net.size / 2

    # No junction changes for the other need, whose times are not even copied.
    need_a = 0
    need_b = 1
    assert len(delta.nodes[need_b]) == 0
    assert delta.reach().time_ms[need_b] is nearest.time_ms[need_b]

    # Every junction that changes has come nearer.
    changed_junctions = delta.nodes[need_a]
    old_times = nearest.time_ms[need_a][changed_junctions]
    assert (delta.time_ms[need_a] < old_times).all()


def test_a_new_gate_shortens_the_way_and_a_closed_one_cuts_it():
    # One way in the shape of a U, with arms of 386 m that are 22.2 m apart. Offsets are in 1e-7 degree, about 1 cm.
    offsets = [(0, 0), (40000, 0), (40000, 2000), (0, 2000)]
    points = [{"id": i, "lon7": WEST + x, "lat7": SOUTH + y} for i, (x, y) in enumerate(offsets)]
    net = reach.build(reach.from_tables(points, [{"points": [0, 1, 2, 3]}]))
    cost = reach.costs(net, OLD)
    door = reach.snap(net, [WEST + 500], [SOUTH])
    shop = reach.snap(net, [WEST + 500], [SOUTH + 2000])
    nearest = reach.nearest(cost, {"shop": shop}, limit_s=1800)

    assert nearest.seconds(door).item() > 900  # 381 + 22 + 381 m round the U, at 0.8 m/s, take 980 s

    with_gate = reach.what_if(nearest, cost=reach.link(cost, door, shop)).reach()
    assert with_gate.seconds(door).item() == pytest.approx(22.2 / 0.8, abs=1)  # at 0.8 m/s

    with_way_closed = reach.what_if(nearest, cost=reach.closed(cost, [0])).reach()
    assert with_way_closed.seconds(door).tolist() == [[-1]]  # out of reach


def test_unknown_facility_need_network_or_place_is_refused():
    net = generate_town(1)
    other_net = generate_town(2)
    cost = reach.costs(net, ADULT)
    nearest = reach.nearest(cost, {"a": scatter_points(net, seed=1, count=2)})
    with pytest.raises(reach.BadQuestion, match="第 2 号设施不存在"):
        reach.what_if(nearest, remove={"a": [2]})

    with pytest.raises(reach.BadQuestion, match="前后路网不一致"):
        reach.what_if(nearest, cost=reach.costs(other_net, ADULT))

    with pytest.raises(reach.BadQuestion, match="尚未计算"):
        reach.what_if(nearest, add={"b": scatter_points(net, seed=1, count=1)})

    far_point = reach.snap(net, [WEST + 100_000_000], [SOUTH])
    with pytest.raises(reach.BadPlace, match="起点"):
        reach.link(cost, far_point, scatter_points(net, seed=1, count=1))
