"""Choosing an issue's page count and print size: little news gets fewer pages and larger type, not empty space."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import takewhile
from typing import Final

from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.newspaper.fit import fit_stories_to_pages
from mulin.engines.typeset.newspaper.grid import A3, HALF_SHEET, Grid, scale_grid_for_large_print
from mulin.engines.typeset.newspaper.layout import Layout
from mulin.engines.typeset.newspaper.measuring import SHORTEST_LINE
from mulin.engines.typeset.newspaper.search import MOST_ON_A_PAGE
from mulin.engines.typeset.newspaper.story import Filler, Story

LARGER_PRINT_MEASURES: Final = (13, 12, 11, 10, 9, 8, 7, 6)  # characters to a column
HALF_SHEET_MEASURES: Final = (12, 11, 10, 9, 8, 7, 6)  # from 11.5 points; smaller print gets a whole page instead
HALF_SHEET_PHOTO_COLUMNS: Final = 3  # a photo that would get fewer is worth a whole page
_HALF_SHEET_WHITE_PER_STEP: Final = 6  # the percent of white that a half sheet accepts for each step of larger print
WALL_MEASURE: Final = 8  # about 16 points, which suits short stories on a notice board
_WHITE_PERCENT_PER_STEP: Final = 2.5  # the white that such stories accept for each step towards that print
DROP_ONE_IN: Final = 10  # one piece in so many may wait for the next issue before there are more pages
FULL_PAGE_WHITE_PERCENT: Final = 2  # percent of white at which a page looks full
TRIAL_NODE_BUDGET: Final = 300  # search steps for each try; the layout that is chosen then gets the whole budget


def fit_to_fewest_pages(
    items: Sequence[Story],
    choices: Sequence[int],
    *,
    pins: Mapping[str, int] | None = None,
    seed: int = 0,
    node_budget: int = 20_000,
    fillers: Sequence[Filler] = (),
    book: FontBook | None = None,
) -> Layout:
    """Lay out stories on the fewest pages that hold them, in the largest print that fits and adds no empty space.

    Where one page is allowed, stories that half of it holds get a half sheet.

    Parameters
    ----------
    items
        The stories.
    choices
        How many pages the issue may have, the fewest first.
    pins
        The page, counted from 1, on which a story has to stand, by the story's key.
    seed
        The seed of the random search that moves stories between pages.
    node_budget
        How many steps of work ("nodes") that search may take for the final layout.
    fillers
        Short texts, such as a number to ring, that are printed in space which no story fills.
    book
        The fonts to measure with; this machine's own when not given.

    Returns
    -------
    Layout

    Raises
    ------
    BadSheet
        Two stories have one key, a pin names no story or no page, or there are too many stories or pages.

    """
    book = book or FontBook.of_machine()

    def try_newspaper_layout(pages: int, measure: int, nodes: int = TRIAL_NODE_BUDGET, paper: Grid = A3) -> Layout:
        grid = scale_grid_for_large_print(paper, measure)
        return fit_stories_to_pages(
            items, pages, grid, pins=pins, seed=seed, node_budget=nodes, fillers=fillers, book=book
        )

    last_pinned_page = max((pins or {}).values(), default=1)
    page_counts = [pages for pages in choices if pages >= last_pinned_page and pages * MOST_ON_A_PAGE >= len(items)]
    if not page_counts:
        page_counts = list(choices[-1:])  # none is enough, so try the most

    if page_counts[0] == 1 and (half_sheet := _choose_half_sheet(partial(try_newspaper_layout, 1, paper=HALF_SHEET))):
        return half_sheet

    # First find the fewest pages that hold nearly all stories, then the largest print that loses no more of them.
    layouts = []
    for pages in page_counts:
        layouts.append(try_newspaper_layout(pages, A3.measure))
        if len(layouts[-1].dropped) <= len(items) // DROP_ONE_IN:
            break

    best = min(layouts, key=lambda layout: len(layout.dropped))
    short_share = sum(story.is_short for story in items) / len(items)
    for measure in LARGER_PRINT_MEASURES:
        is_full = best.white_percent <= FULL_PAGE_WHITE_PERCENT
        if is_full and measure < (WALL_MEASURE if short_share else SHORTEST_LINE):
            break

        larger_print = try_newspaper_layout(len(best.pages), measure)
        if len(larger_print.dropped) > len(best.dropped) + 1:  # a single one may be the short search's bad luck
            break
        if _rank_layout(larger_print, short_share) <= _rank_layout(best, short_share):
            best = larger_print

    improved = try_newspaper_layout(len(best.pages), best.grid.measure, node_budget)
    return min(improved, best, key=_count_lost_stories)


def _has_small_photo(layout: Layout) -> bool:
    photo_boxes = [frame.photo for page in layout.pages for frame in page if frame.photo and frame.story.photo]
    return any(box.columns < HALF_SHEET_PHOTO_COLUMNS for box in photo_boxes)


def _choose_half_sheet(lay_out: Callable[[int], Layout]) -> Layout | None:
    """Return the best half sheet that loses no story, or None. In large print a short story is not one long line."""
    whole_layouts = takewhile(lambda layout: not layout.dropped, map(lay_out, HALF_SHEET_MEASURES))
    return min(
        (layout for layout in whole_layouts if not _has_small_photo(layout)),
        key=lambda layout: layout.white_percent + _HALF_SHEET_WHITE_PER_STEP * layout.grid.measure,
        default=None,
    )


def _count_lost_stories(layout: Layout) -> tuple[int, int]:
    """Return a key that is lowest for the layout that holds the most required stories, and then the most of all."""
    required_count = sum(frame.story.must and not frame.part for page in layout.pages for frame in page)
    return -required_count, len(layout.dropped)


def _rank_layout(layout: Layout, short_share: float) -> tuple[float, ...]:
    """Return a key that is lowest for the layout that loses least, and then looks fullest in a print that suits it."""
    print_penalty = short_share * _WHITE_PERCENT_PER_STEP * abs(layout.grid.measure - WALL_MEASURE)
    return *_count_lost_stories(layout), max(FULL_PAGE_WHITE_PERCENT, layout.white_percent) + print_penalty
