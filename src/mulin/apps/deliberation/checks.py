"""Checks for `mulin verify`: the rows of every meeting room and resolution match their entries.

Each check yields a `Finding` for every difference, and the integer 1 after each meeting or resolution to report
progress. Both come from `report_thread_differences`.
"""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.deliberation import projection
from mulin.apps.deliberation.actions import resolution_transaction
from mulin.apps.deliberation.models import Resolution, SeriesStep
from mulin.apps.deliberation.rules import resolution as resolution_rules
from mulin.apps.deliberation.rules import room as room_rules
from mulin.core.meetings.models import Meeting
from mulin.core.records import checks
from mulin.core.records.checks import Finding, report_thread_differences
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import EntryData, group_entries_by_thread


def _verify_meeting_proceedings() -> Iterator[int | Finding]:
    """Replay each meeting's entries and compare its stored speeches, motions, counts and opinions.

    These proceedings are called the meeting's "room". The entries also say which series, if any, the meeting
    belongs to. A series links a forum, a council meeting and an appraisal on the same matters.
    """
    threads_with_proceedings = Entry.objects.filter(
        thread__kind="meeting", verb__in=room_rules.ROOM_EVENT_TYPES
    ).values("thread")
    meetings = {
        meeting.thread_id: meeting
        for meeting in Meeting.objects.filter(thread__in=threads_with_proceedings).select_related("thread")
    }
    series_uuids = {step.meeting_id: str(step.series.uuid) for step in SeriesStep.objects.select_related("series")}
    rows = projection.load_all_meeting_room_rows()

    def describe_mismatches(meeting: Meeting, entries: list[EntryData]) -> Iterator[str]:
        _state, room = room_rules.compute_meeting_and_room_states(entries)
        for part in projection.list_meeting_room_mismatches(meeting, room, rows):
            yield f"会议现场记录与台账不一致：{part}"
        if series_uuids.get(meeting.pk, "") != room.series:
            yield "“三会”记录与台账不一致"

    for thread_id, entries in group_entries_by_thread(Entry.objects.filter(thread__in=list(meetings))):
        yield from report_thread_differences(
            meetings[thread_id].thread.number, describe_mismatches(meetings[thread_id], entries), part="会场的"
        )


def _describe_resolution_faults(resolution: Resolution | None, entries: list[EntryData]) -> Iterator[str]:
    state = resolution_rules.compute_resolution_state(entries)
    if resolution is None or state is None:
        yield "台账中有该决议，但决议记录缺失"
    else:
        for part in resolution_transaction.list_resolution_mismatches(resolution, state):
            yield f"决议与台账不一致：{part}"


def _verify_resolutions() -> Iterator[int | Finding]:
    """Replay each resolution's entries and compare the result with its rows."""
    resolutions = Resolution.objects.select_related("thread").prefetch_related(
        "matters", "duties__owner", "objections__text"
    )
    resolutions_by_thread = {resolution.thread_id: resolution for resolution in resolutions}
    numbers = dict(Thread.objects.filter(kind="resolution").values_list("pk", "number"))
    for thread_id, entries in group_entries_by_thread(Entry.objects.filter(thread__kind="resolution")):
        yield from report_thread_differences(
            numbers[thread_id], _describe_resolution_faults(resolutions_by_thread.get(thread_id), entries)
        )


def register_checks() -> None:
    checks.register(checks.Check("会场", Meeting.objects.count, _verify_meeting_proceedings))
    checks.register(checks.Check("决议", Resolution.objects.count, _verify_resolutions))
