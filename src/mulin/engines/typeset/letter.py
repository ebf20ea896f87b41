"""A printed letter (信) laid out for a window envelope."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.dates import format_chinese_date, format_english_date
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces, split_paragraphs


@dataclass(frozen=True, kw_only=True)
class Letter:
    """One letter on A4; in a batch, each letter's pages are numbered from 1.

    The recipient stands 20 mm from the left and 45 to 90 mm from the top, where the window of a DL envelope is;
    fold marks at 105 and 210 mm.

    Attributes
    ----------
    sender, phone
        Who writes; printed small above the recipient and in the foot.
    recipient
        Up to six lines: name, door, community, town.
    day
        The date.
    greeting
        Such as "王桂芳阿姨：".
    paragraphs
        The text.
    signature
        Up to four lines at the end.
    subject
        A title above the greeting; may be empty.
    code_label, code
        A code in a box of its own, such as a card's PIN; both or neither. It stands in the lower half, which the
        folded letter hides.
    english
        Whether the words round the text are English.
    large
        For somebody who sees badly: the words are at least 20 point, on as many pages as that takes.

    """

    template: ClassVar[str] = "letter"
    room: ClassVar[int] = 26

    sender: str
    phone: str
    recipient: Sequence[str]
    day: date
    greeting: str
    paragraphs: Sequence[str]
    signature: Sequence[str]
    subject: str = ""
    code_label: str = ""
    code: str = ""
    english: bool = False
    large: bool = False

    def __post_init__(self) -> None:
        document.validate_text("寄信人", self.sender)
        document.validate_phone(self.phone)
        document.validate_text_list("收信人", self.recipient, at_most=6, needed=True)
        document.validate_text("称呼", self.greeting)
        document.validate_text_list("正文", self.paragraphs, most=20_000, needed=True)
        document.validate_text_list("落款", self.signature, at_most=4, needed=True)
        document.validate_text("标题", self.subject, needed=False)
        document.validate_text("代码名称", self.code_label, most=20, needed=False)
        document.validate_alphanumeric_code("代码", self.code, needed=False)
        if bool(self.code) != bool(self.code_label):
            raise BadSheet("代码", "代码和代码名称须同时填写或同时留空")

    @property
    def heading(self) -> str:
        """Return the document's title, which never names the recipient."""
        subject = join_lines_with_spaces(self.subject)
        if subject:
            return subject

        sender = join_lines_with_spaces(self.sender)
        return f"A letter from {sender}" if self.english else f"{sender}来信"

    def content(self) -> TemplateData:
        """Return the letter's data for the typst template."""
        return {
            "sender": join_lines_with_spaces(self.sender),
            "phone": self.phone,
            "recipient": split_paragraphs(self.recipient),
            "day": format_english_date(self.day) if self.english else format_chinese_date(self.day),
            "greeting": join_lines_with_spaces(self.greeting),
            "paragraphs": split_paragraphs(self.paragraphs),
            "signature": split_paragraphs(self.signature),
            "subject": join_lines_with_spaces(self.subject),
            "code_label": join_lines_with_spaces(self.code_label),
            "code": self.code,
            "english": self.english,
            "large": self.large,
        }
