"""The import step that plans the unregistered estates, buildings and doors named in a residents' list.

A community without buildings gets them from its first list. If it already has some, an unknown building
may be a typo, so its rows are rejected unless the user decides otherwise.

A `ParsedHome` holds the parts of an address. 桂花园3幢2单元201 has the `estate` 桂花园, the `building_number` 3, the
`building_word` 幢, the `unit` 2 and the `door` 201. In a village, a group of houses (`GROUP`, 组) takes the building's
place. So does a road or a named house: 人民路12号 has the `road_or_house` 人民路 and the `door` 12.
The import's columns and `address.parse_address` call an estate a `compound`.

The steps run again from the start after each answer. `ask_question` never waits: it records the question for the page
and returns the answer that is known so far. Until the user answers, that is the question's `preselected` answer or its
`default`; the page has the user confirm a default. With neither it returns "", and nothing is imported yet.
"""

from __future__ import annotations

import json
import re
from collections import Counter, defaultdict
from collections.abc import Iterable
from contextlib import suppress
from itertools import combinations
from typing import Any, NamedTuple

from django.utils.translation import gettext as _

from mulin.core.gate import SYSTEM
from mulin.core.imports.address_parser import GROUP, ParsedHome, parse_home_address
from mulin.core.imports.estate_names import build_estate_key, is_similar_estate_name
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.imports.roll.columns import ADDRESS_FIELDS
from mulin.core.imports.roll.person_columns import PLANNED, join_address_cells
from mulin.core.places import address
from mulin.core.places.actions import LONGEST_CODE
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_natural_sort_key, collapse_whitespace
from mulin.core.places.queries import COMMUNITIES, get_community_path
from mulin.core.spreadsheet.vocabulary import normalize_heading

LONGEST_ESTATE = 40
MAX_NAMES_SHOWN = 8
MOST_COMPARED = 200  # estate names; every pair of them is compared
BACK = "back"  # the answer that rejects the rows in question
NONE = "none"
_ESTATE_NAME = re.compile(r"\D{2,12}(?:小区|园|苑|公寓)(?:.期)?")  # 桂花园, 桂花园二期
_PHASE_OR_ZONE_SUFFIX = re.compile("(?:.期|[^小]区)$")  # 二期, 东区
Homes = dict[int, ParsedHome]  # by line
_BuildingKey = tuple[str, str]  # the estate's name, and the building's number or else its name


class _EstateCandidates(NamedTuple):
    """The estates that an address without an estate may be in.

    For example, other lines name 桂花园3幢 and 梅园5幢. The address 3-201 gets only 桂花园, which has a building 3,
    so `have_same_number` is True. No estate has a building 7, so 7-201 gets both estates and False.
    """

    estates: tuple[str, ...]
    have_same_number: bool


def plan_places_for_new_addresses(draft: ImportDraft) -> None:
    """Ask about unclear addresses, and give each row in a new building its position in the place tree."""
    has_address_column = "door" in draft.mapped or "building" in draft.mapped
    if draft.open_questions or not has_address_column:
        return

    place_index = PlaceIndex(doors=False, buildings=True)
    _infer_row_communities(draft, place_index)
    _ask_if_worksheet_names_estate(draft, place_index)
    community = draft.community
    if community and not _may_create_places(draft, community) and not place_index.has_buildings(community):
        message = _("%(place)s尚无楼栋。请由社区书记或街道办导入该名单，系统将按住址自动创建楼栋。")
        draft.add_note(message % {"place": community.title})

    for home_community, homes in _collect_unregistered_homes(draft, place_index).items():
        _CommunityPlanner(draft, place_index, home_community, homes).plan_new_places()


def _may_create_places(draft: ImportDraft, community: Place) -> bool:
    return draft.by.ref == SYSTEM.ref or draft.by.can("places.edit", community.path)


