"""The one rule for coordinates that leave Mulin: an invented position is no position.

Whatever writes coordinates into an answer of the API, an export or a link takes them from here.
"""

from __future__ import annotations

import re
from typing import Protocol

from mulin.core.places.geometry import Point, format_degrees
from mulin.core.places.picture_frames import has_invented_position

# A point in stored JSON, as [lon_e7, lat_e7] or as the key "lon_e7,lat_e7". Every invented longitude is negative.
_STORED_POINT = re.compile(r"(-\d{10}), ?(\d{9})")


class Located(Protocol):
    """A row with coordinates, such as a place, a facility or a voice."""

    @property
    def lon_e7(self) -> int | None:
        """The longitude."""

    @property
    def lat_e7(self) -> int | None:
        """The latitude."""


def find_real_point(row: Located | None) -> Point | None:
    """Return a row's longitude and latitude, unless it has none or they are invented."""
    if row is None or row.lon_e7 is None or row.lat_e7 is None or has_invented_position(row.lon_e7, row.lat_e7):
        return None
    return row.lon_e7, row.lat_e7


def format_real_point(row: Located) -> tuple[str, str]:
    """Format a row's latitude and longitude, in this order, as degrees; both are empty without a real point."""
    lon, lat = find_real_point(row) or (None, None)
    return format_degrees(lat), format_degrees(lon)


def strip_invented_points(stored_json: str) -> str:
    """Return JSON text with every invented point emptied.

    >>> strip_invented_points('[[-1750000000, 310000000], "-1750000000,310000000", [-1000000000, 310000000]]')
    '[[], "", [-1000000000, 310000000]]'
    """

    def keep_real_point(match: re.Match[str]) -> str:
        return "" if has_invented_position(int(match[1]), int(match[2])) else match[0]

    return _STORED_POINT.sub(keep_real_point, stored_json)
