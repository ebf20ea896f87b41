"""Parsing one line of a list of people, pasted from a spreadsheet or typed from paper."""

from __future__ import annotations

import re

_RUNNING_NUMBER = r"^\s*(?:\d+[.．、)）\s]\s*(?=[^\d\s幢栋号-])|[(（]\d+[)）]|[①-⑳])"
# The running number, a telephone or identity number, an age, or a sex.
_OTHER_COLUMNS = re.compile(rf"{_RUNNING_NUMBER}|\d[\d*]{{9,}}[\dXx]|\d+岁|(?<=\s)[男女](?=\s|$)")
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
