"""The gazetteer: an index of the installation's own places, which says what a written address may mean.

An "area" is any place above a building. A "building" may also be a village group or a road.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from typing import NamedTuple

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.parsing import normalize_input
from mulin.core.places import address
from mulin.core.places.address import Address
from mulin.core.places.late_entries import select_places_of_day
from mulin.core.places.models import Kind, Place
from mulin.core.places.name_finder import NameFinder
from mulin.core.places.normalization import build_name_key
from mulin.core.places.paths import get_community_path, get_parent_path, list_path_prefixes
from mulin.core.refusals import Refusal

_MAX_QUOTED_LENGTH = 20  # of typed text in a message
_MAX_BUILDINGS_QUOTED = 5
_SEPARATORS = " ,-"  # between the parts of an address
_BRACKETS_AND_COMMAS = re.compile(r"[()\[\]【】,、;]")
_NUMBER = re.compile(r"\d+[a-z]?|[a-z]\d*|[零〇幺一二三四五六七八九十百两]+")
_HOUSE_NUMBER = re.compile(r"\d+ ?号")


class AddressMatch(NamedTuple):
    """A building that an address may mean, the address as read there, and the registered doors that fit it."""

    building: Place
    address: Address
    doors: tuple[Place, ...] = ()

    @property
    def places(self) -> tuple[Place, ...]:
        """Return the doors, or the building if the address names no door; none for a door that is not registered."""
        return self.doors if self.address.door else (self.building,)


def describe_several_matches(matches: Sequence[AddressMatch]) -> str:
    """Return the message that asks which building is meant; it names no door, as a public form may show it."""
    titles = _("、").join(match.building.title for match in matches[:_MAX_BUILDINGS_QUOTED])
    ellipsis = "…" if len(matches) > _MAX_BUILDINGS_QUOTED else ""
    return _("有多个地点相符：%(places)s。请在前面加上小区名称或路名。") % {"places": titles + ellipsis}


def _build_area_key(text: str) -> str:
    return _BRACKETS_AND_COMMAS.sub("", build_name_key(text)).strip("-")


def _begins_with_number(text: str) -> bool:
    parsed_address = address.parse_address(text)
    return parsed_address is not None and not parsed_address.compound


def _prefer_communities(places: list[Place], paths: set[str]) -> list[Place]:
    """Keep the places of a community that is named before the estate, as two may each have a 天勤家园."""
    return [place for place in places if get_community_path(place.path) in paths] or places


def _match_door(building: Place, door: Place) -> AddressMatch:
    unit, _dash, number = door.number.rpartition("-")
    return AddressMatch(building, Address(building.number, door=number, unit=unit), (door,))


class _BuildingDoors:
    """The doors of one building, by name and by number."""

    def __init__(self) -> None:
        self._by_name: dict[str, list[Place]] = defaultdict(list)
        self._by_number: dict[str, list[Place]] = defaultdict(list)  # 201, whatever the entrance
        self._by_former_number: dict[str, list[Place]] = defaultdict(list)

    def add_door(self, door: Place) -> None:
        for key in {door.name_key, build_name_key(address.translate_address_name(door.name))}:
            self._by_name[key].append(door)
        self._by_number[door.number.rpartition("-")[-1]].append(door)
        if door.former_names or door.new_number:
            for number in door.list_former_numbers():
                self._by_former_number[number].append(door)

    def find_named_door(self, text: str) -> Place | None:
        """Return the one door with whose name a text ends, or None."""
        key = build_name_key(re.sub(r"(?<=\d)[ .]+(?=\d)", "~", text))  # 3幢1 101 is not 3幢1101
        doors = next((self._by_name[key[start:]] for start in range(len(key)) if key[start:] in self._by_name), [])
        return doors[0] if len(doors) == 1 else None

    def list_numbered_doors(self, parsed_address: Address, *, has_entrances: bool) -> list[Place]:
        """List the doors that have an address's number today, or else those that had it before."""
        doors = self._list_doors_by_todays_number(parsed_address, has_entrances=has_entrances)
        return doors or self._by_former_number.get(parsed_address.code, [])

    def _list_doors_by_todays_number(self, parsed_address: Address, *, has_entrances: bool) -> list[Place]:
        """List the door with an address's number, or else those that fit as only one of the two has an entrance."""
        doors = self._by_number.get(parsed_address.code.rpartition("-")[-1], [])
        exact_doors = [door for door in doors if door.number == parsed_address.code]
        if exact_doors or not has_entrances:
            return exact_doors
        if "-" in parsed_address.code:
            return [door for door in doors if door.number == parsed_address.door]
        return doors


