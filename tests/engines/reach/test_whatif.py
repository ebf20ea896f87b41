import numpy as np
import pytest

from mulin.engines import reach
from tests.engines.reach.towns import cap_times, compute_times_with_networkx, generate_town, scatter_points

WALKERS = list(reach.walkers().values())


def assert_equals_full_computation(delta, cost, sources, limit):
    """The update equals a full computation bit for bit: junction times, door times, facilities."""
    updated = delta.reach()
    recomputed = reach.nearest(cost, sources, limit)

    for updated_times, recomputed_times in zip(updated.time_ms, recomputed.time_ms, strict=True):
        assert updated_times.dtype == recomputed_times.dtype
        assert (updated_times == recomputed_times).all()

    doors = scatter_points(cost.net, 5, 20)
    for updated_values, recomputed_values in zip(updated.at(doors), recomputed.at(doors), strict=True):
        assert (updated_values == recomputed_values).all()

    return updated


@pytest.mark.parametrize("seed", range(25))
def test_an_update_equals_the_full_computation(seed):
    rng = np.random.default_rng(seed)
    net = generate_town(seed, size=7)
    cost = reach.costs(net, WALKERS[seed % 4])
    sources = {"a": scatter_points(net, seed, 4), "b": scatter_points(net, seed + 1, 2)}
    limit = int(rng.integers(60, 500))
    nearest = reach.nearest(cost, sources, limit)

    new_places = scatter_points(net, seed + 2, 2)
    nearest = assert_equals_full_computation(
        reach.what_if(nearest, add={"a": new_places}),
        cost,
        {"a": sources["a"].joined(new_places), "b": sources["b"]},
        limit,
    )

    kept_indices = np.array([0, 2, 5])
    places = {"a": nearest.places[0].take(kept_indices), "b": nearest.places[1]}
    nearest = assert_equals_full_computation(reach.what_if(nearest, remove={"a": [1, 3, 4]}), cost, places, limit)

    cost_with_works = reach.closed(cost, rng.integers(0, len(net.u), 4).tolist())
    nearest = assert_equals_full_computation(
        reach.what_if(nearest, cost=cost_with_works), cost_with_works, places, limit
    )

    cost_with_gates = reach.gate_closed(cost_with_works, rng.integers(0, net.size, 3).tolist())
    moved_places = {"a": places["a"].take([0, 2]).joined(new_places), "b": places["b"]}
    nearest = assert_equals_full_computation(
        reach.what_if(nearest, add={"a": new_places}, remove={"a": [1]}, cost=cost_with_gates),
        cost_with_gates,
        moved_places,
        limit,
    )

    ends = scatter_points(net, seed + 3, 2, spread=100)
    cost_with_link = reach.link(cost_with_gates, ends.take([0]), ends.take([1]))
    nearest = assert_equals_full_computation(
        reach.what_if(nearest, cost=cost_with_link), cost_with_link, moved_places, limit
    )

    third_end = scatter_points(net, seed + 4, 1, spread=100)
    cost_with_two_links = reach.link(cost_with_link, ends.take([0]), third_end)
    assert_equals_full_computation(
        reach.what_if(nearest, cost=cost_with_two_links, remove={"b": [0]}),
        cost_with_two_links,
        moved_places | {"b": moved_places["b"].take([1])},
        limit,
    )


@pytest.mark.parametrize("seed", range(10))
def test_taking_away_and_putting_back_changes_nothing(seed):
    net = generate_town(seed, size=7)
    cost = reach.costs(net, WALKERS[seed % 4])
    points = scatter_points(net, seed, 5)
    before = reach.nearest(cost, {"a": points}, 300)
    removal = reach.what_if(before, remove={"a": [4]})
    after = reach.what_if(removal.reach(), add={"a": points.take([4])}).reach()

    assert (after.time_ms[0] == before.time_ms[0]).all()

    doors = scatter_points(net, 3, 30)
    assert (after.at(doors)[1] == before.at(doors)[1]).all()

    with_works = reach.what_if(before, cost=reach.closed(cost, [0, 3, 7])).reach()
    reopened = reach.what_if(with_works, cost=cost).reach()
    assert (reopened.time_ms[0] == before.time_ms[0]).all()


