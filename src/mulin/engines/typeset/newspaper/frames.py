"""Converting solved pages to frames: the position of every headline, photo and block of lines.

A page is a stack of bands. A band holds columns of different widths side by side, and each column stacks pieces.
A piece is a story or one part of a story, given as its index in `cells.story_parts`.
"""

from __future__ import annotations

from typing import Final

from mulin.engines.typeset.newspaper.cells import GAP, CellLayouts
from mulin.engines.typeset.newspaper.grid import COLUMNS, Grid
from mulin.engines.typeset.newspaper.layout import Box, Frame
from mulin.engines.typeset.newspaper.pages import PageSolver, SolvedPage

# In rows of normal print.
MASTHEAD_ROWS: Final = 10  # of the first page
_MASTHEAD_ROWS_WITHOUT_TEASERS: Final = 7.2
FOLIO_ROWS: Final = 2  # of the others
FOOT_ROWS: Final = 1.5  # of the first page


def list_story_rows(grid: Grid, pages: int) -> list[range]:
    """Return, for each page, the rows between its head and its foot."""
    masthead_rows = MASTHEAD_ROWS if pages > 1 else _MASTHEAD_ROWS_WITHOUT_TEASERS
    front_page = range(grid.count_rows_for(masthead_rows), grid.rows - grid.count_rows_for(FOOT_ROWS))
    inner_page = range(grid.count_rows_for(FOLIO_ROWS), grid.rows)
    return [front_page] + [inner_page] * (pages - 1)


def find_empty_rows_at_page_bottom(page: SolvedPage, rows: range) -> Box | None:
    """Return the box of rows at the foot of a page that no story fills, or None."""
    if page.strip <= GAP:  # `strip` is the number of empty rows at the foot
        return None

    empty_rows = page.strip - GAP
    return Box(column=0, row=rows.stop - empty_rows, columns=COLUMNS, rows=empty_rows)


def position_stories_on_page(
    cells: CellLayouts, pages: PageSolver, number: int, page: SolvedPage, first_row: int
) -> list[Frame]:
    """Position the stories of page `number` (from 0), mirroring every other band so that wide ones do not line up."""
    frames = []
    row = first_row
    for band_index, band in enumerate(page.bands):
        column = 0
        is_mirrored = (band_index + number) % 2 == 1
        band_columns = band.columns[::-1] if is_mirrored else band.columns
        for width, pieces in band_columns:
            top = row
            heights = pages.split_column_height(width, pieces, band.height)
            for piece, height in zip(pieces, heights, strict=True):
                frames.append(_build_positioned_story_frame(cells, piece, Box(column, top, width, height)))
                top += height
            column += width
        row += band.height

    return frames


def _build_positioned_story_frame(cells: CellLayouts, piece: int, box: Box) -> Frame:
    """Convert a story's layout within its `box` to columns and rows of the page.

    From the top, the box has the headline, the text, any filler, and the `GAP` row that parts it from the next story.
    The figure, a photo or a table, takes the top of the rightmost text columns. Either one's box is `Frame.photo`.
    Beside a text in one block it stands on the left, and the plan has placed that text clear of it.
    """
    plan = cells.get_cell_plan(piece, box.columns, box.rows)
    division = plan.division
    headline = cells.get_headline(piece, box.columns)
    top = box.row + headline.rows + division.extra_headline_rows
    is_flowing = not cells.story_parts[piece].blocks_by_width
    first_figure_column = box.columns - division.figure_columns if is_flowing else 0

    # `plan.text` counts columns from the left of the box, and rows from where the text of that column begins.
    text = []
    for column, row, block in plan.text:
        rows_of_figure_above = division.figure_rows if is_flowing and column >= first_figure_column else 0
        text.append((box.column + column, top + row + rows_of_figure_above, block))

    photo = None
    caption: tuple[str, ...] = ()
    table = None
    if division.figure_columns:
        photo = Box(box.column + first_figure_column, top, division.figure_columns, division.figure_rows)
        caption = cells.get_caption_lines(piece, division.figure_columns)
        table = cells.get_wrapped_table(piece, division.figure_columns)

    filler = None
    if division.filler_rows:
        filler_top = box.row + box.rows - GAP - division.filler_rows
        filler = Box(box.column, filler_top, box.columns, division.filler_rows)

    return Frame(
        story=cells.story_parts[piece].story,
        part=cells.story_parts[piece].part,
        box=box,
        head=headline,
        air=division.extra_headline_rows,
        photo=photo,
        caption=caption,
        table=table,
        text=tuple(text),
        filler=filler,
        white=plan.empty_lines,
        text_columns=plan.text_columns,
    )
