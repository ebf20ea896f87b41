"""Correctable dates of a mediation: the day of each step."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from datetime import date
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.mediation import rules
from mulin.apps.mediation.models import Case
from mulin.core import gate
from mulin.core.dates import to_act_moment
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    list_entry_dates,
    register,
)
from mulin.core.records.writing import RegisterWriter, load_thread_entries

# By entry verb: the payload key that holds the date, and its label.
DAYS = {
    "mediation_opened": ("on", _("受理日期")),
    "party_answered": ("on", _("答复日期")),
    "party_added": ("on", _("追加日期")),
    "mediator_changed": ("on", _("更换日期")),
    "agreement_drafted": ("on", _("起草日期")),
    "session_noted": ("on", _("调解日期")),
    "agreement_signed": ("on", _("签订日期")),
    "copies_given": ("on", _("送达日期")),
    "court_asked": ("on", _("申请司法确认的日期")),
    "agreement_followed": ("on", _("回访日期")),
    "mediation_ended": ("on", _("终止日期")),
}


def _list_case_days(case: Case) -> list[CorrectableDate]:
    entries = load_thread_entries(case.thread)
    standing_entries = rules.list_standing_entries(entries)
    # A correction finds its entry by counting, so a step that was undone keeps its place and only loses its day.
    entries = [entry if entry in standing_entries else replace(entry, payload={}) for entry in entries]
    return list(list_entry_dates(entries, DAYS))


def _on_case_date_corrected(case: Case, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Bring the case's deadline and the dates of its thread and notes in line with the corrected entries."""
    entries = writer.list_thread_entries(case.thread)
    case.due_on = rules.compute_mediation_state(entries).due_on
    case.save(update_fields=["due_on"])

    for entry in entries:
        if entry.verb == "mediation_opened":
            opened_at = to_act_moment(date.fromisoformat(entry.payload["on"]), entry.at)
            writer.update_thread(case.thread, opened_at=opened_at)
        if entry.verb in DAYS and "text" in entry.payload:
            text_uuid = entry.payload["text"]["sealed"]
            case.notes.filter(text__uuid=text_uuid).update(on=entry.payload["on"])


register(
    Case,
    CorrectableDateSource(
        may_correct=lambda case, by: gate.has_permission(by, "work", case),
        list_days=_list_case_days,
        follow=_on_case_date_corrected,
        note=_("申请司法确认的期限随签订日期重新计算。"),
        thread=attrgetter("thread"),
    ),
)
