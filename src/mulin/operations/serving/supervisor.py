"""A process supervisor that restarts a dead child, with a delay that grows while it keeps dying."""

from __future__ import annotations

import json
import logging
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Sequence
from dataclasses import dataclass

from mulin.operations.log_format import JsonFormatter

POLL_SECONDS = 0.2  # seconds between two looks at the children
HEALTHY_AFTER_SECONDS = 60.0  # a child that has run this long counts as healthy
LONGEST_PAUSE = 10.0  # seconds; limits the restarts of a dying child, yet a repaired one is back soon
_FIRST_PAUSE = 1.0  # seconds
GRACE = 40.0  # seconds for everything to end
STOP_ALL = 78  # the status of a child that found this server must not run (EX_CONFIG)
log = logging.getLogger("mulin.operations.serving.supervisor")  # also when it runs as __main__


@dataclass
class SupervisedProcess:
    """A child process that the supervisor keeps running."""

    command: Sequence[str]
    process: subprocess.Popen[bytes] | None = None
    started_at: float = 0  # by the monotonic clock
    pause_seconds: float = 0  # the wait after its last death; 0 if it has not died yet
    restart_at: float = 0
    asked_to_stop_all: bool = False

    def poll_or_start(self, now: float) -> None:
        """Check whether the process has died, or start it if its restart is due."""
        if self.process is not None:
            self.schedule_restart_if_dead(now)
        elif now >= self.restart_at:
            self.process = subprocess.Popen(self.command)  # noqa: S603 - our own command
            self.started_at = now

    def schedule_restart_if_dead(self, now: float) -> None:
        """If the process has died, log its status and set the time of its next start."""
        status = self.process.poll() if self.process else None
        if status is None:
            return

        if status == STOP_ALL:
            self.process = None
            self.asked_to_stop_all = True
            return

        was_healthy = now - self.started_at >= HEALTHY_AFTER_SECONDS
        if was_healthy or not self.pause_seconds:
            self.pause_seconds = _FIRST_PAUSE
        else:
            self.pause_seconds = min(2 * self.pause_seconds, LONGEST_PAUSE)

        self.process = None
        self.restart_at = now + self.pause_seconds
        log.error("a child died with status %s; it starts again in %s s", status, int(self.pause_seconds))

    def send_signal(self, number: int) -> None:
        """Send the process a signal if it is alive."""
        if self.process is not None and self.process.poll() is None:
            self.process.send_signal(number)


def supervise_processes(commands: Sequence[Sequence[str]]) -> int:
    """Keep one process per command alive until SIGTERM or SIGINT, then stop them; return 0 if all end cleanly."""
    stop = threading.Event()
    for signal_number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(signal_number, lambda *_: stop.set())

    children = [SupervisedProcess(command) for command in commands]
    while not stop.is_set() and not any(child.asked_to_stop_all for child in children):
        for child in children:
            child.poll_or_start(time.monotonic())
        stop.wait(POLL_SECONDS)

    for child in children:
        # A child that died since the last poll is not counted as a failed stop.
        child.schedule_restart_if_dead(time.monotonic())
        child.send_signal(signal.SIGTERM)

    deadline = time.monotonic() + GRACE
    statuses = [_wait_or_kill(child, deadline) for child in children]
    if any(child.asked_to_stop_all for child in children):
        return 2

    # A child that the signal itself ended had only just started and held nothing yet.
    have_ended_cleanly = all(status in {0, -signal.SIGTERM} for status in statuses)
    return 0 if have_ended_cleanly else 1


def _wait_or_kill(child: SupervisedProcess, deadline: float) -> int:
    if child.process is None:
        return 0
    try:
        return child.process.wait(max(0.0, deadline - time.monotonic()))
    except subprocess.TimeoutExpired:
        child.process.kill()
        return child.process.wait()


if __name__ == "__main__":  # `mulin serve` becomes this once it has checked the installation
    handler = logging.StreamHandler()
    handler.setFormatter(JsonFormatter())
    log.addHandler(handler)
    raise SystemExit(supervise_processes(json.loads(sys.argv[1])))
