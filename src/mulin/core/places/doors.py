"""The doors of each building, as the denominator of indicators."""

from __future__ import annotations

from collections import defaultdict

from mulin.core.places.models import Kind, Place
from mulin.core.records.indicator_definitions import MonthRange


def _load_door_paths(within: str) -> dict[str, list[str]]:
    found = defaultdict(list)
    for path in Place.objects.filter(kind=Kind.DOOR, path__startswith=within).values_list("path", flat=True):
        found[path.rsplit("/", 2)[0] + "/"].append(path)
    return found


def group_doors_by_building(span: MonthRange) -> dict[str, list[str]]:
    """Return the door paths of each building by its path, loaded once per indicator run."""
    return span.memoize("doors", lambda: _load_door_paths(span.path))
