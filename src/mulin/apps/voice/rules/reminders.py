"""What answers a reminder (催办), and which of the speakers' nudges (催一催) still wait for an answer."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Protocol

from mulin.apps.voice.rules.matter import NUDGED, UNIT_ANSWER_EVENT_TYPES
from mulin.apps.voice.rules.withdrawals import MATTER_WITHDRAWN

RESPONSE_EVENT_TYPES = UNIT_ANSWER_EVENT_TYPES | {
    *("progress", "replied", "declined", "date_proposed", "brought_forward", "handover_proposed"),
    *("asked", "paused", "met", "discussed"),  # it is with somebody else now, or waits for something else
    MATTER_WITHDRAWN,
}
CHASING_EVENT_TYPES = frozenset({"urged", "watched"})


class DatedEntry(Protocol):
    """What a register entry and its line in a history have in common."""

    @property
    def verb(self) -> str: ...

    @property
    def at(self) -> datetime: ...


def list_unanswered_nudges(entries: Sequence[DatedEntry], also_answered_by: Collection[str] = ()) -> list[datetime]:
    """Return the times of the nudges after which nobody has recorded a step, oldest first."""
    times: list[datetime] = []
    for entry in entries:
        if entry.verb == NUDGED:
            times.append(entry.at)
        elif entry.verb in RESPONSE_EVENT_TYPES or entry.verb in also_answered_by:
            times = []
    return times
