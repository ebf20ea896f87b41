"""A wall poster (墙上的大纸) of facts, points, tables and text, in the largest print that fits one page."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import ClassVar, Literal

from mulin.engines.typeset import blocks, document
from mulin.engines.typeset.blocks import Block
from mulin.engines.typeset.dates import format_chinese_date, format_english_date
from mulin.engines.typeset.document import TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.qr import draw_qr_code


@dataclass(frozen=True, kw_only=True)
class Poster:
    """A poster whose footer, with the daily check code and telephone number, is on every page.

    Attributes
    ----------
    community, kind
        In the band at the head: whose it is, and what it is, up to 24 characters.
    title
        Up to 120 characters; a line end in it is kept.
    blocks
        What it says.
    signed, day
        Who gives notice (the community when empty), and when.
    phone, link
        Whom to ring; where it stands on the web (also as QR code), or empty.
    scan
        What the QR code is for, a short line; may be empty.
    day_code, number
        当日校验码 and register number; may be empty.
    paper
        `"A4"` or `"A3"`, upright.
    dense
        Whether the print may shrink to 12 point on A3 too, for a notice that is read from near and belongs on one page.
        Its title shrinks before it breaks.
    english
        Whether the words of the foot are English.

    """

    template: ClassVar[str] = "poster"
    room: ClassVar[int] = 26

    community: str
    kind: str
    title: str
    blocks: Sequence[Block]
    day: date
    phone: str
    link: str
    signed: str = ""
    scan: str = ""
    day_code: str = ""
    number: str = ""
    paper: Literal["A4", "A3"] = "A4"
    dense: bool = False
    english: bool = False

    def __post_init__(self) -> None:
        document.validate_text("社区", self.community)
        document.validate_text("类别", self.kind, 24)
        document.validate_text("标题", self.title)
        document.validate_text("落款", self.signed, needed=False)
        document.validate_text("扫码", self.scan, 60, needed=False)
        document.validate_phone(self.phone)
        document.validate_url_for_qr_code(self.link, needed=False)
        document.validate_alphanumeric_code("校验码", self.day_code, needed=False)
        document.validate_alphanumeric_code("编号", self.number, needed=False)
        document.validate_choice("纸张", self.paper, ("A4", "A3"))
        blocks.validate_content_blocks(self.blocks)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the poster's data for the typst template."""
        return {
            "community": join_lines_with_spaces(self.community),
            "kind": join_lines_with_spaces(self.kind),
            "title": split_paragraphs([self.title]),
            "blocks": blocks.serialize_content_blocks(self.blocks),
            "signed": join_lines_with_spaces(self.signed) or join_lines_with_spaces(self.community),
            "day": format_english_date(self.day) if self.english else format_chinese_date(self.day),
            "phone": self.phone,
            "link": self.link,
            "scan": join_lines_with_spaces(self.scan),
            "qr": draw_qr_code(self.link) if self.link else None,
            "day_code": self.day_code,
            "number": self.number,
            "paper": self.paper,
            "dense": self.dense,
            "english": self.english,
        }