@pytest.mark.parametrize("seed", range(10))
def test_a_link_is_what_networkx_says(seed):
    net = generate_town(seed, size=5)
    ends = scatter_points(net, seed + 20, 2, spread=0)
    cost = reach.link(reach.costs(net, WALKERS[seed % 4]), ends.take([0]), ends.take([1]), length_mm=1)
    doors = scatter_points(net, seed, 12)
    points = scatter_points(net, seed + 9, 3)
    times = reach.nearest(cost, {"a": points}, 600).at(doors)[0][:, 0].astype(float)
    times_without_link = reach.nearest(reach.costs(net, WALKERS[seed % 4]), {"a": points}, 600).at(doors)[0][:, 0]

    assert (times <= times_without_link).all()

    # Through the link: to its one end, over it, from its other end; the link ends on the ways, without any offset.
    base_cost = reach.costs(net, WALKERS[seed % 4])
    direct = compute_times_with_networkx(base_cost, doors, points)
    to_link = compute_times_with_networkx(base_cost, doors, ends)
    from_link = compute_times_with_networkx(base_cost, ends, points)
    offset_ms = (ends.offset_mm * 1000 // base_cost.walker.speed_mm_s).sum()
    link_ms = 1
    through = np.minimum(to_link[:, [0]] + from_link[[1]], to_link[:, [1]] + from_link[[0]]) + link_ms - offset_ms
    expected_times = cap_times(np.minimum(direct, through).min(axis=1), 600)
    assert np.abs(times - expected_times).max() <= 1


def test_only_what_changes_is_touched():
    net = generate_town(4, size=12, walls=False)
    cost = reach.costs(net, WALKERS[1])
    nearest = reach.nearest(cost, {"a": scatter_points(net, 1, 6), "b": scatter_points(net, 2, 6)}, 600)
    delta = reach.what_if(nearest, add={"a": scatter_points(net, 3, 1)})

    assert 0 < delta.touched() < net.size / 2
    assert len(delta.nodes[1]) == 0
    assert delta.reach().time_ms[1] is nearest.time_ms[1]
    assert (delta.time_ms[0] < nearest.time_ms[0][delta.nodes[0]]).all()


def test_a_new_gate_shortens_the_way_and_a_closed_one_cuts_it():
    offsets = [(0, 0), (40000, 0), (40000, 2000), (0, 2000)]
    points = [{"id": i, "lon7": 1_200_000_000 + x, "lat7": 300_000_000 + y} for i, (x, y) in enumerate(offsets)]
    net = reach.build(reach.from_tables(points, [{"points": [0, 1, 2, 3]}]))
    cost = reach.costs(net, WALKERS[1])
    door, shop = (reach.snap(net, [1_200_000_500], [300_000_000 + y]) for y in (0, 2000))
    nearest = reach.nearest(cost, {"shop": shop}, 1800)
    seconds_around = int(nearest.seconds(door)[0, 0])
    seconds_through_gate = int(reach.what_if(nearest, cost=reach.link(cost, door, shop)).reach().seconds(door)[0, 0])

    assert seconds_around > 900
    assert seconds_through_gate == pytest.approx(22.2 / 0.8, abs=1)
    assert reach.what_if(nearest, cost=reach.closed(cost, [0])).reach().seconds(door).tolist() == [[-1]]


def test_unknown_facility_need_network_or_place_is_refused():
    net = generate_town(1)
    other_net = generate_town(2)
    cost = reach.costs(net, WALKERS[0])
    nearest = reach.nearest(cost, {"a": scatter_points(net, 1, 2)})
    with pytest.raises(reach.BadQuestion, match="没有第 2 号设施"):
        reach.what_if(nearest, remove={"a": [2]})

    with pytest.raises(reach.BadQuestion, match="不是同一张路网"):
        reach.what_if(nearest, cost=reach.costs(other_net, WALKERS[0]))

    with pytest.raises(reach.BadQuestion, match="没有算过"):
        reach.what_if(nearest, add={"b": scatter_points(net, 1, 1)})

    far_point = reach.snap(net, [1_300_000_000], [300_000_000])
    with pytest.raises(reach.BadPlace, match="起点"):
        reach.link(cost, far_point, scatter_points(net, 1, 1))
