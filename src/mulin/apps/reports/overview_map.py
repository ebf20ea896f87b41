"""The overview's map and the table of its pins, from the places that have coordinates."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.reports.models import Topic
from mulin.apps.reports.queries.overview import Building
from mulin.apps.reports.rules.pin_map import Pin, PinMap, Point, Region, convert_to_degrees, lay_out_pin_map
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_title, list_path_prefixes

RURAL = (Kind.VILLAGE, Kind.HAMLET)


class OverviewMap(NamedTuple):
    """The overview's map layout, if one can be drawn, and the named buildings that have open matters."""

    drawing: PinMap | None
    buildings: list[tuple[str, Building]]
    pinned: int  # the number of matters that have a pin


def format_building_name(path: str, places: dict[str, Place], *, with_community: bool) -> str:
    """Return a building's name prefixed by its compound's, since numbers repeat between compounds."""
    below_community = list_path_prefixes(path)[2:]  # without the sub-district and the community
    names = [places[prefix].own_title for prefix in below_community if prefix in places]
    if with_community:
        names.insert(0, get_community_title(path))
    return " ".join(names)


def _find_hot_topic_coordinates(topic: Topic, places: dict[str, Place]) -> Point | None:
    """Return the point of the smallest mapped place around a topic; None if that is the whole sub-district."""
    _subdistrict_path, *prefixes = list_path_prefixes(topic.place_path)
    for prefix in reversed(prefixes):
        place = places.get(prefix)
        if place and (point := convert_to_degrees(place.lon_e7, place.lat_e7)):
            return point
    return None


def _build_pins(named_buildings: Sequence[tuple[str, Building]]) -> list[Pin]:
    pins = []
    for name, building in named_buildings:
        if point := convert_to_degrees(building.lon_e7, building.lat_e7):
            label = _("%(name)s：在办 %(running)s，逾期 %(late)s") % {"name": name, **building._asdict()}
            pins.append(Pin(point, label, building.running, building.late))
    return pins


def _build_regions(areas: Sequence[Place]) -> list[Region]:
    return [
        Region(area.title, area.shape, convert_to_degrees(area.lon_e7, area.lat_e7), rural=area.kind in RURAL)
        for area in areas
    ]


def build_overview_map(
    buildings: Sequence[Building], topics: Sequence[Topic], *, communities: Sequence[Place], home: Place | None
) -> OverviewMap:
    """Lay out a map of all communities, or of the compounds and buildings of the one in `home`, never of flats."""
    if home:
        is_on_map = Q(path__below=home.path)
    else:
        paths = [*(building.path for building in buildings), *(topic.place_path for topic in topics)]
        is_on_map = Q(path__in={prefix for path in paths for prefix in list_path_prefixes(path)})
    places = {place.path: place for place in Place.objects.filter(is_on_map).exclude(kind=Kind.DOOR).order_by("path")}

    named_buildings = [
        (format_building_name(building.path, places, with_community=home is None), building) for building in buildings
    ]
    pins = _build_pins(named_buildings)

    if home:
        standing_places = [place for place in places.values() if place.ended_on is None]
        regions = _build_regions([place for place in standing_places if place.kind in {Kind.COMPOUND, Kind.HAMLET}])
        if not any(region.shape for region in regions):  # no compound has an outline, so the community's is drawn
            regions.insert(0, Region("", home.shape, rural=home.kind in RURAL))
        house_points = [
            convert_to_degrees(place.lon_e7, place.lat_e7) for place in standing_places if place.kind == Kind.BUILDING
        ]
    else:
        regions = _build_regions(communities)
        house_points = []

    topic_points = [point for topic in topics if (point := _find_hot_topic_coordinates(topic, places))]
    drawing = lay_out_pin_map(
        regions, pins, houses=[point for point in house_points if point], topic_points=topic_points
    )
    return OverviewMap(drawing, named_buildings, pinned=sum(pin.running for pin in pins))
