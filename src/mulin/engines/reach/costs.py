"""Walking costs per segment, in integer milliseconds so that sums do not depend on their order.

Because every cost is an integer, SciPy and an update after a change give the same answer
to the bit, and a shortest path is a set of equations anybody can check.

A segment is a straight piece of a way, from point a to point b. An edge is a run of segments from junction u to
junction v, and an arc is an edge walked in one direction. Array shapes count S segments, E edges and N junctions.
Edge e consists of the segments from `net.seg_start[e]` up to `net.seg_start[e + 1]`, each pointing from u towards v.

The searches run on a sparse N by N matrix. A slot is one stored cell of it, shared by all arcs between the same two
junctions in the same direction. `net.topology` puts the arc u -> v in row v and column u, so a search that goes from
row to column moves against the direction of walking.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property

import numpy as np
import scipy
from numpy.typing import NDArray

from mulin.engines.reach.errors import BadQuestion
from mulin.engines.reach.network import Network, gates
from mulin.engines.reach.walker import Walker
from mulin.engines.reach.ways import NO_HEIGHT, Spot, Way

Ints = NDArray[np.int64]
Times = NDArray[np.int32]
UNREACHED = 2**31 - 1  # "impassable" or "not reached" in the 32-bit times of arcs and junctions
# "Impassable" in the 64-bit times of segments. These are added up, and a sum that includes it is at least as large.
# Two million of them still fit into 64 bits.
BLOCKED = 1 << 42
WEEK = 7 * 24 * 60


@dataclass(frozen=True)
class Costs:
    """The time one type of walker needs for every segment of a network.

    Parameters
    ----------
    net, walker
        Of what and for whom.
    ahead, back
        (S,) milliseconds of every segment from a to b and from b to a, `BLOCKED` where it cannot be passed.
    shut
        (N,) junctions nobody passes now: closed gates, barriers, kerbs for wheels.

    """

    net: Network
    walker: Walker
    ahead: Ints
    back: Ints
    shut: NDArray[np.bool_]

    @cached_property
    def sum_ahead(self) -> Ints:
        """Return the running sums of the forward segment times, shape (S + 1,)."""
        return np.concatenate([[0], np.cumsum(self.ahead)])

    @cached_property
    def sum_back(self) -> Ints:
        """Return the running sums of the backward segment times, shape (S + 1,)."""
        return np.concatenate([[0], np.cumsum(self.back)])

    @cached_property
    def arc_ms(self) -> Times:
        """Return each edge's milliseconds u -> v, then v -> u, shape (2 E,); at least 1, `UNREACHED` if blocked."""
        net = self.net
        # An edge's time is the difference of the running sums at its first segment and at the next edge's.
        forward_ms = np.diff(self.sum_ahead[net.seg_start])
        backward_ms = np.diff(self.sum_back[net.seg_start])
        total = np.concatenate([forward_ms, backward_ms])
        is_edge_shut = self.shut[net.u] | self.shut[net.v]
        total[np.concatenate([is_edge_shut, is_edge_shut])] = BLOCKED
        return np.where(total < UNREACHED, np.maximum(total, 1), UNREACHED).astype(np.int32)

    @cached_property
    def to_goal(self) -> Times:
        """Return the slots' weights for searching backwards from a destination.

        The matrix already leads against the direction of walking, so each slot takes the time of its own arc.
        """
        return self._min_over_parallel_arcs(self.arc_ms)

    @cached_property
    def from_start(self) -> Times:
        """Return the slots' weights for searching forwards from a starting point.

        This search uses the same matrix as the backward one, but the walker goes the other way. So each slot takes
        the time of the opposite arc.
        """
        edge_count = len(self.net.u)
        u_to_v_ms = self.arc_ms[:edge_count]
        v_to_u_ms = self.arc_ms[edge_count:]
        opposite_arc_ms = np.concatenate([v_to_u_ms, u_to_v_ms])
        return self._min_over_parallel_arcs(opposite_arc_ms)

    def _min_over_parallel_arcs(self, arc_ms: Times) -> Times:
        """Return the least time in each slot of the sparse graph; parallel edges share a slot."""
        topology = self.net.topology
        if not len(topology.first):
            return np.empty(0, np.int32)
        ms_in_slot_order = arc_ms[topology.arcs]  # `arcs` has the arcs' numbers, sorted by slot
        return np.minimum.reduceat(ms_in_slot_order, topology.first)  # `first` is where each slot's arcs begin

    @cached_property
    def goal_graph(self) -> scipy.sparse.csr_array:
        """Return the SciPy graph for searching backwards from a destination; blocked arcs are infinite."""
        return self._build_sparse_graph(self.to_goal)

    @cached_property
    def start_graph(self) -> scipy.sparse.csr_array:
        """Return the SciPy graph for searching forwards from a starting point."""
        return self._build_sparse_graph(self.from_start)

    def _build_sparse_graph(self, weights: Times) -> scipy.sparse.csr_array:
        topology = self.net.topology
        size = self.net.size
        float_weights = np.where(weights < UNREACHED, weights.astype(np.float64), np.inf)
        return scipy.sparse.csr_array((float_weights, topology.indices, topology.indptr), shape=(size, size))

    def part(self, segment: Ints, along_mm: Ints) -> tuple[Ints, Ints]:
        """Return the milliseconds from each segment's point a to a spot `along_mm` into it, and from there back to a.

        The time is in proportion to the distance: 2 m into a segment of 10 m and 8000 ms take 1600 ms.
        """
        length = np.maximum(self.net.length_mm[segment], 1)
        blocked_part_ms = _compute_part_of_blocked_ms(along_mm, length)

        def compute_partial_ms(whole_ms: Ints) -> Ints:
            is_blocked = whole_ms >= BLOCKED
            passable_part_ms = np.where(is_blocked, 0, whole_ms) * along_mm // length
            return np.where(is_blocked, blocked_part_ms, passable_part_ms)

        return compute_partial_ms(self.ahead[segment]), compute_partial_ms(self.back[segment])


