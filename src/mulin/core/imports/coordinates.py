"""Parsing of a row's latitude and longitude, from one column or two, in any supported coordinate system."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _

from mulin.core.imports.plan import Wrong
from mulin.core.parsing import normalize_input
from mulin.core.places import geometry
from mulin.core.places.coordinates import CoordinateSystem, convert_to_wgs84
from mulin.core.places.geometry import E7, Point
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.column_owners import HIDDEN_SUFFIX
from mulin.core.spreadsheet.fields import Mapped

LATITUDE = ("纬度", "lat", "latitude", "经纬度", "坐标", "位置坐标", "location")  # or both in one cell
LONGITUDE = ("经度", "lon", "lng", "longitude")

_TWO_NUMBERS = re.compile(r"\s*([-+\d.]+)\s*[,，;；、\s]\s*([-+\d.]+)\s*")
_SYSTEM_BY_MAP_NAME = {"高德": CoordinateSystem.GCJ02, "腾讯": CoordinateSystem.GCJ02, "百度": CoordinateSystem.BD09}
CHINA_LONGITUDES = (73 * E7, 136 * E7)  # longitudes of China; its latitudes are smaller than any of them


def parse_coordinates(lat: str, lon: str, coordinates: str) -> Point | None:
    """Parse latitude and longitude cells into a WGS-84 point; return None if both are empty.

    Raises
    ------
    Wrong
        One of them is missing, or the two are swapped.
    """
    lat = normalize_input(lat)
    lon = normalize_input(lon)
    pair = _TWO_NUMBERS.fullmatch(lat)
    if pair and not lon:
        lat, lon = pair.groups()
        if _is_china_longitude(lat):  # 120.1551,30.2741 as map apps copy it, or the other way round
            lat, lon = lon, lat

    if not lat and not lon:
        return None
    if not lat or not lon:
        missing_field = "lon" if lat else "lat"
        raise Wrong(missing_field, _("经度和纬度须同时填写。"))
    if _is_china_longitude(lat) and not _is_china_longitude(lon):
        raise Wrong("lat", _("纬度和经度可能填反了：%(lat)s 应为经度。") % {"lat": lat})

    north = geometry.parse_degrees(lat, limit=90)
    east = geometry.parse_degrees(lon, limit=180)
    if not north and not east:
        return None  # exports write 0, 0 for an unknown location
    return convert_to_wgs84(east, north, coordinates)


def detect_coordinate_system(heads: tuple[str, ...]) -> str:
    """Return the coordinate system named in a list's headings, as in Mulin's own exports, or "".

    >>> detect_coordinate_system(("名称", "纬度（WGS-84）", "经度（WGS-84）"))
    'wgs84'
    >>> detect_coordinate_system(("名称", "纬度", "经度"))
    ''
    """
    visible_heads = [head for head in heads if HIDDEN_SUFFIX not in head]

    # A system's own name, such as WGS-84, counts in any heading.
    ascii_headings = re.sub(r"[^a-z0-9 ]", "", " ".join(visible_heads).lower())
    for source in CoordinateSystem:
        if source in ascii_headings:
            return str(source)

    # A map's name, such as 高德, counts only in the heading of a coordinate.
    coordinate_headings = " ".join(head for head in visible_heads if re.search("[经纬]度|坐标", head))
    named_systems = {str(source) for name, source in _SYSTEM_BY_MAP_NAME.items() if name in coordinate_headings}
    return named_systems.pop() if len(named_systems) == 1 else ""


def locate_point_per_coordinate_system(sheet: Sheet, mapped: Mapped) -> dict[CoordinateSystem, str]:
    """Return where a list's first point would lie under each coordinate system; empty if it has no points."""
    if "lat" not in mapped:
        return {}

    for line in sheet.lines:
        lat = line.cells[mapped["lat"]].text
        lon = line.cells[mapped["lon"]].text if "lon" in mapped else ""
        try:
            points = {source: parse_coordinates(lat, lon, source) for source in CoordinateSystem}
        except Wrong, Refusal:
            continue
        if all(points.values()):
            return {source: _format_lon_lat(point) for source, point in points.items() if point}

    return {}


def _format_lon_lat(point: Point) -> str:
    lon_e7, lat_e7 = point
    return f"{lon_e7 / E7:.7f},{lat_e7 / E7:.7f}"


def _is_china_longitude(text: str) -> bool:
    try:
        westernmost, easternmost = CHINA_LONGITUDES
        return westernmost <= float(text) * E7 <= easternmost
    except ValueError:
        return False
