"""Made-up towns for the tests, and an independent way of computing what the engine computes.

A network's ways run through numbered points. A segment is the straight line from the point `net.seg_a[segment]` to the
point `net.seg_b[segment]`. `cost.ahead` holds each segment's milliseconds in that direction, and `cost.back` in the
other. A segment that the walker cannot pass takes `BLOCKED` milliseconds (2**42, over a century).
"""

from __future__ import annotations

from typing import NamedTuple

import networkx as nx
import numpy as np

from mulin.engines import reach
from mulin.engines.reach.costs import BLOCKED, UNREACHED
from mulin.engines.reach.ways import Spot, Way

STEP = 3000  # 1e-7 degree: about 30 m
WEST = 1_200_000_000
SOUTH = 300_000_000

# What a point and a way may be; a repeated value is drawn more often.
_SPOTS = [0, 0, 0, 0, Spot.SIGNALS, Spot.MARKED, Spot.UNMARKED, Spot.KERB, Spot.GATE, Spot.NARROW, Spot.SHUT]
_PLAIN_WAYS = [0, Way.FOOTPATH]
_MIXED_WAYS = [
    0,
    0,
    Way.FOOTPATH,
    Way.FOOTPATH,
    Way.FOOTPATH | Way.STEPS,
    Way.FOOTPATH | Way.STEPS | Way.RAMP,
    Way.ROUGH,
    Way.NO_WHEELS,
    Way.FOOTPATH | Way.ROUGH,
]


def _generate_bend(rng, start_point, end_point):
    """Return (lon7, lat7) of a random place near the line between two points."""
    share = rng.random()
    lon7 = int(start_point["lon7"] + share * (end_point["lon7"] - start_point["lon7"]))
    lat7 = int(start_point["lat7"] + share * (end_point["lat7"] - start_point["lat7"]))
    return lon7 + int(rng.integers(-400, 400)), lat7 + int(rng.integers(-400, 400))


def _generate_grid_points(rng, size, *, hills, walls):
    """Return size × size points, row by row from the south-west, each a little off its place in the grid."""
    points = []
    for number in range(size * size):
        y, x = divmod(number, size)
        point = {
            "id": number,
            "lon7": WEST + x * STEP + int(rng.integers(-900, 900)),
            "lat7": SOUTH + y * STEP + int(rng.integers(-900, 900)),
            "spot": 0,
        }
        if walls:
            point["spot"] = int(rng.choice(_SPOTS))
        if hills and rng.random() < 0.8:
            point["height_cm"] = int(rng.integers(0, 400))
        points.append(point)
    return points


def _add_bends(rng, points, start, end):
    """Append up to two bends between the points `start` and `end` to `points`, and return their ids."""
    bend_ids = []
    bend_count = int(rng.integers(0, 3))
    for _ in range(bend_count):
        bend_id = len(points)
        lon7, lat7 = _generate_bend(rng, points[start], points[end])
        points.append({"id": bend_id, "lon7": lon7, "lat7": lat7})
        bend_ids.append(bend_id)
    return bend_ids


def generate_town(seed, size=6, *, hills=True, walls=True):
    """A crooked grid with missing and bent streets; `hills` adds heights, `walls` stairs, gates, kerbs and the like."""
    rng = np.random.default_rng(seed)
    points = _generate_grid_points(rng, size, hills=hills, walls=walls)

    ways = []
    way_flags = _MIXED_WAYS if walls else _PLAIN_WAYS
    for start in range(size * size):
        y, x = divmod(start, size)
        neighbours = []
        if x + 1 < size:
            neighbours.append(start + 1)  # to the east
        if y + 1 < size:
            neighbours.append(start + size)  # to the north

        for end in neighbours:
            is_street_missing = rng.random() < 0.2
            if is_street_missing:
                continue
            bend_ids = _add_bends(rng, points, start, end)
            ways.append({"points": [start, *bend_ids, end], "flags": int(rng.choice(way_flags)), "name": f"{y}路"})

    return reach.build(reach.from_tables(points, ways))


def scatter_points(net, seed, count, spread=500):
    """Return `count` random points, each up to `spread` off a random place on a random segment."""
    rng = np.random.default_rng(seed)
    segments = rng.integers(0, len(net.seg_a), count)
    shares_along = rng.random(count)

    def scatter_coordinate(coordinate_by_point):
        starts = coordinate_by_point[net.seg_a[segments]]
        ends = coordinate_by_point[net.seg_b[segments]]
        on_segments = starts + (shares_along * (ends - starts)).astype(int)
        return on_segments + rng.integers(-spread, spread + 1, count)

    lon7 = scatter_coordinate(net.raw.lon7)
    lat7 = scatter_coordinate(net.raw.lat7)
    return reach.snap(net, lon7, lat7)


class _Foot(NamedTuple):
    """Where a point meets its segment, which runs from `start` to `end`."""

    segment: int
    along_mm: int
    start: int
    end: int
    ahead_ms: int  # the whole segment, from start to end
    back_ms: int
    from_start_ms: int  # from the start to the foot
    to_start_ms: int
    offset_ms: int  # between the point and the foot

    @property
    def to_end_ms(self):
        return self.ahead_ms - self.from_start_ms

    @property
    def from_end_ms(self):
        return self.back_ms - self.to_start_ms


