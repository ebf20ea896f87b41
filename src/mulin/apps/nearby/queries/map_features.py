"""The facilities and named buildings in an uploaded map, which staff may import once it is in use."""

from __future__ import annotations

import json
from pathlib import Path
from typing import NamedTuple

from mulin.apps.nearby.models import MapFile
from mulin.apps.nearby.rules import osm_tags
from mulin.core.places import geometry
from mulin.core.places.models import Survey
from mulin.core.places.normalization import collapse_whitespace
from mulin.engines import reach
from mulin.engines.reach.osm import Box, Feature

LONGEST_NAME = 70  # leaves room for a number that tells two of one name apart
_LONGEST_HOURS = 200
_LONGEST_PHONE = 40
_MIN_OUTLINE_POINTS = 4  # a closed triangle


class MapFacility(NamedTuple):
    """A shop, clinic or similar found in a map; `key` is its OpenStreetMap id, and its name may be empty."""

    key: str
    need: str
    name: str
    lon7: int
    lat7: int
    hours: str = ""
    phone: str = ""
    step_free: str = ""


class MapBuilding(NamedTuple):
    """A named building in a map; `estate` is the name of the residential area around it, if any."""

    name: str
    estate: str
    lon7: int
    lat7: int


class MapFeatures(NamedTuple):
    """The facilities and buildings of one map."""

    facilities: list[MapFacility]
    buildings: list[MapBuilding]


def _get_map_feature_name(feature: Feature) -> str:
    name = feature.tags.get("name:zh") or feature.tags.get("name") or feature.tags.get("addr:housename", "")
    return collapse_whitespace(name)[:LONGEST_NAME]


def _find_enclosing_housing_estate(house: Feature, estates: list[tuple[Box, Feature]]) -> str:
    """Return the name of the smallest residential area that contains a building."""
    x = house.lon7
    y = house.lat7
    for (west, south, east, north), estate in estates:
        is_in_box = west <= x <= east and south <= y <= north
        if is_in_box and geometry.is_point_in_polygons([[list(estate.outline)]], (x, y)):
            return _get_map_feature_name(estate)

    return ""


def _measure_estate_box(estate: tuple[Box, Feature]) -> int:
    (west, south, east, north), _feature = estate
    return (east - west) * (north - south)


def _build_map_facility(feature: Feature, need: str) -> MapFacility:
    return MapFacility(
        key=f"{feature.kind}/{feature.osm_id}",
        need=need,
        name=_get_map_feature_name(feature),
        lon7=feature.lon7,
        lat7=feature.lat7,
        hours=osm_tags.get_hours_from_osm_tags(feature.tags)[:_LONGEST_HOURS],
        phone=feature.tags.get("phone", "")[:_LONGEST_PHONE],
        step_free=osm_tags.get_wheelchair_access_from_osm(feature.tags),
    )


def extract_map_features(path: Path, box: Box) -> str:
    """Return a map file's facilities and buildings within a box, as JSON for `MapFile.features`."""
    west, south, east, north = box
    facilities = []
    houses = []
    estates: list[tuple[Box, Feature]] = []
    for feature in reach.read_features(path, (*osm_tags.KEYS, "name", "name:zh", "addr:housename")):
        if not (west <= feature.lon7 <= east and south <= feature.lat7 <= north):
            continue

        if need := osm_tags.get_service_type_from_osm_tags(feature.tags):
            facilities.append(_build_map_facility(feature, need))
        elif _get_map_feature_name(feature) and osm_tags.is_residential_building(feature.tags):
            houses.append(feature)
        elif feature.tags.get("landuse") == "residential" and len(feature.outline) >= _MIN_OUTLINE_POINTS:
            longitudes, latitudes = zip(*feature.outline, strict=True)
            estate_box = (min(longitudes), min(latitudes), max(longitudes), max(latitudes))
            estates.append((estate_box, feature))

    # Smallest area first, so that a building gets the innermost estate that contains it.
    estates.sort(key=_measure_estate_box)
    buildings = [
        MapBuilding(
            _get_map_feature_name(house), _find_enclosing_housing_estate(house, estates), house.lon7, house.lat7
        )
        for house in houses
    ]
    return json.dumps({"facilities": facilities, "buildings": buildings}, ensure_ascii=False)


def load_map_features(stored: str) -> MapFeatures:
    """Parse the stored JSON of a map's facilities and buildings."""
    features = json.loads(stored)
    return MapFeatures(
        [MapFacility(*values) for values in features.get("facilities", ())],
        [MapBuilding(*values) for values in features.get("buildings", ())],
    )


def load_current_map_features() -> MapFeatures | None:
    """Return the facilities and buildings of the map in use; None if it was not uploaded."""
    newest_survey = Survey.objects.order_by("-pk").values("pk")[:1]
    stored_features = MapFile.objects.filter(survey=newest_survey).values_list("features", flat=True).first()
    return None if stored_features is None else load_map_features(stored_features)
