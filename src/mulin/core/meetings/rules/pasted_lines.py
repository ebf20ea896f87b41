"""Parsing one line of a list of people, pasted from a spreadsheet or typed from paper."""

from __future__ import annotations

import re

# The number at the start of a line: "1. ", "2 ", "(3)" or "④", but not the building in "3 幢 201".
_RUNNING_NUMBER = r"^\s*(?:\d+[.．、)）\s]\s*(?=[^\d\s幢栋号-])|[(（]\d+[)）]|[①-⑳])"
_PHONE_OR_IDENTITY_NUMBER = r"\d[\d*]{9,}[\dXx]"  # also a masked one, such as 138****1234
_AGE = r"\d+岁"
_SEX = r"(?<=\s)[男女](?=\s|$)"
_OTHER_COLUMNS = re.compile(f"{_RUNNING_NUMBER}|{_PHONE_OR_IDENTITY_NUMBER}|{_AGE}|{_SEX}")
# A name of two or three characters with spaces between them, such as "王 芳"; each character is a group.
_SPACED_NAME = re.compile(r"^([一-鿿]) ([一-鿿])(?: ([一-鿿]))?(?= |$)")


def extract_name_and_door(line: str) -> str:
    """Strip the running number, sex, age, telephone and identity number from a pasted line.

    >>> extract_name_and_door("1. 王桂芳 女 3-201 13800001234")
    '王桂芳 3-201'
    >>> extract_name_and_door("2 王　芳 3幢202")
    '王芳 3幢202'
    >>> extract_name_and_door("3 幢 201 王桂芳")
    '3 幢 201 王桂芳'
    """
    bare_line = " ".join(_OTHER_COLUMNS.sub(" ", line).split())
    return _SPACED_NAME.sub(r"\1\2\3", bare_line)
