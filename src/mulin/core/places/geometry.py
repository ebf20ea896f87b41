"""Map geometry in integer units of 1e-7 degree (WGS-84), and validation of GeoJSON outlines."""

from __future__ import annotations

import json
from decimal import Decimal, InvalidOperation
from itertools import pairwise
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal

E7 = 10_000_000
LONGEST = 200_000  # characters of one outline
Point = tuple[int, int]  # (lon_e7, lat_e7), in GeoJSON's order
Ring = list[Point]


def parse_degrees(text: str | Decimal, limit: int) -> int:
    """Parse typed degrees into units of 1e-7; `limit` is 90 for latitude and 180 for longitude.

    Examples
    --------
    >>> parse_degrees("31.2304167", 90)
    312304167

    """
    try:
        value = Decimal(str(text).strip())
        is_in_range = abs(value) <= limit
    except InvalidOperation as error:
        raise Refusal(_("经纬度请填写小数，如 31.2304。")) from error
    if not is_in_range:
        raise Refusal(_("经纬度超出范围：纬度应在 -90 至 90 之间，经度应在 -180 至 180 之间。"))
    return int((value * E7).to_integral_value())


def format_degrees(number: int | None) -> str:
    """Format units of 1e-7 degree as decimal degrees, or "" for None.

    >>> format_degrees(312304167), format_degrees(1200000000), format_degrees(None)
    ('31.2304167', '120', '')
    """
    return "" if number is None else format((Decimal(number) / E7).normalize(), "f")


def _parse_geojson_point(pair: Any) -> Point:
    if not isinstance(pair, list) or len(pair) not in {2, 3}:  # GeoJSON allows an altitude as a third number
        raise Refusal(_("边界中有坐标点不符合“经度，纬度”格式。"))
    if any(isinstance(number, bool) or not isinstance(number, int | Decimal) for number in pair):
        raise Refusal(_("边界中有坐标点不符合“经度，纬度”格式。"))

    lon, lat, *_altitude = pair
    return parse_degrees(Decimal(lon), limit=180), parse_degrees(Decimal(lat), limit=90)


def _parse_geojson_ring(points: Any) -> Ring:
    ring = [_parse_geojson_point(pair) for pair in points] if isinstance(points, list) else []
    if len(ring) < 4 or ring[0] != ring[-1]:  # a triangle has four points, since the first is repeated
        raise Refusal(_("边界未闭合，终点须与起点相同。"))
    return ring


def _parse_geojson_polygons(shape: Any) -> list[list[Ring]]:
    kind = shape.get("type") if isinstance(shape, dict) else None
    coordinates = shape.get("coordinates") if isinstance(shape, dict) else None
    if kind == "Polygon" and isinstance(coordinates, list) and coordinates:
        return [[_parse_geojson_ring(points) for points in coordinates]]

    if kind == "MultiPolygon" and isinstance(coordinates, list) and coordinates:
        if not all(isinstance(polygon, list) and polygon for polygon in coordinates):
            raise Refusal(_("边界中含有空的多边形。"))
        return [[_parse_geojson_ring(points) for points in polygon] for polygon in coordinates]

    raise Refusal(_("边界须为 GeoJSON 格式的 Polygon 或 MultiPolygon。"))


def parse_geojson_outline(text: str) -> list[list[Ring]]:
    """Parse a GeoJSON text into polygons, each an outer ring and its holes."""
    if len(text) > LONGEST:
        raise Refusal(_("边界的坐标点过多，请简化后重试。"))
    try:
        shape = json.loads(text, parse_float=Decimal, parse_constant=str)
    except (ValueError, RecursionError) as error:
        raise Refusal(_("边界不是有效的 GeoJSON。")) from error
    return _parse_geojson_polygons(shape)


def clean_geojson_outline(text: str) -> str:
    """Validate a GeoJSON outline and return it for storing, with at most seven decimals; empty stays empty."""
    if not text.strip():
        return ""

    polygon_texts = []
    for polygon in parse_geojson_outline(text):
        rings = ", ".join(_format_geojson_ring(ring) for ring in polygon)
        polygon_texts.append(f"[{rings}]")

    polygons = ", ".join(polygon_texts)
    return f'{{"type": "MultiPolygon", "coordinates": [{polygons}]}}'


def _format_geojson_ring(ring: Ring) -> str:
    points = ", ".join(f"[{_format_coordinate(lon)}, {_format_coordinate(lat)}]" for lon, lat in ring)
    return f"[{points}]"


def _format_coordinate(number: int) -> str:
    return format((Decimal(number) / E7).normalize(), "f")


def _is_point_on_edge(point: Point, start: Point, end: Point) -> bool:
    x, y = point
    x1, y1 = start
    x2, y2 = end
    is_on_line = (x2 - x1) * (y - y1) == (y2 - y1) * (x - x1)
    if not is_on_line:
        return False
    return min(x1, x2) <= x <= max(x1, x2) and min(y1, y2) <= y <= max(y1, y2)


def _is_point_in_ring(point: Point, ring: Ring) -> bool:
    """Return whether a point lies inside a ring, by the even-odd rule in exact integer arithmetic.

    The point is inside if a ray from it due east crosses an odd number of edges.
    """
    x, y = point
    is_inside = False
    for (x1, y1), (x2, y2) in pairwise(ring):
        spans_latitude = (y1 > y) != (y2 > y)
        if spans_latitude:
            # The cross product is positive if the point lies to the left of the edge, seen from (x1, y1). Left is west
            # for an edge that runs north, and east for one that runs south.
            is_point_on_left = (x2 - x1) * (y - y1) - (x - x1) * (y2 - y1) > 0
            runs_north = y2 > y1
            passes_east_of_point = is_point_on_left == runs_north
            if passes_east_of_point:
                is_inside = not is_inside
    return is_inside


def is_point_in_polygons(polygons: list[list[Ring]], point: Point) -> bool:
    """Return whether the point lies in one of the polygons; edges, including those of holes, count as inside."""
    for polygon in polygons:
        if any(_is_point_on_edge(point, start, end) for ring in polygon for start, end in pairwise(ring)):
            return True
        outer_ring, *holes = polygon
        if _is_point_in_ring(point, outer_ring) and not any(_is_point_in_ring(point, hole) for hole in holes):
            return True
    return False
