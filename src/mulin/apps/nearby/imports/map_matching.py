"""Matching of the current map's facilities and buildings against the registered ones."""

from __future__ import annotations

import math
from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import NamedTuple

import numpy as np
from django.utils.translation import gettext as _

from mulin.apps.nearby.queries.map_features import MapBuilding, MapFacility
from mulin.core.imports.address_parser import GROUP, parse_home_address
from mulin.core.imports.estate_names import build_estate_key
from mulin.core.people.rules import phone as phones
from mulin.core.places import geometry
from mulin.core.places.models import Facility, Kind, Need, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow

METRE = 90  # one metre in units of 1e-7 degree of latitude
NEAR_M = 1000
_NAMESAKE_WITHIN_M = NEAR_M // 10  # a registered facility of the same name this close is taken to be the same one
COLUMNS = ("name", "need", "community", "lat", "lon", "hours", "phone", "step_free", "source")
SOURCE = "OpenStreetMap"
# `parse_home_address` requires the name of at least one enclosing place, which it strips from the address. There is
# nothing to strip from a map building's name, so it is given a word that occurs in none.
_PLACEHOLDER_PLACE_NAME = SOURCE


class FacilityCandidate(NamedTuple):
    """A map facility offered for import, with its category's name and the nearest building if one is close."""

    facility: MapFacility
    category: str
    nearest_building: Place | None
    metres: int


def list_unregistered_facilities(map_facilities: Iterable[MapFacility]) -> list[FacilityCandidate]:
    """List map facilities not yet registered at their point or nearby by name, those nearest to a home first."""
    category_titles = {need.code: need.title for need in Need.objects.filter(ends_on=None)}
    facilities = Facility.objects.exclude(source=SOURCE, ends_on__isnull=False)  # undoing an import closes its rows
    positioned = list(facilities.exclude(lat_e7=None).values_list("need", "name", "lon_e7", "lat_e7"))
    registered_points = {(need, lon, lat) for need, _name, lon, lat in positioned}
    points_by_need_and_name = defaultdict(list)
    for need, name, lon, lat in positioned:
        points_by_need_and_name[need, build_name_key(name)].append((lon or 0, lat or 0))  # `or 0` for the type checker

    houses = list(
        Place.objects.standing().filter(kind=Kind.BUILDING).exclude(lat_e7=None).select_related("parent").order_by("pk")
    )
    house_points = [(house.lon_e7 or 0, house.lat_e7 or 0) for house in houses]

    candidates = []
    for facility in map_facilities:
        namesake_points = points_by_need_and_name[facility.need, build_name_key(facility.name)]
        _index, metres_to_namesake = _find_nearest_point(facility, namesake_points)
        has_namesake_nearby = metres_to_namesake <= _NAMESAKE_WITHIN_M
        is_registered = has_namesake_nearby or (facility.need, facility.lon7, facility.lat7) in registered_points
        if facility.need not in category_titles or is_registered:
            continue

        house_index, metres = _find_nearest_point(facility, house_points)
        nearest_house = houses[house_index] if metres <= NEAR_M else None
        candidates.append(FacilityCandidate(facility, category_titles[facility.need], nearest_house, metres))

    return sorted(candidates, key=lambda offer: (offer.metres, offer.category, offer.facility.name, offer.facility.key))


def _find_nearest_point(facility: MapFacility, points: Sequence[tuple[int, int]]) -> tuple[int, int]:
    """Return the nearest point's index and straight-line distance in metres; a huge distance if there is none."""
    if not points:
        return 0, 1000 * NEAR_M

    east, north = (np.array(points) - (facility.lon7, facility.lat7)).T  # each point's offset, in 1e-7 degree
    # A degree of longitude is shorter than one of latitude by the cosine of the latitude.
    longitude_scale = math.cos(math.radians(facility.lat7 / geometry.E7))
    metres = np.hypot(east * longitude_scale, north) / METRE
    return int(metres.argmin()), int(metres.min())


