"""The import step that reads the columns of a road (街路巷) and its house numbers (门牌号) into an address."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.columns import ADDRESS_FIELDS, ROAD_FIELDS
from mulin.core.parsing import normalize_input
from mulin.core.places import address
from mulin.core.places.gazetteer import load_gazetteer

_BARE_NUMBER = re.compile(r"\d+[A-Za-z]?(?:-\d{1,2})?")  # 18, 18A or 18-1, but not the flat 3-201
_BEGINS_WITH_HOUSE_NUMBER = re.compile(r"[甲乙丙丁]?[\d一二三四五六七八九十百A-Za-z-]+(?:号(?!楼)|[弄之])")
_TRAILING_HOUSE_NUMBER = re.compile(r"[\d-]+号$")


def _add_word(cell: str, word: str) -> str:
    return cell + word if _BARE_NUMBER.fullmatch(cell) else cell


def merge_road_cells(row_cells: Mapping[str, str]) -> dict[str, str]:
    """Return those of the cells compound, building, unit and door that change when road and room are read into them.

    >>> merge_road_cells({"road": "人民路", "door": "18"})
    {'door': '人民路18号'}
    >>> merge_road_cells({"road": "人民路", "door": "18", "building": "3", "room": "201"})
    {'compound': '人民路18号', 'building': '3幢', 'door': '201'}
    """
    cells = defaultdict(str, {code: normalize_input(text) for code, text in row_cells.items()})
    road = cells["road"]
    number = _add_word(cells["door"], "号")
    is_on_road = bool(_BEGINS_WITH_HOUSE_NUMBER.match(number))
    room_address = address.parse_address(cells["room"])

    if cells["building"] or (cells["compound"] and room_address and room_address.door):
        # Beside a column of rooms, the door's cell numbers the whole estate on its road, even where a room is missing.
        numbers_estate = bool(cells["room"]) or bool("room" in row_cells and road and not _is_group(cells["building"]))
        door = cells["room"] if numbers_estate else cells["door"]
        if cells["compound"] or not road or _is_group(cells["building"]):
            return {"door": door}
        estate = road + number if numbers_estate and is_on_road else road
        return {"compound": estate, "building": _add_word(cells["building"], "幢"), "door": door}

    # Any other text in the door's cell is an address of its own, which may repeat the road.
    house = road + number if road and is_on_road else cells["door"]
    if not cells["room"]:
        return {"door": house}
    return {"unit": "", "door": f"{house} {_add_word(cells['unit'], '单元')}{cells['room'].removesuffix('号')}".strip()}


def _is_group(building: str) -> bool:
    return not address.has_numbered_entrances(building)


def _list_buildings_known_without_road(draft: ImportDraft) -> set[str]:
    """Return the building cells that need no road: they are registered without one, and the list gives only one."""
    roads_by_building = defaultdict(set)
    for line in draft.sheet.lines:
        number = draft.get_row_text(line, "door") if "room" in draft.mapped else ""
        if not draft.get_row_text(line, "compound"):
            roads_by_building[draft.get_row_text(line, "building")].add((draft.get_row_text(line, "road"), number))

    gazetteer = load_gazetteer(draft.community.path if draft.community else "")
    known_buildings = set()
    for building, roads in roads_by_building.items():
        areas = [match.building.area_name for match in gazetteer.match_address(building)]
        is_on_road = any(address.is_road_name(_TRAILING_HOUSE_NUMBER.sub("", area)) for area in areas)
        if areas and len(roads) == 1 and not is_on_road:
            known_buildings.add(building)
    return known_buildings


def read_road_columns(draft: ImportDraft) -> None:
    """Put each row's road and room into its address, so that the 18号 of two roads are two doors."""
    names_roads = any(draft.get_row_text(line, "road") for line in draft.sheet.lines)
    if not names_roads and "room" not in draft.mapped:
        return

    known_buildings = _list_buildings_known_without_road(draft)
    codes = [code for code in (*ADDRESS_FIELDS, *ROAD_FIELDS) if code in draft.mapped]
    for line in draft.all_lines:
        cells = {code: draft.get_row_text(line, code) for code in codes}
        names_place = any(cells.get(code) for code in ("road", "compound", "building"))
        if names_roads and not names_place and _BARE_NUMBER.fullmatch(cells.get("door", "").removesuffix("号")):
            draft.reject_row(line.number, "door", _("只有门牌号，请填写街路巷。"))
            continue

        merged_cells = merge_road_cells(cells)
        if cells.get("building") in known_buildings:
            merged_cells.pop("compound", None)
        for code, text in merged_cells.items():
            draft.set_text(line.number, code, text)
