"""Fitting one story into one cell of a page: the layout penalty at each size, and where photo and text go."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import product
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from mulin.engines.typeset.newspaper.copyfit import (
    CharWidths,
    LineBlock,
    PlacedBlock,
    break_into_lines,
    flow_into_columns,
)
from mulin.engines.typeset.newspaper.grid import COLUMNS, Grid
from mulin.engines.typeset.newspaper.headlines import SMALL, Headline, HeadlineBreakCosts, lay_out_headline
from mulin.engines.typeset.newspaper.story import Story
from mulin.engines.typeset.newspaper.table import Table, WrappedTable, wrap_table

CostsByHeight = npt.NDArray[np.int64]
"""By height in rows; `IMPOSSIBLE_COST` where it cannot be."""

IMPOSSIBLE_COST: Final = 10**9
GAP: Final = 1  # the row between two pieces
LEAST_TEXT: Final = 3  # rows of text below a photo
FILLER_ROW_RANGE: Final = (5, 9)  # rows, its gap included
CROP: Final = (0.78, 1.28)  # of a photo's own height
CAPTION: Final = 12  # points a line of a caption takes
EMPTY_LINE_COST: Final = 20  # costs of one line
FILLER_BOX_COST: Final = 60
FILLER_LINE_COST: Final = 4
APPEARANCE_COST: Final = 6
TIGHT_HEADING_COST: Final = 15  # a heading without air above it
# A story's priority runs from 1 to 10.
LEAD_PRIORITY: Final = 10
_FRONT_PAGE_PRIORITY: Final = 9  # from this priority on, a story belongs on the first page
_MAJOR_PRIORITY: Final = 8  # from this priority on, a story may have the largest headline and a photo of any width
MAX_PHOTO_ROWS: Final = 16  # rows of a photo that does not lead the paper
_EXCESS_PHOTO_ROW_COST: Final = 3 * APPEARANCE_COST  # for each row beyond those
_CAPTION_PADDING: Final = 9  # points
_MAX_EMPTY_LINES_PER_COLUMN: Final = 3
_LONG_COLUMN_ROWS: Final = 34  # every row beyond these is penalised


@dataclass(frozen=True, eq=False)
class StoryPart:
    """A story, or one part of a long story, with its text broken into lines."""

    story: Story
    part: int  # 0 for a whole story or its beginning, then 1, 2, ... for its continuations
    runs: tuple[LineBlock, ...]  # the text
    photo: tuple[int, int] | None  # pixels
    follows: str = ""  # the line that names the page of the previous part
    table: Table | None = None

    @property
    def lines(self) -> int:
        """Return the number of lines in the story part's text."""
        return sum(len(block.lines) for block in self.runs)

    @property
    def headings(self) -> int:
        """Return the number of subheadings in the story part's text."""
        return sum(block.kind == "head" for block in self.runs)


class _PhotoSize(NamedTuple):
    """A width that a photo or table may take, and the range of heights that it can have at that width."""

    columns: int
    min_rows: int
    max_rows: int


_NO_PHOTO: Final = _PhotoSize(columns=0, min_rows=0, max_rows=0)


class CellSketch(NamedTuple):
    """The layout of a story's page area before text is added. Sketches sort by cost."""

    cost: int
    air: int  # extra rows given to the headline: 0 or 1
    photo_columns: int
    photo_rows: int
    filler_rows: int
    spare_lines: int  # they go above headings or stay empty


class CellPlan(NamedTuple):
    """The layout of one story in its area of a newspaper page: photo size, filler rows and placed text."""

    cost: int
    air: int  # extra rows given to the headline: 0 or 1
    photo_columns: int
    photo_rows: int
    filler: int  # rows of filler text below the story
    white: int  # lines left empty
    text: tuple[PlacedBlock, ...]


