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
from tests.child_processes import nursery
from tests.core.jobs.counting_job import ask, count, counted, know, say


def child(word: str) -> None:
    """Run, in its own process, a worker whose one job never ends, within a step or outside of one."""
    worker.STOP_GRACE_SECONDS = 0.2
    worker.run_minute_tick = lambda _now: None

    def for_ever(work: JobRun) -> None:
        with work.step(done=1, size=2, row=1):
            count(0)

        if word == "within":
            with work.step(done=2, size=2, row=2):
                count(1)
                say("deep in work")
                time.sleep(600)

        say("deep in work")
        time.sleep(600)

    know(for_ever)
    worker.run_worker_loop(worker.install_stop_handlers())
    say("ended")


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("where", ["within", "outside"])
def test_told_to_stop_in_the_middle_it_hands_the_job_back(tmp_path: Path, where: str) -> None:
    know()
    ask()
    output_lines: list[str] = []
    with nursery("operations.serving.test_worker", "child", tmp_path) as cradle:
        pid = 0
        for line in cradle.child(where):
            output_lines.append(line)
            if line.startswith("pid"):
                pid = int(line.split()[1])
            elif line == "deep in work":
                os.kill(pid, signal.SIGTERM)

    assert output_lines[-1] == "ended"

    job = Job.objects.get()
    assert (job.state, job.holder, job.done, job.failures) == (State.WAITING, "", 1, 0)
    assert counted() == [1], "the finished step is kept, the other left nothing"


@pytest.mark.django_db
def test_a_database_in_trouble_does_not_end_the_worker(monkeypatch: pytest.MonkeyPatch) -> None:
    stop = threading.Event()
    calls: list[str] = []

    def tick(_now: object) -> None:
        calls.append("tick")
        raise OperationalError

    def run_one(_clock: object, _stopping: object) -> None:
        calls.append("look")
        if len(calls) > 3:
            stop.set()
        raise OperationalError

    monkeypatch.setattr(worker, "run_minute_tick", tick)
    monkeypatch.setattr(worker, "run_next_job", run_one)
    monkeypatch.setattr(worker, "ERROR_BACKOFF_SECONDS", 0)
    monkeypatch.setattr(worker.connections, "close_all", lambda: None)

    worker.run_worker_loop(stop)
    assert calls == ["tick", "look", "look", "look"]
