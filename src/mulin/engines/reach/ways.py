"""Raw map data before it becomes a graph: points, ways, and the meaning of their OpenStreetMap tags."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import IntFlag
from typing import Protocol

import numpy as np
from numpy.typing import NDArray

from mulin.engines.reach.errors import BadTable, NoWays

Ints = NDArray[np.int64]
NO_HEIGHT = -(2**31)


class Tags(Protocol):
    """OpenStreetMap tags: a dict, or pyosmium's tag list."""

    def get(self, key: str, default: str, /) -> str | None:
        """Return the value of a tag, or the default."""
        ...


class Way(IntFlag):
    """Flags that describe a way: steps, ramp, unpaved, wall and so on."""

    STEPS = 1
    RAMP = 2  # steps beside which wheels can pass
    ROUGH = 4  # unpaved
    FOOTPATH = 8  # made for walking, not a carriageway
    NO_WHEELS = 16  # said to be unfit for wheelchairs
    DRAWN = 32  # added by hand
    CLOSED = 64  # closed for works
    WALL = 128  # not walked on: a wall or fence, which a door does not lie across from its way
    WATER = 256  # not walked on: a bank, a canal


class Spot(IntFlag):
    """Flags that describe a point on a way: crossing, kerb, gate or barrier."""

    SIGNALS = 1
    MARKED = 2
    UNMARKED = 4
    KERB = 8  # raised kerb
    GATE = 16  # may close; hours are kept by the network
    NARROW = 32  # turnstile, stile: no wheels
    SHUT = 64  # a barrier nobody on foot passes


OBSTACLE_SPOTS = Spot.KERB | Spot.GATE | Spot.NARROW | Spot.SHUT
BARRIERS = Way.WALL | Way.WATER
EDGE_SPLITTING_FLAGS = Way.STEPS | Way.RAMP | Way.NO_WHEELS | Way.CLOSED

_FOOTPATH_HIGHWAYS = frozenset(
    {"footway", "path", "pedestrian", "steps", "living_street", "corridor", "platform", "crossing"}
)
_ROAD_HIGHWAYS = frozenset(
    [
        "residential",
        "service",
        "track",
        "unclassified",
        "tertiary",
        "secondary",
        "primary",
        "tertiary_link",
        "secondary_link",
        "primary_link",
        "road",
        "cycleway",
        "bridleway",
        "busway",
    ]
)
_TRUNK_HIGHWAYS = frozenset({"trunk", "trunk_link"})
_FOOT_ALLOWED = frozenset({"yes", "designated", "permissive", "official"})
_FOOT_FORBIDDEN = frozenset({"no", "private", "use_sidepath"})
_ROUGH_SURFACES = frozenset(
    [
        "unpaved",
        "gravel",
        "fine_gravel",
        "pebblestone",
        "dirt",
        "earth",
        "ground",
        "mud",
        "sand",
        "grass",
        "compacted",
        "cobblestone",
        "rock",
        "unhewn_cobblestone",
        "grass_paver",
        "woodchips",
    ]
)
_NARROW_BARRIERS = frozenset(
    {"stile", "turnstile", "kissing_gate", "full-height_turnstile", "motorcycle_barrier", "cycle_barrier"}
)
_GATE_BARRIERS = frozenset(
    {"gate", "lift_gate", "swing_gate", "sliding_gate", "hampshire_gate", "wicket_gate", "entrance"}
)
_IMPASSABLE_BARRIERS = frozenset({"wall", "fence", "debris", "jersey_barrier"})
_WALL_BARRIERS = frozenset({"wall", "fence", "city_wall", "retaining_wall", "hedge"})
_WATERWAYS = frozenset({"river", "canal", "riverbank", "dock"})


