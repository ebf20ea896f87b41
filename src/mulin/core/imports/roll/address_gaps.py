"""The import step that asks about addresses with a part missing, and about lists without doors."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress

from django.utils.translation import gettext as _

from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.questions import NONE, ImportDraft, ImportQuestion, format_line_numbers
from mulin.core.imports.roll.columns import ADDRESS_FIELDS
from mulin.core.imports.roll.fact_columns import get_viewer_for_resident_lookups, read_address_texts
from mulin.core.imports.roll.guest_rows import GUEST
from mulin.core.imports.roll.person_columns import join_address_cells
from mulin.core.imports.steps.dropped_values import ask_to_return_rows
from mulin.core.imports.steps.states import BACK
from mulin.core.people.models import Person
from mulin.core.places import address
from mulin.core.places.normalization import build_name_key
from mulin.core.spreadsheet import SheetRow

ABOVE = "above"
_BUILDING_ALONE = re.compile("(?:[幢栋座]|号楼|单元)$")  # an address that ends before the room


def _has_values(draft: ImportDraft, code: str) -> bool:
    return any(draft.get_row_text(line, code) for line in draft.sheet.lines)


def _list_newcomers(draft: ImportDraft, lines: Sequence[SheetRow]) -> list[int]:
    """Return the numbers of those rows whose name is not in the roll."""
    if not lines:
        return []

    path = draft.community.path if draft.community else ""
    scope = get_viewer_for_resident_lookups(draft.by).build_scope_filter("people.read")
    residents = Person.objects.filter(scope, place_path__startswith=path)
    names = set(residents.values_list("name_key", flat=True).iterator())
    return [line.number for line in lines if build_name_key(draft.get_row_text(line, "name")) not in names]


def ask_about_list_without_doors(draft: ImportDraft) -> None:
    """Ask whether new residents come in although no column gives their doors."""
    if "name" not in draft.mapped or _has_values(draft, "door") or not _list_newcomers(draft, draft.sheet.lines):
        return

    if _has_values(draft, "building"):
        no_door_label = _("没有门牌，新增居民只登记到楼栋")
    else:
        no_door_label = _("不导入门牌，新增居民只登记到社区（村）")

    choices = ((NONE, no_door_label), (BACK, _("退回这些行，修改后再导入")))
    question = ImportQuestion("door:none", _("该名单没有门牌，无法分户。是否继续导入？"), choices, default=NONE)
    if draft.ask_question(question) == BACK:
        for line in draft.sheet.lines:
            draft.reject_row(line.number, "door", _("请填写门牌。"))


def ask_about_rows_without_door(draft: ImportDraft) -> None:
    """Ask about the rows that name no door, in a list whose other rows do."""
    resident_lines = [line for line in draft.sheet.lines if not draft.get_row_text(line, GUEST)]
    line_numbers = [line.number for line in resident_lines if not draft.get_row_text(line, "door")]
    if len(line_numbers) == len(resident_lines):
        return

    choices = {NONE: _("继续导入，新增居民不登记门牌")}
    if not draft.sheet.partial:  # rows that were sent back no longer stand below their neighbours
        choices[ABOVE] = _("与上一行为同一户，沿用其门牌")
    text = _("%(lines)s未填写门牌，如何处理？") % {"lines": format_line_numbers(line_numbers)}
    reasons = dict.fromkeys(line_numbers, _("请填写门牌。"))
    answer = ask_to_return_rows(draft, "door:empty", text, choices, reasons, code="door")
    if answer == ABOVE:
        _copy_addresses_from_above(draft, line_numbers)
    elif answer == NONE:
        draft.note_lines(line_numbers, _("%(lines)s未填写门牌，新增居民将没有门牌。"))


def _copy_addresses_from_above(draft: ImportDraft, numbers: Sequence[int]) -> None:
    """Give each row without a door the address above it; reject it if there is none or its own cells differ."""
    numbers_without_door = set(numbers)
    address_above: dict[str, str] = {}
    # Unlike `sheet.lines`, `all_lines` includes the rows that earlier steps left out; one may hold the address above.
    for line in draft.all_lines:
        own_address = {code: draft.get_row_text(line, code) for code in ADDRESS_FIELDS}
        if line.number not in numbers_without_door:
            address_above = own_address
            continue

        is_same_house = all(text == address_above.get(code) for code, text in own_address.items() if text)
        if address_above.get("door") and is_same_house:
            for code, text in address_above.items():
                draft.set_text(line.number, code, text)
        else:
            draft.reject_row(line.number, "door", _("请填写门牌。"))
            address_above = {}  # so the doorless rows below are rejected too


def ask_about_short_addresses(draft: ImportDraft) -> None:
    """Ask about newcomers whose address ends at the building, or lacks the entrance that others in it have."""
    rows_without_room = [line for line in draft.sheet.lines if _BUILDING_ALONE.search(draft.get_row_text(line, "door"))]
    text = _("%(lines)s的住址缺少房号，如何处理？")
    _ask_about_missing_part(draft, rows_without_room, "door:room", text, _("请填写门牌。"))

    text = _("%(lines)s的住址未填写单元，但同一幢的其他住址填写了单元。这些行如何处理？")
    _ask_about_missing_part(draft, _list_rows_without_entrance(draft), "door:entrance", text, _("请填写单元。"))


def _list_rows_without_entrance(draft: ImportDraft) -> list[SheetRow]:
    """Return the rows with a door and no entrance, in a building for which other rows name one."""
    rows_by_cells: dict[tuple[str, ...], list[SheetRow]] = defaultdict(list)
    for line in draft.sheet.lines:
        rows_by_cells[read_address_texts(draft, line)].append(line)

    buildings_with_entrances = set()
    entranceless_rows_by_building: dict[tuple[str, ...], list[SheetRow]] = defaultdict(list)
    for cells, lines in rows_by_cells.items():
        row = ImportRow(dict(zip(ADDRESS_FIELDS, cells, strict=True)))
        parsed_address = None
        with suppress(Wrong):  # reported when the row is checked
            parsed_address = address.parse_address(join_address_cells(row))
        if parsed_address is None or not parsed_address.door:
            continue

        building = (row.text("community"), parsed_address.compound, parsed_address.building)
        if parsed_address.unit:
            buildings_with_entrances.add(building)
        else:
            entranceless_rows_by_building[building] += lines
    return [line for building in buildings_with_entrances for line in entranceless_rows_by_building[building]]


def _ask_about_missing_part(draft: ImportDraft, lines: Sequence[SheetRow], key: str, text: str, advice: str) -> None:
    numbers = sorted(_list_newcomers(draft, lines))
    text %= {"lines": format_line_numbers(numbers)}
    ask_to_return_rows(draft, key, text, {NONE: _("按现有住址导入")}, dict.fromkeys(numbers, advice), code="door")
