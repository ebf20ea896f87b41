"""The data types and errors that result from reading a spreadsheet."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from mulin.core.spreadsheet.shape import FileOutline


class BadTable(ValueError):  # noqa: N818 - named by what it is
    """An error raised when a file cannot be read as a table."""


class NoHeadings(BadTable):
    """An error raised when a list starts straight with its data."""


class TooManyRows(BadTable):
    """An error raised when a list is longer than the caller allows."""


class WhichSheet(BadTable):
    """An error raised when several sheets hold a list, so the user must choose one of `names`."""

    def __init__(self, message: str, names: tuple[str, ...]) -> None:
        super().__init__(message)
        self.names = names


class CellExtras(NamedTuple):
    """What a workbook says of a cell beside its value.

    `formula` lacks its equals sign; `row` and `column`, counted from 1, are where it stood. `fill` and `ink` name the
    colours of the background and the font. `decimals` are those that are shown. A cell that an import has made of other
    cells' extras says of which in `made_of`.
    """

    formula: str = ""
    row: int = 0
    column: int = 0
    fill: str = ""
    ink: str = ""
    note: str = ""
    decimals: int | None = None
    made_of: str = ""


NO_EXTRAS = CellExtras()


class SheetCell(NamedTuple):
    """A cell's text, with what the program that wrote the file did to it.

    `number`: stored as a number that may have lost leading zeros. `fault`: a message if the text cannot be
    what was meant (an error value, a rounded number, an uncomputed formula). `date`: stored as a date.
    `typed`: the original input, if it was turned into a date and the format proves it (3-12 became 3月12日).
    `format`: the number format, if it shows a unit or shifts the decimal point.
    `group`: the first line of the merged cell that this cell belongs to.
    """

    text: str
    number: bool = False
    fault: str = ""
    date: bool = False
    typed: str = ""
    format: str = ""
    group: int = 0
    month_only: bool = False  # a date that is shown without its day, as a typed 2021年3月 is
    extras: CellExtras = NO_EXTRAS  # only if the reader was asked for them

    @property
    def rough_date_text(self) -> str:
        """Return the text without the day that a spreadsheet adds to a month."""
        return self.text.removesuffix("-01") if self.month_only else self.text


class SheetRow(NamedTuple):
    """A row of a sheet, with its line number in the file."""

    number: int
    cells: tuple[SheetCell, ...]

    def replace_cell(self, column: int, cell: SheetCell) -> SheetRow:
        """Return the row with another cell in one column."""
        return SheetRow(self.number, (*self.cells[:column], cell, *self.cells[column + 1 :]))


@dataclass(frozen=True)
class Sheet:
    """A spreadsheet's column headings and data rows, with notes on what was skipped or chosen in reading.

    `has_section_titles`: section titles such as 第三组 stood between the rows. `totals`: the total rows set aside.
    `partial`: these are only some rows of a list. `title`: the text above the lowest heading row.
    `name`: the sheet's name in its workbook. `notes`: notes and section titles below the headings.
    `embedded_choices`: the choices embedded in a file of rejected rows.
    `overflow`: the rows of a CSV file with more cells than headings. Their cell under `overflow_head` holds
    the whole rest of the row; this maps each line to that cell's content without the rest.
    `written_head`: the headings before equal ones were told apart. `groups`: the merged heading above a column's own.
    `sections`: the titles between the rows, by line. `heading_line`: the first line of the headings.
    `outline`: every row of the file with what it was taken for. `file_name`: that of an upload.

    `answers` is None until the import's questions have been asked (`imports/questions.py`). `texts` and
    `faults` follow from the answers, by line and field.
    """

    head: tuple[str, ...]
    lines: tuple[SheetRow, ...]
    told: tuple[str, ...] = ()
    has_section_titles: bool = False
    totals: tuple[SheetRow, ...] = ()
    partial: bool = False
    title: str = ""
    name: str = ""
    notes: tuple[str, ...] = ()
    embedded_choices: Mapping[str, str] = field(default_factory=dict)
    overflow: Mapping[int, SheetCell] = field(default_factory=dict)
    overflow_head: str = ""
    answers: Mapping[str, str] | None = None
    texts: Mapping[int, Mapping[str, str]] = field(default_factory=dict)
    faults: Mapping[int, Mapping[str, str]] = field(default_factory=dict)
    written_head: tuple[str, ...] = field(default=(), compare=False)
    groups: Mapping[int, str] = field(default_factory=dict, compare=False)
    sections: Mapping[int, str] = field(default_factory=dict, compare=False)
    heading_line: int = field(default=0, compare=False)
    outline: FileOutline = field(default_factory=FileOutline, compare=False)
    file_name: str = field(default="", compare=False)

    def slice_rows(self, start: int, end: int) -> Sheet:
        """Return a range of the sheet's rows as a sheet of its own."""
        is_partial = self.partial or start != 0 or end < len(self.lines)
        return replace(self, lines=self.lines[start:end], partial=is_partial)

    def replace_cells(self, column: int, cells: Mapping[int, SheetCell]) -> Sheet:
        """Return the sheet with other cells in one column, which are given by line number."""
        lines = (line.replace_cell(column, cells[line.number]) if line.number in cells else line for line in self.lines)
        return replace(self, lines=tuple(lines))

    def split_overflow_cells(self) -> Sheet:
        """Return the sheet with each joined cell replaced by the original; the surplus is in the cells after it."""
        if self.overflow_head not in self.head:
            return self
        return self.replace_cells(self.head.index(self.overflow_head), self.overflow)
