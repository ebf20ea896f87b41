"""The rule by which a building and its doors are labelled with their estate."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from mulin.core.places import address
from mulin.core.places.normalization import build_name_key
from mulin.core.places.paths import get_community_path, get_parent_path


class NamedBuilding(NamedTuple):
    """A building with the names of its area, which is its estate or else its community."""

    path: str
    code: str
    name: str
    name_en: str
    area_name: str
    area_name_en: str


class LabelParts(NamedTuple):
    """The columns of `Place` that a building and its doors share."""

    area_name: str
    area_name_en: str
    needs_area: bool


def _list_designations(building: NamedBuilding) -> list[tuple[str, str]]:
    """List each name and number by which a building may be written, with the community in which it counts."""
    keys = {build_name_key(building.name), build_name_key(building.name_en)}
    if not address.is_road_name(building.name):
        keys.add(address.parse_building_number(building.name) or building.code)
    return [(get_community_path(building.path), key) for key in keys if key]


def compute_label_parts(buildings: Sequence[NamedBuilding]) -> dict[str, LabelParts]:
    """Return the label's parts by path, given all buildings of one or more communities.

    A building needs its area if another area of the community has one of that name or number, or if the area is a
    road, since 18号201 alone is no address.
    """
    areas_by_designation = defaultdict(set)
    for building in buildings:
        for designation in _list_designations(building):
            areas_by_designation[designation].add(get_parent_path(building.path))

    parts_by_path = {}
    for building in buildings:
        has_namesake = any(len(areas_by_designation[designation]) > 1 for designation in _list_designations(building))
        needs_area = has_namesake or address.is_road_name(building.area_name)
        parts_by_path[building.path] = LabelParts(building.area_name, building.area_name_en, needs_area)
    return parts_by_path


def join_place_names(area: str, name: str, separator: str = "") -> str:
    """Put an area's name before a place's, unless that begins with it.

    >>> join_place_names("稻香园", "1幢"), join_place_names("公馆1912", "1幢"), join_place_names("稻香园", "稻香园1幢")
    ('稻香园1幢', '公馆1912 1幢', '稻香园1幢')
    """
    if name.startswith(area):
        return name

    would_run_together = area[-1].isascii() and name[:1].isascii()
    return f"{area} {name}" if would_run_together else f"{area}{separator}{name}"
