"""Fitting one story into one cell of a page: the layout penalty at each size, and where photo and text go."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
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
LEAD_PRIORITY: Final = 10
MAX_PHOTO_ROWS: Final = 16  # rows of a photo that does not lead the paper


@dataclass(frozen=True, eq=False)
class StoryPart:
    """A story, or one part of a long story, with its text broken into lines."""

    story: Story
    part: int
    runs: tuple[LineBlock, ...]
    photo: tuple[int, int] | None  # pixels
    follows: str = ""  # where the part before it stands
    table: Table | None = None

    @property
    def lines(self) -> int:
        """Return the number of lines in the story part's text."""
        return sum(len(run.lines) for run in self.runs)

    @property
    def headings(self) -> int:
        """Return the number of subheadings in the story part's text."""
        return sum(run.kind == "head" for run in self.runs)


class CellSketch(NamedTuple):
    """The layout of a story's page area before text is added; `spare` lines go above headings or stay empty."""

    cost: int
    air: int
    across: int
    rows: int
    filler: int
    spare: int


class CellPlan(NamedTuple):
    """The layout of one story in its area of a newspaper page: photo size, filler rows and placed text."""

    cost: int
    air: int
    photo_columns: int
    photo_rows: int
    filler: int
    white: int
    text: tuple[PlacedBlock, ...]


def get_preferred_story_width(priority: int) -> int:
    """Return the preferred width in columns for a story of the given priority.

    Examples
    --------
    >>> [get_preferred_story_width(priority) for priority in (10, 8, 5, 2)]
    [4, 3, 2, 1]

    """
    return 4 if priority == 10 else 3 if priority >= 7 else 2 if priority >= 4 else 1


