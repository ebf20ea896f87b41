"""A paper form (表) that a resident fills in by hand and a worker then types in."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces, split_paragraphs
from mulin.engines.typeset.qr import draw_qr_code


@dataclass(frozen=True)
class Blank:
    """A form field of lines to write on, with an optional hint in small print."""

    label: str
    lines: int = 1
    hint: str = ""


@dataclass(frozen=True)
class Choice:
    """A form field of tick boxes; `many` allows more than one tick."""

    label: str
    options: Sequence[str]
    many: bool = False


@dataclass(frozen=True)
class Space:
    """A form field that is an empty frame of a given height, for a drawing or a long text."""

    label: str
    mm: int = 40
    hint: str = ""


Field = Blank | Choice | Space


@dataclass(frozen=True, kw_only=True)
class Form:
    """A paper form on A4, to be filled in by hand.

    Attributes
    ----------
    title, intro
        What it is and why to fill it in.
    fields
        In order; numbered, so that a worker and a resident can speak of "the third".
    community, phone
        Whose form it is.
    hand_in
        Where to give it back.
    link, code
        QR code and short code, by which the worker finds the screen to type it into.
    numbered
        Whether the fields are numbered here; not where their labels have numbers of their own.
    english
        Whether the words round the fields are English, as the fields are.
    to
        Whose door it is brought to, on a strip to tear off there; may be empty.

    """

    template: ClassVar[str] = "form"
    room: ClassVar[int] = 26

    title: str
    fields: Sequence[Field]
    community: str
    phone: str
    hand_in: str
    link: str
    code: str
    intro: Sequence[str] = ()
    numbered: bool = True
    english: bool = False
    to: str = ""

    def __post_init__(self) -> None:
        document.validate_text("标题", self.title)
        document.validate_text("社区", self.community)
        document.validate_phone(self.phone)
        document.validate_text("提交地点", self.hand_in, most=200)
        document.validate_text("送到", self.to, needed=False)
        document.validate_url_for_qr_code(self.link)
        document.validate_alphanumeric_code("编号", self.code)
        document.validate_text_list("说明", self.intro, most=2_000, at_most=20)
        if not self.fields or len(self.fields) > 200:
            raise BadSheet("栏目", "须为 1 至 200 栏")

        for field in self.fields:
            validate_form_field(field)

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.title)

    def content(self) -> TemplateData:
        """Return the form's data for the typst template."""
        return {
            "title": join_lines_with_spaces(self.title),
            "community": join_lines_with_spaces(self.community),
            "phone": self.phone,
            "hand_in": join_lines_with_spaces(self.hand_in),
            "link": self.link,
            "qr": draw_qr_code(self.link),
            "code": self.code,
            "intro": split_paragraphs(self.intro),
            "numbered": self.numbered,
            "to": join_lines_with_spaces(self.to),
            "english": self.english,
            "fields": [serialize_form_field(field) for field in self.fields],
        }


def validate_form_field(item: Field) -> None:
    """Raise BadSheet if a paper form's field cannot be printed."""
    match item:
        case Blank(label, lines, hint):
            document.validate_text("栏名", label)
            document.validate_text("提示", hint, needed=False)
            if not 1 <= lines <= 40:
                raise BadSheet("行数", "须在 1 至 40 行之间")
        case Choice(label, options):
            document.validate_text("栏名", label)
            document.validate_text_list("选项", options, at_most=60, needed=True)
            for option in options:
                document.validate_text("选项", option)
        case Space(label, height_mm, hint):
            document.validate_text("栏名", label)
            document.validate_text("提示", hint, needed=False)
            if not 10 <= height_mm <= 200:
                raise BadSheet("高度", "须在 10 至 200 毫米之间")
        case _:
            raise BadSheet("栏目", "仅支持填空项、选择项和空白框")


def serialize_form_field(item: Field) -> TemplateData:
    """Convert one paper form field to template data."""
    match item:
        case Blank(label, lines, hint):
            return {
                "kind": "blank",
                "label": join_lines_with_spaces(label),
                "lines": lines,
                "hint": join_lines_with_spaces(hint),
            }
        case Choice(label, options, many):
            return {
                "kind": "choice",
                "label": join_lines_with_spaces(label),
                "options": [join_lines_with_spaces(option) for option in options],
                "many": many,
            }
        case Space(label, height_mm, hint):
            return {
                "kind": "space",
                "label": join_lines_with_spaces(label),
                "mm": height_mm,
                "hint": join_lines_with_spaces(hint),
            }
