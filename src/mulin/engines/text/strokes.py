"""Sorting Chinese names by stroke count (姓氏笔画), the order used on a ballot."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from unicodedata import normalize

DOTS = "·•‧・."  # between the parts of a name


@cache
def _load_stroke_order() -> str:
    lines = Path(__file__).with_name("strokes.txt").read_text(encoding="utf-8").splitlines()
    return "".join(line for line in lines if not line.startswith("#"))


def _get_stroke_rank(sign: str) -> int:
    if sign in DOTS:
        return -1
    rank = _load_stroke_order().find(sign)
    if rank < 0:  # not Chinese, or not in the table: after all that are, by code point
        return len(_load_stroke_order()) + ord(sign)
    return rank


def get_stroke_sort_key(name: str) -> tuple[int, ...]:
    """Return a key that sorts names by each character's strokes; within a surname, two-character names first.

    Parameters
    ----------
    name
        Blanks are ignored, and a dot ends a part of it. Other characters that are not Chinese sort after all that are.

    Examples
    --------
    >>> sorted(["张三", "李小满", "李四", "王五", "丁一", "杨柳", "𠮷安"], key=get_stroke_sort_key)
    ['丁一', '王五', '𠮷安', '李四', '李小满', '杨柳', '张三']
    >>> sorted(["阿依古丽·买买提", "阿依·木拉", "王一一", "王 二"], key=get_stroke_sort_key)
    ['王 二', '王一一', '阿依·木拉', '阿依古丽·买买提']
    """
    ranks = [_get_stroke_rank(sign) for sign in normalize("NFKC", name) if not sign.isspace()]
    surname = ranks[:1]
    given_name = ranks[1:]
    is_long_name = len(ranks) > 2
    return (*surname, int(is_long_name), *given_name)
