"""A job that counts: each of its rows is to be counted exactly once, whatever happens to the workers."""

from __future__ import annotations

import sys
import time
from datetime import timedelta

from django.db.models import F
from django.utils import timezone

from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.models import Job
from mulin.core.jobs.running import run_next_job
from mulin.core.jobs.work import JobRun
from mulin.core.records.models import Series

KIND = "test.count"
ROWS_PER_STEP = 3


def count_row(row: int) -> None:
    """Increment the row's counter, so that a repeated effect shows.

    The counters borrow the unrelated `Series` table, so that tests need no model of their own: `place_code` marks
    them, `year` holds the row's number and `last` the count.
    """
    Series.objects.get_or_create(place_code="COUNT", year=row)
    Series.objects.filter(place_code="COUNT", year=row).update(last=F("last") + 1)


def list_row_counts() -> list[int]:
    return list(Series.objects.filter(place_code="COUNT").order_by("year").values_list("last", flat=True))


def write_line(*words: object) -> None:
    sys.stdout.write(" ".join(map(str, words)) + "\n")
    sys.stdout.flush()


def count_in_steps(work: JobRun) -> None:
    """Count the job's rows, beginning where the last finished step ended.

    A step saves its `row=` keyword in `work.cursor`, from which the next worker resumes. With the fact "aloud", the job
    prints a line inside and after each step, and `test_killed_workers` kills the worker on reading such a line.
    """
    rows = work.facts["rows"]
    for start in range(work.cursor.get("row", 0), rows, ROWS_PER_STEP):
        end = min(start + ROWS_PER_STEP, rows)
        with work.step(done=end, size=rows, row=end):
            for row in range(start, end):
                count_row(row)
            if work.facts.get("aloud"):
                write_line("in step", start)
                time.sleep(0.01)  # gives the kill time to arrive before the step ends

        if work.facts.get("aloud"):
            write_line("after step", start)

    work.report_counters(rows=rows)


def register_counting_job(run: object = count_in_steps, **options: object) -> None:
    jobs.register(KIND, run, title="数一数", tells={"rows": "行"}, **options)


def enqueue_counting_job(rows: int = 9, **options: object) -> Job:
    return jobs.enqueue_job(KIND, by=SYSTEM, now=timezone.now(), facts={"rows": rows, "aloud": True}, **options)


def child(word: str) -> None:
    """Run the due jobs as a worker in a child process, which `test_killed_workers` starts through a nursery.

    A nursery passes one string, `word`, to the function that it calls. Here that is a number of hours by which the
    clock is set ahead, so that the lease of the worker before has expired.
    """
    register_counting_job()
    hours_ahead = int(word)
    clock_offset = timedelta(hours=hours_ahead)
    while run_next_job(lambda: timezone.now() + clock_offset):
        pass
