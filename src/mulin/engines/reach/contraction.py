"""Graph contraction: each run of segments between two real junctions becomes one edge.

Every step (segment) has two half-edges, 2 i and 2 i + 1, one per direction. At a point with exactly two steps the walk
goes on along the other one, which gives each half-edge a successor; pointer doubling (list ranking) then finds, in
about log2(longest chain) rounds of whole-array operations, the last half-edge of every chain and the rank within it.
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
    size = len(a)
    # `half ^ 1` is the same segment in the other direction, and `half >> 1` the segment's number.
    tail = np.stack([a, b], axis=1).ravel()  # the point at which each half-edge starts
    successor = np.arange(2 * size)  # the last half-edge of a chain is its own successor
    segments_at_point = np.bincount(tail, minlength=len(keep))
    through_points = np.flatnonzero((segments_at_point == 2) & ~keep)

    # Of two half-edges at a point one is written last; their sum gives the other.
    at_point = np.zeros(len(keep), np.int64)
    at_point[tail] = successor
    half_edge_sums = np.bincount(tail, weights=successor, minlength=len(keep))
    first_half = at_point[through_points]
    second_half = half_edge_sums[through_points].astype(np.int64) - first_half
    successor[first_half ^ 1] = second_half
    successor[second_half ^ 1] = first_half

    last, rank, rings = _compute_half_edge_chain_positions(successor)
    # A ring has no junction at which an edge could end: keep one of its points and contract again.
    if len(rings):
        keep = keep.copy()
        ring_segments = np.unique(rings >> 1)
        keep[_pick_one_point_per_closed_loop(a, b, ring_segments, len(keep))] = True
        return contract_segments(a, b, keep)

    # Every chain is found in both directions: keep the one whose last half-edge has the lower number.
    end_ahead, end_back = last.reshape(size, 2).T
    forward = end_ahead < end_back
    chosen_halves = 2 * np.arange(size) + ~forward

    # Sort by chain, and within a chain by falling distance to its end. An edge starts wherever the chain changes.
    chain_end = last[chosen_halves]
    order = np.lexsort((-rank[chosen_halves], chain_end))
    chain_starts = np.flatnonzero(np.diff(chain_end[order], prepend=-1))
    start = np.concatenate([chain_starts, [size]])

    ordered_halves = chosen_halves[order]
    first_halves = ordered_halves[start[:-1]]
    last_halves = ordered_halves[start[1:] - 1]
    edge_tails = tail[first_halves]
    edge_heads = tail[last_halves ^ 1]
    return Chains(order, forward[order], start, edge_tails, edge_heads)


def _compute_half_edge_chain_positions(successor: Ints) -> tuple[Ints, Ints, Ints]:
    """Return each half-edge's chain end and its steps to that end, and the half-edges on closed loops."""
    jump = successor.copy()
    rank = (successor != np.arange(len(successor))).astype(np.int64)
    previous_unfinished_count = -1
    while True:
        unfinished = np.flatnonzero(successor[jump] != jump)
        # A chain with a far half-edge has all the nearer ones too: no progress means only rings are left.
        if len(unfinished) == 0 or len(unfinished) == previous_unfinished_count:
            return jump, rank, unfinished
        previous_unfinished_count = len(unfinished)
        rank += rank[jump]
        jump = jump[jump]


def _pick_one_point_per_closed_loop(a: Ints, b: Ints, segments: Ints, points: int) -> Ints:
    graph = scipy.sparse.coo_array((np.ones(len(segments)), (a[segments], b[segments])), shape=(points, points))
    _, label = scipy.sparse.csgraph.connected_components(graph, directed=False)
    ends = np.unique(np.concatenate([a[segments], b[segments]]))
    _, first_of_each_loop = np.unique(label[ends], return_index=True)
    return ends[first_of_each_loop]
