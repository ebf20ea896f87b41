"""Detection of a system clock that jumps ahead while the worker runs.

Time-driven changes cannot be undone: evaluation periods close, days are sealed, old rows are deleted.
After a jump the worker suspends that work for a day, as if the machine were off, so that somebody can
correct the clock. Sleep is no jump, because the uptime goes on during it.
A clock that is already wrong at startup cannot be told from a long downtime.
"""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.core.records.models import Entry

JUMP_THRESHOLD = timedelta(days=1)
TRUST_AGAIN_AFTER = timedelta(days=1)  # then the clock is believed: a paused virtual machine loses uptime


def _find_starting_time(now: datetime) -> datetime:
    """Return the time from which the first comparison starts.

    A machine with a flat clock battery starts in the past. The real time cannot be earlier than the last entry of the
    register (the audit log), so that entry's time is taken if it is later than `now`.
    """
    last_entry_time = Entry.objects.order_by("-seq").values_list("at", flat=True).first()
    return max(now, last_entry_time) if last_entry_time else now


class ClockJumpDetector:
    """A detector of clock jumps, which compares the wall clock with the machine's uptime."""

    def __init__(self) -> None:
        self.last: tuple[datetime, float] | None = None  # the last trusted time, and the uptime then
        self.jumped = False  # whether the latest call of `is_clock_trusted` distrusted the clock
        self.uptime_at_jump = 0.0  # the uptime at which the latest jump was first seen

    def is_clock_trusted(self, now: datetime, *, uptime: float) -> bool:
        """Return whether the time is plausible enough to act on; the worker calls this once a minute.

        `uptime` is in seconds and includes sleep. The clock should advance by as much as the uptime does.
        If it gains more than JUMP_THRESHOLD, it is distrusted until it is corrected or TRUST_AGAIN_AFTER has passed.
        """
        if self.last is None:
            self.last = _find_starting_time(now), uptime

        last_time, last_uptime = self.last
        expected_time = last_time + timedelta(seconds=uptime - last_uptime)
        is_ahead = now - expected_time > JUMP_THRESHOLD
        if is_ahead:
            is_new_jump = not self.jumped
            if is_new_jump:
                self.uptime_at_jump = uptime

            time_since_jump = timedelta(seconds=uptime - self.uptime_at_jump)
            if time_since_jump < TRUST_AGAIN_AFTER:
                # `last` is left as it is, so the next call still compares with the time before the jump.
                self.jumped = True
                return False

        self.jumped = False
        # If the clock is behind, `expected_time` is kept, so that putting the clock right does not look like a jump.
        self.last = max(now, expected_time), uptime
        return True
