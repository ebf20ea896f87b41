"""The plans of a story whose text stands in one block, beside or below its figure, and is never split into columns."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from mulin.engines.typeset.newspaper.cell_costs import BLEMISH_COST, EMPTY_LINE_COST
from mulin.engines.typeset.newspaper.cell_plans import CellPlan, Division, FigureSize
from mulin.engines.typeset.newspaper.copyfit import LineBlock, PlacedBlock
from mulin.engines.typeset.newspaper.grid import COLUMNS
from mulin.engines.typeset.newspaper.story_parts import LEAD_PRIORITY, StoryPart

_MAX_SPARE_ROWS: Final = 5
_EASY_LINE_LENGTH: Final = 36  # characters
_LEAD_PHOTO_COLUMNS: Final = 3
_SMALL_LEAD_BLEMISHES: Final = 40  # for each column that the lead or its photo lacks


def find_single_block_plan(
    story_part: StoryPart, columns: int, rows: int, figure_sizes: Sequence[FigureSize]
) -> CellPlan | None:
    """Return the cheapest plan for the rows below a headline; None if they are too few or far too many."""
    plans = [plan for size in figure_sizes if (plan := _build_plan(story_part, columns, rows, size))]
    return min(plans, key=lambda plan: plan.cost, default=None)


def _build_plan(story_part: StoryPart, columns: int, rows: int, figure: FigureSize) -> CellPlan | None:
    is_below_figure = figure.columns == columns
    text_columns = columns if is_below_figure else columns - figure.columns
    blocks = story_part.blocks_by_width.get(text_columns)
    if blocks is None:
        return None

    text_rows = sum(len(block.lines) for block in blocks)
    figure_rows = min(figure.max_rows, rows - text_rows if is_below_figure else rows)
    text_top = figure_rows if is_below_figure else 0
    spare_rows = rows - max(figure_rows, text_top + text_rows)
    if figure_rows < figure.min_rows or not 0 <= spare_rows <= _MAX_SPARE_ROWS:
        return None

    # Empty lines cost less here than at the foot of the page, and more as they gather, so that they are spread evenly.
    empty_lines = columns * rows - text_columns * text_rows - figure.columns * figure_rows
    cost = EMPTY_LINE_COST * empty_lines // 2 + columns * spare_rows**2
    cost += BLEMISH_COST * _count_blemishes(story_part, columns, figure.columns, blocks)

    division = Division(0, figure.columns, figure_rows, filler_rows=0)
    text = tuple(_stack_blocks(blocks, columns - text_columns, text_top))
    return CellPlan(cost, division, text, empty_lines, text_columns)


def _count_blemishes(story_part: StoryPart, columns: int, figure_columns: int, blocks: Sequence[LineBlock]) -> int:
    longest_line = max(len(line) for block in blocks for line in block.lines)
    blemishes = max(0, longest_line - _EASY_LINE_LENGTH) // 2

    if story_part.story.priority == LEAD_PRIORITY:
        blemishes += _SMALL_LEAD_BLEMISHES * (COLUMNS - columns)
        if story_part.photo_pixels:
            blemishes += _SMALL_LEAD_BLEMISHES * max(0, _LEAD_PHOTO_COLUMNS - figure_columns)
            blemishes += 10 * max(0, figure_columns - _LEAD_PHOTO_COLUMNS)  # only to use spare room
    elif story_part.photo_pixels:  # it should neither be a stamp nor outdo the lead's
        blemishes += 8 * (figure_columns - 2) ** 2
    return blemishes


def _stack_blocks(blocks: Sequence[LineBlock], column: int, row: int) -> Iterator[PlacedBlock]:
    for block in blocks:
        yield column, row, block
        row += len(block.lines)
