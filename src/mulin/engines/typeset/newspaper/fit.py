"""Assigning stories to newspaper pages: exact page layouts within a search limited by steps, not by time."""

from __future__ import annotations

import random
from collections.abc import Mapping, Sequence
from typing import Final

from mulin.engines.typeset.document import BadSheet
from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.glyphs import TextSanitizer
from mulin.engines.typeset.newspaper import measuring
from mulin.engines.typeset.newspaper.cells import FILLER_ROW_RANGE, GAP, CellLayouts, StoryPart
from mulin.engines.typeset.newspaper.copyfit import LineBlock
from mulin.engines.typeset.newspaper.frames import (
    FOLIO_ROWS,
    MASTHEAD_ROWS,
    find_empty_rows_at_page_bottom,
    position_stories_on_page,
)
from mulin.engines.typeset.newspaper.grid import A3, COLUMNS, Grid
from mulin.engines.typeset.newspaper.headlines import HeadlineBreakCosts
from mulin.engines.typeset.newspaper.layout import Box, DroppedStory, Frame, Layout
from mulin.engines.typeset.newspaper.pages import PageSolver
from mulin.engines.typeset.newspaper.search import MOST_ON_A_PAGE, PageAssignmentSearch
from mulin.engines.typeset.newspaper.story import Filler, Story

MOST_PAGES: Final = 16
MOST_PIECES: Final = 200


def fit_stories_to_pages(
    items: Sequence[Story],
    pages: int = 4,
    grid: Grid = A3,
    *,
    pins: Mapping[str, int] | None = None,
    seed: int = 0,
    node_budget: int = 20_000,
    fillers: Sequence[Filler] = (),
    book: FontBook | None = None,
) -> Layout:
    """Lay out stories on the pages of a newspaper issue.

    Equal pieces, grid, pins, seed and budget give the same frames on every machine with the same fonts.

    Parameters
    ----------
    items
        The pieces; their order decides between equals.
    pages
        How many pages the issue has.
    grid
        The grid of a page.
    pins
        Key of a piece to the page it has to stand on, from 1.
    seed, node_budget
        Of the search among pages; every page is solved at least once, whatever the budget.
    fillers
        Small texts for the feet of columns, used in turn; without them such places stay white.
    book
        The faces to measure with; this machine's own when not given.

    Returns
    -------
    Layout

    Raises
    ------
    BadSheet
        Two pieces with one key, a pin to no piece or no page, or too much of anything.

    """
    pins = pins or {}
    _validate_newspaper_issue_input(items, pages, pins)
    book = book or FontBook.of_machine()
    ink = TextSanitizer(book, measuring.ANY_LENGTH)
    stories = [measuring.make_story_printable(story, ink) for story in items]
    small = tuple(measuring.make_filler_text_printable(filler, ink) for filler in fillers)
    plain, bold = measuring.measure_char_widths(
        book, [text for story in stories for text in measuring.list_story_texts(story)]
    )
    seams = HeadlineBreakCosts([block.text for story in stories for block in story.text])
    broken = [(story, measuring.break_story_into_lines(story, grid.measure, plain, bold)) for story in stories]
    rows = [grid.rows - (FOLIO_ROWS if page else MASTHEAD_ROWS) for page in range(pages)]
    dropped: list[DroppedStory] = []
    while True:
        pieces, places, refused = _split_stories_and_pin_pages(broken, grid, pins, pages)
        cells = CellLayouts(grid, pieces, seams, bold, fillers=bool(small), rows=max(rows))
        search = PageAssignmentSearch(cells, PageSolver(cells, fillers=bool(small)), rows, places)
        search.run(random.Random(seed), node_budget)  # noqa: S311 - a search, not a secret
        solved = [search.get_solved_page(page) for page in range(pages)]
        frames = [position_stories_on_page(cells, search.pages, number, page) for number, page in enumerate(solved)]
        standing = {(frame.story.key, frame.part) for page in frames for frame in page}
        # A long story whose continuation found no place is dropped whole, and the issue is fitted again.
        torn = {item.story.key for item in pieces if item.part and (item.story.key, item.part) not in standing}
        if not torn:
            break
        dropped += [
            DroppedStory(key, "它长到要接排几版，而后面的版放不下。请删短、加版，或分几期登。") for key in sorted(torn)
        ]
        broken = [(story, runs) for story, runs in broken if story.key not in torn]
    dropped += refused
    dropped += [
        DroppedStory(item.story.key, _explain_why_story_was_dropped(item.story, search.estimate_story_area(index)))
        for index, item in enumerate(pieces)
        if (item.story.key, item.part) not in standing
    ]
    strips = [find_empty_rows_at_page_bottom(page, grid) for page in solved]
    bare = [strip.rows if strip and not _can_filler_text_fill_gap(strip, small) else 0 for strip in strips]
    return Layout(
        grid=grid,
        pages=tuple(map(tuple, frames)),
        strips=tuple(strips),
        fillers=small,
        dropped=tuple(dropped),
        remarks=tuple(_list_editor_warnings([frame for page in frames for frame in page], bare)),
        missing=ink.missing,
        white=sum(bare) * COLUMNS + sum(frame.white for page in frames for frame in page),
        room=sum(rows) * COLUMNS,
        nodes=search.pages.nodes,
    )


