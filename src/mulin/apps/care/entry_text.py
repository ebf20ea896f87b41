"""Register entries of care as sentences: only figures of ten households and more, never names."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.care.actions.care_thread import KIND
from mulin.apps.care.models import Emergency
from mulin.core.records import entry_text
from mulin.core.records.writing import EntryData

Fact = dict[str, Any]


def _describe_pairs_proposed(fact: Fact) -> tuple[str, str]:
    sentence = _("已为 %(households)s 户生成结对方案") % fact if fact["households"] else _("已生成结对方案")
    detail = _("经计算验证为最优方案") if fact["proven"] else ""
    return sentence, detail


def _describe_pairs_adopted(fact: Fact) -> tuple[str, str]:
    if fact["asked"]:
        return _("方案已审核，开始向 %(asked)s 对结对双方征求意见") % fact, ""
    return _("方案已审核，开始征求双方意见"), ""


def _describe_redaction(fact: Fact) -> tuple[str, str]:
    if fact.get("files"):
        return _("已删除一张照片"), ""
    return _("已删除一条保密理由"), ""


# For each verb, a function that returns the sentence and its detail text.
SENTENCES: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "pairs_proposed": _describe_pairs_proposed,
    "pairs_adopted": _describe_pairs_adopted,
    "pairs_dropped": lambda _fact: (_("该结对方案未采用"), ""),
    "kept_apart": lambda _fact: (_("已为两人设置回避，理由保密"), ""),
    "ban_lifted": lambda _fact: (_("已撤销一项回避"), ""),
    "glass_broken": lambda fact: (
        _("紧急调阅了一户居民的资料：%(why)s") % {"why": Emergency.Reason(fact["why"]).label},
        _("调阅有效期一天，须由所在社区书记复核"),
    ),
    "face_shown": lambda _fact: (_("“有事找谁”新增一张照片"), ""),
    "redacted": _describe_redaction,
}


def describe_care_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and the detail text of one register entry of care."""
    return SENTENCES[line.verb](line.payload)


def register_entry_text() -> None:
    entry_text.register((KIND,), describe_care_entry)
