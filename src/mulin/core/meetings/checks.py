"""The `mulin verify` check that every meeting's rows match its entries."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.core.meetings import rules
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.projection import differences
from mulin.core.records import checks
from mulin.core.records.checks import Finding, compared
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import Line, told


def _wrong(meeting: Meeting | None, lines: list[Line]) -> Iterator[str]:
    state = rules.fold(lines)
    if meeting is None or state is None:
        yield "台账里有这个会，会议里却没有"
    else:
        yield from (f"会议和台账不一致：{what}" for what in differences(meeting, state))


def _meetings() -> Iterator[int | Finding]:
    """Rebuild every meeting from its entries and yield the differences from its rows."""
    rows = Meeting.objects.select_related("thread", "convenor").prefetch_related(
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
    meetings = {meeting.thread_id: meeting for meeting in rows}
    numbers = dict(Thread.objects.filter(kind="meeting").values_list("pk", "number"))
    for thread, lines in told(Entry.objects.filter(thread__kind="meeting")):
        yield from compared(numbers[thread], _wrong(meetings.get(thread), lines))
    silent = Thread.objects.filter(kind="meeting", meeting__isnull=True, entries__isnull=True)
    for number in silent.values_list("number", flat=True):
        yield Finding(number, "有台账号，却没有会议")


def register() -> None:
    checks.register(checks.Check("会议", Meeting.objects.count, _meetings))
