"""What-if links: a trial way between two points, added as new junctions and edges without changing the survey.

The survey (`net.raw`) has points, which are coordinates, and ways, which are lists of points. A segment joins two
consecutive points of a way. The search graph has junctions (nodes), each of which stands at a point, and edges, each a
chain of segments from junction `u` to junction `v`. A station is a junction that a link adds in the middle of an edge.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from mulin.engines.reach.costs import BLOCKED, Costs, compute_flat_ground_walking_times
from mulin.engines.reach.errors import BadPlace
from mulin.engines.reach.network import MidEdgeJunction, Network, label_connected_components
from mulin.engines.reach.snap import Snap
from mulin.engines.reach.ways import NO_HEIGHT, RawWays, Way, compute_distance_mm

Ints = NDArray[np.int64]


class _Segments(NamedTuple):
    """The segments of one edge: their two points, way, length, and the milliseconds in each direction."""

    a: Ints
    b: Ints
    way: Ints
    length: Ints
    ahead: Ints
    back: Ints


class _Position(NamedTuple):
    """A position on an edge; positions compare in the edge's direction."""

    segment: int
    along_mm: int


@dataclass
class _AddedEdges:
    """The edges to be appended to a network, with their segments."""

    u: list[int] = field(default_factory=list)
    v: list[int] = field(default_factory=list)
    segments: list[_Segments] = field(default_factory=list)

    def add_edge(self, u: int, v: int, segments: _Segments) -> None:
        self.u.append(u)
        self.v.append(v)
        self.segments.append(segments)


def link(cost: Costs, a: Snap, b: Snap, *, length_mm: int | None = None, flags: int = int(Way.FOOTPATH)) -> Costs:
    """Return the walking costs with a trial way added from a to b, for example through a new gate.

    Parameters
    ----------
    cost
        The walker on the network as it is.
    a, b
        One snapped point each; the way runs between the feet of their perpendiculars.
    length_mm
        Length of the way; None takes the straight line.
    flags
        Flags of `Way` for it.

    Raises
    ------
    BadPlace
        An end is not attached to the network, or a and b are not one point each.

    Notes
    -----
    The edge an end lies on stays as it is; the two parts of it become edges of their own to the new junction. So
    snapped doors and facilities stay valid, and no time changes except through the new way.

    """
    if len(a) != 1 or len(b) != 1:
        raise BadPlace("新通道须有一个起点和一个终点")

    for end, end_label in ((a, "起点"), (b, "终点")):
        if end.edge[0] < 0:
            raise BadPlace(f"新通道的{end_label}距最近的道路 {int(end.offset_mm[0]) // 1000:,} 米，未接入路网")

    # Each end of the link becomes a new junction, which stands at a new point. Both take the next free numbers.
    net = cost.net
    station_a = _build_station(a, node=net.size)
    station_b = _build_station(b, node=net.size + 1)
    point_count = len(net.raw.lon7)
    new_points = [point_count, point_count + 1]

    lon7_a, lat7_a = _locate_junction(net, station_a)
    lon7_b, lat7_b = _locate_junction(net, station_b)
    lon7 = [lon7_a, lon7_b]
    lat7 = [lat7_a, lat7_b]
    if length_mm is None:
        length_mm = _measure_straight_line_mm(lon7, lat7)

    # Join each new junction to the network, and then join the two by the new way. `net.stations` are those of earlier
    # links.
    added_edges = _AddedEdges()
    _connect_new_junction(cost, added_edges, station_a, [*net.stations], new_points)
    _connect_new_junction(cost, added_edges, station_b, [*net.stations, station_a], new_points)
    added_edges.add_edge(station_a.node, station_b.node, _build_link_segment(cost, new_points, length_mm, flags))

    stations = [*net.stations, station_a, station_b]
    return _build_costs_with_added_edges(
        cost, added_edges, stations, new_points=new_points, lon7=lon7, lat7=lat7, flags=flags
    )


def _build_station(end: Snap, *, node: int) -> MidEdgeJunction:
    return MidEdgeJunction(node=node, edge=int(end.edge[0]), segment=int(end.segment[0]), along_mm=int(end.along_mm[0]))


