"""Rendering a laid-out issue: every line, rule and photo gets a position in points, and typst draws it there.

`grid.pitch` is the height of a row. The whole page is printed `grid.times` as large as it is measured, so a size that
is divided by it stays the same on paper. Pages are numbered from 0. Character widths are in thousandths of an em, so
`EM` (1000) is the width of one Chinese character, which in points is the font size.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import product
from typing import Any, Final, cast

import typst

from mulin.engines.typeset.dates import format_chinese_date, format_chinese_weekday
from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.glyphs import TextSanitizer
from mulin.engines.typeset.newspaper.copyfit import DEFAULT_WIDTHS, EM, OPENING, CharWidths, LineBlock
from mulin.engines.typeset.newspaper.frames import FOOT_ROWS, MASTHEAD_ROWS
from mulin.engines.typeset.newspaper.grid import COLUMNS, Grid
from mulin.engines.typeset.newspaper.headlines import (
    LEADING,
    SMALL,
    HeadlineBreakCosts,
    break_headline_into_lines,
)
from mulin.engines.typeset.newspaper.layout import Box, Frame, Layout
from mulin.engines.typeset.newspaper.measuring import ANY_LENGTH
from mulin.engines.typeset.newspaper.story import Filler, Newspaper, Photo
from mulin.engines.typeset.newspaper.table import LINE, PADDING, TABLE_FONT_SIZE, Table, WrappedTable
from mulin.engines.typeset.qr import draw_qr_code
from mulin.engines.typeset.rendering import PDF_STANDARD, TEMPLATES, Sheet

PageElement = dict[str, Any]
"""One thing on a page: its kind, its place in points from the top left corner, and what it shows."""

SOFT: Final = "#4f5d59"
QR_SIDE: Final = 68  # points, 24 mm
MARK_SIDE: Final = 72
HAIRLINE_COLOUR: Final = "#b9b2a6"
HAIRLINE: Final = 0.75  # points; a thinner one is lost on a screen
INK: Final = "#1d2a27"
TONES: Final = {"good": "#1f6b45", "late": "#a3201d", "": INK}
_MOST_TEASERS: Final = 3
_TEASER_SIZE: Final = 10.5  # points
_FILLER_TITLE_HEIGHT: Final = 19  # points
_FILLER_LINE_SPACING: Final = 1.5  # times the font size
_FILLER_SIDE_PADDING: Final = 10  # points
_FACTS_SIZE: Final = 10.5  # points; the largest font size of the masthead's facts
_DATE_LINE_EMS: Final = 14  # room for the longest date with its weekday, such as "2026年12月31日　星期四"
_LARGEST_NAME_SIZE: Final = 84  # points; of the paper's name in the masthead
_LEAST_NAME_LENGTH: Final = 4  # characters; a shorter name is set no larger than one of this length
_NAME_AREA_ROWS: Final = 6.2  # the height in which the logo and the name are centred
_DOUBLE_RULE_ROW: Final = 6.6  # where the double rule below the name stands
_HEADLINE_BOTTOM_MARGIN: Final = 5  # points
_LEAST_SPACE_ABOVE_HEADLINE: Final = 2.0  # points
_SHARE_OF_SPACE_ABOVE_HEADLINE: Final = 0.55  # of the spare height; the rest is below it


def render_issue_pdf(paper: Newspaper, layout: Layout, *, book: FontBook | None = None) -> Sheet:
    """Render a laid-out newspaper issue as a tagged PDF/UA-1 file.

    Parameters
    ----------
    paper
        What stands at the head of the pages.
    layout
        From `fit_stories_to_pages`.
    book
        The faces it was fitted with.

    """
    book = book or FontBook.of_machine()
    compiler, missing = _build_typst_compiler(paper, layout, book)
    pdf = cast("bytes", compiler.compile(format="pdf", pdf_standards=PDF_STANDARD))
    return Sheet(pdf=pdf, pages=len(layout.pages), missing=missing)


def render_issue_pngs(paper: Newspaper, layout: Layout, *, ppi: int = 90, book: FontBook | None = None) -> list[bytes]:
    """Render a laid-out newspaper issue as one PNG per page, for the editor's preview."""
    compiler, _ = _build_typst_compiler(paper, layout, book or FontBook.of_machine())
    images = cast("bytes | list[bytes]", compiler.compile(format="png", ppi=ppi))
    return [images] if isinstance(images, bytes) else images


