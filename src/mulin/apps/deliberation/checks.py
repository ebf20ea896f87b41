"""Checks for `mulin verify`: the rows of every meeting room and resolution match their entries."""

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
    """Replay each meeting's entries and compare its stored speeches, motions, counts and opinions."""
    spoken = Entry.objects.filter(thread__kind="meeting", verb__in=room_rules.ROOM_EVENT_TYPES).values("thread")
    meetings = {row.thread_id: row for row in Meeting.objects.filter(thread__in=spoken).select_related("thread")}
    series = {row.meeting_id: str(row.series.uuid) for row in SeriesStep.objects.select_related("series")}
    rows = projection.load_all_meeting_room_rows()

    def describe_mismatches(meeting: Meeting, lines: list[EntryData]) -> Iterator[str]:
        _state, room = room_rules.compute_meeting_and_room_states(lines)
        yield from (
            f"会场和台账不一致：{what}" for what in projection.list_meeting_room_mismatches(meeting, room, rows)
        )
        if series.get(meeting.pk, "") != room.series:
            yield "三会和台账不一致"

    for thread, lines in group_entries_by_thread(Entry.objects.filter(thread__in=list(meetings))):
        yield from report_thread_differences(
            meetings[thread].thread.number, describe_mismatches(meetings[thread], lines), part="会场的"
        )


def _describe_resolution_faults(row: Resolution | None, lines: list[EntryData]) -> Iterator[str]:
    state = resolution_rules.compute_resolution_state(lines)
    if row is None or state is None:
        yield "台账里有这个决议，决议里却没有"
    else:
        yield from (
            f"决议和台账不一致：{what}" for what in resolution_transaction.list_resolution_mismatches(row, state)
        )


def _verify_resolutions() -> Iterator[int | Finding]:
    """Replay each resolution's entries and compare the result with its rows."""
    rows = Resolution.objects.select_related("thread").prefetch_related("matters", "duties__owner", "objections__text")
    found = {row.thread_id: row for row in rows}
    numbers = dict(Thread.objects.filter(kind="resolution").values_list("pk", "number"))
    for thread, lines in group_entries_by_thread(Entry.objects.filter(thread__kind="resolution")):
        yield from report_thread_differences(numbers[thread], _describe_resolution_faults(found.get(thread), lines))


def register_checks() -> None:
    checks.register(checks.Check("会场", Meeting.objects.count, _verify_meeting_proceedings))
    checks.register(checks.Check("决议", Resolution.objects.count, _verify_resolutions))