def _choose_free_name(need: str, base_name: str, taken_keys: set[tuple[str, str]]) -> str:
    """Return a name that is free in its category, numbering namesakes such as a stop on each side of the road."""
    name = base_name
    count = 1
    while (need, build_name_key(name)) in taken_keys:
        count += 1
        name = f"{base_name}（{count}）"
    return name


def build_facilities_sheet(candidates: Sequence[FacilityCandidate], community: Place) -> Sheet:
    """Build an import sheet from map facilities, which are identified by category (`need`) and name.

    If a facility is registered without a point, the first map facility of its name supplies the point and nothing
    else. Every other map facility is a new one, and needs a name that no facility with a point has.
    """
    registered_facilities = Facility.objects.filter(place_path=community.path, ends_on=None)
    has_point_by_key = {
        (stored.need, build_name_key(stored.name)): stored.point is not None for stored in registered_facilities
    }
    keys_awaiting_point = {key for key, has_point in has_point_by_key.items() if not has_point}
    keys_with_point = {key for key, has_point in has_point_by_key.items() if has_point}

    sheet_rows = []
    for number, offer in enumerate(candidates, 1):
        facility = offer.facility
        name = _choose_free_name(facility.need, facility.name or offer.category, keys_with_point)
        key = (facility.need, build_name_key(name))
        keys_with_point.add(key)

        values = {
            "name": name,
            "need": facility.need,
            "community": community.path,
            "lat": geometry.format_degrees(facility.lat7),
            "lon": geometry.format_degrees(facility.lon7),
        }
        is_new = key not in keys_awaiting_point
        if is_new:
            values |= {
                "hours": facility.hours,
                "phone": _clean_phone_or_blank(facility.phone),
                "step_free": facility.step_free,
                "source": SOURCE,
            }

        sheet_rows.append(SheetRow(number, tuple(SheetCell(values.get(column, "")) for column in COLUMNS)))

    return Sheet(COLUMNS, tuple(sheet_rows), answers={})


def _clean_phone_or_blank(text: str) -> str:
    with suppress(Refusal):
        return phones.clean_phone_number(text)
    return ""


def describe_map_facility(offer: FacilityCandidate) -> str:
    """Describe a map facility by category, name and distance from the nearest building."""
    parts = [offer.category, offer.facility.name or _("地图未标注名称")]
    if offer.nearest_building:
        metres = max(10, round(offer.metres, -1))  # to the nearest ten
        parts.append(_("距%(house)s约 %(n)s 米") % {"house": offer.nearest_building.title_with_area, "n": metres})
    return " · ".join(parts)


def match_map_buildings(map_buildings: Iterable[MapBuilding]) -> list[tuple[Place, MapBuilding]]:
    """Pair buildings that have no position with map buildings, where estate and number are unique on both sides."""
    map_buildings_by_key = defaultdict(list)
    for map_building in map_buildings:
        name = f"{map_building.name}幢" if map_building.name.isdecimal() else map_building.name
        home = parse_home_address(name, enclosing_names=[_PLACEHOLDER_PLACE_NAME])
        if not home or not home.building_number or home.is_group:
            continue

        estate = home.estate or map_building.estate
        if estate:
            map_buildings_by_key[build_estate_key(estate), home.building_number.upper()].append(map_building)

    buildings = Place.objects.standing().filter(kind=Kind.BUILDING).select_related("parent").order_by("path")
    key_by_building = {
        building: (build_estate_key(building.parent.name), building.number)
        for building in buildings
        if building.parent and GROUP not in building.name  # a villagers' group (组) is stored as a building too
    }
    registered_counts = Counter(key_by_building.values())

    pairs = []
    for building, key in key_by_building.items():
        matches = map_buildings_by_key[key]
        is_unique_on_both_sides = registered_counts[key] == 1 and len(matches) == 1
        if building.lat_e7 is None and is_unique_on_both_sides:
            pairs.append((building, matches[0]))

    return pairs