class CellLayouts:
    """The cached layouts of every story of an issue at every width."""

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
            item = self.items[index]
            weight = item.story.priority
            modest = 0 if weight >= 8 else 1 if weight >= 5 else 2
            if weight < LEAD_PRIORITY:  # standing wide for want of others makes nothing more important
                modest += max(0, columns - get_preferred_story_width(weight))
            story = replace(item.story, byline="") if item.part else item.story
            self._heads[index, columns] = lay_out_headline(
                story,
                item.follows or story.deck,
                columns,
                grid=self.grid,
                seams=self._seams,
                widths=self._widths,
                modest=modest + 2 * bool(item.part),
            )
        return self._heads[index, columns]

    def get_caption_lines(self, index: int, columns: int) -> tuple[str, ...]:
        """Return the lines of a photo's caption and credit over the given number of columns."""
        photo = self.items[index].story.photo
        if photo is None:
            return ()
        words = f"{photo.caption}　{photo.credit} 摄" if photo.credit else photo.caption
        return break_into_lines(words, int(self.grid.get_span_width(columns) / SMALL), 0, self._widths)

    def get_wrapped_table(self, index: int, columns: int) -> WrappedTable | None:
        """Return a story's table laid out over the given columns; None if it has none or the width is too small."""
        table = self.items[index].table
        return wrap_table(table, self.grid.get_span_width(columns), self._widths) if table else None

    def get_costs_by_height(self, index: int, columns: int) -> CostsByHeight:
        """Return a story's layout penalty at every height, for the given width."""
        if (index, columns) not in self._costs:
            costs = np.full(self.rows + GAP + 2, IMPOSSIBLE_COST, dtype=np.int64)
            for height, plan in self._get_plans_by_height(index, columns).items():
                costs[height] = plan.cost
            self._costs[index, columns] = costs
        return self._costs[index, columns]

    def get_cell_plan(self, index: int, columns: int, height: int) -> CellPlan:
        """Return a story's layout in a cell of the given width and height, which the story must fit."""
        return self._get_plans_by_height(index, columns)[height]

    def _get_plans_by_height(self, index: int, columns: int) -> dict[int, CellPlan]:
        if (index, columns) not in self._plans:
            head = self.get_headline(index, columns).rows
            shapes = self._list_photo_sizes(index, columns)
            found = {}
            for height in range(head + GAP + LEAST_TEXT, self.rows + GAP + 1):
                body = height - GAP - head
                sketches = [
                    sketch
                    for air in (0, 1)
                    for shape in shapes
                    if (
                        sketch := self._allocate_rows_below_headline(self.items[index], columns, body - air, air, shape)
                    )
                ]
                poured = (
                    self._flow_text_into_balanced_columns(self.items[index], columns, body, sketch)
                    for sketch in sorted(sketches)
                )
                if plan := next(filter(None, poured), None):
                    found[height] = plan
            self._plans[index, columns] = found
        return self._plans[index, columns]

    def _list_photo_sizes(self, index: int, columns: int) -> list[tuple[int, int, int]]:
        """Return each possible size of a story's photo or table as (columns, fewest rows, most rows)."""
        if self.items[index].table:
            tables = [(across, self.get_wrapped_table(index, across)) for across in {max(1, columns - 1), columns}]
            return [(across, *table.get_row_range(self.grid.pitch)) for across, table in tables if table]
        photo = self.items[index].photo
        if photo is None:
            return [(0, 0, 0)]
        shapes = []
        weight = self.items[index].story.priority
        least_across = 2 if weight == LEAD_PRIORITY and columns > 2 else 1  # the lead is seen from across the street
        for across in range(least_across, min(columns, 2 if weight < 8 else COLUMNS) + 1):
            high = self.grid.get_span_width(across) * photo[1] / photo[0]
            below = len(self.get_caption_lines(index, across)) * CAPTION + 9
            least, most = ((high * crop + below) / self.grid.pitch for crop in CROP)
            if math.ceil(least) <= math.floor(most):
                shapes.append((across, math.ceil(least), math.floor(most)))
        return shapes

    def _allocate_rows_below_headline(
        self, item: StoryPart, columns: int, body: int, air: int, shape: tuple[int, int, int]
    ) -> CellSketch | None:
        """Allocate the rows below a headline: text first, then the tallest possible photo, then a filler."""
        across, least, most = shape
        spare = columns * body - item.lines
        under = 0 if item.table and across < columns else LEAST_TEXT  # a table may stand beside its text
        rows = min(most, max(least, (spare - item.headings) // across), body - under) if across else 0
        spare -= across * rows
        if spare < 0 or rows < least:
            return None
        filler = 0
        if self._fillers and (spare - item.headings) // columns >= FILLER_ROW_RANGE[0]:
            filler = (spare - item.headings) // columns
            spare -= filler * columns
        if filler > FILLER_ROW_RANGE[1] or spare > 3 * columns + item.headings or body - filler - rows < under:
            return None
        cost = (
            EMPTY_LINE_COST * max(0, spare - item.headings)
            + TIGHT_HEADING_COST * max(0, item.headings - spare)
            + APPEARANCE_COST * air
            + self._compute_story_shape_penalty(item, columns, body - filler, across)
            + 3
            * APPEARANCE_COST
            * max(0, rows - MAX_PHOTO_ROWS)
            * (across > 1 and item.story.priority < 9 and not item.table)
        )
        cost += FILLER_BOX_COST + FILLER_LINE_COST * filler * columns if filler else 0
        return CellSketch(cost, air, across, rows, filler, spare)

    def _flow_text_into_balanced_columns(
        self, item: StoryPart, columns: int, body: int, sketch: CellSketch
    ) -> CellPlan | None:
        """Flow the text into balanced columns; spare lines go above headings first, then to the last columns."""
        cost, air, across, rows, filler, spare = sketch
        rooms = [body - air - filler - (rows if column >= columns - across else 0) for column in range(columns)]
        for loose in range(min(spare, item.headings), -1, -1):
            level = list(rooms)
            for gone in range(spare - loose):
                level[-1 - gone % columns] -= 1
            for tried in (level, rooms):
                placed = flow_into_columns(item.runs, tried, loose)
                if placed is not None:
                    white = self._count_empty_lines(placed, rooms)
                    cost += EMPTY_LINE_COST * (white - max(0, spare - item.headings))
                    return CellPlan(cost, air, across, rows, filler, white, tuple(placed))
        return None

    def _count_empty_lines(self, placed: Sequence[PlacedBlock], rooms: Sequence[int]) -> int:
        """Return the number of lines left empty at the bottom of the columns."""
        feet = [0] * len(rooms)
        for column, row, run in placed:
            feet[column] = row + len(run.lines)
        return sum(rooms) - sum(feet)

    def _compute_story_shape_penalty(self, item: StoryPart, columns: int, body: int, across: int) -> int:
        """Return the penalty for a width that ill suits a story's priority or photo, or for extreme column lengths."""
        weight = item.story.priority
        wider = columns - get_preferred_story_width(weight)
        cost = wider * 2 * APPEARANCE_COST if wider > 0 else -wider * (30 if weight >= 8 else 5) * APPEARANCE_COST
        cost += APPEARANCE_COST * max(0, body - 34) + APPEARANCE_COST * max(0, 2 + 2 * columns - body)
        if across and not item.table:
            cost += 8 * APPEARANCE_COST * (across > 2 and weight < 9)  # the lead has the largest photo
            cost += (60 if weight >= 9 else 20 if weight == 8 else 2) * APPEARANCE_COST * (
                across == 1 < columns
            ) + 2 * APPEARANCE_COST * (across == columns == COLUMNS)
        return cost