def _build_link_segment(cost: Costs, points: list[int], length_mm: int, flags: int) -> _Segments:
    """Return the only segment of the new way, which is taken to be flat."""
    lengths = np.array([max(length_mm, 1)])
    flat_ms, blocked = compute_flat_ground_walking_times(lengths, np.array([flags]), cost.walker)
    ms = np.where(blocked, BLOCKED, np.rint(flat_ms).astype(np.int64))
    way = np.array([len(cost.net.raw.flags)])  # the next free index
    point_from, point_to = points
    return _Segments(a=np.array([point_from]), b=np.array([point_to]), way=way, length=lengths, ahead=ms, back=ms)


def _locate_junction(net: Network, station: MidEdgeJunction) -> tuple[int, int]:
    """Return a mid-edge junction's longitude and latitude in 1e-7 degree."""
    point_a = net.seg_a[station.segment]
    point_b = net.seg_b[station.segment]
    share = station.along_mm / max(int(net.length_mm[station.segment]), 1)
    lon7 = _interpolate_coordinate(net.raw.lon7[point_a], net.raw.lon7[point_b], share)
    lat7 = _interpolate_coordinate(net.raw.lat7[point_a], net.raw.lat7[point_b], share)
    return lon7, lat7


def _measure_straight_line_mm(lon7: list[int], lat7: list[int]) -> int:
    """Return the distance between two points, given as their two longitudes and their two latitudes."""
    lon7_from, lon7_to = lon7
    lat7_from, lat7_to = lat7
    distances = compute_distance_mm(
        np.array([lon7_from]), np.array([lat7_from]), np.array([lon7_to]), np.array([lat7_to])
    )
    return int(distances[0])


def _interpolate_coordinate(begin: np.int64, end: np.int64, share: float) -> int:
    return int(begin) + round(share * int(end - begin))


def _connect_new_junction(
    cost: Costs,
    added_edges: _AddedEdges,
    station: MidEdgeJunction,
    stations: list[MidEdgeJunction],
    new_points: list[int],
) -> None:
    """Add edges from a new mid-edge junction to both ends of its edge and to other new junctions on it.

    `stations` are the earlier ones, without `station`. `new_points` are the points of the two junctions that this link
    adds. Those junctions are numbered from `net.size`, and are not yet in `net.node_point`.
    """
    net = cost.net

    def get_junction_point(node: int) -> int:
        return int(net.node_point[node]) if node < net.size else new_points[node - net.size]

    first_segment = int(net.seg_start[station.edge])
    last_segment = int(net.seg_start[station.edge + 1]) - 1
    u = int(net.u[station.edge])
    v = int(net.v[station.edge])
    position = _Position(station.segment, station.along_mm)

    edge_begin = _Position(first_segment, along_mm=0)
    edge_end = _Position(last_segment, along_mm=int(net.length_mm[last_segment]))
    station_point = get_junction_point(station.node)
    segments_from_u = _copy_segments_between(cost, edge_begin, position, (get_junction_point(u), station_point))
    added_edges.add_edge(u, station.node, segments_from_u)
    segments_to_v = _copy_segments_between(cost, position, edge_end, (station_point, get_junction_point(v)))
    added_edges.add_edge(station.node, v, segments_to_v)

    for other in stations:
        if other.edge == station.edge:
            other_position = _Position(other.segment, other.along_mm)
            tail, head = (station.node, other.node) if position <= other_position else (other.node, station.node)
            points = (get_junction_point(tail), get_junction_point(head))
            segments = _copy_segments_between(
                cost, min(position, other_position), max(position, other_position), points
            )
            added_edges.add_edge(tail, head, segments)


def _copy_segments_between(cost: Costs, begin: _Position, end: _Position, points: tuple[int, int]) -> _Segments:
    """Copy the segments between two positions on an edge, cut at both and ending at the given points."""
    net = cost.net
    segments = np.arange(begin.segment, end.segment + 1)
    from_mm = np.where(segments == begin.segment, begin.along_mm, 0)
    to_mm = np.where(segments == end.segment, end.along_mm, net.length_mm[segments])

    a = net.seg_a[segments].copy()
    b = net.seg_b[segments].copy()
    a[0], b[-1] = points

    # The time of a copied part is the time up to its far end less the time up to its near end.
    ahead_from_ms, back_from_ms = cost.part(segments, from_mm)
    ahead_to_ms, back_to_ms = cost.part(segments, to_mm)
    # Where a part ends with its segment, the segment's own time is used, so that the parts add up to the whole edge.
    reaches_end = to_mm >= net.length_mm[segments]
    ahead_to_ms = np.where(reaches_end, cost.ahead[segments], ahead_to_ms)
    back_to_ms = np.where(reaches_end, cost.back[segments], back_to_ms)
    return _Segments(
        a=a,
        b=b,
        way=net.seg_way[segments],
        length=to_mm - from_mm,
        ahead=ahead_to_ms - ahead_from_ms,
        back=back_to_ms - back_from_ms,
    )


