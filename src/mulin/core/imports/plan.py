"""The plan of an import: every problem by line, the first changes, and the counts of rows to write.

An importer takes part like this:

- Its `check` passes each row to a callback. For every value that will change, the callback calls
  `ImportRow.note_change` with human-readable texts. The preview shows the first twenty changes.
- The results of `ImportRow.parse_field` are kept in `row.values`; the preview shows them beside the cells
  (`value_descriptions.py`).
- Its `write(journal)` tells the journal (`imports/journal.py`) which database rows it is about to change
  and which it has created, so that the import can be undone.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportQuestion
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.refusals import Refusal, require_max_length
from mulin.core.spreadsheet import REPLACEMENT_CHARACTER, Sheet, SheetRow
from mulin.core.spreadsheet.fields import Mapped
from mulin.core.spreadsheet.import_field import ImportField

FIRST_CHANGES = FIRST_ROWS = 20
_WHOLE_ROW = ""  # in place of a field's code


@dataclass(frozen=True)
class RowProblem:
    """An error in an import file: its line, its column's name and a message."""

    line: int
    column: str
    what: str


@dataclass(frozen=True)
class ValueChange:
    """A value that an import will change: the file's line, the subject, the field's name, old and new."""

    line: int
    who: str
    what: str
    old: str
    new: str


class Wrong(Exception):  # noqa: N818 - named by what it is
    """An error that rejects an import row; `field` is the code of the field at fault."""

    def __init__(self, field_code: str, problem: str) -> None:
        super().__init__(problem)
        self.field = field_code


class ImportRow:
    """One import row during validation: its texts and parsed values by field, its errors and its changes."""

    def __init__(self, texts: dict[str, str], line: int = 0) -> None:
        self.texts = texts
        self.line = line
        self.values: dict[str, Any] = {}
        self.faults: dict[str, str] = {}
        self.changes: list[ValueChange] = []

    def text(self, code: str) -> str:
        """Return the text of a field's cell, or "" if the list has no such column."""
        return self.texts.get(code, "")

    def note_change(self, subject: str, label: object, old: object, new: object) -> None:
        """Note for the preview that a value will change; equal values are ignored."""
        if old != new:
            old_text = "" if old is None else str(old)
            new_text = "" if new is None else str(new)
            self.changes.append(ValueChange(self.line, subject, str(label), old_text, new_text))

    def parse_field[T](self, code: str, otherwise: T, clean: Callable[..., T], *values: object) -> T:
        """Parse a field with the given function; if that refuses, record the row's error and return the fallback."""
        if code in self.faults:
            return otherwise

        try:
            value = clean(*values)
        except Wrong as error:
            self.faults.setdefault(error.field, str(error))
        except Refusal as refusal:
            self.faults[code] = str(refusal)
        else:
            if value is not None:
                self.values[code] = value
            return value

        return otherwise

    def parse_optional[T](self, code: str, otherwise: T, parse: Callable[..., T], *more: object) -> T:
        """Parse a field's text with a function that also gets `more`; an empty or refused cell gives the fallback."""
        return self.parse_field(code, otherwise, parse, self.text(code), *more) if self.text(code) else otherwise

    def parse_text(self, code: str, longest: int) -> str:
        """Return a field's text on one line; one that is too long is an error."""
        return self.parse_field(code, "", require_max_length, collapse_whitespace(self.text(code)), longest)

    def parse_word[T](self, code: str, meanings: Mapping[str, T], advice: object) -> T | None:
        """Return what a field's word means, by its name key; any other word is an error with this advice."""
        key = build_name_key(self.text(code))
        if key in meanings:
            self.values[code] = meanings[key]
        elif self.text(code):
            self.faults.setdefault(code, str(advice))
        return meanings.get(key)


@dataclass
class ImportPlan:
    """The result of validating a whole list: its problems, and what its valid rows would do.

    `changes` are the first twenty changed values, and `change_count` is their total number. `notes` are
    messages about the list as a whole. `questions` are unanswered ones that prevented validation.
    `first_rows` are the first twenty rows as parsed; `first_lines` has, by field, the line on which each
    number or date of the valid rows first occurs, and `totals` the sum of the numbers.
    """

    rows: int = 0
    new: int = 0
    changed: int = 0
    same: int = 0
    problems: list[RowProblem] = field(default_factory=list)
    changes: list[ValueChange] = field(default_factory=list)
    change_count: int = 0
    notes: list[str] = field(default_factory=list)
    questions: list[ImportQuestion] = field(default_factory=list)
    first_rows: list[ImportRow] = field(default_factory=list)
    first_lines: dict[str, dict[Any, int]] = field(default_factory=dict)
    totals: Counter[str] = field(default_factory=Counter)

    @property
    def good(self) -> int:
        """Return the number of valid rows."""
        return self.new + self.changed + self.same

    def count_outcome(self, outcome: str) -> None:
        """Count one more row as new, changed or same."""
        setattr(self, outcome, getattr(self, outcome) + 1)

    def extend_ranges(self, row: ImportRow) -> None:
        """Add a valid row's numbers and dates to the per-field ranges."""
        for code, value in row.values.items():
            if isinstance(value, int | date):
                self.first_lines.setdefault(code, {}).setdefault(value, row.line)
            if isinstance(value, int):
                self.totals[code] += value

    def add_changes(self, changes: list[ValueChange]) -> None:
        """Count a row's changes, keeping only the first twenty of the list for the preview."""
        self.change_count += len(changes)
        room_left = max(0, FIRST_CHANGES - len(self.changes))
        self.changes += changes[:room_left]


