"""The coordinate systems of Chinese maps, and their conversion to WGS-84.

Maps in China are shifted by law: Amap and Tencent show GCJ-02, Baidu shifts that again (BD-09). The same numbers read
as WGS-84 lie 300 to 1,200 m off. GPS devices, OpenStreetMap and Tianditu (CGCS2000, centimetres away) need no change.
"""

from __future__ import annotations

from math import atan2, cos, hypot, pi, sin, sqrt

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.places.geometry import E7, Point

AXIS = 6378245.0  # of Krasovsky's ellipsoid, in metres
ECCENTRICITY = 0.00669342162296594323  # squared
TURN = pi * 3000 / 180
STEP = 10  # results are kept to 1e-6 degree (0.1 m), so that the same list gives the same points on every machine
ROUNDS = 8  # each brings the answer about a thousand times nearer


class CoordinateSystem(models.TextChoices):
    """The coordinate system of an imported list, named by the map it comes from."""

    WGS84 = "wgs84", _("GPS、天地图或 OpenStreetMap")
    GCJ02 = "gcj02", _("高德或腾讯地图")
    BD09 = "bd09", _("百度地图")


def convert_to_wgs84(lon_e7: int, lat_e7: int, source: str) -> Point:
    """Convert a point from the given coordinate system to WGS-84.

    Examples
    --------
    >>> convert_to_wgs84(1201597946, 302717712, CoordinateSystem.GCJ02)
    (1201551000, 302741000)
    >>> convert_to_wgs84(1201551000, 302741000, CoordinateSystem.WGS84)
    (1201551000, 302741000)

    """
    lon = lon_e7 / E7
    lat = lat_e7 / E7
    if source == CoordinateSystem.WGS84 or not _is_within_china(lon, lat):
        return lon_e7, lat_e7
    if source == CoordinateSystem.BD09:
        lon, lat = _convert_bd09_to_gcj02(lon, lat)

    guessed_lon = lon
    guessed_lat = lat
    for _round in range(ROUNDS):  # the shift has no inverse formula, so approximate the point that it moves here
        east, north = _compute_gcj02_offset(guessed_lon, guessed_lat)
        guessed_lon = lon - east
        guessed_lat = lat - north

    return _round_degrees_to_fixed_point(guessed_lon), _round_degrees_to_fixed_point(guessed_lat)


def _round_degrees_to_fixed_point(degrees: float) -> int:
    return round(degrees * E7 / STEP) * STEP


def _is_within_china(lon: float, lat: float) -> bool:
    """Return whether a point lies in the bounding box of China, where maps are shifted."""
    return 72.004 <= lon <= 137.8347 and 0.8293 <= lat <= 55.8271


def _sum_sine_terms(x: float, terms: tuple[tuple[float, float], ...]) -> float:
    """Sum the sine waves of GCJ-02's formula; each term is an amplitude and a frequency."""
    return sum(amplitude * sin(x * pi * frequency) for amplitude, frequency in terms) * 2 / 3


def _compute_gcj02_offset(lon: float, lat: float) -> tuple[float, float]:
    """Return the offset of GCJ-02 from WGS-84 at a point, in degrees east and north."""
    x = lon - 105
    y = lat - 35

    # The coefficients are those that define GCJ-02; they give the offset in metres.
    shared_term = _sum_sine_terms(x, ((20, 6), (20, 2))) + 0.1 * x * y
    north = -100 + 2 * x + 3 * y + 0.2 * y * y + 0.2 * sqrt(abs(x)) + shared_term
    north += _sum_sine_terms(y, ((20, 1), (40, 1 / 3), (160, 1 / 12), (320, 1 / 30)))
    east = 300 + x + 2 * y + 0.1 * x * x + 0.1 * sqrt(abs(x)) + shared_term
    east += _sum_sine_terms(x, ((20, 1), (40, 1 / 3), (150, 1 / 12), (300, 1 / 30)))

    # Metres become degrees by the ellipsoid's radii at this latitude.
    lat_radians = lat / 180 * pi
    curvature = 1 - ECCENTRICITY * sin(lat_radians) ** 2
    meridian_radius = AXIS * (1 - ECCENTRICITY) / (curvature * sqrt(curvature))
    parallel_radius = AXIS / sqrt(curvature) * cos(lat_radians)
    return east * 180 / pi / parallel_radius, north * 180 / pi / meridian_radius


def _convert_bd09_to_gcj02(lon: float, lat: float) -> tuple[float, float]:
    """Convert a point from Baidu's BD-09 to GCJ-02; the constants are those that define BD-09."""
    x = lon - 0.0065
    y = lat - 0.006
    radius = hypot(x, y) - 0.00002 * sin(y * TURN)
    angle = atan2(y, x) - 0.000003 * cos(x * TURN)
    return radius * cos(angle), radius * sin(angle)
