"""The printed policy brief (建议): what is requested of whom, with figures, charts, quotations and matters."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import ClassVar, Literal

from mulin.engines.typeset import document
from mulin.engines.typeset.dates import format_chinese_date, format_english_date
from mulin.engines.typeset.document import BadSheet, NarrowText, TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.qr import draw_qr_code

CELLS_PER_ROW = {"figures": 2, "bars": 2, "events": 2, "tried": 2, "quotes": 2, "matters": 4}  # cells of a row
# The longest unbroken run, in characters, that fits in the first cell of a row.
FIRST_CELL_WIDTHS = {"figures": 6, "bars": 18, "events": 14, "tried": 40, "quotes": 40, "matters": 12}
MAX_ROWS = 400
LONGEST = 20_000
_MAX_COUNT_DIGITS = 9


@dataclass(frozen=True)
class Section:
    """One section of evidence in a policy brief.

    Attributes
    ----------
    title
        Its heading.
    way
        How its rows are set: `"figures"` (a figure set large, and the sentence that goes on from it), `"bars"` (a name
        and a whole number), `"events"` (a day, what happened), `"tried"` (a matter, what was tried), `"quotes"` (words,
        where from) or `"matters"` (number, title, place, how many).
    rows
        Each with as many cells as its way has.
    note
        A small line under the heading; may be empty.

    """

    title: str
    way: Literal["figures", "bars", "events", "tried", "quotes", "matters"]
    rows: Sequence[Sequence[str]]
    note: str = ""

    def __post_init__(self) -> None:
        document.validate_text("小标题", self.title)
        document.validate_text("说明", self.note, most=400, needed=False)
        document.validate_choice("样式", self.way, tuple(CELLS_PER_ROW))
        if not 1 <= len(self.rows) <= MAX_ROWS:
            raise BadSheet("行", f"须为 1 至 {MAX_ROWS} 行")

        for row in self.rows:
            document.validate_text_list("行", row, most=LONGEST)
            if len(row) != CELLS_PER_ROW[self.way]:
                raise BadSheet("行", f"应为 {CELLS_PER_ROW[self.way]} 列，当前为 {len(row)} 列")
            if self.way == "bars":
                _label, count = row
                is_whole_number = count.isascii() and count.isdecimal() and len(count) <= _MAX_COUNT_DIGITS
                if not is_whole_number:
                    raise BadSheet("行", "须为整数")

    def content(self) -> TemplateData:
        """Return the section's template data; each bar's length is a percentage of the longest."""
        shares: list[int] = []
        if self.way == "bars":
            counts = [int(count) for _label, count in self.rows]
            largest_count = max(counts, default=0)
            shares = [count * 100 // largest_count if largest_count else 0 for count in counts]

        first_cell_width = FIRST_CELL_WIDTHS[self.way]
        rows = []
        for first_cell, *other_cells in self.rows:
            narrow_cell = NarrowText(join_lines_with_spaces(first_cell), first_cell_width)
            rows.append([narrow_cell, *map(join_lines_with_spaces, other_cells)])

        return {
            "title": join_lines_with_spaces(self.title),
            "way": self.way,
            "note": join_lines_with_spaces(self.note),
            "rows": rows,
            "shares": shares,
        }


@dataclass(frozen=True, kw_only=True)
class Brief:
    """A policy brief on as many A4 pages as its evidence needs, with a QR code on the first.

    Attributes
    ----------
    kind, number
        What it is, and its register number: above the title.
    title
        What it is about.
    standing
        Where and when it was published, and whether it is answered.
    asked, ask
        Who is asked (as a heading), and for what.
    answered, answer
        The heading and the text of the answer; empty while there is none.
    sections
        The evidence.
    scan
        What the QR code is for, a short line.
    proof
        How the figures can be checked; may be empty.
    community, phone, day, link
        Foot, and the address of the QR code.
    english
        Whether the words round it are English.

    """

    template: ClassVar[str] = "brief"
    room: ClassVar[int] = 30  # the longest unbroken run of text that fits a line, in full-width characters

    kind: str
    number: str
    title: str
    standing: str
    asked: str
    ask: str
    sections: Sequence[Section]
    scan: str
    community: str
    phone: str
    day: date
    link: str
    answered: str = ""
    answer: str = ""
    proof: str = ""
    english: bool = False

    def __post_init__(self) -> None:
        document.validate_text("类别", self.kind, most=40)
        document.validate_alphanumeric_code("编号", self.number)
        document.validate_text("标题", self.title)
        document.validate_text("情况", self.standing, most=200)
        document.validate_text("主送单位", self.asked)
        document.validate_text("建议内容", self.ask, most=LONGEST)
        document.validate_text("答复标题", self.answered, needed=False)
        document.validate_text("答复", self.answer, most=LONGEST, needed=False)
        document.validate_text("扫码", self.scan, most=60)
        document.validate_text("核对", self.proof, most=400, needed=False)
        document.validate_text("社区", self.community)
        document.validate_phone(self.phone)
        document.validate_url_for_qr_code(self.link)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the brief's data for the typst template."""
        return {
            "kind": join_lines_with_spaces(self.kind),
            "number": self.number,
            "title": join_lines_with_spaces(self.title),
            "standing": join_lines_with_spaces(self.standing),
            "asked": join_lines_with_spaces(self.asked),
            "ask": split_paragraphs([self.ask]),
            "answered": join_lines_with_spaces(self.answered),
            "answer": split_paragraphs([self.answer]),
            "sections": [section.content() for section in self.sections],
            "scan": join_lines_with_spaces(self.scan),
            "proof": join_lines_with_spaces(self.proof),
            "community": join_lines_with_spaces(self.community),
            "phone": self.phone,
            "day": format_english_date(self.day) if self.english else format_chinese_date(self.day),
            "link": self.link,
            "qr": draw_qr_code(self.link),
            "english": self.english,
        }
