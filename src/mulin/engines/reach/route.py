"""The route from one home to one facility: directions in words, or the obstacle that blocks it.

The network consists of junctions and of edges between them. Edge `e` runs from junction `net.u[e]` to `net.v[e]`. It
is a chain of straight segments, numbered from `seg_start[e]` up to `seg_start[e + 1]`, each from point `seg_a` to point
`seg_b`. An arc is an edge walked in one direction: of E edges, arc `e` goes from u to v, and arc `E + e` from v to u.
A need is a type of facility, such as a pharmacy.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from itertools import groupby, pairwise

import numpy as np
from numpy.typing import NDArray

from mulin.engines.reach.costs import BLOCKED, UNREACHED, Costs, costs
from mulin.engines.reach.nearest import MAX_LIMIT_S, Reach, compute_home_to_facility_times, nearest
from mulin.engines.reach.snap import Snap, compute_times_to_edge_ends
from mulin.engines.reach.ways import NO_HEIGHT, Spot, Way

Ints = NDArray[np.int64]
SegmentSpan = tuple[int, int, int]  # segment, from mm, to mm (measured from its a; falling = walked backwards)
CROSSINGS = Spot.SIGNALS | Spot.MARKED | Spot.UNMARKED
_LEAST_STAIRS_MM = 1000  # less is not mentioned
_LEAST_CLIMB_CM = 300


@dataclass(frozen=True)
class Leg:
    """One leg of a route, along one street and of one kind: `way`, `path`, `steps` or `ramp`."""

    name: str
    kind: str
    metres: int
    turn: str = ""  # 左转, 右转, 直行 or 掉头 before it; empty at the start


@dataclass(frozen=True)
class Obstacle:
    """The first obstacle on a route that the walker cannot pass."""

    kind: str  # steps, kerb, gate, barrier, steep, unfit, works
    sentence: str
    lon7: int
    lat7: int


@dataclass(frozen=True)
class Route:
    """The route from one home to its nearest facility of one type.

    Parameters
    ----------
    facility
        Its number within the need; -1 = out of reach.
    seconds, metres, stairs_m, climb_m, crossings, off_m
        Whole walk; -1 seconds = out of reach. `off_m` is the straight bit at both ends that is not on a mapped way.
    points
        (lon7, lat7) along the way, door and facility included.
    legs
        In walking order.
    obstacle
        Where out of reach only for this walker: what is in the way.
    sentence
        All of it in one sentence.

    """

    facility: int
    seconds: int
    metres: int
    stairs_m: int
    climb_m: int
    crossings: int
    off_m: int
    points: tuple[tuple[int, int], ...]
    legs: tuple[Leg, ...]
    obstacle: Obstacle | None
    sentence: str


def _divide_rounding_up(dividend: int, divisor: int) -> int:
    return -(-dividend // divisor)


def explain(reach: Reach, door: Snap, need: str, name: str = "", facility_name: str = "") -> Route:
    """Describe the route from a home to its nearest facility, or the reason why none is in reach.

    Parameters
    ----------
    reach
        From `nearest`.
    door
        One snapped point.
    need
        Key of the need in `reach`.
    name, facility_name
        How the need and the facility are called in the sentence; by default the key, and nothing.

    Raises
    ------
    BadQuestion
        The answer does not know the need.

    """
    need_number = reach.index(need)
    name = name or need
    access_costs = compute_times_to_edge_ends(reach.cost, door)
    # Each array has one entry, as there is one door.
    times, facilities, first_junctions = compute_home_to_facility_times(reach, need_number, door, access_costs)
    if times[0] == UNREACHED:
        return _explain_unreachable(reach, need_number, door, name)

    facility = int(facilities[0])
    goal = reach.places[need_number].take([facility])
    pieces = trace_route_segments(reach, need_number, door, goal, int(first_junctions[0]))
    place_label = f"{facility_name}（{name}）" if facility_name else f"最近的{name}"
    return _describe_route(reach.cost, door, goal, pieces, facility=facility, ms=int(times[0]), place=place_label)


def _sum_climb_cm(cost: Costs, pieces: list[SegmentSpan]) -> int:
    net = cost.net
    climb_cm = 0
    for seg, begin, end in pieces:
        near_point, far_point = (net.seg_a[seg], net.seg_b[seg]) if end >= begin else (net.seg_b[seg], net.seg_a[seg])
        start_height = int(net.raw.height_cm[near_point])
        end_height = int(net.raw.height_cm[far_point])
        if NO_HEIGHT not in {start_height, end_height}:
            rise_cm = max(end_height - start_height, 0)
            climb_cm += rise_cm * abs(end - begin) // max(int(net.length_mm[seg]), 1)  # for the part that is walked
    return climb_cm


def _count_crossings(cost: Costs, pieces: list[SegmentSpan], segment_flags: Ints) -> int:
    """Count the pedestrian crossings at which a route crosses a road.

    On the map, a crossing is a point that a road shares with the footpath across it. A route along the road passes the
    same point without crossing anything, so the point only counts if the route arrives and leaves on a footpath.
    """
    net = cost.net
    crossings = 0
    for (seg, begin, end), (next_seg, _begin, _end) in pairwise(pieces):
        far_point = net.seg_b[seg] if end >= begin else net.seg_a[seg]
        are_both_footpaths = segment_flags[seg] & segment_flags[next_seg] & Way.FOOTPATH
        if are_both_footpaths and net.raw.spot[far_point] & CROSSINGS:
            crossings += 1
    return crossings


def _describe_route(
    cost: Costs, door: Snap, goal: Snap, pieces: list[SegmentSpan], *, facility: int, ms: int, place: str
) -> Route:
    net = cost.net
    segment_flags = net.raw.flags[net.seg_way]
    length_mm = sum(abs(end - begin) for _, begin, end in pieces)
    stairs_mm = sum(abs(end - begin) for seg, begin, end in pieces if segment_flags[seg] & Way.STEPS)
    off_way_mm = int(door.offset_mm[0] + goal.offset_mm[0])
    climb_cm = _sum_climb_cm(cost, pieces)
    crossings = _count_crossings(cost, pieces, segment_flags)

    metres = (length_mm + off_way_mm) // 1000
    details = []
    if stairs_mm >= _LEAST_STAIRS_MM:
        details.append(f"其中台阶 {stairs_mm // 1000} 米")
    if crossings:
        details.append(f"过街 {crossings} 次")
    if climb_cm >= _LEAST_CLIMB_CM:
        details.append(f"上坡 {climb_cm // 100} 米")

    minutes = max(_divide_rounding_up(ms, 60000), 1)
    return Route(
        facility=facility,
        seconds=_divide_rounding_up(ms, 1000),
        metres=metres,
        stairs_m=stairs_mm // 1000,
        climb_m=climb_cm // 100,
        crossings=crossings,
        off_m=off_way_mm // 1000,
        points=_build_route_polyline(cost, door, goal, pieces),
        legs=_group_spans_into_legs(cost, pieces),
        obstacle=None,
        sentence="，".join([f"到{place}步行约 {minutes} 分钟", f"{metres:,} 米", *details]) + "。",
    )


def _reverse_spans(spans: list[SegmentSpan]) -> list[SegmentSpan]:
    return [(seg, end, begin) for seg, begin, end in reversed(spans)]


def _list_arcs_between(cost: Costs, node: int, next_node: int) -> Ints:
    """Return the arcs that lead from `node` to `next_node`; two junctions may be joined by several edges."""
    topology = cost.net.topology
    # The topology is a matrix for searching backwards from a goal, so a walk's end is the row and its start the column.
    # A slot is the number of one cell of that matrix.
    slot = topology.get_arc_slot(row=next_node, column=node)

    # `topology.arcs` lists the arcs of all slots, one slot after another, and `topology.first` says where each begins.
    is_last_slot = slot + 1 >= len(topology.first)
    start = int(topology.first[slot])
    stop = len(topology.arcs) if is_last_slot else int(topology.first[slot + 1])
    return topology.arcs[start:stop]


def _find_fastest_arc(cost: Costs, node: int, next_node: int) -> int:
    parallel_arcs = _list_arcs_between(cost, node, next_node)
    return int(parallel_arcs[np.argmin(cost.arc_ms[parallel_arcs])])


def trace_route_segments(reach: Reach, number: int, door: Snap, goal: Snap, first: int) -> list[SegmentSpan]:
    """Return the segment spans walked from a home's snapped position to the facility's.

    `number` is that of the need, and `first` the first junction on the way, or -1 if the walk passes none.
    """
    cost = reach.cost
    net = reach.cost.net
    door_position = int(door.segment[0]), int(door.along_mm[0])
    goal_position = int(goal.segment[0]), int(goal.along_mm[0])
    if first < 0:
        return _list_segment_spans_between(cost, door_position, goal_position)

    # The route has three parts: from the door to the first junction, from junction to junction, and on to the goal.
    # `next_junctions` gives for each junction the next one on the fastest way to a facility, or -1 at the last.
    next_junctions, _facilities = reach.tree(number)
    pieces = _trace_route_to_junction(cost, int(door.edge[0]), door_position, first)
    node = first
    edge_count = len(net.u)
    while next_junctions[node] >= 0:
        next_node = int(next_junctions[node])
        arc = _find_fastest_arc(cost, node, next_node)

        # Arcs from `edge_count` on walk their edge backwards.
        edge = arc % edge_count
        segments = range(int(net.seg_start[edge]), int(net.seg_start[edge + 1]))
        edge_spans = [(seg, 0, int(net.length_mm[seg])) for seg in segments]
        pieces += edge_spans if arc < edge_count else _reverse_spans(edge_spans)
        node = next_node

    # The last part is traced from the goal to the last junction, although it is walked the other way.
    spans_from_goal = _trace_route_to_junction(cost, int(goal.edge[0]), goal_position, node, walked_in_reverse=True)
    return pieces + _reverse_spans(spans_from_goal)


def _trace_route_to_junction(
    cost: Costs, edge: int, position: tuple[int, int], node: int, *, walked_in_reverse: bool = False
) -> list[SegmentSpan]:
    """Return the fastest spans from a position on an edge to the junction `node`, which lies on the same edge.

    The junction is an end of the edge, or one of `net.stations`, where a proposed new path (a what-if link) joins the
    edge. With `walked_in_reverse`, the spans are timed for the walk from the junction to the position.
    """
    net = cost.net
    first_segment = int(net.seg_start[edge])
    last_segment = int(net.seg_start[edge + 1]) - 1

    # The junction's positions on the edge, as (segment, mm); both ends of a loop are the same junction.
    targets = []
    if net.u[edge] == node:
        targets.append((first_segment, 0))
    if net.v[edge] == node:
        targets.append((last_segment, int(net.length_mm[last_segment])))
    targets += [
        (station.segment, station.along_mm) for station in net.stations if station.node == node and station.edge == edge
    ]

    def compute_walking_ms(pieces: list[SegmentSpan]) -> int:
        return sum_walking_ms(cost, _reverse_spans(pieces) if walked_in_reverse else pieces)

    routes = [_list_segment_spans_between(cost, position, target) for target in targets]
    return min(routes, key=compute_walking_ms)


def sum_walking_ms(cost: Costs, pieces: list[SegmentSpan]) -> int:
    """Return the milliseconds needed to walk the spans; on a slope this depends on their direction."""
    total_ms = 0
    for seg, begin, end in pieces:
        # Each array has two times: between the segment's point a and `begin`, and between a and `end`.
        times_from_a, times_to_a = cost.part(np.array([seg, seg]), np.array([begin, end]))
        is_walked_away_from_a = end >= begin
        begin_ms, end_ms = times_from_a if is_walked_away_from_a else times_to_a
        total_ms += abs(int(end_ms - begin_ms))
    return total_ms


def _list_segment_spans_between(cost: Costs, start: tuple[int, int], finish: tuple[int, int]) -> list[SegmentSpan]:
    if start > finish:
        return _reverse_spans(_list_segment_spans_between(cost, finish, start))

    first_segment, start_mm = start
    last_segment, finish_mm = finish
    spans = []
    for seg in range(first_segment, last_segment + 1):
        begin = start_mm if seg == first_segment else 0
        end = finish_mm if seg == last_segment else int(cost.net.length_mm[seg])
        spans.append((seg, begin, end))
    return spans


def _interpolate_position(cost: Costs, segment: int, along_mm: int) -> tuple[int, int]:
    net = cost.net
    a = net.seg_a[segment]
    b = net.seg_b[segment]
    length = max(int(net.length_mm[segment]), 1)

    def interpolate(axis: Ints) -> int:
        return int(axis[a]) + int(axis[b] - axis[a]) * along_mm // length

    return interpolate(net.raw.lon7), interpolate(net.raw.lat7)


def _build_route_polyline(
    cost: Costs, door: Snap, goal: Snap, pieces: list[SegmentSpan]
) -> tuple[tuple[int, int], ...]:
    points = [(int(door.lon7[0]), int(door.lat7[0]))]
    for seg, begin, end in pieces:
        points += [_interpolate_position(cost, seg, begin), _interpolate_position(cost, seg, end)]
    points.append((int(goal.lon7[0]), int(goal.lat7[0])))
    return tuple(point for point, _repeats in groupby(points))  # without consecutive repeats


@dataclass
class _Stretch:
    """Consecutive spans of one street and kind, with the bearings at which they begin and end."""

    name: str
    kind: str
    length_mm: int
    first_bearing: float
    last_bearing: float


def _get_leg_kind(flags: int, *, wheels: bool) -> str:
    if flags & Way.STEPS:
        return "ramp" if wheels and flags & Way.RAMP else "steps"
    return "path" if flags & Way.FOOTPATH else "way"


def _group_spans_into_legs(cost: Costs, pieces: list[SegmentSpan]) -> tuple[Leg, ...]:
    net = cost.net
    raw = cost.net.raw
    stretches: list[_Stretch] = []
    for seg, begin, end in pieces:
        if begin == end:
            continue

        way = net.seg_way[seg]
        name = raw.names[int(raw.name[way])]
        kind = _get_leg_kind(int(raw.flags[way]), wheels=cost.walker.wheels)
        dx, dy = net.xy[net.seg_b[seg]] - net.xy[net.seg_a[seg]]
        bearing = float(np.degrees(np.arctan2(dx, dy)))
        if end < begin:  # walked backwards
            bearing += 180.0

        if stretches and (stretches[-1].name, stretches[-1].kind) == (name, kind):
            stretches[-1].length_mm += abs(end - begin)
            stretches[-1].last_bearing = bearing
        else:
            stretches.append(
                _Stretch(name, kind, length_mm=abs(end - begin), first_bearing=bearing, last_bearing=bearing)
            )

    legs = []
    for index, stretch in enumerate(stretches):
        turn = _describe_turn(stretch.first_bearing - stretches[index - 1].last_bearing) if index else ""
        metres = _divide_rounding_up(stretch.length_mm, 1000)
        legs.append(Leg(stretch.name, stretch.kind, metres, turn))

    return tuple(legs)


def _describe_turn(degrees: float) -> str:
    angle = (degrees + 180) % 360 - 180  # from -180 (left) to 180 (right)
    if abs(angle) < 45:
        return "直行"
    if abs(angle) > 150:
        return "掉头"
    return "右转" if angle > 0 else "左转"


def _explain_unreachable(reach: Reach, number: int, door: Snap, name: str) -> Route:
    """Explain why no facility is in reach: the home is off the network, none exists, an obstacle, or distance."""
    minutes = reach.limit_ms // 60000
    obstacle = None
    if door.edge[0] < 0:
        sentence = f"这里离最近的道路 {int(door.offset_mm[0]) // 1000:,} 米，暂时无法估算到{name}的步行时间。"
    elif not len(reach.places[number]):
        sentence = f"还没有登记{name}。"
    else:
        obstacle = _find_blocking_obstacle(reach, number, door)
        ending = f"：路上{obstacle.sentence}。" if obstacle else "。"
        sentence = f"{minutes} 分钟内走不到{name}{ending}"

    return Route(
        facility=-1,
        seconds=-1,
        metres=-1,
        stairs_m=0,
        climb_m=0,
        crossings=0,
        off_m=0,
        points=(),
        legs=(),
        obstacle=obstacle,
        sentence=sentence,
    )


def _compute_unhindered_costs(cost: Costs) -> Costs:
    """Return the times that the same walker would need if no obstacle stopped them."""
    # A walker's time for stairs or for a kerb is None if they cannot pass it. Such stairs now count as level ground,
    # and such a kerb takes no time.
    level_ms_per_m = 1_000_000 // cost.walker.speed_mm_s
    unhindered_walker = replace(
        cost.walker,
        stairs_ms_per_m=cost.walker.stairs_ms_per_m or level_ms_per_m,
        kerb_ms=cost.walker.kerb_ms or 0,
        max_grade_permille=None,
    )
    return _lift_closures(costs(cost.net, unhindered_walker))


def _lift_closures(cost: Costs) -> Costs:
    """Return the costs with every segment and junction open, such as those closed by road works or a locked gate.

    `ahead` and `back` are each segment's time from a to b and from b to a. `shut` marks the impassable junctions.
    """
    is_blocked = (cost.ahead >= BLOCKED) | (cost.back >= BLOCKED)
    level_ms = cost.net.length_mm * 1000 // cost.walker.speed_mm_s
    return replace(
        cost,
        ahead=np.where(is_blocked, level_ms, cost.ahead),
        back=np.where(is_blocked, level_ms, cost.back),
        shut=np.zeros(cost.net.size, bool),
    )


def _find_blocking_obstacle(reach: Reach, number: int, door: Snap) -> Obstacle | None:
    """Find the route that ignores all obstacles, and return the first one on it that stops this pedestrian."""
    unhindered_cost = _compute_unhindered_costs(reach.cost)

    # Only a way that would fit into the limit makes an obstacle the reason.
    limit_s = min(max(reach.limit_ms // 1000, 1), MAX_LIMIT_S)
    unhindered_reach = nearest(unhindered_cost, {"": reach.places[number]}, limit_s)
    only_need = 0
    access_costs = compute_times_to_edge_ends(unhindered_cost, door)
    time, facilities, first_junctions = compute_home_to_facility_times(unhindered_reach, only_need, door, access_costs)
    if time[0] == UNREACHED:
        return None

    goal = reach.places[number].take([int(facilities[0])])
    pieces = trace_route_segments(unhindered_reach, only_need, door, goal, int(first_junctions[0]))
    return _find_first_obstacle(reach.cost, pieces)


def _describe_blocked_segment(cost: Costs, seg: int) -> tuple[str, str]:
    """Return the kind of obstacle that blocks a segment for this walker, and the sentence that names it."""
    flags = int(cost.net.raw.flags[cost.net.seg_way[seg]])
    # A walker's time for an obstacle is None if they cannot pass it. One who cannot pass a kerb is on wheels.
    cannot_climb_stairs = cost.walker.stairs_ms_per_m is None
    is_on_wheels = cost.walker.kerb_ms is None
    if flags & Way.STEPS and cannot_climb_stairs:
        return "steps", "有台阶，没有坡道"
    if flags & Way.NO_WHEELS and is_on_wheels:
        return "unfit", "有一段轮椅、婴儿车无法通行"

    # A way is closed either on the map (`Way.CLOSED`), or on trial, to see what its closure would do. A trial only
    # blocks the segment in `cost`, so costs computed afresh from the map have it open.
    costs_from_map = costs(cost.net, cost.walker)
    is_closed_on_trial = costs_from_map.ahead[seg] < BLOCKED
    if flags & Way.CLOSED or is_closed_on_trial:
        return "works", "有一段路封闭了"
    return "steep", "有一段坡太陡"


def _describe_shut_point(spot: int) -> tuple[str, str]:
    """Return the kind of obstacle at a point with these `Spot` flags, and the sentence that names it."""
    if spot & Spot.GATE:
        return "gate", "有一处出入口此时关闭"
    if spot & Spot.KERB:
        return "kerb", "有一处路缘石没有坡道"
    return "barrier", "有栏杆阻挡，无法通行"


def _find_first_obstacle(cost: Costs, pieces: list[SegmentSpan]) -> Obstacle | None:
    net = cost.net
    raw = cost.net.raw
    shut_points = set(net.node_point[np.flatnonzero(cost.shut)].tolist())
    for index, (seg, begin, end) in enumerate(pieces):
        segment_ms = cost.ahead if end >= begin else cost.back
        if segment_ms[seg] >= BLOCKED:
            kind, sentence = _describe_blocked_segment(cost, seg)
            return Obstacle(kind, sentence, *_interpolate_position(cost, seg, (begin + end) // 2))

        far_point = int(net.seg_b[seg] if end >= begin else net.seg_a[seg])
        is_last_piece = index + 1 == len(pieces)
        if not is_last_piece and far_point in shut_points:
            kind, sentence = _describe_shut_point(int(raw.spot[far_point]))
            return Obstacle(kind, sentence, int(raw.lon7[far_point]), int(raw.lat7[far_point]))

    return None
