"""The text of one line of a work summary."""

from __future__ import annotations

import re
from collections.abc import Collection

LONGEST_LINE = 2000
_FIGURE = re.compile(r"\d+(?:\.\d+)?\D?")  # with its unit
_FEW_PEOPLE = re.compile(r"(?<![\d.十百千零])[1-4１-４一二两三四]\s*[人户名位个]")
_SENTENCE_END = re.compile(r"(?<=[。；！？\n])")
_LEADING_DATE = re.compile(r"^[\d截至年月日起前底]+，")


def name_community(text: str, community: str) -> str:
    """Say where it happened, after the date if the line begins with one.

    >>> name_community("3月，居民反映路灯不亮。", "桂花社区")
    '3月，桂花社区居民反映路灯不亮。'
    """
    if not text or community in text.partition("。")[0]:
        return text

    rest = _LEADING_DATE.sub("", text)
    return text.removesuffix(rest) + community + rest


def end_sentence(text: str) -> str:
    """Add the full stop without which a line would run into the next."""
    return text if text.rstrip("”’）)").endswith(tuple("。！？；：，…!?;:,.")) else f"{text}。"


def update_figures(text: str, old_wording: str, new_wording: str) -> str:
    """Return a rewritten text with the record's new figures, or "" unless each has exactly one place in it.

    >>> update_figures("113位居民中13位满意。", "13位确认解决。", "14位确认解决。")
    '113位居民中14位满意。'
    """
    if _FIGURE.split(old_wording) != _FIGURE.split(new_wording):
        return ""

    old_figures = _FIGURE.findall(old_wording)
    pairs = zip(old_figures, _FIGURE.findall(new_wording), strict=True)
    changes = {old: new for old, new in pairs if old != new}
    written_figures = _FIGURE.findall(text)
    if any(old_figures.count(figure) != 1 or written_figures.count(figure) != 1 for figure in changes):
        return ""
    return _FIGURE.sub(lambda figure: changes.get(figure[0], figure[0]), text)


def drop_small_groups(text: str, mark_names: Collection[str]) -> str:
    """Leave out each sentence that has both a mark of the roll and fewer than five people.

    >>> drop_small_groups("慰问低保家庭两户。走访独居老人13人。", ["低保", "独居"])
    '走访独居老人13人。'
    """

    def is_small_group(sentence: str) -> bool:
        return bool(_FEW_PEOPLE.search(sentence)) and any(name in sentence for name in mark_names)

    return "".join(sentence for sentence in _SENTENCE_END.split(text) if not is_small_group(sentence))
