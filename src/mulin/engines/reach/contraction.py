"""Graph contraction: each run of segments between two real junctions becomes one edge.

Every segment i has two half-edges, one per direction: 2 i from its a to its b, and 2 i + 1 back. So `half ^ 1` is the
same segment in the other direction, and `half >> 1` is the segment's number. At a point with exactly two segments the
walk goes on along the other one, which gives each half-edge a successor. Pointer doubling (list ranking) then finds, in
about log2(longest chain) rounds of whole-array operations, the last half-edge of every chain and the steps to it.
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import NDArray

Ints = NDArray[np.int64]
Bools = NDArray[np.bool_]


@dataclass(frozen=True)
class Chains:
    """The contracted edges of a network, each as a run of segments.

    Parameters
    ----------
    order, forward
        (S,) segments in the order of the edges, and whether each is walked from its a to its b.
    start
        (E + 1,) edge e consists of `order[start[e]:start[e + 1]]`.
    tail, head
        (E,) first and last point of each edge.

    """

    order: Ints
    forward: Bools
    start: Ints
    tail: Ints
    head: Ints


def contract_segments(a: Ints, b: Ints, keep: Bools) -> Chains:
    """Join segments into edges at every point where exactly two meet, unless the point is to be kept.

    Parameters
    ----------
    a, b
        (S,) end points of the segments, a != b.
    keep
        (P,) points that stay junctions whatever happens. A ring without any junction gets one.

    Examples
    --------
    >>> chains = contract_segments(np.array([0, 2]), np.array([1, 1]), np.zeros(3, bool))
    >>> chains.tail.tolist(), chains.head.tolist(), chains.order.tolist(), chains.forward.tolist()
    ([2], [0], [1, 0], [True, False])

    """
    tail = np.stack([a, b], axis=1).ravel()  # (2 S,) the point at which each half-edge starts
    successor = _link_half_edges(tail, keep)
    chain_end, steps_to_end, ring_halves = _compute_half_edge_chain_positions(successor)

    # A ring has no junction at which an edge could end: keep one of its points and contract again.
    if len(ring_halves):
        keep = keep.copy()
        ring_segments = np.unique(ring_halves >> 1)
        keep[_pick_one_point_per_closed_loop(a, b, ring_segments, len(keep))] = True
        return contract_segments(a, b, keep)

    return _build_chains(tail, chain_end, steps_to_end)


def _link_half_edges(tail: Ints, keep: Bools) -> Ints:
    """Return the half-edge on which the walk goes on after each one; the last of a chain is its own successor.

    For example, take the segments 0-1 and 2-1, which meet at point 1:

        half-edge   from point (`tail`)   to point   successor
        0           0                     1          3
        1           1                     0          1 (the end)
        2           2                     1          1
        3           1                     2          3 (the end)
    """
    half_edges = np.arange(len(tail))
    segments_at_point = np.bincount(tail, minlength=len(keep))
    through_points = np.flatnonzero((segments_at_point == 2) & ~keep)
    one_half, other_half = _find_both_leaving_halves(tail, through_points, point_count=len(keep))

    # The reverse of a half-edge that leaves a point arrives there. Whoever arrives along one of the two segments
    # leaves along the other.
    arriving_along_one = one_half ^ 1
    arriving_along_other = other_half ^ 1
    successor = half_edges.copy()
    successor[arriving_along_one] = other_half
    successor[arriving_along_other] = one_half
    return successor


def _find_both_leaving_halves(tail: Ints, through_points: Ints, point_count: int) -> tuple[Ints, Ints]:
    """Return, for each point with exactly two segments, the one and the other half-edge that start there.

    For example, with `tail` [0, 1, 2, 1], the half-edges 1 and 3 start at point 1. To find them without sorting, one
    is picked, say 3, and subtracted from the sum of both: 4 - 3 = 1.
    """
    half_edges = np.arange(len(tail))
    any_half_at_point = np.zeros(point_count, np.int64)
    any_half_at_point[tail] = half_edges  # of the half-edges that are written to one cell, only one stays
    sum_at_point = np.bincount(tail, weights=half_edges, minlength=point_count)

    one_half = any_half_at_point[through_points]
    other_half = sum_at_point[through_points].astype(np.int64) - one_half
    return one_half, other_half


def _choose_one_half_per_segment(chain_end: Ints) -> Ints:
    """Return one of the two half-edges of each segment, so that all those of a chain point the same way.

    Every chain is found twice, once in each direction. The direction whose last half-edge has the lower number is kept.
    """
    forward_halves = np.arange(0, len(chain_end), 2)
    backward_halves = forward_halves + 1
    is_forward_kept = chain_end[forward_halves] < chain_end[backward_halves]
    return np.where(is_forward_kept, forward_halves, backward_halves)


def _sort_halves_in_walking_order(halves: Ints, chain_end: Ints, steps_to_end: Ints) -> Ints:
    """Sort half-edges by chain, and within a chain from its first half-edge to its last."""
    sort_keys = (-steps_to_end[halves], chain_end[halves])  # lexsort sorts by the last key first
    return halves[np.lexsort(sort_keys)]


def _build_chains(tail: Ints, chain_end: Ints, steps_to_end: Ints) -> Chains:
    """Put the segments in the order of their chains.

    For each half-edge, `tail` is the point at which it starts, `chain_end` the last half-edge of its chain, which
    identifies that chain, and `steps_to_end` the number of steps to there.
    """
    # `walk` has the half-edges of the first chain in the order in which they are walked, then those of the second, etc.
    walk = _sort_halves_in_walking_order(_choose_one_half_per_segment(chain_end), chain_end, steps_to_end)

    # Chain c is `walk[start[c]:start[c + 1]]`. If `chain_end[walk]` is [4, 4, 4, 9, 9], `start` is [0, 3, 5].
    starts_chain = np.diff(chain_end[walk], prepend=-1) != 0  # -1 is no chain, so the first half-edge starts one
    start = np.concatenate([np.flatnonzero(starts_chain), [len(walk)]])

    first_halves = walk[start[:-1]]
    last_halves = walk[start[1:] - 1]
    reversed_last_halves = last_halves ^ 1  # these start where the chains end
    return Chains(
        order=walk // 2,  # segment i has the half-edges 2 i (forward) and 2 i + 1
        forward=walk % 2 == 0,
        start=start,
        tail=tail[first_halves],
        head=tail[reversed_last_halves],
    )


def _compute_half_edge_chain_positions(successor: Ints) -> tuple[Ints, Ints, Ints]:
    """Return each half-edge's chain end and its steps to that end, and the half-edges on closed loops.

    `ahead[h]` is the half-edge that lies `steps[h]` steps after h. In each round, h takes over the jump of the
    half-edge that it points at, so the jumps double until they reach the end. For the chain 0 -> 1 -> 2 -> 3 -> 4:

        round   ahead             steps
        0       [1, 2, 3, 4, 4]   [1, 1, 1, 1, 0]
        1       [2, 3, 4, 4, 4]   [2, 2, 2, 1, 0]
        2       [4, 4, 4, 4, 4]   [4, 3, 2, 1, 0]
    """
    is_chain_end = successor == np.arange(len(successor))
    ahead = successor.copy()
    steps = (~is_chain_end).astype(np.int64)
    previous_unfinished_count = -1
    while True:
        unfinished = np.flatnonzero(~is_chain_end[ahead])  # those that do not point at an end yet
        # Each round finishes at least one half-edge of every unfinished chain that has an end. So if a round finished
        # none, the remaining half-edges are on rings, which have no end.
        only_rings_remain = len(unfinished) == previous_unfinished_count
        if len(unfinished) == 0 or only_rings_remain:
            return ahead, steps, unfinished
        previous_unfinished_count = len(unfinished)
        steps += steps[ahead]
        ahead = ahead[ahead]


def _pick_one_point_per_closed_loop(a: Ints, b: Ints, segments: Ints, point_count: int) -> Ints:
    """Return the lowest-numbered point of each ring that the given segments form."""
    links = (a[segments], b[segments])
    graph = scipy.sparse.coo_array((np.ones(len(segments)), links), shape=(point_count, point_count))
    _, loop_by_point = scipy.sparse.csgraph.connected_components(graph, directed=False)

    loop_points = np.unique(np.concatenate(links))  # every point that is on a ring, ascending
    # `return_index` gives the position at which each ring first occurs: the rings [7, 7, 9, 7, 9] give [0, 2].
    _, first_of_each_loop = np.unique(loop_by_point[loop_points], return_index=True)
    return loop_points[first_of_each_loop]
