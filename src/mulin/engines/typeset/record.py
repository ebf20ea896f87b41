"""Meeting documents (会议文书) on A4: minutes, an agenda with its material, or a tally sheet."""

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

TABLE_WIDTH_CHARS = 36  # characters in the full width of a table, less the insets of its cells


@dataclass(frozen=True, kw_only=True)
class Record:
    """A meeting document, such as minutes or an agenda.

    Attributes
    ----------
    community
        Whose it is: above the title.
    title
        Up to 120 characters; a line end in it is kept.
    number
        Register number; may be empty.
    standing
        A line below the title: what this copy is; may be empty.
    blocks
        What it says.
    proof
        How it can be checked, in the foot of every page; may be empty.
    phone, day
        In the foot.
    link, scan
        QR code at the head, and what it is for; may be empty.
    size
        Of the blocks, in points: larger for a short sheet that residents fill in themselves.
    english
        Whether the words of the foot are English.

    """

    template: ClassVar[str] = "record"
    # The longest run without a break that fits a line, in full-width characters. The renderer lets longer ones wrap.
    room: ClassVar[int] = 34

    community: str
    title: str
    blocks: Sequence[Block]
    phone: str
    day: date
    number: str = ""
    standing: str = ""
    proof: str = ""
    link: str = ""
    scan: str = ""
    english: bool = False
    size: Literal[12, 14, 16] = 12

    def __post_init__(self) -> None:
        document.validate_text("社区", self.community)
        document.validate_text("标题", self.title)
        document.validate_alphanumeric_code("编号", self.number, needed=False)
        document.validate_text("情况", self.standing, 200, needed=False)
        document.validate_text("核对", self.proof, 400, needed=False)
        document.validate_text("扫码", self.scan, 60, needed=False)
        document.validate_phone(self.phone)
        if self.link:
            document.validate_url_for_qr_code(self.link)

        blocks.validate_content_blocks(self.blocks)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the meeting document's data for the typst template."""
        table_width_chars = TABLE_WIDTH_CHARS * 12 // self.size  # the constant holds for 12 point
        return {
            "community": join_lines_with_spaces(self.community),
            "title": split_paragraphs([self.title]),
            "number": self.number,
            "standing": join_lines_with_spaces(self.standing),
            "blocks": blocks.serialize_content_blocks(self.blocks, table_width_chars),
            "size": self.size,
            "proof": join_lines_with_spaces(self.proof),
            "phone": self.phone,
            "day": format_english_date(self.day) if self.english else format_chinese_date(self.day),
            "qr": draw_qr_code(self.link) if self.link else None,
            "scan": join_lines_with_spaces(self.scan),
            "english": self.english,
        }
