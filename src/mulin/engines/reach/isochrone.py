"""Isochrones: the areas one can walk to from a point within given times."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass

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
        raise BadPlace("起点没有接上路网，画不出能走到的范围")

    foot = compute_times_to_edge_ends(cost, origin)
    _, node, ms = find_network_entry_junctions(cost, origin, foot, towards=False)
    longest_ms = max(convert_limit_to_ms(limit) for limit in limits_s)
    [junction_times] = compute_junction_times(cost, [(node, ms)], longest_ms, towards=False)
    return [_build_reachable_area(cost, origin, junction_times, limit, width_m) for limit in limits_s]


def _build_reachable_area(cost: Costs, origin: Snap, time: NDArray[np.int32], limit_s: int, width_m: float) -> Area:
    segment, low, high = _find_reachable_segment_parts(cost, origin, time, limit_s * 1000)
    net = cost.net
    length = np.maximum(net.length_mm[segment], 1)[:, None]
    a = net.xy[net.seg_a[segment]]
    b = net.xy[net.seg_b[segment]]
    begin = a + (b - a) * (low[:, None] / length)
    end = a + (b - a) * (high[:, None] / length)
    lines = shapely.linestrings(np.stack([begin, end], axis=1))

    origin_xy = net.project(origin.lon7, origin.lat7)
    widened_ways = shapely.buffer(shapely.union_all(lines), width_m)
    origin_disc = shapely.buffer(shapely.Point(origin_xy[0]), width_m)
    shape = shapely.union_all([widened_ways, origin_disc])
    origin_lon = net.origin[0] / 1e7
    origin_lat = net.origin[1] / 1e7
    east, north = metres_per_degree(np.array(origin_lat))

    def metres_to_degrees(xy: Floats) -> Floats:
        return xy / [float(east), float(north)] + [origin_lon, origin_lat]

    return Area(
        limit_s=limit_s,
        shape=shapely.transform(shape, metres_to_degrees),
        metres=int((high - low).sum()) // 1000,
        square_metres=int(shape.area),
    )


def _find_reachable_segment_parts(
    cost: Costs, origin: Snap, time: NDArray[np.int32], limit: int
) -> tuple[Ints, Ints, Ints]:
    """Return the reached parts of segments as (segment, from mm, to mm), without overlap."""
    net = cost.net
    edge = net.seg_edge
    size = len(net.seg_a)
    time64 = np.where(time < UNREACHED, time.astype(np.int64), BLOCKED)

    # When each segment's two ends, a and b, are reached from the junctions at the ends of its edge.
    first = net.seg_start[edge]
    last = net.seg_start[edge + 1]
    segments = np.arange(size)
    from_a = time64[net.u[edge]] + cost.sum_ahead[segments] - cost.sum_ahead[first]
    from_b = time64[net.v[edge]] + cost.sum_back[last] - cost.sum_back[segments + 1]

    # Each segment is walked from a and from b; where the two parts meet, the first covers it all.
    length = net.length_mm
    ahead = _compute_distance_walked(limit - from_a, cost.ahead, length)
    back = _compute_distance_walked(limit - from_b, cost.back, length)
    is_fully_reached = ahead + back >= length
    pieces = [
        (segments, np.zeros(size, np.int64), np.where(is_fully_reached, length, ahead)),
        (segments, np.where(is_fully_reached, length, length - back), length),
    ]
    if origin.edge[0] >= 0:
        pieces = _add_reachable_parts_of_start_edge(cost, origin, limit, pieces)

    segment, low, high = (np.concatenate(column) for column in zip(*pieces, strict=True))
    is_non_empty = high > low
    return segment[is_non_empty], low[is_non_empty], high[is_non_empty]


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


def _add_reachable_parts_of_start_edge(
    cost: Costs, origin: Snap, limit: int, pieces: list[tuple[Ints, Ints, Ints]]
) -> list[tuple[Ints, Ints, Ints]]:
    """Add the stretches walked outwards from the origin along its own edge, merging those that overlap."""
    net = cost.net
    edge = int(origin.edge[0])
    origin_segment = int(origin.segment[0])
    edge_segments = range(int(net.seg_start[edge]), int(net.seg_start[edge + 1]))
    offset_ms = int(compute_times_to_edge_ends(cost, origin).offset_ms[0])

    # Forwards from the origin to the end of its edge.
    own_parts: list[tuple[int, int, int]] = []
    spent_ms = offset_ms
    begin_mm = int(origin.along_mm[0])
    for seg in range(origin_segment, edge_segments.stop):
        ahead_ms, _back_ms = cost.part(np.array([seg]), np.array([begin_mm]))
        rest_ms = int(cost.ahead[seg]) - int(ahead_ms[0])
        rest_mm = int(net.length_mm[seg]) - begin_mm
        walked_mm = _compute_distance_walked_on_part(limit - spent_ms, rest_ms, rest_mm)
        own_parts.append((seg, begin_mm, begin_mm + walked_mm))
        spent_ms += rest_ms
        begin_mm = 0

    # Backwards from the origin to the start of its edge.
    spent_ms = offset_ms
    for seg in range(origin_segment, edge_segments.start - 1, -1):
        end_mm = int(origin.along_mm[0]) if seg == origin_segment else int(net.length_mm[seg])
        _ahead_ms, back_ms = cost.part(np.array([seg]), np.array([end_mm]))
        rest_ms = int(back_ms[0])
        walked_mm = _compute_distance_walked_on_part(limit - spent_ms, rest_ms, end_mm)
        own_parts.append((seg, end_mm - walked_mm, end_mm))
        spent_ms += rest_ms

    # Parts of this edge that were reached from its junctions are merged with these.
    other_pieces = []
    for segments, lows, highs in pieces:
        on_edge = net.seg_edge[segments] == edge
        other_pieces.append((segments[~on_edge], lows[~on_edge], highs[~on_edge]))
        own_parts.extend(zip(segments[on_edge].tolist(), lows[on_edge].tolist(), highs[on_edge].tolist(), strict=True))

    merged_parts: list[tuple[int, int, int]] = []
    for seg in edge_segments:
        stretches = [(low, high) for part_seg, low, high in own_parts if part_seg == seg]
        merged_parts.extend((seg, low, high) for low, high in _merge_intervals(stretches))

    segments, lows, highs = np.array(merged_parts, np.int64).reshape(-1, 3).T
    return [*other_pieces, (segments, lows, highs)]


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
