"""The large-print edition (大字版) of a thread, readable at the counter without glasses."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import ClassVar, Literal

from mulin.engines.typeset import document
from mulin.engines.typeset.dates import format_chinese_date, format_english_date
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.qr import draw_qr_code

LEAST_POINTS = 20
MOST_POINTS = 40


@dataclass(frozen=True)
class Heading:
    """A heading within a large-print document."""

    text: str


@dataclass(frozen=True)
class Paragraph:
    """A block of body text; each line break in it starts a new paragraph."""

    text: str


@dataclass(frozen=True)
class Question:
    """A question with options to tick or lines to write on, kept on one page."""

    text: str
    hint: str = ""
    options: Sequence[str] = ()
    lines: int = 0


@dataclass(frozen=True)
class Step:
    """One step of a progress list: its text, its time, and whether it is done, current, next or a plain `line`."""

    text: str
    when: str = ""
    state: Literal["done", "now", "next", "line"] = "next"


@dataclass(frozen=True)
class Steps:
    """An ordered list of progress steps."""

    steps: Sequence[Step]


Block = Heading | Paragraph | Question | Steps


@dataclass(frozen=True, kw_only=True)
class LargePrint:
    """A document in large print, for readers with poor sight.

    Attributes
    ----------
    title
        What it is about.
    blocks
        Headings, paragraphs and steps in reading order.
    number
        Register number; may be empty.
    community, phone
        Whose paper it is and whom to ring; on every page.
    printed
        The day it was printed, since a thread goes on.
    link, code
        QR code at its head and the short code beside it; may be empty.
    points
        Size of the body in points, 20 to 40.
    english
        Whether the words round the text are English, as the text is.
    to
        Whose door it is brought to, on a strip to tear off there; may be empty.

    """

    template: ClassVar[str] = "large_print"
    room: ClassVar[int] = 16  # the longest unbroken run that fits a line, in full-width characters

    title: str
    blocks: Sequence[Block]
    community: str
    phone: str
    printed: date
    number: str = ""
    link: str = ""
    code: str = ""
    points: int = 22
    english: bool = False
    to: str = ""

    def __post_init__(self) -> None:
        document.validate_text("标题", self.title)
        document.validate_text("社区", self.community)
        document.validate_phone(self.phone)
        document.validate_alphanumeric_code("编号", self.number, needed=False)
        document.validate_alphanumeric_code("编号", self.code, needed=False)
        document.validate_text("送到", self.to, needed=False)
        if self.link:
            document.validate_url_for_qr_code(self.link)
        if not LEAST_POINTS <= self.points <= MOST_POINTS:
            raise BadSheet("字号", f"须在 {LEAST_POINTS} 至 {MOST_POINTS} 磅之间")
        if not self.blocks:
            raise BadSheet("正文", "不能为空")

        for block in self.blocks:
            _validate_large_print_block(block)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the large-print document's data for the typst template."""
        return {
            "title": join_lines_with_spaces(self.title),
            "number": self.number,
            "qr": draw_qr_code(self.link) if self.link else None,
            "code": self.code,
            "community": join_lines_with_spaces(self.community),
            "phone": self.phone,
            "printed": format_english_date(self.printed) if self.english else format_chinese_date(self.printed),
            "english": self.english,
            "points": self.points,
            "to": join_lines_with_spaces(self.to),
            "blocks": [part for block in self.blocks for part in _serialize_large_print_block(block)],
        }


def _validate_large_print_block(block: Block) -> None:
    match block:
        case Heading(text):
            document.validate_text("小标题", text)
        case Paragraph(text):
            document.validate_text("正文", text, most=20_000, needed=False)
        case Question(text, hint, options, lines):
            document.validate_text("问题", text)
            document.validate_text("提示", hint, needed=False)
            for option in options:
                document.validate_text("选项", option)
            if not 0 <= lines <= 10:
                raise BadSheet("行数", "最多 10 行")
        case Steps(steps):
            for step in steps:
                document.validate_text("步骤", step.text, most=400)
                document.validate_text("步骤时间", step.when, most=60, needed=False)
                document.validate_choice("步骤状态", step.state, ("done", "now", "next", "line"))
        case _:
            raise BadSheet("正文", "仅支持小标题、段落、问题和步骤")


def _serialize_large_print_block(block: Block) -> list[TemplateData]:
    match block:
        case Heading(text):
            return [{"kind": "heading", "text": join_lines_with_spaces(text)}]
        case Paragraph(text):
            return [{"kind": "paragraph", "text": part} for part in split_paragraphs([text])]
        case Question(text, hint, options, lines):
            question = {
                "text": join_lines_with_spaces(text),
                "hint": join_lines_with_spaces(hint),
                "options": [join_lines_with_spaces(option) for option in options],
                "lines": lines,
            }
            return [{"kind": "question", **question}]
        case Steps(steps):
            serialized_steps = [
                {
                    "text": join_lines_with_spaces(step.text),
                    "when": join_lines_with_spaces(step.when),
                    "state": step.state,
                }
                for step in steps
            ]
            return [{"kind": "steps", "steps": serialized_steps}]
