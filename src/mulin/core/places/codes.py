"""Suggesting the code of a place, from its name or from a number that another place once had."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Container
from itertools import count, product
from string import ascii_uppercase

# GB 2312 orders its 3,755 common characters by pinyin; these are the first of each initial, and the last of all.
_FIRST_OF_EACH_INITIAL = [sign.encode("gb2312") for sign in "啊芭擦搭蛾发噶哈击喀垃妈拿哦啪期然撒塌挖昔压匝"]
_LAST_COMMON = "座".encode("gb2312")
_INITIALS = "ABCDEFGHJKLMNOPQRSTWXYZ"
# The kind of place that ends a name, if two characters remain: 桂花社区, 荷塘村. 新村 is part of the name.
_KIND_SUFFIX = re.compile("(?<=..)(?:社区|小区|街道|(?<!新)村)$")
LONGEST = 4
_REUSE_SUFFIX = re.compile(r"~[1-9]\d?$")


def strip_code_suffix(code: str) -> str:
    """Return a code without the suffix that `choose_free_code` may have added."""
    return _REUSE_SUFFIX.sub("", code)


def choose_free_code(code: str, taken: Container[str]) -> str:
    """Return a code, with a suffix if a sibling has it: a place keeps its code when it gives up its number.

    >>> choose_free_code("3", {"1"}), choose_free_code("3", {"3"}), choose_free_code("3~2", {"3", "3~2"})
    ('3', '3~2', '3~3')
    """
    bare_code = strip_code_suffix(code)
    if bare_code not in taken:
        return bare_code
    return next(suffixed for turn in count(2) if (suffixed := f"{bare_code}~{turn}") not in taken)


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
