"""Suggesting the code of a place from its name."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Container
from itertools import product
from string import ascii_uppercase

# GB 2312 orders its 3,755 common characters by pinyin; these are the first of each initial, and the last of all.
_FIRST_OF_EACH_INITIAL = [sign.encode("gb2312") for sign in "啊芭擦搭蛾发噶哈击喀垃妈拿哦啪期然撒塌挖昔压匝"]
_LAST_COMMON = "座".encode("gb2312")
_INITIALS = "ABCDEFGHJKLMNOPQRSTWXYZ"
# The kind of place that ends a name, if two characters remain: 桂花社区, 荷塘村. 新村 is part of the name.
_KIND_SUFFIX = re.compile("(?<=..)(?:社区|小区|街道|(?<!新)村)$")
LONGEST = 4


def _find_pinyin_initial(sign: str) -> str:
    if sign.isascii():
        return sign.upper() if sign.isalpha() else ""

    encoded = sign.encode("gb2312", "ignore")
    if not _FIRST_OF_EACH_INITIAL[0] <= encoded <= _LAST_COMMON:
        return ""
    return _INITIALS[bisect_right(_FIRST_OF_EACH_INITIAL, encoded) - 1]


def suggest_place_code(name: str, taken: Container[str] = ()) -> str:
    """Suggest an unused place code of two or more capitals, from the pinyin initials of common characters.

    >>> suggest_place_code("桂花社区"), suggest_place_code("荷塘村"), suggest_place_code("观湖社区", {"GH"})
    ('GH', 'HT', 'GHA')
    """
    bare_name = _KIND_SUFFIX.sub("", name)
    initials = "".join(map(_find_pinyin_initial, bare_name))[:LONGEST]
    # "", then "A" to "Z", then "AA" and so on
    suffixes = ("".join(letters) for length in range(4) for letters in product(ascii_uppercase, repeat=length))
    codes = (initials + suffix for suffix in suffixes)
    return next(code for code in codes if len(code) > 1 and code not in taken)
