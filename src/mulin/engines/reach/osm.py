"""Reading an OpenStreetMap extract (.osm.pbf): walkable ways and the features along them."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np
import osmium
import osmium.filter
import osmium.osm
from numpy.typing import NDArray

from mulin.engines.reach.errors import BadExtract, NoWays
from mulin.engines.reach.ways import BARRIERS, NO_HEIGHT, RawWays, Tags, parse_point_flags, parse_way_flags

Ints = NDArray[np.int64]
Box = tuple[int, int, int, int]
Progress = Callable[[int], None]

_UNKNOWN_COORDINATE = osmium.osm.Location().x
_NODE_TAG_KEYS = ("highway", "barrier", "kerb", "ele")
_WAY_TAG_KEYS = ("highway", "barrier", "waterway", "natural")
_LOWEST_METRES = -500
_HIGHEST_METRES = 9000


def read_osm(path: Path, box: Box | None = None, progress: Progress | None = None) -> RawWays:
    """Read an OpenStreetMap extract's walkable ways, with their gates, kerbs, crossings, walls and water.

    Parameters
    ----------
    path
        A `.osm.pbf` (or `.osm`) file.
    box
        West, south, east, north in 1e-7 degree; ways without a point inside are left out.
    progress
        Called with the number of ways read so far, every thousand ways.

    Raises
    ------
    BadExtract
        The file is missing, cut off or not an extract.
    NoWays
        The extract holds nothing walkable (inside the box).

    """
    if not path.is_file():
        raise BadExtract(f"找不到文件 {path.name}")

    raw = _parse_osm_file(path, progress, box).filter_by_box(box).to_raw_ways()
    is_walkable = (raw.flags & int(BARRIERS)) == 0
    if not is_walkable.any():
        raise NoWays(f"{path.name} 中没有可步行的道路" + ("（所选范围内）" if box else ""))
    return raw


@dataclass
class ParsedWays:
    """The ways and tagged points read from an OpenStreetMap file.

    Parameters
    ----------
    ids, xs, ys
        The OpenStreetMap id, longitude and latitude of the points of all ways, one way after another.
    count
        (W,) how many of them belong to each of the W ways.
    flags, way_ids, name
        (W,) each way's flags of `Way`, its OpenStreetMap id, and the index of its street name in `names`.
    names
        Street names in the order in which they were met.
    spots
        By a point's id, its flags (such as gate or kerb) and its height in centimetres, if it has either.

    """

    ids: Ints
    xs: Ints
    ys: Ints
    count: Ints
    flags: Ints
    way_ids: Ints
    name: Ints
    names: tuple[str, ...]
    spots: dict[int, tuple[int, int]]

    def filter_by_box(self, box: Box | None) -> ParsedWays:
        """Keep the ways that have at least two known points, one of them in the box; unknown points are dropped."""
        is_known = self.xs != _UNKNOWN_COORDINATE
        in_box = is_known
        if box is not None:
            west, south, east, north = box
            in_box = is_known & (self.xs >= west) & (self.xs <= east) & (self.ys >= south) & (self.ys <= north)

        way_count = len(self.count)
        way_of_point = np.repeat(np.arange(way_count), self.count)
        known_per_way = np.bincount(way_of_point[is_known], minlength=way_count)
        in_box_per_way = np.bincount(way_of_point[in_box], minlength=way_count)
        keep_way = (known_per_way >= 2) & (in_box_per_way > 0)
        keep_point = is_known & keep_way[way_of_point]
        return replace(
            self,
            ids=self.ids[keep_point],
            xs=self.xs[keep_point],
            ys=self.ys[keep_point],
            count=known_per_way[keep_way],
            flags=self.flags[keep_way],
            way_ids=self.way_ids[keep_way],
            name=self.name[keep_way],
        )

    def _build_point_flags_and_heights(self, point_id: Ints) -> tuple[Ints, Ints]:
        """Return the flags and the height of each point in the sorted `point_id`; most points have neither."""
        flags = np.zeros(len(point_id), np.int64)
        height_cm = np.full(len(point_id), NO_HEIGHT, np.int64)

        # `spots` has all the tagged points of the file, including those that lie on none of the ways.
        tagged_ids = np.array(list(self.spots), np.int64)
        ids_on_ways = tagged_ids[np.isin(tagged_ids, point_id)]
        positions = np.searchsorted(point_id, ids_on_ways)
        spots = [self.spots[osm_id] for osm_id in ids_on_ways.tolist()]
        flags[positions] = [flag for flag, _height in spots]
        height_cm[positions] = [height for _flag, height in spots]
        return flags, height_cm

    def to_raw_ways(self) -> RawWays:
        """Convert the parsed data to `RawWays`, storing each point once.

        There, `refs` lists the ways' points as indexes into the arrays of points, and `start` is where each way begins
        in `refs`. For example, ways over the ids 70-80-90 and 90-40 give `point_id` [40, 70, 80, 90], `refs`
        [1, 2, 3, 3, 0] and `start` [0, 3, 5]. `spot` holds each point's flags.
        """
        point_id, first_occurrence, refs = np.unique(self.ids, return_index=True, return_inverse=True)
        spot, height_cm = self._build_point_flags_and_heights(point_id)
        return RawWays(
            lon7=self.xs[first_occurrence],
            lat7=self.ys[first_occurrence],
            height_cm=height_cm,
            spot=spot,
            point_id=point_id,
            start=np.concatenate([[0], np.cumsum(self.count)]).astype(np.int64),
            refs=refs.astype(np.int64),
            flags=self.flags,
            way_id=self.way_ids,
            name=self.name,
            length_mm=np.zeros(len(refs), np.int64),  # 0 stands for the straight line, as the file gives no lengths
            names=self.names,
        )


def _parse_point_tags(tags: Tags) -> tuple[int, int] | None:
    """Return a point's flags and its height in centimetres, or None if its tags give neither."""
    flag = parse_point_flags(tags)
    height = _parse_height_cm(tags.get("ele", ""))
    if not flag and height == NO_HEIGHT:
        return None
    return flag, height