def build_page_elements(paper: Newspaper, layout: Layout, ink: TextSanitizer) -> list[list[PageElement]]:
    """Return the drawing elements of each page of an issue, in reading order."""
    filler_queue = list(layout.fillers)
    normal_layout = replace(layout, grid=layout.grid.normal or layout.grid)
    scale = normal_layout.grid.times / layout.grid.times
    pages = []
    for number, frames in enumerate(layout.pages):
        if number == 0:
            header = _draw_masthead(paper, normal_layout, ink)
        else:
            header = _draw_page_header(paper, normal_layout, number, ink)
        elements = _scale_elements(header, scale)
        for frame in frames:
            elements += _draw_story(layout.grid, frame, paper.colour)
        elements += _draw_story_separators(layout.grid, frames)

        filler_boxes = [*(frame.filler for frame in frames), layout.strips[number]]
        for box in filler_boxes:
            if box:
                elements += _draw_filler_panel(layout.grid, box, filler_queue, paper.colour)

        elements += _scale_elements(_draw_page_foot(paper, normal_layout, number, ink), scale)
        pages.append(elements)

    return pages


def _scale_elements(elements: Iterable[PageElement], scale: float) -> list[PageElement]:
    """Scale a page's head or foot, which is drawn on the normal grid so that it is the same in every issue."""
    lengths = ("x", "y", "w", "h", "size")
    return [element | {name: element[name] * scale for name in lengths if name in element} for element in elements]


def _draw_page_foot(paper: Newspaper, layout: Layout, number: int, sanitizer: TextSanitizer) -> Iterator[PageElement]:
    """Draw the telephone and the imprint below the front page and the proof line below the last page."""
    grid = layout.grid
    left = grid.get_column_left(0)
    bottom = grid.get_row_top(grid.rows)
    width = grid.get_span_width(COLUMNS)

    if number == 0:
        rule_top = grid.get_row_top(grid.rows - FOOT_ROWS) + 4
        label = "政务服务热线" if paper.phone == "12345" else "有事找我们"
        yield _build_ruled_line_element(left, rule_top, width, height=2.5, colour=paper.colour)
        yield _build_text_element(left, rule_top + 8, width, [f"{label}　{paper.phone}"], size=17, bold=True)

    if paper.imprint and number == 0:
        lines = [sanitizer.make_printable(paper.imprint)]
        yield _build_text_element(left, bottom + 10, width, lines, size=7.5 / grid.times)

    if paper.proof and number == len(layout.pages) - 1:
        lines = [sanitizer.make_printable(paper.proof)]
        proof_top = bottom - 8 if number == 0 else bottom + 5  # on a single page, beside the telephone
        yield _build_text_element(
            grid.get_column_left(2), proof_top, grid.get_span_width(3), lines, size=9, align="right", colour=SOFT
        )


def _build_typst_compiler(
    paper: Newspaper, layout: Layout, book: FontBook, watched: str = ""
) -> tuple[typst.Compiler, tuple[str, ...]]:
    """Return a compiler that is loaded with an issue, and the characters that no font can draw.

    Only tests pass `watched`: any non-empty value makes the template record where each block of text ends.
    """
    sanitizer = TextSanitizer(book, ANY_LENGTH)
    grid = layout.grid
    title = f"{paper.name} 第{paper.issue}期" if paper.numbered else paper.name
    content = {
        "fonts": book.chains,  # by style, the font families in the order in which they are tried
        "title": sanitizer.make_printable(title),
        "pieces": [],  # unused here, but the shared template `paper.typ` reads this key
        "grid": {name: getattr(grid, name) for name in ("width", "height", "size", "pitch", "times")},
        "pages": build_page_elements(paper, layout, sanitizer),
    }
    compiler = typst.Compiler(
        str(TEMPLATES / "newspaper.typ"),
        root=str(TEMPLATES),
        font_paths=book.handle,  # the fonts, already loaded by typst
        sys_inputs={"content": json.dumps(content, ensure_ascii=False), "watched": watched},
        package_path=str(TEMPLATES),  # holds no package, and nothing is fetched
        package_cache_path=str(TEMPLATES),
    )
    return compiler, tuple(dict.fromkeys([*layout.missing, *sanitizer.missing]))


