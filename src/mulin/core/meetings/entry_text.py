"""The register entries of a meeting, as sentences."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.meetings.rules.powers import SUBJECTS
from mulin.core.records.day_corrections import append_late_entry
from mulin.core.records.recounting import describe_recount
from mulin.core.records.writing import EntryData

_MATERIAL_EXCERPT_LENGTH = 200
_ANSWER_SENTENCES = {
    "comes": lambda: _("受邀方答复参会"),
    "sends": lambda: _("受邀方答复派人参会"),
    "declines": lambda: _("受邀方答复不参会"),
}


def _describe_adjournment(fact: dict[str, Any]) -> tuple[str, str]:
    return _("到会人数不足，会议改期"), _("应到 %(entitled)s 人，在场 %(present)s 人") % fact


def _describe_material_sent(fact: dict[str, Any]) -> tuple[str, str]:
    headline = _("已补录此前发放的纸质材料") if "handed_at" in fact else _("已公布议题材料")
    return headline, fact["text"][:_MATERIAL_EXCERPT_LENGTH]


# By the entry's verb, the function that turns its payload into a headline and a detail text.
_ENTRY_DESCRIBERS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "wanted": lambda fact: (_("拟召开会议"), fact.get("title", "")),
    "called": lambda fact: (_("已确定会议时间和地点"), fact.get("room", "")),
    "item_added": lambda fact: (_("已新增议题"), fact.get("title", "")),
    "item_corrected": lambda fact: (_("已修改议题"), f"{fact['was']} → {fact['title']}"),
    "item_struck": lambda fact: (_("已删除议题“%(title)s”") % fact, fact["reason"]),
    "item_classified": lambda fact: (_("已确定议题类别"), str(SUBJECTS[fact["subject"]])),
    "consent_noted": lambda fact: (_("各方同意公开调解") if fact["given"] else _("调解改为不公开"), ""),
    "material_sent": _describe_material_sent,
    "enlisted": lambda fact: (_("名单新增 %(count)s 人") % {"count": len(fact["lines"])}, ""),
    "struck_off": lambda _fact: (_("1 人移出名单"), ""),
    "invited": lambda fact: (_("已邀请任职人员参会") if fact["office"] else _("已邀请单位参会"), ""),
    "invitation_answered": lambda fact: (_ANSWER_SENTENCES[fact["answer"]](), ""),
    "notice_posted": lambda fact: (_("已张贴会议通知"), fact["where"]),
    "signed_in": lambda fact: (_("1 人签到"), ""),
    "sign_in_struck": lambda _fact: (_("已删除有误的签到"), ""),
    "signed_out": lambda fact: (_("1 人离场"), ""),
    "came_back": lambda _fact: (_("1 人返回会场"), ""),
    "stood_aside": lambda _fact: (_("1 人回避议题表决"), ""),
    "chair_taken": lambda _fact: (_("已确定主持人"), ""),
    "opened": lambda _fact: (_("宣布开会"), ""),
    "broken_off": _describe_adjournment,
    "disposed": lambda fact: (_("已登记议题结果"), fact.get("text", "")),
    "result_corrected": lambda fact: (_("已更正议题结果"), fact["text"]),
    "closed": lambda fact: (_("会议已结束"), ""),
    "cancelled": lambda fact: (_("会议已取消"), fact.get("reason", "")),
    "minutes_recounted": describe_recount,
    "minutes_posted": lambda fact: (_("会议纪要已公布") if fact["version"] == 1 else _("会议纪要已修改并重新公布"), ""),
    "minutes_objected": lambda _fact: (_("收到对纪要的异议"), ""),
    "minutes_confirmed": lambda fact: (_("会议纪要已确认"), fact["sha256"]),
    "annotated": lambda fact: (_("已为会议纪要补充说明"), fact["text"]),
    "recorded": lambda fact: (_("会后补记"), fact["title"]),
    "record_withdrawn": lambda _fact: (_("已删除补记"), ""),
    "written_up": lambda _fact: (_("已整理工作台账"), ""),
    "redacted": lambda _fact: (_("部分原话已删除"), ""),
}


def describe_meeting_entry(line: EntryData) -> tuple[str, str]:
    """Return the headline and the detail text of one register entry of a meeting."""
    headline, text = _ENTRY_DESCRIBERS[line.verb](line.payload)
    return headline, append_late_entry(text, line)
