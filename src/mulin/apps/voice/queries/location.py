"""Resolving a written address or a map point to a known place, and how certain the match is."""

from __future__ import annotations

import re
from collections.abc import Iterable
from enum import StrEnum

from mulin.core import gate
from mulin.core.gate import ANONYMOUS
from mulin.core.places.geometry import Point, is_point_in_polygons, parse_geojson_outline
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import find_place_by_address, format_full_address, list_communities

NEARBY_RADIUS = 10_000  # units of 1e-7 degree: about a hundred metres
_BESIDE = re.compile(r"(?:的?(?:门口|门前|楼下|楼道里?|楼顶|电梯里?))$")  # still that house
_FLOOR = re.compile(r"\s*[\d一二三四五六七八九十]+\s*楼\s*")  # 三楼 does not say of which house


def find_place_by_description(community: str, text: str) -> Place | None:
    """Return the compound, building or door that a text names within a community (3幢门口 is 3幢), or None."""
    written = dict.fromkeys((text, _BESIDE.sub("", text)))
    found = next((found for one in written if one.strip() and (found := find_place_by_address(community, one))), None)
    floor = any(map(_FLOOR.fullmatch, written))
    return None if found and floor and not _FLOOR.fullmatch(found.name) else found


def describe_nearest_building(point: Point) -> str:
    """Return the address of the building nearest to a point, within about 100 metres, or ""."""
    lon, lat = point
    near = Place.objects.filter(
        kind=Kind.BUILDING,
        lat_e7__range=(lat - NEARBY_RADIUS, lat + NEARBY_RADIUS),
        lon_e7__range=(lon - NEARBY_RADIUS, lon + NEARBY_RADIUS),
    )
    found = min(near, key=lambda one: ((one.lat_e7 or 0) - lat) ** 2 + ((one.lon_e7 or 0) - lon) ** 2, default=None)
    return format_full_address(found) if found else ""


class LocationMatch(StrEnum):
    """The result of locating a request: a place was found, the point is outside, or nothing matched."""

    PLACE = "place"
    OUTSIDE = "outside"  # the point lies outside the street: the street takes it
    UNKNOWN = "unknown"  # nothing we know was named: the street takes it


def _find_place_containing_point(point: Point, rows: Iterable[Place]) -> Place | None:
    """Return the first of the places whose outline contains the point, or None."""
    return next(
        (row for row in rows if row.shape and is_point_in_polygons(parse_geojson_outline(row.shape), point)), None
    )


def _find_named_community(text: str, rows: Iterable[Place]) -> tuple[Place, str] | None:
    """Return the community that a written address names, with the rest of the address."""
    key = build_name_key(text)
    for row in rows:
        for name in sorted({row.name, row.name.removesuffix("社区"), row.name.removesuffix("村")}, key=len)[::-1]:
            short = build_name_key(name)
            if len(short) > 1 and short in key:
                return row, key.replace(short, "", 1).removeprefix("社区").strip("，, ")
    return None


def resolve_location(
    street: Place, *, point: Point | None, address: str, address_id: str
) -> tuple[Place, LocationMatch]:
    """Return the place meant by an id, a point or an address, in that order; failing all, the sub-district.

    A written door is looked up within the community given by the point or the name. A door's id is not
    accepted, because doors are not public.
    """
    if address_id:
        rows = gate.filter_visible(Place.objects.filter(path=address_id.strip("/")[:119] + "/"), ANONYMOUS, "read")
        found = rows.first()
        if found is not None:
            return found, LocationMatch.PLACE
    known = list(list_communities())
    home = _find_place_containing_point(point, known) if point else None
    rest = address
    named = _find_named_community(address, known) if address else None
    if named is not None and home in {None, named[0]}:
        home, rest = named
    if home is not None:
        return (find_place_by_address(home.path, rest) if rest else None) or home, LocationMatch.PLACE
    if point is not None:
        return street, LocationMatch.PLACE if _find_place_containing_point(point, [street]) else LocationMatch.OUTSIDE
    return street, LocationMatch.UNKNOWN
