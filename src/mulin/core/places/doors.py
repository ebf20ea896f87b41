"""The doors of each building, as the denominator of indicators."""

from __future__ import annotations

from collections import defaultdict

from mulin.core.places.models import Kind, Place
from mulin.core.records.indicator_definitions import MonthRange


def _load_door_paths(span: MonthRange) -> dict[str, list[str]]:
    paths_by_building = defaultdict(list)
    doors = Place.objects.standing_on(span.last).filter(kind=Kind.DOOR, path__startswith=span.path)
    for path in doors.values_list("path", flat=True):
        building_path = path.rsplit("/", 2)[0] + "/"  # "BG/GH/3/201/" gives "BG/GH/3/"
        paths_by_building[building_path].append(path)
    return paths_by_building


def group_doors_by_building(span: MonthRange) -> dict[str, list[str]]:
    """Return the paths of each building's flats at the span's end, by building path; loaded once per run."""
    return span.memoize("doors", lambda: _load_door_paths(span))