def _infer_row_communities(draft: ImportDraft, place_index: PlaceIndex) -> None:
    """Give each row without a community the one that its address names in full."""
    if draft.community is not None:
        return

    names = [place.name for place in place_index.by_path.values() if place.kind in COMMUNITIES]
    for line in draft.sheet.lines:
        if not draft.get_row_text(line, "community"):
            text = draft.get_row_text(line, "door")
            mentioned_names = [name for name in names if name in text]
            longest_name = max(mentioned_names, key=len, default="")
            # Several names may be mentioned only as parts of the longest.
            if mentioned_names and all(name in longest_name for name in mentioned_names):
                draft.set_text(line.number, "community", longest_name)


def _ask_if_worksheet_names_estate(draft: ImportDraft, place_index: PlaceIndex) -> None:
    """Ask whether a sheet named after an estate applies to its rows that name no estate."""
    name = collapse_whitespace(draft.sheet.name)
    if (
        "compound" in draft.mapped
        or not _ESTATE_NAME.fullmatch(name)
        or place_index.find_place_by_name(name, COMMUNITIES)
    ):
        return

    lines_without_estate = _list_lines_without_estate(draft)
    if not lines_without_estate:
        return

    text = _("工作表名为“%(name)s”。未填写小区的行是否都属于该小区？") % {"name": name}
    question = ImportQuestion(f"sheet:{name}", text, (("yes", _("是")), ("no", _("不是"))), default="no")
    if draft.ask_question(question) == "yes":
        for line_number in lines_without_estate:
            draft.set_text(line_number, "compound", name)


def _list_lines_without_estate(draft: ImportDraft) -> list[int]:
    """Return the numbers of the lines that are taken to name no estate, in a list that has no column for estates."""
    # If the building has its own column, the cells are not searched for an estate, and every line counts.
    if "building" in draft.mapped:
        return [line.number for line in draft.sheet.lines]

    line_numbers = []
    for line in draft.sheet.lines:
        whole_address = address.parse_address(draft.get_row_text(line, "door"))  # 桂花园3幢201, or only 3幢201
        if whole_address and not whole_address.compound:
            line_numbers.append(line.number)
    return line_numbers


def _collect_unregistered_homes(draft: ImportDraft, place_index: PlaceIndex) -> dict[Place, Homes]:
    homes_by_community: dict[Place, Homes] = defaultdict(dict)
    parsed_by_cells: dict[tuple[str, ...], tuple[Place | None, ParsedHome | None]] = {}
    for line in draft.sheet.lines:
        cells = tuple(draft.get_row_text(line, code) for code in ADDRESS_FIELDS)
        if cells not in parsed_by_cells:
            parsed_by_cells[cells] = None, None  # stays if the address is wrong
            with suppress(Wrong):  # reported when the row is checked
                row = ImportRow(dict(zip(ADDRESS_FIELDS, cells, strict=True)))
                parsed_by_cells[cells] = _parse_unregistered_address(draft, place_index, row)

        community, home = parsed_by_cells[cells]
        if community and home:
            homes_by_community[community][line.number] = home

    return homes_by_community


def _add_word_to_bare_building_number(draft: ImportDraft, row: ImportRow) -> None:
    """Turn a bare number in the row's building cell into 3组 if the heading says so, or 3幢 if the row has no door.

    The building 3 and the door 201 are later joined to 3-201, which parses as an address. Without a door, the lone 3
    would not parse, so it needs a word.
    """
    if not row.text("building").isdecimal():
        return

    heading = normalize_heading(draft.sheet.head[draft.mapped["building"]])
    says_group = GROUP in heading.replace("楼栋或组", "")  # the heading "building or group" does not say which
    if says_group:
        row.texts["building"] += GROUP
    elif not row.text("door"):
        row.texts["building"] += "幢"


