"""Isochrones: the areas one can walk to from a point within given times.

An edge of the network runs from junction u to junction v, and consists of straight segments with consecutive numbers.
Each segment runs from its point a to its point b, in the direction of the edge:

    u = a--b a--b a--b = v

`cost.ahead` is each segment's time from a to b, and `cost.back` its time from b to a. `cost.sum_ahead[s]` and
`cost.sum_back[s]` are the totals of all segments before segment s. A position on a segment is measured in millimetres
from a. The origin is snapped to such a position, `origin.along_mm` on `origin.segment`.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import shapely
from numpy.typing import NDArray
from shapely.geometry import mapping
from shapely.geometry.base import BaseGeometry

from mulin.engines.reach.costs import BLOCKED, UNREACHED, Costs
from mulin.engines.reach.errors import BadPlace
from mulin.engines.reach.nearest import convert_limit_to_ms, find_network_entry_junctions
from mulin.engines.reach.search import compute_junction_times
from mulin.engines.reach.snap import Snap, compute_times_to_edge_ends
from mulin.engines.reach.ways import metres_per_degree

Ints = NDArray[np.int64]
Floats = NDArray[np.float64]


class _SegmentParts(NamedTuple):
    """Stretches of segments as parallel arrays: stretch i covers `segment[i]` from `from_mm[i]` to `to_mm[i]`."""

    segment: Ints
    from_mm: Ints
    to_mm: Ints


@dataclass(frozen=True)
class Area:
    """The area reachable on foot within one time limit.

    Parameters
    ----------
    limit_s
        The limit.
    shape
        Polygons in degrees (longitude, latitude).
    metres
        Length of ways reached, each counted once.
    square_metres
        Area of the polygons.

    """

    limit_s: int
    shape: BaseGeometry
    metres: int
    square_metres: int

    def geojson(self) -> str:
        """Return the area as GeoJSON geometry, rounded to seven decimals."""
        rounded = shapely.set_precision(self.shape, 1e-7)
        return json.dumps(mapping(rounded), separators=(",", ":"))


def isochrone(cost: Costs, origin: Snap, limits_s: Sequence[int], width_m: float = 25.0) -> list[Area]:
    """Return the area reachable within each time limit: the reached parts of ways, widened on both sides.

    Parameters
    ----------
    cost, limits_s
        For whom, and how long, in seconds.
    origin
        One snapped point.
    width_m
        How far to either side of a way counts as reached.

    Raises
    ------
    BadPlace
        The origin is not attached to the network.
    BadQuestion
        A limit is not between 1 second and 12 hours.

    """
    if len(origin) != 1 or origin.edge[0] < 0:
        raise BadPlace("起点未接入路网，无法绘制步行可达范围")

    access_costs = compute_times_to_edge_ends(cost, origin)
    _, entry_nodes, entry_ms = find_network_entry_junctions(cost, origin, access_costs, towards=False)
    longest_ms = max(convert_limit_to_ms(limit) for limit in limits_s)
    [junction_times] = compute_junction_times(cost, [(entry_nodes, entry_ms)], longest_ms, towards=False)
    return [_build_reachable_area(cost, origin, junction_times, limit, width_m) for limit in limits_s]


def _build_reachable_area(
    cost: Costs, origin: Snap, junction_ms: NDArray[np.int32], limit_s: int, width_m: float
) -> Area:
    segment, from_mm, to_mm = _find_reachable_segment_parts(cost, origin, junction_ms, limit_s * 1000)
    net = cost.net

    # Each reached part becomes a straight line, in the network's metres.
    length = np.maximum(net.length_mm[segment], 1)[:, None]
    a = net.xy[net.seg_a[segment]]
    b = net.xy[net.seg_b[segment]]
    begin = a + (b - a) * (from_mm[:, None] / length)
    end = a + (b - a) * (to_mm[:, None] / length)
    lines = shapely.linestrings(np.stack([begin, end], axis=1))

    origin_xy = net.project(origin.lon7, origin.lat7)
    widened_ways = shapely.buffer(shapely.union_all(lines), width_m)
    origin_disc = shapely.buffer(shapely.Point(origin_xy[0]), width_m)
    shape = shapely.union_all([widened_ways, origin_disc])

    # The network's metres count from a reference point of its own, not from the walker's origin.
    reference_lon = net.origin[0] / 1e7
    reference_lat = net.origin[1] / 1e7
    east, north = metres_per_degree(np.array(reference_lat))

    def metres_to_degrees(xy: Floats) -> Floats:
        return xy / [float(east), float(north)] + [reference_lon, reference_lat]

    return Area(
        limit_s=limit_s,
        shape=shapely.transform(shape, metres_to_degrees),
        metres=int((to_mm - from_mm).sum()) // 1000,
        square_metres=int(shape.area),
    )


def _find_reachable_segment_parts(
    cost: Costs, origin: Snap, junction_ms: NDArray[np.int32], limit_ms: int
) -> _SegmentParts:
    """Return the reached parts of segments, without overlap; `junction_ms` is when each junction is reached."""
    net = cost.net
    edge = net.seg_edge
    size = len(net.seg_a)
    arrival_ms = np.where(junction_ms < UNREACHED, junction_ms.astype(np.int64), BLOCKED)

    # A walker reaches a segment's point a from junction u, over the edge's earlier segments, and its point b from
    # junction v, over the later ones. The difference of two running sums is the time of the segments between them.
    first_of_edge = net.seg_start[edge]
    past_last_of_edge = net.seg_start[edge + 1]
    segments = np.arange(size)
    u_to_a_ms = cost.sum_ahead[segments] - cost.sum_ahead[first_of_edge]
    v_to_b_ms = cost.sum_back[past_last_of_edge] - cost.sum_back[segments + 1]
    arrival_at_a_ms = arrival_ms[net.u[edge]] + u_to_a_ms
    arrival_at_b_ms = arrival_ms[net.v[edge]] + v_to_b_ms

    # Each segment is walked from a and from b. Where the two meet, the part from a covers it and the other is empty.
    length = net.length_mm
    walked_from_a_mm = _compute_distance_walked(limit_ms - arrival_at_a_ms, cost.ahead, length)
    walked_from_b_mm = _compute_distance_walked(limit_ms - arrival_at_b_ms, cost.back, length)
    is_fully_reached = walked_from_a_mm + walked_from_b_mm >= length
    parts_from_a = _SegmentParts(
        segments, from_mm=np.zeros(size, np.int64), to_mm=np.where(is_fully_reached, length, walked_from_a_mm)
    )
    parts_from_b = _SegmentParts(
        segments, from_mm=np.where(is_fully_reached, length, length - walked_from_b_mm), to_mm=length
    )
    pieces = [parts_from_a, parts_from_b]
    if origin.edge[0] >= 0:
        pieces = _add_reachable_parts_of_start_edge(cost, origin, limit_ms, pieces)

    segment, from_mm, to_mm = (np.concatenate(column) for column in zip(*pieces, strict=True))
    is_non_empty = to_mm > from_mm
    return _SegmentParts(segment[is_non_empty], from_mm[is_non_empty], to_mm[is_non_empty])


def _compute_distance_walked(remaining_ms: Ints, segment_ms: Ints, length: Ints) -> Ints:
    """Return the millimetres of each segment that can be walked in the remaining time."""
    passable = (remaining_ms > 0) & (segment_ms < BLOCKED)
    duration_ms = np.maximum(segment_ms, 1)
    usable_ms = np.where(passable, remaining_ms, 0)
    share = np.minimum(usable_ms, duration_ms) / duration_ms
    return np.where(passable, np.floor(length * share).astype(np.int64), 0)


def _compute_distance_walked_on_part(remaining_ms: int, part_ms: int, part_mm: int) -> int:
    """Return the millimetres of one part of a segment that can be walked in the remaining time."""
    [walked_mm] = _compute_distance_walked(np.array([remaining_ms]), np.array([part_ms]), np.array([part_mm]))
    return int(walked_mm)


def _walk_towards_v(cost: Costs, origin: Snap, remaining_ms: int) -> list[tuple[int, int, int]]:
    """Walk from the origin to the b of its segment, and then over each later segment of the edge from a to b."""
    net = cost.net
    past_last_segment = int(net.seg_start[int(origin.edge[0]) + 1])
    parts = []
    begin_mm = int(origin.along_mm[0])
    for seg in range(int(origin.segment[0]), past_last_segment):
        # `cost.part` returns the times from a to a position, and from that position back to a.
        a_to_begin_ms, _begin_to_a_ms = cost.part(np.array([seg]), np.array([begin_mm]))
        begin_to_b_ms = int(cost.ahead[seg]) - int(a_to_begin_ms[0])
        begin_to_b_mm = int(net.length_mm[seg]) - begin_mm
        walked_mm = _compute_distance_walked_on_part(remaining_ms, begin_to_b_ms, begin_to_b_mm)
        parts.append((seg, begin_mm, begin_mm + walked_mm))
        remaining_ms -= begin_to_b_ms
        begin_mm = 0
    return parts


def _walk_towards_u(cost: Costs, origin: Snap, remaining_ms: int) -> list[tuple[int, int, int]]:
    """Walk from the origin to the a of its segment, and then over each earlier segment of the edge from b to a."""
    net = cost.net
    first_segment = int(net.seg_start[int(origin.edge[0])])
    origin_segment = int(origin.segment[0])
    parts = []
    for seg in reversed(range(first_segment, origin_segment + 1)):
        begin_mm = int(origin.along_mm[0]) if seg == origin_segment else int(net.length_mm[seg])
        _a_to_begin_ms, [begin_to_a_ms] = cost.part(np.array([seg]), np.array([begin_mm]))
        walked_mm = _compute_distance_walked_on_part(remaining_ms, int(begin_to_a_ms), begin_mm)
        parts.append((seg, begin_mm - walked_mm, begin_mm))
        remaining_ms -= int(begin_to_a_ms)
    return parts


def _walk_along_start_edge(cost: Costs, origin: Snap, limit_ms: int) -> list[tuple[int, int, int]]:
    """Return the parts walked both ways from the origin along its own edge, as (segment, from mm, to mm).

    A segment that is not reached in time gives an empty part.
    """
    offset_ms = int(compute_times_to_edge_ends(cost, origin).offset_ms[0])  # from the origin onto its way
    remaining_ms = limit_ms - offset_ms
    return _walk_towards_v(cost, origin, remaining_ms) + _walk_towards_u(cost, origin, remaining_ms)


def _add_reachable_parts_of_start_edge(
    cost: Costs, origin: Snap, limit_ms: int, pieces: list[_SegmentParts]
) -> list[_SegmentParts]:
    """Add the stretches walked outwards from the origin along its own edge, merging those that overlap."""
    net = cost.net
    edge = int(origin.edge[0])
    own_parts = _walk_along_start_edge(cost, origin, limit_ms)

    # Parts of this edge that were reached from its junctions are merged with these.
    other_pieces = []
    for segments, lows, highs in pieces:
        on_edge = net.seg_edge[segments] == edge
        other_pieces.append(_SegmentParts(segments[~on_edge], lows[~on_edge], highs[~on_edge]))
        own_parts.extend(zip(segments[on_edge].tolist(), lows[on_edge].tolist(), highs[on_edge].tolist(), strict=True))

    merged_parts: list[tuple[int, int, int]] = []
    for seg in range(int(net.seg_start[edge]), int(net.seg_start[edge + 1])):
        stretches = [(low, high) for part_seg, low, high in own_parts if part_seg == seg]
        merged_parts.extend((seg, low, high) for low, high in _merge_intervals(stretches))

    segments, lows, highs = np.array(merged_parts, np.int64).reshape(-1, 3).T
    return [*other_pieces, _SegmentParts(segments, lows, highs)]


def _merge_intervals(stretches: list[tuple[int, int]]) -> list[tuple[int, int]]:
    merged: list[tuple[int, int]] = []
    for low, high in sorted(stretches):
        if high <= low:
            continue

        if merged and low <= merged[-1][1]:
            last_low, last_high = merged[-1]
            merged[-1] = (last_low, max(last_high, high))
        else:
            merged.append((low, high))
    return merged
