"""Whether this machine's date can be believed, and which time Mulin keeps while it cannot.

The worker notes in a file each minute what it knows of the time (`operations.serving.clock_jumps`), so asking costs no
query. Where no worker has run, and in the demo, there is no such file and every date is believed.
"""

from __future__ import annotations

import json
import logging
import secrets
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import UTC, datetime, timedelta
from functools import wraps
from pathlib import Path

from django.conf import settings
from django.utils import timezone

from mulin import operating_system
from mulin.core.dates import to_local_date

TOLERANCE = timedelta(minutes=5)
LONG_WEEKEND = timedelta(days=4)  # from Friday to Tuesday
JUMP_THRESHOLD = timedelta(days=1)
HALF_DAY = timedelta(hours=12)  # a smaller error is one of the hour, not of the date
_NOTE_LIFETIME = timedelta(seconds=1)
# Mulin is no older; a flat battery gives a year such as 2000 or 2009.
FIRST_POSSIBLE_TIME = datetime(2025, 1, 1, tzinfo=UTC)
log = logging.getLogger(__name__)


@dataclass(frozen=True)
class ClockState:
    """What is known of the time."""

    trusted_at: datetime  # the clock's last reading that was believed
    estimate: datetime  # that reading, plus the time known to have passed since
    doubted_at: datetime | None = None  # the clock's latest reading, if it was not believed
    confirmed_at: datetime | None = None  # the latest confirmation that has been taken into account

    def is_behind(self, now: datetime) -> bool:
        """Return whether a reading of the clock lies before a time that has been reached already."""
        return now < max(self.trusted_at - TOLERANCE, self.estimate - HALF_DAY, FIRST_POSSIBLE_TIME)

    def compute_stamp(self, reading: datetime) -> datetime:
        """Return the time to record at a reading of the clock: the reading, or the estimate if the clock is behind."""
        if not self.is_behind(reading):
            return reading

        # Even a wrong clock tells how much time has passed since the worker looked at it.
        elapsed = reading - (self.doubted_at or reading)
        estimate = self.estimate + elapsed if timedelta() <= elapsed <= HALF_DAY else self.estimate
        return max(reading, estimate.astimezone(UTC))

    def is_doubted(self, now: datetime) -> bool:
        """Return whether a reading of the clock needs somebody's confirmation."""
        if self.is_behind(now):
            return True

        # A jump that was seen while running may be shorter than a weekend. It lasts until the clock is set back.
        if self.doubted_at and self.doubted_at > self.trusted_at and now > self.doubted_at - HALF_DAY:
            return True

        return to_local_date(now) - to_local_date(self.estimate) > LONG_WEEKEND


def _get_state_path() -> Path:
    return Path(settings.HOME, "clock.json")


def load_clock_state() -> ClockState | None:
    """Return what the worker last noted; None if there is no readable note."""
    try:
        # Windows refuses a file while it is being replaced, which must not pass for having no note.
        note = operating_system.retry_while_file_is_open(_get_state_path().read_bytes)
        moments = dict(json.loads(note))
        return ClockState(**{name: datetime.fromisoformat(moment) for name, moment in moments.items()})
    except OSError, ValueError, TypeError:
        return None


def save_clock_state(state: ClockState) -> None:
    """Replace the note as a whole. A full disk leaves the previous one, and must not stop the worker."""
    moments = {name: moment.isoformat() for name, moment in asdict(state).items() if moment}
    path = _get_state_path()
    draft_path = path.with_suffix(f".{secrets.token_hex(4)}")
    try:
        draft_path.write_bytes(json.dumps(moments).encode())
        operating_system.sync_to_disk(draft_path)
        operating_system.replace_path(draft_path, path)
        _guarded_clock.passed_at = None
    except OSError as error:
        log.warning("the time was not noted: %s", error)
        with suppress(OSError):
            draft_path.unlink()


def is_date_doubted(now: datetime) -> bool:
    """Return whether work that depends on the date and cannot be undone has to wait."""
    state = load_clock_state()
    if state is None:
        return False

    # While the clock is behind, `now` is the estimate, which looks plausible.
    return state.is_doubted(now) or (state.doubted_at is not None and state.is_behind(read_clock()))


def is_today_doubted() -> bool:
    """Return whether no day may be promised to anybody now."""
    state = load_clock_state()
    return state is not None and state.is_doubted(read_clock())


def is_misdated(moment: datetime, now: datetime) -> bool:
    """Return whether a stored time was read from a clock that was far off and has been put right since."""
    if FIRST_POSSIBLE_TIME <= moment <= now + JUMP_THRESHOLD:
        return False

    return load_clock_state() is not None and not is_date_doubted(now)


def get_time_reached(now: datetime) -> datetime:
    """Return `now`, or the last believed time if the clock is behind: what had begun or expired by then stays so."""
    state = load_clock_state()
    return state.trusted_at if state and state.is_behind(now) else now


class _GuardedClock:
    """Django's clock, kept from falling behind a time that has been reached."""

    def __init__(self) -> None:
        self.read_unguarded = timezone.now
        self.passed_at: datetime | None = None  # the latest reading that the note did not contradict

    def read(self) -> datetime:
        """Return the time to record. A page asks hundreds of times, so a good clock is checked once a second."""
        reading = self.read_unguarded()
        passed_at = self.passed_at
        if passed_at and passed_at <= reading < passed_at + _NOTE_LIFETIME:
            return reading

        state = load_clock_state()
        stamp = state.compute_stamp(reading) if state else reading
        self.passed_at = reading if stamp == reading else None
        return stamp


_guarded_clock = _GuardedClock()


# Under Django's name, so that `makemigrations` writes a field's `default=timezone.now` as usual.
@wraps(timezone.now)
def _read_guarded_clock() -> datetime:
    return _guarded_clock.read()


def guard_django_clock() -> None:
    """Let `timezone.now` give the estimate while the clock is behind; Django has no setting for its source of time."""
    has_demo_clock = hasattr(timezone.now, "__wrapped__")
    if not has_demo_clock:
        timezone.now = _read_guarded_clock


def read_clock() -> datetime:
    """Return what the machine's clock shows, right or wrong. Only code that judges the clock needs this."""
    return _guarded_clock.read_unguarded() if timezone.now is _read_guarded_clock else timezone.now()


def is_clock_behind() -> bool:
    """Return whether `timezone.now` is giving the estimate."""
    state = load_clock_state()
    return state is not None and state.is_behind(read_clock())
