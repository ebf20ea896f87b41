"""Telling where the duty to report a child in danger, domestic violence or a household in need may apply."""

from __future__ import annotations

import re

from mulin.core.danger.words import Danger

_DANGERS = (Danger.ATTACK, Danger.SELF_HARM, Danger.MISSING)
# The people whom the duty protects, whatever is said of them: a needless reminder costs less than a missing one.
_PROTECTED_PEOPLE = re.compile(
    "孩|儿童|娃|婴|幼儿|未成年|学生|儿子|女儿|孙[子女]|家暴|家庭暴力|虐待|遗弃|低保|救助|(?:生活|家[里庭]).{0,3}困难"
    r"|\b(?:child|children|kids?|baby|boys?|girls?|abused?|hardship)\b",
    re.IGNORECASE,
)


def may_need_mandatory_report(words: str, danger: str) -> bool:
    """Return whether a request's words, or its sure or possible danger, call for the reminder.

    >>> may_need_mandatory_report("隔壁的孩子总被锁在家里", ""), may_need_mandatory_report("楼道灯不亮", "")
    (True, False)
    """
    return danger in _DANGERS or _PROTECTED_PEOPLE.search(words) is not None