def _build_text_element(
    x: float, y: float, width: float, texts: Sequence[str], size: float, **options: Any
) -> PageElement:
    """Build a block of text lines; `level` is its heading level, and `leading` the space between its lines in em."""
    defaults = {"face": "sans", "bold": False, "align": "left", "colour": INK, "level": 0, "leading": 0.3}
    return {"kind": "text", "x": x, "y": y, "w": width, "lines": list(texts), "size": size} | defaults | options


def _build_ruled_line_element(x: float, y: float, width: float, height: float, colour: str) -> PageElement:
    return {"kind": "rule", "x": x, "y": y, "w": width, "h": height, "colour": colour}


def _draw_masthead(paper: Newspaper, layout: Layout, sanitizer: TextSanitizer) -> Iterator[PageElement]:
    """Draw the head of the front page: the licence line, logo, name, facts, QR code, a double rule and the teasers."""
    grid = layout.grid
    left = grid.get_column_left(0)
    top = grid.get_row_top(0)
    width = grid.get_span_width(COLUMNS)

    name = sanitizer.make_printable(paper.name)
    if paper.licence:
        # This legal line stands in the top margin. Like the imprint, it keeps its size however the page is scaled.
        licence = sanitizer.make_printable(paper.licence)
        licence_top = top - 11
        yield _build_text_element(left, licence_top, width, [licence], size=10 / grid.times, bold=True)

    yield from _draw_logo_and_name(paper, grid, name)

    yield from _draw_masthead_facts(paper, layout, sanitizer)

    if paper.link:
        qr_code = draw_qr_code(paper.link)
        qr_box = {"x": left + width - QR_SIDE, "y": top + 4, "w": QR_SIDE, "h": QR_SIDE}
        yield {"kind": "photo", "svg": qr_code.svg, "alt": "二维码：" + paper.link} | qr_box

    double_rule_top = top + _DOUBLE_RULE_ROW * grid.pitch
    yield _build_ruled_line_element(left, double_rule_top, width, height=3, colour=paper.colour)
    yield _build_ruled_line_element(left, double_rule_top + 5, width, height=0.6, colour=paper.colour)
    yield from _draw_page_teasers(paper, layout)


def _draw_logo_and_name(paper: Newspaper, grid: Grid, name: str) -> Iterator[PageElement]:
    """Draw the logo, if any, and the paper's name side by side in the first three columns of the masthead."""
    left = grid.get_column_left(0)
    top = grid.get_row_top(0)
    area_height = _NAME_AREA_ROWS * grid.pitch

    logo_svg = paper.mark
    if logo_svg:
        logo_box = {"x": left, "y": top + (area_height - MARK_SIDE) / 2, "w": MARK_SIDE, "h": MARK_SIDE}
        yield {"kind": "photo", "svg": logo_svg, "alt": "社区标识"} | logo_box

    gap_after_logo = 12
    logo_inset = MARK_SIDE + gap_after_logo if logo_svg else 0
    name_width = grid.get_span_width(3) - logo_inset
    size_that_fills_width = int(name_width / max(_LEAST_NAME_LENGTH, len(name)))
    size = min(_LARGEST_NAME_SIZE, size_that_fills_width)
    name_top = top + (area_height - size) / 2
    yield _build_text_element(
        left + logo_inset, name_top, name_width, [name], size, face="serif", bold=True, colour=paper.colour, level=1
    )


