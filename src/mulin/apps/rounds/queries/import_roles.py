"""Proposing a role for each column of a file: it says whom a row is about, is kept with some type, or stays out."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from mulin.apps.rounds.rules.cell_extras import NOTE, are_stripes, round_as_shown
from mulin.apps.rounds.rules.column_types import DATE, MONEY, PERSON, YES_NO
from mulin.apps.rounds.rules.columns import explain_refused_wording
from mulin.apps.rounds.rules.imported_cells import clean_cell_text, is_true_of_most, propose_type, sample_texts
from mulin.apps.rounds.rules.imported_formulas import list_input_offsets
from mulin.apps.rounds.rules.secret_numbers import has_secret_number, names_secret_number
from mulin.core.imports.roll.columns import PERSON_FIELDS
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key
from mulin.core.questions import NUMBER, TEXT
from mulin.core.spreadsheet import Sheet, SheetCell, proposals
from mulin.core.spreadsheet.column_owners import HIDDEN_SUFFIX, heading_may_mean_other_person
from mulin.core.spreadsheet.vocabulary import normalize_heading

# The roles besides the types. The last four are codes of `PERSON_FIELDS`.
SKIP = "skip"
NAME = "name"
DOOR = "door"
IDENTITY = "id_card"
PHONE = "phone"
FACT = "fact:"  # with a fact's key, the role of a column that shows the roll's values
IDENTIFYING_ROLES = (NAME, DOOR, IDENTITY)
_BARE_NUMBER = re.compile(r"\d+\D?")
_BUILDING = re.compile(r"\D{0,12}?\d{1,3}(?:幢|栋|号楼)")
_DOOR_NUMBER = re.compile(r"(?:\d{1,2}(?:-|单元))?\d{3,4}室?")
_VARYING_PART = re.compile(r"[\d一二三四五六七八九十]|（.*）")
_ADDRESSES_TRIED = 5


@dataclass
class FileColumn:
    """A column of a file. One with a `refusal` cannot be kept; one that `is_secret` is encrypted if it stays text."""

    index: int
    heading: str
    cells: Sequence[SheetCell]
    samples: Sequence[str]
    role: str
    refusal: str = ""
    proposed_role: str = ""
    is_sure: bool = False
    is_secret: bool = False

    @property
    def made_of(self) -> str:
        """The extras, such as the fills, that the column spells out; "" for one that the file has."""
        return self.cells[0].extras.made_of if self.cells else ""


def _holds_secret_numbers(column: FileColumn) -> bool:
    if is_true_of_most(column.samples, has_secret_number):
        return True

    # Under 身份证, a column may only tick who has brought hers.
    has_digits = any(character.isdecimal() for text in column.samples for character in text)
    return names_secret_number(column.heading) and (has_digits or not column.samples)


def _build_column(sheet: Sheet, index: int) -> FileColumn:
    heading = clean_cell_text(sheet.head[index])
    cells = [round_as_shown(line.cells[index]) for line in sheet.lines]
    kind = propose_type(heading, cells)
    column = FileColumn(index, heading, cells, sample_texts(cells), role=kind)

    if _holds_secret_numbers(column):
        column.is_secret = True
        column.role = TEXT
    if HIDDEN_SUFFIX in heading or normalize_heading(heading) in {"序号", "行号"}:
        column.role = SKIP
        column.is_sure = HIDDEN_SUFFIX not in heading
    elif column.made_of not in {"", NOTE} and are_stripes(cells):
        column.role = SKIP
    return column


def _type_empty_columns(columns: Sequence[FileColumn]) -> None:
    """Give a column that is still empty the type of its sibling, 12月 that of 11月, or of a formula that reads it."""
    types_by_index = {
        column.index + offset: column.role
        for column in columns
        if column.role in {NUMBER, MONEY}
        for offset in list_input_offsets(column.cells)
    }
    types_by_stem: dict[str, str] = {}
    for column in columns:
        stem = _VARYING_PART.sub("", column.heading)
        if column.role in {NUMBER, MONEY, DATE, YES_NO}:
            types_by_stem[stem] = column.role
        elif column.role == TEXT and not column.samples and not column.is_secret:
            column.role = types_by_stem.get(stem) or types_by_index.get(column.index, TEXT)


def _assign_identifying_roles(sheet: Sheet, columns: Sequence[FileColumn]) -> None:
    readings = proposals.propose_columns(PERSON_FIELDS, sheet)
    columns_by_code = {readings[column.index].code: column for column in columns if column.index in readings}
    for role in (*IDENTIFYING_ROLES, PHONE):
        column = columns_by_code.get(role)
        if column and (role == IDENTITY or not column.is_secret):
            column.role = role
            column.is_sure = readings[column.index].is_sure

    # The other parts of an address are needed only where the door's cells lack them.
    door = columns_by_code.get(DOOR)
    lacks_building = door is None or is_true_of_most(door.samples, _BARE_NUMBER.fullmatch)
    lacks_estate = door is not None and is_true_of_most(door.samples, lambda text: text[0].isdecimal())
    for code, is_needed in {"compound": lacks_estate, "building": lacks_building, "unit": lacks_building}.items():
        if is_needed and code in columns_by_code and not columns_by_code[code].is_secret:
            columns_by_code[code].role = DOOR


def _has_role(columns: Sequence[FileColumn], role: str) -> bool:
    return any(column.role == role for column in columns)


def _find_name_columns(columns: Sequence[FileColumn], scope: Scope, staff_names: Collection[str]) -> None:
    """Give the role PERSON to columns of residents or staff; the first of residents names the rows, if none does."""
    word_columns = [column for column in columns if column.role in {TEXT, NAME} and not column.made_of]
    keys = {text: build_name_key(text) for column in word_columns for text in column.samples}
    residents = scope.select_people().filter(name_key__in=set(keys.values()))
    resident_keys = set(residents.values_list("name_key", flat=True))

    for column in word_columns:
        if is_true_of_most(column.samples, lambda text: text in staff_names):
            column.role = PERSON
        elif column.role != NAME and is_true_of_most(column.samples, lambda text: keys[text] in resident_keys):
            is_other_person = _has_role(columns, NAME) or heading_may_mean_other_person(column.heading)
            column.role = PERSON if is_other_person else NAME


def _find_door_column(columns: Sequence[FileColumn], within: str) -> None:
    gazetteer = load_gazetteer(within)

    def is_door(text: str) -> bool:
        return not text.isdecimal() and any(place.kind == Kind.DOOR for place in gazetteer.find_places(text))

    for column in columns:
        if column.role == TEXT and is_true_of_most(column.samples[:_ADDRESSES_TRIED], is_door):
            column.role = DOOR
            return


def find_titled_building(sheet: Sheet, door_column: FileColumn, within: str) -> str:
    """Return the one building that a sheet's title or name gives, if most doors such as 1-101 are found in it."""
    gazetteer = load_gazetteer(within)
    buildings = set()
    for text in _BUILDING.findall(f"{sheet.title} {sheet.name}"):
        endings = (text[start:] for start in range(len(text)) if not text[start - 1 : start].isdecimal())
        buildings.add(next(filter(None, map(gazetteer.find_place, endings)), None))

    building = buildings.pop() if len(buildings) == 1 else None
    if building is None or building.kind != Kind.BUILDING:
        return ""

    def is_its_door(text: str) -> bool:
        door = gazetteer.find_place(building.title + text) if _DOOR_NUMBER.fullmatch(text) else None
        return door is not None and door.kind == Kind.DOOR

    return building.title if is_true_of_most(door_column.samples[:_ADDRESSES_TRIED], is_its_door) else ""


def prefix_building(building: str, door: str) -> str:
    """Return a door that is only numbered as one of a building."""
    return building + door if _DOOR_NUMBER.fullmatch(door) else door


def refuse_forbidden_columns(columns: Sequence[FileColumn]) -> None:
    """Leave out the columns that a table of residents may not have."""
    for column in columns:
        if reason := explain_refused_wording(column.heading):
            column.refusal = reason
            column.role = SKIP
            column.is_sure = False


def propose_columns(sheet: Sheet, scope: Scope, staff_names: Collection[str]) -> list[FileColumn]:
    """Return a sheet's columns, each with the role that its heading or its values suggest."""
    columns = [_build_column(sheet, index) for index, heading in enumerate(sheet.head) if heading]
    _type_empty_columns(columns)
    _assign_identifying_roles(sheet, columns)

    _find_name_columns(columns, scope, staff_names)
    if not _has_role(columns, DOOR):
        _find_door_column(columns, scope.within)
    return columns
