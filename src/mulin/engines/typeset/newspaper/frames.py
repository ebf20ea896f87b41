"""Converting solved pages to frames: the position of every headline, photo and block of lines.

A page is a stack of bands. A band holds columns of different widths side by side, and each column stacks pieces.
A piece is a story or one part of a story, given as its index in `cells.items`.
"""

from __future__ import annotations

from typing import Final

from mulin.engines.typeset.newspaper.cells import GAP, CellLayouts
from mulin.engines.typeset.newspaper.grid import COLUMNS, Grid
from mulin.engines.typeset.newspaper.layout import Box, Frame
from mulin.engines.typeset.newspaper.pages import PageSolver, SolvedPage

MASTHEAD_ROWS: Final = 10  # rows of the first page
FOLIO_ROWS: Final = 2  # rows of the others


def find_empty_rows_at_page_bottom(page: SolvedPage, grid: Grid) -> Box | None:
    """Return the box of rows at the foot of a page that no story fills, or None."""
    if page.strip <= GAP:  # `strip` is the number of empty rows at the foot
        return None

    empty_rows = page.strip - GAP
    return Box(column=0, row=grid.rows - empty_rows, columns=COLUMNS, rows=empty_rows)


def position_stories_on_page(cells: CellLayouts, pages: PageSolver, number: int, page: SolvedPage) -> list[Frame]:
    """Position the stories of page `number` (from 0), mirroring every other band so that wide ones do not line up."""
    frames = []
    row = MASTHEAD_ROWS if number == 0 else FOLIO_ROWS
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
    A photo takes the top of the rightmost text columns. A table takes the place of a photo, and uses the same fields.
    """
    plan = cells.get_cell_plan(piece, box.columns, box.rows)
    headline = cells.get_headline(piece, box.columns)
    top = box.row + headline.rows + plan.air  # `air` is extra rows given to the headline
    first_photo_column = box.columns - plan.photo_columns

    # `plan.text` counts columns from the left of the box, and rows from where the text of that column begins.
    text = []
    for column, row, block in plan.text:
        rows_of_photo_above = plan.photo_rows if column >= first_photo_column else 0
        text.append((box.column + column, top + row + rows_of_photo_above, block))

    photo = None
    caption: tuple[str, ...] = ()
    table = None
    if plan.photo_columns:
        photo = Box(box.column + first_photo_column, top, plan.photo_columns, plan.photo_rows)
        caption = cells.get_caption_lines(piece, plan.photo_columns)
        table = cells.get_wrapped_table(piece, plan.photo_columns)

    filler = None
    if plan.filler:  # the rows of filler text below the story
        filler_top = box.row + box.rows - GAP - plan.filler
        filler = Box(box.column, filler_top, box.columns, plan.filler)

    return Frame(
        story=cells.items[piece].story,
        part=cells.items[piece].part,
        box=box,
        head=headline,
        air=plan.air,
        photo=photo,
        caption=caption,
        table=table,
        text=tuple(text),
        filler=filler,
        white=plan.white,  # the number of lines that stay empty
    )
