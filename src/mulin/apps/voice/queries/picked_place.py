"""The places that the place picker offers in a community, and what a choice among them means."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import NamedTuple, Self

from mulin.apps.voice.queries.location import load_community_places
from mulin.apps.voice.queries.report_place import find_place_mention
from mulin.core.db.natural_order import build_text_sort_key
from mulin.core.places.models import Kind, Place
from mulin.core.places.naming import join_place_names
from mulin.core.places.queries import coarsen_place_to_building, find_place_by_address
from mulin.core.places.table import COMPOUNDS


def is_rural(area: Place) -> bool:
    return area.kind in {Kind.HAMLET, Kind.VILLAGE}


class Area(NamedTuple):
    """An estate or hamlet with its buildings, or a community with those that lie in none."""

    place: Place
    buildings: list[Place]

    @property
    def is_rural(self) -> bool:
        return is_rural(self.place)


def list_areas(community_path: str) -> list[Area]:
    """List a community's areas as they stand today; none if it has neither estates nor buildings yet."""
    standing = Place.objects.standing().filter(path__below=community_path).exclude(kind=Kind.DOOR).defer("shape")
    places = sorted(standing, key=lambda place: build_text_sort_key(place.name))

    areas = {place.pk: Area(place, []) for place in places if place.kind in COMPOUNDS}
    areas |= {place.pk: Area(place, []) for place in places if place.path == community_path}
    for place in places:
        if place.kind == Kind.BUILDING and place.parent_id in areas:
            areas[place.parent_id].buildings.append(place)
    return [area for area in areas.values() if area.buildings or area.place.kind in COMPOUNDS]


@dataclass(frozen=True)
class PickedPlace:
    """A choice in the place picker: an area, with a building or its yard (院子里), or else (别处) only `words`.

    `is_home` means that the problem is inside the speaker's home, whose `door` is as she typed it.
    """

    area: Place | None = None
    building: Place | None = None
    is_yard: bool = False
    words: str = ""
    is_home: bool = False
    door: str = ""

    @classmethod
    def from_place(cls, place: Place | None, *, words: str = "") -> Self:
        """Return the choice of an estate, a building or a door's building; for any other place, of the words."""
        place = place and coarsen_place_to_building(place)
        if place and place.kind == Kind.BUILDING:
            return cls(area=place.parent, building=place)
        if place and place.kind in COMPOUNDS:
            return cls(area=place)
        return cls(words=words)

    def __bool__(self) -> bool:
        return bool(self.area or self.words or self.is_home)

    @property
    def place(self) -> Place | None:
        """The building, or else the estate or hamlet; None if the choice is no narrower than the community."""
        if self.building:
            return self.building
        return self.area if self.area and self.area.kind in COMPOUNDS else None

    @property
    def location(self) -> str:
        """The choice as a stored text, without the door: 桂花北院3幢, 桂花北院院子里, or the words."""
        if self.building:
            return self.building.exported_address
        if self.area is None:
            return self.words

        is_urban_yard = self.is_yard and not is_rural(self.area)
        return f"{self.area.name}院子里" if is_urban_yard else self.area.name

    @property
    def address(self) -> str:
        """The typed door as a stored text, after as much of the picked place as it does not say itself."""
        if self.place is None:
            return self.door

        door = self.door.removeprefix(self.area.name if self.area else "")
        if self.building:
            return join_place_names(self.building.exported_address, door.removeprefix(self.building.name))
        return join_place_names(self.place.name, door)

    def find_door(self, community_path: str) -> Place | None:
        """Return the registered door that was typed, if it lies in the picked place."""
        within = self.place.path if self.place else community_path
        spellings = [self.address, join_place_names(self.area.name, self.door) if self.area else "", self.door]
        for spelling in spellings:
            door = find_place_by_address(community_path, spelling)
            if door and door.kind == Kind.DOOR and door.path.startswith(within):
                return door
        return None


def refine_picked_place(picked: PickedPlace, words: str) -> PickedPlace:
    """Add to a picked estate the one building of it that a report's words name."""
    if picked.area is None or picked.building:
        return picked

    mention = find_place_mention(words, load_community_places(picked.area.path), within=picked.area.path)
    building = mention.places[0] if mention and mention.path else None
    if building is None or building.kind != Kind.BUILDING or building.parent_id != picked.area.pk:
        return picked
    return replace(picked, building=building, is_yard=False)
