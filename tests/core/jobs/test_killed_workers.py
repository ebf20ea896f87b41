"""Workers killed with -9 in mid-step: every effect exactly once."""

from __future__ import annotations

from pathlib import Path

import pytest

from mulin.core.jobs.models import Job, State
from tests.child_processes import start_nursery
from tests.core.jobs.counting_job import enqueue_counting_job, list_row_counts, register_counting_job

pytestmark = pytest.mark.both_databases


def kill_workers_and_check(times: int, home: Path) -> None:
    """Kill `times` workers one after another, then let a last one finish the job.

    A worker prints one line within each step of three rows, and one after it. It is killed once it has printed one to
    four lines: within a step after an odd number, and just after a step after an even one.
    """
    register_counting_job()
    rows = 6 * times  # a worker is killed by the end of its second step, so rows are left for each
    job = enqueue_counting_job(rows)
    kill_count = 0
    # The nursery is a process that forks a worker on request, which calls `counting_job.child` with the given text.
    with start_nursery("core.jobs.counting_job", "child", home) as nursery:
        for index in range(times):
            hours_ahead = str(index + 1)  # so that the lease of the worker before has expired
            output_lines = nursery.killed_after(hours_ahead, lines=1 + index % 4)
            if output_lines:
                kill_count += 1
            job.refresh_from_db()
            assert job.state == State.RUNNING, "the killed worker's job is still under its lease"

        # The last worker is left to finish.
        list(nursery.child(str(times + 1)))

    job.refresh_from_db()

    assert kill_count == times
    assert job.state == State.DONE
    assert job.taken == times + 1
    assert list_row_counts() == [1] * rows
    assert Job.objects.exclude(state=State.DONE).count() == 0


@pytest.mark.django_db(transaction=True)
@pytest.mark.full
def test_twelve_killed_workers_count_every_row_once(tmp_path: Path) -> None:
    kill_workers_and_check(12, tmp_path)


@pytest.mark.soak
@pytest.mark.django_db(transaction=True)
def test_five_hundred_killed_workers_count_every_row_once(tmp_path: Path) -> None:
    kill_workers_and_check(500, tmp_path)
