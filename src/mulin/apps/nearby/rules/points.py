"""Map points as text: `longitude,latitude`, separated by semicolons."""

from __future__ import annotations

import re

from mulin.core.places.geometry import E7

# Matches "120.01,30.002"; the comma may also be a full-width one or a blank.
_LON_LAT_PAIR = re.compile(r"\s*(?P<lon>-?\d{1,3}(?:\.\d{1,9})?)\s*[,，\s]\s*(?P<lat>-?\d{1,2}(?:\.\d{1,9})?)\s*")
Point = tuple[int, int]  # lon_e7, lat_e7


def parse_map_points(text: str) -> list[Point] | None:
    """Parse text into map points; return None if any part is not a valid point.

    >>> parse_map_points("120.01, 30.002；120.02,30.003"), parse_map_points(""), parse_map_points("here")
    ([(1200100000, 300020000), (1200200000, 300030000)], [], None)
    """
    points = []
    for part in re.split(r"[;；\n]", text):
        if not part.strip():
            continue

        match = _LON_LAT_PAIR.fullmatch(part)
        if match is None:
            return None

        lon = float(match["lon"])
        lat = float(match["lat"])
        if abs(lon) > 180 or abs(lat) > 85:
            return None
        points.append((round(lon * E7), round(lat * E7)))

    return points


def format_map_points(points: list[Point]) -> str:
    """Format map points as `longitude,latitude` text.

    >>> format_map_points([(1200100000, 300020000)])
    '120.0100000,30.0020000'
    """
    return "; ".join(f"{lon / E7:.7f},{lat / E7:.7f}" for lon, lat in points)
