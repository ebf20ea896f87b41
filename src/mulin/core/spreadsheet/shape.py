"""What a user has said about a file's rows and columns, and the outline of the file on which she says it."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from enum import StrEnum
from typing import NamedTuple

NO_HEAD = (0, 0)
MOST_LABEL_COLUMNS = 8  # the labels stand in one of the first columns
_TOP_ROWS = 12  # of an outline
_FOOT_ROWS = 4
_MOST_ODD_ROWS = 24  # between those, of the rows that are no data or were chosen


class RowRole(StrEnum):
    """What a row of a file is. The last three are no data."""

    HEAD = "head"
    DATA = "data"
    NOTE = "note"
    EXAMPLE = "example"
    TOTAL = "total"


@dataclass(frozen=True)
class TableShape:
    """A user's corrections of how a file is read; whatever they leave open is detected.

    `head_rows` are the first and the last row of the headings. A last row of 0 leaves their height to the reader, and
    `NO_HEAD` says that there are none. `label_column`, counted from 1, holds the labels of a table of counts or the
    headings of a list that runs sideways. `roles` are by row number.
    """

    head_rows: tuple[int, int] | None = None
    label_column: int = 0
    roles: Mapping[int, RowRole] = field(default_factory=dict)

    def __bool__(self) -> bool:
        return bool(self.head_rows or self.label_column or self.roles)

    def to_json(self) -> str:
        """Serialise the shape."""
        return json.dumps(asdict(self), sort_keys=True)

    @classmethod
    def from_json(cls, text: str) -> TableShape:
        """Parse a serialised shape; an empty or damaged text corrects nothing."""
        try:
            stored = json.loads(text)
            first, last = map(int, stored["head_rows"] or NO_HEAD)
            roles = {int(number): RowRole(role) for number, role in stored["roles"].items()}
            return cls((first, last) if stored["head_rows"] else None, max(int(stored["label_column"]), 0), roles)
        except ValueError, TypeError, KeyError, AttributeError, OverflowError, RecursionError:
            return cls()


class OutlineRow(NamedTuple):
    """A row as the file has it, and what it is taken for."""

    number: int
    texts: Sequence[str]
    role: RowRole


@dataclass(frozen=True)
class FileOutline:
    """A sheet's rows that hold anything, as they were read with `shape`.

    A list that runs sideways has been turned, so its rows are the file's columns. `columns` has the first texts of
    each column that could hold the labels; a text that is no table has none. `detected_columns` were taken for them.
    """

    rows: Sequence[OutlineRow] = ()
    shape: TableShape = field(default_factory=TableShape)
    columns: Mapping[int, Sequence[str]] = field(default_factory=dict)
    is_turned: bool = False
    is_form: bool = False  # the file is to be filled in, and not read in
    detected_columns: Sequence[int] = ()

    def list_numbers(self, *roles: RowRole) -> list[int]:
        """List the numbers of the rows that have one of these roles."""
        return [row.number for row in self.rows if row.role in roles]

    def list_shown_rows(self) -> list[OutlineRow]:
        """List the rows worth looking at: the first, the last, and between them those that are out of the ordinary."""
        between = self.rows[_TOP_ROWS:-_FOOT_ROWS]
        odd_rows = [row for row in between if row.role != RowRole.DATA or row.number in self.shape.roles]
        odd_rows.sort(key=lambda row: (row.role != RowRole.HEAD, row.number not in self.shape.roles))

        rows = (*self.rows[:_TOP_ROWS], *odd_rows[:_MOST_ODD_ROWS], *self.rows[-_FOOT_ROWS:])
        return sorted({row.number: row for row in rows}.values())

    def with_roles(self, roles: Mapping[int, RowRole]) -> FileOutline:
        """Return the outline with other roles for some rows."""
        rows = [row._replace(role=roles[row.number]) if row.number in roles else row for row in self.rows]
        return replace(self, rows=rows)


def describe_first_columns(rows: Iterable[Sequence[str]]) -> dict[int, list[str]]:
    """Return the first few texts of each column that may hold labels, by its number; titles are passed over."""
    texts_by_column = defaultdict(list)
    for texts in rows:
        filled_columns = [(column, text) for column, text in enumerate(texts[:MOST_LABEL_COLUMNS], start=1) if text]
        for column, text in filled_columns if len(filled_columns) > 1 else ():
            texts_by_column[column].append(text)
    return {column: texts[:3] for column, texts in sorted(texts_by_column.items())}