def _add_way_to_survey(raw: RawWays, *, new_points: list[int], lon7: list[int], lat7: list[int], flags: int) -> RawWays:
    """Return a copy of the survey with two more points, and one way between them."""
    two_zeros = np.zeros(2, np.int64)
    return replace(
        raw,
        # These have one value for each point. The new points have no height, no gate or kerb (`spot`), and no id.
        lon7=np.concatenate([raw.lon7, lon7]),
        lat7=np.concatenate([raw.lat7, lat7]),
        height_cm=np.concatenate([raw.height_cm, two_zeros + NO_HEIGHT]),
        spot=np.concatenate([raw.spot, two_zeros]),
        point_id=np.concatenate([raw.point_id, two_zeros]),
        # `refs` lists the points of all ways, one way after another, and `length_mm` the step from each to the next.
        # A length of 0 means that none was surveyed; the link's real length is in its segment, in `added_edges`.
        refs=np.concatenate([raw.refs, new_points]),
        length_mm=np.concatenate([raw.length_mm, two_zeros]),
        # These have one value for each way. `start` holds where each begins in `refs`, and then where the last ends.
        start=np.append(raw.start, raw.start[-1] + 2),
        flags=np.append(raw.flags, flags | int(Way.DRAWN)),
        way_id=np.append(raw.way_id, 0),
        name=np.append(raw.name, 0),  # an index into `raw.names`, where 0 is the empty name
    )


def _concatenate_segments(parts: list[_Segments]) -> _Segments:
    return _Segments(
        a=np.concatenate([part.a for part in parts]),
        b=np.concatenate([part.b for part in parts]),
        way=np.concatenate([part.way for part in parts]),
        length=np.concatenate([part.length for part in parts]),
        ahead=np.concatenate([part.ahead for part in parts]),
        back=np.concatenate([part.back for part in parts]),
    )


def _build_costs_with_added_edges(
    cost: Costs,
    added_edges: _AddedEdges,
    stations: list[MidEdgeJunction],
    *,
    new_points: list[int],
    lon7: list[int],
    lat7: list[int],
    flags: int,
) -> Costs:
    """Return the costs on a copy of the network that has two more points, one way between them, and the new edges."""
    net = cost.net
    raw = _add_way_to_survey(net.raw, new_points=new_points, lon7=lon7, lat7=lat7, flags=flags)
    u = np.concatenate([net.u, added_edges.u])
    v = np.concatenate([net.v, added_edges.v])
    old_segments = _Segments(net.seg_a, net.seg_b, net.seg_way, net.length_mm, cost.ahead, cost.back)
    segments = _concatenate_segments([old_segments, *added_edges.segments])

    # `seg_start` holds each edge's first segment, and then the total. Adding edges of 2 and 1 segments to [0, 3, 5]
    # gives [0, 3, 5, 7, 8].
    segment_counts = [len(edge_segments.a) for edge_segments in added_edges.segments]
    seg_start = np.concatenate([net.seg_start, net.seg_start[-1] + np.cumsum(segment_counts)])

    extended_net = Network(
        raw=raw,
        node_point=np.concatenate([net.node_point, new_points]),
        u=u,
        v=v,
        seg_start=seg_start,
        seg_a=segments.a,
        seg_b=segments.b,
        seg_way=segments.way,
        length_mm=segments.length,
        component=label_connected_components(u, v, net.size + 2),
        outcomes=net.outcomes,
        stations=tuple(stations),
        # `links_from` is the first segment that belongs to a link. `net.surveyed` counts the segments before it.
        links_from=net.surveyed,
    )
    shut = np.concatenate([cost.shut, [False, False]])  # both new junctions are open
    return Costs(extended_net, cost.walker, segments.ahead, segments.back, shut)
