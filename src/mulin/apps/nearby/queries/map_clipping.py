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


def build_bounding_box(middle: Point, radius_km: float) -> Box:
    """Return the square that extends a given distance to each side of a point."""
    north = round(radius_km * UNITS_PER_KM)
    east = round(north / math.cos(math.radians(middle[1] / 1e7)))
    return middle[0] - east, middle[1] - north, middle[0] + east, middle[1] + north


def add_box_margin(box: Box) -> Box:
    """Widen a bounding box by about 300 m on each side, since doors lie beside the outermost paths."""
    more = UNITS_PER_KM // 3
    return box[0] - more, box[1] - more, box[2] + more, box[3] + more


def list_place_and_facility_coordinates() -> list[Point]:
    """Return every place and open facility that has coordinates."""
    querysets = (Place.objects.all(), Facility.objects.filter(ends_on=None))
    pairs = (pair for queryset in querysets for pair in queryset.exclude(lat_e7=None).values_list("lon_e7", "lat_e7"))
    return [(lon, lat) for lon, lat in pairs if lon is not None and lat is not None]


def _build_box_around_points(points: Sequence[Point], radius_km: int) -> Box:
    """Return a box around the points with at least the given radius, ignoring far-off mistyped points."""
    lon, lat = (int(axis) for axis in np.median(np.array(points), axis=0))
    west, south, east, north = build_bounding_box((lon, lat), WIDEST_KM)
    near = [build_bounding_box(at, MARGIN_KM) for at in points if west <= at[0] <= east and south <= at[1] <= north]
    wests, souths, easts, norths = zip(build_bounding_box((lon, lat), radius_km), *near, strict=True)
    return min(wests), min(souths), max(easts), max(norths)


def _strip_place_name_suffix(name: str) -> str:
    name_key = build_name_key(name).removesuffix("办事处")
    return next(
        (name_key.removesuffix(suffix) for suffix in ("街道", "社区", "镇", "乡", "村") if name_key.endswith(suffix)),
        name_key,
    )


def _locate_settlement(name: str, settlements: Sequence[Settlement]) -> Point:
    found = [one for one in settlements if build_name_key(one.name) == build_name_key(name)]
    found = found or [
        one for one in settlements if _strip_place_name_suffix(one.name) == _strip_place_name_suffix(name)
    ]
    found = list({one[1:]: one for one in found}.values())  # two names of one place
    if len(found) == 1:
        return found[0].lon7, found[0].lat7

    if found:
        points = _("、").join(format_map_points([(one.lon7, one.lat7)]) for one in found[:4])
        said = _("文件中有多处名为“%(name)s”：%(points)s。请填写其中一处的 GPS 经纬度，或换用其他地名。")
        raise Refusal(said % {"name": name, "points": points})

    alike = sorted(
        settlements, key=lambda one: -len(set(build_name_key(one.name)) & set(_strip_place_name_suffix(name)))
    )[:NAMES_SHOWN]
    said = _("文件中未找到“%(name)s”。请填写附近的镇、村或街道名称，或中心点经纬度。") % {"name": name}
    raise Refusal(
        said + (_("文件中的地名有：%(names)s。") % {"names": _("、").join(one.name for one in alike)} if alike else "")
    )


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
    widest = build_bounding_box((west, south), WIDEST_KM)
    return ways if east <= widest[2] and north <= widest[3] else None


def measure_map_extent(raw: reach.RawWays) -> Box:
    """Return the box that holds nearly all walkable paths; a few run far beyond the edge of an export."""
    steps = raw.steps()
    points = raw.refs[np.concatenate([steps, steps + 1])]
    (west, east), (south, north) = (np.percentile(axis[points], [0.5, 99.5]) for axis in (raw.lon7, raw.lat7))
    return int(west), int(south), int(east), int(north)


def clip_map_to_area(path: Path, settlements: Sequence[Settlement], *, where: str, radius_km: int) -> reach.RawWays:
    """Read a map's paths around a given location, else known points, else a small file whole, else by name.

    Raises
    ------
    Refusal
        Somebody has to say where the street lies, or the file has no ways there.
    """
    if where:
        box = build_bounding_box((parse_map_points(where) or [_locate_settlement(where, settlements)])[0], radius_km)
    elif known_points := list_place_and_facility_coordinates():
        box = _build_box_around_points(known_points, radius_km)
    elif whole_map := _read_unclipped_map(path):
        return whole_map
    else:
        subdistrict = find_subdistrict()
        box = build_bounding_box(_locate_settlement(subdistrict.name if subdistrict else "", settlements), radius_km)

    try:
        return reach.read_osm(path, box)
    except reach.NoWays as error:
        middle = format_map_points([((box[0] + box[2]) // 2, (box[1] + box[3]) // 2)])
        message = _("文件中 %(point)s 附近没有道路。请检查下载的区域和所填位置是否正确。")
        raise Refusal(message % {"point": middle}) from error
