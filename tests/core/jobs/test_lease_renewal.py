"""A long computation renews its lease while its worker is alive, and no longer.

`count_row(0)` adds 1 to a counter, so `list_row_counts()` is `[1]` if it ran once and `[]` if it never ran. A job's
`taken` is how often a worker has claimed it. `SOON` is long enough for any lease to run out.
"""

from __future__ import annotations

import threading
import time
from datetime import timedelta
from pathlib import Path

import pytest
from django.utils import timezone

from mulin.core.jobs.kinds import _kinds, find_job_type
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.running import claim_next_job, list_claimable_jobs, run_next_job
from mulin.core.jobs.work import JobRun
from mulin.operations import nightly
from tests.child_processes import start_nursery
from tests.core.jobs.counting_job import (
    count_row,
    enqueue_counting_job,
    list_row_counts,
    register_counting_job,
    write_line,
)

pytestmark = pytest.mark.both_databases

SOON = timedelta(minutes=5)


def reckon_for_long(_word: str) -> None:
    """In a process of its own: hold the lease for longer than anybody waits."""

    def run(work: JobRun) -> None:
        with work.keep_lease_alive():
            write_line("reckoning")
            time.sleep(600)

    register_counting_job(run)
    run_next_job(timezone.now)


@pytest.mark.django_db(transaction=True)
def test_lease_is_renewed_during_a_long_computation() -> None:
    lease_ends = {}

    def run(work: JobRun) -> None:
        with work.keep_lease_alive():
            lease_ends["first"] = Job.objects.get(pk=work.job.pk).lease_until
            for _ in range(1000):
                lease_ends["last"] = Job.objects.get(pk=work.job.pk).lease_until
                if lease_ends["last"] != lease_ends["first"]:
                    break
                time.sleep(0.01)

    register_counting_job(run, lease=timedelta(milliseconds=200))
    enqueue_counting_job()
    job = run_next_job(timezone.now)

    assert job is not None
    assert job.state == State.DONE
    assert lease_ends["last"] > lease_ends["first"]
    assert not [thread for thread in threading.enumerate() if thread.name == "lease"]


@pytest.mark.django_db(transaction=True)
def test_whoever_lost_the_lease_meanwhile_has_no_effect() -> None:
    def run(work: JobRun) -> None:
        with work.keep_lease_alive():
            # A second worker, for whom the lease has run out, takes the job over.
            claimed_job = claim_next_job(timezone.now() + SOON)
            assert claimed_job is not None
            assert claimed_job.pk == work.job.pk
        count_row(0)  # not reached: leaving the block renews the lease, which raises `LostLease`

    register_counting_job(run)
    job = enqueue_counting_job()
    run_next_job(timezone.now)
    job.refresh_from_db()

    assert job.state == State.RUNNING
    assert job.taken == 2
    assert list_row_counts() == []


@pytest.mark.django_db(transaction=True)
def test_after_a_kill_another_takes_it_within_minutes(tmp_path: Path) -> None:
    register_counting_job()
    job = enqueue_counting_job()
    # The nursery forks a process that calls `reckon_for_long("")`, and kills it once it has printed a line.
    with start_nursery("core.jobs.test_lease_renewal", "reckon_for_long", tmp_path) as nursery:
        printed_lines = nursery.killed_after(word="", lines=1)
        assert printed_lines == ["reckoning"]

    assert not list_claimable_jobs(timezone.now()).exists()

    register_counting_job(lambda work: count_row(0))
    finished_job = run_next_job(lambda: timezone.now() + SOON)
    assert finished_job is not None
    assert (finished_job.pk, finished_job.state) == (job.pk, State.DONE)
    assert finished_job.taken == 2  # it was claimed twice
    assert finished_job.lost == 1  # one of its workers vanished
    assert list_row_counts() == [1]


def test_no_job_type_has_a_long_lease() -> None:
    assert nightly.VERIFY in _kinds

    for name in _kinds:
        kind = find_job_type(name)
        assert kind is not None
        assert kind.lease <= SOON, name


@pytest.mark.django_db(transaction=True)
def test_a_stopping_worker_does_not_begin() -> None:
    def run(work: JobRun) -> None:
        with work.keep_lease_alive():
            count_row(0)

    register_counting_job(run)
    enqueue_counting_job()
    job = run_next_job(timezone.now, stopping=lambda: True)

    assert job is not None
    assert job.state == State.WAITING
    assert list_row_counts() == []
