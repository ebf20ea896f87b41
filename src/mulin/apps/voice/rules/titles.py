"""A first title for a matter, taken from what was said."""

from __future__ import annotations

import re
from collections.abc import Iterable

CLAUSE = re.compile(r"[^，。！？；：,.!?;:\s]+")
SPACED = re.compile(r" *(\d+) *")  # the spaces around a number end no clause
OPENING = re.compile(r"^(?:我(?:想|要|来)?(?:反映|说)(?:一下)?|请问|请.{0,3}问问|麻烦|那个|我们的?|咱们的?)+")
PERSONAL = re.compile(
    r"\d|[我你您他她]|[老小阿][王李张刘陈杨黄赵吴周]|大[爷妈伯]|阿[姨婆]|师傅|先生|女士|家的|病|低保|残疾"
)
SHORTEST, LONGEST = 5, 24


def suggested(words: str, names: Iterable[str] = ()) -> str:
    """The first clause without a number, a known name or a word for a person; the worker reads it before it is public.

    >>> suggested("我想反映一下，楼道灯坏了三天，我不敢下楼。")
    '楼道灯坏了三天'
    >>> suggested("3-201 的王大爷天天半夜唱歌")
    ''
    """
    for found in CLAUSE.findall(SPACED.sub(r"\1", words))[:3]:
        clause = OPENING.sub("", found)
        named = PERSONAL.search(clause) or any(name and name in clause for name in names)
        if SHORTEST <= len(clause) <= LONGEST and not named:
            return clause
    return ""
