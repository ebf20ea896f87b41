"""Correctable dates of a meeting that has not begun: its notice, its papers and the answers to invitations."""

from __future__ import annotations

from collections.abc import Mapping
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings import rules
from mulin.core.meetings.actions.transition import meeting_transaction
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.projection import update_meeting_child_rows
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    list_entry_dates,
    register,
)
from mulin.core.records.writing import RegisterWriter, load_thread_entries

DAYS = {
    "notice_posted": ("posted_at", _("张贴时间")),
    "material_sent": ("handed_at", _("纸质材料送达时间")),
    "invitation_answered": ("on", _("答复日期")),
}


def _list_correctable_dates(meeting: Meeting) -> list[CorrectableDate]:
    """List a meeting's correctable dates; there are none once it has begun, as its votes rest on them."""
    if meeting.state != Meeting.State.NOTICED:
        return []
    return list(list_entry_dates(load_thread_entries(meeting.thread), DAYS))


def _refresh_after_date_correction(meeting: Meeting, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    """Bring a meeting's rows in line with a date correction; called after its entry has been queued in `writer`.

    Queued entries are stored only when the outermost register transaction ends, so `load_thread_entries` still gives
    the state before the correction. `meeting_transaction` joins the transaction that is already open and replays its
    queued entries too, so `locked.state` is the state after the correction.
    """
    state_before = rules.replay_meeting_entries(load_thread_entries(meeting.thread))
    assert state_before is not None  # noqa: S101  the row exists only behind its first entry
    with meeting_transaction(meeting.thread.number, by=writer.by, now=writer.now) as locked:
        update_meeting_child_rows(locked.meeting, state_before, locked.state)


register(
    Meeting,
    CorrectableDateSource(
        may_correct=lambda meeting, by: by.can("meeting.call", meeting.place_path),
        list_days=_list_correctable_dates,
        follow=_refresh_after_date_correction,
        note=_("更正后将重新判定通知和材料是否按时，更正记录会公开。"),
        thread=attrgetter("thread"),
    ),
)
