"""The register entries of meeting rooms and resolutions, as sentences."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.i18n.language import format_short_date
from mulin.core.meetings import entry_text as meetings_entry_text
from mulin.core.parsing import amounts
from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

Fact = dict[str, Any]


def _describe_vote_count(fact: Fact) -> tuple[str, str]:
    sums = {name: sum(row[name] for row in fact["counts"]) for name in ("yes", "no", "abstain")}
    head = {"entitled": fact["entitled"], "present": fact["present"] - fact["conflicted"]}
    said = _("通过了") if fact["passed"] else _("没有通过")
    text = _("应到 %(entitled)s，在场能投票 %(present)s；赞成 %(yes)s，反对 %(no)s，弃权 %(abstain)s") % {
        **head,
        **sums,
    }
    return _("表决：%(said)s") % {"said": said}, text


def _describe_duty_postponed(fact: Fact) -> tuple[str, str]:
    days = {name: format_short_date(date.fromisoformat(fact[name])) for name in ("was", "due")}
    return _("原定的 %(was)s 在决议生效以前，顺延到 %(due)s") % days, fact["what"]


_ANSWERED = {
    "adopted": lambda: _("一条意见采纳了"),
    "partly": lambda: _("一条意见部分采纳"),
    "refused": lambda: _("一条意见没有采纳"),
}

_ROOM: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "speech_asked": lambda _fact: (_("一人举手要发言"), ""),
    "speech_waived": lambda _fact: (_("一人放下了手"), ""),
    "spoken": lambda _fact: (_("一人发言"), ""),
    "motion_moved": lambda fact: (_("提出修正") if fact["amends"] else _("提出动议"), fact["text"]),
    "motion_seconded": lambda _fact: (_("有人附议"), ""),
    "motion_amended": lambda fact: (_("提议的人改了动议"), fact["text"]),
    "motion_withdrawn": lambda _fact: (_("动议撤回了"), ""),
    "debate_closed": lambda _fact: (_("讨论完了，准备表决"), ""),
    "counted": _describe_vote_count,
    "count_corrected": lambda fact: (_("票数更正了：%(reason)s") % fact, " ".join(_describe_vote_count(fact))),
    "motion_reopened": lambda _fact: (_("人数不够时的动议，重新来议"), ""),
    "options_listed": lambda fact: (
        _("列出选项，一共 %(money)s") % {"money": amounts.format_amount(fact["money"])},
        _("；").join(f"{name} {amounts.format_amount(cost)}" for name, cost in fact["options"]),
    ),
    "slips_typed": lambda _fact: (_("录了勾的单子"), ""),
    "slip_corrected": lambda fact: (_("第 %(slip)s 张单子更正了") % fact, ""),
    "queue_cleared": lambda _fact: (_("会没有开成，发言下次重新排队"), ""),
    "opinion_given": lambda _fact: (_("一人提出意见"), ""),
    "opinion_answered": lambda fact: (_ANSWERED[fact["answer"]](), fact["reason"]),
    "appraised": lambda fact: (_("一人评议：解决了") if fact["solved"] else _("一人评议：没有解决"), ""),
    "remark_noted": lambda fact: (_("记下一句话，成了民声"), fact["voice"]),
    "series_joined": lambda _fact: (_("排进一组三会"), ""),
}

_RESOLUTION: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "resolution_passed": lambda fact: (_("通过了一项决议"), fact["text"]),
    "duty_set": lambda fact: (_("定了由谁办、哪天办完"), fact["what"]),
    "duty_struck": lambda fact: (_("张贴以前去掉了写错的一项"), fact["what"]),
    "duty_put_off": _describe_duty_postponed,
    "resolution_posted": lambda fact: (_("决议贴出来了"), fact["where"]),
    "resolution_in_force": lambda _fact: (_("决议生效，各家开始办"), ""),
    "duty_done": lambda fact: (_("一项办完了"), fact["text"]),
    "duty_detached": lambda fact: (_("那件事已经不在办理中，这一项单独办"), fact["what"]),
    "objection_raised": lambda fact: (_("收到第 %(order)s 条异议") % fact, ""),
    "objection_answered": lambda fact: (
        (_("第 %(order)s 条异议成立") if fact["upheld"] else _("答复第 %(order)s 条异议，决议不变")) % fact,
        fact["reason"],
    ),
    "duty_kept": lambda _fact: (_("决议的一项办完了"), ""),
    "matter_delivered": lambda fact: (_("决议的一件事办完了"), fact["number"]),
    "delivery_taken_back": lambda fact: (_("更正：决议的一件事还没有办完"), fact["number"]),
    "matter_closed": lambda fact: (_("决议的一件事评议完了"), fact["number"]),
    "matter_verdict_undone": lambda fact: (_("一位反映人点错了，撤回了评价"), fact["number"]),
    "matter_reopened": lambda fact: (_("决议的一件事没有解决，重新打开"), fact["number"]),
    "resolution_revoked": lambda fact: (_("决议撤销了"), fact["reason"]),
}
DESCRIBERS = {**_ROOM, **_RESOLUTION}


def describe_deliberation_entry(line: EntryData) -> tuple[str, str]:
    """Return the headline and text of a debate's or resolution's register entry; core describes the meeting's."""
    told = DESCRIBERS.get(line.verb)
    return told(line.payload) if told else meetings_entry_text.describe_meeting_entry(line)


def register_entry_text() -> None:
    entry_text.register(("meeting", "resolution"), describe_deliberation_entry)
