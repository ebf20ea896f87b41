"""Queueing and retrying background jobs, and deleting old ones."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from django.db import IntegrityError, transaction
from django.db.models import Q
from django.utils.translation import get_language
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.jobs import payloads
from mulin.core.jobs.kinds import find_job_type
from mulin.core.jobs.models import Job, State
from mulin.core.refusals import Refusal

FINISHED_JOB_RETENTION = timedelta(days=90)
MAX_LEAD_TIME = timedelta(days=1)  # no job is scheduled, and no lease given, further ahead
GRACE = timedelta(minutes=5)


def enqueue_job(
    kind: str,
    *,
    by: Viewer,
    now: datetime,
    key: str = "",
    facts: dict[str, Any] | None = None,
    at: datetime | None = None,
) -> Job:
    """Insert a job row in the caller's transaction, so that a rollback also cancels the job.

    The same key twice gives the same job, whatever became of it. `at` is the earliest moment to begin, within a day.

    Raises
    ------
    LookupError
        No job type of this name is registered.
    ValueError
        The arguments contain free text.
    """
    if find_job_type(kind) is None:
        raise LookupError(f"no kind of job is called {kind}")

    job = Job(
        kind=kind,
        key=key or None,
        asked_by=by.ref,
        language=get_language() or "",
        facts=payloads.serialize_job_data(facts or {}),
        asked_at=now,
        due_at=at or now,
    )
    if not key:
        job.save(force_insert=True)
        return job

    existing_job = Job.objects.filter(key=key).first()
    if existing_job is not None:
        return existing_job

    try:
        with transaction.atomic():
            job.save(force_insert=True)
    except IntegrityError:  # a concurrent request queued a job with this key
        return Job.objects.get(key=key)

    return job


def retry_failed_job(job: Job, *, by: Viewer, now: datetime) -> None:
    """Queue a failed job again, to resume after its last finished step."""
    gate.require_permission(by, "retry", job)
    # `lost` counts the workers that vanished, and `refused` says that `failure` is a refusal's sentence.
    reset_fields = {"failures": 0, "lost": 0, "failure": "", "refused": False, "ended_at": None}
    updated_count = Job.objects.filter(pk=job.pk, state=State.FAILED).update(
        state=State.WAITING, due_at=now, **reset_fields
    )
    if not updated_count:
        raise Refusal(_("该任务正在执行或已完成，无需重试。"))


def reset_far_future_jobs(*, now: datetime) -> int:
    """Reschedule jobs that a clock running far ahead has postponed, and return how many.

    If the server's clock was wrong, say a year ahead, the times written meanwhile lie a year ahead too. A waiting job
    would then not start for a year, so it is made due now. A running job's lease, during which no other worker may take
    it, would last as long, so it is cut to `GRACE`. A worker that is still alive renews its lease with its next step.
    """
    horizon = now + MAX_LEAD_TIME
    if not Job.objects.filter(Q(due_at__gt=horizon) | Q(lease_until__gt=horizon)).exists():
        return 0

    waiting_count = Job.objects.filter(state=State.WAITING, due_at__gt=horizon).update(due_at=now)
    running_count = Job.objects.filter(state=State.RUNNING, lease_until__gt=horizon).update(lease_until=now + GRACE)
    return waiting_count + running_count


def delete_old_jobs(*, now: datetime) -> int:
    """Delete jobs that ended more than 90 days ago, and return how many."""
    cutoff = now - FINISHED_JOB_RETENTION
    if not Job.objects.filter(ended_at__lt=cutoff).exists():
        return 0

    old_jobs = Job.objects.filter(state__in=[State.DONE, State.FAILED], ended_at__lt=cutoff)
    deleted_count, _counts_by_model = old_jobs.delete()
    return deleted_count