def _parse_unregistered_address(
    draft: ImportDraft, place_index: PlaceIndex, row: ImportRow
) -> tuple[Place | None, ParsedHome | None]:
    """Return a row's community and home, or (None, None) if its building is registered or cannot be planned."""
    community_name = row.text("community")
    community = place_index.get_community(community_name, "community") if community_name else draft.community
    if community is None or community.kind not in COMMUNITIES or not _may_create_places(draft, community):
        return None, None

    _add_word_to_bare_building_number(draft, row)
    text = join_address_cells(row)
    registered_matches = place_index.find_buildings(community, text)
    is_registered = len(registered_matches) == 1 and _is_certain_building_match(
        place_index, registered_matches[0], text
    )
    if is_registered:
        return None, None

    street = place_index.by_path[place_index.get_parent_path(community.path)]
    home = parse_home_address(text, enclosing_names=[street.name, community.name])
    if home is None or _is_too_long(home) or _lacks_building(draft, community, home):
        return None, None

    # If 3幢201 matches a 3幢 in several estates, nothing is planned, and validation asks for the estate. An address
    # that names its estate or road is planned under that name.
    is_ambiguous = len(registered_matches) > 1 and not (home.estate or home.road_or_house)
    if is_ambiguous:
        return None, None
    return community, home


def _is_too_long(home: ParsedHome) -> bool:
    # A door's code joins unit and door with a hyphen, as in 2-201, so one character is kept free for that.
    return len(home.estate + home.road_or_house) > LONGEST_ESTATE or len(home.unit + home.door) + 1 > LONGEST_CODE


def _lacks_building(draft: ImportDraft, community: Place, home: ParsedHome) -> bool:
    """Return whether an address is only a door number, such as 12号, where a building or group is needed too."""
    # `parse_home_address` reads a bare number as a door in a house named after the community.
    is_bare_number = home.road_or_house == community.name
    # That is a whole address only in a village without groups. A building column, or section titles such as 第三组
    # between the rows, show that there are groups or buildings.
    allows_bare_numbers = (
        community.kind == Kind.VILLAGE and "building" not in draft.mapped and not draft.sheet.has_section_titles
    )
    return is_bare_number and not allows_bare_numbers


def _is_certain_building_match(place_index: PlaceIndex, building: Place, text: str) -> bool:
    """Return whether the one registered building that matches an address is certainly meant; 3组 is not 3幢."""
    return address.matches_building_type(text, building.name) and not _leaves_out_phase(place_index, building, text)


def _leaves_out_phase(place_index: PlaceIndex, building: Place, text: str) -> bool:
    """Return whether an address names the building's estate without its phase or zone.

    For example, 桂花园3幢 need not mean the 3幢 of 桂花园二期, as it could be in another phase.
    """
    parent = place_index.by_path[place_index.get_parent_path(building.path)]
    if parent.kind in COMMUNITIES:  # the building is in no estate
        return False

    phase_match = _PHASE_OR_ZONE_SUFFIX.search(parent.name_key)
    parsed_address = address.parse_address(text)
    named_estate = parsed_address.compound if parsed_address else ""
    if not phase_match or not named_estate:
        return False
    return phase_match.group() not in named_estate


def _confuses_group_and_building(home: ParsedHome, building_name: str) -> bool:
    """Return whether an address says 3组 (group 3) where the place is named 3幢 (building 3), or the reverse."""
    if not home.building_word:
        return False
    # `matches_building_type` recognises the word only after a digit, whichever it is.
    numbered_word = f"1{home.building_word}"
    return not address.matches_building_type(numbered_word, building_name)


def _describe_home_conflict(home: ParsedHome, building_name: str, *, lacks_unit: bool) -> str:
    """Return the message that rejects a row's home, or "" if the home can be planned."""
    if _confuses_group_and_building(home, building_name):
        message = _("此处的 %(n)s 已登记为“%(name)s”。如为另一地点，请在前面加上小区或自然村名称。")
        return message % {"n": home.building_number, "name": building_name}
    if lacks_unit:
        message = _("%(house)s的 %(n)s 在其他行填写了单元，本行未填写，请注明单元。")
        return message % {"house": building_name, "n": home.door}
    return ""


def _index_estates_by_number(homes: Iterable[ParsedHome]) -> dict[str, set[str]]:
    """Return the estates that have a building of each number: 桂花园3幢 and 梅园3幢 give {"3": {"桂花园", "梅园"}}."""
    estates_by_number: dict[str, set[str]] = defaultdict(set)
    for home in homes:
        if home.estate:
            estates_by_number[home.building_number].add(home.estate)
    return estates_by_number


