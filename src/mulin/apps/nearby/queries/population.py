"""Anonymous counts of each building's residents by age group, cached for ten minutes."""

from __future__ import annotations

from datetime import date, datetime

import numpy as np
from django.core.cache import cache
from django.db.models import Count, F
from numpy.typing import NDArray

from mulin.apps.nearby.rules.ages import UNKNOWN_AGE_GROUP, get_age_group
from mulin.core.dates import to_local_date
from mulin.core.people.queries import list_current_residents
from mulin.core.people.rules.ages import build_age_column
from mulin.core.places.models import Kind
from mulin.core.places.walking_network import WalkingMap

CACHE_KEY = "mulin.people-by-building"
CACHE_SECONDS = 600
_AGE_GROUP_COUNT = UNKNOWN_AGE_GROUP + 1  # the unknown age is the last group


def _query_resident_counts(today: date) -> dict[str, list[int]]:
    counts_by_building: dict[str, list[int]] = {}
    # A resident is registered either at a door, whose parent is the building, or at the building itself.
    for path_column, residents in (
        ("place__parent__path", list_current_residents().filter(place__kind=Kind.DOOR)),
        ("place_path", list_current_residents().filter(place__kind=Kind.BUILDING)),
    ):
        counts = residents.values(home=F(path_column), age=build_age_column(today)).annotate(n=Count("pk")).order_by()
        for building_path, age, count in counts.values_list("home", "age", "n"):
            age_group = UNKNOWN_AGE_GROUP if age is None else get_age_group(max(0, age))
            building_counts = counts_by_building.setdefault(building_path, [0] * _AGE_GROUP_COUNT)
            building_counts[age_group] += count

    return counts_by_building


def count_residents_by_building(walking_map: WalkingMap, now: datetime) -> NDArray[np.int64]:
    """Return resident counts as a (buildings, age groups) array, in the order of the map's buildings."""
    counts_by_building: dict[str, list[int]] | None = cache.get(CACHE_KEY)
    if counts_by_building is None:
        counts_by_building = _query_resident_counts(to_local_date(now))
        cache.set(CACHE_KEY, counts_by_building, CACHE_SECONDS)

    zero_counts = [0] * _AGE_GROUP_COUNT
    counts = [counts_by_building.get(path, zero_counts) for path in walking_map.buildings]
    return np.array(counts, np.int64).reshape(-1, _AGE_GROUP_COUNT)
