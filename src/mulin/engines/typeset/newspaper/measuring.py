"""Preparing stories for layout: measuring characters, breaking lines and splitting long stories."""

from __future__ import annotations

import json
import math
import re
from collections.abc import Iterable
from copy import copy
from typing import Final

import typst

from mulin.engines.typeset.document import join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.glyphs import TextSanitizer
from mulin.engines.typeset.large_print import Heading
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
from mulin.engines.typeset.newspaper.story_parts import StoryPart
from mulin.engines.typeset.rendering import TEMPLATES

ANY_LENGTH: Final = 10**6  # the sanitiser adds no break points, since copyfitting breaks long runs
MAX_PART_SHARE: Final = 0.6  # of a page's lines, for one part of a piece
FIRST_PART_SHARE: Final = 0.35  # of a page's lines, before the first jump
SHORTEST_LINE: Final = 10  # characters
QUOTATION: Final = re.compile("(“[^“”]+”)(——.+)")  # with its speaker


def measure_char_widths(book: FontBook, texts: Iterable[str]) -> tuple[CharWidths, CharWidths]:
    """Ask typst for the widths of the texts' non-Chinese characters in the body and headline fonts."""
    all_chars = set("".join(texts))
    chars = sorted(char for char in all_chars - MARKS if char.isprintable() and not HAN.match(char))
    compiler = typst.Compiler(
        str(TEMPLATES / "widths.typ"),
        root=str(TEMPLATES),
        font_paths=book.handle,
        sys_inputs={"content": json.dumps({"fonts": book.chains, "pieces": [], "chars": chars}, ensure_ascii=False)},
        package_path=str(TEMPLATES),  # holds no package, and nothing is fetched
        package_cache_path=str(TEMPLATES),
    )
    measured_body, measured_headline = json.loads(compiler.query("<widths>", field="value", one=True))

    body_widths = CharWidths(zip(chars, map(round, measured_body), strict=True))
    headline_widths = CharWidths(zip(chars, map(round, measured_headline), strict=True))
    return body_widths, headline_widths


def _copy_with_unvalidated_changes[T](thing: T, **changes: object) -> T:
    """Copy an object with other field values, skipping validation: a rare character's placeholder is longer."""
    duplicate = copy(thing)
    for name, value in changes.items():
        object.__setattr__(duplicate, name, value)
    return duplicate


def make_story_printable(story: Story, ink: TextSanitizer) -> Story:
    """Return a copy of a story with every undrawable character replaced."""

    def make_fields_printable(source: object, *names: str) -> dict[str, str]:
        return {name: ink.make_printable(join_lines_with_spaces(getattr(source, name))) for name in names}

    single_line_fields = make_fields_printable(story, "deck", "byline", "section")
    photo = None
    if story.photo:
        photo_fields = make_fields_printable(story.photo, "alt", "caption", "credit")
        photo = _copy_with_unvalidated_changes(story.photo, **photo_fields)

    title = "\n".join(ink.make_printable(part) for part in split_paragraphs([story.title]))
    text = [type(block)(ink.make_printable(block.text)) for block in story.text]

    table = None
    if story.table:
        columns = [
            _copy_with_unvalidated_changes(column, title=ink.make_printable(column.title))
            for column in story.table.columns
        ]
        rows = [[ink.make_printable(join_lines_with_spaces(cell)) for cell in row] for row in story.table.rows]
        table = _copy_with_unvalidated_changes(story.table, columns=columns, rows=rows)

    return _copy_with_unvalidated_changes(story, **single_line_fields, title=title, text=text, photo=photo, table=table)


def list_story_texts(story: Story) -> list[str]:
    """Return every text of a story whose width affects the layout."""
    photo_texts = [story.photo.caption, story.photo.credit] if story.photo else []
    cells = [cell for row in story.table.rows for cell in row] if story.table else []
    headings = [column.title for column in story.table.columns] if story.table else []
    return [
        story.title,
        story.deck,
        story.byline,
        *photo_texts,
        *headings,
        *cells,
        *(block.text for block in story.text),
    ]


def make_filler_text_printable(filler: Filler, ink: TextSanitizer) -> Filler:
    """Return a copy of a filler text with every undrawable character replaced."""
    return _copy_with_unvalidated_changes(
        filler,
        title=ink.make_printable(join_lines_with_spaces(filler.title)),
        text=ink.make_printable(join_lines_with_spaces(filler.text)),
    )


