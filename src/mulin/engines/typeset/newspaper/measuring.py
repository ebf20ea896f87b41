"""Preparing stories for layout: measuring characters, breaking lines and splitting long stories."""

from __future__ import annotations

import json
from collections.abc import Iterable
from copy import copy
from typing import Final, TypeVar

import typst

from mulin.engines.typeset.document import join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.glyphs import TextSanitizer
from mulin.engines.typeset.large_print import Heading
from mulin.engines.typeset.newspaper.cells import StoryPart
from mulin.engines.typeset.newspaper.copyfit import (
    HAN,
    MARKS,
    CharWidths,
    LineBlock,
    break_into_lines,
    split_text_at_line_limit,
)
from mulin.engines.typeset.newspaper.grid import COLUMNS, Grid
from mulin.engines.typeset.newspaper.layout import DroppedStory
from mulin.engines.typeset.newspaper.story import Filler, Story
from mulin.engines.typeset.rendering import TEMPLATES

ANY_LENGTH: Final = 10**6  # long runs are broken here, not by places to break
MAX_PART_SHARE: Final = 0.6  # of a page's lines, for one part of a piece
FIRST_PART_SHARE: Final = 0.35  # of a page's lines, before the first jump


def measure_char_widths(book: FontBook, texts: Iterable[str]) -> tuple[CharWidths, CharWidths]:
    """Ask typst for the widths of the texts' non-Chinese characters in the body and headline fonts."""
    others = sorted({char for text in texts for char in text if char.isprintable() and not HAN.match(char)} - MARKS)
    compiler = typst.Compiler(
        str(TEMPLATES / "widths.typ"),
        root=str(TEMPLATES),
        font_paths=book.handle,
        sys_inputs={"content": json.dumps({"fonts": book.chains, "pieces": [], "chars": others}, ensure_ascii=False)},
        package_path=str(TEMPLATES),  # holds no package, and nothing is fetched
        package_cache_path=str(TEMPLATES),
    )
    plain, bold = json.loads(compiler.query("<widths>", field="value", one=True))
    return CharWidths(zip(others, map(round, plain), strict=True)), CharWidths(
        zip(others, map(round, bold), strict=True)
    )


T = TypeVar("T")


def _copy_with_unvalidated_changes(thing: T, **changes: object) -> T:
    """Copy an object with other field values, skipping validation: a rare character's placeholder is longer."""
    changed = copy(thing)
    for name, value in changes.items():
        object.__setattr__(changed, name, value)
    return changed


def make_story_printable(story: Story, ink: TextSanitizer) -> Story:
    """Return a copy of a story with every undrawable character replaced."""
    plain = {
        name: ink.make_printable(join_lines_with_spaces(getattr(story, name))) for name in ("deck", "byline", "section")
    }
    photo = story.photo and _copy_with_unvalidated_changes(
        story.photo,
        **{
            name: ink.make_printable(join_lines_with_spaces(getattr(story.photo, name)))
            for name in ("alt", "caption", "credit")
        },
    )
    title = "\n".join(ink.make_printable(part) for part in split_paragraphs([story.title]))
    text = [type(block)(ink.make_printable(block.text)) for block in story.text]
    table = story.table and _copy_with_unvalidated_changes(
        story.table,
        columns=[
            _copy_with_unvalidated_changes(column, title=ink.make_printable(column.title))
            for column in story.table.columns
        ],
        rows=[[ink.make_printable(join_lines_with_spaces(cell)) for cell in row] for row in story.table.rows],
    )
    return _copy_with_unvalidated_changes(story, **plain, title=title, text=text, photo=photo, table=table)


def list_story_texts(story: Story) -> list[str]:
    """Return every text of a story whose width affects the layout."""
    photo = [story.photo.caption, story.photo.credit] if story.photo else []
    table = [cell for row in story.table.rows for cell in row] if story.table else []
    heads = [column.title for column in story.table.columns] if story.table else []
    return [story.title, story.deck, story.byline, *photo, *heads, *table, *(block.text for block in story.text)]


def make_filler_text_printable(filler: Filler, ink: TextSanitizer) -> Filler:
    """Return a copy of a filler text with every undrawable character replaced."""
    return _copy_with_unvalidated_changes(
        filler,
        title=ink.make_printable(join_lines_with_spaces(filler.title)),
        text=ink.make_printable(join_lines_with_spaces(filler.text)),
    )


def break_story_into_lines(story: Story, measure: int, plain: CharWidths, bold: CharWidths) -> tuple[LineBlock, ...]:
    """Break a story's text into lines, followed by its QR code; a trailing heading is left out."""
    runs: list[LineBlock] = []
    for block in story.text:
        for part in split_paragraphs([block.text]):
            if isinstance(block, Heading):
                runs.append(LineBlock("head", break_into_lines(part, measure, 0, bold)))
            else:
                runs.append(LineBlock("text", break_into_lines(part, measure, 2, plain)))
    while runs[-1].kind == "head":
        runs.pop()
    if story.link:
        runs.append(LineBlock("code", ("扫码打开", story.number, "", "")))
    return tuple(runs)


def split_long_story(
    story: Story, runs: tuple[LineBlock, ...], grid: Grid, page: int, pages: int
) -> list[StoryPart] | DroppedStory:
    """Split a story that is too long for one page over consecutive pages, or return why it must be dropped."""
    photo = story.photo.size() if story.photo else None
    total = sum(len(run.lines) for run in runs)
    room = grid.rows * COLUMNS
    longest = int(room * MAX_PART_SHARE)
    if total <= longest:
        return [StoryPart(story, 0, runs, photo, table=story.table)]
    more = -(-(total - int(room * FIRST_PART_SHARE)) // longest)
    if not story.must or page + more >= pages:
        why = "又不是必登稿" if not story.must else f"从第 {page + 1} 版起接排也放不下"
        return DroppedStory(story.key, f"正文有 {total} 行，一版里一篇最多排 {longest} 行，{why}。请删短，或分几期登。")
    made = []
    rest = runs
    most = int(room * FIRST_PART_SHARE)
    for part in range(more + 1):
        first, rest = split_text_at_line_limit(rest, most if part < more else total)
        if part < more:
            first += (LineBlock("jump", (f"（下转第{page + part + 2}版）",)),)
        follows = f"（上接第{page + part}版）" if part else ""
        made.append(StoryPart(story, part, first, None if part else photo, follows, None if part else story.table))
        most = -(-sum(len(run.lines) for run in rest) // max(1, more - part))
    return made
