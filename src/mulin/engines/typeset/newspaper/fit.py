"""Assigning stories to newspaper pages: exact page layouts within a search limited by steps, not by time."""

from __future__ import annotations

import random
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple

from mulin.engines.typeset.document import BadSheet
from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.glyphs import TextSanitizer
from mulin.engines.typeset.newspaper import measuring
from mulin.engines.typeset.newspaper.cell_plans import FILLER_ROW_RANGE
from mulin.engines.typeset.newspaper.cells import GAP, CellLayouts
from mulin.engines.typeset.newspaper.copyfit import CharWidths, LineBlock
from mulin.engines.typeset.newspaper.frames import (
    find_empty_rows_at_page_bottom,
    list_story_rows,
    position_stories_on_page,
)
from mulin.engines.typeset.newspaper.grid import A3, COLUMNS, Grid
from mulin.engines.typeset.newspaper.headlines import HeadlineBreakCosts
from mulin.engines.typeset.newspaper.layout import Box, DroppedStory, Frame, Layout
from mulin.engines.typeset.newspaper.pages import PageSolver, SolvedPage
from mulin.engines.typeset.newspaper.search import MOST_ON_A_PAGE, PageAssignmentSearch
from mulin.engines.typeset.newspaper.story import Filler, Story
from mulin.engines.typeset.newspaper.story_parts import StoryPart

MOST_PAGES: Final = 16
MOST_PIECES: Final = 200

_StoryWithLines = tuple[Story, tuple[LineBlock, ...]]


class _FitAttempt(NamedTuple):
    """The result of one attempt to place a set of stories on the pages."""

    solved_pages: list[SolvedPage]
    frames_by_page: list[list[Frame]]  # a frame is a story, or one part of it, at its position
    unplaced_parts: dict[int, StoryPart]  # those that found no room, by the index under which `search` knows them
    refused_stories: list[DroppedStory]  # those that were ruled out before the search
    search: PageAssignmentSearch
    solver: PageSolver


