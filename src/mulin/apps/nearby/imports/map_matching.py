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
from mulin.core.imports.address_parser import GROUP, build_estate_key, parse_home_address
from mulin.core.people import phone as phones
from mulin.core.places import geometry
from mulin.core.places.models import Facility, Kind, Need, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow

METRE = 90  # 1e-7 degree of latitude
NEAR_M = 1000
COLUMNS = ("name", "need", "community", "lat", "lon", "hours", "phone", "step_free", "source")
SOURCE = "OpenStreetMap"


class FacilityCandidate(NamedTuple):
    """A map facility offered for import, with its category's name and the nearest building if one is close."""

    facility: MapFacility
    category: str
    beside: Place | None
    metres: int


def format_building_name(building: Place) -> str:
    """Return a building's name, prefixed with that of its estate or community."""
    return f"{building.parent.title} {building.title}" if building.parent else building.title


def list_unregistered_facilities(found: Iterable[MapFacility]) -> list[FacilityCandidate]:
    """List map facilities not yet registered at their point or nearby by name, those nearest to a home first."""
    needs = {need.code: need.title for need in Need.objects.filter(ends_on=None)}
    rows = Facility.objects.exclude(source=SOURCE, ends_on__isnull=False)  # undoing an import closes its rows
    placed = list(rows.exclude(lat_e7=None).values_list("need", "name", "lon_e7", "lat_e7"))
    points = {(need, lon, lat) for need, _name, lon, lat in placed}
    namesakes = defaultdict(list)
    for need, name, lon, lat in placed:
        namesakes[need, build_name_key(name)].append((lon or 0, lat or 0))
    houses = list(Place.objects.filter(kind=Kind.BUILDING).exclude(lat_e7=None).select_related("parent").order_by("pk"))
    doors = [(house.lon_e7 or 0, house.lat_e7 or 0) for house in houses]
    offered = []
    for one in found:
        is_known = _find_nearest_point(one, namesakes[one.need, build_name_key(one.name)])[1] <= NEAR_M // 10
        if one.need in needs and not is_known and (one.need, one.lon7, one.lat7) not in points:
            at, metres = _find_nearest_point(one, doors)
            offered.append(FacilityCandidate(one, needs[one.need], houses[at] if metres <= NEAR_M else None, metres))
    return sorted(offered, key=lambda one: (one.metres, one.category, one.facility.name, one.facility.key))


def _find_nearest_point(one: MapFacility, points: Sequence[tuple[int, int]]) -> tuple[int, int]:
    """Return the nearest point's index and straight-line distance in metres; a huge distance if there is none."""
    if not points:
        return 0, 1000 * NEAR_M
    east, north = (np.array(points) - (one.lon7, one.lat7)).T
    metres = np.hypot(east * math.cos(math.radians(one.lat7 / geometry.E7)), north) / METRE
    return int(metres.argmin()), int(metres.min())


def build_facilities_sheet(chosen: Sequence[FacilityCandidate], community: Place) -> Sheet:
    """Build an import sheet from map facilities; one already registered without a point gets only the point."""
    registered = Facility.objects.filter(place_path=community.path, ends_on=None)
    known = {(row.need, build_name_key(row.name)): row.point is not None for row in registered}
    lines = []
    for number, offer in enumerate(chosen, 1):
        one = offer.facility
        name = first = one.name or offer.category
        count = 1
        while known.get((one.need, build_name_key(name))):  # a stop on each side of the road, or two branches of a shop
            count += 1
            name = f"{first}（{count}）"
        cells = [name, one.need, community.path, geometry.format_degrees(one.lat7), geometry.format_degrees(one.lon7)]
        is_new = (one.need, build_name_key(name)) not in known
        cells += [one.hours, _clean_phone_or_blank(one.phone), one.step_free, SOURCE] if is_new else [""] * 4
        known[one.need, build_name_key(name)] = True
        lines.append(SheetRow(number, tuple(map(SheetCell, cells))))
    return Sheet(COLUMNS, tuple(lines), answers={})


def _clean_phone_or_blank(text: str) -> str:
    with suppress(Refusal):
        return phones.clean_phone_number(text)
    return ""


def describe_map_facility(offer: FacilityCandidate) -> str:
    """Describe a map facility by category, name and distance from the nearest building."""
    parts = [offer.category, offer.facility.name or _("地图未标注名称")]
    if offer.beside:
        metres = max(10, round(offer.metres, -1))
        parts.append(_("距%(house)s约 %(n)s 米") % {"house": format_building_name(offer.beside), "n": metres})
    return " · ".join(parts)


def match_map_buildings(found: Iterable[MapBuilding]) -> list[tuple[Place, MapBuilding]]:
    """Pair buildings that have no position with map buildings, where estate and number are unique on both sides."""
    drawn = defaultdict(list)
    for one in found:
        home = parse_home_address(
            f"{one.name}幢" if one.name.isdecimal() else one.name, [SOURCE]
        )  # no place name is left off
        if home and home.number and not home.is_group and (home.estate or one.estate):
            drawn[build_estate_key(home.estate or one.estate), home.number.upper()].append(one)
    rows = Place.objects.filter(kind=Kind.BUILDING).select_related("parent").order_by("path")
    keys = {
        row: (build_estate_key(row.parent.name), row.code.upper())
        for row in rows
        if row.parent and GROUP not in row.name
    }
    counts = Counter(keys.values())
    return [
        (row, drawn[key][0]) for row, key in keys.items() if row.lat_e7 is None and counts[key] == len(drawn[key]) == 1
    ]