def parse_way_flags(tags: Tags) -> int | None:
    """Return a way's flags from its OpenStreetMap tags, or None if it is neither walkable nor a barrier.

    Examples
    --------
    >>> parse_way_flags({"highway": "steps", "ramp:wheelchair": "yes"}) == Way.STEPS | Way.RAMP | Way.FOOTPATH
    True
    >>> parse_way_flags({"highway": "motorway"}) is None
    True
    >>> Way(parse_way_flags({"waterway": "canal"}))
    <Way.WATER: 256>

    """
    highway = tags.get("highway", "")
    if not highway:
        return _parse_barrier_flags(tags)

    foot = tags.get("foot", "")
    is_walkable_trunk = highway in _TRUNK_HIGHWAYS and (
        foot in _FOOT_ALLOWED or tags.get("sidewalk", "no") not in {"no", "none"}
    )
    if highway in _FOOTPATH_HIGHWAYS:
        flags = int(Way.FOOTPATH)
    elif highway in _ROAD_HIGHWAYS or is_walkable_trunk:
        flags = 0
    else:
        return None

    if foot in _FOOT_FORBIDDEN:
        return None
    if foot not in _FOOT_ALLOWED and tags.get("access", "") in {"no", "private"}:
        return None

    if highway == "steps":
        flags |= Way.STEPS
        if tags.get("ramp:wheelchair", "") == "yes" or tags.get("wheelchair", "") in {"yes", "designated"}:
            flags |= Way.RAMP
    elif tags.get("wheelchair", "") == "no":
        flags |= Way.NO_WHEELS

    surface = tags.get("surface", "")
    is_track_of_unknown_surface = highway == "track" and not surface
    if surface in _ROUGH_SURFACES or is_track_of_unknown_surface:
        flags |= Way.ROUGH

    return flags


def _parse_barrier_flags(tags: Tags) -> int | None:
    if tags.get("barrier", "") in _WALL_BARRIERS:
        return int(Way.WALL)
    is_water = tags.get("natural", "") == "water" or tags.get("waterway", "") in _WATERWAYS
    if is_water and tags.get("tunnel", "no") == "no":
        return int(Way.WATER)
    return None


def parse_point_flags(tags: Tags) -> int:
    """Return a point's flags from its OpenStreetMap tags.

    Examples
    --------
    >>> Spot(parse_point_flags({"highway": "crossing", "crossing": "traffic_signals"})) is Spot.SIGNALS
    True

    """
    flags = 0
    if tags.get("highway", "") == "crossing":
        kind = tags.get("crossing", "")
        if kind == "traffic_signals":
            flags |= Spot.SIGNALS
        else:
            is_marked = kind in {"marked", "zebra", "uncontrolled"} or tags.get("crossing:markings", "no") != "no"
            flags |= Spot.MARKED if is_marked else Spot.UNMARKED

    if tags.get("kerb", "") == "raised":
        flags |= Spot.KERB

    barrier = tags.get("barrier", "")
    if barrier:
        is_locked = tags.get("locked", "") == "yes"
        open_to_foot = tags.get("foot", "") in _FOOT_ALLOWED
        if barrier in _GATE_BARRIERS:
            flags |= Spot.GATE
        elif barrier in _NARROW_BARRIERS and tags.get("wheelchair", "") != "yes":
            flags |= Spot.NARROW
        elif barrier in _IMPASSABLE_BARRIERS and not open_to_foot:
            flags |= Spot.SHUT

        if not open_to_foot and (tags.get("foot", "") in _FOOT_FORBIDDEN or is_locked):
            flags |= Spot.SHUT

    return flags


