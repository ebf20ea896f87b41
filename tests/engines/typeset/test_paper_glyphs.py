"""Sanitised text keeps its characters, can be drawn and can be broken into lines.

`room` is the width of a line in full-width characters, and a run of letters or digits that is wider may break anywhere.
To be safe, a digit, a capital, "m" and "w" count as a full character, and other small letters as two thirds of one.
"""

import pytest

from mulin.engines.typeset import FontBook
from mulin.engines.typeset.glyphs import TextSanitizer, describe_character

ZERO_WIDTH_SPACE = "\u200b"  # marks a place where a line may break


@pytest.fixture(scope="module")
def book():
    return FontBook.of_machine()


def test_ordinary_text_is_left_alone(book):
    sanitizer = TextSanitizer(book, room=24)
    text = '王桂芳说：“3幢2单元没有灯。” #1 $5 \\ "x" 𠮷'

    assert sanitizer.make_printable(text) == text
    assert sanitizer.missing == ()


def test_long_runs_can_break_anywhere_and_short_ones_nowhere(book):
    sanitizer = TextSanitizer(book, room=8)
    assert sanitizer.make_printable("12345678") == "12345678"
    breakable_run = ZERO_WIDTH_SPACE.join("123456789")
    assert sanitizer.make_printable("123456789") == breakable_run
    assert sanitizer.make_printable("前123456789后") == f"前{breakable_run}后"


def test_a_hyphen_before_a_letter_is_a_place_to_break(book):
    assert TextSanitizer(book, room=8).make_printable("abcdefg-hijklmn") == "abcdefg-hijklmn"
    assert ZERO_WIDTH_SPACE in TextSanitizer(book, room=8).make_printable("abcdefg-1234567")


@pytest.mark.parametrize("char", ["\u202e", "\u2066", "\ufeff", "\u200e", "\u00ad"])
def test_controls_without_ink_are_left_out(book, char):
    sanitizer = TextSanitizer(book, room=24)
    assert sanitizer.make_printable(f"甲{char}乙") == "甲乙"
    assert sanitizer.missing == ()


@pytest.mark.parametrize("char", [chr(0), chr(0x1B), chr(0x86), chr(0xD800), chr(0xE000), chr(0xFFFF), chr(0x20000)])
def test_what_cannot_be_drawn_is_shown_and_named(book, char):
    sanitizer = TextSanitizer(book, room=24)
    assert sanitizer.make_printable(f"甲{char}乙") == f"甲〔U+{ord(char):04X}〕乙"
    assert sanitizer.missing == (describe_character(char),)


@pytest.mark.parametrize("end", ["\r\n", "\n", "\r", "\v", "\f", "\x85", "\u2028", "\u2029"])
def test_line_ends_are_one_kind(book, end):
    assert TextSanitizer(book, room=24).make_printable(f"甲{end}乙") == "甲\n乙"


def test_an_english_word_that_fits_is_not_cut(book: FontBook) -> None:
    sanitizer = TextSanitizer(book, room=6)
    assert sanitizer.make_printable("Yes, in private") == "Yes, in private"  # 7 letters at 2/3 are less than 6
    for wide_run in ("WWWWWWW", "mmmmmmm", "o" * 10):  # 7, 7 and 6 2/3 wide
        assert ZERO_WIDTH_SPACE in sanitizer.make_printable(wide_run)
