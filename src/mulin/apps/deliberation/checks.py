"""What `mulin verify` asks of deliberation: every room and every resolution is what its entries say."""

from __future__ import annotations

from collections.abc import Iterator

from mulin.apps.deliberation import projection
from mulin.apps.deliberation.actions import holding
from mulin.apps.deliberation.models import Resolution, SeriesStep
from mulin.apps.deliberation.rules import resolution as resolution_rules
from mulin.apps.deliberation.rules import room as room_rules
from mulin.core.meetings.models import Meeting
from mulin.core.records import checks
from mulin.core.records.checks import Finding
from mulin.core.records.models import Entry, Thread
from mulin.core.records.writing import told
from mulin.core.refusals import Refusal


def _rooms() -> Iterator[int | Finding]:
    """Every room again from its entries: speeches, motions, counts, opinions."""
    spoken = Entry.objects.filter(thread__kind="meeting", verb__in=room_rules.VERBS).values("thread")
    meetings = {row.thread_id: row for row in Meeting.objects.filter(thread__in=spoken).select_related("thread")}
    series = {row.meeting_id: str(row.series.uuid) for row in SeriesStep.objects.select_related("series")}
    rows = projection.stored()
    for thread, lines in told(Entry.objects.filter(thread__in=list(meetings))):
        meeting = meetings[thread]
        number = meeting.thread.number
        try:
            _state, room = room_rules.fold(lines)
        except Refusal as refusal:
            yield Finding(number, f"会场的台账里有不合规矩的一步：{refusal}")
        else:
            for what in projection.differences(meeting, room, rows):
                yield Finding(number, f"会场和台账不一致：{what}")
            if series.get(meeting.pk, "") != room.series:
                yield Finding(number, "三会和台账不一致")
        yield 1


def _resolutions() -> Iterator[int | Finding]:
    """Every resolution again from its entries."""
    rows = Resolution.objects.select_related("thread").prefetch_related("matters", "duties__owner", "objections__text")
    found = {row.thread_id: row for row in rows}
    numbers = dict(Thread.objects.filter(kind="resolution").values_list("pk", "number"))
    for thread, lines in told(Entry.objects.filter(thread__kind="resolution")):
        number, row = numbers[thread], found.get(thread)
        try:
            state = resolution_rules.fold(lines)
        except Refusal as refusal:
            yield Finding(number, f"台账里有不合规矩的一步：{refusal}")
        else:
            if row is None or state is None:
                yield Finding(number, "台账里有这个决议，决议里却没有")
            else:
                for what in holding.differences(row, state):
                    yield Finding(number, f"决议和台账不一致：{what}")
        yield 1


def register() -> None:
    """Join the nightly check."""
    checks.register(checks.Check("会场", Meeting.objects.count, _rooms))
    checks.register(checks.Check("决议", Resolution.objects.count, _resolutions))
