"""Anonymous counts of each building's residents by age group, cached for ten minutes, and of those left out."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import NamedTuple

import numpy as np
from django.core.cache import cache
from django.db.models import Count, F, Q
from numpy.typing import NDArray

from mulin.apps.nearby.queries.walking_times import select_connected_buildings
from mulin.apps.nearby.rules.ages import UNKNOWN_AGE_GROUP, get_age_group
from mulin.core.dates import to_local_date
from mulin.core.people.queries import list_current_residents
from mulin.core.people.rules.ages import build_age_column
from mulin.core.places.models import Kind
from mulin.core.places.walking_network import WalkingMap

CACHE_KEY = "mulin.people-by-home"
CACHE_SECONDS = 600
_AGE_GROUP_COUNT = UNKNOWN_AGE_GROUP + 1  # the unknown age is the last group
_ALL_AGE_GROUPS = range(_AGE_GROUP_COUNT)


class _ResidentCounts(NamedTuple):
    """The residents of each age group, by the path of their building or, if they have none, of their place."""

    by_building: dict[str, list[int]]
    without_building: dict[str, list[int]]


class Uncounted(NamedTuple):
    """The residents whom a figure leaves out: `people` in unplaced or unconnected `buildings`, and those in none."""

    people: int
    buildings: int
    without_building: int


def _query_resident_counts(today: date) -> _ResidentCounts:
    resident_counts = _ResidentCounts({}, {})
    # A resident is registered at a door, whose parent is the building, at the building itself, or at a wider place.
    at_door = Q(place__kind=Kind.DOOR)
    at_building = Q(place__kind=Kind.BUILDING)
    for path_column, condition, counts_by_path in (
        ("place__parent__path", at_door, resident_counts.by_building),
        ("place_path", at_building, resident_counts.by_building),
        ("place_path", ~at_door & ~at_building, resident_counts.without_building),
    ):
        residents = list_current_residents().filter(condition)
        counts = residents.values(home=F(path_column), age=build_age_column(today)).annotate(n=Count("pk")).order_by()
        for path, age, count in counts.values_list("home", "age", "n"):
            age_group = UNKNOWN_AGE_GROUP if age is None else get_age_group(max(0, age))
            counts_by_path.setdefault(path, [0] * _AGE_GROUP_COUNT)[age_group] += count

    return resident_counts


def _load_resident_counts(now: datetime) -> _ResidentCounts:
    resident_counts: _ResidentCounts | None = cache.get(CACHE_KEY)
    if resident_counts is None:
        resident_counts = _query_resident_counts(to_local_date(now))
        cache.set(CACHE_KEY, resident_counts, CACHE_SECONDS)
    return resident_counts


def count_residents_by_building(walking_map: WalkingMap, now: datetime) -> NDArray[np.int64]:
    """Return resident counts as a (buildings, age groups) array, in the order of the map's buildings.

    An unconnected building counts nobody, since its walks are unknown and not long. Whoever shows a figure from these
    counts also shows `count_uncounted_residents`.
    """
    counts_by_building = _load_resident_counts(now).by_building
    zero_counts = [0] * _AGE_GROUP_COUNT
    counts = [counts_by_building.get(path, zero_counts) for path in walking_map.buildings]
    people = np.array(counts, np.int64).reshape(-1, _AGE_GROUP_COUNT)
    people[~select_connected_buildings(walking_map)] = 0
    return people


def count_uncounted_residents(
    walking_map: WalkingMap,
    paths: Sequence[str],
    now: datetime,
    *,
    age_groups: Collection[int] = _ALL_AGE_GROUPS,
    is_counted: NDArray[np.bool_] | None = None,
) -> Uncounted:
    """Count the residents of some places who live in none of the counted buildings, by default the connected ones."""
    if is_counted is None:
        is_counted = select_connected_buildings(walking_map)
    counted_paths = {walking_map.buildings[index] for index in np.flatnonzero(is_counted).tolist()}

    def list_head_counts(counts_by_path: dict[str, list[int]]) -> list[int]:
        return [
            sum(counts[age_group] for age_group in age_groups)
            for path, counts in counts_by_path.items()
            if path.startswith(tuple(paths)) and path not in counted_paths
        ]

    resident_counts = _load_resident_counts(now)
    head_counts = list_head_counts(resident_counts.by_building)
    return Uncounted(
        people=sum(head_counts),
        buildings=sum(head_count > 0 for head_count in head_counts),
        without_building=sum(list_head_counts(resident_counts.without_building)),
    )