def _has_point_in_box(points: list[tuple[int, int, int]], box: Box | None) -> bool:
    if box is None:
        return True
    west, south, east, north = box
    return any(west <= x <= east and south <= y <= north for _ref, x, y in points)


def _parse_osm_file(path: Path, progress: Progress | None, box: Box | None = None) -> ParsedWays:
    """Read the ways that touch the box, and all tagged points, from any file format that pyosmium knows."""
    ids = list[int]()
    xs = list[int]()
    ys = list[int]()
    point_counts = list[int]()
    flags = list[int]()
    way_ids = list[int]()
    name_indexes = list[int]()
    names = {"": 0}  # street name -> its index
    spots = dict[int, tuple[int, int]]()

    kinds = osmium.osm.NODE | osmium.osm.WAY
    key_filter = osmium.filter.KeyFilter(*{*_NODE_TAG_KEYS, *_WAY_TAG_KEYS})
    try:
        for element in osmium.FileProcessor(str(path), kinds).with_locations().with_filter(key_filter):
            if isinstance(element, osmium.osm.Node):
                flags_and_height = _parse_point_tags(element.tags)
                if flags_and_height is not None:
                    spots[element.id] = flags_and_height
            elif isinstance(element, osmium.osm.Way):
                flag = parse_way_flags(element.tags)
                if flag is None:
                    continue

                points = [(node.ref, node.x, node.y) for node in element.nodes]
                if not _has_point_in_box(points, box):  # a province would not fit into memory
                    continue

                ids += [ref for ref, _x, _y in points]
                xs += [x for _ref, x, _y in points]
                ys += [y for _ref, _x, y in points]
                point_counts.append(len(points))
                flags.append(flag)
                way_ids.append(element.id)
                name = element.tags.get("name", "") or ""
                name_indexes.append(names.setdefault(name, len(names)))  # a new name gets the next index
                if progress is not None and len(flags) % 1000 == 0:
                    progress(len(flags))
    except (RuntimeError, ValueError, osmium.InvalidLocationError) as error:
        raise BadExtract(f"{path.name} 无法完整读取，可能未下载完毕或不是 OSM 数据：{error}") from error

    return ParsedWays(
        ids=np.array(ids, np.int64),
        xs=np.array(xs, np.int64),
        ys=np.array(ys, np.int64),
        count=np.array(point_counts, np.int64),
        flags=np.array(flags, np.int64),
        way_ids=np.array(way_ids, np.int64),
        name=np.array(name_indexes, np.int64),
        names=tuple(names),
        spots=spots,
    )


def _parse_height_cm(text: str | None) -> int:
    try:
        metres = float(text) if text else float("nan")
    except ValueError:
        return NO_HEIGHT
    return round(metres * 100) if _LOWEST_METRES < metres < _HIGHEST_METRES else NO_HEIGHT


@dataclass(frozen=True)
class Feature:
    """A tagged OpenStreetMap object, located at its node or at the centre of its outline.

    Parameters
    ----------
    kind
        `"node"` or `"way"`.
    osm_id, lon7, lat7, tags
        Identity, WGS-84 in 1e-7 degree, all tags.
    outline
        Points of a closed way as (lon7, lat7), empty for a node.

    """

    kind: str
    osm_id: int
    lon7: int
    lat7: int
    tags: Mapping[str, str]
    outline: tuple[tuple[int, int], ...] = ()


def read_features(path: Path, keys: tuple[str, ...] = ("amenity", "shop", "leisure", "building")) -> Iterator[Feature]:
    """Yield the OpenStreetMap objects that have one of the given tag keys, such as buildings, shops and clinics.

    Raises
    ------
    BadExtract
        The file is missing, cut off or not an extract.

    """
    if not path.is_file():
        raise BadExtract(f"找不到文件 {path.name}")

    kinds = osmium.osm.NODE | osmium.osm.WAY
    try:
        key_filter = osmium.filter.KeyFilter(*keys)
        for element in osmium.FileProcessor(str(path), kinds).with_locations().with_filter(key_filter):
            if isinstance(element, osmium.osm.Node):
                yield Feature("node", element.id, element.location.x, element.location.y, dict(element.tags))
            elif isinstance(element, osmium.osm.Way):
                ring = tuple((node.x, node.y) for node in element.nodes if node.x != _UNKNOWN_COORDINATE)
                if ring:
                    lon7, lat7 = _compute_outline_centre(ring)
                    yield Feature("way", element.id, lon7, lat7, dict(element.tags), ring)
    except (RuntimeError, ValueError, osmium.InvalidLocationError) as error:
        raise BadExtract(f"{path.name} 无法完整读取，可能未下载完毕或不是 OSM 数据：{error}") from error


def _compute_outline_centre(ring: tuple[tuple[int, int], ...]) -> tuple[int, int]:
    """Return the mean of an outline's corners."""
    is_closed = len(ring) > 1 and ring[0] == ring[-1]
    corners = ring[:-1] if is_closed else ring  # the closing point would count twice
    lons, lats = zip(*corners, strict=True)
    return sum(lons) // len(corners), sum(lats) // len(corners)
