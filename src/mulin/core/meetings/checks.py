"""The `mulin verify` check that every meeting's rows match its entries."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.core.meetings import rules
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.projection import list_meeting_register_mismatches
from mulin.core.records import checks
from mulin.core.records.checks import Finding, report_thread_differences
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import EntryData, group_entries_by_thread


def _describe_meeting_mismatches(meeting: Meeting | None, entries: list[EntryData]) -> Iterator[str]:
    state = rules.replay_meeting_entries(entries)
    if meeting is None or state is None:
        yield "台账中有该会议，但会议记录缺失"
        return

    for mismatch in list_meeting_register_mismatches(meeting, state):
        yield f"会议与台账不一致：{mismatch}"


def _verify_meetings() -> Iterator[int | Finding]:
    """Rebuild every meeting from its entries and yield the differences from its rows."""
    all_meetings = Meeting.objects.select_related("thread", "convenor").prefetch_related(
        "agenda",
        "attendance__office",
        "attendance__unit",
        "roll",
        "invitations__office",
        "invitations__unit",
        "invitations__words",
        "minutes",
        "objections__seat",
        "objections__text",
    )
    meetings_by_thread_id = {meeting.thread_id: meeting for meeting in all_meetings}
    numbers_by_thread_id = dict(Thread.objects.filter(kind="meeting").values_list("pk", "number"))

    for thread_id, entries in group_entries_by_thread(Entry.objects.filter(thread__kind="meeting")):
        mismatches = _describe_meeting_mismatches(meetings_by_thread_id.get(thread_id), entries)
        yield from report_thread_differences(numbers_by_thread_id[thread_id], mismatches)

    empty_threads = Thread.objects.filter(kind="meeting", meeting__isnull=True, entries__isnull=True)
    for number in empty_threads.values_list("number", flat=True):
        yield Finding(number, "有编号，但会议记录缺失")


def register_checks() -> None:
    checks.register(checks.Check("会议", Meeting.objects.count, _verify_meetings))
