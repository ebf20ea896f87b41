"""Resolving a written address or a map point to a known place, and how certain the match is."""

from __future__ import annotations

import re
from collections.abc import Iterable
from datetime import date
from enum import StrEnum

from mulin.apps.voice.queries.report_place import CommunityPlaces, find_place_mention
from mulin.core import gate
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.geometry import Point, is_point_in_polygons, parse_geojson_outline
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.past_addresses import require_unchanged_address
from mulin.core.places.queries import (
    find_latest_successor,
    find_place_by_address,
    format_full_address,
    get_community_path,
    list_communities,
)

NEARBY_RADIUS = 10_000  # units of 1e-7 degree: about a hundred metres
_PART_OF_HOUSE_SUFFIX = re.compile(r"(?:的?(?:门口|门前|楼下|楼道里?|楼顶|电梯里?))$")  # still that house
_FLOOR_NUMBER = re.compile(r"\s*[\d一二三四五六七八九十]+\s*楼\s*")


def _list_spellings(text: str) -> list[str]:
    return list(dict.fromkeys((text, _PART_OF_HOUSE_SUFFIX.sub("", text))))  # in this order, without a repeat


def list_house_spellings(text: str) -> list[str]:
    """List the addresses that a description of a place may be; none if it may name only a floor."""
    spellings = _list_spellings(text)
    return [] if any(map(_FLOOR_NUMBER.fullmatch, spellings)) else spellings


def find_spot_on_day(community: str, text: str, day: date, by: Viewer) -> Place | None:
    """Return the place that a text names in an entry of a day; ask if it has been renumbered since."""
    require_unchanged_address(community, list_house_spellings(text), day, by)
    return find_place_by_description(community, text, on=day)


def find_place_by_description(community: str, text: str, *, on: date | None = None) -> Place | None:
    """Return the compound, building or door that a text names within a community (3幢门口 is 3幢), or None."""
    spellings = _list_spellings(text)
    candidates = (find_place_by_address(community, spelling, on=on) for spelling in spellings if spelling.strip())
    place = next((candidate for candidate in candidates if candidate), None)

    # 楼 means both "floor" and "building", so the look-up can read 三楼 (third floor) as building 3. Such a text does
    # not say which house is meant, and the match is kept only if the place's own name has that form.
    names_only_floor = any(map(_FLOOR_NUMBER.fullmatch, spellings))
    if place and names_only_floor and not _FLOOR_NUMBER.fullmatch(place.name):
        return None
    return place


def describe_nearest_building(point: Point) -> str:
    """Return the address of the building nearest to a point, within about 100 metres, or ""."""
    lon, lat = point
    buildings = Place.objects.standing().filter(
        kind=Kind.BUILDING,
        lat_e7__range=(lat - NEARBY_RADIUS, lat + NEARBY_RADIUS),
        lon_e7__range=(lon - NEARBY_RADIUS, lon + NEARBY_RADIUS),
    )

    def measure_squared_distance(building: Place) -> int:
        return ((building.lat_e7 or 0) - lat) ** 2 + ((building.lon_e7 or 0) - lon) ** 2

    nearest = min(buildings, key=measure_squared_distance, default=None)
    return format_full_address(nearest) if nearest else ""


class LocationMatch(StrEnum):
    """The result of locating a request: a place was found, the point is outside, or nothing matched."""

    PLACE = "place"
    OUTSIDE = "outside"  # the point lies outside the street: the street takes it
    UNKNOWN = "unknown"  # nothing we know was named: the street takes it


def _find_place_containing_point(point: Point, places: Iterable[Place]) -> Place | None:
    """Return the first of the places whose outline contains the point, or None."""
    for place in places:
        if place.shape and is_point_in_polygons(parse_geojson_outline(place.shape), point):
            return place
    return None


def _find_named_community(text: str, communities: Iterable[Place]) -> tuple[Place, str] | None:
    """Return the community that a written address names, with the rest of the address."""
    address_key = build_name_key(text)
    todays_names = [(community, community.name) for community in communities]
    former_names = [(community, name) for community, _name in todays_names for name in community.list_former_names()]
    for community, full_name in [*todays_names, *former_names]:
        names = {full_name, full_name.removesuffix("社区"), full_name.removesuffix("村")}
        for name in sorted(names, key=len, reverse=True):
            name_key = build_name_key(name)
            if len(name_key) > 1 and name_key in address_key:
                rest_of_address = address_key.replace(name_key, "", 1).removeprefix("社区").strip("，, ")
                return community, rest_of_address
    return None


def _find_community_and_door_address(point: Point | None, address: str) -> tuple[Place | None, str]:
    """Return the community of the point, or else the one that the address names, and the address without its name."""
    communities = list(list_communities())
    community_at_point = _find_place_containing_point(point, communities) if point else None
    named = _find_named_community(address, communities) if address else None
    if named is not None:
        named_community, rest_of_address = named
        if community_at_point is None or community_at_point == named_community:
            return named_community, rest_of_address
    return community_at_point, address


def resolve_location(
    street: Place, *, point: Point | None, address: str, address_id: str
) -> tuple[Place, LocationMatch]:
    """Return the place meant by an id, a point or an address, in that order; failing all, the sub-district.

    A written door is looked up within the community given by the point or the name. A door's id is not
    accepted, because doors are not public.
    """
    if address_id:
        path = address_id.strip("/")[:119] + "/"  # a path has at most 120 characters
        place = gate.filter_visible(Place.objects.filter(path=path), ANONYMOUS, "read").first()
        if place is not None:
            return find_latest_successor(place), LocationMatch.PLACE

    community, door_address = _find_community_and_door_address(point, address)
    if community is not None:
        addressed = find_place_by_address(community.path, door_address) if door_address else None
        return addressed or community, LocationMatch.PLACE
    if point is None:
        return street, LocationMatch.UNKNOWN
    if _find_place_containing_point(point, [street]):
        return street, LocationMatch.PLACE
    return street, LocationMatch.OUTSIDE


def load_community_places(path: str) -> CommunityPlaces:
    """Return the estates, buildings and existing facilities of the community in which a path lies."""
    community_path = get_community_path(path)
    facilities = Facility.objects.filter(place_path__below=community_path, ends_on=None).order_by("pk")
    return CommunityPlaces(load_gazetteer(community_path), list(facilities.values_list("name", flat=True)))


def find_place_in_location(path: str, location: str) -> Place | None:
    """Return the one estate or building that a location names in the community of a path, or None."""
    mention = find_place_mention(location, load_community_places(path)) if location else None
    return mention.places[0] if mention and mention.path else None
