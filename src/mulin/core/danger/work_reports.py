"""Reading a report of work on the spot, which often names a danger only to say that it is mended."""

from __future__ import annotations

import re

from mulin.core.danger.reading import DangerSign, read_danger

_CLAUSE_END = re.compile(r"[，,。；;！!？?\n]+|(?=但|另外?发现|不过)")
_REMEDY = "(?:修|换|处理|处置|排除|消除|封堵|扑灭|救出|拆除|加固|清除|恢复|解决|送医|整改)"
# 已安排维修 (repair arranged) and 已报修 (reported for repair) mend nothing, and neither does 未修好 (not mended).
_MENDED = re.compile(f"已(?:(?![报派叫请约转未没无]|安排|联系|通知).){{0,8}}?{_REMEDY}|{_REMEDY}.?(?:好了?$|完毕|完成)")
_NOT_YET = re.compile(f"(?:[未没待需请再]|无法|不能|正在|才能|预计|明天|争取).{{0,6}}{_REMEDY}|不[了好]")
_WORSENING = re.compile("(?:还是|仍然?)有|越来越|更[重浓大严]|扩大|加重|再次")
_TWO_CHARACTERS = re.compile("(?=([一-鿿]{2}))")


def _is_about(clause: str, subject: str) -> bool:
    return any(pair in clause for pair in _TWO_CHARACTERS.findall(subject))


def drop_what_is_mended(text: str, subject: str = "") -> str:
    """Return the clauses of a report that follow its last remedy.

    A remedy of the `subject`, which the writer came for, says nothing of what else was found.

    >>> drop_what_is_mended("发现燃气泄漏，已更换软管，请留意")
    '请留意'
    >>> drop_what_is_mended("发现燃气泄漏，水管已修好", subject="水管滴水")
    '发现燃气泄漏'
    """
    open_clauses: list[str] = []
    for clause in filter(None, _CLAUSE_END.split(text)):
        is_remedy = _MENDED.search(clause) and not _NOT_YET.search(clause)
        if not is_remedy:
            open_clauses.append(clause)
        elif not _is_about(clause, subject):
            open_clauses.clear()
    return "，".join(open_clauses)


def tells_of_worsening(text: str) -> bool:
    """Return whether a report says that something grows, or is back."""
    return _WORSENING.search(text) is not None


def read_danger_in_work_report(text: str, subject: str = "") -> DangerSign | None:
    """Return the danger that a unit's or worker's words leave open."""
    # The examples for resemblance are residents' messages, and those who work write in another style.
    return read_danger(drop_what_is_mended(text, subject), by_resemblance=False)