def get_preferred_story_width(priority: int) -> int:
    """Return the preferred width in columns for a story of the given priority.

    Examples
    --------
    >>> [get_preferred_story_width(priority) for priority in (10, 8, 5, 2)]
    [4, 3, 2, 1]

    """
    if priority == LEAD_PRIORITY:
        return 4
    if priority >= 7:
        return 3
    if priority >= 4:
        return 2
    return 1


def _count_headline_sizes_to_skip(story_part: StoryPart, columns: int) -> int:
    """Return how many of the largest headline sizes are denied to a story, or to its continuation."""
    priority = story_part.story.priority
    if priority >= _MAJOR_PRIORITY:
        sizes_to_skip = 0
    elif priority >= 5:
        sizes_to_skip = 1
    else:
        sizes_to_skip = 2

    if priority < LEAD_PRIORITY:
        # A story that is wide only because the page has room gets no larger headline for it.
        sizes_to_skip += max(0, columns - get_preferred_story_width(priority))
    if story_part.part:
        sizes_to_skip += 2
    return sizes_to_skip


def _balance_column_heights(column_heights: Sequence[int], spare_lines: int) -> list[int]:
    """Take the spare lines off the columns one by one, from the last leftwards and round again.

    For example, 4 spare lines turn the heights [10, 10, 10] into [9, 9, 8].
    """
    columns = len(column_heights)
    balanced_heights = list(column_heights)
    for spare_line in range(spare_lines):
        balanced_heights[columns - 1 - spare_line % columns] -= 1
    return balanced_heights


def _place_text(story_part: StoryPart, column_heights: list[int], spare_lines: int) -> Sequence[PlacedBlock] | None:
    """Place a story's text in columns of at most `column_heights`; None if it does not fit.

    The columns have `spare_lines` more lines than the text needs. As many headings as possible get one of those above
    them, and the others are taken off the feet of the columns, so that these end level.
    """
    most_spaced_headings = min(spare_lines, story_part.headings)
    for spaced_headings in range(most_spaced_headings, -1, -1):
        shortened_heights = _balance_column_heights(column_heights, spare_lines - spaced_headings)
        placed_blocks = flow_into_columns(story_part.runs, shortened_heights, loose=spaced_headings)
        if placed_blocks is None:
            # The shortened columns hold the text only if no line is wasted. But a heading that would fall on a column's
            # last line, for example, moves to the next column and wastes that line. The full columns may still do.
            placed_blocks = flow_into_columns(story_part.runs, column_heights, loose=spaced_headings)
        if placed_blocks is not None:
            return placed_blocks
    return None


def _estimate_empty_lines(story_part: StoryPart, spare_lines: int) -> int:
    """Return how many spare lines stay empty if one goes above each heading."""
    return max(0, spare_lines - story_part.headings)


