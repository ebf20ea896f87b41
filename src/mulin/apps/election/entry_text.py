"""An election's register entries as sentences, which name nobody."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

ENTRY_SENTENCES = {
    "election_opened": _("定了选举日和规则"),
    "election_moved": _("选举改了时间或者地点"),
    "election_cancelled": _("选举取消了"),
    "notice_hung": _("贴出了一份选举公告"),
    "voters_changed": _("公布过的选民名单有改动"),
    "proxy_changed": _("委托投票的名单有改动"),
    "list_objected": _("有人对名单提出申诉"),
    "list_ruled": _("处理了一件申诉"),
    "candidate_nominated": _("提名了一位候选人"),
    "candidate_described": _("记下了候选人的设想和承诺"),
    "candidate_checked": _("一位候选人通过了审查"),
    "candidate_check_lapsed": _("一位候选人要换人重新审查"),
    "candidate_withdrew": _("一位候选人退出了"),
    "box_added": _("设了一个票箱"),
    "box_removed": _("撤了一个票箱"),
    "ballots_printed": _("印了选票"),
    "box_handed": _("票箱加封或者交接"),
    "box_opened": _("开箱点了票数"),
    "count_begun": _("核对了发出和收回的票数"),
    "ballots_voided": _("一次投票宣布作废"),
    "table_seated": _("设了一张计票桌"),
    "seat_relieved": _("计票桌换了一个人"),
    "ballot_decided": _("监票人定了一张票"),
    "table_closed": _("一桌计完了"),
    "table_reopened": _("一桌重新打开了"),
    "result_announced": _("公布了票数"),
    "offices_begun": _("当选的人上任了"),
    "work_handed_over": _("工作移交完了"),
    "result_objected": _("有人对选举结果提出异议"),
    "result_ruled": _("答复了一件对结果的异议"),
    "recount_ordered": _("决定重新计票"),
    "election_annulled": _("认定选举无效"),
    "redacted": _("有人的原话删除了"),
}


def _describe_election_entry(line: EntryData) -> tuple[str, str]:
    return str(ENTRY_SENTENCES.get(line.verb, ENTRY_SENTENCES["redacted"])), line.payload.get("reason", "")


def register_entry_text() -> None:
    entry_text.register(["election"], _describe_election_entry)
