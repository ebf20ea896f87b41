"""An election's register entries as sentences, which name nobody."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core.records import entry_text
from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.writing import EntryData

ENTRY_SENTENCES = {
    "election_opened": _("已确定选举日和选举规则"),
    "election_moved": _("选举时间或地点已变更"),
    "election_cancelled": _("选举已取消"),
    "notice_hung": _("已张贴选举公告"),
    "voters_changed": _("已公布的选民名单有变动"),
    "proxy_changed": _("委托投票名单有变动"),
    "list_objected": _("收到对选民名单的申诉"),
    "list_ruled": _("已处理 1 件申诉"),
    "candidate_nominated": _("已提名 1 名候选人"),
    "candidate_described": _("已登记候选人的任职设想和承诺"),
    "candidate_checked": _("1 名候选人通过资格审查"),
    "candidate_check_lapsed": _("1 名候选人须更换审查人重新审查"),
    "candidate_withdrew": _("1 名候选人退出"),
    "box_added": _("已设置票箱"),
    "box_removed": _("已撤销票箱"),
    "ballots_printed": _("已印制选票"),
    "box_handed": _("票箱已封箱或交接"),
    "box_opened": _("已开箱清点选票"),
    "count_begun": _("已核对发出和收回的票数"),
    "ballots_voided": _("投票已宣布作废"),
    "table_seated": _("已设置计票桌"),
    "seat_relieved": _("已更换计票人员"),
    "ballot_decided": _("监票人认定了 1 张选票"),
    "table_closed": _("1 个计票桌完成计票"),
    "table_reopened": _("1 个计票桌重新开启"),
    "result_announced": _("已公布票数"),
    "offices_begun": _("当选人员已任职"),
    "work_handed_over": _("工作移交已完成"),
    "result_objected": _("收到对选举结果的异议"),
    "result_ruled": _("已答复对结果的异议"),
    "recount_ordered": _("决定重新计票"),
    "election_annulled": _("认定选举无效"),
    "redacted": _("部分原话已删除"),
}


def _describe_election_entry(line: EntryData) -> tuple[str, str]:
    sentence = ENTRY_SENTENCES.get(line.verb, ENTRY_SENTENCES["redacted"])
    return str(sentence), " · ".join(filter(None, (line.payload.get("reason", ""), describe_late_entry(line))))


def register_entry_text() -> None:
    entry_text.register(["election"], _describe_election_entry)
