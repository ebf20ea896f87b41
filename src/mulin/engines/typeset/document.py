"""The protocol and the field validators shared by all printable documents."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence
from typing import Any, ClassVar, NamedTuple, Protocol, runtime_checkable

TemplateData = dict[str, Any]
"""Nested dicts and lists of str, `NarrowText`, int, float and bool, as the template reads them."""


class NarrowText(NamedTuple):
    """A text for a narrow space, with the longest unbroken run that fits there, in characters."""

    text: str
    room: int


MANY = 2_000
PHONE = re.compile(r"[0-9+()（） 、,，/转\-–]{3,40}")
LINK = re.compile(r"https?://[\x21-\x7e]{1,190}")
CODE = re.compile(r"[0-9A-Za-z]+(?:[-. ][0-9A-Za-z]+){0,15}")
_LINE_BREAK = re.compile("[\n\r\v\f\x85\u2028\u2029]")


class BadSheet(ValueError):  # noqa: N818 - a state of the data, as NoFont is a state of the machine
    """The error for invalid data in a printable document; the message names the field and the reason."""

    def __init__(self, field: str, why: str) -> None:
        super().__init__(f"{field}：{why}。")
        self.field = field


@runtime_checkable
class Piece(Protocol):
    """The protocol of a printable document: its template, title, longest unbroken word, and content."""

    template: ClassVar[str]
    room: ClassVar[int]

    @property
    def heading(self) -> str:
        """Return the PDF's title, which a screen reader announces first."""

    def content(self) -> TemplateData:
        """Return the document's data for its typst template."""


def is_blank(text: str) -> bool:
    """Return whether a string contains only whitespace and invisible characters."""
    # "Cf" are format characters such as the zero-width space, and "Mn" combining marks.
    return all(char.isspace() or unicodedata.category(char) in {"Cf", "Mn"} for char in text)


def validate_text(field: str, text: str, most: int = 120, *, needed: bool = True) -> None:
    """Raise BadSheet unless a field is a string of at most `most` characters, and not blank if it is needed.

    Examples
    --------
    >>> validate_text("姓名", "")
    Traceback (most recent call last):
    ...
    mulin.engines.typeset.document.BadSheet: 姓名：不能为空。

    """
    if not isinstance(text, str):
        raise BadSheet(field, "须为文本")
    if needed and is_blank(text):
        raise BadSheet(field, "不能为空")
    if len(text) > most:
        raise BadSheet(field, f"最多 {most} 个字，当前为 {len(text)} 个字")


def validate_text_list(
    field: str, texts: Sequence[str], most: int = 120, *, at_most: int = MANY, needed: bool = False
) -> None:
    """Raise BadSheet unless a field is a sequence of strings within the limits on count and length."""
    if isinstance(texts, str) or not isinstance(texts, Sequence):
        raise BadSheet(field, "须为文本列表")
    if needed and not texts:
        raise BadSheet(field, "不能为空")
    if len(texts) > at_most:
        raise BadSheet(field, f"最多 {at_most} 条，当前为 {len(texts)} 条")
    for text in texts:
        validate_text(field, text, most, needed=False)


def validate_field_against_regex(
    field: str, text: str, shape: re.Pattern[str], problem: str, *, needed: bool = True
) -> None:
    """Raise BadSheet if a non-empty field does not match its regular expression, or a needed one is blank."""
    validate_text(field, text, 200, needed=needed)
    if text and not shape.fullmatch(text):
        raise BadSheet(field, problem)


def validate_phone(text: str, *, needed: bool = True) -> None:
    """Raise BadSheet unless a telephone number has only digits and the usual separators."""
    validate_field_against_regex("电话", text, PHONE, "只能包含数字、空格和 + - ( )", needed=needed)


def validate_url_for_qr_code(text: str, *, needed: bool = True) -> None:
    """Raise BadSheet unless a web address is short and plain enough for a QR code."""
    validate_field_against_regex(
        "网址", text, LINK, "须以 http:// 或 https:// 开头，不含空格，最多 190 个字符", needed=needed
    )


def validate_alphanumeric_code(field: str, text: str, *, needed: bool = True) -> None:
    """Raise BadSheet unless a field is a short code of Latin letters and digits, optionally in groups."""
    validate_text(field, text, 32, needed=needed)
    validate_field_against_regex(field, text, CODE, "只能包含字母和数字，可用 - 或空格分组", needed=needed)


def validate_choice(field: str, value: str, known: Sequence[str]) -> None:
    """Raise BadSheet unless a field's value is one of the known choices."""
    if value not in known:
        raise BadSheet(field, "只能是 " + "、".join(known))


def split_paragraphs(texts: Sequence[str]) -> list[str]:
    r"""Split texts into paragraphs at their line breaks, dropping blank lines.

    Examples
    --------
    >>> split_paragraphs(["一。\n\n二。", " "])
    ['一。', '二。']

    """
    paragraphs = []
    for text in texts:
        paragraphs += [part.strip() for part in _LINE_BREAK.split(text) if not is_blank(part)]
    return paragraphs


def join_lines_with_spaces(text: str) -> str:
    """Join a text's lines into one, separated by spaces."""
    return " ".join(split_paragraphs([text]))
