"""An in-memory index of all places, so that thousands of import rows are checked with one query."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import product
from sys import intern

from django.utils.translation import gettext as _

from mulin.core.imports.plan import Wrong
from mulin.core.places import address
from mulin.core.places.codes import choose_free_code, suggest_place_code
from mulin.core.places.gazetteer import AddressMatch, Gazetteer, describe_several_matches
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.paths import get_parent_path
from mulin.core.places.queries import COMMUNITIES, describe_ended_place, get_community_path, list_path_prefixes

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
    """An index of places by path and name, which reads addresses through a gazetteer of each community.

    Without `doors` it leaves out doors, and buildings too unless `buildings` is set. A "house" is a building.
    """

    def __init__(self, *, doors: bool = True, buildings: bool = False) -> None:
        self.by_path: dict[str, Place] = {}
        self._named: dict[str, list[Place]] = defaultdict(list)  # by name, code and path; no buildings or doors
        self._formerly_named: dict[str, list[Place]] = defaultdict(list)
        self._places_by_community: dict[str, list[Place]] = defaultdict(list)
        self._gazetteers: dict[str, Gazetteer] = {}  # by community
        self._ended_buildings: list[Place] = []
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
        if place.ended_on:
            if place.kind == Kind.BUILDING:
                self._ended_buildings.append(place)
            return

        community_path = get_community_path(place.path)
        self._places_by_community[community_path].append(place)
        self._gazetteers.pop(community_path, None)
        if not place.is_house:
            for key in {place.name_key, build_name_key(place.code), build_name_key(place.path)}:
                self._named[key].append(place)
            for key in set(map(build_name_key, place.list_former_names())):
                self._formerly_named[key].append(place)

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
        finds the community 桂花新村社区. Former names come after all of today's.
        """
        for names, ending in product((self._named, self._formerly_named), ("", "社区", "村", "街道")):
            places = [place for place in names.get(f"{key}{ending}", []) if not kinds or place.kind in kinds]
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

    def get_row_community(self, text: str, default: Place | None) -> Place:
        """Return the community that a row names, or else that of its list, or raise `Wrong`."""
        community = self.get_community(text, "community") if text else default
        if community is None:
            raise Wrong("community", _("请填写所属社区（村）。"))
        return community

    def find_only_street(self) -> Place | None:
        """Return the sub-district, unless there is none or several."""
        streets = [place for place in self.by_path.values() if place.kind == Kind.STREET]
        return streets[0] if len(streets) == 1 else None

    @property
    def has_doors_without_entrance(self) -> bool:
        """Return whether any door is registered without an entrance; only then does `note_entrance` matter."""
        return any(place.kind == Kind.DOOR and "-" not in place.code for place in self.by_path.values())

    def note_entrance(self, community: Place, text: str) -> None:
        """Remember a door's entrance (单元), so that 3-1-201 and 3-2-201 are not both resolved to 3-201."""
        matches = self._match_address(community, text)
        if len(matches) == 1 and matches[0].address.unit:
            for door in matches[0].doors:
                if door.number != matches[0].address.code:
                    self._entrances[door.path].add(matches[0].address.unit)

    def resolve_address(self, community: Place, text: str, field: str) -> ResolvedHome:
        """Resolve an address to a door or building; the door may still have to be created.

        Raises
        ------
        Wrong
            No address, no such building, or several fit.
        """
        matches = self._match_address(community, text)
        if len(matches) == 1:
            return self._choose_door(matches[0], field)
        if matches:
            raise Wrong(field, describe_several_matches(matches))

        parsed_address = address.parse_address(text)
        if parsed_address is None:
            raise Wrong(field, _("无法识别门牌“%(text)s”，请按 3-201 的格式填写。") % {"text": text[:40]})
        if ended_building := self._find_ended_building(community, parsed_address):
            raise Wrong(field, describe_ended_place(ended_building))

        not_found = _("%(place)s没有 %(n)s 幢（组）。") % {"place": community.title, "n": parsed_address.building}
        raise Wrong(field, self._get_gazetteer(community.path).describe_unknown_area(parsed_address) or not_found)

    def _find_ended_building(self, community: Place, parsed_address: address.Address) -> Place | None:
        for building in self._ended_buildings:
            is_in_named_estate = parsed_address.compound in {"", building.area_name}
            has_number = building.number == parsed_address.building
            if has_number and is_in_named_estate and building.path.startswith(community.path):
                return building
        return None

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
        return self._choose_door(
            self._get_gazetteer(community.path).match_in_building(building, parsed_address), "door"
        )

    def _get_children(self, parent: Place) -> dict[str, Place]:
        """Return the places directly below a parent, other than doors, by code; the caller may add to them."""
        if parent.path not in self._children:
            candidates = (
                child for child in self.by_path.values() if child.kind != Kind.DOOR and child.path != parent.path
            )
            self._children[parent.path] = {
                child.code: child for child in candidates if get_parent_path(child.path) == parent.path
            }
        return self._children[parent.path]

    def _get_or_plan_unsaved_place(self, parent: Place, kind: Kind, name: str, code: str) -> Place:
        children = self._get_children(parent)
        standing_children = [child for child in children.values() if child.ended_on is None]
        for child in standing_children:
            is_same_level = (child.kind == Kind.BUILDING) == (kind == Kind.BUILDING)  # both buildings, or neither
            if is_same_level and child.name_key == build_name_key(name):
                return child

        if code in children and any(child.number == code for child in standing_children):
            raise Wrong("door", _("同一上级下已有代号 %(code)s，请更换。") % {"code": code})

        code = choose_free_code(code, children) if code else suggest_place_code(name, children)
        place = Place(kind=kind, code=code, path=f"{parent.path}{code}/", name=name, name_key=build_name_key(name))
        if kind == Kind.BUILDING:  # its namesakes are not all known yet, so the preview names any estate
            place.area_name = parent.name
            place.needs_area = parent.kind not in COMMUNITIES

        children[code] = self.by_path[place.path] = place
        return place

    def list_planned_places(self, homes: Iterable[ResolvedHome]) -> list[Place]:
        """List the unsaved estates and buildings that contain the given homes, parents first."""
        unsaved_places = [home.place for home in homes if home.place.pk is None]
        paths = {path for place in unsaved_places for path in list_path_prefixes(place.path)}
        return [self.by_path[path] for path in sorted(paths) if self.by_path[path].pk is None]

    def find_buildings(self, community: Place, text: str) -> list[Place]:
        """Return the registered buildings that an address may refer to."""
        return [match.building for match in self._match_address(community, text)]

    def _choose_door(self, match: AddressMatch, field: str) -> ResolvedHome:
        """Resolve an address within a building: to the building, a registered door, or a door to be created."""
        house, parsed_address, doors = match
        if not parsed_address.door:
            return ResolvedHome(house)
        if len(doors) > 1:
            message = _("%(house)s有多个 %(n)s，请注明单元。")
            raise Wrong(field, message % {"house": house.title, "n": parsed_address.door})
        if doors and doors[0].number == parsed_address.code:
            return ResolvedHome(doors[0])

        # "2-301" may mean a door stored as plain 301, but not if the imported list also has 1-301, as they cannot both
        # be that door. `note_entrance` has collected the list's entrances beforehand.
        if doors and len(self._entrances[doors[0].path]) < 2:
            return ResolvedHome(doors[0], entrance=parsed_address.unit)

        home = ResolvedHome(house, parsed_address)
        stored_door = self.by_path.get(home.path)
        if stored_door and stored_door.ended_on:
            raise Wrong(field, describe_ended_place(stored_door))
        return home

    def _match_address(self, community: Place, text: str) -> list[AddressMatch]:
        return self._get_gazetteer(community.path).match_label(text)

    def _get_gazetteer(self, community_path: str) -> Gazetteer:
        """Return the gazetteer of a community's registered places, built when it is first needed."""
        if community_path not in self._gazetteers:
            paths = list_path_prefixes(community_path)
            places = (place for path in paths for place in self._places_by_community[path])
            other_paths = self._places_by_community.keys() - set(paths)
            others = [self.by_path[path] for path in other_paths if path in self.by_path]
            self._gazetteers[community_path] = Gazetteer(places, other_communities=others)
        return self._gazetteers[community_path]