def _draw_masthead_facts(paper: Newspaper, layout: Layout, sanitizer: TextSanitizer) -> Iterator[PageElement]:
    """Draw the date, issue, publisher, telephone and motto in the last two columns of the masthead."""
    grid = layout.grid
    top = grid.get_row_top(0)
    pitch = grid.pitch

    info_left = grid.get_column_left(3) + grid.gutter
    info_width = grid.get_span_width(2) - grid.gutter
    yield _build_ruled_line_element(
        info_left - grid.gutter, top + 4, width=0.6, height=5.4 * pitch, colour=HAIRLINE_COLOUR
    )

    qr_inset = QR_SIDE + 8 if paper.link else 0
    text_width = info_width - qr_inset
    day = f"{format_chinese_date(paper.day)}　{format_chinese_weekday(paper.day)}"
    day_size = min(13, text_width / _DATE_LINE_EMS)
    yield _build_text_element(info_left, top + 0.35 * pitch, text_width, [day], day_size, bold=True)

    page_count_prefix = f"第 {paper.issue} 期　本期" if paper.numbered else "共"
    phone_label = "政务服务热线" if paper.phone == "12345" else "电话"  # stands in while the publisher has no telephone
    facts = [
        f"{page_count_prefix} {len(layout.pages)} 版",
        sanitizer.make_printable(paper.publisher),
        f"{phone_label} {paper.phone}",
    ]
    # The font shrinks until the widest fact fits. For example, 15 characters in 120 points get the size 120 / 15 = 8.
    widest_fact = max(sum(DEFAULT_WIDTHS[char] for char in fact) for fact in facts)
    facts_size = min(_FACTS_SIZE, text_width * EM / widest_fact)
    line_gap = 0.5 * _FACTS_SIZE  # in points, so that it does not shrink with the font; `leading` is in em
    yield _build_text_element(
        info_left, top + 1.6 * pitch, text_width, facts, facts_size, colour=SOFT, leading=line_gap / facts_size
    )
    if paper.motto:
        motto = sanitizer.make_printable(paper.motto)
        yield _build_text_element(
            info_left, top + 5.2 * pitch, info_width, [motto], size=10.5, face="serif", colour=paper.colour
        )


def _draw_page_teasers(paper: Newspaper, layout: Layout) -> Iterator[PageElement]:
    """Draw the titles of the lead stories of up to three inside pages at the foot of the masthead."""
    grid = layout.grid
    left = grid.get_column_left(0)
    top = grid.get_row_top(0)
    width = grid.get_span_width(COLUMNS)

    leads = []
    for number, frames in enumerate(layout.pages):
        first_parts = [frame for frame in frames if frame.part == 0]  # not continued from another page
        is_inside_page = number > 0
        if is_inside_page and first_parts:
            lead = max(first_parts, key=lambda frame: frame.story.priority)
            leads.append((number, lead))
    leads = leads[:_MOST_TEASERS]
    if not leads:
        return

    y = top + 7.6 * grid.pitch
    teaser_width = (width - (len(leads) - 1) * grid.gutter) / len(leads)
    max_chars = int(teaser_width / _TEASER_SIZE) - 3  # the page number takes the room of three
    for position, (number, lead) in enumerate(leads):
        x = left + position * (teaser_width + grid.gutter)
        title = lead.story.title.replace("\n", "")
        if len(title) > max_chars:
            title = title[: max_chars - 1] + "…"
        yield _build_text_element(
            x, y, width=30, texts=[f"{number + 1}版"], size=_TEASER_SIZE, bold=True, colour=paper.colour
        )
        yield _build_text_element(x + 28, y, teaser_width - 28, [title], _TEASER_SIZE)

    rule_top = top + (MASTHEAD_ROWS - 1.1) * grid.pitch
    yield _build_ruled_line_element(left, rule_top, width, height=0.6, colour=HAIRLINE_COLOUR)


