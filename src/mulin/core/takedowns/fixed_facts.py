"""Recognising the dates, counts and verdicts in typed text, which a take-down must leave readable; no database."""

from __future__ import annotations

import re
from collections.abc import Sequence

Span = tuple[int, int]

FEWEST_OTHER_SIGNS = 2  # letters or digits, outside any date, count or verdict, that a span needs to be hidden with one

_FIGURES = r"(?<![\d.])\d{1,7}(?:[.,]\d+)*"
_NUMERALS = r"[〇零一二两三四五六七八九十百千万半]+"
_NUMBER = rf"(?:{_FIGURES}|{_NUMERALS})"
# Such as 2026-11-03, 11月3日前, 9:30, 300元, 三个工作日内 or 星期五
_DATE_OR_COUNT = re.compile(
    # A day of the last century is somebody's birthday, not a deadline.
    r"(?P<birthday>19\d\d\s*[年./-]\s*\d\d?\s*[月./-](?:\s*\d\d?[日号]?)?)"
    r"|(?:20\d\d[./-]\d\d?[./-]\d\d?"
    rf"|{_NUMBER}\s*月\s*{_NUMBER}\s*[日号]"
    r"|(?<!\d)\d\d?[:：]\d\d"
    rf"|{_FIGURES}\s*(?:个?(?:工作日|小时|月)|万?元|[个年日点时分天周票人户位次%％])"
    # Names are full of numerals (王万年, 周三妹), so these count only before the plainest units.
    rf"|{_NUMERALS}(?:个(?:工作日|小时|月)?|[票户]|[天日周年](?=[以之]?内))"
    r"|星期[一二三四五六日天])(?:[以之]?[前内])?"
)
_VERDICT = re.compile(r"(?:不予?|未能?|没有?)?(?:通过|同意|赞成|反对|弃权|否决|当选|批准|解决|采纳|满意)")


def _list_fact_positions(text: str) -> set[int]:
    matches = [match for match in _DATE_OR_COUNT.finditer(text) if not match["birthday"]]
    matches += _VERDICT.finditer(text)
    return {position for match in matches for position in range(*match.span())}


def find_hidden_fact(text: str, spans: Sequence[Span], *, is_decision: bool) -> str:
    """Return the words of the first span that may not be hidden because of a date, count or verdict in it, or "".

    `spans` are the (start, end) positions of the parts of `text` that somebody wants to hide. In a decision, no span
    may touch a date, count or verdict. In any other text, a span may include one if it also has other words, since the
    record holds the real deadline and verdict apart from its texts.

    >>> find_hidden_fact("赞成30票", [(2, 4)], is_decision=False)
    '30'
    >>> find_hidden_fact("闻秀菊欠费300元", [(0, 9)], is_decision=False)
    ''
    """
    fact_positions = _list_fact_positions(text)
    for start, end in spans:
        if fact_positions.isdisjoint(range(start, end)):
            continue

        other_positions = set(range(start, end)) - fact_positions
        other_character_count = sum(text[position].isalnum() for position in other_positions)
        if is_decision or other_character_count < FEWEST_OTHER_SIGNS:
            return text[start:end]
    return ""
