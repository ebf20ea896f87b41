"""Detection of a system clock that jumps ahead while the worker runs.

Time-driven changes cannot be undone: evaluation periods close, days are sealed, old rows are deleted.
After a jump the worker suspends that work for a day, as if the machine were off, so that somebody can
correct the clock. A clock that is already wrong at startup cannot be told from a long downtime.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.core.records.models import Entry

JUMP_THRESHOLD = timedelta(days=1)
TRUST_AGAIN_AFTER = timedelta(days=1)  # then the clock is believed: the machine may really have been suspended


class ClockJumpDetector:
    """A detector of clock jumps, which compares the wall clock with the machine's uptime."""

    def __init__(self) -> None:
        self.last: tuple[datetime, float] | None = None
        self.jumped = False

    def is_clock_trusted(self, now: datetime, *, uptime: float) -> bool:
        """Return whether the current time is plausible enough to act on."""
        if self.last is None:  # a machine with a flat battery starts in the past, and its correction is no jump
            written = Entry.objects.order_by("-seq").values_list("at", flat=True).first()
            self.last = max(now, written or now), uptime
        passed = timedelta(seconds=uptime - self.last[1])
        expected = self.last[0] + passed
        self.jumped = now - expected > JUMP_THRESHOLD and passed < TRUST_AGAIN_AFTER
        if not self.jumped:
            self.last = max(now, expected), uptime
        return not self.jumped
