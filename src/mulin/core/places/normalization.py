"""Normalisation of names for searching and comparing; the name itself is stored as it is written."""

from __future__ import annotations

import re

from mulin.engines.text.tokens import normal

# blanks, and the dots of minority names however they are typed: 阿依古丽·买买提 = 阿依古丽.买买提 = 阿依古丽 买买提
_BLANKS_AND_DOTS = re.compile(r"[\s.·•‧∙⋅・᛫◦●]+")
_SHORT_CHINESE_NAME = re.compile("[\u3400-\u9fff\U00020000-\U0003ffff]{2,3}")
_DIGITS_AND_COMMON_HANZI = re.compile("[0-9\u4e00-\u9fff]*")  # in normal form as they are; most names hold nothing else
LONGEST = 120


def build_name_key(name: str, longest: int = LONGEST) -> str:
    """Normalise a name for searching: one width and case, no spaces or dots; rare characters are kept.

    >>> build_name_key("阿依古丽 · 买买提") == build_name_key("阿依古丽.买买提") == "阿依古丽买买提"
    True
    >>> build_name_key("Ｗang  ＸiaoMing")
    'wangxiaoming'
    >>> build_name_key("𠮷野𣑊") == "𠮷野𣑊"
    True
    """
    key = name if _DIGITS_AND_COMMON_HANZI.fullmatch(name) else _BLANKS_AND_DOTS.sub("", normal(name))
    return key[:longest]


def clean_typed_name(text: str) -> str:
    """Strip a dictated full stop from a name, and the padding spaces from a short Chinese one.

    >>> clean_typed_name("李  明")
    '李明'
    >>> clean_typed_name("欧阳 明。")
    '欧阳明'
    >>> clean_typed_name("阿依古丽 买买提")
    '阿依古丽 买买提'
    >>> clean_typed_name("Li Ming")
    'Li Ming'
    """
    name = collapse_whitespace(text).rstrip("。，、；")
    unspaced_name = name.replace(" ", "")
    return unspaced_name if _SHORT_CHINESE_NAME.fullmatch(unspaced_name) else name


def collapse_whitespace(text: str) -> str:
    """Trim a typed line and collapse runs of whitespace, dropping characters that cannot be stored.

    >>> collapse_whitespace("  张  三 ")
    '张 三'
    """
    storable_text = text.replace("\x00", "").encode("utf-8", "ignore").decode("utf-8")
    return " ".join(storable_text.split())


def build_natural_sort_key(path: str) -> list[str]:
    """Return a key that sorts place paths numerically, so that building 2 comes before building 10.

    >>> sorted(["GH/10/1-101/", "GH/2/2-101/", "GH/2/1-1001/", "GH/2/1-201/"], key=build_natural_sort_key)
    ['GH/2/1-201/', 'GH/2/1-1001/', 'GH/2/2-101/', 'GH/10/1-101/']
    """
    return [part.zfill(8) if part.isdigit() else part for part in re.split(r"(\d+)", path)]
