"""Dividing the room below a story's headline between its text, its figure and a filler.

A figure is the story's photo or table; it stands at the top of the last columns. A filler is a short text in a box
across the foot of all columns. A row runs across all columns, and a line is one row of one column.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import product
from typing import Final, NamedTuple

from mulin.engines.typeset.newspaper import cell_costs
from mulin.engines.typeset.newspaper.copyfit import PlacedBlock, flow_into_columns
from mulin.engines.typeset.newspaper.story_parts import StoryPart

MIN_TEXT_ROWS: Final = 3
FILLER_ROW_RANGE: Final = (5, 9)  # the blank row above it included
_MAX_EMPTY_LINES_PER_COLUMN: Final = 3


class FigureSize(NamedTuple):
    """A width that a figure may take, and the range of heights that it can have at that width."""

    columns: int
    min_rows: int
    max_rows: int


NO_FIGURE: Final = FigureSize(columns=0, min_rows=0, max_rows=0)


class Division(NamedTuple):
    """The room that each thing below a headline gets. The text gets the rest."""

    extra_headline_rows: int  # 0 or 1; the headline can take up a spare row, so that the story fills its box
    figure_columns: int
    figure_rows: int
    filler_rows: int


class CellPlan(NamedTuple):
    """A division of the room, with the text placed in it."""

    cost: int
    division: Division
    text: tuple[PlacedBlock, ...]
    empty_lines: int
    text_columns: int = 1  # how many columns each line spans


@dataclass(frozen=True)
class CellBody:
    """The room below the headline of a story part."""

    story_part: StoryPart
    columns: int
    rows: int
    has_fillers: bool  # whether the issue has any filler texts

    def find_cheapest_plan(self, figure_sizes: Sequence[FigureSize]) -> CellPlan | None:
        """Return the plan of the division that promises the lowest cost among those into which the text really fits."""
        estimates = []
        for extra_headline_rows, figure_size in product((0, 1), figure_sizes):
            division = self._divide_rows(extra_headline_rows, figure_size)
            if self._is_acceptable(division, figure_size):
                estimated_cost = self._compute_cost(division, self._estimate_empty_lines(division))
                estimates.append((estimated_cost, division))

        for _estimated_cost, division in sorted(estimates):
            plan = self._build_plan(division)
            if plan:
                return plan
        return None

    def _divide_rows(self, extra_headline_rows: int, figure_size: FigureSize) -> Division:
        """Give the text what it needs, then the figure as much as it can take, and the rest to a filler."""
        usable_rows = self.rows - extra_headline_rows
        # The text would like a blank line above each subheading.
        text_lines = self.story_part.line_count + self.story_part.subheading_count
        lines_after_text = self.columns * usable_rows - text_lines

        figure_rows = 0
        if figure_size.columns:
            wanted_rows = max(figure_size.min_rows, lines_after_text // figure_size.columns)
            available_rows = usable_rows - self._get_min_rows_below_figure(figure_size)
            figure_rows = min(wanted_rows, figure_size.max_rows, available_rows)
        lines_after_figure = lines_after_text - figure_size.columns * figure_rows

        min_filler_rows, _max_filler_rows = FILLER_ROW_RANGE
        empty_rows = lines_after_figure // self.columns
        filler_rows = empty_rows if self.has_fillers and empty_rows >= min_filler_rows else 0

        return Division(extra_headline_rows, figure_size.columns, figure_rows, filler_rows)

    def _get_min_rows_below_figure(self, figure_size: FigureSize) -> int:
        is_table_beside_text = self.story_part.table and figure_size.columns < self.columns
        return 0 if is_table_beside_text else MIN_TEXT_ROWS

    def _is_acceptable(self, division: Division, figure_size: FigureSize) -> bool:
        """Return whether the text and the figure have enough room, and not too much is left over."""
        rows_below_figure = self._count_story_rows(division) - division.figure_rows
        _min_filler_rows, max_filler_rows = FILLER_ROW_RANGE
        return (
            self._count_spare_lines(division) >= 0
            and division.figure_rows >= figure_size.min_rows
            and rows_below_figure >= self._get_min_rows_below_figure(figure_size)
            and division.filler_rows <= max_filler_rows
            and self._estimate_empty_lines(division) <= _MAX_EMPTY_LINES_PER_COLUMN * self.columns
        )

    def _count_story_rows(self, division: Division) -> int:
        """Return the number of rows that the text and the figure share."""
        return self.rows - division.extra_headline_rows - division.filler_rows

    def _count_spare_lines(self, division: Division) -> int:
        """Return how many more lines the text gets than it has; negative if it gets too few."""
        story_lines = self.columns * self._count_story_rows(division)
        figure_lines = division.figure_columns * division.figure_rows
        return story_lines - figure_lines - self.story_part.line_count

    def _estimate_empty_lines(self, division: Division) -> int:
        """Return how many spare lines stay empty if one goes above each subheading."""
        return max(0, self._count_spare_lines(division) - self.story_part.subheading_count)

    def _compute_cost(self, division: Division, empty_lines: int) -> int:
        priority = self.story_part.story.priority
        cost = cell_costs.BLEMISH_COST * division.extra_headline_rows
        cost += cell_costs.EMPTY_LINE_COST * empty_lines
        cost += cell_costs.compute_shape_cost(priority, self.columns, self._count_story_rows(division))
        cost += cell_costs.compute_filler_cost(self.columns, division.filler_rows)
        cost += cell_costs.compute_tight_subheadings_cost(self.story_part, self._count_spare_lines(division))

        is_figure_a_photo = division.figure_columns and not self.story_part.table
        if is_figure_a_photo:
            cost += cell_costs.compute_photo_cost(priority, self.columns, division.figure_columns, division.figure_rows)
        return cost

    def _build_plan(self, division: Division) -> CellPlan | None:
        """Place the text in the room that a division leaves it; None if it does not fit."""
        full_height = self._count_story_rows(division)
        full_columns = [full_height] * (self.columns - division.figure_columns)
        columns_below_figure = [full_height - division.figure_rows] * division.figure_columns
        column_heights = full_columns + columns_below_figure

        placed_blocks = _place_text(self.story_part, column_heights, self._count_spare_lines(division))
        if placed_blocks is None:
            return None

        empty_lines = _count_empty_lines(placed_blocks, column_heights)
        return CellPlan(self._compute_cost(division, empty_lines), division, tuple(placed_blocks), empty_lines)


def _place_text(story_part: StoryPart, column_heights: list[int], spare_lines: int) -> Sequence[PlacedBlock] | None:
    """Place a story's text in columns of at most `column_heights`; None if it does not fit.

    As many subheadings as possible get a spare line above them. The other spare lines are taken off the feet of the
    columns, so that these end level.
    """
    most_spaced_subheadings = min(spare_lines, story_part.subheading_count)
    for spaced_subheadings in range(most_spaced_subheadings, -1, -1):
        level_heights = _balance_column_heights(column_heights, spare_lines - spaced_subheadings)
        # The level columns hold the text only if no line is wasted. But a subheading that would fall on a column's
        # last line, for example, moves to the next column and wastes that line. The full columns may still do.
        for heights in (level_heights, column_heights):
            placed_blocks = flow_into_columns(story_part.text_blocks, heights, loose=spaced_subheadings)
            if placed_blocks is not None:
                return placed_blocks
    return None


def _balance_column_heights(column_heights: Sequence[int], spare_lines: int) -> list[int]:
    """Take the spare lines off the columns one by one, from the last leftwards and round again.

    For example, 4 spare lines turn the heights [10, 10, 10] into [9, 9, 8].
    """
    columns = len(column_heights)
    balanced_heights = list(column_heights)
    for spare_line in range(spare_lines):
        balanced_heights[columns - 1 - spare_line % columns] -= 1
    return balanced_heights


def _count_empty_lines(placed_blocks: Sequence[PlacedBlock], column_heights: Sequence[int]) -> int:
    """Return the number of lines left empty at the bottom of the columns."""
    filled_heights = [0] * len(column_heights)
    for column, row, block in placed_blocks:
        filled_heights[column] = row + len(block.lines)
    return sum(column_heights) - sum(filled_heights)
