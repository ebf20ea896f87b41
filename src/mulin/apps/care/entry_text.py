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

SENTENCES: dict[str, Callable[[Fact], tuple[str, str]]] = {
    "pairs_proposed": lambda fact: (
        _("给 %(households)s 户算了一份结对方案") % fact if fact["households"] else _("算了一份结对方案"),
        _("证明过：没有更好的配法") if fact["proven"] else "",
    ),
    "pairs_adopted": lambda fact: (
        _("方案有人看过了，开始问 %(asked)s 对的双方") % fact if fact["asked"] else _("方案有人看过了，开始问双方"),
        "",
    ),
    "pairs_dropped": lambda _fact: (_("这份结对方案没有采用"), ""),
    "kept_apart": lambda _fact: (_("有两位不再结对，理由是密封的"), ""),
    "glass_broken": lambda fact: (
        _("紧急查看了一户的资料：%(why)s") % {"why": Emergency.Reason(fact["why"]).label},
        _("看一天，那里的书记要复看"),
    ),
    "face_shown": lambda _fact: (_("有事找谁：放上了一张照片"), ""),
    "redacted": lambda fact: (_("去掉了一张照片") if fact.get("files") else _("删掉了一段密封的理由"), ""),
}


def describe_care_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and the detail text of one register entry of care."""
    return SENTENCES[line.verb](line.payload)


def register_entry_text() -> None:
    entry_text.register((KIND,), describe_care_entry)
