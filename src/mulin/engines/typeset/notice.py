"""A printed public notice (公告) for the wall."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import ClassVar, Literal

from mulin.engines.typeset import document
from mulin.engines.typeset.dates import format_chinese_date
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.qr import draw_qr_code


@dataclass(frozen=True, kw_only=True)
class Notice:
    """A public notice whose footer, with the daily check code and telephone number, is on every page.

    Attributes
    ----------
    community
        In the band at the head.
    title
        Up to 120 characters; a line end in it is kept, so that the writer may choose where it breaks.
    paragraphs
        The text.
    signed
        Who gives notice; may be empty (then the community).
    day
        The day it is given.
    phone, link
        Whom to ring; where it stands on the web (also as QR code), or empty.
    day_code
        当日校验码, the code of the register's head that day; may be empty.
    number
        Register number of the notice; may be empty.
    kind
        What the band says at its right end: 公告, 通知, 公示 …
    paper
        `"A4"` or `"A3"`, upright.

    """

    template: ClassVar[str] = "notice"
    # The longest run without a break that fits a line, in full-width characters. The renderer lets longer ones wrap.
    room: ClassVar[int] = 26

    community: str
    title: str
    paragraphs: Sequence[str]
    day: date
    phone: str
    link: str
    signed: str = ""
    day_code: str = ""
    number: str = ""
    kind: str = "公告"
    paper: Literal["A4", "A3"] = "A4"

    def __post_init__(self) -> None:
        document.validate_text("社区", self.community)
        document.validate_text("标题", self.title)
        document.validate_text_list("正文", self.paragraphs, most=20_000, needed=True)
        document.validate_text("落款", self.signed, needed=False)
        document.validate_text("类别", self.kind, most=24)
        document.validate_phone(self.phone)
        document.validate_url_for_qr_code(self.link, needed=False)
        document.validate_alphanumeric_code("校验码", self.day_code, needed=False)
        document.validate_alphanumeric_code("编号", self.number, needed=False)
        document.validate_choice("纸张", self.paper, ("A4", "A3"))
        if not split_paragraphs(self.paragraphs):
            raise BadSheet("正文", "不能为空")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the notice's data for the typst template."""
        return {
            "community": join_lines_with_spaces(self.community),
            "title": split_paragraphs([self.title]),
            "paragraphs": split_paragraphs(self.paragraphs),
            "signed": join_lines_with_spaces(self.signed) or join_lines_with_spaces(self.community),
            "day": format_chinese_date(self.day),
            "phone": self.phone,
            "link": self.link,
            "qr": draw_qr_code(self.link) if self.link else None,
            "day_code": self.day_code,
            "number": self.number,
            "kind": join_lines_with_spaces(self.kind),
            "paper": self.paper,
        }
