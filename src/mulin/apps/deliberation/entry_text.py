"""The register entries of meeting rooms and resolutions, as sentences."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.core.i18n.date_formats import format_short_date
from mulin.core.meetings import entry_text as meetings_entry_text
from mulin.core.parsing import amounts
from mulin.core.records import entry_text
from mulin.core.records.day_corrections import append_late_entry
from mulin.core.records.recounting import describe_recount
from mulin.core.records.writing import EntryData

Fact = dict[str, Any]


def _describe_vote_count(fact: Fact) -> tuple[str, str]:
    vote_totals = {}
    for choice in ("yes", "no", "abstain"):
        vote_totals[choice] = sum(count[choice] for count in fact["counts"])

    headcounts = {"entitled": fact["entitled"], "present": fact["present"] - fact["conflicted"]}
    verdict = _("通过") if fact["passed"] else pgettext("vote", "未通过")
    template = _(
        "应到 %(entitled)s 人，在场有表决权 %(present)s 人；赞成 %(yes)s 票，反对 %(no)s 票，弃权 %(abstain)s 票"
    )
    text = template % (headcounts | vote_totals)
    return _("表决：%(said)s") % {"said": verdict}, text


def _describe_duty_postponed(fact: Fact) -> tuple[str, str]:
    days = {name: format_short_date(date.fromisoformat(fact[name])) for name in ("was", "due")}
    return _("原定时限 %(was)s 早于决议生效日，顺延至 %(due)s") % days, fact["what"]


def _describe_draft_progress(fact: Fact) -> tuple[str, str]:
    if fact["stands"] == "delivered":
        return _("决议的 1 项分工已办结"), fact["text"]
    if fact["stands"]:
        return _("决议的 1 项分工不再办理"), fact["text"]
    return _("更正：决议的 1 项分工尚未办结"), ""


def _describe_objection_answered(fact: Fact) -> tuple[str, str]:
    headline = _("第 %(order)s 条异议成立") if fact["upheld"] else _("已答复第 %(order)s 条异议，维持决议")
    return headline % fact, fact["reason"]


def _describe_options_listed(fact: Fact) -> tuple[str, str]:
    headline = _("已列出备选项目，总额 %(money)s") % {"money": amounts.format_amount(fact["money"])}
    options = [f"{name} {amounts.format_amount(cost)}" for name, cost in fact["options"]]
    return headline, _("；").join(options)


_ANSWER_HEADLINES = {
    "adopted": lambda: _("1 条意见已采纳"),
    "partly": lambda: _("1 条意见部分采纳"),
    "refused": lambda: _("1 条意见未采纳"),
}

# By the entry's verb, the function that turns its payload into a headline and a text.
_ROOM_DESCRIBERS: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "speech_asked": lambda _fact: (_("1 人申请发言"), ""),
    "speech_waived": lambda _fact: (_("1 人取消发言"), ""),
    "spoken": lambda _fact: (_("1 人发言"), ""),
    "motion_moved": lambda fact: (_("提出修正案") if fact["amends"] else _("1 人提出动议"), fact["text"]),
    "motion_seconded": lambda _fact: (_("动议获得附议"), ""),
    "motion_amended": lambda fact: (_("动议人修改了动议"), fact["text"]),
    "motion_withdrawn": lambda _fact: (_("动议已撤回"), ""),
    "debate_closed": lambda _fact: (_("讨论结束，待表决"), ""),
    "counted": _describe_vote_count,
    "count_corrected": lambda fact: (_("票数已更正：%(reason)s") % fact, " ".join(_describe_vote_count(fact))),
    "motion_reopened": lambda _fact: (_("人数不足时表决的动议已重新审议"), ""),
    "options_listed": _describe_options_listed,
    "slips_typed": lambda _fact: (_("已录入勾选票"), ""),
    "slip_corrected": lambda fact: (_("第 %(slip)s 张勾选票已更正") % fact, ""),
    "queue_cleared": lambda _fact: (_("会议中止，发言队列已清空"), ""),
    "opinion_given": lambda _fact: (_("1 人提出意见"), ""),
    "opinion_answered": lambda fact: (_ANSWER_HEADLINES[fact["answer"]](), fact["reason"]),
    "appraised": lambda fact: (_("1 人评议：已解决") if fact["solved"] else _("1 人评议：未解决"), ""),
    "opinion_answer_corrected": lambda fact: (
        _("答复已更正：%(answer)s") % {"answer": _ANSWER_HEADLINES[fact["answer"]]()},
        fact["reason"],
    ),
    "opinion_struck": lambda _fact: (_("已删除 1 条登记有误的意见"), ""),
    "appraisal_corrected": lambda _fact: (_("已更正 1 人的评议"), ""),
    "remark_noted": lambda fact: (_("会上反映的问题已登记"), fact["voice"]),
    "series_joined": lambda _fact: (_("已列入三会系列"), ""),
}

_RESOLUTION_DESCRIBERS: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "resolution_passed": lambda fact: (_("决议已通过"), fact["text"]),
    "duty_set": lambda fact: (_("已确定分工和时限"), fact["what"]),
    "duty_struck": lambda fact: (_("张贴前删除了有误的分工"), fact["what"]),
    "duty_put_off": _describe_duty_postponed,
    "resolution_posted": lambda fact: (_("决议已张贴公示"), fact["where"]),
    "resolution_in_force": lambda _fact: (_("决议已生效，开始办理"), ""),
    "duty_done": lambda fact: (_("1 项分工已办结"), fact["text"]),
    "duty_detached": lambda fact: (_("关联事项已不在办理中，该项分工单独办理"), fact["what"]),
    "duty_attached": lambda fact: (_("该项分工以集体资产账目的登记为准"), fact["what"]),
    "draft_progressed": _describe_draft_progress,
    "objection_raised": lambda fact: (_("收到第 %(order)s 条异议") % fact, ""),
    "objection_recounted": describe_recount,
    "objection_answered": _describe_objection_answered,
    "duty_kept": lambda _fact: (_("决议的 1 项分工已办结"), ""),
    "matter_delivered": lambda fact: (_("决议的 1 个关联事项已办结"), fact["number"]),
    "delivery_taken_back": lambda fact: (_("更正：决议的 1 个关联事项尚未办结"), fact["number"]),
    "matter_closed": lambda fact: (_("决议的 1 个关联事项已结案"), fact["number"]),
    "matter_verdict_undone": lambda fact: (_("反映人误操作，已撤回评价"), fact["number"]),
    "matter_reopened": lambda fact: (_("决议的 1 个关联事项未解决，重新办理"), fact["number"]),
    "resolution_revoked": lambda fact: (_("决议已撤销"), fact["reason"]),
}
DESCRIBERS = {**_ROOM_DESCRIBERS, **_RESOLUTION_DESCRIBERS}


def describe_deliberation_entry(line: EntryData) -> tuple[str, str]:
    """Return the headline and text of a debate's or resolution's register entry; core describes the meeting's."""
    describe = DESCRIBERS.get(line.verb)
    if describe is None:
        return meetings_entry_text.describe_meeting_entry(line)

    headline, text = describe(line.payload)
    return headline, append_late_entry(text, line)


def register_entry_text() -> None:
    entry_text.register(("meeting", "resolution"), describe_deliberation_entry)
