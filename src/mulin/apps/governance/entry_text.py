"""The register entries of self-government as sentences."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.governance.checks import MODELS_BY_THREAD_KIND
from mulin.core.records import entry_text
from mulin.core.records.day_corrections import describe_late_entry
from mulin.core.records.writing import EntryData

ENTRY_SENTENCES = {
    "demand_started": _("居民提议召开会议"),
    "demand_signed": _("新增联名签名"),
    "demand_withdrawn": _("1 人撤回签名"),
    "demand_reached": _("联名已达法定人数，应当召开会议"),
    "demand_stopped": _("联名已停止"),
    "mandate_given": _("已登记授权"),
    "mandate_ended": _("授权已终止"),
    "committee_rated": _("已登记民主评议票数"),
}


def _describe_governance_entry(entry: EntryData) -> tuple[str, str]:
    details = (entry.payload.get("reason", ""), describe_late_entry(entry))
    return str(ENTRY_SENTENCES[entry.verb]), " · ".join(filter(None, details))


def register_entry_text() -> None:
    entry_text.register(MODELS_BY_THREAD_KIND, _describe_governance_entry)