class Gazetteer:
    """An index of today's places by name and number; a former one counts where no place has it today.

    With `fetches_doors`, a building's doors are loaded when they are first needed; otherwise it sends no query.
    `other_communities` lie outside the index, so an address that begins with one of them matches nothing.
    With the day of an act as `on`, places that have ended since are found too.
    """

    def __init__(
        self,
        places: Iterable[Place] = (),
        *,
        fetches_doors: bool = False,
        other_communities: Iterable[Place] = (),
        on: date | None = None,
    ) -> None:
        self.area_names = NameFinder[Place]()
        self.building_names = NameFinder[Place]()
        self.places_by_path: dict[str, Place] = {}  # without doors
        self._english_door_names = NameFinder[Place]()
        self._buildings_by_number: dict[str, list[Place]] = defaultdict(list)
        self._buildings_by_former_number: dict[str, list[Place]] = defaultdict(list)
        self._roads: list[Place] = []
        self._area_keys: dict[str, list[str]] = {}
        self._doors: dict[str, _BuildingDoors] = defaultdict(_BuildingDoors)
        self._doors_by_name: dict[str, list[Place]] = defaultdict(list)  # empty if doors are fetched
        self._fetches_doors = fetches_doors
        self._day = on
        self._other_community_keys = [_build_area_key(other.name) for other in other_communities if not other.ended_on]

        for place in select_places_of_day(list(places), on):
            self.add_place(place)
        self._add_former_names()

    def _add_former_names(self) -> None:
        """Index the former names that no place of the same community has today."""
        renamed_places = [place for place in self.places_by_path.values() if place.former_names]
        if not renamed_places:
            return

        todays_names = {(get_community_path(path), place.name_key) for path, place in self.places_by_path.items()}
        # The name of a merged community means the estate that its buildings formed, if there is one.
        estates = [place for place in renamed_places if place.kind in (Kind.COMPOUND, Kind.HAMLET)]
        names_of_estates = {name for estate in estates for name in estate.list_former_names()}

        for place in renamed_places:
            community_path = get_community_path(place.path)
            names = place.list_former_names()
            if place.path == community_path:
                names = [name for name in names if name not in names_of_estates]
            free_names = [name for name in names if (community_path, build_name_key(name)) not in todays_names]
            if place.kind == Kind.BUILDING:  # one with a number is found by that, however it is written
                unnumbered_names = [name for name in free_names if not address.parse_building_number(name)]
                self.building_names.add_names(unnumbered_names, place)
            else:
                self.area_names.add_names(free_names, place)
                self._area_keys[place.path] += map(_build_area_key, free_names)

    def add_place(self, place: Place) -> None:
        """Add a place to the index."""
        if place.kind == Kind.DOOR:
            self._english_door_names.add_names([place.name_en], place)
            if not self._fetches_doors:
                self._doors[get_parent_path(place.path)].add_door(place)
                self._doors_by_name[place.name_key].append(place)
            return

        self.places_by_path[place.path] = place
        if place.kind != Kind.BUILDING:
            self.area_names.add_names([place.name, place.name_en], place)
            self._area_keys[place.path] = [_build_area_key(name) for name in (place.name, place.name_en) if name]
            return

        self.building_names.add_names([place.name, place.name_en, address.translate_address_name(place.name)], place)
        for number in place.list_former_numbers():
            self._buildings_by_former_number[number].append(place)
        if address.is_road_name(place.name):
            self._roads.append(place)
        else:
            self._buildings_by_number[place.number].append(place)

    def prefetch_doors(self, texts: Iterable[str]) -> None:
        """Load, in one query, the doors of every building that these texts could name."""
        buildings: set[Place] = set()
        for text in texts:
            plain_text = normalize_input(text).lower()
            for name in self.building_names.find_names(plain_text):
                buildings.update(name.bearers)
            for written_number in {
                *_NUMBER.findall(plain_text),
                *re.findall(r"\d+|[一二三四五六七八九十]", plain_text),
            }:
                number = address.normalize_address_number(written_number)
                buildings.update(self._buildings_by_number.get(number, []))
                buildings.update(self._buildings_by_former_number.get(number, []))
            if _HOUSE_NUMBER.search(plain_text):
                buildings.update(self._roads)
        self.fetch_doors(buildings)

    def fetch_doors(self, buildings: Iterable[Place]) -> None:
        """Load, in one query, the doors of those buildings that have none loaded yet."""
        if not self._fetches_doors:
            return

        new_buildings = {building.path: building for building in buildings if building.path not in self._doors}
        if not new_buildings:
            return

        self._doors.update({path: _BuildingDoors() for path in new_buildings})
        doors = Place.objects.filter(parent__in=list(new_buildings.values())).order_by("path")
        for door in select_places_of_day(list(doors), self._day):
            building = new_buildings[get_parent_path(door.path)]
            door.parent = building
            self._doors[building.path].add_door(door)

    def find_places(self, text: str) -> list[Place]:
        """Return every registered door, building or area that a whole text may mean."""
        return self.find_areas(text) or [place for match in self.match_address(text) for place in match.places]

    def find_place(self, text: str) -> Place | None:
        """Return the one place that a whole text means, or None; a door of two possible buildings is not guessed."""
        places = self.find_areas(text)
        if not places:
            matches = self.match_label(text)
            places = list(matches[0].places) if len(matches) == 1 else []
        return places[0] if len(places) == 1 else None

    def find_areas(self, text: str) -> list[Place]:
        """Return the estates and hamlets that a whole text names, perhaps after the places above them."""
        plain_text = normalize_input(text)[: address.LONGEST]
        for name in self.area_names.find_names(plain_text):
            estates = [area for area in name.bearers if area.kind in (Kind.COMPOUND, Kind.HAMLET)]
            if name.end == len(plain_text) and (fitting := self.narrow_to_area(estates, plain_text[: name.start])):
                return fitting
        return []

    def match_address(self, text: str) -> list[AddressMatch]:
        """Return a match for each building that a whole text may mean."""
        if len(text) > address.LONGEST:
            return []

        plain_text = normalize_input(text)
        local_text, comma, last_part = plain_text.rpartition(",")
        if comma and self.find_areas(last_part):  # English may put the estate last
            plain_text = f"{last_part.strip()} {local_text}"

        # An area's name may hold numbers, as 18号院 does, so the building is looked for after each known name.
        starts = {0, *(name.end for name in self.area_names.find_names(plain_text))}
        starts |= {name.start for name in self.building_names.find_names(plain_text) if not name.splits_number}
        starts |= {name.start for name in self._english_door_names.find_names(plain_text)}

        unregistered: list[AddressMatch] = []
        for start in sorted(starts):
            matches = self.match_in_area(plain_text[:start], plain_text[start:].lstrip(_SEPARATORS))
            if any(match.places for match in matches):
                return matches
            unregistered = unregistered or matches
        if unregistered:
            return unregistered

        # The area may be written in a way that only the grammar can tell from the rest: 北院3-201 for 桂花北院.
        parsed_address = address.parse_address(plain_text)
        return self._match_number(parsed_address, plain_text) if parsed_address else []

    def match_label(self, text: str) -> list[AddressMatch]:
        """Match a text that is known to name a home, and so may also be a door's own name."""
        return self.match_address(text) or self._match_door_with_own_name(text)

    def require_match(self, text: str) -> AddressMatch:
        """Return the match in the one building that a text means, or raise a refusal that says what is wrong."""
        matches = self.match_label(text)
        if len(matches) == 1:
            return matches[0]
        if matches:
            raise Refusal(describe_several_matches(matches))

        parsed_address = address.parse_address(text)
        if parsed_address is None:
            raise Refusal(_("无法识别该门牌，请按 3-201（3 幢 201 室）的格式填写。"))
        not_found = _("未找到 %(building)s 幢（组），请核对门牌。") % {"building": parsed_address.building}
        raise Refusal(self.describe_unknown_area(parsed_address) or not_found)

    def describe_unknown_area(self, parsed_address: Address) -> str:
        """Return the message for an address that fails by its road or estate, or "" if it fails by its number."""
        values = {"n": parsed_address.building, "where": parsed_address.compound[-_MAX_QUOTED_LENGTH:]}
        if address.is_road_name(parsed_address.compound) and not parsed_address.door:
            return _("未找到“%(where)s”。请核对路名，或先在“楼栋房屋”中将这条路新增为楼栋。") % values
        if address.is_road_name(parsed_address.compound):
            return _("“%(where)s%(n)s号”尚未登记为楼栋。请核对，或先在“楼栋房屋”中新增。") % values
        if parsed_address.compound and self.list_numbered_buildings(parsed_address.building):
            return _("无法识别门牌：“%(where)s”没有 %(n)s 幢（组）。请核对，或去掉门牌前的地名。") % values
        return ""

    def match_in_area(self, area_text: str, text: str) -> list[AddressMatch]:
        """Return the matches of a text that begins with its building; `area_text` is what was written before it."""
        matches = []
        parsed_address = address.parse_address(text)
        if parsed_address and not parsed_address.compound:
            matches = self._match_number(replace(parsed_address, compound=_build_area_key(area_text)), text)

        if _HOUSE_NUMBER.fullmatch(text):
            matches += self._match_house_on_any_road(area_text, text)
        if any(match.places for match in matches):
            return matches
        return self._match_door_name(area_text, text) or matches or self._match_building_name(area_text, text)

    def list_numbered_buildings(self, number: str, area_text: str = "") -> list[Place]:
        """List an area's buildings that have this number today, or else those that had it before."""
        buildings = self.narrow_to_area(self._buildings_by_number.get(number, []), area_text)
        return buildings or self.narrow_to_area(self._buildings_by_former_number.get(number, []), area_text)

    def narrow_to_area(self, places: Iterable[Place], area_text: str) -> list[Place]:
        """Return those of the places that lie in the area written before them; all of them if none was."""
        area_key = _build_area_key(area_text)
        if not area_key:
            return list(places)

        # What stands before the first known name is taken for a city or a district, unless it is another community.
        names = self.area_names.find_longest_names(area_key)
        if names and any(key in area_key[: names[0].start] for key in self._other_community_keys):
            return []

        # 桂花园 also fits 桂花园二期 and 新桂花园, but means the estate of exactly that name if there is one.
        places_by_exactness = defaultdict(list)
        named_areas = [name.bearers for name in names if area_key[name.end :] in {"", "小区"}]
        outer_paths = {area.path for name in names[:-1] for area in name.bearers}
        for place in _prefer_communities(list(places), outer_paths):
            if named_areas and self._lies_in_another_estate(place, named_areas[-1]):
                continue

            keys_by_level = [self._area_keys.get(path, []) for path in list_path_prefixes(get_parent_path(place.path))]
            if address.matches_ancestor_names(area_key, [key for keys in keys_by_level for key in keys]):
                exactness = max(
                    (len(key) for key in keys_by_level[-1] if area_key.endswith((key, f"{key}小区"))), default=0
                )
                places_by_exactness[exactness].append(place)
        return places_by_exactness[max(places_by_exactness, default=0)]

    def _lies_in_another_estate(self, place: Place, named_areas: Sequence[Place]) -> bool:
        """Return whether a name is exactly that of an estate beside the place's own, and so no shortening of that."""
        community = self.places_by_path.get(get_community_path(place.path))
        if community is None or any(place.path.startswith(area.path) for area in named_areas):
            return False
        # The estate 桂花新村 may also stand for its community, 桂花新村社区.
        return any(area.path.startswith(community.path) and area.name not in community.name for area in named_areas)

    def _match_number(self, parsed_address: Address, text: str) -> list[AddressMatch]:
        buildings = self.list_numbered_buildings(parsed_address.building, parsed_address.compound)
        if address.is_road_name(parsed_address.compound) and text.endswith("号") and not parsed_address.door:
            # 东大街18号 is a house, and not 18幢 of the community 东大街社区.
            buildings = [building for building in buildings if building.name.endswith("号")]

        if len(buildings) > 1:
            same_type = [building for building in buildings if address.matches_building_type(text, building.name)]
            buildings = same_type or buildings
        if len(buildings) > 1 and len({get_parent_path(building.path) for building in buildings}) == 1:
            # No estate tells these apart, so their names must: 3幢 beside 3排.
            named = [building for name in self.building_names.find_leading_names(text) for building in name.bearers]
            buildings = [building for building in buildings if building in named] or buildings
            if _begins_with_number(text):  # 4-101 is in 4幢, not in the 东4幢 beside it
                buildings = [building for building in buildings if _begins_with_number(building.name)] or buildings

        if parsed_address.door:
            self.fetch_doors(buildings)
        return [self.match_in_building(building, parsed_address, text) for building in buildings]

    def match_in_building(self, building: Place, parsed_address: Address, text: str = "") -> AddressMatch:
        """Return the match of an address, written as `text`, among the loaded doors of one building."""
        if not parsed_address.door:
            return AddressMatch(building, parsed_address)

        doors = self._doors[building.path]
        has_entrances = address.has_numbered_entrances(building.name)
        numbered_doors = doors.list_numbered_doors(parsed_address, has_entrances=has_entrances)
        named_door = doors.find_named_door(text)  # its name may have another number than its code
        if named_door and not named_door.name.isascii() and numbered_doors != [named_door]:
            return _match_door(building, named_door)
        return AddressMatch(building, parsed_address, tuple(numbered_doors))

    def _match_house_on_any_road(self, area_text: str, text: str) -> list[AddressMatch]:
        if address.is_road_name(area_text.rstrip(_SEPARATORS)):
            return []

        roads = self.narrow_to_area(self._roads, area_text)
        self.fetch_doors(roads)
        number = address.normalize_address_number(text.rstrip(" 号"))
        matches = [self.match_in_building(road, Address(road.code, door=number), text) for road in roads]
        return [match for match in matches if match.doors]

    def _list_leading_buildings(self, area_text: str, text: str) -> Iterator[tuple[list[Place], str]]:
        """Yield an area's buildings with whose name a text begins, and the rest of the text; the longest name first."""
        if len(area_text) == 1 and not self.area_names.find_names(area_text):
            return  # 南人民路 is another road than 人民路, even in 南园社区

        for name in self.building_names.find_leading_names(text):
            buildings = [] if name.splits_number else self.narrow_to_area(name.bearers, area_text)
            if buildings:
                self.fetch_doors(buildings)
                yield buildings, text[name.end :]

    def _match_door_name(self, area_text: str, text: str) -> list[AddressMatch]:
        """Match a door whose name the grammar cannot read, such as 3幢门卫室."""
        for name in self._english_door_names.find_leading_names(text):
            if name.end == len(text):
                doors = {self.places_by_path[get_parent_path(door.path)]: door for door in name.bearers}
                return [_match_door(building, doors[building]) for building in self.narrow_to_area(doors, area_text)]

        for buildings, rest in self._list_leading_buildings(area_text, text):
            matches = []
            for building in buildings:
                door = self._doors[building.path].find_named_door(area_text + text)
                door = door or self._doors[building.path].find_named_door(text)
                is_whole_text = door is not None and len(door.name_key) >= len(build_name_key(text))
                is_english_name = door is not None and address.translate_address_name(door.name) == text
                if door and (is_whole_text or is_english_name):
                    matches.append(_match_door(building, door))

            # A plain number may as well be a door of the namesake that is not registered yet.
            if matches and (len(buildings) == 1 or not address.parse_door_in_building(rest, buildings[0].name)):
                return matches
        return []

    def _match_door_with_own_name(self, text: str) -> list[AddressMatch]:
        """Match the one door whose name does not begin with its building's, such as 门卫室."""
        if len(text) > address.LONGEST:
            return []

        key = build_name_key(normalize_input(text), address.LONGEST)
        possible_names = [key[start:] for start in range(len(key))]
        matches = []
        for door in self._list_doors_named(possible_names):
            building = self.places_by_path.get(get_parent_path(door.path))
            if building is None or door.name_key.startswith(building.name_key):
                continue

            area_text = key.removesuffix(door.name_key).removesuffix(building.name_key)
            if self.narrow_to_area([building], area_text):
                matches.append(_match_door(building, door))
        return matches if len(matches) == 1 else []

    def _list_doors_named(self, name_keys: Sequence[str]) -> Iterable[Place]:
        if self._fetches_doors:
            return Place.objects.standing().filter(kind=Kind.DOOR, name_key__in=name_keys)
        return [door for key in name_keys for door in self._doors_by_name.get(key, [])]

    def _match_building_name(self, area_text: str, text: str) -> list[AddressMatch]:
        """Match a road, or a building that has a name, with the door that follows it."""
        for buildings, rest in self._list_leading_buildings(area_text, text):
            parsed_address = address.parse_door_in_building(rest, buildings[0].name)
            if parsed_address:
                return [
                    self.match_in_building(building, replace(parsed_address, building=building.code), text)
                    for building in buildings
                ]
        return []


def list_doors_at_address(building: Place, parsed_address: Address, *, on: date | None = None) -> list[Place]:
    """List the doors that an address may mean in a building, as they are stored now; for `on` see `Gazetteer`."""
    doors = _BuildingDoors()
    for door in select_places_of_day(list(building.children.order_by("path")), on):
        doors.add_door(door)
    return doors.list_numbered_doors(parsed_address, has_entrances=address.has_numbered_entrances(building.name))


def load_gazetteer(within: str = "", *, on: date | None = None) -> Gazetteer:
    """Load the places below a path, and those above it, in one query; doors follow when they are needed."""
    paths_above = list_path_prefixes(within)
    is_wanted = Q(path__startswith=within) | Q(path__in=paths_above) | Q(kind__in=[Kind.COMMUNITY, Kind.VILLAGE])
    is_indexed = ~Q(kind=Kind.DOOR) | ~Q(name_en="")  # a door's own English name need not mention its building

    places = []
    other_communities = []
    for place in Place.objects.filter(is_wanted, is_indexed).defer("shape").order_by("path"):
        if place.path.startswith(within) or place.path in paths_above:
            places.append(place)
        else:
            other_communities.append(place)
    return Gazetteer(places, fetches_doors=True, other_communities=other_communities, on=on)
