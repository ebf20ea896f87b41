"""Telephone numbers of people: compared by their digits and shown masked; `core.parsing.phones` parses them."""

from __future__ import annotations

import re
from typing import Any

from django.db.models import F, Value
from django.db.models.functions import Replace

from mulin.core.parsing.phones import (
    clean_phone_number,
    extract_phone_digits,
    looks_like_phone_number,
    parse_phone_search,
)

__all__ = [
    "build_phone_digits_expression",
    "clean_phone_number",
    "extract_phone_digits",
    "find_phone_number",
    "is_masked_phone",
    "list_noted_phones",
    "looks_like_phone_number",
    "mask_phone",
    "parse_imported_phone",
    "parse_phone_search",
    "remove_doors",
    "split_off_phone",
]

_MASK_CHARACTERS = re.compile(r"[*＊×xX]{2,}")  # a single x marks an extension
_POSSIBLE_PHONE = re.compile(r"\+?\d[\d -]{5,}\d")  # seven or more digits, spaces and hyphens
# 21-6234 5678 after the country code written as 0086 or (+86). A mobile number that ends in 0086 may have a door after
# it, so all eight digits are required.
_LANDLINE_AFTER_COUNTRY_CODE = r"(?:(?<=0086 )|(?<=86[)）])|(?<=86[)）] ))\d\d-\d{4} \d{4}(?!\d)"
# 3-201 or 12-3-1201, but not 86-138 or the 10-8800 of +86 10-8800 1234, which begin telephone numbers.
_DOOR_WITH_HYPHENS = rf"(?<!\+\d\d )(?!86-1|{_LANDLINE_AFTER_COUNTRY_CODE})[1-9]\d?(?:-\d{{1,2}})?-\d{{3,4}}"
_DOOR_WITH_WORDS = r"(?:\d{1,3}(?:号楼|单元|[幢栋组]))+\d{1,4}"  # 3幢201 or 3号楼2单元201
_DOOR = re.compile(rf"(?<![\d+-])(?:{_DOOR_WITH_HYPHENS}|{_DOOR_WITH_WORDS})(?![\d-])[室号]?")
# A number with the words before it or after it: 女儿：13800001234, 13800001234（女儿）.
_NOTED_PHONE = re.compile(
    r"([\u4e00-\u9fff]{0,12})[:：\s]{0,3}(?<!\d)(1\d\d(?:[ -]?\d){8}|(?:0\d{2,3}[ -]?)?\d{7,8})(?!\d)"
    r"(?: ?[(（]([\u4e00-\u9fff]{1,12})[)）]| ?([\u4e00-\u9fff]{1,12})(?![\w:：]))?"
)
_NOTE_ON_OWN_PHONE = re.compile("本人|(?:联系)?电话|手机|座机|固话|宅电?|备用|微信同号|^[或和家]$")


def build_phone_digits_expression(column: str) -> Any:
    """Return a database expression for a telephone column with its separators removed."""
    expression: Any = F(column)
    for separator in "+-() ":
        expression = Replace(expression, Value(separator))
    return expression


def is_masked_phone(text: str) -> bool:
    """Return whether some digits of a telephone number are replaced by mask characters.

    >>> [is_masked_phone(text) for text in ("138****1234", "138XXXX1234", "138 0000 1234", "0571-88001234x801")]
    [True, True, False, False]
    """
    return _MASK_CHARACTERS.search(text) is not None


def parse_imported_phone(text: str) -> str:
    """Parse a telephone number from an imported list; a masked one, as in exported lists, gives "".

    >>> parse_imported_phone("138****1234"), parse_imported_phone("138 0000 1234")
    ('', '138 0000 1234')
    """
    return "" if is_masked_phone(text) else clean_phone_number(text)


def mask_phone(text: str) -> str:
    """Mask a telephone number, so that it can be recognised but not dialled.

    >>> mask_phone("138 0000 1234"), mask_phone("0571-88001234"), mask_phone("110"), mask_phone("")
    ('138****1234', '****34', '****', '')
    """
    digits = extract_phone_digits(text)
    is_mobile = len(digits) == 11 and digits.startswith("1")
    if is_mobile:
        return f"{digits[:3]}****{digits[-4:]}"
    if len(digits) >= 7:
        return f"****{digits[-2:]}"
    return "****" if digits else ""


def remove_doors(text: str) -> str:
    """Replace each door in a text, such as 3-201, with a comma, so that the digits around it do not join up."""
    return _DOOR.sub(",", text)


def find_phone_number(text: str) -> str:
    """Return the first telephone number in a text as it is written, or ""; a door beside it is no part of it."""
    possible_numbers: list[str] = _POSSIBLE_PHONE.findall(remove_doors(text))
    return next(filter(looks_like_phone_number, possible_numbers), "")


def split_off_phone(text: str) -> tuple[str, str]:
    """Split a text about somebody into the rest of the text and the telephone number in it.

    >>> split_off_phone("韩冬（儿子）138 0000 1234"), split_off_phone("韩冬（13800001234）"), split_off_phone("住3-201")
    (('韩冬（儿子）', '138 0000 1234'), ('韩冬', '13800001234'), ('住3-201', ''))
    """
    number = find_phone_number(text)
    if not number:
        return text, ""

    # The brackets that the number leaves empty go with it, and so does its label.
    rest = re.sub(r"[(（]\s*[)）]|(?:电话|手机)[:：]?", "", text.replace(number, ""))
    return rest.strip(" ,，:：、/;；-"), number


def list_noted_phones(text: str) -> list[tuple[str, str]]:
    """Split a cell into its numbers, each with the note that says whose it is; [] if it holds anything else.

    >>> list_noted_phones("手机13800001234/13900001235（女儿）"), list_noted_phones("1380000123（女儿）")
    ([('13800001234', ''), ('13900001235', '女儿')], [])
    """
    if text.isdecimal() or re.search(r"\w", _NOTED_PHONE.sub("", text)):
        return []
    return [
        (number, _NOTE_ON_OWN_PHONE.sub("", before + bracketed + after))
        for before, number, bracketed, after in _NOTED_PHONE.findall(text)
    ]
