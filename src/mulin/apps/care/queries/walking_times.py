"""Walking times of helpers from building to building.

Where a building is not on the map, a guess from the addresses puts neighbours first. No page shows it as a time.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

import numpy as np
from numpy.typing import NDArray

from mulin.core.places.models import Kind, Place
from mulin.core.places.published_walks import find_published_buildings
from mulin.core.places.queries import get_community_path
from mulin.core.places.walking_network import WalkingMap, load_walking_map
from mulin.engines import reach

FARTHEST_S = 1800
TOO_FAR_S = FARTHEST_S + 1  # kept for a pair that lives farther apart since somebody moved
SAME_BUILDING_S = 60
SAME_PART_S = 300
SAME_COMMUNITY_S = 900
_OUT_OF_REACH = -1


def get_building_path(place: Place) -> str:
    """Return the path of the building that contains a place; the pairing engine learns no more of an address."""
    if place.kind != Kind.DOOR:
        return place.path
    building, _slash, _door_code = place.path.removesuffix("/").rpartition("/")
    return f"{building}/"


def estimate_walk_seconds_between_places(path: str, other: str) -> int:
    """Estimate the walking seconds between two place paths; return -1 if they are in different communities.

    >>> estimate_walk_seconds_between_places("BG/GH/3/", "BG/GH/3/")
    60
    >>> estimate_walk_seconds_between_places("BG/GH/3/", "BG/GH/4/")
    300
    >>> estimate_walk_seconds_between_places("BG/GH/3/", "BG/YX/3/")
    -1

    Somebody without a door, such as a guest, has the community's path and is nobody's neighbour.

    >>> estimate_walk_seconds_between_places("BG/GH/", "BG/GH/")
    900
    >>> estimate_walk_seconds_between_places("BG/GH/", "BG/YX/")
    -1
    """
    community_path = get_community_path(path)
    if community_path != get_community_path(other):
        return _OUT_OF_REACH
    if community_path in (path, other):
        return SAME_COMMUNITY_S
    if path == other:
        return SAME_BUILDING_S
    has_same_parent = path.rsplit("/", 2)[0] == other.rsplit("/", 2)[0]  # BG/GH/3/ gives BG/GH
    if has_same_parent:
        return SAME_PART_S
    return SAME_COMMUNITY_S


def list_unmapped_buildings(buildings: Iterable[str], now: datetime) -> frozenset[str]:
    """Return the buildings that are not on the map, for which `compute_walk_seconds` can only estimate."""
    walking_map = load_walking_map(now)
    if not walking_map:
        return frozenset(buildings)
    return frozenset(buildings).difference(find_published_buildings(walking_map))


def _compute_mapped_walk_seconds(
    walking_map: WalkingMap, home_numbers: list[int], helper_numbers: list[int]
) -> NDArray[np.int32]:
    """Return the walking seconds along the roads, a row for each home; buildings are given by their map numbers."""
    cost = walking_map.memoize("care", lambda: reach.costs(walking_map.net, reach.walkers()["adult"]))
    home_doors = walking_map.doors.take(np.array(home_numbers, np.int64))
    helper_doors = walking_map.doors.take(np.array(helper_numbers, np.int64))
    seconds_by_helper = reach.many_to_many(cost, helper_doors, home_doors, FARTHEST_S).dense()
    return seconds_by_helper.T


def compute_walk_seconds(homes: Sequence[str], helpers: Sequence[str], now: datetime) -> NDArray[np.int64]:
    """Return the matrix of an adult's walking seconds to each home from each helper; -1 beyond half an hour."""
    walking_map = load_walking_map(now)
    door_numbers = find_published_buildings(walking_map) if walking_map else {}

    # A row for each home and a column for each helper. First the cells where both buildings are mapped:
    table = np.full((len(homes), len(helpers)), _OUT_OF_REACH, np.int64)
    mapped_rows = [index for index, path in enumerate(homes) if path in door_numbers]
    mapped_columns = [index for index, path in enumerate(helpers) if path in door_numbers]
    if walking_map and mapped_rows and mapped_columns:
        home_numbers = [door_numbers[homes[row]] for row in mapped_rows]
        helper_numbers = [door_numbers[helpers[column]] for column in mapped_columns]
        mapped_cells = np.ix_(mapped_rows, mapped_columns)
        table[mapped_cells] = _compute_mapped_walk_seconds(walking_map, home_numbers, helper_numbers)

    for row, home in enumerate(homes):
        for column, helper in enumerate(helpers):
            if home not in door_numbers or helper not in door_numbers:
                table[row, column] = estimate_walk_seconds_between_places(home, helper)

    return table
