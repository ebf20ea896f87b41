"""Parsing scanned or typed barcodes, ISBNs, book titles and years of publication."""

from __future__ import annotations

import re
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.core.parsing import convert_chinese_numerals, normalize_input
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import Refusal, require

LONGEST = 40
_BARCODE = re.compile(r"[0-9A-Z._/+$%]{3,40}")
_SPACE_OR_DASH = re.compile(r"[\s-]")
# 13 or 10 digits, with an optional "ISBN" before them, and a price code or a suffix after: "ISBN702000220X/I·221".
_ISBN = re.compile(r"(?:ISBN(?:1[03]:)?:?)?(?P<digits>97[89]\d{10}|\d{9}[\dX])(?:\d{2}|\d{5})?(?:/.*)?", re.ASCII)
_PRE_1987_BOOK_NUMBER = re.compile(r"[A-Z]{0,2}\d{4,5}[·•・]\d{1,5}")  # "10019·1985"
_SCIENTIFIC_NOTATION = re.compile(r"\d\.\d+E\+?\d+")  # "9.78702E+12"
# A year from 1800 to 2099, which may follow a bracket or "c" and precede a month or date: "[1998]", "201903".
_PUBLICATION_YEAR = re.compile(r"[\[(c]?(?P<year>1[89]\d\d|20\d\d)(?:\d\d|\d{4}|\D.*)?", re.ASCII)
_MAX_QUOTED_LENGTH = 40  # characters of an unreadable text that a refusal repeats


def normalize_code(text: str) -> str:
    """Normalise a code to half-width upper case, without spaces or dashes.

    >>> normalize_code(" ｔｓ-００１２ ")
    'TS0012'
    """
    return _SPACE_OR_DASH.sub("", normalize_input(text.replace("\x00", ""))).upper()


def is_barcode(code: str) -> bool:
    """Return whether a normalised code is a valid label barcode."""
    return _BARCODE.fullmatch(code) is not None


def parse_barcode(text: str) -> str:
    """Validate and normalise an existing label's barcode; return an empty string if none is given."""
    code = normalize_code(text)
    require(not code or is_barcode(code), _("条码应为 3 至 40 位字母或数字。"))
    return code


def _compute_check_digit(digits: str) -> str:
    """Compute the EAN-13 check digit, with weights 3 and 1 from the right."""
    total = sum(int(digit) * (1 if position % 2 else 3) for position, digit in enumerate(reversed(digits)))
    return str(-total % 10)  # what the total lacks to the next multiple of ten


def format_label_barcode(station: int, serial: int) -> str:
    """Return a new label's barcode, in digits only because an input method swallows a scanner's letters.

    >>> format_label_barcode(101, 1)
    '1010000011'
    """
    digits = f"{station}{serial:06}"
    return digits + _compute_check_digit(digits)


def _is_valid_isbn_10(digits: str) -> bool:
    """Return whether ten digits, weighted from 10 down to 1, add up to a multiple of 11; X stands for 10."""
    values = [10 if character == "X" else int(character) for character in digits]
    total = sum((10 - position) * value for position, value in enumerate(values))
    return total % 11 == 0


def parse_isbn(text: str) -> str:
    """Return the 13 digits of an ISBN, or an empty string if the text is none or its check digit is wrong.

    What old books print after a slash, and the price code that scanners add, are dropped.

    >>> parse_isbn("ISBN 7-02-000220-X/I·221"), parse_isbn("978-7-02-000220-7"), parse_isbn("9787020002208")
    ('9787020002207', '9787020002207', '')
    """
    match = _ISBN.fullmatch(normalize_code(text))
    if not match:
        return ""

    digits = match["digits"]
    body, check_digit = digits[:-1], digits[-1]
    if len(digits) == 10:
        if not _is_valid_isbn_10(digits):
            return ""
        prefixed_body = f"978{body}"
        return prefixed_body + _compute_check_digit(prefixed_body)

    return digits if check_digit == _compute_check_digit(body) else ""


def require_valid_isbn(text: str) -> str:
    """Return an optional field's ISBN or refuse it; book numbers from before 1987 (10019·1985) count as none."""
    isbn = parse_isbn(text)
    code = normalize_code(text)
    if isbn or not code or _PRE_1987_BOOK_NUMBER.fullmatch(code):
        return isbn
    if _SCIENTIFIC_NOTATION.fullmatch(code):
        raise Refusal(_("书号被表格软件转换成了“%(text)s”。请将该列设为“文本”格式后重新填写。") % {"text": code})

    message = _("书号“%(text)s”的位数或校验位有误。请对照图书核对，也可留空。")
    raise Refusal(message % {"text": text[:_MAX_QUOTED_LENGTH]})


def normalize_book_title(text: str) -> str:
    """Return a book's title without the title marks 《》 typed around it.

    >>> normalize_book_title("《红楼梦》"), normalize_book_title("《茶经》译注")
    ('红楼梦', '《茶经》译注')
    """
    title = collapse_whitespace(text)
    is_enclosed = len(title) > 2 and title.startswith("《") and title.endswith("》") and title.count("《") == 1
    return title[1:-1] if is_enclosed else title


@lru_cache(maxsize=512)  # a long list has few different years
def parse_publication_year(text: str) -> int | None:
    """Parse a book's year of publication, also from a month or date; return None if the text is empty.

    >>> parse_publication_year("2019.3")
    2019
    >>> parse_publication_year("二〇〇五年六月")
    2005
    >>> parse_publication_year("201903")
    2019
    >>> parse_publication_year("[1998]")
    1998
    >>> parse_publication_year("") is None
    True
    """
    normalized_text = convert_chinese_numerals(normalize_input(text))
    match = _PUBLICATION_YEAR.fullmatch(normalized_text)
    message = _("无法识别年份“%(text)s”，请填写四位年份，如 2019。")
    require(match or not normalized_text, message % {"text": text[:_MAX_QUOTED_LENGTH]})
    return int(match["year"]) if match else None
