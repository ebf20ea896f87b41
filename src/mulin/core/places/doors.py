"""The doors of each building, as the denominator of indicators."""

from __future__ import annotations

from collections import defaultdict

from mulin.core.places.models import Kind, Place
from mulin.core.records.indicator_definitions import MonthRange


def _load_door_paths(within: str) -> dict[str, list[str]]:
    paths_by_building = defaultdict(list)
    for path in Place.objects.filter(kind=Kind.DOOR, path__startswith=within).values_list("path", flat=True):
        building_path = path.rsplit("/", 2)[0] + "/"  # "BG/GH/3/201/" gives "BG/GH/3/"
        paths_by_building[building_path].append(path)
    return paths_by_building


def group_doors_by_building(span: MonthRange) -> dict[str, list[str]]:
    """Return the paths of each building's flats, by building path; loaded once per run of the statistics."""
    return span.memoize("doors", lambda: _load_door_paths(span.path))
