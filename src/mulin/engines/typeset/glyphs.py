"""Preparing text for print: replacing undrawable characters, dropping invisible ones and allowing line breaks.

Typed text is printed as it is, with three exceptions. A character that no font can draw is shown as its code in 〔〕
and reported. Invisible controls (direction overrides, byte order marks) are dropped, since they could reverse a
telephone number. A very long run without a space gets invisible break points.
"""

from __future__ import annotations

import re
import unicodedata
from typing import Final

from mulin.engines.typeset.fonts import FontBook

# Zero-width spaces and joiners, and the variation selectors, which choose a character's form.
ALLOWED_INVISIBLE: Final = frozenset(
    "\u200b\u200c\u200d\u2060" + "".join(map(chr, [*range(0xFE00, 0xFE10), *range(0xE0100, 0xE01F0)]))
)
LINE_BREAKS: Final = re.compile("\r\n|[\n\r\v\f\x85\u2028\u2029]")
ZERO_WIDTH_SPACE: Final = "\u200b"
NARROW_CHARACTERS: Final = re.compile("[a-ln-vx-z.,]")  # two thirds of a full character at most, also in bold
# White space, Chinese and Korean script and full-width forms, and a hyphen before a Latin letter.
CAN_BREAK_ANYWHERE: Final = re.compile(
    r"[\s\u200b\u2e80-\u9fff\uac00-\ud7a3\uf900-\ufaff\uff00-\uff60\U00020000-\U0003ffff]+|-(?=[A-Za-z])"
)
_UNPRINTABLE_CATEGORIES: Final = frozenset({"Cc", "Co", "Cs"})  # controls, private use, surrogates


def describe_character(char: str) -> str:
    """Return a character's Unicode code point and name, for a clerk to look up.

    Examples
    --------
    >>> describe_character("😀"), describe_character(chr(0x20000)), describe_character(chr(0))
    ('U+1F600 GRINNING FACE', 'U+20000', 'U+0000')

    """
    is_surrogate = "\ud800" <= char <= "\udfff"
    name = "" if is_surrogate else unicodedata.name(char, "")
    code_point = f"U+{ord(char):04X}"
    # The name of a CJK character only repeats its code point.
    if name and not name.startswith("CJK "):
        return f"{code_point} {name}"
    return code_point


class TextSanitizer:
    """The sanitiser of one document's text for print, which remembers the characters that no font can draw.

    Parameters
    ----------
    book
        The faces the sheet will be set in.
    room
        The longest run without a break, in full-width characters, that still fits a line.

    Examples
    --------
    >>> ink = TextSanitizer(FontBook.of_machine(), room=24)
    >>> ink.make_printable("王" + chr(0xE000) + chr(0x202E) + "#import")
    '王〔U+E000〕#import'
    >>> ink.missing
    ('U+E000',)

    """

    def __init__(self, book: FontBook, room: int) -> None:
        self._book = book
        self._room = room
        self._missing: dict[str, None] = {}

    @property
    def missing(self) -> tuple[str, ...]:
        """Return the names of the characters that no font could draw, each once, in order of appearance."""
        return tuple(map(describe_character, self._missing))

    def make_printable(self, text: str, room: int | None = None) -> str:
        """Return a string with undrawable characters replaced and break points added to long runs."""
        text = LINE_BREAKS.sub("\n", text).replace("\t", "    ")
        # Drop invisible controls such as direction overrides, which could reverse a telephone number.
        text = "".join(char for char in text if char in ALLOWED_INVISIBLE or unicodedata.category(char) != "Cf")
        return _insert_line_break_points(self._replace_undrawable_characters(text), room or self._room)

    def _replace_undrawable_characters(self, text: str) -> str:
        parts = []
        for char, has_glyph in zip(text, self._book.covers(text), strict=True):
            is_drawable = has_glyph and unicodedata.category(char) not in _UNPRINTABLE_CATEGORIES
            if is_drawable or char == "\n" or char in ALLOWED_INVISIBLE:
                parts.append(char)
            else:
                self._missing[char] = None
                parts.append(f"〔U+{ord(char):04X}〕")

        return "".join(parts)


def _estimate_text_width(run: str) -> float:
    """Return an upper bound of a string's width, in full-width characters."""
    narrow_count = len(NARROW_CHARACTERS.findall(run))
    return len(run) - narrow_count / 3  # each is two thirds of a full character


def _insert_line_break_points(text: str, room: int) -> str:
    """Insert zero-width spaces into unbroken runs wider than `room`, so that a line can end anywhere in them."""
    position = 0
    parts = []
    for gap in CAN_BREAK_ANYWHERE.finditer(text):
        run = text[position : gap.start()]
        parts.append(ZERO_WIDTH_SPACE.join(run) if _estimate_text_width(run) > room else run)
        parts.append(gap.group())
        position = gap.end()

    last_run = text[position:]
    parts.append(ZERO_WIDTH_SPACE.join(last_run) if _estimate_text_width(last_run) > room else last_run)
    return "".join(parts)