def break_story_into_lines(
    story: Story, measure: int, plain: CharWidths, bold: CharWidths, *, pulls_quotes: bool = False
) -> tuple[LineBlock, ...]:
    """Break a story's text into lines, followed by its QR code; a trailing heading is left out."""
    line_blocks: list[LineBlock] = []
    for block in story.text:
        for paragraph in split_paragraphs([block.text]):
            if isinstance(block, Heading):
                line_blocks.append(LineBlock("head", break_into_lines(paragraph, measure, indent=0, widths=bold)))
            elif (quotation := QUOTATION.fullmatch(paragraph)) and pulls_quotes:
                parts = [break_into_lines(words, measure, indent=0, widths=bold) for words in quotation.groups()]
                line_blocks += [LineBlock("quote", lines) for lines in parts]
            else:
                line_blocks.append(LineBlock("text", break_into_lines(paragraph, measure, indent=2, widths=plain)))

    while line_blocks[-1].kind == "head":
        line_blocks.pop()

    if story.link:
        # The lines reserve the QR code's four rows.
        line_blocks.append(LineBlock("code", ("扫码打开", story.number, "", "")))

    return tuple(line_blocks)


def break_story_at_each_width(
    story: Story, grid: Grid, plain: CharWidths, bold: CharWidths
) -> dict[int, tuple[LineBlock, ...]]:
    """Return a story's lines by the number of columns that they span; nothing if it is to flow through columns.

    A text stands in one block if it is short, or if the print is so large that one column is too narrow to read.
    """
    if not story.is_short and grid.measure >= SHORTEST_LINE:
        return {}

    measures = {columns: grid.get_span_width(columns) // grid.size for columns in range(1, COLUMNS + 1)}
    return {
        columns: break_story_into_lines(story, measure, plain, bold, pulls_quotes=True)
        for columns, measure in measures.items()
        if measure >= SHORTEST_LINE
    }


def split_long_story(
    story: Story, runs: tuple[LineBlock, ...], grid: Grid, page: int, pages: int
) -> list[StoryPart] | DroppedStory:
    """Split a story that is too long for one page over consecutive pages, or return why it must be dropped.

    `runs` is its text. It starts on `page`, counted from 0, of an issue of `pages` pages. Part 0 stands on that page,
    and each continuation on the next: with `page=1` and two continuations, the printed page numbers are 2, 3 and 4.
    """
    photo = story.photo.size() if story.photo else None
    total_lines = sum(len(block.lines) for block in runs)
    page_lines = grid.rows * COLUMNS
    max_part_lines = int(page_lines * MAX_PART_SHARE)
    if total_lines <= max_part_lines:
        return [StoryPart(story, part=0, text_blocks=runs, photo_pixels=photo, table=story.table)]

    first_part_lines = int(page_lines * FIRST_PART_SHARE)
    continuations = math.ceil((total_lines - first_part_lines) / max_part_lines)
    last_page = page + continuations  # counted from 0
    if not story.must or last_page >= pages:  # only a story that must appear is continued
        reason = f"从第 {page + 1} 版起接排仍无法排完" if story.must else "非必登稿不转版接排"
        return DroppedStory(
            story.key, f"正文共 {total_lines} 行，每版单篇限 {max_part_lines} 行，{reason}。请删减或分期刊登。"
        )

    story_parts = []
    rest = runs
    part_count = 1 + continuations
    for part in range(part_count):
        is_first_part = part == 0
        is_last_part = part == part_count - 1
        if is_last_part:
            line_limit = total_lines  # takes all that is left
        elif is_first_part:
            line_limit = first_part_lines
        else:  # share the remaining lines evenly among the remaining parts
            lines_left = sum(len(block.lines) for block in rest)
            line_limit = math.ceil(lines_left / (part_count - part))
        part_blocks, rest = split_text_at_line_limit(rest, line_limit)

        printed_page = page + part + 1
        if not is_last_part:
            part_blocks += (LineBlock("jump", (f"（下转第{printed_page + 1}版）",)),)  # "continued on page …"

        if is_first_part:
            story_parts.append(StoryPart(story, part, part_blocks, photo, table=story.table))
        else:
            continued_from = f"（上接第{printed_page - 1}版）"  # "continued from page …"
            story_parts.append(StoryPart(story, part, part_blocks, photo_pixels=None, continued_from=continued_from))

    return story_parts
