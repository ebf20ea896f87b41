"""Planning the buildings that a residents' list adds to a community.

A community without buildings gets them from its first list. If it already has some, an unknown building may be a typo,
so its rows are rejected unless the user decides otherwise. In a village, a group of houses (组) counts as a building.
"""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.imports.address_parser import GROUP, ParsedHome
from mulin.core.imports.questions import ImportDraft, ImportQuestion, join_first_names
from mulin.core.imports.roll.community_places import BuildingKey, CommunityPlaces
from mulin.core.imports.roll.person_columns import PLANNED
from mulin.core.imports.roll.unregistered_homes import HomesByLine
from mulin.core.imports.steps.states import BACK
from mulin.core.places import address
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_natural_sort_key


class BuildingPlanner:
    """A planner of the buildings for some homes in one community.

    Some of the homes may be in registered buildings, as when the user has chosen a registered estate for them.
    """

    def __init__(self, draft: ImportDraft, places: CommunityPlaces, homes: HomesByLine) -> None:
        self._draft = draft
        self._places = places
        self._community = places.community
        self._homes = homes

    def plan_buildings(self) -> None:
        """Ask whether to create the new buildings, and apply the answer to the rows."""
        names = self._choose_building_names()
        new_buildings = {key: name for key, name in names.items() if self._is_new(key)}
        may_create = bool(new_buildings) and self._ask_to_create_buildings(new_buildings)

        homes_by_building = self._assign_homes_to_rows(names, may_create=may_create)
        homes_by_new_building = {key: homes for key, homes in homes_by_building.items() if self._is_new(key)}
        self._add_new_buildings_to_preview(names, homes_by_new_building)

    def _is_new(self, key: BuildingKey) -> bool:
        return key not in self._places.building_names

    def _choose_building_names(self) -> dict[BuildingKey, str]:
        homes_by_building: dict[BuildingKey, list[ParsedHome]] = defaultdict(list)
        for home in self._homes.values():
            homes_by_building[_get_building_key(home)].append(home)
        return {key: self._choose_building_name(key, homes) for key, homes in homes_by_building.items()}

    def _choose_building_name(self, key: BuildingKey, homes: list[ParsedHome]) -> str:
        if not self._is_new(key):
            return self._places.building_names[key]

        is_road_or_house = not key.number_or_name.isascii()  # 人民路, as opposed to 3
        if is_road_or_house:
            return key.number_or_name
        return key.number_or_name + self._choose_building_word(homes)

    def _choose_building_word(self, homes: list[ParsedHome]) -> str:
        """Return the word that follows a new building's number, such as 幢 (building) or 组 (village group)."""
        word_counts = Counter(home.building_word for home in homes if home.building_word)
        if word_counts:
            commonest_word, _count = word_counts.most_common(1)[0]
            return commonest_word

        has_flats = any(len(home.door) > 2 for home in homes)  # such as 301
        if has_flats or self._community.kind != Kind.VILLAGE:
            return "幢"

        # The question has the same key for every building, so the user answers it once for the whole village.
        text = _("3-12 这类门牌中，前面的数字表示组还是楼栋？")
        choices = [("group", "3组12号"), ("block", "3幢12")]
        answer = self._draft.ask_question(self._places.build_question("word", text, choices, default="group"))
        return GROUP if answer == "group" else "幢"

    def _ask_to_create_buildings(self, new_buildings: dict[BuildingKey, str]) -> bool:
        full_names = [key.estate + name for key, name in new_buildings.items()]
        shown_names = join_first_names(sorted(full_names, key=build_natural_sort_key))
        text = _("%(place)s尚无以下楼栋（组、路），是否按名单新建？%(names)s")
        question = ImportQuestion(
            f"buildings:{self._community.code}",
            text % {"place": self._community.title, "names": shown_names},
            (("create", _("按名单新建")), (BACK, _("退回这些行"))),
            preselected=BACK if self._places.building_names else "create",
            remember=False,
        )
        return self._draft.ask_question(question) == "create"

    def _assign_homes_to_rows(
        self, names: dict[BuildingKey, str], *, may_create: bool
    ) -> dict[BuildingKey, list[ParsedHome]]:
        """Give each row its planned home, or reject it if that is ambiguous; return the planned homes by building."""
        doors_with_unit = {(_get_building_key(home), home.door) for home in self._homes.values() if home.unit}
        homes_by_building: dict[BuildingKey, list[ParsedHome]] = defaultdict(list)

        for line_number, home in self._homes.items():
            key = _get_building_key(home)
            building_name = names[key]
            is_new_building = self._is_new(key)
            if is_new_building and not may_create:
                continue  # the row is left to validation, which rejects an address that it cannot find

            # If one row has 3幢201 and another 3幢2单元201, only a building's stored doors could tell whether they
            # are the same door, and a new building has none.
            lacks_unit = is_new_building and not home.unit and (key, home.door) in doors_with_unit
            if error := _describe_home_conflict(home, building_name, lacks_unit=lacks_unit):
                self._draft.reject_row(line_number, "door", error)
                continue

            # A row holds only texts, so the home travels as JSON to `person_columns.py`.
            planned_home = [home.estate, home.building_number, building_name, home.unit, home.door]
            self._draft.set_text(line_number, PLANNED, json.dumps(planned_home))
            homes_by_building[key].append(home)
        return homes_by_building

    def _add_new_buildings_to_preview(
        self, names: dict[BuildingKey, str], homes_by_building: dict[BuildingKey, list[ParsedHome]]
    ) -> None:
        # Each row holds a building's name, its units, its number of doors and its number of lines.
        rows_by_estate: dict[str, list[tuple[str, str, int, int]]] = defaultdict(list)
        for key in sorted(homes_by_building, key=_build_building_sort_key):
            homes = homes_by_building[key]
            units = _("、").join(sorted({home.unit for home in homes if home.unit}, key=build_natural_sort_key))
            doors = {(home.unit, home.door) for home in homes if home.door}
            rows_by_estate[key.estate].append((names[key], units, len(doors), len(homes)))

        for estate, rows in rows_by_estate.items():
            self._draft.tree.append((" · ".join(filter(None, [self._community.title, estate])), rows))


def _get_building_key(home: ParsedHome) -> BuildingKey:
    return BuildingKey(home.estate, home.building_number or home.road_or_house)


def _build_building_sort_key(key: BuildingKey) -> tuple[str, Any]:
    return key.estate, build_natural_sort_key(key.number_or_name)


def _describe_home_conflict(home: ParsedHome, building_name: str, *, lacks_unit: bool) -> str:
    """Return the message that rejects a row's home, or "" if the home can be planned."""
    if _confuses_group_and_building(home, building_name):
        message = _("此处的 %(n)s 已登记为“%(name)s”。如为另一地点，请在前面加上小区或自然村名称。")
        return message % {"n": home.building_number, "name": building_name}
    if lacks_unit:
        message = _("%(house)s的 %(n)s 在其他行填写了单元，本行未填写，请注明单元。")
        return message % {"house": building_name, "n": home.door}
    return ""


def _confuses_group_and_building(home: ParsedHome, building_name: str) -> bool:
    """Return whether an address says 3组 (group 3) where the place is named 3幢 (building 3), or the reverse."""
    if not home.building_word:
        return False
    # `matches_building_type` recognises the word only after a digit, whichever it is.
    numbered_word = f"1{home.building_word}"
    return not address.matches_building_type(numbered_word, building_name)