@dataclass(frozen=True)
class RawWays:
    """Points and ways as they were surveyed, before contraction.

    Parameters
    ----------
    lon7, lat7
        (P,) WGS-84 in 1e-7 degree.
    height_cm
        (P,) height in centimetres, `NO_HEIGHT` where unknown.
    spot, point_id
        (P,) flags of `Spot` and the identity in the source.
    start
        (W + 1,) way w runs over `refs[start[w]:start[w + 1]]`.
    refs
        (R,) indices of points.
    flags, way_id, name
        (W,) flags of `Way`, identity in the source, index into `names`.
    length_mm
        (R,) length of the segment from `refs[r]` to the next; 0 = straight line.
    names
        Street names; entry 0 is the empty name.
    hours
        Gate point -> open minutes of the week, (start, end) with Monday 00:00 = 0.

    """

    lon7: Ints
    lat7: Ints
    height_cm: Ints
    spot: Ints
    point_id: Ints
    start: Ints
    refs: Ints
    flags: Ints
    way_id: Ints
    name: Ints
    length_mm: Ints
    names: tuple[str, ...] = ("",)
    hours: Mapping[int, tuple[tuple[int, int], ...]] | None = None

    def steps(self, flags: int = 0) -> Ints:
        """Return the positions in `refs` at which a segment, the line between two consecutive points of a way, begins.

        For example, a way of three points followed by a way of two fills the positions 0 to 4, and their segments begin
        at 0, 1 and 3. The method has nothing to do with stairs (`Way.STEPS`).

        Only the walkable ways are included or, if `flags` is given, only the ways that have one of those flags.
        """
        last_position_of_each_way = self.start[1:] - 1
        starts_segment = np.ones(len(self.refs), bool)
        starts_segment[last_position_of_each_way] = False

        is_way_walkable = (self.flags & BARRIERS) == 0
        way_has_given_flag = (self.flags & flags) > 0
        is_way_wanted = way_has_given_flag if flags else is_way_walkable
        points_per_way = np.diff(self.start)
        is_on_wanted_way = np.repeat(is_way_wanted, points_per_way)  # one entry for each position in `refs`
        return np.flatnonzero(starts_segment & is_on_wanted_way)


def from_tables(points: Iterable[Mapping[str, int]], ways: Iterable[Mapping[str, object]]) -> RawWays:
    """Build raw map data from rows of points and ways in Mulin's own table format.

    Parameters
    ----------
    points
        Rows with `id`, `lon7`, `lat7` and, if known, `height_cm` and `spot`.
    ways
        Rows with `points` (two or more ids) and, if known, `id`, `flags`, `name`, and `length_mm` (whole way; it is
        spread over the segments in proportion to the straight line).

    Raises
    ------
    BadTable
        A point appears twice, a way names an unknown point or has fewer than two.
    NoWays
        There is no way.

    Examples
    --------
    >>> raw = from_tables([{"id": 1, "lon7": 0, "lat7": 0}, {"id": 2, "lon7": 10000, "lat7": 0}], [{"points": [1, 2]}])
    >>> raw.refs.tolist()
    [0, 1]

    """
    rows = list(points)
    index_by_id: dict[int, int] = {}
    for number, row in enumerate(rows):
        if int(row["id"]) in index_by_id:
            raise BadTable(f"路网节点表中编号 {row['id']} 重复")
        if abs(int(row["lon7"])) > 180 * 10**7 or abs(int(row["lat7"])) > 85 * 10**7:
            raise BadTable(f"路网节点 {row['id']} 的经纬度超出有效范围：{row['lon7']}, {row['lat7']}")
        index_by_id[int(row["id"])] = number

    lon7 = np.array([int(row["lon7"]) for row in rows], np.int64)
    lat7 = np.array([int(row["lat7"]) for row in rows], np.int64)
    start = [0]
    refs = list[int]()
    lengths = list[int]()
    flags = list[int]()
    way_ids = list[int]()
    name_indexes = list[int]()
    names = {"": 0}
    for number, way in enumerate(ways):
        point_ids = list(way["points"])  # type: ignore[call-overload]
        unknown_ids = [ref for ref in point_ids if ref not in index_by_id]
        if unknown_ids:
            raise BadTable(f"第 {number + 1} 条道路引用了不存在的节点 {unknown_ids[0]}")
        if len(point_ids) < 2:
            raise BadTable(f"第 {number + 1} 条道路只有 {len(point_ids)} 个节点，至少需要 2 个")

        length_mm = int(way.get("length_mm", 0) or 0)  # type: ignore[call-overload]
        if length_mm < 0:
            raise BadTable(f"第 {number + 1} 条道路的长度不能为负数")

        point_indexes = np.array([index_by_id[ref] for ref in point_ids])
        refs.extend(point_indexes.tolist())
        lengths.extend(_split_way_length_among_segments(lon7[point_indexes], lat7[point_indexes], length_mm))
        start.append(len(refs))
        flags.append(int(way.get("flags", 0) or 0))  # type: ignore[call-overload]
        way_ids.append(int(way.get("id", number) or 0))  # type: ignore[call-overload]
        name = str(way.get("name", ""))
        name_indexes.append(names.setdefault(name, len(names)))  # a new name gets the next index

    if not flags:
        raise NoWays("路网表中没有道路")

    return RawWays(
        lon7=lon7,
        lat7=lat7,
        height_cm=np.array([row.get("height_cm", NO_HEIGHT) for row in rows], np.int64),
        spot=np.array([row.get("spot", 0) for row in rows], np.int64),
        point_id=np.array([row["id"] for row in rows], np.int64),
        start=np.array(start, np.int64),
        refs=np.array(refs, np.int64),
        flags=np.array(flags, np.int64),
        way_id=np.array(way_ids, np.int64),
        name=np.array(name_indexes, np.int64),
        length_mm=np.array(lengths, np.int64),
        names=tuple(names),
    )


