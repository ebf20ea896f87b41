"""What a community has said about the rows and columns of files, kept for its next file.

A row is known by a digest of its texts and not by its number, since the next file may have a resident in its place.
"""

from __future__ import annotations

from collections.abc import Iterable
from contextlib import suppress
from datetime import datetime
from itertools import dropwhile, takewhile

from mulin.core.imports.choice_memory import ChoiceMemory, list_digests
from mulin.core.spreadsheet import MOST_BYTES, BadTable
from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid
from mulin.core.spreadsheet.reading import read_first_rows
from mulin.core.spreadsheet.shape import MOST_LABEL_COLUMNS, FileOutline, RowRole, TableShape
from mulin.core.spreadsheet.sideways import turn_grid

_PURPOSE = "shape"
_SIDEWAYS = "sideways"
Key = tuple[str, ...]


def list_row_digests(texts: Iterable[str]) -> list[str]:
    """Return the digests by which a row is known, the present one first; blanks and empty cells make no difference."""
    return list_digests("row of a file", "\0".join("".join(text.split()) for text in texts if text.strip()), 16)


def _build_key(texts: Iterable[str]) -> Key:
    return tuple(text for text in texts if text)


def _list_choices(outline: FileOutline) -> dict[Key, str]:
    shape = outline.shape
    choices: dict[Key, str] = {}
    for row in outline.rows:
        if row.number in shape.roles or (row.role == RowRole.HEAD and shape.head_rows):
            choices[_build_key(row.texts)] = row.role.value
        if row.number == shape.label_column:
            choices[_SIDEWAYS, *_build_key(row.texts)] = _SIDEWAYS
    return choices


def _list_keys(grid: RawGrid) -> dict[int, Key]:
    """Return the rows' keys by number. A row that is hidden now stays out, whatever was said of it."""
    lines = (line for line in grid.lines if line.number not in grid.hidden)
    return {line.number: _build_key(cell.text for cell in line.cells) for line in lines}


class ShapeMemory:
    """What was said in a place about the first rows and columns of one sheet; `BadTable` if it cannot be read."""

    def __init__(self, data: bytes, sheet: str, place_path: str, most_bytes: int = MOST_BYTES) -> None:
        self._place_path = place_path
        self._memory = ChoiceMemory(_PURPOSE, place_path, ())
        self._recalled_keys: list[Key] = []
        self.shape = TableShape()
        if not self._memory.is_empty:
            grid = read_first_rows(data, sheet=sheet, most_rows=MAX_COLUMNS + 2, most_bytes=most_bytes)
            self.shape = self._recall_shape(grid)

    def _recall(self, key: Key) -> str:
        choice = self._memory.recall(*key)
        if choice:
            self._recalled_keys.append(key)
        return choice or ""

    def _recall_label_column(self, grid: RawGrid) -> int:
        for column in range(1, MOST_LABEL_COLUMNS + 1):
            with suppress(BadTable):
                if self._recall((_SIDEWAYS, *_list_keys(turn_grid(grid, column)).get(column, ()))):
                    return column
        return 0

    def _recall_shape(self, grid: RawGrid) -> TableShape:
        if label_column := self._recall_label_column(grid):
            grid = turn_grid(grid, label_column)

        roles = {number: self._recall(key) for number, key in _list_keys(grid).items()}
        from_head = dropwhile(lambda number: roles[number] != RowRole.HEAD, roles)
        head_numbers = list(takewhile(lambda number: roles[number] == RowRole.HEAD, from_head))
        return TableShape(
            head_rows=(head_numbers[0], head_numbers[-1]) if head_numbers else None,
            label_column=label_column,
            roles={number: RowRole(role) for number, role in roles.items() if role not in {"", RowRole.HEAD}},
        )

    def remember(self, outline: FileOutline, now: datetime) -> None:
        """Keep the corrections with which the sheet was read, and forget those that she has taken back."""
        choices = dict.fromkeys(self._recalled_keys, "") | _list_choices(outline)
        if choices and outline.shape != self.shape:
            head_texts = [text for row in outline.rows if row.role == RowRole.HEAD for text in row.texts]
            ChoiceMemory(_PURPOSE, self._place_path, head_texts).remember(choices, now=now)
