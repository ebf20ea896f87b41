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

    For example, take the segments 0-1 and 2-1. Their half-edges are number 0 (from point 0 to 1), 1 (1 to 0),
    2 (2 to 1) and 3 (1 to 2), so `tail` is [0, 1, 2, 1]. At point 1, half-edge 0 goes on as 3, and 2 goes on as 1.
    The result is [3, 1, 1, 3].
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


def _build_chains(tail: Ints, chain_end: Ints, steps_to_end: Ints) -> Chains:
    """Put the segments in the order of their chains; the three arrays are by half-edge.

    A chain is identified by its last half-edge, `chain_end`. For the segments 0-1 and 2-1, `chain_end` is
    [3, 1, 1, 3]. The chain that ends in half-edge 1 is kept. It walks half-edge 2 (segment 1, forwards) and then
    half-edge 1 (segment 0, backwards), so `order` is [1, 0] and the one edge runs from point 2 to point 0.
    """
    segment_count = len(tail) // 2
    forward_halves = 2 * np.arange(segment_count)
    backward_halves = forward_halves + 1

    # These three are by segment. Every chain is found in both directions: keep the one whose last half-edge has the
    # lower number.
    is_forward = chain_end[forward_halves] < chain_end[backward_halves]
    chosen_halves = np.where(is_forward, forward_halves, backward_halves)
    chain_of_segment = chain_end[chosen_halves]

    # Sort the segments by chain, and within a chain by falling distance to its end; the last key sorts first.
    order = np.lexsort((-steps_to_end[chosen_halves], chain_of_segment))

    # These three are by position in `order`.
    ordered_halves = chosen_halves[order]
    ordered_chains = chain_of_segment[order]
    starts_chain = np.diff(ordered_chains, prepend=-1) != 0  # -1 is no chain, so the first segment starts one

    # The rest are by chain. `start` has the position at which each begins, and lastly where the final one ends.
    start = np.concatenate([np.flatnonzero(starts_chain), [segment_count]])
    first_halves = ordered_halves[start[:-1]]
    last_halves = ordered_halves[start[1:] - 1]
    reversed_last_halves = last_halves ^ 1  # these start where the chains end
    return Chains(
        order=order, forward=is_forward[order], start=start, tail=tail[first_halves], head=tail[reversed_last_halves]
    )


def _compute_half_edge_chain_positions(successor: Ints) -> tuple[Ints, Ints, Ints]:
    """Return each half-edge's chain end and its steps to that end, and the half-edges on closed loops."""
    # `ahead` is the half-edge that lies `steps` further on. Each round doubles the steps, until the end is reached.
    ahead = successor.copy()
    steps = (successor != np.arange(len(successor))).astype(np.int64)  # 0 at a chain's end, else 1
    previous_unfinished_count = -1
    while True:
        unfinished = np.flatnonzero(successor[ahead] != ahead)
        # An open chain finishes from its end backwards: first the half-edges 1 step from it, then those up to 2, 4, 8
        # steps. While any of it is unfinished, each round therefore lowers the count. A ring never finishes.
        if len(unfinished) == 0 or len(unfinished) == previous_unfinished_count:
            return ahead, steps, unfinished
        previous_unfinished_count = len(unfinished)
        steps += steps[ahead]
        ahead = ahead[ahead]


def _pick_one_point_per_closed_loop(a: Ints, b: Ints, segments: Ints, point_count: int) -> Ints:
    links = (a[segments], b[segments])
    graph = scipy.sparse.coo_array((np.ones(len(segments)), links), shape=(point_count, point_count))
    _, loop_by_point = scipy.sparse.csgraph.connected_components(graph, directed=False)
    loop_points = np.unique(np.concatenate(links))
    _, first_of_each_loop = np.unique(loop_by_point[loop_points], return_index=True)
    return loop_points[first_of_each_loop]
