"""Snapping homes and facilities to the walking network, and reporting those that cannot be attached.

An edge of the network runs from junction `u` to junction `v`, as a chain of straight segments that are numbered in that
direction. "Ahead" means from u towards v, and "back" the opposite. A point's *foot* is the nearest spot on a segment:

    u ----+------- foot ---+------ v
                    |
                  point
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray

from mulin.engines.reach.costs import BLOCKED, Costs
from mulin.engines.reach.errors import BadPlace
from mulin.engines.reach.nearest_ways import Projections, find_crossed_barriers, project_onto_segments
from mulin.engines.reach.network import Network
from mulin.engines.reach.ways import Way

Ints = NDArray[np.int64]
Bools = NDArray[np.bool_]


@dataclass(frozen=True)
class Snap:
    """The positions of points snapped to the walking network.

    Parameters
    ----------
    edge, segment
        (D,) edge and segment of the foot of the perpendicular; -1 = not attached, because no way is near enough.
    along_mm
        (D,) millimetres from the segment's first point.
    offset_mm
        (D,) straight distance from the point to that foot; also measured where the point is not attached.
    lon7, lat7
        (D,) the points themselves.
    island
        (D,) attached, but to a part that is cut off from the main network.
    across
        (D,) a wall or water lies between the point and every way near enough. Over a wall the point is attached all
        the same, and over water it is not.

    """

    edge: Ints
    segment: Ints
    along_mm: Ints
    offset_mm: Ints
    lon7: Ints
    lat7: Ints
    island: Bools
    across: Bools

    def __len__(self) -> int:
        return len(self.edge)

    def take(self, which: ArrayLike) -> Snap:
        """Return the selected snapped points, in the given order."""
        indexes = np.asarray(which)
        return Snap(*(column[indexes] for column in self.columns()))

    def columns(self) -> tuple[Ints, Ints, Ints, Ints, Ints, Ints, Bools, Bools]:
        """Return the snapped points' arrays in the order of the constructor's parameters."""
        on_way = self.edge, self.segment, self.along_mm, self.offset_mm
        return *on_way, self.lon7, self.lat7, self.island, self.across

    def joined(self, other: Snap) -> Snap:
        """Return these snapped points followed by those of `other`."""
        return Snap(*(np.concatenate(pair) for pair in zip(self.columns(), other.columns(), strict=True)))

    def report(self) -> list[tuple[int, str]]:
        """List the points that are off the main network or attached only across a wall, each with a message."""
        problems = []
        for number in np.flatnonzero((self.edge < 0) | self.island | self.across).tolist():
            metres = int(self.offset_mm[number]) // 1000
            if self.edge[number] < 0:
                water_note = "，中间有水域阻隔" if self.across[number] else ""
                problems.append((number, f"距最近的道路 {metres:,} 米{water_note}，未接入路网"))
            elif self.island[number]:
                problems.append((number, "所在道路未与主路网连通"))
            else:
                problems.append((number, f"与 {metres:,} 米外的道路之间有围墙，可能漏绘了出入口或小路"))

        return problems


def snap(net: Network, lon7: ArrayLike, lat7: ArrayLike, max_m: float = 100.0) -> Snap:
    """Snap every point to its exact projection on the nearest segment of the walking network.

    Parameters
    ----------
    net
        The network.
    lon7, lat7
        (D,) WGS-84 in 1e-7 degree.
    max_m
        A point farther than this from any way is not attached.

    Raises
    ------
    BadPlace
        The two coordinates are not of one length, or not on the earth.

    Notes
    -----
    Of two equally near segments, the first is taken. Nobody walks through a wall or over water to reach a way, so if
    one lies between, the nearest unobstructed way within `max_m` is taken instead. If there is none, a way behind a
    wall is accepted, since the wall probably has a gate that is not on the map, and the point is marked as `across`. A
    way behind water is never accepted.

    """
    x7 = np.atleast_1d(np.asarray(lon7, np.int64))
    y7 = np.atleast_1d(np.asarray(lat7, np.int64))
    if x7.shape != y7.shape:
        raise BadPlace(f"经度有 {len(x7)} 个，纬度有 {len(y7)} 个，数量不一致")
    if len(x7) and (np.abs(x7).max() > 180 * 10**7 or np.abs(y7).max() > 85 * 10**7):
        raise BadPlace("部分点位的经纬度超出有效范围，单位应为千万分之一度")

    foot = project_onto_segments(net, x7, y7).nearest()  # the foot of the perpendicular on the nearest segment
    segment = foot.segment
    metres = foot.metres
    share = foot.share  # how far along its segment the foot lies, from 0 to 1
    attached = metres <= max_m

    across = np.zeros(len(x7), bool)
    obstructed_points = np.flatnonzero(attached & (find_crossed_barriers(net, x7, y7, foot) > 0))
    if len(obstructed_points):
        # A point with a wall or water before its nearest way is first detached and marked as `across`.
        attached[obstructed_points] = False
        across[obstructed_points] = True

        # Those for which an acceptable way is found are attached again. `new_foot.point` counts among the obstructed
        # points only: if these are [4, 7, 9], then 1 means point 7.
        new_foot, is_behind_wall = _find_acceptable_feet(net, x7[obstructed_points], y7[obstructed_points], max_m)
        reattached_points = obstructed_points[new_foot.point]
        segment[reattached_points] = new_foot.segment
        metres[reattached_points] = new_foot.metres
        share[reattached_points] = new_foot.share
        attached[reattached_points] = True
        across[reattached_points] = is_behind_wall

    edge = np.where(attached, net.seg_edge[segment], -1)
    # Part 0 is the main network. A detached point's edge of -1 reads the last edge, and `attached` masks that below.
    is_off_main_network = net.component[net.u[edge]] > 0
    return Snap(
        edge=edge,
        segment=np.where(attached, segment, -1),
        along_mm=np.where(attached, np.rint(share * net.length_mm[segment]).astype(np.int64), 0),
        offset_mm=np.rint(metres * 1000).astype(np.int64),
        lon7=x7,
        lat7=y7,
        island=attached & is_off_main_network,
        across=across,
    )


def _find_acceptable_feet(net: Network, lon7: Ints, lat7: Ints, max_m: float) -> tuple[Projections, Bools]:
    """Return each point's foot on the nearest unobstructed way within `max_m`, or else on the nearest behind a wall.

    The second result says which of the feet are behind a wall. A point that has water before every way gets no foot,
    so each foot's `point` gives the index in `lon7` of the point that it belongs to.
    """
    feet = project_onto_segments(net, lon7, lat7, max_m)  # one for each point and each segment near it
    barrier_flags = find_crossed_barriers(net, lon7, lat7, feet)  # `Way.WALL`, `Way.WATER`, both or 0
    is_unobstructed = barrier_flags == 0
    is_behind_wall_only = barrier_flags == int(Way.WALL)

    point_has_clear_way = np.zeros(len(lon7), bool)
    point_has_clear_way[feet.point[is_unobstructed]] = True

    is_last_resort = is_behind_wall_only & ~point_has_clear_way[feet.point]
    best_feet = feet.select_rows(is_unobstructed | is_last_resort).nearest()
    return best_feet, ~point_has_clear_way[best_feet.point]


def _concatenate_ranges(starts: Ints, lengths: Ints) -> Ints:
    """Join ranges of integers without a loop: starts [10, 40] and lengths [2, 3] give [10, 11, 40, 41, 42]."""
    range_offsets = np.cumsum(lengths) - lengths  # where each range begins in the result: [0, 2]
    place_in_range = np.arange(lengths.sum()) - np.repeat(range_offsets, lengths)  # [0, 1, 0, 1, 2]
    joined: Ints = np.repeat(starts, lengths) + place_in_range
    return joined


def find_pairs_on_same_edge(doors: Snap, points: Snap) -> tuple[Ints, Ints]:
    """Return every (home, facility) index pair whose two points lie on the same edge."""
    order = np.argsort(points.edge, kind="stable")
    edges = points.edge[order]

    # The points on a door's edge are one run of the sorted edges: `count` of them, from `first` on.
    first = np.searchsorted(edges, doors.edge, side="left")
    past_last = np.searchsorted(edges, doors.edge, side="right")
    count = np.where(doors.edge >= 0, past_last - first, 0)

    # Each door is repeated once for every point in its run.
    pair_doors = np.repeat(np.arange(len(doors)), count)
    pair_points = order[_concatenate_ranges(first, count)]
    return pair_doors, pair_points


def compute_same_edge_times(
    doors: Snap, foot: AccessCosts, points: Snap, goal: AccessCosts, pairs: tuple[Ints, Ints]
) -> Ints:
    """Return the milliseconds from each home to a point along their common edge, off-way distances included.

    `pairs` holds the indexes into `doors` and into `points`, as `find_pairs_on_same_edge` returns them. `foot` is the
    `AccessCosts` of the doors (it is not a spot on a segment), and `goal` is that of the points.
    """
    door_costs, point_costs = foot, goal
    door_indexes, point_indexes = pairs
    is_on_later_segment = points.segment[point_indexes] > doors.segment[door_indexes]
    is_on_same_segment = points.segment[point_indexes] == doors.segment[door_indexes]
    is_further_along = points.along_mm[point_indexes] >= doors.along_mm[door_indexes]
    is_point_ahead = is_on_later_segment | (is_on_same_segment & is_further_along)

    # `ahead` and `back` are running totals of the time in each direction, and both grow from u towards v:
    #     u --- door (ahead 50 s) --- point (ahead 80 s) --- v    walking ahead takes 80 - 50 = 30 s
    #     u --- point (back 40 s) --- door (back 75 s) ----- v    walking back takes 75 - 40 = 35 s
    walk_ahead_ms = point_costs.ahead[point_indexes] - door_costs.ahead[door_indexes]
    walk_back_ms = door_costs.back[door_indexes] - point_costs.back[point_indexes]
    on_way_ms = np.where(is_point_ahead, walk_ahead_ms, walk_back_ms)
    return on_way_ms + door_costs.offset_ms[door_indexes] + point_costs.offset_ms[point_indexes]


def snap_mid_edge_junctions(net: Network) -> Snap:
    """Return the junctions that what-if links added inside edges, as points snapped to those edges.

    A what-if link is a proposed new path. Where it joins an edge between its ends, `net.stations` has a junction.
    """
    stations = net.stations
    point = net.node_point[[station.node for station in stations]]
    return Snap(
        edge=np.array([station.edge for station in stations], np.int64),
        segment=np.array([station.segment for station in stations], np.int64),
        along_mm=np.array([station.along_mm for station in stations], np.int64),
        offset_mm=np.zeros(len(stations), np.int64),
        lon7=net.raw.lon7[point],
        lat7=net.raw.lat7[point],
        island=np.zeros(len(stations), bool),
        across=np.zeros(len(stations), bool),
    )


@dataclass(frozen=True)
class AccessCosts:
    """The times one walker needs between snapped points and the ends of their edges.

    Parameters
    ----------
    to_u, to_v
        (D,) milliseconds from the point to either end of its edge, `BLOCKED` if it cannot.
    from_u, from_v
        (D,) milliseconds from either end to the point.
    offset_ms
        (D,) the straight bit between the point and the way; it is part of the four above.
    ahead, back
        (D,) running totals of the times for walking ahead, and back, over all segments up to the point's foot. They
        work like milestones: if two feet on one edge have `ahead` 50 s and 80 s, the walk ahead between them is 30 s.

    """

    to_u: Ints
    to_v: Ints
    from_u: Ints
    from_v: Ints
    offset_ms: Ints
    ahead: Ints
    back: Ints


def compute_times_to_edge_ends(cost: Costs, points: Snap) -> AccessCosts:
    """Compute the times between snapped points and the ends of their edges; unattached points are blocked."""
    net = cost.net
    is_attached = points.edge >= 0
    # An unattached point borrows edge 0 for the arithmetic; its offset then blocks it.
    edge = np.where(is_attached, points.edge, 0)
    segment = np.where(is_attached, points.segment, 0)
    # The foot lies on the segment from a to b, and any other segments of the edge lie before a and after b:
    #     u ------ a --- foot --- b ------ v
    a_to_foot_ms, foot_to_a_ms = cost.part(segment, points.along_mm)
    foot_to_b_ms = cost.ahead[segment] - a_to_foot_ms
    b_to_foot_ms = cost.back[segment] - foot_to_a_ms

    # `sum_ahead[s]` and `sum_back[s]` are the total times of all segments before segment s. They work like milestones
    # at the start of each segment: the time between two places is the difference of their milestones.
    at_u = net.seg_start[edge]
    at_a = segment
    at_b = segment + 1
    at_v = net.seg_start[edge + 1]
    u_to_a_ms = cost.sum_ahead[at_a] - cost.sum_ahead[at_u]
    b_to_v_ms = cost.sum_ahead[at_v] - cost.sum_ahead[at_b]
    a_to_u_ms = cost.sum_back[at_a] - cost.sum_back[at_u]
    v_to_b_ms = cost.sum_back[at_v] - cost.sum_back[at_b]

    offset_ms = np.where(is_attached, points.offset_mm * 1000 // cost.walker.speed_mm_s, BLOCKED)
    return AccessCosts(
        to_u=offset_ms + foot_to_a_ms + a_to_u_ms,
        to_v=offset_ms + foot_to_b_ms + b_to_v_ms,
        from_u=u_to_a_ms + a_to_foot_ms + offset_ms,
        from_v=v_to_b_ms + b_to_foot_ms + offset_ms,
        offset_ms=offset_ms,
        ahead=cost.sum_ahead[at_a] + a_to_foot_ms,
        back=cost.sum_back[at_a] + foot_to_a_ms,
    )