class CellLayouts:
    """The cached layouts of every story of an issue at every width.

    An `index` is a story part's position in `items`. A row runs across all of a cell's columns, and a line is one row
    of one column. `rows` is the height of the tallest page, and `fillers` says whether there are filler texts to use.
    """

    def __init__(
        self,
        grid: Grid,
        items: Sequence[StoryPart],
        seams: HeadlineBreakCosts,
        widths: CharWidths,
        *,
        fillers: bool,
        rows: int,
    ) -> None:
        self.grid = grid
        self.items = items
        self.rows = rows
        self._seams = seams
        self._widths = widths
        self._fillers = fillers
        self._heads: dict[tuple[int, int], Headline] = {}
        self._plans: dict[tuple[int, int], dict[int, CellPlan]] = {}
        self._costs: dict[tuple[int, int], CostsByHeight] = {}

    def get_headline(self, index: int, columns: int) -> Headline:
        """Return a story's headline laid out over the given number of columns."""
        if (index, columns) not in self._heads:
            story_part = self.items[index]
            sizes_to_skip = _count_headline_sizes_to_skip(story_part, columns)

            story = replace(story_part.story, byline="") if story_part.part else story_part.story
            # A continuation names the page of its previous part in place of the story's own subtitle (`deck`).
            subtitle = story_part.follows or story.deck
            self._heads[index, columns] = lay_out_headline(
                story,
                subtitle,
                columns,
                grid=self.grid,
                seams=self._seams,  # the costs of breaking a headline at each point
                widths=self._widths,
                modest=sizes_to_skip,
            )

        return self._heads[index, columns]

    def get_caption_lines(self, index: int, columns: int) -> tuple[str, ...]:
        """Return the lines of a photo's caption and credit over the given number of columns."""
        photo = self.items[index].story.photo
        if photo is None:
            return ()
        caption = f"{photo.caption}　{photo.credit} 摄" if photo.credit else photo.caption
        return break_into_lines(caption, int(self.grid.get_span_width(columns) / SMALL), 0, self._widths)

    def get_wrapped_table(self, index: int, columns: int) -> WrappedTable | None:
        """Return a story's table laid out over the given columns; None if it has none or the width is too small."""
        table = self.items[index].table
        return wrap_table(table, self.grid.get_span_width(columns), self._widths) if table else None

    def get_costs_by_height(self, index: int, columns: int) -> CostsByHeight:
        """Return a story's layout penalty at every height, for the given width."""
        if (index, columns) not in self._costs:
            # A cell's height includes the GAP below it, which may reach past the foot of the page.
            max_height = self.rows + GAP
            # The array has an entry for each height from 0 to `max_height`, and one more that stays impossible.
            # `PageSolver` uses that last index in place of a negative height when it stacks two blocks.
            costs = np.full(max_height + 2, IMPOSSIBLE_COST, dtype=np.int64)
            for height, plan in self._get_plans_by_height(index, columns).items():
                costs[height] = plan.cost
            self._costs[index, columns] = costs
        return self._costs[index, columns]

    def get_cell_plan(self, index: int, columns: int, height: int) -> CellPlan:
        """Return a story's layout in a cell of the given width and height, which the story must fit."""
        return self._get_plans_by_height(index, columns)[height]

    def _get_plans_by_height(self, index: int, columns: int) -> dict[int, CellPlan]:
        if (index, columns) not in self._plans:
            headline_rows = self.get_headline(index, columns).rows
            photo_sizes = self._list_photo_sizes(index, columns)
            plans = {}
            for height in range(headline_rows + GAP + LEAST_TEXT, self.rows + GAP + 1):
                body_rows = height - GAP - headline_rows
                plan = self._find_cheapest_plan(self.items[index], columns, body_rows, photo_sizes)
                if plan:
                    plans[height] = plan

            self._plans[index, columns] = plans

        return self._plans[index, columns]

    def _find_cheapest_plan(
        self, story_part: StoryPart, columns: int, body_rows: int, photo_sizes: Sequence[_PhotoSize]
    ) -> CellPlan | None:
        """Sketch each way to use the rows below a headline, and return the cheapest into which the text really fits."""
        sketches = []
        # `air` is an optional extra row for the headline.
        for air, photo_size in product((0, 1), photo_sizes):
            sketch = self._allocate_rows_below_headline(story_part, columns, body_rows, air, photo_size)
            if sketch:
                sketches.append(sketch)

        for sketch in sorted(sketches):
            plan = self._flow_text_into_balanced_columns(story_part, columns, body_rows, sketch)
            if plan:
                return plan
        return None

    def _list_photo_sizes(self, index: int, columns: int) -> list[_PhotoSize]:
        """Return each possible size of a story's photo, or of the table that takes a photo's place."""
        if self.items[index].table:
            spans = {max(1, columns - 1), columns}  # with one column of text beside it, or across the whole story
            tables = [(span, self.get_wrapped_table(index, span)) for span in spans]
            return [_PhotoSize(span, *table.get_row_range(self.grid.pitch)) for span, table in tables if table]

        photo = self.items[index].photo
        if photo is None:
            return [_NO_PHOTO]

        priority = self.items[index].story.priority
        # The lead's photo should be visible from across the street.
        min_span = 2 if priority == LEAD_PRIORITY and columns > 2 else 1
        widest_photo = 2 if priority < _MAJOR_PRIORITY else COLUMNS
        max_span = min(columns, widest_photo)

        pixel_width, pixel_height = photo
        min_crop, max_crop = CROP
        sizes = []
        for span in range(min_span, max_span + 1):
            photo_height = self.grid.get_span_width(span) * pixel_height / pixel_width
            caption_height = len(self.get_caption_lines(index, span)) * CAPTION + _CAPTION_PADDING
            min_rows = math.ceil((photo_height * min_crop + caption_height) / self.grid.pitch)
            max_rows = math.floor((photo_height * max_crop + caption_height) / self.grid.pitch)
            if min_rows <= max_rows:
                sizes.append(_PhotoSize(span, min_rows, max_rows))

        return sizes

    def _allocate_rows_below_headline(
        self, story_part: StoryPart, columns: int, body_rows: int, air: int, photo_size: _PhotoSize
    ) -> CellSketch | None:
        """Allocate the rows below a headline: text first, then the tallest possible photo, then a filler.

        Return None if the story does not fit, or leaves too much of the cell empty. The comments follow one example:
        3 columns of 20 rows, a text of 20 lines without headings, and a photo of 2 columns and at most 10 rows.
        """
        photo_columns, min_photo_rows, max_photo_rows = photo_size
        usable_rows = body_rows - air
        # A photo needs some text below it, but a table may stand beside its text.
        min_text_rows = 0 if story_part.table and photo_columns < columns else LEAST_TEXT

        # 1. The text, with a blank line above each heading, leaves 3 * 20 - 20 = 40 lines.
        heading_gaps = story_part.headings
        lines_after_text = columns * usable_rows - story_part.lines - heading_gaps

        # 2. The photo grows into them as far as it may. Its 10 rows leave 40 - 2 * 10 = 20 lines.
        photo_rows = 0
        if photo_columns:
            wanted_rows = max(min_photo_rows, lines_after_text // photo_columns)
            photo_rows = min(wanted_rows, max_photo_rows, usable_rows - min_text_rows)
        lines_after_photo = lines_after_text - photo_columns * photo_rows

        # 3. A filler, which is a short text in a box across all columns, gets 20 // 3 = 6 rows and leaves 2 lines.
        min_filler_rows, max_filler_rows = FILLER_ROW_RANGE
        empty_rows = lines_after_photo // columns
        filler_rows = empty_rows if self._fillers and empty_rows >= min_filler_rows else 0
        empty_lines = lines_after_photo - columns * filler_rows

        # `empty_lines` is negative in a tight cell. The text still fits if giving up the heading gaps makes up for it.
        spare_lines = empty_lines + heading_gaps
        story_rows = usable_rows - filler_rows
        does_story_fit = spare_lines >= 0 and photo_rows >= min_photo_rows and story_rows - photo_rows >= min_text_rows
        is_cell_too_large = filler_rows > max_filler_rows or empty_lines > _MAX_EMPTY_LINES_PER_COLUMN * columns
        if not does_story_fit or is_cell_too_large:
            return None

        cost = APPEARANCE_COST * air
        cost += self._compute_story_shape_penalty(story_part, columns, story_rows, photo_columns)
        cost += self._compute_excess_photo_penalty(story_part, photo_columns, photo_rows)
        cost += self._compute_spare_room_penalty(story_part, columns, filler_rows, spare_lines)
        return CellSketch(cost, air, photo_columns, photo_rows, filler_rows, spare_lines)

    def _compute_excess_photo_penalty(self, story_part: StoryPart, photo_columns: int, photo_rows: int) -> int:
        """Return the penalty for a photo that is both wide and tall, which only a front-page story should have."""
        is_lesser_story = story_part.story.priority < _FRONT_PAGE_PRIORITY
        if photo_columns > 1 and is_lesser_story and not story_part.table:
            return _EXCESS_PHOTO_ROW_COST * max(0, photo_rows - MAX_PHOTO_ROWS)
        return 0

    def _compute_spare_room_penalty(
        self, story_part: StoryPart, columns: int, filler_rows: int, spare_lines: int
    ) -> int:
        """Return the penalty for empty lines, for headings without a spare line above them, and for a filler."""
        tight_headings = max(0, story_part.headings - spare_lines)
        cost = EMPTY_LINE_COST * _estimate_empty_lines(story_part, spare_lines) + TIGHT_HEADING_COST * tight_headings
        if filler_rows:
            cost += FILLER_BOX_COST + FILLER_LINE_COST * filler_rows * columns
        return cost

    def _flow_text_into_balanced_columns(
        self, story_part: StoryPart, columns: int, body_rows: int, sketch: CellSketch
    ) -> CellPlan | None:
        """Turn a sketch into a plan by placing the text in its columns; None if the text does not fit."""
        cost, air, photo_columns, photo_rows, filler_rows, spare_lines = sketch
        text_rows = body_rows - air - filler_rows
        # The photo stands in the last columns, and leaves that many fewer rows of them for the text.
        first_photo_column = columns - photo_columns
        column_heights = [text_rows - (photo_rows if column >= first_photo_column else 0) for column in range(columns)]

        placed_blocks = _place_text(story_part, column_heights, spare_lines)
        if placed_blocks is None:
            return None

        # The sketch was charged for an estimate of the empty lines, which is now replaced by their real number.
        empty_lines = self._count_empty_lines(placed_blocks, column_heights)
        cost += EMPTY_LINE_COST * (empty_lines - _estimate_empty_lines(story_part, spare_lines))
        return CellPlan(cost, air, photo_columns, photo_rows, filler_rows, empty_lines, tuple(placed_blocks))

    def _count_empty_lines(self, placed_blocks: Sequence[PlacedBlock], column_heights: Sequence[int]) -> int:
        """Return the number of lines left empty at the bottom of the columns."""
        filled_rows = [0] * len(column_heights)
        for column, row, block in placed_blocks:
            filled_rows[column] = row + len(block.lines)
        return sum(column_heights) - sum(filled_rows)

    def _compute_story_shape_penalty(
        self, story_part: StoryPart, columns: int, body_rows: int, photo_columns: int
    ) -> int:
        """Return the penalty for a width that ill suits a story's priority or photo, or for extreme column lengths.

        The points are judgements of appearance, which only have a meaning in comparison with each other.
        """
        priority = story_part.story.priority
        preferred_columns = get_preferred_story_width(priority)
        if columns > preferred_columns:
            points = 2 * (columns - preferred_columns)
        else:
            points_per_missing_column = 30 if priority >= _MAJOR_PRIORITY else 5
            points = points_per_missing_column * (preferred_columns - columns)

        # The wider a story is, the deeper it must be to avoid a flat strip: 4 rows for 1 column, 12 rows for 5.
        least_rows = 2 + 2 * columns
        rows_too_many = max(0, body_rows - _LONG_COLUMN_ROWS)
        rows_too_few = max(0, least_rows - body_rows)
        points += rows_too_many + rows_too_few

        if photo_columns and not story_part.table:
            if photo_columns > 2 and priority < _FRONT_PAGE_PRIORITY:  # the widest photos are for front-page stories
                points += 8
            if photo_columns == 1 and columns > 1:  # a narrow photo in a wide story
                if priority >= _FRONT_PAGE_PRIORITY:
                    points += 60
                elif priority == _MAJOR_PRIORITY:
                    points += 20
                else:
                    points += 2
            is_photo_as_wide_as_page = photo_columns == columns == COLUMNS
            if is_photo_as_wide_as_page:  # a photo with text beside it is slightly preferred
                points += 2

        return APPEARANCE_COST * points
