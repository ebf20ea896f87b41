"""A sheet as its file holds it, before anybody knows which row is what."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import NamedTuple

from mulin.project.spreadsheet.table import Line

MOST_COLUMNS = 200  # what stands further to the right is not read, and told


class Area(NamedTuple):
    """Cells merged into one: rows by their number, columns from 0, both ends included."""

    top: int
    left: int
    bottom: int
    right: int


@dataclass
class Grid:
    """Rows with anything in them; `far` is the first row with something beyond `MOST_COLUMNS`.

    Only a table in plain text has `read_rest(lines, column)`: the text of these rows from a column on, with separators.
    """

    lines: list[Line] = field(default_factory=list)
    merged: list[Area] = field(default_factory=list)
    hidden: set[int] = field(default_factory=set)
    hidden_columns: set[int] = field(default_factory=set)
    far: int = 0
    read_rest: Callable[[Collection[int], int], dict[int, str]] | None = None

    def hide_columns(self, first: int, count: int) -> None:
        """Note columns that the sheet does not show, counted from 0."""
        self.hidden_columns.update(range(max(first, 0), min(first + count, MOST_COLUMNS)))


@dataclass(frozen=True)
class Part:
    """One sheet of a file. `grid(most)` reads it, up to that many rows with anything in them."""

    name: str
    hidden: bool
    grid: Callable[[int], Grid]


def letters(column: int) -> str:
    """The name of a column, counted from 0, as spreadsheets show it.

    >>> letters(0), letters(25), letters(26), letters(701), letters(702)
    ('A', 'Z', 'AA', 'ZZ', 'AAA')
    """
    name, column = "", column + 1
    while column:
        column, left = divmod(column - 1, 26)
        name = chr(65 + left) + name
    return name