def _draw_page_header(paper: Newspaper, layout: Layout, number: int, sanitizer: TextSanitizer) -> Iterator[PageElement]:
    grid = layout.grid
    left = grid.get_column_left(0)
    top = grid.get_row_top(0) - 4
    width = grid.get_span_width(COLUMNS)

    sections = [frame.story.section for frame in layout.pages[number] if frame.story.section]
    main_section = max(sections, key=sections.count, default="")  # the most frequent; of equals, the first

    page_label = f"{number + 1} 版　{main_section}"
    name = sanitizer.make_printable(paper.name)
    day = format_chinese_date(paper.day)
    third = width / 3
    yield _build_text_element(left, top, third, [page_label], size=14, bold=True, colour=paper.colour)
    yield _build_text_element(left + third, top + 2, third, [name], size=11, face="serif", bold=True, align="center")
    yield _build_text_element(left + 2 * third, top + 3, third, [day], size=10, align="right", colour=SOFT)
    yield _build_ruled_line_element(left, top + 20, width, height=1.5, colour=paper.colour)


def _draw_story(grid: Grid, frame: Frame, colour: str) -> Iterator[PageElement]:
    yield from _draw_story_headline(grid, frame, colour)

    # A story has a photo, a table or neither. `frame.photo` is the box on the page for whichever it has.
    picture_box = frame.photo
    if picture_box and frame.story.photo is not None:
        yield from _draw_photo(grid, frame.story.photo, picture_box, frame.caption)
    if picture_box and frame.table:
        yield from _draw_table(grid, picture_box, wrapped=frame.table, source_table=frame.story.table, colour=colour)

    yield from _draw_story_text(grid, frame, colour)


def _draw_story_headline(grid: Grid, frame: Frame, colour: str) -> Iterator[PageElement]:
    """Draw a story's headline with its deck and byline, about in the middle of the rows above the text."""
    headline = frame.head
    box = frame.box
    x = grid.get_column_left(box.column)
    width = grid.get_span_width(box.columns)
    extra_rows = frame.air  # 0 or 1; the layout may give the headline an extra row so that the story fills its box
    available_height = (headline.rows + extra_rows) * grid.pitch
    spare_height = available_height - headline.height - _HEADLINE_BOTTOM_MARGIN
    space_above = max(_LEAST_SPACE_ABOVE_HEADLINE, spare_height * _SHARE_OF_SPACE_ABOVE_HEADLINE)
    y = grid.get_row_top(box.row) + space_above
    is_wide = box.columns >= 3 and len({column for column, _row, _block in frame.text}) > 1
    align = "center" if is_wide else "left"
    face = "serif" if is_wide else "sans"

    yield _build_text_element(
        x, y, width, headline.lines, headline.size, bold=True, align=align, level=2, leading=LEADING - 1, face=face
    )

    y += len(headline.lines) * headline.size * LEADING
    if headline.deck:
        yield _build_text_element(
            x, y + 2, width, headline.deck, size=headline.deck_size, align=align, colour=colour, leading=0.4
        )
        y += len(headline.deck) * headline.deck_size * 1.4
    if headline.byline:
        yield _build_text_element(
            x, y + 2, width, headline.byline, size=headline.byline_size, align=align, colour=SOFT, leading=0.5
        )


def _draw_story_text(grid: Grid, frame: Frame, colour: str) -> Iterator[PageElement]:
    for column, row, block in frame.text:
        if block.kind == "code":
            yield from _draw_story_qr_code(grid, column, row, block, frame)
            continue

        placement = {
            "x": grid.get_column_left(column),
            "y": grid.get_row_top(row),
            "w": grid.get_span_width(frame.text_columns),
            "lines": block.lines,
        }
        indent: float = 0
        if block.opens and block.kind == "text":  # the paragraph begins here
            # An opening quotation mark or bracket brings half an em of white with it.
            first_character = block.lines[0][:1]
            indent = 1.5 if first_character in OPENING else 2
        yield {"kind": block.kind, "indent": indent, "closes": block.closes, "colour": colour} | placement


