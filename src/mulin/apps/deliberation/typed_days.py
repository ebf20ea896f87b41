"""Correcting a resolution's posting date, from which the objection period runs, and the days of later steps."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from datetime import date, datetime
from functools import partial
from operator import attrgetter
from typing import Any

from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.actions.notifying import notify_corrected_objection_period
from mulin.apps.deliberation.actions.objections import compute_objection_deadline
from mulin.apps.deliberation.actions.resolution_transaction import resolution_transaction
from mulin.apps.deliberation.actions.resolutions import postpone_duties_due_too_early
from mulin.apps.deliberation.models import Resolution
from mulin.apps.deliberation.rules import room, vote_counts
from mulin.core import gate
from mulin.core.dates import to_act_moment
from mulin.core.meetings.actions.deadlines import compute_resolution_posting_end
from mulin.core.meetings.rules.validity import list_meeting_action_violations, require_no_blocking_violations
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    Text,
    list_entry_dates,
    register,
)
from mulin.core.records.writing import EntryData, RegisterWriter, load_thread_entries


def _label_objection_day(label: Text, entry: EntryData) -> Text:
    return format_lazy("{} {}", label, entry.payload["order"])


def _list_correctable_dates(resolution: Resolution) -> Iterator[CorrectableDate]:
    def derive_posting_period_end(posted_at: datetime) -> dict[str, str]:
        """Validate a corrected posting time, and return the last day for objections that follows from it.

        This is called when staff save a correction. The register entry of the correction then overrides both
        `posted_at` and the returned `until` of the original "resolution_posted" entry.
        """
        meeting, _room = room.compute_meeting_and_room_states(load_thread_entries(resolution.meeting.thread))
        procedure = vote_counts.get_meeting_procedure(meeting)
        require_no_blocking_violations(list_meeting_action_violations(procedure, meeting, "post_resolution", posted_at))
        return {"until": compute_resolution_posting_end(procedure, posted_at).isoformat()}

    entries = load_thread_entries(resolution.thread)
    payload_key_and_label_by_entry_type = {"resolution_posted": ("posted_at", _("张贴时间"))}
    for day in list_entry_dates(entries, payload_key_and_label_by_entry_type):
        yield replace(day, derive=derive_posting_period_end)
    for day in list_entry_dates(entries, {"objection_raised": ("on", partial(_label_objection_day, _("收到日期")))}):
        yield replace(day, derive=lambda raised_on: {"due": compute_objection_deadline(raised_on).isoformat()})

    plain_days: dict[str, tuple[str, Text | Callable[[EntryData], Text]]] = {
        "objection_answered": ("on", partial(_label_objection_day, _("答复日期"))),
        "duty_done": ("on", _("办结日期")),
        "resolution_revoked": ("on", _("撤销日期")),
    }
    yield from list_entry_dates(entries, plain_days)


def _update_completion_times(resolution: Resolution, writer: RegisterWriter) -> None:
    for entry in writer.list_thread_entries(resolution.thread):
        if entry.verb == "duty_done" and "on" in entry.payload:
            done_at = to_act_moment(date.fromisoformat(entry.payload["on"]), entry.at)
            resolution.duties.filter(uuid=entry.payload["duty"], done_at__isnull=False).update(done_at=done_at)


def _postpone_duties_after_date_correction(
    resolution: Resolution, _was: Mapping[str, Any], writer: RegisterWriter
) -> None:
    with resolution_transaction(resolution.thread.number, by=writer.by, now=writer.now) as locked:
        _update_completion_times(resolution, writer)
        for order, objection in locked.state.objections.items():
            days = {"at": objection.at, "due_on": objection.due_on, "answered_at": objection.answered_at}
            resolution.objections.filter(order=order).update(**days)

        posted_until = locked.state.posted_until  # as corrected; the row still has the old day
        if locked.state.state == Resolution.State.POSTED and posted_until:
            postpone_duties_due_too_early(locked, posted_until)
            if posted_until != locked.row.posted_until:
                notify_corrected_objection_period(locked, posted_until)


register(
    Resolution,
    CorrectableDateSource(
        may_correct=lambda resolution, by: gate.has_permission(by, "keep", resolution),
        list_days=_list_correctable_dates,
        follow=_postpone_duties_after_date_correction,
        note=_("更正后将重新计算公示期，更正记录会公开。"),
        thread=attrgetter("thread"),
    ),
)
