"""Rendering a laid-out issue: every line, rule and photo gets a position in points, and typst draws it there."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from itertools import product
from typing import Any, Final, cast

import typst

from mulin.engines.typeset.dates import full_day, weekday
from mulin.engines.typeset.fonts import FontBook
from mulin.engines.typeset.glyphs import Ink
from mulin.engines.typeset.newspaper.cells import CAPTION
from mulin.engines.typeset.newspaper.copyfit import EM, OPENING, PLAIN, Run, Widths
from mulin.engines.typeset.newspaper.frames import MASTHEAD
from mulin.engines.typeset.newspaper.grid import COLUMNS, Grid
from mulin.engines.typeset.newspaper.heads import DECK, LEADING, SMALL, Seams, parted
from mulin.engines.typeset.newspaper.layout import Box, Frame, Layout
from mulin.engines.typeset.newspaper.measured import ANY_LENGTH
from mulin.engines.typeset.newspaper.story import Filler, Paper
from mulin.engines.typeset.newspaper.table import LINE, PADDING, PRINT, Broken, Table
from mulin.engines.typeset.press import STANDARD, TEMPLATES, Sheet
from mulin.engines.typeset.qr import qr

Mark = dict[str, Any]
"""One thing on a page: its kind, its place in points from the top left corner, and what it shows."""

SOFT: Final = "#4f5d59"
QR_SIDE: Final = 68  # points, 24 mm
MARK_SIDE: Final = 72
HAIR: Final = "#b9b2a6"
HAIRLINE: Final = 0.75  # points; a thinner one is lost on a screen
INK: Final = "#1d2a27"
TONES: Final = {"good": "#1f6b45", "late": "#a3201d", "": INK}


def printed(paper: Paper, layout: Layout, *, book: FontBook | None = None) -> Sheet:
    """Render a laid-out newspaper issue as a tagged PDF/UA-1 file.

    Parameters
    ----------
    paper
        What stands at the head of the pages.
    layout
        From `fit`.
    book
        The faces it was fitted with.

    """
    book = book or FontBook.of_machine()
    compiler, missing = _compiler(paper, layout, book)
    pdf = cast("bytes", compiler.compile(format="pdf", pdf_standards=STANDARD))
    return Sheet(pdf=pdf, pages=len(layout.pages), missing=missing)


def page_pictures(paper: Paper, layout: Layout, *, ppi: int = 90, book: FontBook | None = None) -> list[bytes]:
    """Render a laid-out newspaper issue as one PNG per page, for the editor's preview."""
    compiler, _ = _compiler(paper, layout, book or FontBook.of_machine())
    drawn = cast("bytes | list[bytes]", compiler.compile(format="png", ppi=ppi))
    return [drawn] if isinstance(drawn, bytes) else drawn


def feet(paper: Paper, layout: Layout, *, book: FontBook | None = None) -> list[tuple[float, float]]:
    """Return the planned and the actual position of each text block's last line, in points from the top."""
    compiler, _ = _compiler(paper, layout, book or FontBook.of_machine(), watched="yes")
    return [tuple(pair) for pair in json.loads(compiler.query("<foot>", field="value"))]


def marked(paper: Paper, layout: Layout, ink: Ink) -> list[list[Mark]]:
    """Return the drawing elements of each page of an issue, in reading order."""
    waiting = list(layout.fillers)
    pages = []
    for number, frames in enumerate(layout.pages):
        marks = [*(_folio(paper, layout, number, ink) if number else _masthead(paper, layout, ink))]
        marks += [mark for frame in frames for mark in _frame(layout.grid, frame, paper.colour)]
        marks += _rules(layout.grid, frames)
        for box in [*(frame.filler for frame in frames), layout.strips[number]]:
            if box:
                marks += _filler(layout.grid, box, waiting, paper.colour)
        grid = layout.grid
        if paper.imprint and not number:
            words = [ink.make_printable(paper.imprint)]
            marks.append(
                _text(grid.x(0), grid.y(grid.rows) + 2, grid.span(COLUMNS), words, 7.5 / grid.times, align="center")
            )
        elif paper.proof and number == len(layout.pages) - 1:
            words = [ink.make_printable(paper.proof)]
            marks.append(
                _text(grid.x(0), grid.y(grid.rows) + 5, grid.span(COLUMNS), words, 8, align="center", colour=SOFT)
            )
        pages.append(marks)
    return pages


