"""The newspaper's page grid: five columns and a baseline grid, optionally enlarged."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from typing import Final

COLUMNS: Final = 5
_SMALL_SIZE: Final = 8.5


@dataclass(frozen=True, kw_only=True)
class Grid:
    """A newspaper page's grid in points; `measure` is the length of a line in characters.

    `size` is the width of a character and `pitch` the height of a row. Everything on the page is printed `times`
    as large as it is measured, the page itself with it.

    Examples
    --------
    >>> A3.get_span_width(1), A3.get_span_width(5), round(A3.get_column_left(0), 1)
    (140, 760, 40.9)

    """

    width: float
    height: float
    measure: int
    size: int
    pitch: float
    gutter: int
    rows: int
    times: float = 1.0
    normal: Grid | None = None  # the grid that this one enlarges

    @property
    def small_size(self) -> float:
        """Return the font size of captions and bylines, which grows less than the text."""
        return round(_SMALL_SIZE / math.sqrt(self.times), 1)

    def get_caption_height(self, line_count: int) -> float:
        """Return the points that a caption takes below its photo."""
        return line_count * round(self.small_size * 1.4) + 9

    def count_rows_for(self, normal_rows: float) -> int:
        """Return how many rows hold something that keeps its size in larger print, such as the masthead."""
        return math.ceil(normal_rows * (self.normal or self).times / self.times)

    def get_span_width(self, columns: int) -> int:
        """Return the width in points of a number of columns and the gutters between them."""
        return columns * self.measure * self.size + (columns - 1) * self.gutter

    def get_column_left(self, column: int) -> float:
        """Return the left edge of a column, in points."""
        margin = (self.width - self.get_span_width(COLUMNS)) / 2
        return margin + column * (self.get_span_width(1) + self.gutter)

    def get_row_top(self, row: float) -> float:
        """Return the top edge of a row, in points."""
        margin = (self.height - self.rows * self.pitch) / 2
        return margin + row * self.pitch


A3: Final = Grid(width=841.89, height=1190.55, measure=14, size=10, pitch=15.5, gutter=15, rows=72)
# The upper half of that page, which is A4 on its side, with the same columns and masthead.
HALF_SHEET: Final = replace(A3, height=595.28, rows=34)


def scale_grid_for_large_print(grid: Grid, measure: int) -> Grid:
    """Return the grid for larger print on the same paper: fewer characters per line, everything scaled up.

    Examples
    --------
    >>> grids = [scale_grid_for_large_print(A3, measure) for measure in (14, 12, 10)]
    >>> [(round(grid.times * 10, 1), grid.rows) for grid in grids]
    [(10.0, 72), (11.5, 62), (13.6, 53)]

    """
    scale = grid.get_span_width(COLUMNS) / replace(grid, measure=measure).get_span_width(COLUMNS)
    return replace(
        grid,
        width=grid.width / scale,
        height=grid.height / scale,
        measure=measure,
        rows=int(grid.rows / scale),
        times=grid.times * scale,
        normal=grid.normal or grid,
    )
