"""The printed neighbour card (邻里卡), with which a resident checks in, borrows things and receives help."""

from __future__ import annotations

from dataclasses import dataclass
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.document import TemplateData, join_lines_with_spaces
from mulin.engines.typeset.qr import draw_qr_code


@dataclass(frozen=True, kw_only=True)
class Card:
    """A resident's card of 85.6 by 54 mm (ISO/IEC 7810 ID-1), printed ten to an A4 page with cut marks.

    The card deliberately has no field for a PIN, which is sent in a separate `Letter`.

    Attributes
    ----------
    name
        The holder's name, as the holder writes it.
    community
        Where the holder lives.
    token
        What the QR code carries; revocable, says nothing about the holder.
    number
        Card number for reading aloud.
    phone
        The community's telephone.
    valid_to
        Such as "2028年12月"; may be empty.
    title
        What kind of card it is; empty for the neighbour card.
    english
        Whether the labels are English.

    """

    template: ClassVar[str] = "card"
    room: ClassVar[int] = 24

    name: str
    community: str
    token: str
    number: str
    phone: str
    valid_to: str = ""
    title: str = ""
    english: bool = False

    def __post_init__(self) -> None:
        document.validate_text("姓名", self.name, most=60)
        document.validate_text("社区", self.community, most=90)
        document.validate_text("卡片令牌", self.token, most=200)
        document.validate_alphanumeric_code("卡号", self.number)
        document.validate_phone(self.phone)
        document.validate_text("有效期", self.valid_to, most=20, needed=False)
        document.validate_text("卡名", self.title, most=20, needed=False)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        default_title = "Neighbour card" if self.english else "邻里卡"
        return join_lines_with_spaces(self.title) or default_title

    def content(self) -> TemplateData:
        """Return the card's data for the typst template."""
        return {
            "title": self.heading,
            "name": join_lines_with_spaces(self.name),
            "community": join_lines_with_spaces(self.community),
            "qr": draw_qr_code(self.token),
            "number": self.number,
            "phone": self.phone,
            "valid_to": join_lines_with_spaces(self.valid_to),
            "english": self.english,
        }