def _draw_photo(grid: Grid, photo: Photo, box: Box, caption: Sequence[str]) -> Iterator[PageElement]:
    x = grid.get_column_left(box.column)
    y = grid.get_row_top(box.row)
    width = grid.get_span_width(box.columns)
    height = box.rows * grid.pitch - grid.get_caption_height(len(caption))
    yield {
        "kind": "photo",
        "x": x,
        "y": y,
        "w": width,
        "h": height,
        "svg": photo.crop_to_svg(width * grid.times, height * grid.times),
        "alt": photo.alt,
    }
    yield _build_text_element(x, y + height + 4, width, caption, grid.small_size, colour=SOFT, leading=0.35)


def _choose_cell_colour_and_bold(tone: str, *, is_heading_row: bool, is_last_column: bool) -> tuple[str, bool]:
    """Return how a table's cell is printed; a row's tone, "good" or "late", highlights its last cell."""
    if is_heading_row:
        return SOFT, True
    if is_last_column and tone:
        return TONES[tone], True
    return INK, False


def _draw_table(
    grid: Grid, box: Box, wrapped: WrappedTable, source_table: Table | None, colour: str
) -> Iterator[PageElement]:
    """Draw a story's table with hairlines between the rows, which share any spare height.

    `wrapped` has the cells broken into lines, with the heading row first. `source_table` is the table as the story
    gives it, and supplies each column's alignment and each row's tone ("good", "late" or "" for none).
    """
    table_left = grid.get_column_left(box.column)
    row_top = grid.get_row_top(box.row) + 2
    width = grid.get_span_width(box.columns)
    extra_row_height = (box.rows * grid.pitch - PADDING - sum(wrapped.heights)) / len(wrapped.rows)
    body_tones: Sequence[str] = [""] * len(wrapped.rows)
    if source_table and source_table.tones:
        body_tones = source_table.tones
    tones = ["", *body_tones]  # the heading row has none

    yield _build_ruled_line_element(table_left, row_top - 2, width, height=1.2, colour=colour)
    for row_index, (cells, height) in enumerate(zip(wrapped.rows, wrapped.heights, strict=True)):
        is_heading_row = row_index == 0
        text_top = row_top + (PADDING + extra_row_height) / 2
        for column_index, (lines, (cell_offset, cell_width)) in enumerate(zip(cells, wrapped.edges, strict=True)):
            text_colour, bold = _choose_cell_colour_and_bold(
                tones[row_index], is_heading_row=is_heading_row, is_last_column=column_index == len(cells) - 1
            )
            yield _build_text_element(
                table_left + cell_offset,
                text_top,
                cell_width,
                lines,
                TABLE_FONT_SIZE,
                leading=LINE / TABLE_FONT_SIZE - 1,
                colour=text_colour,
                bold=bold,
                align=source_table.columns[column_index].align if source_table else "left",
            )

        row_top += height + extra_row_height
        rule_colour = colour if is_heading_row else HAIRLINE_COLOUR
        yield _build_ruled_line_element(table_left, row_top, width, HAIRLINE, rule_colour)


def _draw_story_qr_code(grid: Grid, column: int, row: int, block: LineBlock, frame: Frame) -> Iterator[PageElement]:
    """Draw a small QR code at the end of a story, with its register number beside it.

    `block.lines` holds the caption, padded with empty lines to the number of rows that are reserved for the code.
    """
    link = frame.story.link
    margin_above = 8  # points, like the next two
    margin_below = 6
    caption_gap = 8
    x = grid.get_column_left(column)
    y = grid.get_row_top(row) + margin_above
    reserved_height = len(block.lines) * grid.pitch
    side = reserved_height - (margin_above + margin_below)
    qr_box = {"x": x, "y": y, "w": side, "h": side}
    yield {"kind": "photo", "svg": draw_qr_code(link).svg, "alt": "二维码：" + link} | qr_box

    text_width = grid.get_span_width(frame.text_columns) - side - caption_gap
    lines = []
    for line in filter(None, block.lines):
        lines += _split_register_number_into_lines(line, text_width)
    half_line_height = 5.5  # roughly
    text_top = y + side / 2 - half_line_height * len(lines)  # centres the caption beside the code
    yield _build_text_element(x + side + caption_gap, text_top, text_width, lines, SMALL, colour=SOFT, leading=0.5)