@dataclass(frozen=True)
class _IssueFitter:
    """The settings and measurements of one issue, which stay the same in every attempt to place its stories."""

    grid: Grid
    pins: Mapping[str, int]
    story_rows: list[range]  # of each page
    single_blocks: Mapping[str, Mapping[int, tuple[LineBlock, ...]]]  # `StoryPart.blocks_by_width`, by story key
    break_costs: HeadlineBreakCosts
    headline_widths: CharWidths
    has_fillers: bool
    seed: int
    node_budget: int

    def fit_whole_stories(self, stories: Sequence[_StoryWithLines]) -> tuple[_FitAttempt, list[DroppedStory]]:
        """Return the final attempt to place the stories, and those that are not printed.

        A long story is split into parts for consecutive pages: part 0 is its beginning, and the others continue it. If
        any part finds no place, the whole story is dropped and the issue is fitted again without it.
        """
        dropped: list[DroppedStory] = []
        while True:
            attempt = self._attempt_fit(stories)
            # Dropping a story that cannot be continued may make room for the beginning of another, so it goes first.
            incomplete_stories = _list_stories_without_continuation(attempt) or _list_stories_without_beginning(attempt)
            if not incomplete_stories:
                return attempt, dropped + _list_stories_left_out(attempt)

            dropped += incomplete_stories
            incomplete_keys = {story.key for story in incomplete_stories}
            stories = [(story, blocks) for story, blocks in stories if story.key not in incomplete_keys]

    def _attempt_fit(self, stories: Sequence[_StoryWithLines]) -> _FitAttempt:
        rows_by_page = [len(rows) for rows in self.story_rows]
        pages = len(rows_by_page)
        story_parts, pinned_pages, refused_stories = _split_stories_and_pin_pages(stories, self.grid, self.pins, pages)
        split_keys = {story_part.story.key for story_part in story_parts if story_part.is_continuation}
        for index, story_part in enumerate(story_parts):
            if story_part.story.key not in split_keys:
                story_parts[index] = replace(story_part, blocks_by_width=self.single_blocks[story_part.story.key])

        # `cells` lays out one story at a given size, `solver` arranges one page, and `search` assigns stories to pages.
        cells = CellLayouts(
            self.grid,
            story_parts,
            self.break_costs,
            self.headline_widths,
            has_fillers=self.has_fillers,
            tallest_page_rows=max(rows_by_page),
        )
        solver = PageSolver(cells, fillers=self.has_fillers)
        search = PageAssignmentSearch(cells, solver, rows_by_page, pinned_pages)
        search.run(random.Random(self.seed), self.node_budget)  # noqa: S311 - a search, not a secret

        solved_pages = [search.get_solved_page(page) for page in range(pages)]
        frames_by_page = [
            position_stories_on_page(cells, solver, number, page, self.story_rows[number].start)
            for number, page in enumerate(solved_pages)
        ]
        unplaced_parts = _find_unplaced_parts(story_parts, [frame for frames in frames_by_page for frame in frames])
        return _FitAttempt(solved_pages, frames_by_page, unplaced_parts, refused_stories, search, solver)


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

    The same stories, grid, pins, seed and budget give the same layout on every machine with the same fonts.

    Parameters
    ----------
    items
        The stories; their order decides between equals.
    pages
        How many pages the issue has.
    grid
        The grid of a page.
    pins
        The page, counted from 1, on which a story has to stand, by the story's key.
    seed
        The seed of the random search that moves stories between pages.
    node_budget
        How many steps of work ("nodes") that search may take; every page is solved at least once, whatever the budget.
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
        Two stories have one key, a pin names no story or no page, or there are too many stories or pages.

    """
    pins = pins or {}
    _validate_newspaper_issue_input(items, pages, pins)

    book = book or FontBook.of_machine()
    sanitizer = TextSanitizer(book, measuring.ANY_LENGTH)
    stories = [measuring.make_story_printable(story, sanitizer) for story in items]
    printable_fillers = tuple(measuring.make_filler_text_printable(filler, sanitizer) for filler in fillers)

    texts = [text for story in stories for text in measuring.list_story_texts(story)]
    body_widths, headline_widths = measuring.measure_char_widths(book, texts)
    break_costs = HeadlineBreakCosts([block.text for story in stories for block in story.text])
    stories_with_lines = [
        (story, measuring.break_story_into_lines(story, grid.measure, body_widths, headline_widths))
        for story in stories
    ]
    single_blocks = {
        story.key: measuring.break_story_at_each_width(story, grid, body_widths, headline_widths) for story in stories
    }
    story_rows = list_story_rows(grid, pages)
    fitter = _IssueFitter(
        grid=grid,
        pins=pins,
        story_rows=story_rows,
        single_blocks=single_blocks,
        break_costs=break_costs,
        headline_widths=headline_widths,
        has_fillers=bool(printable_fillers),
        seed=seed,
        node_budget=node_budget,
    )
    attempt, dropped = fitter.fit_whole_stories(stories_with_lines)

    # A strip is the empty space at the foot of a page.
    strips = list(map(find_empty_rows_at_page_bottom, attempt.solved_pages, story_rows, strict=False))
    empty_rows_by_page = [_count_unfilled_rows(strip, printable_fillers) for strip in strips]
    all_frames = [frame for frames in attempt.frames_by_page for frame in frames]
    return Layout(
        grid=grid,
        pages=tuple(map(tuple, attempt.frames_by_page)),
        strips=tuple(strips),
        fillers=printable_fillers,
        dropped=tuple(dropped),
        remarks=tuple(_list_editor_warnings(all_frames, empty_rows_by_page)),
        missing=sanitizer.missing,
        white=_count_empty_lines(all_frames, empty_rows_by_page),
        room=sum(map(len, story_rows)) * COLUMNS,
        nodes=attempt.solver.nodes,
    )


def _list_stories_without_continuation(attempt: _FitAttempt) -> list[DroppedStory]:
    """Return the long stories of which a later part found no room."""
    keys = {story_part.story.key for story_part in attempt.unplaced_parts.values() if story_part.part > 0}
    return [DroppedStory(key, "稿件过长，需转版接排，但后续版面不足。请删减、加版或分期刊登。") for key in sorted(keys)]


def _list_stories_without_beginning(attempt: _FitAttempt) -> list[DroppedStory]:
    """Return the stories that are left out although a continuation of theirs stands on a page."""
    continued_keys = {frame.story.key for frames in attempt.frames_by_page for frame in frames if frame.part > 0}
    return [story for story in _list_stories_left_out(attempt) if story.key in continued_keys]


def _list_stories_left_out(attempt: _FitAttempt) -> list[DroppedStory]:
    """Return the stories that an attempt refused before its search, then those for which the search found no room."""
    left_out = list(attempt.refused_stories)
    for index, story_part in attempt.unplaced_parts.items():
        reason = _explain_why_story_was_dropped(story_part.story, attempt.search.estimate_story_area(index))
        left_out.append(DroppedStory(story_part.story.key, reason))
    return left_out


def _count_empty_lines(frames: Sequence[Frame], empty_rows_by_page: Sequence[int]) -> int:
    """Return how many lines of the issue stay empty; a line is one row of one column."""
    at_page_feet = sum(empty_rows_by_page) * COLUMNS
    inside_stories = sum(frame.white for frame in frames)
    return at_page_feet + inside_stories


def _find_unplaced_parts(story_parts: Sequence[StoryPart], frames: Sequence[Frame]) -> dict[int, StoryPart]:
    """Return the story parts that got no frame on any page, by their index."""
    placed = {(frame.story.key, frame.part) for frame in frames}
    return {
        index: story_part
        for index, story_part in enumerate(story_parts)
        if (story_part.story.key, story_part.part) not in placed
    }


def _split_stories_and_pin_pages(
    stories_with_lines: Sequence[_StoryWithLines], grid: Grid, pins: Mapping[str, int], pages: int
) -> tuple[list[StoryPart], dict[int, int], list[DroppedStory]]:
    """Return the story parts to lay out, the pages of those pinned to one, and the stories that cannot fit."""
    story_parts: list[StoryPart] = []
    pinned_pages: dict[int, int] = {}  # index in `story_parts` -> page, counted from 0
    refused_stories: list[DroppedStory] = []
    for story, blocks in stories_with_lines:
        first_page = pins.get(story.key, 1) - 1
        parts = measuring.split_long_story(story, blocks, grid, first_page, pages)
        if isinstance(parts, DroppedStory):
            refused_stories.append(parts)
            continue

        if len(parts) > 1 or story.key in pins:  # the parts of a long story must stand on consecutive pages
            part_pages = [first_page + story_part.part for story_part in parts]
            taken_pages = list(pinned_pages.values())
            if any(taken_pages.count(page) >= MOST_ON_A_PAGE for page in part_pages):
                refused_stories.append(
                    DroppedStory(story.key, f"第 {first_page + 1} 版指定的稿件过多，每版最多 {MOST_ON_A_PAGE} 篇。")
                )
                continue
            pinned_pages.update(enumerate(part_pages, start=len(story_parts)))

        story_parts += parts

    return story_parts, pinned_pages, refused_stories


def _validate_newspaper_issue_input(stories: Sequence[Story], pages: int, pins: Mapping[str, int]) -> None:
    keys = {story.key for story in stories}
    if not 1 <= len(stories) <= MOST_PIECES:
        raise BadSheet("稿件", f"须为 1 至 {MOST_PIECES} 篇")
    if len(keys) < len(stories):
        raise BadSheet("稿件", "编号重复")
    if not 1 <= pages <= MOST_PAGES:
        raise BadSheet("版数", f"须在 1 至 {MOST_PAGES} 之间")

    for key, page in pins.items():
        if key not in keys or not 1 <= page <= pages:
            raise BadSheet("指定版面", f"稿件或版面不存在：{key}，第 {page} 版")


def _can_filler_text_fill_gap(strip: Box, fillers: Sequence[Filler]) -> bool:
    # The heights in `FILLER_ROW_RANGE` include the gap between two blocks, and `strip.rows` does not.
    min_rows, max_rows = FILLER_ROW_RANGE
    return bool(fillers) and min_rows <= strip.rows + GAP <= max_rows


def _count_unfilled_rows(strip: Box | None, fillers: Sequence[Filler]) -> int:
    """Return how many rows at the foot of a page stay white."""
    if not strip or _can_filler_text_fill_gap(strip, fillers):
        return 0
    return strip.rows


def _explain_why_story_was_dropped(story: Story, area: int) -> str:
    if not area:
        return "标题、照片或表格在各种栏宽下均无法排入。请精简内容或更换照片。"
    if story.must:
        return f"必登稿无法排入：本篇约占 {area} 行。请加版、删减内容或减少必登稿。"
    return f"版面已满：本篇约占 {area} 行，权重为 {story.priority}，未能排入。可删减内容、指定版面或设为必登。"


def _list_editor_warnings(frames: Sequence[Frame], empty_rows_by_page: Sequence[int]) -> list[str]:
    """Return warnings for the editor about empty rows and about long or doubtfully broken headlines."""
    warnings = [
        f"第 {page + 1} 版底部尚余 {rows} 行，可补充稿件。" for page, rows in enumerate(empty_rows_by_page) if rows
    ]
    for frame in frames:
        title = "／".join(frame.head.lines)
        if len(frame.head.lines) > 3:
            warnings.append(f"标题过长，共占 {len(frame.head.lines)} 行：{title}")
        elif frame.head.doubtful:
            warnings.append(f"请检查标题断行是否合适，必要时手动换行：{title}")
    return warnings
