"""Locating the sub-district in a map file and reading the paths around it."""

from __future__ import annotations

import math
from collections.abc import Sequence
from pathlib import Path

import numpy as np
from django.utils.translation import gettext as _

from mulin.apps.nearby.rules.points import Point, format_map_points, parse_map_points
from mulin.core.places.models import Facility, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.picture_frames import match_invented_position
from mulin.core.places.queries import find_subdistrict
from mulin.core.refusals import Refusal
from mulin.engines import reach
from mulin.engines.reach.extract import Settlement
from mulin.engines.reach.osm import Box

UNITS_PER_KM = 90_000  # one kilometre in units of 1e-7 degree of latitude
MARGIN_KM = 1
WIDEST_KM = 20
MOST_WAYS = 60_000  # the most ways in a file that is read without clipping
NAMES_SHOWN = 8
POINTS_SHOWN = 4


def build_bounding_box(middle: Point, radius_km: float) -> Box:
    """Return the square that extends a given distance to each side of a point."""
    lon, lat = middle
    half_height = round(radius_km * UNITS_PER_KM)
    half_width = round(half_height / math.cos(math.radians(lat / 1e7)))
    return lon - half_width, lat - half_height, lon + half_width, lat + half_height


def add_box_margin(box: Box) -> Box:
    """Widen a bounding box by about 300 m on each side, since doors lie beside the outermost paths."""
    west, south, east, north = box
    margin = UNITS_PER_KM // 3
    return west - margin, south - margin, east + margin, north + margin


def list_place_and_facility_coordinates() -> list[Point]:
    """Return every place and open facility that has real coordinates."""
    coordinates: list[Point] = []
    for queryset in (Place.objects.all(), Facility.objects.filter(ends_on=None)):
        pairs = queryset.exclude(lat_e7=None).exclude(match_invented_position()).values_list("lon_e7", "lat_e7")
        coordinates += [(lon, lat) for lon, lat in pairs if lon is not None and lat is not None]
    return coordinates


def _build_box_around_points(points: Sequence[Point], radius_km: int) -> Box:
    """Return a box around the points with at least the given radius, ignoring far-off mistyped points."""
    middle_lon, middle_lat = (int(axis) for axis in np.median(np.array(points), axis=0))
    middle = (middle_lon, middle_lat)
    west, south, east, north = build_bounding_box(middle, WIDEST_KM)
    plausible_points = [(lon, lat) for lon, lat in points if west <= lon <= east and south <= lat <= north]

    boxes = [build_bounding_box(middle, radius_km)]
    boxes += [build_bounding_box(point, MARGIN_KM) for point in plausible_points]
    wests, souths, easts, norths = zip(*boxes, strict=True)
    return min(wests), min(souths), max(easts), max(norths)


def _strip_place_name_suffix(name: str) -> str:
    name_key = build_name_key(name).removesuffix("办事处")
    for suffix in ("街道", "社区", "镇", "乡", "村"):
        if name_key.endswith(suffix):
            return name_key.removesuffix(suffix)
    return name_key


def _locate_settlement(name: str, settlements: Sequence[Settlement]) -> Point:
    short_name = _strip_place_name_suffix(name)
    matches = [settlement for settlement in settlements if build_name_key(settlement.name) == build_name_key(name)]
    if not matches:
        matches = [settlement for settlement in settlements if _strip_place_name_suffix(settlement.name) == short_name]

    # One place may be listed under two names.
    positions = list(dict.fromkeys((match.lon7, match.lat7) for match in matches))
    if len(positions) == 1:
        return positions[0]

    if positions:
        points = _("、").join(format_map_points([position]) for position in positions[:POINTS_SHOWN])
        message = _("文件中有多处名为“%(name)s”：%(points)s。请填写其中一处的 GPS 经纬度，或换用其他地名。")
        raise Refusal(message % {"name": name, "points": points})

    def count_shared_characters(settlement: Settlement) -> int:
        return len(set(build_name_key(settlement.name)) & set(short_name))

    suggestions = sorted(settlements, key=count_shared_characters, reverse=True)[:NAMES_SHOWN]
    message = _("文件中未找到“%(name)s”。请填写附近的镇、村或街道名称，或中心点经纬度。") % {"name": name}
    if suggestions:
        names = _("、").join(settlement.name for settlement in suggestions)
        message += _("文件中的地名有：%(names)s。") % {"names": names}
    raise Refusal(message)


class _TooLargeError(Exception):
    """The error raised when a map file holds far more than one sub-district."""


def _abort_if_map_too_large(ways: int) -> None:
    if ways > MOST_WAYS:
        raise _TooLargeError


def _read_unclipped_map(path: Path) -> reach.RawWays | None:
    """Return all paths of a file already cut to a neighbourhood, or None for a larger file."""
    try:
        ways = reach.read_osm(path, progress=_abort_if_map_too_large)
    except _TooLargeError:
        return None
    except reach.NoWays as error:
        raise Refusal(_("文件中没有可步行的道路，请重新框选有道路的范围并下载。")) from error

    west, south, east, north = measure_map_extent(ways)
    # The map is small enough if it reaches no further than `WIDEST_KM` from its south-west corner.
    _west, _south, max_east, max_north = build_bounding_box((west, south), WIDEST_KM)
    return ways if east <= max_east and north <= max_north else None


def measure_map_extent(raw: reach.RawWays) -> Box:
    """Return the box that holds nearly all walkable paths; a few run far beyond the edge of an export."""
    segment_starts = raw.steps()  # positions in `refs`, which lists the points of all ways in a row
    points = raw.refs[np.concatenate([segment_starts, segment_starts + 1])]  # both ends of every segment
    west, east = np.percentile(raw.lon7[points], [0.5, 99.5])
    south, north = np.percentile(raw.lat7[points], [0.5, 99.5])
    return int(west), int(south), int(east), int(north)


def clip_map_to_area(path: Path, settlements: Sequence[Settlement], *, location: str, radius_km: int) -> reach.RawWays:
    """Read the paths of a map file that lie around the sub-district.

    The first of these that is available says where it lies: the typed `location` (coordinates or a name), the
    coordinates of its places and facilities, the whole file if that is small, or the sub-district's name in the file.

    Raises
    ------
    Refusal
        Somebody has to say where the street lies, or the file has no ways there.
    """
    if location:
        points = parse_map_points(location) or [_locate_settlement(location, settlements)]
        box = build_bounding_box(points[0], radius_km)
    elif known_points := list_place_and_facility_coordinates():
        box = _build_box_around_points(known_points, radius_km)
    elif whole_map := _read_unclipped_map(path):
        return whole_map
    else:
        subdistrict = find_subdistrict()
        point = _locate_settlement(subdistrict.name if subdistrict else "", settlements)
        box = build_bounding_box(point, radius_km)

    try:
        return reach.read_osm(path, box)
    except reach.NoWays as error:
        west, south, east, north = box
        middle = format_map_points([((west + east) // 2, (south + north) // 2)])
        message = _("文件中 %(point)s 附近没有道路。请检查下载的区域和所填位置是否正确。")
        raise Refusal(message % {"point": middle}) from error
