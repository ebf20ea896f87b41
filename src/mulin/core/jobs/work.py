"""The `JobRun` object, which gives a running job's function its arguments and its transactional steps."""

from __future__ import annotations

import json
import logging
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from django.db import Error, connection, connections, transaction

from mulin.core.jobs import payloads
from mulin.core.jobs.models import Job, State

MAX_WRITE_SECONDS = 0.5  # seconds of writing after which a job lets others write
YIELD_SECONDS = 0.2  # the pause; writers waiting for SQLite retry every tenth of a second
log = logging.getLogger(__name__)


class LostLease(BaseException):
    """Raised when another worker has taken over the job; not an `Exception`, so that no job swallows it."""


class Stopped(BaseException):
    """Raised when the worker is asked to stop; the job then waits for the next worker."""


class ForAnotherServer(Exception):  # noqa: N818 - named by what it is
    """Raised when a job needs another server's disk; it is queued again without counting a failure."""


@dataclass
class JobStep:
    """The progress and cursor that a job step saves at its end; the step's body may still change them."""

    done: int
    size: int
    cursor: dict[str, Any] = field(default_factory=dict)


class JobRun:
    """One worker's run of a job, under a lease."""

    def __init__(
        self, job: Job, *, clock: Callable[[], datetime], lease: timedelta, stopping: Callable[[], bool]
    ) -> None:
        self.job = job
        self.facts: dict[str, Any] = job.asked  # the arguments with which the job was queued
        self.cursor: dict[str, Any] = json.loads(job.cursor)
        self._counters: dict[str, Any] = json.loads(job.told)
        self._clock = clock
        self._lease = lease
        self._stopping = stopping
        self._write_seconds_since_pause = 0.0

    def now(self) -> datetime:
        """Return the current time by the worker's clock."""
        return self._clock()

    def report_counters(self, **figures: Any) -> None:
        """Set the job's result counters; they are saved at the end of the next step or of the job."""
        payloads.serialize_job_data(figures)  # only to refuse free text at once
        self._counters.update(figures)

    @property
    def told(self) -> dict[str, Any]:
        """Return the counters reported so far, including those of earlier workers that were killed."""
        return dict(self._counters)

    @contextmanager
    def step(self, *, done: int | None = None, size: int | None = None, **cursor: Any) -> Iterator[JobStep]:
        """Run one job step in a transaction: check the lease, do the work, then save progress and renew the lease.

        Values of `cursor` stand in `JobRun.cursor` afterwards, here and in whoever takes the job after this worker was
        killed. An effect outside of a step is not protected.

        Raises
        ------
        LostLease
            Another worker has taken the job. Nothing of this step is kept.
        Stopped
            The worker is asked to stop. The step has not begun.
        """
        if self._stopping():
            raise Stopped

        step = JobStep(
            done=self.job.done if done is None else done,
            size=self.job.size if size is None else size,
            cursor={**self.cursor, **cursor},
        )
        started_at = time.monotonic()
        with transaction.atomic():
            self._renew_lease()
            yield step
            self.update_job_row(
                done=step.done,
                size=step.size,
                cursor=payloads.serialize_job_data(step.cursor),
                told=payloads.serialize_job_data(self._counters),
                lost=0,  # counts the workers that vanished since the last finished step
                lease_until=self._clock() + self._lease,
            )

        self.job.done = step.done
        self.job.size = step.size
        self.cursor = step.cursor
        self._yield_to_other_writers(time.monotonic() - started_at)

    def _yield_to_other_writers(self, write_seconds: float) -> None:
        """Pause between steps on SQLite, so that a page that needs to write does not wait for the whole job."""
        self._write_seconds_since_pause += write_seconds
        if connection.vendor == "sqlite" and self._write_seconds_since_pause >= MAX_WRITE_SECONDS:
            self._write_seconds_since_pause = 0.0
            time.sleep(YIELD_SECONDS)

    @contextmanager
    def keep_lease_alive(self) -> Iterator[None]:
        """Renew the job's lease from a thread during one long computation that cannot be split into steps.

        When this process is killed the lease runs out within its own length, and another worker begins anew: what
        happens inside must be safe to do again. Being killed here counts towards `attempts`.

        Raises
        ------
        LostLease
            Another worker has taken the job meanwhile.
        Stopped
            The worker is asked to stop; nothing has begun.
        """
        if self._stopping():
            raise Stopped

        finished = threading.Event()
        heartbeat = threading.Thread(target=self._run_lease_heartbeat, args=(finished,), name="lease", daemon=True)
        self._renew_lease()
        heartbeat.start()
        try:
            yield
        finally:
            finished.set()
            heartbeat.join()

        self._renew_lease()

    def _run_lease_heartbeat(self, finished: threading.Event) -> None:
        while not finished.wait(self._lease.total_seconds() / 4):
            try:
                self._renew_lease()
            except LostLease:
                break  # the block finds out when it renews the lease at its end
            except Error:
                log.warning("the lease could not be renewed", extra={"event": "job.beat", "job": str(self.job.uuid)})
                connections.close_all()

        connections.close_all()

    def _renew_lease(self) -> None:
        self.update_job_row(lease_until=self._clock() + self._lease)

    def update_job_row(self, **columns: Any) -> None:
        """Update the job's row, provided that this worker still holds the lease.

        Raises
        ------
        LostLease
            Another worker has taken the job.
        """
        leased_job = Job.objects.filter(pk=self.job.pk, state=State.RUNNING, holder=self.job.holder)
        updated_count = leased_job.update(**columns)
        if not updated_count:
            raise LostLease
