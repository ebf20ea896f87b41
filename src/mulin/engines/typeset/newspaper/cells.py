"""The layout of each story in every cell that it may get. A cell is a rectangle of a page's columns and rows."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

import numpy as np
import numpy.typing as npt

from mulin.engines.typeset.newspaper.cell_costs import IMPOSSIBLE_COST
from mulin.engines.typeset.newspaper.cell_plans import MIN_TEXT_ROWS, NO_FIGURE, CellBody, CellPlan, FigureSize
from mulin.engines.typeset.newspaper.copyfit import CharWidths, break_into_lines
from mulin.engines.typeset.newspaper.grid import COLUMNS, Grid
from mulin.engines.typeset.newspaper.headlines import Headline, HeadlineBreakCosts, lay_out_headline
from mulin.engines.typeset.newspaper.single_block import find_single_block_plan
from mulin.engines.typeset.newspaper.story_parts import (
    LEAD_PRIORITY,
    MAJOR_PRIORITY,
    StoryPart,
    get_preferred_story_width,
)
from mulin.engines.typeset.newspaper.table import WrappedTable, wrap_table

CostsByHeight = npt.NDArray[np.int64]
"""By height in rows; `IMPOSSIBLE_COST` where it cannot be."""

GAP: Final = 1  # the empty row at the foot of a cell, which parts it from the next
_CROP_RANGE: Final = (0.78, 1.28)  # of a photo's own height


def _count_headline_sizes_to_skip(story_part: StoryPart, columns: int) -> int:
    """Return how many of the largest headline sizes are denied to a story, or to its continuation."""
    priority = story_part.story.priority
    if priority >= MAJOR_PRIORITY:
        sizes_to_skip = 0
    elif priority >= 5:
        sizes_to_skip = 1
    else:
        sizes_to_skip = 2

    if priority < LEAD_PRIORITY:
        # A story that is wide only because the page has room gets no larger headline for it.
        sizes_to_skip += max(0, columns - get_preferred_story_width(priority))
        if story_part.blocks_by_width:  # a few lines of text cannot carry a large headline
            sizes_to_skip += 3
    if story_part.is_continuation:
        sizes_to_skip += 2
    return sizes_to_skip


class CellLayouts:
    """The cached layouts of every story of an issue at every width. An `index` is a position in `story_parts`."""

    def __init__(
        self,
        grid: Grid,
        story_parts: Sequence[StoryPart],
        headline_break_costs: HeadlineBreakCosts,
        char_widths: CharWidths,
        *,
        has_fillers: bool,
        tallest_page_rows: int,
    ) -> None:
        self.grid = grid
        self.story_parts = story_parts
        self.max_height = tallest_page_rows + GAP  # a cell's gap may reach past the foot of the page
        self._headline_break_costs = headline_break_costs
        self._char_widths = char_widths
        self._has_fillers = has_fillers

        # Each cache is keyed by index and number of columns.
        self._headlines: dict[tuple[int, int], Headline] = {}
        self._plans: dict[tuple[int, int], dict[int, CellPlan]] = {}
        self._costs: dict[tuple[int, int], CostsByHeight] = {}

    def get_costs_by_height(self, index: int, columns: int) -> CostsByHeight:
        """Return the cost of a story's layout at every height, for the given width."""
        if (index, columns) not in self._costs:
            # The array has an entry for each height from 0 to `max_height`, and one more that stays impossible.
            # `PageSolver` uses that last index in place of a negative height when it stacks two blocks.
            costs = np.full(self.max_height + 2, IMPOSSIBLE_COST, dtype=np.int64)
            for height, plan in self._get_plans_by_height(index, columns).items():
                costs[height] = plan.cost
            self._costs[index, columns] = costs
        return self._costs[index, columns]

    def get_cell_plan(self, index: int, columns: int, height: int) -> CellPlan:
        """Return a story's layout in a cell of the given width and height, which the story must fit."""
        return self._get_plans_by_height(index, columns)[height]

    def get_headline(self, index: int, columns: int) -> Headline:
        """Return a story's headline laid out over the given number of columns."""
        if (index, columns) not in self._headlines:
            self._headlines[index, columns] = self._build_headline(self.story_parts[index], columns)
        return self._headlines[index, columns]

    def get_caption_lines(self, index: int, columns: int) -> tuple[str, ...]:
        """Return the lines of a photo's caption and credit over the given number of columns."""
        photo = self.story_parts[index].story.photo
        if photo is None:
            return ()

        caption = f"{photo.caption}　{photo.credit} 摄" if photo.credit else photo.caption
        characters_per_line = int(self.grid.get_span_width(columns) / self.grid.small_size)
        return break_into_lines(caption, characters_per_line, 0, self._char_widths)

    def get_wrapped_table(self, index: int, columns: int) -> WrappedTable | None:
        """Return a story's table laid out over the given columns; None if it has none or the width is too small."""
        table = self.story_parts[index].table
        return wrap_table(table, self.grid.get_span_width(columns), self._char_widths) if table else None

    def _build_headline(self, story_part: StoryPart, columns: int) -> Headline:
        story = story_part.story
        if story_part.is_continuation:
            story = replace(story, byline="")

        own_subtitle = story.deck
        return lay_out_headline(
            story,
            story_part.continued_from or own_subtitle,
            columns,
            grid=self.grid,
            seams=self._headline_break_costs,
            widths=self._char_widths,
            modest=_count_headline_sizes_to_skip(story_part, columns),
        )

    def _get_plans_by_height(self, index: int, columns: int) -> dict[int, CellPlan]:
        if (index, columns) not in self._plans:
            self._plans[index, columns] = self._build_plans_by_height(index, columns)
        return self._plans[index, columns]

    def _build_plans_by_height(self, index: int, columns: int) -> dict[int, CellPlan]:
        """Return the cheapest plan for each height of cell that a story can fill."""
        headline_and_gap_rows = self.get_headline(index, columns).rows + GAP
        figure_sizes = self._list_figure_sizes(index, columns)

        story_part = self.story_parts[index]
        least_body_rows = 1 if story_part.blocks_by_width else MIN_TEXT_ROWS

        plans = {}
        for height in range(headline_and_gap_rows + least_body_rows, self.max_height + 1):
            body_rows = height - headline_and_gap_rows
            if story_part.blocks_by_width:
                plan = find_single_block_plan(story_part, columns, body_rows, figure_sizes)
            else:
                plan = CellBody(story_part, columns, body_rows, self._has_fillers).find_cheapest_plan(figure_sizes)
            if plan:
                plans[height] = plan
        return plans

    def _list_figure_sizes(self, index: int, story_columns: int) -> list[FigureSize]:
        """Return each possible size of a story's figure: its table if it has one, or else its photo."""
        story_part = self.story_parts[index]
        if story_part.table:
            return self._list_table_sizes(index, story_columns)
        if story_part.photo_pixels:
            return self._list_photo_sizes(index, story_columns, story_part.photo_pixels)
        return [NO_FIGURE]

    def _list_table_sizes(self, index: int, story_columns: int) -> list[FigureSize]:
        columns_beside_text = max(1, story_columns - 1)
        sizes = []
        for table_columns in range(columns_beside_text, story_columns + 1):
            if table := self.get_wrapped_table(index, table_columns):
                min_rows, max_rows = table.get_row_range(self.grid.pitch)
                sizes.append(FigureSize(table_columns, min_rows, max_rows))
        return sizes

    def _list_photo_sizes(self, index: int, story_columns: int, pixels: tuple[int, int]) -> list[FigureSize]:
        priority = self.story_parts[index].story.priority
        # The lead's photo should be visible from across the street.
        min_columns = 2 if priority == LEAD_PRIORITY and story_columns > 2 else 1
        columns_allowed_by_priority = 3 if priority < MAJOR_PRIORITY else COLUMNS
        max_columns = min(story_columns, columns_allowed_by_priority)

        pixel_width, pixel_height = pixels
        min_crop, max_crop = _CROP_RANGE
        min_crop = min(min_crop, pixel_width / pixel_height)  # a phone's upright photo may be cut to a square
        points_per_row = self.grid.pitch
        sizes = []
        for photo_columns in range(min_columns, max_columns + 1):
            photo_points = self.grid.get_span_width(photo_columns) * pixel_height / pixel_width
            caption_lines = self.get_caption_lines(index, photo_columns)
            caption_points = self.grid.get_caption_height(len(caption_lines))

            min_rows = math.ceil((photo_points * min_crop + caption_points) / points_per_row)
            max_rows = math.floor((photo_points * max_crop + caption_points) / points_per_row)
            if min_rows <= max_rows:
                sizes.append(FigureSize(photo_columns, min_rows, max_rows))

        return sizes
