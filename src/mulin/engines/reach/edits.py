"""Manual edits to the surveyed map: gates, paths, ramps and closures that only local people know.

The map, `RawWays`, is a set of parallel arrays. A point is an index into `lon7`, `lat7`, `height_cm`, `spot` and
`point_id`. A way is an index into `flags`, `way_id` and `name`. `refs` lists the points of all ways one after another,
and way `w` is `refs[start[w]:start[w + 1]]`. For example, `refs` [7, 8, 9, 8, 5] with `start` [0, 3, 5] holds the
ways 7-8-9 and 8-5.

A position is an index into `refs`. A segment, or step, is known by the position of its first point, and `length_mm`
gives its length at that position; 0 means the straight-line distance.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from mulin.engines.reach.ways import BARRIERS, NO_HEIGHT, RawWays, Spot, Way, metres_per_degree

Ints = NDArray[np.int64]
Point = tuple[int, int]  # lon, lat in 1e-7 degree
WEEK = 7 * 24 * 60


@dataclass(frozen=True)
class Gate:
    """A gate on a way; `hours` are its open (start, end) minutes from Monday 00:00, empty if always open.

    With `shut` it never opens.
    """

    at: Point
    hours: tuple[tuple[int, int], ...] = ()
    shut: bool = False


@dataclass(frozen=True)
class Path:
    """A path drawn by hand; each end joins the network if it lies near enough. With `Way.WALL` it is a wall."""

    points: tuple[Point, ...]
    flags: int = int(Way.FOOTPATH)
    name: str = ""


@dataclass(frozen=True)
class Ramp:
    """A map edit that marks a flight of stairs as having a ramp."""

    at: Point


@dataclass(frozen=True)
class Closed:
    """A map edit that closes a way for works, up to the nearest crossing or end on either side."""

    at: Point


Edit = Gate | Path | Ramp | Closed


@dataclass(frozen=True)
class Outcome:
    """The result of one map edit: whether it was applied, with a message for the user."""

    edit: Edit
    applied: bool
    sentence: str


class _NearestSegment(NamedTuple):
    """A point's projection onto a segment.

    `step` is the segment's position in `RawWays.refs`: it runs from `refs[step]` to `refs[step + 1]`.
    `share` is how far along it the projection lies, from 0 to 1, and `metres` how far that is from the point.
    """

    metres: float
    step: int
    share: float


def apply_map_edits(raw: RawWays, edits: Sequence[Edit], reach_m: float = 30.0) -> tuple[RawWays, tuple[Outcome, ...]]:
    """Apply manual edits to the surveyed ways, in order.

    Parameters
    ----------
    raw, edits
        What is there, and what is to be changed.
    reach_m
        How near a way an edit must lie; a farther one is left out and said so.

    Returns
    -------
    RawWays, tuple[Outcome, ...]
        The edited ways, and what became of each edit.

    """
    outcomes = []
    for edit in edits:
        applied, raw, sentence = _apply_map_edit(raw, edit, reach_m)
        outcomes.append(Outcome(edit, applied, sentence))
    return raw, tuple(outcomes)


def _apply_map_edit(raw: RawWays, edit: Edit, reach_m: float) -> tuple[bool, RawWays, str]:
    if isinstance(edit, Path):
        return _add_drawn_path(raw, edit, reach_m)
    if isinstance(edit, Gate) and not all(0 <= start < end <= WEEK for start, end in edit.hours):
        return False, raw, "小区门的开放时间有误：各时段的开始须早于结束，且在一周之内"

    # A ramp belongs to stairs even where a level path lies nearer.
    required_flags = int(Way.STEPS) if isinstance(edit, Ramp) else 0
    nearest = _find_nearest_segment(raw, edit.at, required_flags)
    if nearest is None or nearest.metres > reach_m:
        return False, raw, _describe_edit_out_of_reach(edit, nearest, reach_m)

    if isinstance(edit, Gate):
        return True, _add_gate(raw, edit, nearest), "已添加小区门"

    raw, way = _split_way_at_junctions(raw, nearest.step)
    flags = raw.flags.copy()
    new_flag = Way.RAMP if isinstance(edit, Ramp) else Way.CLOSED
    flags[way] |= int(new_flag)
    name = raw.names[int(raw.name[way])] or "无名路"
    message_start = "坡道已标注在" if isinstance(edit, Ramp) else "已封闭"
    return True, replace(raw, flags=flags), f"{message_start}{name}"


def _add_gate(raw: RawWays, gate: Gate, nearest: _NearestSegment) -> RawWays:
    raw, point = _insert_gate_point_off_junction(raw, gate.at, nearest)
    spot = raw.spot.copy()
    gate_flags = Spot.GATE | Spot.SHUT if gate.shut else Spot.GATE
    spot[point] |= int(gate_flags)
    hours = dict(raw.hours or {})
    hours[point] = gate.hours
    return replace(raw, spot=spot, hours=hours)


def _describe_edit_out_of_reach(edit: Gate | Ramp | Closed, nearest: _NearestSegment | None, reach_m: float) -> str:
    edit_label = {Gate: "小区门", Ramp: "坡道", Closed: "封闭施工"}[type(edit)]
    way_label = "台阶" if isinstance(edit, Ramp) else "道路"
    if nearest is None:
        reason = f"附近 {reach_m:.0f} 米内没有{way_label}"
    else:
        reason = f"距最近的{way_label} {nearest.metres:.0f} 米"
    return f"{edit_label}未能加入路网：{reason}"


def _find_way_of_segment(raw: RawWays, step: int) -> int:
    return int(np.searchsorted(raw.start, step, side="right")) - 1


def _find_junction_points(raw: RawWays) -> NDArray[np.bool_]:
    """Return a mask of the points where three or more walkable segments meet, shape (P,)."""
    steps = raw.steps()
    segment_ends = np.concatenate([raw.refs[steps], raw.refs[steps + 1]])
    return np.bincount(segment_ends, minlength=len(raw.lon7)) > 2


def _split_way_at_junctions(raw: RawWays, step: int) -> tuple[RawWays, int]:
    """Make the stretch between the junctions around a segment a way of its own, and return its index.

    For example, a way runs 1-2-3-4-5-6, and other ways join it at the points 2 and 5. For the segment 3-4, it is cut
    into 1-2, 2-3-4-5 and 5-6, and the index of the middle one is returned.
    """
    way = _find_way_of_segment(raw, step)
    junction_positions = _find_inner_junction_positions(raw, way)
    positions_before = junction_positions[junction_positions <= step]
    positions_after = junction_positions[junction_positions > step]

    # Cut at the later junction first, because a cut shifts all positions after it.
    if len(positions_after):
        raw = _cut_way(raw, way, position=positions_after[0])
    if len(positions_before):
        raw = _cut_way(raw, way, position=positions_before[-1])
        way += 1  # the segment lies in the second part
    return raw, way


def _find_inner_junction_positions(raw: RawWays, way: int) -> Ints:
    """Return the positions in `refs` at which a way passes a junction, apart from its own two ends."""
    first_position = raw.start[way]
    last_position = raw.start[way + 1] - 1
    inner_positions: Ints = np.arange(first_position + 1, last_position)
    inner_points = raw.refs[inner_positions]
    is_junction = _find_junction_points(raw)  # by point
    return inner_positions[is_junction[inner_points]]


def _cut_way(raw: RawWays, way: int, position: int) -> RawWays:
    """Cut a way in two at a position in `refs`; the second part gets the index `way + 1`.

    The point at the cut is listed twice: it ends the first part and begins the second. For example, cutting the way
    7-8-9 at position 1 turns `refs` [7, 8, 9] into [7, 8, 8, 9], and `start` [0, 3] into [0, 2, 4].
    """
    refs = np.insert(raw.refs, position, raw.refs[position])
    length_mm = np.insert(raw.length_mm, position, 0)  # no segment starts at the last point of the first part

    # The later ways now start one position further on, and the second part starts at the repeated point.
    shifted_starts = np.where(raw.start > position, raw.start + 1, raw.start)
    start = np.insert(shifted_starts, way + 1, position + 1)

    def repeat_for_second_part(values_by_way: Ints) -> Ints:
        return np.insert(values_by_way, way, values_by_way[way])

    return replace(
        raw,
        refs=refs,
        length_mm=length_mm,
        start=start,
        flags=repeat_for_second_part(raw.flags),
        way_id=repeat_for_second_part(raw.way_id),
        name=repeat_for_second_part(raw.name),
    )


def _insert_gate_point_off_junction(raw: RawWays, at: Point, nearest: _NearestSegment) -> tuple[RawWays, int]:
    """Return the point for a new gate, avoiding junctions, where the gate would shut every way that meets."""
    edited_ways, point = _insert_point_on_segment(raw, at, nearest)
    if not _find_junction_points(edited_ways)[point]:
        return edited_ways, point

    # The point fell on a junction: start again a little inside the segment, and reuse neither of its ends.
    inner_share = min(max(nearest.share, 0.01), 0.99)
    return _insert_point_on_segment(raw, at, nearest._replace(share=inner_share), within_m=0)


def _find_nearest_segment(raw: RawWays, at: Point, required_flags: int = 0) -> _NearestSegment | None:
    """Return the segment nearest to a point, or None if there is none; without flags, any walkable way will do."""
    steps = raw.steps(required_flags)
    if not len(steps):
        return None

    # The ends a and b of every segment, in metres east (x) and north (y) of the point.
    lon7, lat7 = at
    east, north = metres_per_degree(np.array(lat7 / 1e7))
    ax = (raw.lon7[raw.refs[steps]] - lon7) * east / 1e7
    ay = (raw.lat7[raw.refs[steps]] - lat7) * north / 1e7
    bx = (raw.lon7[raw.refs[steps + 1]] - lon7) * east / 1e7
    by = (raw.lat7[raw.refs[steps + 1]] - lat7) * north / 1e7

    # Project the point onto each segment: `share` is 0 at a and 1 at b.
    squared_length = (bx - ax) ** 2 + (by - ay) ** 2
    divisor = np.where(squared_length > 0, squared_length, 1.0)
    share = np.clip(-(ax * (bx - ax) + ay * (by - ay)) / divisor, 0.0, 1.0)
    metres = np.hypot(ax + share * (bx - ax), ay + share * (by - ay))
    index = int(np.argmin(metres))
    return _NearestSegment(float(metres[index]), int(steps[index]), float(share[index]))


def _insert_point_on_segment(
    raw: RawWays, at: Point, nearest: _NearestSegment, within_m: int = 1
) -> tuple[RawWays, int]:
    """Return the network point at the spot on a segment that is nearest to `at`.

    If the spot is less than `within_m` metres from an end of the segment, that end is used. Otherwise a new point is
    inserted there.
    """
    _, step, share = nearest
    a = int(raw.refs[step])
    b = int(raw.refs[step + 1])
    lon7 = raw.lon7[a] + round(share * int(raw.lon7[b] - raw.lon7[a]))
    lat7 = raw.lat7[a] + round(share * int(raw.lat7[b] - raw.lat7[a]))

    # The length of a degree depends on the latitude. Coordinates are in 1e-7 degree, so distances are in 1e-7 metre.
    _at_lon7, at_lat7 = at
    east, north = metres_per_degree(np.array(at_lat7 / 1e7))
    for end in (a, b):
        distance_e7 = np.hypot((raw.lon7[end] - lon7) * east, (raw.lat7[end] - lat7) * north)
        if distance_e7 < within_m * 1e7:
            return raw, end

    height_a = int(raw.height_cm[a])
    height_b = int(raw.height_cm[b])
    has_heights = NO_HEIGHT not in {height_a, height_b}
    height = round(height_a + share * (height_b - height_a)) if has_heights else NO_HEIGHT
    raw, point = _append_point(raw, (int(lon7), int(lat7)), height)
    return _split_segment_at_point(raw, nearest, point), point


def _split_segment_at_point(raw: RawWays, nearest: _NearestSegment, point: int) -> RawWays:
    """Lead the segment's way through a new point, sharing the segment's given length between the two parts."""
    _, step, share = nearest
    given_length = int(raw.length_mm[step])
    # A split step of given length keeps at least 1 mm on each side, for 0 means "straight line".
    first_length = second_length = 0
    if given_length:
        first_length = max(1, round(given_length * share))
        second_length = max(1, given_length - round(given_length * share))
    lengths = raw.length_mm.copy()
    lengths[step] = first_length

    is_later_way = np.arange(len(raw.start)) > _find_way_of_segment(raw, step)
    return replace(
        raw,
        refs=np.insert(raw.refs, step + 1, point),
        length_mm=np.insert(lengths, step + 1, second_length),
        start=np.where(is_later_way, raw.start + 1, raw.start),
    )


def _append_point(raw: RawWays, at: Point, height: int = NO_HEIGHT) -> tuple[RawWays, int]:
    lon7, lat7 = at
    point = len(raw.lon7)
    lowest_id = min(0, int(raw.point_id.min(initial=0)))  # added points get negative ids
    raw = replace(
        raw,
        lon7=np.append(raw.lon7, lon7),
        lat7=np.append(raw.lat7, lat7),
        height_cm=np.append(raw.height_cm, height),
        spot=np.append(raw.spot, 0),
        point_id=np.append(raw.point_id, lowest_id - 1),
    )
    return raw, point


def _add_drawn_path(raw: RawWays, edit: Path, reach_m: float) -> tuple[bool, RawWays, str]:
    if len(edit.points) < 2:
        return False, raw, "手绘道路至少需要两个点"

    is_wall = edit.flags & BARRIERS
    joined_points = {}  # position of an end in the drawn path -> the network point it joins
    if not is_wall:
        for position in (0, len(edit.points) - 1):
            nearest = _find_nearest_segment(raw, edit.points[position])
            if nearest is not None and nearest.metres <= reach_m:
                raw, joined_points[position] = _insert_point_on_segment(raw, edit.points[position], nearest)

        if not joined_points:
            return False, raw, f"手绘道路两端 {reach_m:.0f} 米内均无道路，未接入路网"

    refs = []
    for position, coordinates in enumerate(edit.points):
        if position in joined_points:
            refs.append(joined_points[position])
        else:
            raw, new_point = _append_point(raw, coordinates)
            refs.append(new_point)

    raw = _append_drawn_way(raw, edit, refs)
    if is_wall:
        return True, raw, "已添加围墙"
    if len(joined_points) == 2:
        return True, raw, "手绘道路两端均已接入路网"
    return True, raw, "手绘道路仅一端接入路网"


def _append_drawn_way(raw: RawWays, edit: Path, refs: list[int]) -> RawWays:
    names = raw.names if edit.name in raw.names else (*raw.names, edit.name)
    lowest_id = min(0, int(raw.way_id.min(initial=0)))  # drawn ways get negative ids
    return replace(
        raw,
        refs=np.concatenate([raw.refs, refs]).astype(np.int64),
        length_mm=np.concatenate([raw.length_mm, np.zeros(len(refs), np.int64)]),
        start=np.append(raw.start, raw.start[-1] + len(refs)),
        flags=np.append(raw.flags, edit.flags | int(Way.DRAWN)),
        way_id=np.append(raw.way_id, lowest_id - 1),
        name=np.append(raw.name, names.index(edit.name)),
        names=names,
    )
