"""The costs of a story's layout. They are judgements of appearance, which only mean something beside each other."""

from __future__ import annotations

from typing import Final

from mulin.engines.typeset.newspaper.grid import COLUMNS
from mulin.engines.typeset.newspaper.story_parts import (
    FRONT_PAGE_PRIORITY,
    MAJOR_PRIORITY,
    StoryPart,
    get_preferred_story_width,
)

IMPOSSIBLE_COST: Final = 10**9
EMPTY_LINE_COST: Final = 20
FILLER_BOX_COST: Final = 60
FILLER_LINE_COST: Final = 4
BLEMISH_COST: Final = 6  # for the slightest flaw; a worse one counts as several blemishes
_TIGHT_SUBHEADING_COST: Final = 15  # a subheading without a blank line above it
_TALL_PHOTO_ROWS: Final = 16
_LONG_COLUMN_ROWS: Final = 34


def compute_shape_cost(priority: int, columns: int, rows: int) -> int:
    """Return the cost of a width that ill suits a story's priority, and of columns that are very long or short."""
    preferred_columns = get_preferred_story_width(priority)
    if columns > preferred_columns:
        width_blemishes = 2 * (columns - preferred_columns)
    else:
        blemishes_per_missing_column = 30 if priority >= MAJOR_PRIORITY else 5
        width_blemishes = blemishes_per_missing_column * (preferred_columns - columns)

    # The wider a story is, the deeper it must be to avoid a flat strip: 4 rows for 1 column, 12 rows for 5.
    least_rows = 2 + 2 * columns
    rows_too_few = max(0, least_rows - rows)
    rows_too_many = max(0, rows - _LONG_COLUMN_ROWS)

    return BLEMISH_COST * (width_blemishes + rows_too_few + rows_too_many)


def compute_photo_cost(priority: int, story_columns: int, photo_columns: int, photo_rows: int) -> int:
    """Return the cost of a photo that is too large or too small for its story."""
    blemishes = 0
    if priority < FRONT_PAGE_PRIORITY:  # large photos are for front-page stories
        if photo_columns > 2:
            blemishes += 8
        if photo_columns > 1:
            blemishes += 3 * max(0, photo_rows - _TALL_PHOTO_ROWS)

    is_narrow_photo_in_wide_story = photo_columns == 1 and story_columns > 1
    if is_narrow_photo_in_wide_story:
        if priority >= FRONT_PAGE_PRIORITY:
            blemishes += 60
        elif priority == MAJOR_PRIORITY:
            blemishes += 20
        else:
            blemishes += 2

    is_as_wide_as_page = photo_columns == story_columns == COLUMNS
    if is_as_wide_as_page:  # a photo with text beside it is slightly preferred
        blemishes += 2

    return BLEMISH_COST * blemishes


def compute_filler_cost(columns: int, filler_rows: int) -> int:
    """Return the cost of a filler, a short text in a box below a story."""
    if not filler_rows:
        return 0
    return FILLER_BOX_COST + FILLER_LINE_COST * filler_rows * columns


def compute_tight_subheadings_cost(story_part: StoryPart, spare_lines: int) -> int:
    """Return the cost of the subheadings for which there is no spare line to put above them."""
    return _TIGHT_SUBHEADING_COST * max(0, story_part.subheading_count - spare_lines)