def _compute_part_of_blocked_ms(along_mm: Ints, length_mm: Ints) -> Ints:
    """Return the proportion of `BLOCKED` for a part of a blocked segment; 1 mm of 50 m takes more than a day.

    The time between two spots is the difference of their parts, which would be 0 if both had the full `BLOCKED`.
    """
    ms_per_mm = BLOCKED // length_mm  # dividing comes first, because `BLOCKED * along_mm` could overflow
    is_whole_segment = along_mm >= length_mm
    return np.where(is_whole_segment, BLOCKED, ms_per_mm * along_mm)


def costs(net: Network, walker: Walker, minute: int | None = None) -> Costs:
    """Compute the time a walker needs for every segment of the network.

    Parameters
    ----------
    net, walker
        Of what and for whom.
    minute
        Minute of the week (Monday 00:00 = 0) at which gates are judged; None takes every gate as open.

    Raises
    ------
    BadQuestion
        The minute is not one of a week.

    Notes
    -----
    Time on a segment is length / pace, times the factor of rough ground, times Tobler's factor
    exp(3.5 |s + 0.05|) / exp(0.175) for the grade s where both heights are known. A crossing or a kerb charges half its
    delay to each footpath segment that touches it, so that passing along the carriageway costs nothing.

    """
    if minute is not None and not 0 <= minute < WEEK:
        raise BadQuestion(f"第 {minute} 分钟超出范围，一周共 {WEEK} 分钟")

    flags = net.raw.flags[net.seg_way]
    flat_ms, blocked = compute_flat_ground_walking_times(net.length_mm, flags, walker)
    delay_ms = _compute_crossing_delays(net, walker, flags)

    times_by_direction = []
    steps = (flags & Way.STEPS) > 0
    for factor, too_steep in _compute_slope_factors(net, walker, steps):
        walking_ms = np.rint(flat_ms * factor).astype(np.int64) + delay_ms
        times_by_direction.append(np.where(blocked | too_steep, BLOCKED, walking_ms))

    ahead, back = times_by_direction
    return Costs(net, walker, ahead, back, _find_impassable_junctions(net, walker, minute))