def _compiler(
    paper: Paper, layout: Layout, book: FontBook, watched: str = ""
) -> tuple[typst.Compiler, tuple[str, ...]]:
    ink = Ink(book, ANY_LENGTH)
    grid = layout.grid
    content = {
        "fonts": book.chains,
        "title": ink.make_printable(f"{paper.name} 第{paper.issue}期" if paper.numbered else paper.name),
        "pieces": [],
        "grid": {name: getattr(grid, name) for name in ("width", "height", "size", "pitch", "times")},
        "pages": marked(paper, layout, ink),
    }
    compiler = typst.Compiler(
        str(TEMPLATES / "newspaper.typ"),
        root=str(TEMPLATES),
        font_paths=book.handle,
        sys_inputs={"content": json.dumps(content, ensure_ascii=False), "watched": watched},
        package_path=str(TEMPLATES),  # holds no package, and nothing is fetched
        package_cache_path=str(TEMPLATES),
    )
    return compiler, tuple(dict.fromkeys([*layout.missing, *ink.missing]))


def _text(x: float, y: float, width: float, texts: Sequence[str], size: float, **more: Any) -> Mark:
    plain = {"face": "sans", "bold": False, "align": "left", "colour": INK, "level": 0, "leading": 0.3}
    return {"kind": "text", "x": x, "y": y, "w": width, "lines": list(texts), "size": size} | plain | more


def _rule(x: float, y: float, width: float, height: float, colour: str) -> Mark:
    return {"kind": "rule", "x": x, "y": y, "w": width, "h": height, "colour": colour}


def _masthead(paper: Paper, layout: Layout, ink: Ink) -> Iterator[Mark]:
    grid = layout.grid
    left, top, width = grid.x(0), grid.y(0), grid.span(COLUMNS)
    name = ink.make_printable(paper.name)
    inset = MARK_SIDE + 12 if paper.mark else 0
    size = min(84, int((grid.span(3) - inset) / max(4, len(name))))
    row = grid.pitch
    if paper.licence:
        yield _text(left, top - 11, width, [ink.make_printable(paper.licence)], 10 / grid.times, bold=True)
    if paper.mark:
        square = {"x": left, "y": top + (6.2 * row - MARK_SIDE) / 2, "w": MARK_SIDE, "h": MARK_SIDE}
        yield {"kind": "photo", "svg": paper.mark, "alt": "社区标识"} | square
    yield _text(
        left + inset,
        top + (6.2 * row - size) / 2,
        grid.span(3) - inset,
        [name],
        size,
        face="serif",
        bold=True,
        colour=paper.colour,
        level=1,
    )
    side = grid.x(3) + grid.gutter
    beside = grid.span(2) - grid.gutter
    yield _rule(side - grid.gutter, top + 4, 0.6, 5.4 * row, HAIR)
    room = beside - (QR_SIDE + 8 if paper.link else 0)
    day = f"{full_day(paper.day)}　{weekday(paper.day)}"
    yield _text(side, top + 0.35 * row, room, [day], min(13, room / 14), bold=True)
    counted = f"第 {paper.issue} 期　本期" if paper.numbered else "共"
    line = "政务服务热线" if paper.phone == "12345" else "电话"  # stands in while the publisher has no telephone
    facts = [f"{counted} {len(layout.pages)} 版", ink.make_printable(paper.publisher), f"{line} {paper.phone}"]
    longest = max(sum(PLAIN[char] for char in fact) for fact in facts)
    small = min(10.5, room * EM / longest)
    yield _text(side, top + 1.6 * row, room, facts, small, colour=SOFT, leading=0.5 * 10.5 / small)
    if paper.motto:
        yield _text(
            side, top + 5.2 * row, beside, [ink.make_printable(paper.motto)], 10.5, face="serif", colour=paper.colour
        )
    if paper.link:
        code = qr(paper.link)
        place = {"x": left + width - QR_SIDE, "y": top + 4, "w": QR_SIDE, "h": QR_SIDE}
        yield {"kind": "photo", "svg": code.svg, "alt": "二维码：" + paper.link} | place
    yield _rule(left, top + 6.6 * row, width, 3, paper.colour)
    yield _rule(left, top + 6.6 * row + 5, width, 0.6, paper.colour)
    heads = [[frame for frame in frames if not frame.part] for frames in layout.pages]
    leads = [(number, max(page, key=lambda frame: frame.story.priority)) for number, page in enumerate(heads) if page]
    leads = leads[1:4] if heads[0] else leads[:3]
    if leads:
        each = (width - (len(leads) - 1) * grid.gutter) / len(leads)
        for order, (number, frame) in enumerate(leads):
            x = left + order * (each + grid.gutter)
            title = frame.story.title.replace("\n", "")
            room = int(each / 10.5) - 3
            title = title if len(title) <= room else title[: room - 1] + "…"
            yield _text(x, top + 7.6 * row, 30, [f"{number + 1}版"], 10.5, bold=True, colour=paper.colour)
            yield _text(x + 28, top + 7.6 * row, each - 28, [title], 10.5)
        yield _rule(left, top + (MASTHEAD - 1.1) * row, width, 0.6, HAIR)