def compute_times_with_networkx(cost, doors, points):
    """Return the milliseconds from each door (rows) to each point (columns), infinite where there is no way.

    networkx searches the uncontracted segments, with a node added for each point and for one door at a time.
    """
    graph = _build_segment_graph(cost)
    table = np.full((len(doors), len(points)), np.inf)
    goals = [_find_foot(cost, points, number) for number in range(len(points))]
    for number, goal in enumerate(goals):
        if goal:
            _add_arc(graph, goal.start, ("goal", number), goal.from_start_ms + goal.offset_ms)
            _add_arc(graph, goal.end, ("goal", number), goal.from_end_ms + goal.offset_ms)

    for door_index in range(len(doors)):
        door = _find_foot(cost, doors, door_index)
        if not door:
            continue

        _add_door(graph, door, goals)
        ms_by_node = nx.single_source_dijkstra_path_length(graph, "door", weight="ms")
        table[door_index] = [ms_by_node.get(("goal", number), np.inf) for number in range(len(points))]
        graph.remove_node("door")

    return table


def _add_door(graph, door, goals):
    """Add the node "door", with arcs to both ends of its segment and to the goals on that segment."""
    graph.add_node("door")
    _add_arc(graph, "door", door.start, door.to_start_ms + door.offset_ms)
    _add_arc(graph, "door", door.end, door.to_end_ms + door.offset_ms)
    for number, goal in enumerate(goals):
        if goal and goal.segment == door.segment:
            # The order along the segment is either start, door, goal or start, goal, door. The two directions can take
            # different times, so each case uses the times of the direction in which it walks.
            is_goal_ahead = goal.along_mm >= door.along_mm
            ahead_ms = goal.from_start_ms - door.from_start_ms
            back_ms = door.to_start_ms - goal.to_start_ms
            direct_ms = ahead_ms if is_goal_ahead else back_ms
            _add_arc(graph, "door", ("goal", number), direct_ms + door.offset_ms + goal.offset_ms)


def _add_arc(graph, a, b, ms):
    """Add an arc unless it is blocked or touches a shut point; of parallel arcs keep the fastest."""
    # An arc may cover only a part of a blocked segment, and then `ms` is that share of `BLOCKED`. For example, 1% of
    # the segment gives `BLOCKED / 100`. A share under a thousandth is not caught here, but its arc takes hours.
    is_blocked = ms >= BLOCKED // 1000
    shut_points = graph.graph["shut"]
    if is_blocked or a in shut_points or b in shut_points:
        return

    existing_arc = graph.get_edge_data(a, b)
    if existing_arc:
        ms = min(ms, existing_arc["ms"])
    graph.add_edge(a, b, ms=ms)


def _build_segment_graph(cost):
    """Return the graph of the network's points, with an arc for each direction in which a segment can be walked."""
    net = cost.net
    # `cost.shut` marks the junctions that the walker cannot pass, and `node_point` gives the point of each junction.
    shut_points = set(net.node_point[np.flatnonzero(cost.shut)].tolist())
    graph = nx.DiGraph(shut=shut_points)  # `_add_arc` reads them from the graph
    for segment in range(len(net.seg_a)):
        a = int(net.seg_a[segment])
        b = int(net.seg_b[segment])
        _add_arc(graph, a, b, int(cost.ahead[segment]))
        _add_arc(graph, b, a, int(cost.back[segment]))
    return graph


def _compute_partial_ms(segment_ms, part_mm, length_mm):
    """Return the share of a segment's time that a part of it takes."""
    if segment_ms < BLOCKED:
        return segment_ms * part_mm // length_mm
    if part_mm >= length_mm:
        return BLOCKED
    return BLOCKED // length_mm * part_mm  # divided first, to round as the engine does


def _find_foot(cost, snapped, number):
    """Return the foot of the snapped point with this index, or None if it is off the network."""
    if snapped.edge[number] < 0:
        return None

    net = cost.net
    segment = int(snapped.segment[number])
    along = int(snapped.along_mm[number])
    length = max(int(net.length_mm[segment]), 1)
    ahead_ms = int(cost.ahead[segment])
    back_ms = int(cost.back[segment])
    return _Foot(
        segment=segment,
        along_mm=along,
        start=int(net.seg_a[segment]),
        end=int(net.seg_b[segment]),
        ahead_ms=ahead_ms,
        back_ms=back_ms,
        from_start_ms=_compute_partial_ms(ahead_ms, along, length),
        to_start_ms=_compute_partial_ms(back_ms, along, length),
        offset_ms=int(snapped.offset_mm[number]) * 1000 // cost.walker.speed_mm_s,
    )


def cap_times(table, limit_s):
    """Replace times beyond the limit by `UNREACHED`, as the engine does."""
    return np.where(table <= limit_s * 1000, table, UNREACHED)