def metres_per_degree(lat_deg: NDArray[np.float64]) -> tuple[NDArray[np.float64], NDArray[np.float64]]:
    """Return the metres per degree of longitude and of latitude at a latitude on the WGS-84 ellipsoid.

    Examples
    --------
    >>> [round(float(x)) for x in metres_per_degree(np.array(30.0))]
    [96486, 110852]

    """
    phi = np.radians(lat_deg)
    # cos(2 phi) to cos(6 phi) are derived from cos(phi), which is faster for a city's many latitudes.
    cos1 = np.cos(phi)
    cos2 = 2 * cos1 * cos1 - 1
    cos3 = cos1 * (2 * cos2 - 1)
    cos4 = 2 * cos2 * cos2 - 1
    cos5 = 2 * cos1 * cos4 - cos3
    cos6 = 2 * cos3 * cos3 - 1
    east = 111412.84 * cos1 - 93.5 * cos3 + 0.118 * cos5
    north = 111132.92 - 559.82 * cos2 + 1.175 * cos4 - 0.0023 * cos6
    return east, north


def compute_distance_mm(lon7: Ints, lat7: Ints, lon7_to: Ints, lat7_to: Ints) -> Ints:
    """Return the straight-line distance in millimetres between pairs of nearby points."""
    east, north = metres_per_degree((lat7 + lat7_to) / 2e7)  # at the mean latitude, in degrees
    # The points are in 1e-7 degree, so this is in 1e-7 metre.
    distance = np.hypot((lon7_to - lon7) * east, (lat7_to - lat7) * north)
    return np.rint(distance / 1e4).astype(np.int64)


def _split_way_length_among_segments(lon7: Ints, lat7: Ints, total: int) -> list[int]:
    """Return the length of the segment from each point of a way; without a `total`, zeros, meaning straight lines."""
    if not total:
        return [0] * len(lon7)

    straight_mm = compute_distance_mm(lon7[:-1], lat7[:-1], lon7[1:], lat7[1:]).astype(float)
    if straight_mm.sum():
        running_share = np.cumsum(straight_mm) / straight_mm.sum()
    else:  # all the points coincide, so the segments share equally
        running_share = np.arange(1, len(lon7)) / (len(lon7) - 1)

    # Rounding the running totals, not the parts, makes the parts add up to the whole.
    running_mm = np.rint(np.concatenate([[0.0], running_share]) * total).astype(np.int64)
    return [*np.diff(running_mm).tolist(), 0]  # no segment leaves the last point