def _find_estate_candidates(number: str, estates_by_number: dict[str, set[str]]) -> _EstateCandidates:
    if number in estates_by_number:
        return _EstateCandidates(tuple(sorted(estates_by_number[number])), have_same_number=True)
    all_estates = {estate for estates in estates_by_number.values() for estate in estates}
    return _EstateCandidates(tuple(sorted(all_estates)), have_same_number=False)


class _CommunityPlanner:
    """A planner of one community's new places.

    `_estates` and `_buildings` are the registered ones. The steps correct the estates in `_homes`, and remove the
    lines that the user sends back.
    """

    def __init__(self, draft: ImportDraft, place_index: PlaceIndex, community: Place, homes: Homes) -> None:
        self._draft = draft
        self._community = community
        self._homes = homes
        places_below = [
            place
            for place in place_index.by_path.values()
            if get_community_path(place.path) == community.path and place.path != community.path
        ]
        self._estates = {place.path: place.name for place in places_below if place.kind != Kind.BUILDING}
        self._buildings: dict[_BuildingKey, str] = {}  # names; each building is entered by number and by name
        for place in places_below:
            if place.kind == Kind.BUILDING:
                estate = self._estates.get(place_index.get_parent_path(place.path), "")
                self._buildings[estate, place.code] = self._buildings[estate, place.name_key] = place.name

    def plan_new_places(self) -> None:
        """Ask about the community's new estates and buildings, and apply the answers to the rows."""
        self._unify_estate_names()
        self._ask_about_missing_estates()

        names = self._choose_building_names()
        new_buildings = {key: name for key, name in names.items() if key not in self._buildings}
        may_create = bool(new_buildings) and self._ask_to_create_buildings(new_buildings)

        homes_by_building = self._assign_homes_to_rows(names, new_buildings, may_create=may_create)
        homes_by_new_building = {key: homes for key, homes in homes_by_building.items() if key in new_buildings}
        self._add_new_buildings_to_preview(names, homes_by_new_building)

    def _assign_homes_to_rows(
        self, names: dict[_BuildingKey, str], new_buildings: dict[_BuildingKey, str], *, may_create: bool
    ) -> dict[_BuildingKey, list[ParsedHome]]:
        """Give each row its planned home, or reject it if that is ambiguous; return the planned homes by building.

        Some homes are in registered buildings by now, as when the user has chosen a registered estate for them.
        """
        doors_with_unit = {(_get_building_key(home), home.door) for home in self._homes.values() if home.unit}
        homes_by_building: dict[_BuildingKey, list[ParsedHome]] = defaultdict(list)

        for line, home in self._homes.items():
            key = _get_building_key(home)
            building_name = names[key]
            is_new_building = key in new_buildings
            if is_new_building and not may_create:
                continue  # the row is left to validation, which rejects an address that it cannot find

            # If one row has 3幢201 and another 3幢2单元201, only a building's stored doors could tell whether they
            # are the same door, and a new building has none.
            lacks_unit = is_new_building and not home.unit and (key, home.door) in doors_with_unit
            if error := _describe_home_conflict(home, building_name, lacks_unit=lacks_unit):
                self._draft.reject_row(line, "door", error)
                continue

            # A row holds only texts, so the home travels as JSON to `person_columns.py`.
            planned_home = [home.estate, home.building_number, building_name, home.unit, home.door]
            self._draft.set_text(line, PLANNED, json.dumps(planned_home))
            homes_by_building[key].append(home)
        return homes_by_building

    def _ask_for_community(self, name: str, text: str, choices: list[tuple[str, str]], **options: str) -> str:
        question_text = _("%(place)s：%(text)s") % {"place": self._community.title, "text": text}
        # An answer is saved under its question's key. The key must stay the same once part of the list is stored.
        key = f"{name}:{self._community.code}"
        question = ImportQuestion(key, question_text, tuple(choices), **options)  # type: ignore[arg-type]
        return self._draft.ask_question(question)

    def _unify_estate_names(self) -> None:
        """Give each estate one name: the registered one, or else the most frequent spelling."""
        counts_by_name = Counter(home.estate for home in self._homes.values())
        listed_names = [name for name, _count in counts_by_name.most_common() if name]
        registered_names = list(self._estates.values())
        # Spellings of one name share a key, which gets the first of them: registered names, then by frequency.
        names_by_key: dict[str, str] = {}
        for name in (*registered_names, *listed_names):
            names_by_key.setdefault(build_estate_key(name), name)

        self._merge_similar_estates(names_by_key, listed_names)

        for line, home in self._homes.items():
            if home.estate and home.estate not in registered_names:
                self._homes[line] = home._replace(estate=names_by_key[build_estate_key(home.estate)])

    def _merge_similar_estates(self, names_by_key: dict[str, str], listed_names: list[str]) -> None:
        """Ask about each pair of similar names, and give the later key the earlier name if they are one estate.

        Only a name that the list brings in can be replaced, never a registered one. Once a key has been given a
        registered name, it keeps that name in the later pairs.
        """
        listed_keys = set(map(build_estate_key, listed_names))
        for first_key, second_key in combinations(list(names_by_key)[:MOST_COMPARED], 2):
            first_name = names_by_key[first_key]
            second_name = names_by_key[second_key]
            is_second_new = second_key in listed_keys and second_name not in self._estates.values()
            are_merged_already = first_name == second_name
            if not is_second_new or are_merged_already or not is_similar_estate_name(first_key, second_key):
                continue
            if self._ask_if_same_estate(first_key, second_key, names_by_key):
                names_by_key[second_key] = first_name

    def _ask_if_same_estate(self, first_key: str, second_key: str, names: dict[str, str]) -> bool:
        text = _("“%(one)s”和“%(other)s”是否为同一地点？") % {"one": names[first_key], "other": names[second_key]}
        choices = [
            ("same", _("是，统一为“%(name)s”") % {"name": names[first_key]}),
            ("other", _("否，是两个地点")),
        ]
        pair = "|".join(sorted((first_key, second_key)))
        # A community's first list creates all its places, so there the question has no default and must be answered.
        default = "other" if self._buildings else ""
        return self._ask_for_community(f"same:{pair}", text, choices, default=default) == "same"

    def _group_lines_without_estate(self) -> dict[_EstateCandidates, list[int]]:
        """Group the lines that name no estate by the estates that other lines name and that they may mean."""
        # A village group (3组) can only be in an estate that has groups, and a building in one that has buildings.
        estates_of_groups = _index_estates_by_number(home for home in self._homes.values() if home.is_group)
        estates_of_buildings = _index_estates_by_number(home for home in self._homes.values() if not home.is_group)

        lines_by_candidates: dict[_EstateCandidates, list[int]] = defaultdict(list)
        for line, home in self._homes.items():
            estates_by_number = estates_of_groups if home.is_group else estates_of_buildings
            if home.building_number and not home.estate and estates_by_number:
                candidates = _find_estate_candidates(home.building_number, estates_by_number)
                lines_by_candidates[candidates].append(line)
        return lines_by_candidates

    def _ask_which_estate(self, candidates: _EstateCandidates, lines: list[int]) -> str:
        """Return the estate chosen for some lines, or `NONE` or `BACK`."""
        estates = candidates.estates
        text = _("%(n)s 行未填写小区或自然村（首次出现在第 %(line)s 行），请选择其所在位置。")
        choices = [(name, name) for name in estates]
        # If one of `estates` has a building of the lines' number, they are taken to mean such a building. `NONE`
        # is then not offered, as it would create one more building of that number outside any estate.
        if candidates.have_same_number:
            default = estates[0] if len(estates) == 1 else BACK
        else:
            choices.append((NONE, _("都不是，直接登记在社区（村）下")))
            default = NONE

        return self._ask_for_community(
            f"estate:{'|'.join(estates)}:{int(candidates.have_same_number)}",
            text % {"n": len(lines), "line": lines[0]},
            [*choices, (BACK, _("退回这些行"))],
            default=default,
        )

    def _ask_about_missing_estates(self) -> None:
        """Ask which estate the rows without one belong to, if other rows do name an estate."""
        for candidates, lines in self._group_lines_without_estate().items():
            answer = self._ask_which_estate(candidates, lines)
            for line in lines:
                if answer == BACK:
                    del self._homes[line]
                    self._draft.reject_row(line, "door", _("请在门牌前加上小区或自然村名称。"))
                elif answer != NONE:
                    self._homes[line] = self._homes[line]._replace(estate=answer)

    def _choose_building_names(self) -> dict[_BuildingKey, str]:
        """Name each building as registered or as most rows do; a bare 3-12 may mean a building or a village group."""
        words_by_building: dict[_BuildingKey, Counter[str]] = defaultdict(Counter)
        buildings_with_flats = set()
        for home in self._homes.values():
            key = _get_building_key(home)
            word_counts = words_by_building[key]  # every building gets an entry, even without a word
            if home.building_word:
                word_counts[home.building_word] += 1
            if len(home.door) > 2:  # such as 301
                buildings_with_flats.add(key)

        names = {}
        for key, word_counts in words_by_building.items():
            _estate, number_or_name = key
            is_road_or_house = not number_or_name.isascii()  # 人民路, as opposed to 3
            if key in self._buildings:
                names[key] = self._buildings[key]
            elif is_road_or_house:
                names[key] = number_or_name
            else:
                word = self._choose_building_word(word_counts, has_flats=key in buildings_with_flats)
                names[key] = number_or_name + word

        return names

    def _choose_building_word(self, word_counts: Counter[str], *, has_flats: bool) -> str:
        """Return the word that follows a new building's number, such as 幢 (building) or 组 (village group)."""
        if word_counts:
            commonest_word, _count = word_counts.most_common(1)[0]
            return commonest_word
        if has_flats or self._community.kind != Kind.VILLAGE:
            return "幢"

        # The question has the same key for every building, so the user answers it once for the whole village.
        text = _("3-12 这类门牌中，前面的数字表示组还是楼栋？")
        choices = [("group", "3组12号"), ("block", "3幢12")]
        answer = self._ask_for_community("word", text, choices, default="group")
        return GROUP if answer == "group" else "幢"

    def _ask_to_create_buildings(self, new_buildings: dict[_BuildingKey, str]) -> bool:
        full_names = [estate + name for (estate, _number), name in new_buildings.items()]
        ellipsis = "…" if len(full_names) > MAX_NAMES_SHOWN else ""
        shown_names = _("、").join(sorted(full_names, key=build_natural_sort_key)[:MAX_NAMES_SHOWN]) + ellipsis

        text = _("%(place)s尚无以下楼栋（组、路），是否按名单新建？%(names)s")
        question = ImportQuestion(
            f"buildings:{self._community.code}",
            text % {"place": self._community.title, "names": shown_names},
            (("create", _("按名单新建")), (BACK, _("退回这些行"))),
            preselected=BACK if self._buildings else "create",
            remember=False,
        )
        return self._draft.ask_question(question) == "create"

    def _add_new_buildings_to_preview(
        self, names: dict[_BuildingKey, str], homes_by_building: dict[_BuildingKey, list[ParsedHome]]
    ) -> None:
        # Each row holds a building's name, its units, its number of doors and its number of lines.
        rows_by_estate: dict[str, list[tuple[str, str, int, int]]] = defaultdict(list)
        for key in sorted(homes_by_building, key=_build_building_sort_key):
            estate, _number = key
            homes = homes_by_building[key]
            units = _("、").join(sorted({home.unit for home in homes if home.unit}, key=build_natural_sort_key))
            doors = {(home.unit, home.door) for home in homes if home.door}
            rows_by_estate[estate].append((names[key], units, len(doors), len(homes)))

        for estate, rows in rows_by_estate.items():
            self._draft.tree.append((" · ".join(filter(None, [self._community.title, estate])), rows))


def _build_building_sort_key(key: _BuildingKey) -> tuple[str, Any]:
    estate, number = key
    return estate, build_natural_sort_key(number)


def _get_building_key(home: ParsedHome) -> _BuildingKey:
    return home.estate, home.building_number or home.road_or_house
