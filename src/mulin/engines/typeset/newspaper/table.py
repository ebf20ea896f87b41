"""A table within a newspaper story, with its cells broken into lines before typesetting."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, Literal

from mulin.engines.typeset import piece
from mulin.engines.typeset.list_sheet import Column, check_table
from mulin.engines.typeset.newspaper.copyfit import Widths, lines
from mulin.engines.typeset.piece import BadSheet, flat

Tone = Literal["good", "late", ""]

PRINT: Final = 9  # points
LINE: Final = 12.5
PADDING: Final = 6  # between two rows
INSET: Final = 8  # between two cells
NARROWEST: Final = 4  # characters
HIGHEST: Final = 4  # lines of a cell
LOOSEST: Final = 1.4  # of its least height, when a page has room
MOST: Final = 60


@dataclass(frozen=True)
class Table:
    """A table in a newspaper story; each row's tone colours its last cell as good or late."""

    columns: Sequence[Column]
    rows: Sequence[Sequence[str]]
    tones: Sequence[Tone] = ()

    def __post_init__(self) -> None:
        if not 1 <= len(self.rows) <= MOST:
            raise BadSheet("表", f"要有 1 到 {MOST} 行")
        check_table(self.columns, self.rows)
        if self.tones and len(self.tones) != len(self.rows):
            raise BadSheet("表", "每一行要有一种颜色")
        for tone in self.tones:
            piece.one_of("行的颜色", tone, ("good", "late", ""))


@dataclass(frozen=True)
class Broken:
    """A table laid out at one width: column positions and widths, and each cell's lines, header row first."""

    edges: tuple[tuple[float, float], ...]
    rows: tuple[tuple[tuple[str, ...], ...], ...]

    @property
    def heights(self) -> tuple[float, ...]:
        """Return the minimum height of each table row, in points."""
        return tuple(max(map(len, row)) * LINE + PADDING for row in self.rows)

    def get_row_range(self, pitch: float) -> tuple[int, int]:
        """Return the fewest and the most grid rows that the table may occupy."""
        high = sum(self.heights) + PADDING
        return math.ceil(high / pitch), math.floor(high * LOOSEST / pitch) + 1


def broken(table: Table, width: float, widths: Widths) -> Broken | None:
    """Break a table's cells into lines at a width in points; return None if it would be too narrow to read.

    Examples
    --------
    >>> table = Table([Column("答应了什么", 3), Column("怎样了", 1)], [["换一盏声控灯", "办好了"]])
    >>> broken(table, 140, Widths()) is None
    True
    >>> broken(table, 290, Widths()).rows[1]
    (('换一盏声控灯',), ('办好了',))

    """
    total = sum(column.share for column in table.columns)
    edges, left = [], 0.0
    for column in table.columns:
        wide = (width + INSET) * column.share / total
        edges.append((left, wide - INSET))
        left += wide
    if min(wide for _, wide in edges) < NARROWEST * PRINT:
        return None
    rows = tuple(
        tuple(
            lines(flat(text), int(wide / PRINT), 0, widths) or ("",)
            for text, (_, wide) in zip(cells, edges, strict=True)
        )
        for cells in [[column.title for column in table.columns], *table.rows]
    )
    if max(len(cell) for row in rows for cell in row) > HIGHEST:
        return None
    return Broken(tuple(edges), rows)
