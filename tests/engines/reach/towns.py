"""Made-up towns for the tests, and an independent way of computing what the engine computes."""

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


def generate_town(seed, size=6, *, hills=True, walls=True):
    """A crooked grid with missing streets, bent streets, stairs, ramps, gates, kerbs and heights."""
    rng = np.random.default_rng(seed)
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

    ways = []
    way_flags = _MIXED_WAYS if walls else _PLAIN_WAYS
    for start in range(size * size):
        y, x = divmod(start, size)
        east_neighbour = start + 1 if x + 1 < size else None
        north_neighbour = start + size if y + 1 < size else None
        for end in (east_neighbour, north_neighbour):
            if end is None or rng.random() < 0.2:
                continue

            line = [start]
            bend_count = int(rng.integers(0, 3))
            for _ in range(bend_count):
                number = len(points)
                lon7, lat7 = _generate_bend(rng, points[start], points[end])
                points.append({"id": number, "lon7": lon7, "lat7": lat7})
                line.append(number)

            ways.append({"points": [*line, end], "flags": int(rng.choice(way_flags)), "name": f"{y}路"})

    return reach.build(reach.from_tables(points, ways))


def scatter_points(net, seed, count, spread=500):
    """Random points, most of them near ways."""
    rng = np.random.default_rng(seed)
    segment = rng.integers(0, len(net.seg_a), count)
    share = rng.random(count)

    raw = net.raw
    a = net.seg_a[segment]
    b = net.seg_b[segment]
    lon7 = raw.lon7[a] + (share * (raw.lon7[b] - raw.lon7[a])).astype(int) + rng.integers(-spread, spread + 1, count)
    lat7 = raw.lat7[a] + (share * (raw.lat7[b] - raw.lat7[a])).astype(int) + rng.integers(-spread, spread + 1, count)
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


def compute_times_with_networkx(cost, doors, points):
    """(D, F) milliseconds by networkx over the uncontracted segments; infinite where there is no way."""
    graph = _build_segment_graph(cost)
    table = np.full((len(doors), len(points)), np.inf)
    goals = [_find_foot(cost, points, number) for number in range(len(points))]
    for number, goal in enumerate(goals):
        if goal:
            _add_arc(graph, goal.start, ("goal", number), goal.from_start_ms + goal.offset_ms)
            _add_arc(graph, goal.end, ("goal", number), goal.back_ms - goal.to_start_ms + goal.offset_ms)

    for door_index in range(len(doors)):
        door = _find_foot(cost, doors, door_index)
        if not door:
            continue

        graph.add_node("door")
        _add_arc(graph, "door", door.start, door.to_start_ms + door.offset_ms)
        _add_arc(graph, "door", door.end, door.ahead_ms - door.from_start_ms + door.offset_ms)
        for number, goal in enumerate(goals):
            if goal and goal.segment == door.segment:
                if goal.along_mm >= door.along_mm:
                    direct_ms = goal.from_start_ms - door.from_start_ms
                else:
                    direct_ms = door.to_start_ms - goal.to_start_ms
                _add_arc(graph, "door", ("goal", number), direct_ms + door.offset_ms + goal.offset_ms)

        ms_by_node = nx.single_source_dijkstra_path_length(graph, "door", weight="ms")
        table[door_index] = [ms_by_node.get(("goal", number), np.inf) for number in range(len(points))]
        graph.remove_node("door")

    return table


def _add_arc(graph, a, b, ms):
    """Add an arc unless it is blocked or touches a shut point; of parallel arcs keep the fastest."""
    # A part of a blocked segment costs only its share of `BLOCKED`, hence the lower threshold.
    is_blocked = ms >= BLOCKED // 1000
    shut_points = graph.graph["shut"]
    if is_blocked or a in shut_points or b in shut_points:
        return

    existing_arc = graph.get_edge_data(a, b)
    if existing_arc:
        ms = min(ms, existing_arc["ms"])
    graph.add_edge(a, b, ms=ms)


def _build_segment_graph(cost):
    net = cost.net
    graph = nx.DiGraph(shut=set(net.node_point[np.flatnonzero(cost.shut)].tolist()))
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
    return BLOCKED // length_mm * part_mm


def _find_foot(cost, snapped, number):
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
