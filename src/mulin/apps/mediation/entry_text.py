"""The display text of mediation entries in the register, which reveals neither parties nor content."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core.records import entry_text

ENTRY_TITLES = {
    "mediation_opened": _("已登记纠纷"),
    "party_answered": _("一方已答复"),
    "party_added": _("已追加当事人"),
    "party_corrected": _("已更正当事人"),
    "party_removed": _("已移除误登记的当事人"),
    "step_undone": _("已撤销误登记的一步"),
    "mediator_changed": _("已更换调解员"),
    "session_noted": _("已组织调解"),
    "agreement_drafted": _("已起草协议"),
    "agreement_signed": _("协议已签字盖章"),
    "copies_given": _("协议书已送达当事人"),
    "court_asked": _("已申请司法确认"),
    "agreement_followed": _("已回访履行情况"),
    "mediation_ended": _("调解终止"),
    "redacted": _("部分原话已删除"),
}


def register_entry_text() -> None:
    entry_text.register(["mediation"], lambda entry: (str(ENTRY_TITLES[entry.verb]), ""))
