import numpy as np
import pytest

from mulin.engines.reach.contraction import contract_segments


def contract_and_check(a, b, keep):
    """Contract the segments from point a[i] to point b[i], and check that each edge is an unbroken run of them.

    Contraction joins two segments into one edge wherever only these two meet, unless `keep` is true for that point.
    In the result, `order` lists the segments edge by edge, and edge e has those from `start[e]` up to `start[e + 1]`.
    `forward` says of each whether it is walked from a to b. `tail` and `head` are each edge's first and last point.
    """
    a = np.array(a)
    b = np.array(b)
    chains = contract_segments(a, b, np.array(keep))
    # Where each segment begins and ends, in the order and direction in which its edge walks it.
    from_points = np.where(chains.forward, a[chains.order], b[chains.order])
    to_points = np.where(chains.forward, b[chains.order], a[chains.order])

    assert sorted(chains.order.tolist()) == list(range(len(a)))  # each segment is used once

    for edge in range(len(chains.tail)):
        chain_slice = slice(chains.start[edge], chains.start[edge + 1])
        edge_from_points = from_points[chain_slice]
        edge_to_points = to_points[chain_slice]
        assert (edge_to_points[:-1] == edge_from_points[1:]).all()  # each segment begins where the one before it ends
        assert edge_from_points[0] == chains.tail[edge]
        assert edge_to_points[-1] == chains.head[edge]

    return chains


def test_a_dead_end_street_becomes_one_edge():
    # The street 0-1-2-3, with its middle segment given backwards.
    chains = contract_and_check(a=[0, 2, 2], b=[1, 1, 3], keep=[False] * 4)
    assert {int(chains.tail[0]), int(chains.head[0])} == {0, 3}
    assert len(chains.tail) == 1


def test_a_loop_at_a_junction_and_a_ring_without_one_are_kept():
    # A stem from 0 to 1, and the loop 1-2-3-1.
    loop = contract_and_check(a=[0, 1, 2, 3], b=[1, 2, 3, 1], keep=[False] * 4)
    assert (1, 1) in zip(loop.tail.tolist(), loop.head.tolist(), strict=True)
    assert len(loop.tail) == 2

    # The ring 5-6-7-5.
    ring = contract_and_check(a=[5, 6, 7], b=[6, 7, 5], keep=[False] * 8)
    assert ring.tail.tolist() == ring.head.tolist() == [5]


def test_a_point_to_be_kept_stays_a_junction():
    chains = contract_and_check(a=[0, 1], b=[1, 2], keep=[False, True, False])
    assert len(chains.tail) == 2


@pytest.mark.parametrize("seed", range(30))
def test_nothing_is_lost_on_random_graphs(seed):
    rng = np.random.default_rng(seed)
    a, b = rng.integers(0, 30, size=(2, 35))  # 35 segments between 30 points
    has_two_ends = a != b
    a = a[has_two_ends]
    b = b[has_two_ends]
    chains = contract_and_check(a, b, keep=rng.random(30) < 0.1)
    degree = np.bincount(np.concatenate([a, b]), minlength=30)

    assert (degree[chains.tail] != 0).all()

    inner_points = np.setdiff1d(np.concatenate([a, b]), np.concatenate([chains.tail, chains.head]))
    assert (degree[inner_points] == 2).all()
