"""Correcting a diary entry's time, which unlike its text remains possible after the first day."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.diary import rules
from mulin.apps.diary.actions.visit_contacts import update_entry_contacts
from mulin.apps.diary.models import DiaryEntry
from mulin.core import gate
from mulin.core.access.past_places import locate_place_on
from mulin.core.dates import to_local_date
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    register,
)
from mulin.core.records.writing import RegisterWriter


def _save_corrected_diary_entry_time(entry: DiaryEntry, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Check and save an entry's corrected time.

    As the `follow` hook, this is called once the new `heard_at` has been set on the entry, but not yet saved.
    """
    # An entry may be written offline: `written_at` comes from the phone, and `received_at` is when it reached the
    # server. Nothing in it can have been heard after that, so the time is checked against `received_at`, not now.
    rules.validate_diary_entry_time(entry.heard_at, entry.received_at)
    entry.place = locate_place_on(entry.place, to_local_date(entry.heard_at), "voice.record", writer.by)
    entry.save(update_fields=["heard_at", "place"])
    if entry.visit_result:
        update_entry_contacts(entry, writer.now)


register(
    DiaryEntry,
    CorrectableDateSource(
        may_correct=lambda entry, by: gate.has_permission(by, "own", entry),
        list_days=lambda entry: [CorrectableDate("heard_at", _("时间"), entry.heard_at, typed_at=entry.written_at)],
        follow=_save_corrected_diary_entry_time,
        note=_("该日记将按更正后的日期排序。"),
    ),
)
