"""A picture for chat groups (群里的图): a few facts and a QR code, as wide as a phone's screen."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.document import TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.qr import draw_qr_code

PPI = 270  # the page is four inches wide, so this gives 1,080 pixels


@dataclass(frozen=True, kw_only=True)
class PhonePicture:
    """A picture to send to a chat group.

    Attributes
    ----------
    community, kind
        In the band at the head: whose it is, and what it is, up to 24 characters.
    title
        Up to 200 characters.
    text
        Prose below the title; may be empty.
    facts
        Pairs of a label and its value; a line end in a value is kept.
    link, scan
        The address in the QR code, or empty, and what it is for; a line end in that is kept.
    foot
        Small print below that line, such as the number and the day; may be empty.

    """

    template: ClassVar[str] = "phone_picture"
    room: ClassVar[int] = 14

    community: str
    kind: str
    title: str
    link: str
    scan: str
    text: str = ""
    facts: Sequence[tuple[str, str]] = ()
    foot: Sequence[str] = ()

    def __post_init__(self) -> None:
        document.validate_text("社区", self.community)
        document.validate_text("类别", self.kind, most=24)
        document.validate_text("标题", self.title, most=200)
        document.validate_text("正文", self.text, most=document.MANY, needed=False)
        document.validate_text("扫码", self.scan)
        labels_and_values = [text for fact in self.facts for text in fact]
        document.validate_text_list("内容", labels_and_values, most=document.MANY, at_most=80)
        document.validate_text_list("落款", self.foot, at_most=4)
        document.validate_url_for_qr_code(self.link, needed=False)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the picture's data for the typst template."""
        return {
            "community": join_lines_with_spaces(self.community),
            "kind": join_lines_with_spaces(self.kind),
            "title": join_lines_with_spaces(self.title),
            "text": split_paragraphs([self.text]),
            "facts": [[join_lines_with_spaces(label), split_paragraphs([value])] for label, value in self.facts],
            "scan": split_paragraphs([self.scan]),
            "foot": split_paragraphs(self.foot),
            "qr": draw_qr_code(self.link) if self.link else None,
        }
