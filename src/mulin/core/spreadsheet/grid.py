"""The raw contents of a sheet, before its headings and data rows are identified."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field

from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.table import NO_EXTRAS, CellExtras, SheetCell, SheetRow
from mulin.engines.workbook import Area, references

MAX_COLUMNS = 200  # columns further to the right are not read, and the user is told so


@dataclass
class RawGrid:
    """A sheet's non-empty rows; `first_too_wide_row` is the first row with content beyond `MAX_COLUMNS`.

    Only a table in plain text has `read_rest(lines, column)`: the text of these rows from a column on, with separators.
    `extras` are by row number and column. A format that `hides_formulas` may have some, but gives only their results.
    """

    lines: list[SheetRow] = field(default_factory=list)
    merged: list[Area] = field(default_factory=list)  # rows by number, columns from 0
    hidden: set[int] = field(default_factory=set)
    hidden_columns: set[int] = field(default_factory=set)
    first_too_wide_row: int = 0
    read_rest: Callable[[Collection[int], int], dict[int, str]] | None = None
    extras: dict[tuple[int, int], CellExtras] = field(default_factory=dict)
    hides_formulas: bool = False

    def add_note(self, number: int, column: int, note: str) -> None:
        """Record the note on a cell."""
        self.extras[number, column] = self.extras.get((number, column), NO_EXTRAS)._replace(note=" ".join(note.split()))

    def hide_columns(self, first: int, count: int) -> None:
        """Record a range of hidden columns, counted from 0."""
        self.hidden_columns.update(range(max(first, 0), min(first + count, MAX_COLUMNS)))

    def add_row(self, number: int, cells: Mapping[int, SheetCell], *, hidden: bool) -> None:
        """Add a row from its cells by column, unless none within `MAX_COLUMNS` holds anything."""
        columns = [column for column, cell in cells.items() if cell is not EMPTY]
        if max(columns, default=0) >= MAX_COLUMNS:
            self.first_too_wide_row = self.first_too_wide_row or number
            columns = [column for column in columns if column < MAX_COLUMNS]

        if columns:
            self.lines.append(SheetRow(number, tuple(cells.get(column, EMPTY) for column in range(max(columns) + 1))))
            if hidden:
                self.hidden.add(number)


@dataclass(frozen=True)
class SheetSource:
    """One sheet of a file; `grid(most)` reads up to that many non-empty rows."""

    name: str
    hidden: bool
    grid: Callable[[int], RawGrid]


def format_column_letters(column: int) -> str:
    """Return a column's spreadsheet name, such as A or AA, from its zero-based index.

    >>> [format_column_letters(index) for index in (0, 25, 26, 701, 702)]
    ['A', 'Z', 'AA', 'ZZ', 'AAA']
    """
    return references.format_column_letters(column + 1)
