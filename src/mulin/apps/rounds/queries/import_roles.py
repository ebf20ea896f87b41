"""Proposing a role for each column of a file: it says whom a row is about, is kept with some type, or stays out."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, DATE, MONEY, PERSON, YES_NO
from mulin.apps.rounds.rules.imported_cells import clean_cell_text, is_true_of_most, propose_type, sample_texts
from mulin.apps.rounds.rules.questions import RoundQuestion, explain_refused_subject, explain_refused_wording
from mulin.apps.rounds.rules.typed_texts import mask_secret_numbers
from mulin.core.imports.roll.columns import PERSON_FIELDS
from mulin.core.people.matching.resolver import Scope
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Kind
from mulin.core.places.normalization import build_name_key
from mulin.core.questions import NUMBER, ONE, TEXT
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
_LONG_NUMBER = re.compile(r"[\d Xx-]{15,}")
_VARYING_PART = re.compile(r"[\d一二三四五六七八九十]|（.*）")
_ADDRESSES_TRIED = 5


@dataclass
class FileColumn:
    """A column of a file. One with a `refusal` cannot be kept, though identity numbers can serve matching."""

    index: int
    heading: str
    cells: Sequence[SheetCell]
    samples: Sequence[str]
    proposed_type: str
    role: str
    refusal: str = ""
    proposed_role: str = ""
    is_sure: bool = False


def _explain_refusal(column: FileColumn) -> str:
    if is_true_of_most(column.samples, lambda text: _LONG_NUMBER.fullmatch(text) and mask_secret_numbers(text) != text):
        return _("证件号码和银行账号必须加密保存。")

    # 是否带身份证 holds no number, but a few repeated account numbers are no options.
    has_digits = any(character.isdecimal() for text in column.samples for character in text)
    kind = ONE if column.proposed_type in CHOICE_TYPES and not has_digits else TEXT
    return explain_refused_subject(RoundQuestion("", kind, column.heading), of_residents=False)


def _build_column(sheet: Sheet, index: int) -> FileColumn:
    heading = clean_cell_text(sheet.head[index])
    cells = [line.cells[index] for line in sheet.lines]
    kind = propose_type(heading, cells)
    column = FileColumn(index, heading, cells, sample_texts(cells), proposed_type=kind, role=kind)

    column.refusal = _explain_refusal(column)
    if column.refusal or HIDDEN_SUFFIX in heading or normalize_heading(heading) == "序号":
        column.role = SKIP
        column.is_sure = not column.refusal and HIDDEN_SUFFIX not in heading
    return column


def _type_empty_columns(columns: Sequence[FileColumn]) -> None:
    """Give a column that is still empty the type of its filled sibling: 12月 that of 11月."""
    types_by_stem: dict[str, str] = {}
    for column in columns:
        stem = _VARYING_PART.sub("", column.heading)
        if column.role in {NUMBER, MONEY, DATE, YES_NO}:
            types_by_stem[stem] = column.role
        elif column.role == TEXT and not column.samples:
            column.role = types_by_stem.get(stem, TEXT)


def _assign_identifying_roles(sheet: Sheet, columns: Sequence[FileColumn]) -> None:
    readings = proposals.propose_columns(PERSON_FIELDS, sheet)
    columns_by_code = {readings[column.index].code: column for column in columns if column.index in readings}
    for role in (*IDENTIFYING_ROLES, PHONE):
        column = columns_by_code.get(role)
        if column and (role == IDENTITY or not column.refusal):
            column.role = role
            column.is_sure = readings[column.index].is_sure

    # The other parts of an address are needed only where the door's cells lack them.
    door = columns_by_code.get(DOOR)
    lacks_building = door is None or is_true_of_most(door.samples, _BARE_NUMBER.fullmatch)
    lacks_estate = door is not None and is_true_of_most(door.samples, lambda text: text[0].isdecimal())
    for code, is_needed in {"compound": lacks_estate, "building": lacks_building, "unit": lacks_building}.items():
        if is_needed and code in columns_by_code and not columns_by_code[code].refusal:
            columns_by_code[code].role = DOOR


def _has_role(columns: Sequence[FileColumn], role: str) -> bool:
    return any(column.role == role for column in columns)


def _find_name_columns(columns: Sequence[FileColumn], scope: Scope, staff_names: Collection[str]) -> None:
    """Give the role PERSON to columns of residents or staff; the first of residents names the rows, if none does."""
    word_columns = [column for column in columns if column.role in {TEXT, ONE, NAME}]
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
        if column.role in {TEXT, ONE} and is_true_of_most(column.samples[:_ADDRESSES_TRIED], is_door):
            column.role = DOOR
            return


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
