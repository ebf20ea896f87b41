"""The register entries of self-government as sentences."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.apps.governance.checks import MODELS_BY_THREAD_KIND
from mulin.core.records import entry_text

ENTRY_SENTENCES = {
    "demand_started": _("有人提议开会"),
    "demand_signed": _("又有人联名"),
    "demand_withdrawn": _("有人撤回联名"),
    "demand_reached": _("人数够了，必须开会"),
    "demand_stopped": _("联名停止了"),
    "mandate_given": _("登记了授权"),
    "mandate_ended": _("授权收回了"),
    "committee_rated": _("记下了民主评议的票数"),
}


def register_entry_text() -> None:
    entry_text.register(
        MODELS_BY_THREAD_KIND, lambda line: (str(ENTRY_SENTENCES[line.verb]), line.payload.get("reason", ""))
    )
