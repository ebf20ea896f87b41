"""A table within a newspaper story, with its cells broken into lines before typesetting."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, Literal

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet, join_lines_with_spaces
from mulin.engines.typeset.list_sheet import Column, validate_table_columns_and_rows
from mulin.engines.typeset.newspaper.copyfit import CharWidths, break_into_lines

Tone = Literal["good", "late", ""]

TABLE_FONT_SIZE: Final = 9  # points
LINE: Final = 12.5
PADDING: Final = 6  # between two rows
INSET: Final = 8  # between two cells
MIN_COLUMN_CHARS: Final = 4  # characters
MAX_CELL_LINES: Final = 4  # lines of a cell
MAX_HEIGHT_FACTOR: Final = 1.4  # of its least height, when a page has room
MAX_TABLE_ROWS: Final = 60


@dataclass(frozen=True)
class Table:
    """A table in a newspaper story; each row's tone colours its last cell as good or late."""

    columns: Sequence[Column]
    rows: Sequence[Sequence[str]]
    tones: Sequence[Tone] = ()

    def __post_init__(self) -> None:
        if not 1 <= len(self.rows) <= MAX_TABLE_ROWS:
            raise BadSheet("表格", f"须为 1 至 {MAX_TABLE_ROWS} 行")
        validate_table_columns_and_rows(self.columns, self.rows)
        if self.tones and len(self.tones) != len(self.rows):
            raise BadSheet("表格", "每行须指定一种颜色")
        for tone in self.tones:
            document.validate_choice("行颜色", tone, ("good", "late", ""))


@dataclass(frozen=True)
class WrappedTable:
    """A table laid out at one width: column positions and widths, and each cell's lines, header row first."""

    edges: tuple[tuple[float, float], ...]
    rows: tuple[tuple[tuple[str, ...], ...], ...]

    @property
    def heights(self) -> tuple[float, ...]:
        """Return the minimum height of each table row, in points."""
        line_counts = (max(len(cell) for cell in row) for row in self.rows)
        return tuple(line_count * LINE + PADDING for line_count in line_counts)

    def get_row_range(self, pitch: float) -> tuple[int, int]:
        """Return the fewest and the most grid rows that the table may occupy."""
        min_height = sum(self.heights) + PADDING
        fewest_rows = math.ceil(min_height / pitch)
        most_rows = math.floor(min_height * MAX_HEIGHT_FACTOR / pitch) + 1
        return fewest_rows, most_rows


def wrap_table(table: Table, width: float, widths: CharWidths) -> WrappedTable | None:
    """Break a table's cells into lines at a width in points; return None if it would be too narrow to read.

    Examples
    --------
    >>> table = Table([Column("答应了什么", 3), Column("怎样了", 1)], [["换一盏声控灯", "办好了"]])
    >>> wrap_table(table, 140, CharWidths()) is None
    True
    >>> wrap_table(table, 290, CharWidths()).rows[1]
    (('换一盏声控灯',), ('办好了',))

    """
    total_share = sum(column.share for column in table.columns)
    edges = []  # each column's left edge and the width of its text
    left = 0.0
    for column in table.columns:
        width_with_inset = (width + INSET) * column.share / total_share
        edges.append((left, width_with_inset - INSET))
        left += width_with_inset

    if min(text_width for _left, text_width in edges) < MIN_COLUMN_CHARS * TABLE_FONT_SIZE:
        return None

    def wrap_row(cells: Sequence[str]) -> tuple[tuple[str, ...], ...]:
        wrapped_cells = []
        for text, (_left, text_width) in zip(cells, edges, strict=True):
            chars_per_line = int(text_width / TABLE_FONT_SIZE)
            lines = break_into_lines(join_lines_with_spaces(text), chars_per_line, indent=0, widths=widths)
            wrapped_cells.append(lines or ("",))
        return tuple(wrapped_cells)

    headings = [column.title for column in table.columns]
    rows = tuple(wrap_row(cells) for cells in [headings, *table.rows])
    if max(len(cell) for row in rows for cell in row) > MAX_CELL_LINES:
        return None

    return WrappedTable(tuple(edges), rows)
