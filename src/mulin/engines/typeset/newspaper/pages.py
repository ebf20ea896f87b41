"""The exact layout of one newspaper page: which stories share a band, their widths, and each band's height.

A page is a stack of bands; a band holds one to three pieces side by side, two of them perhaps one above the other.
The most important piece left always leads the next band, so a page reads from its top. Under that rule every set of
pieces is reached in every way there is, and the cheapest is kept for every number of rows.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from itertools import combinations
from typing import Final

import numpy as np

from mulin.engines.typeset.newspaper.cells import (
    EMPTY_LINE_COST,
    FILLER_BOX_COST,
    FILLER_LINE_COST,
    FILLER_ROW_RANGE,
    GAP,
    IMPOSSIBLE_COST,
    CellLayouts,
    CostsByHeight,
)
from mulin.engines.typeset.newspaper.grid import COLUMNS

Column = tuple[int, tuple[int, ...]]
"""Width, and the pieces in it from top to bottom."""

SINGLE_STORY_BAND_COST: Final = 30
REQUIRED_STORY_COST: Final = 100_000


def list_band_arrangements(band: tuple[int, ...]) -> list[tuple[Column, ...]]:
    """Return every way to arrange one to three stories in a horizontal band, the first of them leading.

    Examples
    --------
    >>> list_band_arrangements((7, 4))[0]
    ((3, (7,)), (2, (4,)))
    >>> all(sum(width for width, _ in way) == 5 for way in list_band_arrangements((1, 2, 3)))
    True

    """
    if len(band) == 1:
        return [((COLUMNS, band),)]
    lead, *others = band
    first = (lead,)
    if len(band) == 2:
        return [((mine, first), (COLUMNS - mine, (others[0],))) for mine in (3, 4, 2)]
    second = (others[0],)
    third = (others[1],)
    return [
        ((3, first), (2, second + third)),
        ((4, first), (1, second + third)),
        ((2, first), (2, second), (1, third)),
        ((2, first), (1, second), (2, third)),
        ((3, first), (1, second), (1, third)),
    ]


@cache
def list_possible_next_story_groups(count: int) -> tuple[tuple[tuple[int, tuple[int, ...]], ...], ...]:
    """List, for each set of stories already on a page, the groups of stories that can go in the next row.

    A set is a bitmask; a band has the first unplaced story and up to two others.

    Examples
    --------
    >>> list_possible_next_story_groups(3)[0]
    ((1, (0,)), (3, (0, 1)), (5, (0, 2)), (7, (0, 1, 2)))

    """
    found = []
    for placed in range(1 << count):
        left = [place for place in range(count) if not placed >> place & 1]
        bands = [(left[0], *chosen) for others in range(min(3, len(left))) for chosen in combinations(left[1:], others)]
        found.append(tuple((placed | sum(1 << place for place in band), band) for band in bands))
    return tuple(found)


@dataclass(frozen=True)
class Band:
    """A horizontal band of a page: stories side by side, with its height in rows."""

    columns: tuple[Column, ...]
    height: int


@dataclass(frozen=True)
class SolvedPage:
    """A solved page: its cost, its bands from the top, the stories left out, and the empty rows at its foot."""

    cost: int
    bands: tuple[Band, ...]
    left_out: tuple[int, ...]
    strip: int


class PageSolver:
    """The exact solver for the layout of single newspaper pages, caching results that pages have in common."""

    def __init__(self, cells: CellLayouts, *, fillers: bool) -> None:
        self._cells = cells
        parted = {item.story.key for item in cells.items if item.part}
        self._whole = {piece for piece, item in enumerate(cells.items) if item.story.key in parted}  # all parts or none
        size = cells.rows + GAP + 2  # the last place stands for what cannot be
        down = np.arange(size)[:, None] - np.arange(size)[None, :]
        self._shift = np.where(down < 0, size - 1, down)
        self._shift[-1] = size - 1
        self._bands: dict[tuple[int, ...], tuple[CostsByHeight, tuple[CostsByHeight, ...]]] = {}
        self._stacks: dict[tuple[int, tuple[int, ...]], CostsByHeight] = {}
        self._solved: dict[tuple[int, tuple[int, ...]], SolvedPage] = {}
        self._strip = COLUMNS * EMPTY_LINE_COST * np.arange(size, dtype=np.int64)
        if fillers:
            low, high = FILLER_ROW_RANGE
            self._strip[low : high + 1] = FILLER_BOX_COST + COLUMNS * FILLER_LINE_COST * np.arange(low, high + 1)
        self.nodes = 0

    def _combine_stacked_story_costs(self, above: CostsByHeight, below: CostsByHeight) -> CostsByHeight:
        """Return, for every total height, the least cost of stacking one block above another."""
        self.nodes += 1
        heights = np.flatnonzero(below < IMPOSSIBLE_COST)
        if not len(heights):
            return below
        joined: CostsByHeight = np.minimum(
            (above[self._shift[:, heights]] + below[heights]).min(axis=1), IMPOSSIBLE_COST
        )
        return joined

    def _get_column_layout_costs(self, width: int, pieces: tuple[int, ...]) -> CostsByHeight:
        if len(pieces) == 1:
            return self._cells.get_costs_by_height(pieces[0], width)
        if (width, pieces) not in self._stacks:
            above, below = (self._cells.get_costs_by_height(piece, width) for piece in pieces)
            self._stacks[width, pieces] = self._combine_stacked_story_costs(above, below)
        return self._stacks[width, pieces]

    def _get_story_row_layout_costs(self, band: tuple[int, ...]) -> tuple[CostsByHeight, tuple[CostsByHeight, ...]]:
        if band not in self._bands:
            ways = []
            for way in list_band_arrangements(band):
                total = np.minimum(
                    sum(self._get_column_layout_costs(width, pieces) for width, pieces in way), IMPOSSIBLE_COST
                )
                ways.append(total + (SINGLE_STORY_BAND_COST if len(band) == 1 else 0))
            self._bands[band] = np.minimum.reduce(ways), tuple(ways)
        return self._bands[band]

    def get_omission_cost(self, piece: int) -> int:
        """Return the cost of leaving a story out of the issue."""
        story = self._cells.items[piece].story
        if piece in self._whole:
            return 10 * REQUIRED_STORY_COST
        return REQUIRED_STORY_COST if story.must else 300 + 120 * story.priority

    def solve(self, rows: int, pieces: tuple[int, ...]) -> SolvedPage:
        """Return the cheapest layout of a page with the given rows and stories (most important first)."""
        if (rows, pieces) not in self._solved:
            self._solved[rows, pieces] = self._solve_page_by_dynamic_programming(rows + GAP, pieces)
        return self._solved[rows, pieces]

    def _solve_page_by_dynamic_programming(self, size: int, pieces: tuple[int, ...]) -> SolvedPage:
        whole = (1 << len(pieces)) - 1
        start = np.full(len(self._strip), IMPOSSIBLE_COST, dtype=np.int64)
        start[0] = 0
        costs: dict[int, CostsByHeight] = {0: start}
        came: dict[int, list[tuple[int, tuple[int, ...]]]] = {}
        for placed in range(whole):
            if placed not in costs:
                continue
            here = costs[placed]
            for after, places in list_possible_next_story_groups(len(pieces))[placed]:
                band = tuple(pieces[place] for place in places)
                below = self._get_story_row_layout_costs(band)[0]
                if below.min() < IMPOSSIBLE_COST:
                    reached = self._combine_stacked_story_costs(here, below)
                    costs[after] = np.minimum(costs[after], reached) if after in costs else reached
                    came.setdefault(after, []).append((placed, band))
            first = list_possible_next_story_groups(len(pieces))[placed][0][1][0]
            after = placed | 1 << first
            reached = np.minimum(here + self.get_omission_cost(pieces[first]), IMPOSSIBLE_COST)
            costs[after] = np.minimum(costs[after], reached) if after in costs else reached
            came.setdefault(after, []).append((placed, ()))
        ends = costs[whole][size::-1] + self._strip[: size + 1]
        strip = int(ends.argmin())
        return self._reconstruct_cheapest_page_layout(
            costs, came, pieces, (int(ends[strip]), whole, size - strip, strip)
        )

    def _reconstruct_cheapest_page_layout(
        self,
        costs: dict[int, CostsByHeight],
        came: dict[int, list[tuple[int, tuple[int, ...]]]],
        pieces: tuple[int, ...],
        end: tuple[int, int, int, int],
    ) -> SolvedPage:
        """Reconstruct the cheapest page by walking back through the dynamic programme's costs."""
        total, placed, row, strip = end
        bands: list[Band] = []
        out: list[int] = []
        while placed:
            before, band, height = self._find_previous_layout_step(costs, came, pieces, placed, row)
            if band:
                ways = self._get_story_row_layout_costs(band)[1]
                way = min(range(len(ways)), key=lambda index: int(ways[index][height]))
                bands.append(Band(list_band_arrangements(band)[way], height))
            else:
                out.append(pieces[(placed ^ before).bit_length() - 1])
            placed = before
            row = row - height
        return SolvedPage(total, tuple(reversed(bands)), tuple(out), strip)

    def _find_previous_layout_step(
        self,
        costs: dict[int, CostsByHeight],
        came: dict[int, list[tuple[int, tuple[int, ...]]]],
        pieces: tuple[int, ...],
        placed: int,
        row: int,
    ) -> tuple[int, tuple[int, ...], int]:
        for before, band in came[placed]:
            if not band:
                gone = pieces[(placed ^ before).bit_length() - 1]
                if costs[before][row] + self.get_omission_cost(gone) == costs[placed][row]:
                    return before, band, 0
                continue
            sums = costs[before][row::-1] + self._get_story_row_layout_costs(band)[0][: row + 1]
            height = int(sums.argmin())
            if sums[height] == costs[placed][row]:
                return before, band, height
        raise AssertionError("a page that was reached can be walked back")

    def split_column_height(self, width: int, pieces: tuple[int, ...], height: int) -> tuple[int, ...]:
        """Return the heights of the newspaper stories that are stacked above one another in one column."""
        if len(pieces) == 1:
            return (height,)
        above, below = (self._cells.get_costs_by_height(piece, width) for piece in pieces)
        upper = int((above[: height + 1] + below[height::-1]).argmin())
        return upper, height - upper
