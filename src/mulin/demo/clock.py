"""The demo's clock, which begins at a fixed moment, runs on from there and stands still while the demo is stopped.

The demo is always built for that moment, so its data is the same on every day. A file in the home folder keeps the
time that was reached. Without the file, as in a real installation or an older demo, Django's clock is left alone.
"""

from __future__ import annotations

import json
import logging
import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, date, datetime, timedelta
from functools import wraps
from pathlib import Path

from django.conf import settings
from django.utils import timezone
from django.utils.crypto import salted_hmac

from mulin import operating_system
from mulin.core.dates import start_of_day

TODAY = date(2026, 12, 16)  # a Wednesday
END = start_of_day(TODAY) + timedelta(hours=10)  # of the demo's history

# The file is kept this far ahead of the latest reading, so that the clock does not go back after a kill.
LEAD = timedelta(seconds=2)
log = logging.getLogger(__name__)


class _RunningClock:
    """A clock that counts this process's running time from a moment, and notes in the home folder how far it got."""

    def __init__(self, start: datetime) -> None:
        self.start = start.astimezone(UTC)
        self.started_at = time.monotonic()
        self.noted = self.start
        self.lock = threading.Lock()

    def read(self) -> datetime:
        """Return the demo's time."""
        now = self.start + timedelta(seconds=time.monotonic() - self.started_at)
        with self.lock:
            if now >= self.noted:
                self.noted = now + LEAD
                _save_time_reached(self.noted)
        return now


def _get_clock_path() -> Path:
    return Path(settings.HOME, "demo-clock.json")


def _compute_owner() -> str:
    """Return a digest of the secret key and the database, so that no other installation in this home takes the clock.

    An SQLite file is not named, because the demo's home may be copied.
    """
    database = settings.DATABASES["default"]
    location = ""
    if not database["ENGINE"].endswith("sqlite3"):
        location = " ".join(str(database.get(part, "")) for part in ("HOST", "PORT", "NAME", "OPTIONS"))
    return salted_hmac("mulin.demo.clock", location, algorithm="sha256").hexdigest()


def _save_time_reached(moment: datetime) -> None:
    """Replace the file as a whole. A home that cannot be written must not stop whoever asks for the time."""
    path = _get_clock_path()
    draft_path = path.with_suffix(f".{os.getpid()}")
    try:
        draft_path.write_text(json.dumps({"reached": moment.isoformat(), "owner": _compute_owner()}), "utf-8")
        operating_system.replace_path(draft_path, path)
    except OSError as error:
        log.warning("the demo's time was not noted: %s", error)


def _load_time_reached() -> datetime | None:
    """Return how far this installation's demo clock got; None if it has none."""
    try:
        note = json.loads(operating_system.retry_while_file_is_open(_get_clock_path().read_bytes))
        return datetime.fromisoformat(note["reached"]) if note["owner"] == _compute_owner() else None
    except OSError, ValueError, KeyError, TypeError:
        return None


def _replace_django_clock(read_time: Callable[[], datetime]) -> None:
    # Under Django's name, so that `makemigrations` writes a field's `default=timezone.now` as usual.
    @wraps(timezone.now)
    def now() -> datetime:
        return read_time()

    timezone.now = now


def resume_demo_clock() -> None:
    """Let this process go on from the time that the home's demo has reached, if it has a clock of its own."""
    if reached := _load_time_reached():
        _replace_django_clock(_RunningClock(reached).read)


def restart_demo_clock() -> None:
    """Set the home's clock to the fixed moment, for this process and those that start later."""
    _replace_django_clock(_RunningClock(END).read)
    _save_time_reached(END)


@contextmanager
def hold_clock_at_end() -> Iterator[None]:
    """Stop this process's clock at the fixed moment, so that a build is the same however long it takes."""
    former_now = timezone.now
    _replace_django_clock(lambda: END.astimezone(UTC))
    try:
        yield
    finally:
        timezone.now = former_now