ProgressCallback = Callable[[int, int], None]
RowHandler = Callable[[ImportRow], str]


def list_unmapped_required_fields(fields: tuple[ImportField, ...], mapped: Mapped) -> list[str]:
    """List the labels of required fields that have no column."""
    labels = []
    for import_field in fields:
        # `unless` names the field that may stand in for this one.
        has_column_or_substitute = import_field.code in mapped or import_field.unless in mapped
        if import_field.required and not has_column_or_substitute:
            labels.append(str(import_field.label))
    return labels


def _is_intact_phone_number(import_field: ImportField, row: ImportRow) -> bool:
    """Return whether a phone number stored as a number lost no leading zero: a mobile, or without area code."""
    return import_field.code == "phone" and re.fullmatch(r"1[3-9]\d{9}|[2-9]\d{6,7}", row.text("phone")) is not None


def _read_import_row(sheet: Sheet, line: SheetRow, mapped_fields: list[ImportField], mapped: Mapped) -> ImportRow:
    """Return a line as a row, with the faults that its cells show and those that the import's steps have found."""
    cells = {
        import_field.code: import_field.normalize_cell(line.cells[mapped[import_field.code]])
        for import_field in mapped_fields
    }
    row = ImportRow({code: cell.text for code, cell in cells.items()}, line.number)
    row.texts.update(sheet.texts.get(line.number, ()))  # what the import's steps have set

    for import_field in mapped_fields:
        code = import_field.code
        cell = cells[code]
        if cell.fault:
            row.faults[code] = cell.fault
        elif import_field.identifier and cell.number and not _is_intact_phone_number(import_field, row):
            row.faults[code] = _("该单元格为数字格式，开头的 0 会丢失。请将该列设为“文本”格式，重新填写后上传。")
        elif REPLACEMENT_CHARACTER in row.text(code):
            row.faults[code] = _("部分文字为乱码，请对照原件补全。")
        elif import_field.required and not row.texts[code] and not row.text(import_field.unless):
            row.faults[code] = _("不能为空。")

    row.faults.update(sheet.faults.get(line.number, ()))
    return row


def read_import_rows(sheet: Sheet, fields: tuple[ImportField, ...], mapped: Mapped) -> Iterator[ImportRow]:
    """Yield a sheet's rows as a validator gets them, so that an importer can look up what they name all at once."""
    mapped_fields = [import_field for import_field in fields if import_field.code in mapped]
    for line in sheet.lines:
        yield _read_import_row(sheet, line, mapped_fields, mapped)


def validate_import_rows(
    sheet: Sheet, fields: tuple[ImportField, ...], mapped: Mapped, take: RowHandler, progress: ProgressCallback | None
) -> ImportPlan:
    """Call the validator `take` on each row of the sheet and return the resulting plan.

    `take` returns the row's outcome ("new", "changed" or "same"). It rejects a row by raising `Wrong` or `Refusal`,
    or by leaving errors in `row.faults`.
    """
    plan = ImportPlan()
    labels = {import_field.code: str(import_field.label) for import_field in fields}
    field_order = [_WHOLE_ROW, *labels]

    for row in read_import_rows(sheet, fields, mapped):
        plan.rows += 1
        # This calls `take(row)`. It goes through `parse_field` so that a `Refusal` is recorded as a fault of the whole
        # row; the outcome of such a row is `no_outcome`.
        no_outcome = ""
        outcome = row.parse_field(_WHOLE_ROW, no_outcome, take, row)
        if row.faults:
            faulty_codes = sorted(row.faults, key=field_order.index)
            # Messages may quote a cell, so identity numbers in them are masked.
            plan.problems += [
                RowProblem(row.line, labels.get(code, ""), mask_identity_numbers_in_text(row.faults[code]))
                for code in faulty_codes
            ]
        else:
            plan.count_outcome(outcome)
            plan.add_changes(row.changes)
            plan.extend_ranges(row)

        if plan.rows <= FIRST_ROWS:
            plan.first_rows.append(row)
        if progress:
            progress(plan.rows, len(sheet.lines))

    return plan