def _folio(paper: Paper, layout: Layout, number: int, ink: Ink) -> Iterator[Mark]:
    grid = layout.grid
    left, top, width = grid.x(0), grid.y(0) - 4, grid.span(COLUMNS)
    sections = [frame.story.section for frame in layout.pages[number] if frame.story.section]
    most = max(dict.fromkeys(sections), key=sections.count, default="")
    yield _text(left, top, width / 3, [f"{number + 1} 版　{most}"], 14, bold=True, colour=paper.colour)
    yield _text(
        left + width / 3,
        top + 2,
        width / 3,
        [ink.make_printable(paper.name)],
        11,
        face="serif",
        bold=True,
        align="center",
    )
    yield _text(left + 2 * width / 3, top + 3, width / 3, [full_day(paper.day)], 10, align="right", colour=SOFT)
    yield _rule(left, top + 20, width, 1.5, paper.colour)


def _frame(grid: Grid, frame: Frame, colour: str) -> Iterator[Mark]:
    head, box = frame.head, frame.box
    x, width = grid.x(box.column), grid.span(box.columns)
    y = grid.y(box.row) + max(2.0, ((head.rows + frame.air) * grid.pitch - head.height - 5) * 0.55)
    align = "center" if box.columns >= 3 else "left"
    yield _text(
        x,
        y,
        width,
        head.lines,
        head.size,
        bold=True,
        align=align,
        level=2,
        leading=LEADING - 1,
        face="serif" if box.columns >= 3 else "sans",
    )
    y += len(head.lines) * head.size * LEADING
    if head.deck:
        yield _text(x, y + 2, width, head.deck, DECK, align=align, colour=colour, leading=0.4)
        y += len(head.deck) * DECK * 1.4
    if head.byline:
        yield _text(x, y + 2, width, head.byline, SMALL, align=align, colour=SOFT, leading=0.5)
    if frame.photo:
        yield from _photo(grid, frame, frame.photo)
    if frame.photo and frame.table:
        yield from _table(grid, frame.photo, frame.table, frame.story.table, colour)
    for column, row, run in frame.text:
        if run.kind == "code":
            yield from _code(grid, column, row, run, frame.story.link)
            continue
        place = {"x": grid.x(column), "y": grid.y(row), "w": grid.span(1), "lines": run.lines}
        indent = (1.5 if run.lines[0][:1] in OPENING else 2) if run.opens and run.kind == "text" else 0
        yield {"kind": run.kind, "indent": indent, "closes": run.closes, "colour": colour} | place


def _photo(grid: Grid, frame: Frame, box: Box) -> Iterator[Mark]:
    photo = frame.story.photo
    if photo is None:
        return
    x, y, width = grid.x(box.column), grid.y(box.row), grid.span(box.columns)
    height = box.rows * grid.pitch - len(frame.caption) * CAPTION - 9
    yield {
        "kind": "photo",
        "x": x,
        "y": y,
        "w": width,
        "h": height,
        "svg": photo.crop_to_svg(width * grid.times, height * grid.times),
        "alt": photo.alt,
    }
    yield _text(x, y + height + 4, width, frame.caption, SMALL, colour=SOFT, leading=0.35)


