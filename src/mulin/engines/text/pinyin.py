"""Sorting Chinese texts by their reading (拼音), as Excel and WPS do."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from unicodedata import name as get_character_name

# A surname that is read otherwise than the word is sorted as a rare character of the surname's reading.
SURNAME_HOMOPHONES = {
    "曾": "罾",  # zēng
    "单": "墠",  # shàn
    "解": "澥",  # xiè
    "仇": "犰",  # qiú
    "朴": "瓢",  # piáo
    "查": "楂",  # zhā
    "翟": "宅",  # zhái
    "乐": "樾",  # yuè
    "盖": "舸",  # gě
    "区": "瓯",  # ōu
    "缪": "庙",  # miào
    "覃": "嗪",  # qín
    "召": "劭",  # shào
    "折": "舌",  # shé
    "员": "恽",  # yùn
    "隗": "猥",  # wěi
    "薄": "铂",  # bó
    "卜": "卟",  # bǔ
    "都": "嘟",  # dū
    "长": "苌",  # cháng; not a surname, but how most names of places begin
    "阚": "瞰",  # kàn
    "粘": "鲇",  # nián
}
DOUBLE_SURNAME_HOMOPHONES = {"尉迟": "驭迟", "万俟": "蓦俟", "长孙": "仉孙", "澹台": "郯台"}

# A key's characters lie in these ranges of code points, after the digits.
_WITH_READING = 0x100
_WITHOUT_READING = 0x10000
_LETTERS = 0x50000
_SIGN = 0x2F  # any sign that would stand after the digits stands before them


@cache
def _load_pinyin_order() -> str:
    lines = Path(__file__).with_name("pinyin.txt").read_text(encoding="utf-8").splitlines()
    return "".join(line for line in lines if not line.startswith("#"))


class _Ranks(dict[int, int]):
    """A table for `str.translate` that looks each character up once."""

    def __missing__(self, code: int) -> int:
        character = chr(code)
        position = _load_pinyin_order().find(character)
        if position >= 0:
            rank = _WITH_READING + position
        elif get_character_name(character, "").startswith("CJK"):
            rank = _WITHOUT_READING + code
        elif character.isalpha():
            rank = _LETTERS + ord(character.lower()[0])
        elif character.isdecimal():
            rank = ord("0") + int(character)
        else:
            rank = min(code, _SIGN)

        self[code] = rank
        return rank


_ranks = _Ranks()


def get_pinyin_sort_key(text: str) -> str:
    """Return a key that sorts signs first, then digits, Chinese characters by their reading, and letters last.

    Parameters
    ----------
    text
        Its first character is read as a surname. Characters of unknown reading follow those whose reading is known.

    Examples
    --------
    >>> sorted(["赵春兰", "曾志强", "Anna", "单一", "𠮷安", "段建军", "3号"], key=get_pinyin_sort_key)
    ['3号', '段建军', '单一', '曾志强', '赵春兰', '𠮷安', 'Anna']
    """
    if text[:2] in DOUBLE_SURNAME_HOMOPHONES:
        text = DOUBLE_SURNAME_HOMOPHONES[text[:2]] + text[2:]
    elif text[:1] in SURNAME_HOMOPHONES:
        text = SURNAME_HOMOPHONES[text[0]] + text[1:]
    return text.translate(_ranks)
