"""Claiming and running background jobs; the clock is passed in so that tests control time."""

from __future__ import annotations

import logging
import secrets
from collections.abc import Callable
from datetime import datetime, timedelta

from django.conf import settings
from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.http import Http404
from django.utils import translation

from mulin.core.jobs import plain
from mulin.core.jobs.kinds import Kind, find
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.work import ForAnotherServer, LostLease, Stopped, Work
from mulin.core.refusals import Refusal
from mulin.core.storage import StorageUnavailable

log = logging.getLogger(__name__)
LEASE_OF_THE_UNKNOWN = timedelta(minutes=2)
PAUSES = (10, 60, 300, 1800, 3600)  # seconds before a failed job is tried again
STORE_PAUSE = timedelta(minutes=1)
KILLED = "killed"
UNKNOWN = "unknown kind"


def _never() -> bool:
    return False


def ready(now: datetime) -> QuerySet[Job]:
    """Return the jobs that a worker may claim: those that are due, and those whose lease has expired."""
    fallow = Q(state=State.WAITING, due_at__lte=now) | Q(state=State.RUNNING, lease_until__lt=now)
    return Job.objects.filter(fallow).order_by("due_at", "pk")


def pause(failures: int) -> timedelta:
    """Return how long a job waits before a retry, given its number of failures.

    >>> pause(1), pause(99)
    (datetime.timedelta(seconds=10), datetime.timedelta(seconds=3600))
    """
    return timedelta(seconds=PAUSES[min(failures, len(PAUSES)) - 1])


def take(now: datetime) -> Job | None:
    """Claim the next runnable job, or return None; a job whose worker died too often is failed instead."""
    while ready(now).exists():  # asked outside of a transaction: on SQLite the one below stops every other writer
        with transaction.atomic():
            row = ready(now).select_for_update(skip_locked=True).first()
            if row is None:
                return None
            kind = find(row.kind)
            # A claimable job that is still RUNNING has an expired lease: its worker died.
            row.lost += row.state == State.RUNNING
            if kind and row.lost >= kind.attempts:
                row.state, row.ended_at, row.failure, row.holder = State.FAILED, now, KILLED, ""
                row.save(update_fields=["state", "ended_at", "failure", "holder", "lost"])
                log.error("job given up", extra={"event": "job.killed", "job": str(row.uuid), "kind": row.kind})
                continue
            row.state, row.holder = State.RUNNING, secrets.token_hex(16)
            row.taken += 1
            row.began_at = row.began_at or now
            row.lease_until = now + (kind.lease if kind else LEASE_OF_THE_UNKNOWN)
            row.save(update_fields=["state", "holder", "taken", "lost", "began_at", "lease_until"])
            return row
    return None


def run_one(clock: Callable[[], datetime], stopping: Callable[[], bool] = _never) -> Job | None:
    """Claim one job and run it as far as it goes; return None if there was none.

    An exception of the job is recorded in its row and not raised here. A database error about the row
    itself does propagate.
    """
    job = take(clock())
    if job is None:
        return None
    kind = find(job.kind)
    work = Work(job, clock=clock, lease=kind.lease if kind else LEASE_OF_THE_UNKNOWN, stopping=stopping)
    about = {"job": str(job.uuid), "kind": job.kind}
    try:
        if kind is None:
            _give_up(work, UNKNOWN)
        else:
            with translation.override(job.language or settings.LANGUAGE_CODE):
                _run(kind, work, about)
    except LostLease:
        log.warning("lease lost", extra={"event": "job.lost", **about})
    job.refresh_from_db()
    return job


def _run(kind: Kind, work: Work, about: dict[str, str]) -> None:
    try:
        kind.run(work)
    except Stopped:
        work.update_job_row(state=State.WAITING, holder="", lease_until=None)
    except ForAnotherServer:
        # an uneven pause, or this worker would always be the first to look again
        _put_off(work, timedelta(milliseconds=2000 + secrets.randbelow(3000)))
    except StorageUnavailable as error:  # however long it lasts, it is not the job's fault
        log.warning("the file store is away: %s", error, extra={"event": "job.waits", **about})
        _put_off(work, STORE_PAUSE)
    except Refusal as refusal:
        _give_up(work, str(refusal), refused=True)
    except Http404:
        _give_up(work, Http404.__name__)
    except Exception as error:
        log.exception("job failed", extra={"event": "job.failed", **about})
        failures = work.job.failures + 1
        if failures >= kind.attempts:
            _give_up(work, type(error).__name__)
            return
        now = work.now()
        work.update_job_row(
            state=State.WAITING,
            holder="",
            lease_until=None,
            due_at=now + pause(failures),
            failures=F("failures") + 1,
            failure=type(error).__name__,
        )
    else:
        columns = {"told": plain.write(work.told), "failure": "", "done": F("size")}
        work.update_job_row(state=State.DONE, ended_at=work.now(), holder="", lease_until=None, **columns)


def _put_off(work: Work, rest: timedelta) -> None:
    work.update_job_row(state=State.WAITING, holder="", lease_until=None, due_at=work.now() + rest)


def _give_up(work: Work, why: str, *, refused: bool = False) -> None:
    work.update_job_row(
        state=State.FAILED,
        ended_at=work.now(),
        holder="",
        lease_until=None,
        failures=F("failures") + 1,
        failure=why[:300],
        refused=refused,
    )