def _table(grid: Grid, box: Box, table: Broken, told: Table | None, colour: str) -> Iterator[Mark]:
    """Draw a story's table with hairlines between the rows, which share any spare height."""
    x, y, width = grid.x(box.column), grid.y(box.row) + 2, grid.span(box.columns)
    air = (box.rows * grid.pitch - PADDING - sum(table.heights)) / len(table.rows)
    tones = ["", *((told and told.tones) or [""] * len(table.rows))]
    yield _rule(x, y - 2, width, 1.2, colour)
    for order, (cells, height) in enumerate(zip(table.rows, table.heights, strict=True)):
        for number, (lines, (left, wide)) in enumerate(zip(cells, table.edges, strict=True)):
            last = number == len(cells) - 1
            shown = TONES[tones[order]] if last and order else SOFT if not order else INK
            bold = not order or (last and bool(tones[order]))
            align = told.columns[number].align if told else "left"
            top = y + (PADDING + air) / 2
            yield _text(
                x + left, top, wide, lines, PRINT, leading=LINE / PRINT - 1, colour=shown, bold=bold, align=align
            )
        y += height + air
        yield _rule(x, y, width, HAIRLINE, HAIR if order else colour)


def _code(grid: Grid, column: int, row: int, run: Run, link: str) -> Iterator[Mark]:
    """Draw a small QR code at the end of a story, with its register number beside it."""
    x, y, side = grid.x(column), grid.y(row) + 8, len(run.lines) * grid.pitch - 14
    place = {"x": x, "y": y, "w": side, "h": side}
    yield {"kind": "photo", "svg": qr(link).svg, "alt": "二维码：" + link} | place
    room = grid.span(1) - side - 8
    words = [part for line in run.lines if line for part in _in_two(line, room)]
    yield _text(x + side + 8, y + side / 2 - 5.5 * len(words), room, words, SMALL, colour=SOFT, leading=0.5)


def _in_two(number: str, room: float) -> list[str]:
    """Split a register number after its year if it does not fit on one line."""
    if sum(PLAIN[char] for char in number) * SMALL <= room * EM or number.count("-") < 2:
        return [number]
    place, year, rest = number.split("-", 2)
    return [f"{place}-{year}-", rest]


def _rules(grid: Grid, frames: Sequence[Frame]) -> Iterator[Mark]:
    """Draw hairlines above each story below the top of the page, and left of each that has a neighbour."""
    top = min((frame.box.row for frame in frames), default=0)
    for frame in frames:
        box = frame.box
        if box.row > top:
            yield _rule(grid.x(box.column), grid.y(box.row) - 0.62 * grid.pitch, grid.span(box.columns), HAIRLINE, HAIR)
        if box.column:
            x = grid.x(box.column) - grid.gutter / 2
            yield _rule(x, grid.y(box.row) + 2, HAIRLINE, (box.rows - 1) * grid.pitch - 6, HAIR)


def _small(grid: Grid, box: Box, text: str) -> tuple[int, tuple[str, ...]] | None:
    """Return the largest font size at which a filler text fits its panel, with its lines; None if none does."""
    for size, most in product((12, 11, 10, 9, 8), range(1, 7)):
        room = int((grid.span(box.columns) - 20) * EM / size) - EM  # typst sets figures apart from the text
        way = parted(text, room, most, Seams(()), Widths())
        if way and 19 + most * size * 1.5 <= _high(grid, box) - 8:
            return size, way[1]
    return None


def _high(grid: Grid, box: Box) -> float:
    return (box.rows - 0.6) * grid.pitch - 5


def _filler(grid: Grid, box: Box, waiting: list[Filler], colour: str) -> Iterator[Mark]:
    """Draw a panel with the next filler text that fits, and move that text to the end of the queue."""
    found = next(((one, small) for one in waiting if (small := _small(grid, box, one.text))), None)
    if found is None:
        return
    filler, (size, broken) = found
    waiting.remove(filler)
    waiting.append(filler)
    x, width = grid.x(box.column), grid.span(box.columns)
    y, height = grid.y(box.row) + 0.6 * grid.pitch, _high(grid, box)
    yield {"kind": "panel", "x": x, "y": y, "w": width, "h": height, "colour": colour}
    top = y + max(4, (height - 19 - len(broken) * size * 1.5) / 2)
    yield _text(x + 10, top, width - 20, [filler.title], 12, bold=True, colour=colour, align="center")
    yield _text(x + 10, top + 19, width - 20, broken, size, align="center", leading=0.5)
