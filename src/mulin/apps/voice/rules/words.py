"""Typed words as they may be stored, and a first title taken from them."""

from __future__ import annotations

import re
from collections.abc import Iterable

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal

LONGEST = 20_000  # characters of one voice, and of one entry of a diary
CLAUSE = re.compile(r"[^，。！？；：,.!?;:\s]+")
SPACED = re.compile(r" *(\d+) *")  # the spaces around a number end no clause
OPENING = re.compile(r"^(?:我(?:想|要|来)?(?:反映|说)(?:一下)?|请问|请.{0,3}问问|麻烦|那个|我们的?|咱们的?)+")
PERSONAL = re.compile(
    r"\d|[我你您他她]|[老小阿][王李张刘陈杨黄赵吴周]|大[爷妈伯]|阿[姨婆]|师傅|先生|女士|家的|病|低保|残疾"
)
SHORTEST_TITLE, LONGEST_TITLE = 5, 24


def tidy(raw: str) -> str:
    r"""Text without what no database keeps (NUL, halves of a sign), its lines ended alike, no blanks around it.

    >>> tidy(" 灯\x00坏了\r\n三天\ud83d ")
    '灯坏了\n三天'
    """
    whole = raw.encode("utf-8", "ignore").decode("utf-8")
    return whole.replace("\x00", "").replace("\r\n", "\n").strip()


def fitting(raw: str, most: int = LONGEST) -> str:
    """The text, tidied; empty stays empty."""
    text = tidy(raw)
    if len(text) > most:
        raise Refusal(_("一次最多记 %(most)s 个字，现在有 %(now)s 个。请分成几条。") % {"most": most, "now": len(text)})
    return text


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
        if SHORTEST_TITLE <= len(clause) <= LONGEST_TITLE and not named:
            return clause
    return ""
