import numpy as np
import pytest

from mulin.engines import reach
from tests.engines.reach.towns import compute_times_with_networkx, generate_town, scatter_points

WALKERS = list(reach.walkers().values())


@pytest.mark.parametrize("seed", range(8))
def test_pairs_within_the_limit_from_either_side(seed):
    net = generate_town(seed)
    cost = reach.costs(net, WALKERS[seed % 4])
    origins = scatter_points(net, seed, 9 if seed % 2 else 4)
    destinations = scatter_points(net, seed + 3, 6)
    pairs = reach.many_to_many(cost, origins, destinations, 200)
    table = compute_times_with_networkx(cost, origins, destinations)
    expected_seconds = np.where(table <= 200_000, np.ceil(table / 1000), -1)

    assert (pairs.dense() == expected_seconds).all()
    assert pairs.seconds.dtype == np.int32
    assert (np.diff(pairs.a * len(destinations) + pairs.b) > 0).all()


def test_empty_side_gives_no_pairs():
    net = generate_town(1)
    cost = reach.costs(net, WALKERS[0])

    assert reach.many_to_many(cost, scatter_points(net, 1, 0), scatter_points(net, 1, 3)).dense().shape == (0, 3)
    assert len(reach.many_to_many(cost, scatter_points(net, 1, 2), scatter_points(net, 1, 0)).a) == 0
