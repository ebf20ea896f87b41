"""Preconditions of a meeting or decision: the party organisation's discussion, a mandate, the parties' consent."""

from __future__ import annotations

from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import clean_required_line
from mulin.core.meetings.actions.transition import meeting_transaction

_LONGEST_PARTY_RECORD = 120


def classify_agenda_item(
    *,
    number: str,
    order: int,
    subject: str,
    by: Viewer,
    now: datetime,
    party_on: date | None = None,
    party_record: str = "",
    mandate: str = "",
    mandate_until: date | None = None,
    key: str = "",
) -> None:
    """Record an agenda item's topic category, its prior discussion by the Party body, and any mandate for it."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        record_source = ""
        if party_on:
            record_source = clean_required_line(party_record, _LONGEST_PARTY_RECORD, _("请填写党组织研究记录的出处。"))

        payload = {
            "order": order,
            "subject": subject,
            "party_on": party_on.isoformat() if party_on else "",
            "party_record": record_source,
            "mandate": mandate,
            "mandate_until": mandate_until.isoformat() if mandate_until else "",
        }
        locked.apply_entry("item_classified", payload)


def record_mediation_consent(*, number: str, given: bool, by: Viewer, now: datetime) -> None:
    """Record whether all parties consent to a public mediation.

    Their names stay in the mediation file.
    """
    with meeting_transaction(number, by=by, now=now) as locked:
        if locked.state.consented != given:
            locked.apply_entry("consent_noted", {"given": given})
