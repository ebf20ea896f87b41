"""Typed words as they may be stored, and whether another text repeats them."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal
from mulin.engines.text import normal

LONGEST = 20_000  # characters of one voice, and of one entry of a diary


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


def is_quoted_from(text: str, words: str) -> bool:
    """Whether the text is a part of the words, apart from spacing, punctuation and the width of characters.

    >>> is_quoted_from("３号楼 灯坏了！", "我想反映一下，3号楼灯坏了，我不敢下楼。")
    True
    >>> is_quoted_from("楼道照明维修", "楼道灯坏了三天")
    False
    """
    part, whole = ("".join(filter(str.isalnum, normal(one))) for one in (text, words))
    return part in whole
