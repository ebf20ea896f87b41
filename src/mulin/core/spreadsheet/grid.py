"""The raw contents of a sheet, before its headings and data rows are identified."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import NamedTuple

from mulin.core.spreadsheet.table import SheetRow
from mulin.engines.workbook import references

MAX_COLUMNS = 200  # columns further to the right are not read, and the user is told so


class MergedArea(NamedTuple):
    """A range of merged cells: rows by number, columns from 0, both ends inclusive."""

    top: int
    left: int
    bottom: int
    right: int


@dataclass
class RawGrid:
    """A sheet's non-empty rows; `first_too_wide_row` is the first row with content beyond `MAX_COLUMNS`.

    Only a table in plain text has `read_rest(lines, column)`: the text of these rows from a column on, with separators.
    """

    lines: list[SheetRow] = field(default_factory=list)
    merged: list[MergedArea] = field(default_factory=list)
    hidden: set[int] = field(default_factory=set)
    hidden_columns: set[int] = field(default_factory=set)
    first_too_wide_row: int = 0
    read_rest: Callable[[Collection[int], int], dict[int, str]] | None = None

    def hide_columns(self, first: int, count: int) -> None:
        """Record a range of hidden columns, counted from 0."""
        self.hidden_columns.update(range(max(first, 0), min(first + count, MAX_COLUMNS)))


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
