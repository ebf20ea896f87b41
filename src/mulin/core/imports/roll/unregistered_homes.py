"""Finding the addresses in a residents' list whose building is not registered."""

from __future__ import annotations

import re
from collections import defaultdict
from functools import cache
from typing import NamedTuple

from mulin.core.gate import SYSTEM
from mulin.core.imports.address_parser import GROUP, ParsedHome, parse_home_address
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.columns import ADDRESS_FIELDS
from mulin.core.imports.roll.fact_columns import read_address_texts
from mulin.core.imports.roll.person_columns import join_address_cells
from mulin.core.imports.steps.past_addresses import PAST_HOME
from mulin.core.places import address
from mulin.core.places.actions import LONGEST_CODE
from mulin.core.places.models import Kind, Place
from mulin.core.places.paths import get_parent_path
from mulin.core.places.queries import COMMUNITIES
from mulin.core.spreadsheet.vocabulary import normalize_heading

LONGEST_ESTATE = 40  # characters
_PHASE_OR_ZONE_SUFFIX = re.compile("(?:.期|[^小]区)$")  # 二期, 东区
HomesByLine = dict[int, ParsedHome]


class _UnregisteredHome(NamedTuple):
    community: Place
    home: ParsedHome


def _may_create_places(draft: ImportDraft, community: Place) -> bool:
    """Return whether whoever imports the list may add estates and buildings to a community."""
    return draft.by.ref == SYSTEM.ref or draft.by.can("people.edit", community.path)


def collect_unregistered_homes(draft: ImportDraft, place_index: PlaceIndex) -> dict[Place, HomesByLine]:
    """Return, by community, the homes whose building the import would have to create."""

    @cache  # the members of a household share their address
    def parse_address_cells(cells: tuple[str, ...]) -> _UnregisteredHome | None:
        try:
            row = ImportRow(dict(zip(ADDRESS_FIELDS, cells, strict=True)))
            return _parse_unregistered_address(draft, place_index, row)
        except Wrong:  # reported when the row is checked
            return None

    homes_by_community: dict[Place, HomesByLine] = defaultdict(dict)
    for line in draft.sheet.lines:
        if draft.get_row_text(line, PAST_HOME):
            continue

        cells = read_address_texts(draft, line)
        if unregistered := parse_address_cells(cells):
            homes_by_community[unregistered.community][line.number] = unregistered.home

    return homes_by_community


def _parse_unregistered_address(
    draft: ImportDraft, place_index: PlaceIndex, row: ImportRow
) -> _UnregisteredHome | None:
    """Return a row's community and home, or None if its building is registered or cannot be planned."""
    community = place_index.get_row_community(row.text("community"), draft.community)
    if community.kind not in COMMUNITIES or not _may_create_places(draft, community):
        return None

    _add_word_to_bare_building_number(draft, row)
    text = join_address_cells(row)
    registered_matches = place_index.find_buildings(community, text)
    is_registered = len(registered_matches) == 1 and _is_certain_building_match(
        place_index, registered_matches[0], text
    )
    if is_registered:
        return None

    street = place_index.by_path[get_parent_path(community.path)]
    home = parse_home_address(text, enclosing_names=[street.name, community.name])
    if home is None or _is_too_long(home) or _lacks_building(draft, community, home):
        return None

    # If 3幢201 matches a 3幢 in several estates, nothing is planned, and validation asks for the estate. An address
    # that names its estate or road is planned under that name.
    is_ambiguous = len(registered_matches) > 1 and not (home.estate or home.road_or_house)
    if is_ambiguous:
        return None
    return _UnregisteredHome(community, home)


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
    parent = place_index.by_path[get_parent_path(building.path)]
    if parent.kind in COMMUNITIES:  # the building is in no estate
        return False

    phase_match = _PHASE_OR_ZONE_SUFFIX.search(parent.name_key)
    parsed_address = address.parse_address(text)
    named_estate = parsed_address.compound if parsed_address else ""
    if not phase_match or not named_estate:
        return False
    return phase_match.group() not in named_estate
