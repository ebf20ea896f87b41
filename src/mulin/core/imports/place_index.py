"""An in-memory index of all places, so that thousands of import rows are checked with one query."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from sys import intern

from django.utils.translation import gettext as _

from mulin.core.imports.plan import Wrong
from mulin.core.parsing import normalize_input
from mulin.core.places import address
from mulin.core.places.codes import suggest_place_code
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import COMMUNITIES, describe_unknown_compound, get_community_path, list_path_prefixes

_COMMITTEE_ENDING = re.compile(r"(?:[居村]民委员会|[居村]委会?|党群服务中心|工作站)$")


@dataclass(frozen=True, slots=True)
class ResolvedHome:
    """A resolved address: an existing place, or a door (flat) still to be created in a building.

    `entrance` is set if the address named an entrance but the door is registered without one.
    """

    place: Place
    door: address.Address | None = None
    entrance: str = ""

    @property
    def path(self) -> str:
        """Return the path of the place, or the future path of the door to be created."""
        return intern(f"{self.place.path}{self.door.code}/") if self.door else self.place.path


class PlaceIndex:
    """An index of places by path and name, and of buildings and doors by number.

    Without `doors` it leaves out doors, and buildings too unless `buildings` is set. A "house" is a building.
    """

    def __init__(self, *, doors: bool = True, buildings: bool = False) -> None:
        self.by_path: dict[str, Place] = {}
        self._named: dict[str, list[Place]] = defaultdict(list)  # by name, code and path; no buildings or doors
        self._buildings: dict[tuple[str, str], list[Place]] = defaultdict(list)  # by community and code
        self._buildings_by_name: dict[tuple[str, str], Place] = {}  # by community and name: 敬老楼
        self._doors: dict[tuple[str, str], Place] = {}  # by building and code, such as "2-301"
        # By building and number, such as "301", whatever the entrance.
        self._doors_by_number: dict[tuple[str, str], list[Place]] = defaultdict(list)
        # By door path: the entrances that a list names for a door stored without one.
        self._entrances: dict[str, set[str]] = defaultdict(set)
        self._children: dict[str, dict[str, Place]] = {}  # by parent's path, then by code; stored and planned

        places = Place.objects.defer("shape").order_by("path")
        if not doors:
            skipped_kinds = [Kind.DOOR] if buildings else [Kind.BUILDING, Kind.DOOR]
            places = places.exclude(kind__in=skipped_kinds)
        for place in places.iterator(chunk_size=5000):
            self.add_place(place)

    def add_place(self, place: Place) -> None:
        """Add a place to the index."""
        self.by_path[place.path] = place
        if place.kind == Kind.BUILDING:
            self._buildings[get_community_path(place.path), place.code].append(place)
            self._buildings_by_name[get_community_path(place.path), place.name_key] = place
        elif place.kind == Kind.DOOR:
            building_path = self.get_parent_path(place.path)
            self._doors[building_path, place.code] = place
            _unit, _dash, door_number = place.code.rpartition("-")
            self._doors_by_number[building_path, door_number].append(place)
        else:
            for key in {place.name_key, build_name_key(place.code), build_name_key(place.path)}:
                self._named[key].append(place)

    @staticmethod
    def get_parent_path(path: str) -> str:
        """Return the path of a place's parent."""
        parent, _slash, _code = path.rstrip("/").rpartition("/")
        return f"{parent}/"

    def find_place_by_name(self, text: str, kinds: tuple[str, ...] = ()) -> Place | None:
        """Find a place by code, path, name or its committee's name; return None if none or several match."""
        name_or_path = text.strip("/") + "/" if "/" in text else text
        key = build_name_key(name_or_path)
        places = self._list_places_named(key, kinds)
        if not places:
            community_key = _COMMITTEE_ENDING.sub("", key)
            if community_key != key:
                communities = self._list_places_named(community_key, tuple(COMMUNITIES))
                places = [place for place in communities if not kinds or place.kind in kinds]

        return places[0] if len(places) == 1 else None

    def _list_places_named(self, key: str, kinds: tuple[str, ...]) -> list[Place]:
        """Return the places of `kinds` (any, if empty) named `key`, or else named `key` plus a usual ending.

        For example, 桂花新村 finds a compound of exactly that name. If there is none, or `kinds` excludes compounds, it
        finds the community 桂花新村社区.
        """
        for ending in ("", "社区", "村", "街道"):
            places = [place for place in self._named.get(f"{key}{ending}", []) if not kinds or place.kind in kinds]
            # Where a community is installed alone, the street above it has the same name. The community is meant.
            kinds_besides_community = {place.kind for place in places} - set(COMMUNITIES)
            is_community_and_its_street = len(places) == 2 and kinds_besides_community == {Kind.STREET}
            if is_community_and_its_street:
                return [place for place in places if place.kind != Kind.STREET]
            if places:
                return places
        return []

    def get_community(self, text: str, field: str) -> Place:
        """Return the community or village that a text names.

        Raises
        ------
        Wrong
            There is none of that name.
        """
        place = self.find_place_by_name(text, tuple(COMMUNITIES))
        if place is None:
            raise Wrong(field, _("未找到社区（村）“%(text)s”。") % {"text": text[:40]})
        return place

    @property
    def has_doors_without_entrance(self) -> bool:
        """Return whether any door is registered without an entrance; only then does `note_entrance` matter."""
        return any("-" not in code for _building, code in self._doors)

    def note_entrance(self, community: Place, text: str) -> None:
        """Remember a door's entrance (单元), so that 3-1-201 and 3-2-201 are not both resolved to 3-201."""
        houses, parsed_address = self._match_address(community, text)
        if parsed_address and parsed_address.unit and len(houses) == 1:
            door = self._doors.get((houses[0].path, parsed_address.door))
            if door:
                self._entrances[door.path].add(parsed_address.unit)

    def resolve_address(self, community: Place, text: str, field: str) -> ResolvedHome:
        """Resolve an address to a door or building; the door may still have to be created.

        Raises
        ------
        Wrong
            No address, no such building, or several fit.
        """
        houses, parsed_address = self._match_address(community, text)
        if parsed_address is None:
            raise Wrong(field, _("无法识别门牌“%(text)s”，请按 3-201 的格式填写。") % {"text": text[:40]})
        if not houses and (community.path, parsed_address.building) in self._buildings:
            raise Wrong(field, describe_unknown_compound(parsed_address))
        if not houses:
            raise Wrong(
                field, _("%(place)s没有 %(n)s 幢（组）。") % {"place": community.title, "n": parsed_address.building}
            )
        if len(houses) > 1:
            raise Wrong(field, _("存在多个 %(n)s 幢，请在前面加上小区名称。") % {"n": parsed_address.building})

        return self._find_door(houses[0], parsed_address, field)

    def plan_home(self, community: Place, estate: str, name: str, parsed_address: address.Address) -> ResolvedHome:
        """Resolve a home in the named estate and building, planning any missing place as an unsaved object.

        `name` is the building's name, such as 3幢. In a village, a group of houses (3组) or a lane takes the place of
        a building. An estate that holds those is a hamlet, and one that holds blocks of flats is a compound.
        """
        parent = community
        if estate:
            is_block_of_flats = address.has_numbered_entrances(name)
            is_hamlet = not is_block_of_flats and community.kind == Kind.VILLAGE
            estate_kind = Kind.HAMLET if is_hamlet else Kind.COMPOUND
            parent = self._get_or_plan_unsaved_place(community, estate_kind, estate, code="")

        building = self._get_or_plan_unsaved_place(parent, Kind.BUILDING, name, parsed_address.building)
        return self._find_door(building, parsed_address, "door")

    def _get_children(self, parent: Place) -> dict[str, Place]:
        """Return the places directly below a parent, other than doors, by code; the caller may add to them."""
        if parent.path not in self._children:
            candidates = (
                child for child in self.by_path.values() if child.kind != Kind.DOOR and child.path != parent.path
            )
            self._children[parent.path] = {
                child.code: child for child in candidates if self.get_parent_path(child.path) == parent.path
            }
        return self._children[parent.path]

    def _get_or_plan_unsaved_place(self, parent: Place, kind: Kind, name: str, code: str) -> Place:
        children = self._get_children(parent)
        for child in children.values():
            is_same_level = (child.kind == Kind.BUILDING) == (kind == Kind.BUILDING)  # both buildings, or neither
            if is_same_level and child.name_key == build_name_key(name):
                return child

        if code in children:
            raise Wrong("door", _("同一上级下已有代号 %(code)s，请更换。") % {"code": code})

        code = code or suggest_place_code(name, children)
        place = Place(kind=kind, code=code, path=f"{parent.path}{code}/", name=name, name_key=build_name_key(name))
        children[code] = self.by_path[place.path] = place
        return place

    def list_planned_places(self, homes: Iterable[ResolvedHome]) -> list[Place]:
        """List the unsaved estates and buildings that contain the given homes, parents first."""
        unsaved_places = [home.place for home in homes if home.place.pk is None]
        paths = {path for place in unsaved_places for path in list_path_prefixes(place.path)}
        return [self.by_path[path] for path in sorted(paths) if self.by_path[path].pk is None]

    def has_buildings(self, community: Place) -> bool:
        """Return whether a community has any registered building."""
        return any(path == community.path for path, _code in self._buildings)

    def find_buildings(self, community: Place, text: str) -> list[Place]:
        """Return the registered buildings that an address may refer to."""
        houses, _parsed_address = self._match_address(community, text)
        return houses

    def _list_doors_ignoring_entrance(self, house: Place, parsed_address: address.Address) -> list[Place]:
        """Return the registered doors that an address may mean because only one of the two names an entrance.

        In "2-301", the entrance (`unit`) is "2", the number (`door`) is "301", and the whole is the `code`.
        """
        if not address.has_numbered_entrances(house.name):
            return []

        doors = self._doors_by_number.get((house.path, parsed_address.door), [])
        if not parsed_address.unit:  # "301" may mean 1-301 or 2-301
            return doors

        # "2-301" may mean a door stored as plain 301, but not if the imported list also has 1-301, as they cannot both
        # be that door. `note_entrance` has collected the list's entrances in `_entrances` beforehand.
        return [door for door in doors if door.code == parsed_address.door and len(self._entrances[door.path]) < 2]

    def _find_door(self, house: Place, parsed_address: address.Address, field: str) -> ResolvedHome:
        """Resolve an address within a building: to the building, a registered door, or a door to be created.

        A door's code is its entrance (`unit`) and its number (`door`), or the number alone: "2-301" or "301". The
        address and the registered door may each lack the entrance, so "301" can match "2-301", and the reverse.
        """
        if not parsed_address.door:
            return ResolvedHome(house)

        exact_door = self._doors.get((house.path, parsed_address.code))
        if exact_door:
            return ResolvedHome(exact_door)

        same_number_doors = self._list_doors_ignoring_entrance(house, parsed_address)
        if len(same_number_doors) > 1:
            raise Wrong(
                field, _("%(house)s有多个 %(n)s，请注明单元。") % {"house": house.name, "n": parsed_address.door}
            )

        if same_number_doors:
            return ResolvedHome(same_number_doors[0], entrance=parsed_address.unit)
        return ResolvedHome(house, parsed_address)

    def _match_address(self, community: Place, text: str) -> tuple[list[Place], address.Address | None]:
        """Return the buildings that an address may refer to and its parts, parsed as in `places.queries`."""
        parsed_address = address.parse_address(text)
        houses = self._list_numbered_buildings(community, parsed_address) if parsed_address else []
        if houses:
            houses_of_type = [house for house in houses if address.matches_building_type(text, house.name)]
            return houses_of_type or houses, parsed_address

        # No building has that number. The whole text may be a building's name, such as 敬老楼.
        named_house = self._buildings_by_name.get((community.path, build_name_key(normalize_input(text))))
        if named_house:
            return [named_house], address.Address(named_house.code)

        # The text may also start with a building's name. For example, 敬老楼3-201 is parsed as building 3 of a compound
        # 敬老楼, but means entrance 3, door 201 of the building 敬老楼.
        if parsed_address:
            named_house = self._buildings_by_name.get((community.path, parsed_address.compound))
            if named_house:
                return [named_house], parsed_address.reinterpret_as_named_building(named_house.code)
        return [], parsed_address

    def _list_numbered_buildings(self, community: Place, parsed_address: address.Address) -> list[Place]:
        """Return the buildings with an address's number, in the compound that it names, if any."""
        houses = self._buildings.get((community.path, parsed_address.building), [])
        compound = parsed_address.compound
        if not compound:
            return houses

        # `compound` is all the text before the building's number. The first filter is lenient: it accepts the name of
        # any place above the building, even a shortened one.
        houses = [
            house for house in houses if address.matches_ancestor_names(compound, self._list_ancestor_names(house))
        ]

        # Several buildings may pass that. For example, 桂花新村3幢 fits building 3 of every compound in the community
        # 桂花新村社区. If one of the compounds is itself named 桂花新村, its building is the one meant.
        houses_in_compound = []
        for house in houses:
            parent = self.by_path[self.get_parent_path(house.path)]
            if compound.endswith(parent.name_key):
                houses_in_compound.append(house)
        return houses_in_compound or houses

    def _list_ancestor_names(self, house: Place) -> list[str]:
        ancestor_paths = list_path_prefixes(house.path)[:-1]
        places = [self.by_path[path] for path in ancestor_paths]
        return [name for place in places for name in (place.name_key, build_name_key(place.name_en))]