def compute_flat_ground_walking_times(
    length_mm: Ints, flags: Ints, walker: Walker
) -> tuple[NDArray[np.float64], NDArray[np.bool_]]:
    """Return the walking milliseconds on flat ground for ways with these flags, and which are always blocked."""
    flat_ms = length_mm * 1000.0 / walker.speed_mm_s
    steps = (flags & Way.STEPS) > 0
    ramp = (flags & Way.RAMP) > 0
    # A walker with `wheels` takes a ramp instead of the stairs beside it, at the same pace as on rough ground.
    on_ramp = steps & ramp & walker.wheels
    rough = (flags & Way.ROUGH) > 0
    flat_ms = np.where(rough | on_ramp, flat_ms * (walker.rough_permille / 1000), flat_ms)

    climbed = steps & ~on_ramp
    blocked = (flags & Way.CLOSED) > 0
    if walker.stairs_ms_per_m is None:  # cannot climb stairs
        blocked |= climbed
    else:
        flat_ms = np.where(climbed, length_mm * (walker.stairs_ms_per_m / 1000), flat_ms)

    # The ways that are unfit for wheelchairs (NO_WHEELS) are closed to the walkers who cannot get over a kerb.
    can_pass_kerbs = walker.kerb_ms is not None
    if not can_pass_kerbs:
        blocked |= (flags & Way.NO_WHEELS) > 0

    return flat_ms, blocked


def _compute_crossing_delays(net: Network, walker: Walker, flags: Ints) -> Ints:
    """Return each segment's milliseconds of waiting: on a footpath, half the wait at each of its two points."""
    wait = np.zeros(len(net.raw.spot), np.int64)  # by point
    for key, kind in (("signals", Spot.SIGNALS), ("marked", Spot.MARKED), ("unmarked", Spot.UNMARKED)):
        wait[(net.raw.spot & kind) > 0] += walker.crossing_ms.get(key, 0)
    wait[(net.raw.spot & Spot.KERB) > 0] += walker.kerb_ms or 0
    on_foot = (flags & Way.FOOTPATH) > 0
    return np.where(on_foot, wait[net.seg_a] // 2 + wait[net.seg_b] // 2, 0)


def _compute_slope_factors(
    net: Network, walker: Walker, steps: NDArray[np.bool_]
) -> list[tuple[NDArray[np.float64], NDArray[np.bool_]]]:
    """Return each segment's slope factor and whether it is too steep, in both directions; stairs are exempt."""
    height_a = net.raw.height_cm[net.seg_a]
    height_b = net.raw.height_cm[net.seg_b]
    has_grade = (height_a != NO_HEIGHT) & (height_b != NO_HEIGHT) & ~steps
    rise_mm = (height_b - height_a) * 10.0
    # 1 cm over 1 mm is a survey error, not a wall: grades are taken over at least a metre.
    run_mm = np.maximum(net.length_mm, 1000)
    grade = np.where(has_grade, rise_mm / run_mm, 0.0)
    limit = np.inf if walker.max_grade_permille is None else walker.max_grade_permille / 1000

    factors = []
    for slope in (grade, -grade):
        tobler = np.exp(3.5 * np.abs(slope + 0.05) - 0.175) if walker.slope == "tobler" else np.ones(len(slope))
        too_steep = has_grade & (np.abs(slope) > limit)
        factors.append((np.where(has_grade, tobler, 1.0), too_steep))

    return factors


def _find_impassable_junctions(net: Network, walker: Walker, minute: int | None) -> NDArray[np.bool_]:
    spot = net.raw.spot[net.node_point]
    shut = (spot & Spot.SHUT) > 0
    if walker.kerb_ms is None:
        shut |= (spot & (Spot.KERB | Spot.NARROW)) > 0

    if minute is not None:
        for node, hours in gates(net).items():
            is_open = not hours or any(start <= minute < end for start, end in hours)
            if not is_open:
                shut[node] = True

    return shut


def closed(cost: Costs, edges: Iterable[int]) -> Costs:
    """Return a copy of the walking costs with the given edges closed."""
    ahead = cost.ahead.copy()
    back = cost.back.copy()
    for edge in edges:
        segments = slice(int(cost.net.seg_start[edge]), int(cost.net.seg_start[edge + 1]))
        ahead[segments] = back[segments] = BLOCKED
    return replace(cost, ahead=ahead, back=back)


def gate_closed(cost: Costs, nodes: Iterable[int]) -> Costs:
    """Return a copy of the walking costs with the given junctions (gates) closed."""
    shut = cost.shut.copy()
    shut[list(nodes)] = True
    return replace(cost, shut=shut)
