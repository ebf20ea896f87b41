"""Correctable dates of a voice or matter: when it was heard, and when each step on it happened.

The dates are stored in register entries, and a correction is a further entry. Once that is added, the source's `follow`
is called to update whatever was derived from the date.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.actions import link_days, step_days
from mulin.apps.voice.actions.closing_places import move_voice_to_closing_place
from mulin.apps.voice.actions.former_places import record_places_since_heard
from mulin.apps.voice.actions.intake import clean_voice_received_time
from mulin.apps.voice.models import Matter, Petition, Voice, VoiceLink
from mulin.apps.voice.queries.petitions import HANDLE_PERMISSION
from mulin.apps.voice.rules import act_times, petition
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    Text,
    list_entry_dates,
    register,
    write_date_correction_entry,
)
from mulin.core.records.writing import RegisterWriter, load_thread_entries

# By the verb of an entry: the key of a date in its payload, and that date's label.
HEARD: dict[str, tuple[str, Text]] = {"heard": ("heard_at", _("反映日期"))}
_VOICE_STEP_LABELS: dict[str, Text] = {"answered": _("答复日期"), "referred": _("转办日期"), "passed_on": _("转办日期")}
_SPEAKER_STEP_LABELS: dict[str, Text] = {
    "corrected": _("补充日期"),
    "withdrawn": _("撤回日期"),
    "back_to_waiting": _("重新受理的日期"),
}
_LETTER_LABELS: dict[str, Text] = dict.fromkeys(petition.LETTERS, _("出具日期"))


def _list_correctable_received_date(voice: Voice) -> list[CorrectableDate]:
    """Return the day a report was received as a correctable date, unless the resident submitted it directly."""
    is_typed_by_staff = voice.by_another_hand and voice.state not in Voice.GONE
    if not is_typed_by_staff:
        return []
    return list(list_entry_dates(load_thread_entries(voice.thread), HEARD))


def _list_correctable_voice_dates(voice: Voice) -> list[CorrectableDate]:
    if voice.state == Voice.State.MISTAKE:
        return []
    steps = step_days.list_step_dates(voice.thread, _VOICE_STEP_LABELS | _SPEAKER_STEP_LABELS)
    return [*_list_correctable_received_date(voice), *steps]


def _sync_voice_received_date(voice: Voice, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    entries = writer.list_thread_entries(voice.thread)
    heard_entry = next(line for line in entries if line.verb == "heard")
    voice.heard_at = clean_voice_received_time(datetime.fromisoformat(heard_entry.payload["heard_at"]), writer.now)
    voice.save(update_fields=["heard_at"])

    for entry in entries:
        is_step_on_voice = entry.verb in {*_VOICE_STEP_LABELS, *_SPEAKER_STEP_LABELS, "opened", "linked_to"}
        if is_step_on_voice and act_times.DONE_AT in entry.payload:
            act_times.require_after_hearing(act_times.get_act_day(entry), voice.heard_at)

    record_places_since_heard(voice, voice.place, writer.by)
    move_voice_to_closing_place(writer, voice)


def _list_correctable_petition_dates(petition_record: Petition) -> list[CorrectableDate]:
    served = list_entry_dates(
        load_thread_entries(petition_record.voice.thread), {petition.SERVED: ("on", _("送达日期"))}
    )
    issued = step_days.list_step_dates(petition_record.voice.thread, _LETTER_LABELS)
    return [*_list_correctable_received_date(petition_record.voice), *issued, *served]


def _sync_petition_dates(petition_record: Petition, old_dates: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Recompute a petition's dates after a correction; its deadlines count from the day it was received."""
    voice = petition_record.voice
    _sync_voice_received_date(voice, old_dates, writer)

    # The entry that registered the petition has its own copy of the day on which the voice was heard. The deadlines
    # are computed from that copy, so it is corrected too.
    heard_on = to_local_date(voice.heard_at)
    for day in list_entry_dates(load_thread_entries(voice.thread), {petition.RECEIVED: ("on", _("收到日期"))}):
        if day.value != heard_on:
            write_date_correction_entry(writer, voice.thread, day, heard_on)

    state = petition.compute_petition_state_from_entries(writer.list_thread_entries(voice.thread))
    petition_record.due_on = state.due_on
    petition_record.save(update_fields=["due_on"])


def _list_last_call_day(link: VoiceLink) -> list[CorrectableDate]:
    if link.rung_at is None:
        return []
    typed_at = link.rung_recorded_at or link.rung_at
    return [CorrectableDate("called_on", _("拨打日期"), to_local_date(link.rung_at), typed_at=typed_at)]


def _save_last_call_day(link: Any, _was: Mapping[str, Any], _writer: RegisterWriter) -> None:
    """Save the corrected day, which the correction has set as `called_on`."""
    typed_at = link.rung_recorded_at or link.rung_at
    link.rung_at = act_times.date_step_on_voice(link.called_on, heard_at=link.voice.heard_at, now=typed_at) or typed_at
    link.rung_recorded_at = typed_at
    if link.declined_at:
        link.declined_at = link.rung_at
    link.save(update_fields=["rung_at", "rung_recorded_at", "declined_at"])


register(
    VoiceLink,
    CorrectableDateSource(
        may_correct=lambda link, by: gate.has_permission(by, "voice.judge", link.voice),
        list_days=_list_last_call_day,
        follow=_save_last_call_day,
    ),
)
register(
    Voice,
    CorrectableDateSource(
        # A complaint may be about the community, so its day is the office's to correct.
        may_correct=lambda voice, by: gate.has_permission(by, "voice.record", voice) and not hasattr(voice, "petition"),
        list_days=_list_correctable_voice_dates,
        follow=_sync_voice_received_date,
        note=_("统计按更正后的日期计算；办理时限不变。"),
        thread=attrgetter("thread"),
    ),
)
register(
    Petition,
    CorrectableDateSource(
        may_correct=lambda row, by: gate.has_permission(by, HANDLE_PERMISSION, row),
        list_days=_list_correctable_petition_dates,
        follow=_sync_petition_dates,
        note=_("告知期限和复查期限随之重新计算。"),
        thread=attrgetter("voice.thread"),
        parent=attrgetter("voice"),
    ),
)
register(
    Matter,
    CorrectableDateSource(
        may_correct=lambda matter, by: gate.has_permission(by, "matter.open", matter),
        list_days=step_days.list_matter_step_dates,
        follow=link_days.follow_corrected_days,
        note=_("办理时限和统计随之重新计算，早于录入日的步骤公开标为补记。"),
        thread=attrgetter("thread"),
    ),
)
