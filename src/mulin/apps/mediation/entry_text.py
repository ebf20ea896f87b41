"""The display text of mediation entries in the register, which reveals neither parties nor content."""

from __future__ import annotations

from django.utils.translation import gettext_lazy as _

from mulin.core.records import entry_text

ENTRY_TITLES = {
    "mediation_opened": _("登记了一件纠纷"),
    "party_answered": _("一方答复了"),
    "party_added": _("加了一方当事人"),
    "mediator_changed": _("换了调解员"),
    "session_noted": _("调解了一次"),
    "agreement_drafted": _("写了一稿协议"),
    "agreement_signed": _("协议签字盖章了"),
    "copies_given": _("协议书交给了当事人"),
    "court_asked": _("申请了司法确认"),
    "agreement_followed": _("回访了履行情况"),
    "mediation_ended": _("调解终止"),
    "redacted": _("有人的原话删除了"),
}


def register_entry_text() -> None:
    entry_text.register(["mediation"], lambda line: (str(ENTRY_TITLES[line.verb]), ""))
