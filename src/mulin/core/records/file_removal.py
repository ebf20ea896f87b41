"""Deleting stored files once their rows are gone, with retries until the deletion succeeds."""

from __future__ import annotations

import logging
import time
from collections.abc import Sequence
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext_lazy

from mulin.core import jobs, storage
from mulin.core.gate import SYSTEM
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.work import JobRun

KIND = "files.delete"
ATTEMPTS = 30_000  # years, at one an hour: an erasure is not given up
# For this long after a failure, deleting is left to the worker, so that no page waits for each file.
BACKOFF_SECONDS = 30
log = logging.getLogger(__name__)
_failed_at: dict[str, float] = {}


def delete_files_on_commit(*names: str, now: datetime) -> None:
    """Delete files when the transaction commits; a name that ends in a dot matches every extension.

    With an object store a job is queued in the transaction, so a server that dies before deleting loses nothing.
    """
    job = None if storage.is_storage_local() else _enqueue_file_deletion(names, now)

    def try_deleting_files() -> None:
        backend = storage.get_storage_backend().describe()
        failed_recently = backend in _failed_at and time.monotonic() - _failed_at[backend] < BACKOFF_SECONDS
        if job and failed_recently:
            return

        try:
            _delete_files(names)
        except storage.StorageUnavailable, OSError:
            log.exception("deleting a file failed; the worker tries again")
            _failed_at[backend] = time.monotonic()
            if job is None:
                _enqueue_file_deletion(names, now)
        else:
            if job:
                # The files are gone, so the job that was queued as a fallback is not needed.
                Job.objects.filter(pk=job.pk, state=State.WAITING).delete()

    transaction.on_commit(try_deleting_files, robust=True)


def _enqueue_file_deletion(names: Sequence[str], now: datetime) -> Job:
    return jobs.enqueue_job(KIND, by=SYSTEM, now=now, facts={"names": list(names)})


def _delete_files(names: Sequence[str]) -> None:
    for name in names:
        file_names = [file.name for file in storage.list_files(name)] if name.endswith(".") else [name]
        for file_name in file_names:
            storage.delete_file(file_name)


def _run_file_deletion_job(work: JobRun) -> None:
    with work.keep_lease_alive():
        _delete_files(work.facts["names"])


def register_file_deletion_job() -> None:
    jobs.register(KIND, _run_file_deletion_job, title=gettext_lazy("删除文件"), attempts=ATTEMPTS)
