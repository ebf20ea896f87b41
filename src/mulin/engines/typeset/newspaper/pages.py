"""The exact layout of one newspaper page: which stories share a band, their widths, and each band's height.

A page is a stack of bands; a band holds one to three stories side by side, two of which may be stacked. The most
important remaining story always leads the next band, so importance falls from the top of the page. Within that rule,
dynamic programming tries every arrangement of every set of stories and keeps the cheapest for each number of rows.

A piece is the index of a story, or of one part of it, in `CellLayouts.items`. `CostsByHeight` is an array whose entry h
is the least cost at a height of h rows, or `IMPOSSIBLE_COST` if there is no layout of that height.

The height of a story includes `GAP`, the empty row that parts it from the story below. The lowest story of a page needs
no such row, so a page of 60 rows holds stories with a total height of 60 + `GAP`.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from itertools import combinations
from typing import Final

import numpy as np
from numpy.typing import NDArray

from mulin.engines.typeset.newspaper.cell_costs import (
    EMPTY_LINE_COST,
    FILLER_BOX_COST,
    FILLER_LINE_COST,
    IMPOSSIBLE_COST,
)
from mulin.engines.typeset.newspaper.cell_plans import FILLER_ROW_RANGE
from mulin.engines.typeset.newspaper.cells import GAP, CellLayouts, CostsByHeight
from mulin.engines.typeset.newspaper.grid import COLUMNS

Column = tuple[int, tuple[int, ...]]
"""Width, and the pieces in it from top to bottom."""

_PieceSet = int  # a bitmask of positions in a page's `pieces`: of the pieces (7, 4, 9), 0b101 stands for 7 and 9
_Step = tuple[_PieceSet, tuple[int, ...]]  # how a set was reached: the set before, and the pieces of the band added
_NextBand = tuple[_PieceSet, tuple[int, ...]]  # a band that may be added: the set afterwards, and the band's positions
_NO_BAND: Final = ()  # the band of a `_Step` that leaves a story out

SINGLE_STORY_BAND_COST: Final = 30
# The costs of leaving a story out of the issue.
REQUIRED_STORY_COST: Final = 100_000
_SPLIT_STORY_PART_COST: Final = 10 * REQUIRED_STORY_COST
_OPTIONAL_STORY_COST: Final = 300
_COST_PER_PRIORITY_POINT: Final = 120  # a priority runs from 1 to 10, the most important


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

    lead_piece, *other_pieces = band
    first = (lead_piece,)
    second = (other_pieces[0],)
    if len(band) == 2:
        return [((lead_width, first), (COLUMNS - lead_width, second)) for lead_width in (3, 4, 2)]

    # Each column is (width, pieces); `second + third` stacks the two in one column.
    third = (other_pieces[1],)
    return [
        ((3, first), (2, second + third)),
        ((4, first), (1, second + third)),
        ((2, first), (2, second), (1, third)),
        ((2, first), (1, second), (2, third)),
        ((3, first), (1, second), (1, third)),
    ]


@cache
def list_possible_next_story_groups(count: int) -> tuple[tuple[_NextBand, ...], ...]:
    """List, for each set of stories already on a page, the groups of stories that can go in the next band.

    The result is indexed by the set's bitmask. A band has the first unplaced story and up to two others.

    Examples
    --------
    >>> empty_page = 0b000
    >>> [(f"{after:03b}", positions) for after, positions in list_possible_next_story_groups(3)[empty_page]]
    [('001', (0,)), ('011', (0, 1)), ('101', (0, 2)), ('111', (0, 1, 2))]

    """
    next_bands_by_set = []
    for placed in range(1 << count):
        unplaced = [position for position in range(count) if not placed & (1 << position)]
        next_bands = []
        for companion_count in range(min(3, len(unplaced))):
            for companions in combinations(unplaced[1:], companion_count):
                band = (unplaced[0], *companions)
                band_mask = sum(1 << position for position in band)
                next_bands.append((placed | band_mask, band))
        next_bands_by_set.append(tuple(next_bands))
    return tuple(next_bands_by_set)


def _get_piece_added_by_step(pieces: tuple[int, ...], previous_placed: int, placed: int) -> int:
    """Return the one piece in which two bitmasks differ."""
    position = (placed ^ previous_placed).bit_length() - 1
    return pieces[position]


def _compute_costs_by_share(first: CostsByHeight, second: CostsByHeight, total_height: int) -> CostsByHeight:
    """Return the costs of sharing a height between two things, by the height that `first` gets.

    For example, with a `total_height` of 10, entry 4 is `first[4] + second[6]`.
    """
    costs: CostsByHeight = first[: total_height + 1] + second[total_height::-1]
    return costs


def _build_upper_height_table(array_length: int) -> NDArray[np.int64]:
    """Return a table whose entry [total, lower] is the height left for the upper of two stacked blocks.

    For example, [10, 4] is 6. The table lets numpy look up the upper block's costs for all heights at once, as
    `upper_costs[table]`. So a stack that cannot exist, such as [4, 10], needs a valid index too. For this purpose every
    `CostsByHeight` ends in an extra entry that is no height and always holds `IMPOSSIBLE_COST`.
    """
    extra_index = array_length - 1
    total = np.arange(array_length)[:, None]
    lower = np.arange(array_length)[None, :]
    is_real_stack = (lower <= total) & (total != extra_index)
    return np.where(is_real_stack, total - lower, extra_index)


def _compute_strip_costs(array_length: int, *, fillers: bool) -> NDArray[np.int64]:
    """Return the cost of the strip at the foot of a page, by its height: empty lines, or a filler where one fits."""
    strip_costs = COLUMNS * EMPTY_LINE_COST * np.arange(array_length, dtype=np.int64)
    if fillers:
        min_filler_rows, max_filler_rows = FILLER_ROW_RANGE
        filler_heights = np.arange(min_filler_rows, max_filler_rows + 1)
        filler_costs = FILLER_BOX_COST + COLUMNS * FILLER_LINE_COST * filler_heights
        strip_costs[min_filler_rows : max_filler_rows + 1] = filler_costs
    return strip_costs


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
        split_story_keys = {story_part.story.key for story_part in cells.story_parts if story_part.is_continuation}
        # The parts of a split story, of which all or none are printed.
        self._split_pieces = {
            piece for piece, story_part in enumerate(cells.story_parts) if story_part.story.key in split_story_keys
        }

        # Every `CostsByHeight` has an entry for each height from 0 to `max_height`, and one more that always holds
        # `IMPOSSIBLE_COST`.
        max_height = cells.max_height
        array_length = max_height + 2
        self._upper_heights = _build_upper_height_table(array_length)
        self._strip = _compute_strip_costs(array_length, fillers=fillers)

        # Caches: by band, its least costs and those of each arrangement; by (width, pieces), the costs of a stack.
        self._bands: dict[tuple[int, ...], tuple[CostsByHeight, tuple[CostsByHeight, ...]]] = {}
        self._stacks: dict[tuple[int, tuple[int, ...]], CostsByHeight] = {}
        self._solved: dict[tuple[int, tuple[int, ...]], SolvedPage] = {}  # by (rows, pieces)

        self.nodes = 0  # the work done so far, which the search holds against its budget

    def _combine_stacked_story_costs(self, above: CostsByHeight, below: CostsByHeight) -> CostsByHeight:
        """Return, for every total height, the least cost of stacking one block above another.

        The blocks are two stories in one column, or the bands of a page so far and its next band.
        """
        self.nodes += 1
        lower_heights = np.flatnonzero(below < IMPOSSIBLE_COST)
        if not len(lower_heights):
            return below  # it is impossible at every height, and so is the stack

        # One row for each total height and one column for each possible lower height; each row keeps its cheapest.
        # For example, the total 10 with the lower height 4 costs above[6] + below[4].
        upper_heights = self._upper_heights[:, lower_heights]  # each entry is its row's total minus its column's height
        costs_by_split = above[upper_heights] + below[lower_heights]
        stacked_costs: CostsByHeight = np.minimum(costs_by_split.min(axis=1), IMPOSSIBLE_COST)
        return stacked_costs

    def _get_column_layout_costs(self, width: int, pieces: tuple[int, ...]) -> CostsByHeight:
        if len(pieces) == 1:
            return self._cells.get_costs_by_height(pieces[0], width)
        if (width, pieces) not in self._stacks:
            above, below = (self._cells.get_costs_by_height(piece, width) for piece in pieces)
            self._stacks[width, pieces] = self._combine_stacked_story_costs(above, below)
        return self._stacks[width, pieces]

    def _get_story_row_layout_costs(self, band: tuple[int, ...]) -> tuple[CostsByHeight, tuple[CostsByHeight, ...]]:
        """Return a band's least costs over all its arrangements, and the costs of each arrangement."""
        if band not in self._bands:
            band_penalty = SINGLE_STORY_BAND_COST if len(band) == 1 else 0
            costs_by_arrangement = []
            for arrangement in list_band_arrangements(band):
                column_costs = sum(self._get_column_layout_costs(width, pieces) for width, pieces in arrangement)
                costs_by_arrangement.append(np.minimum(column_costs, IMPOSSIBLE_COST) + band_penalty)
            self._bands[band] = np.minimum.reduce(costs_by_arrangement), tuple(costs_by_arrangement)

        return self._bands[band]

    def get_omission_cost(self, piece: int) -> int:
        """Return the cost of leaving a story out of the issue.

        Only a required story is ever split over pages, and without one part all the others are useless. So a part costs
        more to leave out than a whole required story.
        """
        story = self._cells.story_parts[piece].story
        if piece in self._split_pieces:
            return _SPLIT_STORY_PART_COST
        return REQUIRED_STORY_COST if story.must else _OPTIONAL_STORY_COST + _COST_PER_PRIORITY_POINT * story.priority

    def solve(self, rows: int, pieces: tuple[int, ...]) -> SolvedPage:
        """Return the cheapest layout of a page with the given rows and stories (most important first)."""
        if (rows, pieces) not in self._solved:
            page_height = rows + GAP  # the gap below the lowest story may lie outside the page
            self._solved[rows, pieces] = self._solve_page_by_dynamic_programming(page_height, pieces)
        return self._solved[rows, pieces]

    def _solve_page_by_dynamic_programming(self, page_height: int, pieces: tuple[int, ...]) -> SolvedPage:
        costs, predecessors = self._compute_costs_of_piece_sets(pieces)
        all_placed = (1 << len(pieces)) - 1

        # The bands may end above the foot of the page, and the strip of rows that stay empty has a cost too.
        costs_by_empty_rows = _compute_costs_by_share(self._strip, costs[all_placed], page_height)
        empty_rows = int(costs_by_empty_rows.argmin())
        bands, left_out = self._reconstruct_cheapest_page_layout(costs, predecessors, pieces, page_height - empty_rows)
        return SolvedPage(cost=int(costs_by_empty_rows[empty_rows]), bands=bands, left_out=left_out, strip=empty_rows)

    def _compute_costs_of_piece_sets(
        self, pieces: tuple[int, ...]
    ) -> tuple[dict[_PieceSet, CostsByHeight], dict[_PieceSet, list[_Step]]]:
        """Fill a page from the top in every way; return the `costs` and `predecessors` of each set of pieces reached.

        A set holds the pieces that have been handled, whether they were put in a band or left out. `costs[set]` is the
        least cost of handling them, for each height that their bands take together. A set can be reached in several
        ways, so `costs` keeps the cheapest at each height and `predecessors[set]` lists them all.
        """
        all_handled = (1 << len(pieces)) - 1
        next_bands_by_set = list_possible_next_story_groups(len(pieces))
        empty_page_costs = np.full(len(self._strip), IMPOSSIBLE_COST, dtype=np.int64)
        empty_page_costs[0] = 0
        costs: dict[_PieceSet, CostsByHeight] = {0: empty_page_costs}
        predecessors: dict[_PieceSet, list[_Step]] = {}

        # A step only adds bits, so in rising order each set has its final costs before it is extended.
        for before in range(all_handled):
            if before not in costs:
                continue

            costs_before = costs[before]

            # Either the most important remaining story leads a new band below the others...
            for after, positions in next_bands_by_set[before]:
                band = tuple(pieces[position] for position in positions)
                band_costs, _costs_by_arrangement = self._get_story_row_layout_costs(band)
                if band_costs.min() < IMPOSSIBLE_COST:
                    new_costs = self._combine_stacked_story_costs(above=costs_before, below=band_costs)
                    costs[after] = np.minimum(costs[after], new_costs) if after in costs else new_costs
                    predecessors.setdefault(after, []).append((before, band))

            # ...or it is left out, which takes no height.
            lead_position = next(position for position in range(len(pieces)) if not before & (1 << position))
            after = before | (1 << lead_position)
            new_costs = np.minimum(costs_before + self.get_omission_cost(pieces[lead_position]), IMPOSSIBLE_COST)
            costs[after] = np.minimum(costs[after], new_costs) if after in costs else new_costs
            predecessors.setdefault(after, []).append((before, _NO_BAND))

        return costs, predecessors

    def _reconstruct_cheapest_page_layout(
        self,
        costs: dict[_PieceSet, CostsByHeight],
        predecessors: dict[_PieceSet, list[_Step]],
        pieces: tuple[int, ...],
        total_height: int,
    ) -> tuple[tuple[Band, ...], tuple[int, ...]]:
        """Return the bands and the omitted stories of the cheapest page whose bands have this height together."""
        placed = (1 << len(pieces)) - 1
        bands: list[Band] = []
        left_out: list[int] = []
        while placed:
            previous_placed, band, height = self._find_previous_layout_step(
                costs, predecessors, pieces, placed, total_height
            )
            if band:
                _band_costs, costs_by_arrangement = self._get_story_row_layout_costs(band)
                costs_at_height = [int(arrangement_costs[height]) for arrangement_costs in costs_by_arrangement]
                cheapest = costs_at_height.index(min(costs_at_height))
                bands.append(Band(list_band_arrangements(band)[cheapest], height))
            else:
                left_out.append(_get_piece_added_by_step(pieces, previous_placed, placed))

            placed = previous_placed
            total_height -= height

        return tuple(reversed(bands)), tuple(left_out)

    def _find_previous_layout_step(
        self,
        costs: dict[_PieceSet, CostsByHeight],
        predecessors: dict[_PieceSet, list[_Step]],
        pieces: tuple[int, ...],
        placed: _PieceSet,
        total_height: int,
    ) -> tuple[_PieceSet, tuple[int, ...], int]:
        """Return the earlier set, band and band height of a step that led here; an empty band is an omitted story.

        Only the least cost was kept, and not the step that gave it. So each possible step is computed again, and the
        first that comes to exactly this cost is taken.
        """
        least_cost = costs[placed][total_height]
        for previous_placed, band in predecessors[placed]:
            if not band:
                omitted_piece = _get_piece_added_by_step(pieces, previous_placed, placed)
                if costs[previous_placed][total_height] + self.get_omission_cost(omitted_piece) == least_cost:
                    return previous_placed, band, 0
                continue

            band_costs, _costs_by_arrangement = self._get_story_row_layout_costs(band)
            costs_by_band_height = _compute_costs_by_share(band_costs, costs[previous_placed], total_height)
            height = int(costs_by_band_height.argmin())
            if costs_by_band_height[height] == least_cost:
                return previous_placed, band, height

        raise AssertionError("a page that was reached can be walked back")

    def split_column_height(self, width: int, pieces: tuple[int, ...], height: int) -> tuple[int, ...]:
        """Return the heights of the newspaper stories that are stacked above one another in one column."""
        if len(pieces) == 1:
            return (height,)
        above, below = (self._cells.get_costs_by_height(piece, width) for piece in pieces)
        costs_by_upper_height = _compute_costs_by_share(above, below, height)
        upper_height = int(costs_by_upper_height.argmin())
        return upper_height, height - upper_height