def _split_register_number_into_lines(number: str, room: float) -> list[str]:
    """Split a register number after its year if it does not fit on one line."""
    fits_one_line = sum(DEFAULT_WIDTHS[char] for char in number) * SMALL <= room * EM
    if fits_one_line or number.count("-") < 2:
        return [number]
    place, year, rest = number.split("-", 2)
    return [f"{place}-{year}-", rest]


def _draw_story_separators(grid: Grid, frames: Sequence[Frame]) -> Iterator[PageElement]:
    """Draw hairlines above each story below the top of the page, and left of each that has a neighbour."""
    top = min((frame.box.row for frame in frames), default=0)
    for frame in frames:
        box = frame.box
        if box.row > top:
            yield _build_ruled_line_element(
                x=grid.get_column_left(box.column),
                y=grid.get_row_top(box.row) - 0.62 * grid.pitch,
                width=grid.get_span_width(box.columns),
                height=HAIRLINE,
                colour=HAIRLINE_COLOUR,
            )

        if box.column > 0:
            yield _build_ruled_line_element(
                x=grid.get_column_left(box.column) - grid.gutter / 2,
                y=grid.get_row_top(box.row) + 2,
                width=HAIRLINE,
                height=(box.rows - 1) * grid.pitch - 6,
                colour=HAIRLINE_COLOUR,
            )


def _fit_filler_text(grid: Grid, box: Box, text: str) -> tuple[int, tuple[str, ...]] | None:
    """Return the largest font size at which a filler text fits its panel, with its lines; None if none does.

    The text is short and centred, so it is broken like a headline: into even lines, and between words where possible.
    `HeadlineBreakCosts(())` has no texts to learn further words from, and uses only its built-in rules.
    """
    text_width = grid.get_span_width(box.columns) - 2 * _FILLER_SIDE_PADDING
    max_height = _compute_filler_panel_height(grid, box) - 8

    for size, max_lines in product((12, 11, 10, 9, 8), range(1, 7)):
        # In thousandths of an em. The widths of digits and letters are only estimated here, so one em is kept spare.
        line_width = int(text_width * EM / size) - EM
        breaks = break_headline_into_lines(text, line_width, max_lines, HeadlineBreakCosts(()), CharWidths())
        height = _FILLER_TITLE_HEIGHT + max_lines * size * _FILLER_LINE_SPACING
        if breaks and height <= max_height:
            _break_cost, lines = breaks
            return size, lines
    return None


def _compute_filler_panel_height(grid: Grid, box: Box) -> float:
    return (box.rows - 0.6) * grid.pitch - 5


def _draw_filler_panel(grid: Grid, box: Box, filler_queue: list[Filler], colour: str) -> Iterator[PageElement]:
    """Draw a panel with the next filler text that fits, and move that text to the end of the queue."""
    for filler in filler_queue:
        size_and_lines = _fit_filler_text(grid, box, filler.text)
        if size_and_lines:
            break
    else:
        return

    size, lines = size_and_lines
    filler_queue.remove(filler)
    filler_queue.append(filler)

    x = grid.get_column_left(box.column)
    width = grid.get_span_width(box.columns)
    y = grid.get_row_top(box.row) + 0.6 * grid.pitch
    height = _compute_filler_panel_height(grid, box)
    yield {"kind": "panel", "x": x, "y": y, "w": width, "h": height, "colour": colour}

    spare_height = height - _FILLER_TITLE_HEIGHT - len(lines) * size * _FILLER_LINE_SPACING
    top = y + max(4, spare_height / 2)
    left = x + _FILLER_SIDE_PADDING
    text_width = width - 2 * _FILLER_SIDE_PADDING
    yield _build_text_element(left, top, text_width, [filler.title], size=12, bold=True, colour=colour, align="center")
    yield _build_text_element(left, top + _FILLER_TITLE_HEIGHT, text_width, lines, size, align="center", leading=0.5)
