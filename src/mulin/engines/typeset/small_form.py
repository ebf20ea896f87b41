"""A small paper form (小条) on a quarter of an A4 sheet, four to a page with cut lines."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import ClassVar

from mulin.engines.typeset import document, form
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces
from mulin.engines.typeset.form import Blank, Choice

MOST_LINES = 9  # what a quarter of a page holds beside its head and foot
MOST_CHOICE = 26  # characters of a choice, its label and its options, that stay within two lines


@dataclass(frozen=True, kw_only=True)
class SmallForm:
    """A quarter-page form, such as a request to speak or a note to hand in.

    Attributes
    ----------
    title
        Large at its head.
    serial
        Its running number, in a circle; may be empty.
    community, meeting, number
        Whose it is, what for, and the register number; the last may be empty.
    fields
        `Blank` or `Choice`, together at most nine lines; a choice counts as one.
    rule
        One or two lines of what is good to know.
    phone
        Whom to ring.

    """

    template: ClassVar[str] = "small_form"
    room: ClassVar[int] = 18  # the longest unbroken run of text that fits a line, in full-width characters

    title: str
    community: str
    meeting: str
    fields: Sequence[Blank | Choice]
    rule: str
    phone: str
    serial: str = ""
    number: str = ""

    def __post_init__(self) -> None:
        document.validate_text("标题", self.title, 20)
        document.validate_text("社区", self.community)
        document.validate_text("会议", self.meeting)
        document.validate_text("须知", self.rule, 100)
        document.validate_alphanumeric_code("序号", self.serial, needed=False)
        document.validate_alphanumeric_code("编号", self.number, needed=False)
        document.validate_phone(self.phone)
        for field in self.fields:
            if not isinstance(field, Blank | Choice):
                raise BadSheet("栏目", "回条仅支持填空项和选择项")
            form.validate_form_field(field)
            if isinstance(field, Choice) and len(field.label + "".join(field.options)) > MOST_CHOICE:
                raise BadSheet(field.label, f"每行最多 {MOST_CHOICE} 个字")

        line_count = sum(field.lines if isinstance(field, Blank) else 1 for field in self.fields)
        if not 1 <= line_count <= MOST_LINES:
            raise BadSheet("栏目", f"须为 1 至 {MOST_LINES} 行")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the small form's data for the typst template."""
        return {
            "title": join_lines_with_spaces(self.title),
            "community": join_lines_with_spaces(self.community),
            "meeting": join_lines_with_spaces(self.meeting),
            "number": self.number,
            "serial": self.serial,
            "fields": [form.serialize_form_field(field) for field in self.fields],
            "rule": join_lines_with_spaces(self.rule),
            "phone": self.phone,
        }
