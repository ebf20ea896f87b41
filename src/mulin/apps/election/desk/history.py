"""The register entries of an election as a timeline in the staff's words."""

from __future__ import annotations

from functools import partial

from django.utils.translation import pgettext_lazy

from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules.preparation import NOTICES
from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.writing import EntryData
from mulin.core.workbench import TimelineItem
from mulin.core.workbench.register_history import build_register_timeline

TITLES = {
    "election_opened": (pgettext_lazy("history", "发起换届选举"), "flag"),
    "election_moved": (pgettext_lazy("history", "变更时间地点"), "calendar-days"),
    "election_cancelled": (pgettext_lazy("history", "取消选举"), "circle-x"),
    "notice_hung": (pgettext_lazy("history", "张贴公告"), "megaphone"),
    "list_objected": (pgettext_lazy("history", "登记申诉"), "inbox"),
    "list_ruled": (pgettext_lazy("history", "处理申诉"), "scale"),
    "candidate_nominated": (pgettext_lazy("history", "登记提名"), "user-round"),
    "candidate_described": (pgettext_lazy("history", "编辑竞选承诺"), "pencil-line"),
    "candidate_checked": (pgettext_lazy("history", "资格审查通过"), "shield-check"),
    "candidate_withdrew": (pgettext_lazy("history", "退出或取消资格"), "log-out"),
    "box_added": (pgettext_lazy("history", "新增票箱"), "plus"),
    "box_removed": (pgettext_lazy("history", "撤销票箱"), "minus"),
    "ballots_printed": (pgettext_lazy("history", "确定选票"), "printer"),
    "box_handed": (pgettext_lazy("history", "登记封箱或交接"), "lock"),
    "box_opened": (pgettext_lazy("history", "登记开箱票数"), "vote"),
    "count_begun": (pgettext_lazy("history", "确认票数"), "check"),
    "ballots_voided": (pgettext_lazy("history", "宣布投票作废"), "circle-x"),
    "table_seated": (pgettext_lazy("history", "设置计票桌"), "users-round"),
    "seat_relieved": (pgettext_lazy("history", "更换计票人员"), "user-round"),
    "result_announced": (pgettext_lazy("history", "公布票数"), "megaphone"),
    "result_objected": (pgettext_lazy("history", "登记对结果的异议"), "inbox"),
    "result_ruled": (pgettext_lazy("history", "答复异议"), "scale"),
    "recount_ordered": (pgettext_lazy("history", "重新计票"), "rotate-ccw"),
    "election_annulled": (pgettext_lazy("history", "认定选举无效"), "circle-x"),
    "offices_begun": (pgettext_lazy("history", "确认新班子上任"), "users-round"),
    "work_handed_over": (pgettext_lazy("history", "登记工作移交"), "handshake"),
}


def _describe_history_entry(file: ElectionFile, line: EntryData) -> str:
    payload = line.payload
    if line.verb == "notice_hung":
        parts = [str(NOTICES[payload["kind"]]), payload["where"]]
    elif line.verb.startswith("candidate_"):
        parts = [file.get_candidate_name(payload["key"])]
    elif line.verb.startswith("box_"):
        parts = [file.boxes[payload["box"]].name]
    else:
        parts = []

    return " · ".join(
        filter(None, [*parts, payload.get("reason"), payload.get("approved_by"), describe_late_entry(line)])
    )


def list_election_history(file: ElectionFile, candidate: int | None = None) -> list[TimelineItem]:
    """Return the timeline of an election or of one candidate, leaving out rulings on single ballots."""

    def is_entry_shown(line: EntryData) -> bool:
        if candidate is None:
            return line.verb != "ballot_decided"
        return line.verb.startswith("candidate_") and line.payload["key"] == str(candidate)

    return build_register_timeline(
        file.row.thread, TITLES, describe=partial(_describe_history_entry, file), keep=is_entry_shown
    )
