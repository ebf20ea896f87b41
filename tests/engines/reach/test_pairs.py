import numpy as np
import pytest

from mulin.engines import reach
from tests.engines.reach.towns import compute_times_with_networkx, generate_town, scatter_points

WALKERS = list(reach.walkers().values())


@pytest.mark.parametrize("seed", range(8))
def test_pairs_within_the_limit_from_either_side(seed):
    net = generate_town(seed)
    cost = reach.costs(net, WALKERS[seed % 4])
    origin_count = 9 if seed % 2 else 4  # more or fewer than the destinations: the search starts from the smaller side
    origins = scatter_points(net, seed, count=origin_count)
    destinations = scatter_points(net, seed + 3, count=6)

    pairs = reach.many_to_many(cost, origins, destinations, limit_s=200)

    milliseconds = compute_times_with_networkx(cost, origins, destinations)
    expected_seconds = np.where(milliseconds <= 200_000, np.ceil(milliseconds / 1000), -1)
    assert (pairs.dense() == expected_seconds).all()
    assert pairs.seconds.dtype == np.int32

    positions_in_table = pairs.a * len(destinations) + pairs.b
    assert (np.diff(positions_in_table) > 0).all()  # sorted, and no pair twice


def test_empty_side_gives_no_pairs():
    net = generate_town(1)
    cost = reach.costs(net, WALKERS[0])
    nobody = scatter_points(net, seed=1, count=0)

    without_origins = reach.many_to_many(cost, nobody, scatter_points(net, seed=1, count=3))
    without_destinations = reach.many_to_many(cost, scatter_points(net, seed=1, count=2), nobody)

    assert without_origins.dense().shape == (0, 3)
    assert len(without_destinations.a) == 0