def _split_stories_and_pin_pages(
    broken: Sequence[tuple[Story, tuple[LineBlock, ...]]], grid: Grid, pins: Mapping[str, int], pages: int
) -> tuple[list[StoryPart], dict[int, int], list[DroppedStory]]:
    """Return the story parts to lay out, the pages of those pinned to one, and the stories that cannot fit."""
    pieces: list[StoryPart] = []
    places: dict[int, int] = {}
    refused: list[DroppedStory] = []
    for story, runs in broken:
        first = pins.get(story.key, 1) - 1
        found = measuring.split_long_story(story, runs, grid, first, pages)
        if isinstance(found, DroppedStory):
            refused.append(found)
            continue
        if len(found) > 1 or story.key in pins:
            given = [first + item.part for item in found]
            if any(list(places.values()).count(page) >= MOST_ON_A_PAGE for page in given):
                refused.append(
                    DroppedStory(story.key, f"第 {first + 1} 版指定的稿件太多，一版最多 {MOST_ON_A_PAGE} 篇。")
                )
                continue
            places |= {len(pieces) + order: page for order, page in enumerate(given)}
        pieces += found
    return pieces, places, refused


def _validate_newspaper_issue_input(items: Sequence[Story], pages: int, pins: Mapping[str, int]) -> None:
    keys = {story.key for story in items}
    if not 1 <= len(items) <= MOST_PIECES:
        raise BadSheet("稿件", f"要有 1 到 {MOST_PIECES} 篇")
    if len(keys) < len(items):
        raise BadSheet("稿件", "有两篇用了同一个编号")
    if not 1 <= pages <= MOST_PAGES:
        raise BadSheet("版数", f"要在 1 到 {MOST_PAGES} 之间")
    for key, page in pins.items():
        if key not in keys or not 1 <= page <= pages:
            raise BadSheet("指定的版", f"没有这篇稿件或这一版：{key}，第 {page} 版")


def _can_filler_text_fill_gap(strip: Box, fillers: Sequence[Filler]) -> bool:
    return bool(fillers) and FILLER_ROW_RANGE[0] <= strip.rows + GAP <= FILLER_ROW_RANGE[1]


def _explain_why_story_was_dropped(story: Story, area: int) -> str:
    if not area:
        return "它的标题、照片或表在哪种宽度里都排不下。请改短，或换一张照片。"
    if story.must:
        return f"必登稿放不下：它约占 {area} 行。请加版、删短，或少设几篇必登。"
    return f"版面已满：它约占 {area} 行，权重是 {story.priority}，让给了别的稿件。可以删短、指定版面或设为必登。"


def _list_editor_warnings(frames: Sequence[Frame], bare: Sequence[int]) -> list[str]:
    """Return warnings for the editor about empty rows and about long or doubtfully broken headlines."""
    found = [f"第 {page + 1} 版下面空着 {rows} 行，可以再放稿件。" for page, rows in enumerate(bare) if rows]
    for frame in frames:
        title = "／".join(frame.head.lines)
        if len(frame.head.lines) > 3:
            found.append(f"标题太长，占了 {len(frame.head.lines)} 行：{title}")
        elif frame.head.doubtful:
            found.append(f"标题断在这里合适吗？不合适就自己换行：{title}")
    return found
