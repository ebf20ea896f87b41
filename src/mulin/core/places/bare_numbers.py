"""Reading digits without separators, such as the 3201 of 张三 3201, as the address of a known home."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from datetime import date

from mulin.core.places.address import Address
from mulin.core.places.gazetteer import Gazetteer, load_gazetteer
from mulin.core.places.paths import get_community_path, get_parent_path

_LONGEST_ENTRANCE = 2  # digits


def _list_readings(digits: str) -> Iterator[Address]:
    """Yield each way to cut digits into a building, an entrance and a door; the first two may be missing."""
    for building_end in range(len(digits)):
        for door_start in range(building_end, min(building_end + _LONGEST_ENTRANCE + 1, len(digits))):
            yield Address(digits[:building_end], unit=digits[building_end:door_start], door=digits[door_start:])


def _is_number_of_home(digits: str, path: str, gazetteer: Gazetteer) -> bool:
    if place := gazetteer.places_by_path.get(path):  # no door is registered
        return place in gazetteer.list_numbered_buildings(digits)

    building = gazetteer.places_by_path.get(get_parent_path(path))
    if building is None:
        return False

    for reading in _list_readings(digits):
        if reading.building and building not in gazetteer.list_numbered_buildings(reading.building):
            continue

        doors = gazetteer.match_in_building(building, reading).doors
        # Where doors have no entrance, the 3 of 3201 can only be a building.
        if any(door.path == path and (not reading.unit or "-" in door.number) for door in doors):
            return True
    return False


class BareNumberReader:
    """The reader of bare numbers for some homes, which sends two queries for each community that it is asked about."""

    def __init__(self, home_paths: Collection[str], on: date | None = None) -> None:
        self._day = on
        self._home_paths = home_paths
        self._gazetteers: dict[str, Gazetteer] = {}

    def is_number_of_home(self, digits: str, path: str, former_gazetteers: Sequence[Gazetteer]) -> bool:
        """Return whether digits may mean a home, as addresses are read today or were before a renumbering."""
        gazetteers = [self._get_gazetteer(get_community_path(path)), *former_gazetteers]
        return any(_is_number_of_home(digits, path, gazetteer) for gazetteer in gazetteers)

    def _get_gazetteer(self, community_path: str) -> Gazetteer:
        if community_path not in self._gazetteers:
            gazetteer = load_gazetteer(community_path, on=self._day)
            building_paths = {get_parent_path(path) for path in self._home_paths}
            places = gazetteer.places_by_path.values()
            gazetteer.fetch_doors(place for place in places if place.is_house and place.path in building_paths)
            self._gazetteers[community_path] = gazetteer
        return self._gazetteers[community_path]
