"""The worker stops on a signal wherever it is, and keeps running after errors."""

from __future__ import annotations

import os
import signal
import threading
import time
from pathlib import Path

import pytest
from django.db import OperationalError

from mulin.core.jobs.models import Job, State
from mulin.core.jobs.work import JobRun
from mulin.operations.serving import worker
from tests.child_processes import start_nursery
from tests.core.jobs.counting_job import (
    count_row,
    enqueue_counting_job,
    list_row_counts,
    register_counting_job,
    write_line,
)


def child(word: str) -> None:
    """Run, in its own process, a worker whose one job never ends, within a step or outside of one."""
    worker.STOP_GRACE_SECONDS = 0.2
    worker.run_minute_tick = lambda _now: None

    def run_endless_job(work: JobRun) -> None:
        with work.step(done=1, size=2, row=1):
            count_row(0)

        if word == "within":
            with work.step(done=2, size=2, row=2):
                count_row(1)
                write_line("deep in work")
                time.sleep(600)

        write_line("deep in work")
        time.sleep(600)

    register_counting_job(run_endless_job)
    worker.run_worker_loop(worker.install_stop_handlers())
    write_line("ended")


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("where", ["within", "outside"])
def test_worker_stopped_mid_job_hands_the_job_back(tmp_path: Path, where: str) -> None:
    register_counting_job()
    enqueue_counting_job()
    output_lines: list[str] = []
    # The nursery is a process that forks a child, which runs `child(where)` of this module. `nursery.child` yields the
    # lines that the child prints, and a line "pid 123" from the nursery itself.
    with start_nursery("operations.serving.test_worker", "child", tmp_path) as nursery:
        pid = 0
        for line in nursery.child(where):
            output_lines.append(line)
            if line.startswith("pid"):
                pid = int(line.split()[1])
            elif line == "deep in work":
                os.kill(pid, signal.SIGTERM)

    assert output_lines[-1] == "ended"

    job = Job.objects.get()
    assert (job.state, job.holder, job.done, job.failures) == (State.WAITING, "", 1, 0)
    assert list_row_counts() == [1], "the finished step is kept, the other left nothing"


@pytest.mark.django_db
def test_a_database_in_trouble_does_not_end_the_worker(monkeypatch: pytest.MonkeyPatch) -> None:
    """The worker ticks at once and then once a minute, and looks for a job again and again. Here both always fail."""
    stop = threading.Event()
    calls: list[str] = []

    def tick(_now: object) -> None:
        calls.append("tick")
        raise OperationalError

    def look_for_job(_clock: object, _stopping: object) -> None:
        calls.append("look")
        if calls.count("look") >= 3:
            stop.set()
        raise OperationalError

    monkeypatch.setattr(worker, "run_minute_tick", tick)
    monkeypatch.setattr(worker, "run_next_job", look_for_job)
    monkeypatch.setattr(worker, "ERROR_BACKOFF_SECONDS", 0)
    monkeypatch.setattr(worker.connections, "close_all", lambda: None)

    worker.run_worker_loop(stop)
    assert calls == ["tick", "look", "look", "look"]
