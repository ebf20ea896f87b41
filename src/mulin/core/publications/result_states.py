"""How far a result had come on a period's last day, and the one wording of that for every paper.

A source derives the state from its records as of that day. It never pastes a stored text without it: 完成立项 may be
a plan, a promise or a fact.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from enum import Enum
from typing import assert_never

from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.publications.result_text import join_recorded_texts
from mulin.core.publications.summary_titles import quote_title


class ResultState(Enum):
    """How far something has come; the value says it in words. Only those who raised it can confirm it."""

    PROPOSED = "尚未议定"
    DECIDED = "已议定"
    PLANNED = "已列入计划"
    UNDER_WAY = "办理中"
    DONE = "已完成"
    CONFIRMED = "已解决"
    FAILED = "未能办成"

    @property
    def is_open(self) -> bool:
        """Whether something is still to be done."""
        return self not in (ResultState.DONE, ResultState.CONFIRMED, ResultState.FAILED)


@dataclass(frozen=True, kw_only=True)
class Work:
    """A proposal, duty, milestone or promise in its recorded words, as it stood on a period's last day."""

    state: ResultState
    what: str
    who: str = ""
    day: date | None = None  # on which it came into its state
    due_on: date | None = None

    def is_late(self, last_day: date) -> bool:
        """Return whether it was still open after its day."""
        return self.state.is_open and self.due_on is not None and self.due_on < last_day


def describe_work(work: Work, last_day: date) -> str:
    """Return the sentence on a piece of work, which is true also if it is read alone.

    >>> step = Work(state=ResultState.PLANNED, what="完成立项", who="街道", due_on=date(2027, 9, 30))
    >>> describe_work(step, date(2027, 3, 31))
    '街道已列入计划，下一节点“完成立项”定于9月30日前。'
    >>> describe_work(step, date(2027, 12, 31))
    '街道已列入计划，下一节点“完成立项”原定9月30日到期，已逾期。'
    """
    words = join_recorded_texts([work.what])
    title = quote_title(words.rstrip("。"))
    since = f"于{format_chinese_date(work.day, last_day)}" if work.day else ""
    due = format_chinese_date(work.due_on, last_day) if work.due_on else ""
    is_late = work.is_late(last_day)

    match work.state:
        case ResultState.PROPOSED:
            sentence = f"{work.who}{since}提出的{title}尚未议定。" if work.who else f"{title}尚未议定。"
        case ResultState.PLANNED if not words:
            sentence = f"{work.who}已{since}列入计划。"
        case ResultState.PLANNED:
            deadline = f"原定{due}到期，已逾期" if is_late else f"定于{due}前"
            sentence = f"{work.who}已{since}列入计划，下一节点{title}{deadline if due else '尚未完成'}。"
        case ResultState.DECIDED | ResultState.UNDER_WAY if is_late:
            sentence = f"{work.who}原定{due}前完成的{title}已逾期。"
        case ResultState.DECIDED | ResultState.UNDER_WAY if due:
            verb = "应于" if work.state == ResultState.DECIDED else "承诺"
            sentence = f"{work.who}{verb}{due}前完成：{words}"
        case ResultState.DECIDED | ResultState.UNDER_WAY:
            sentence = f"{work.who}承办的{title}尚未完成。"
        case ResultState.DONE:
            sentence = f"{work.who}已{since}完成：{words}"
        case ResultState.CONFIRMED:
            sentence = f"{work.who}已{since}完成{title}，反映人确认解决。"
        case ResultState.FAILED:
            sentence = f"{work.who}承办的{title}未能办成。"
        case _:
            assert_never(work.state)
    return sentence
