"""The job queue: enqueueing, claiming, leases, retry delays and giving up.

The counting job adds 1 to the counter of each of its rows, by default nine, in steps of three rows. So
`list_row_counts() == [1] * 9` says that each was counted exactly once. A step's `row=` is where the next one resumes.
A job's `done` and `size` are its progress in rows, and `taken` is how often a worker has claimed it. A claim is a lease
of two minutes.
"""

from __future__ import annotations

import threading
from datetime import datetime, timedelta
from types import SimpleNamespace

import pytest
from django.db import connection, transaction
from django.http import Http404
from django.utils import timezone, translation
from django.utils.translation import gettext

from mulin.core import jobs
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.jobs import queries, queueing, work
from mulin.core.jobs.kinds import list_job_counters
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.running import claim_next_job, compute_retry_delay, run_next_job
from mulin.core.jobs.work import JobRun, LostLease
from mulin.core.refusals import Refusal
from tests.core.jobs.counting_job import KIND, count_row, enqueue_counting_job, list_row_counts, register_counting_job

pytestmark = pytest.mark.both_databases

NOW = timezone.now()


class Clock:
    """A clock that moves only when a test advances it."""

    def __init__(self) -> None:
        self.now = timezone.now() + timedelta(minutes=1)

    def __call__(self) -> datetime:
        return self.now

    def forward(self, **duration: int) -> None:
        self.now += timedelta(**duration)


def record_step_as_worker(job: Job, clock: Clock, *, done: int, size: int) -> None:
    """Record a finished step of a claimed job without counting any row, as a worker that is killed afterwards."""
    work = JobRun(job, clock=clock, lease=timedelta(minutes=2), stopping=lambda: False)
    with work.step(done=done, size=size, row=done):
        pass


@pytest.mark.django_db
def test_a_job_is_done_in_steps_and_tells_its_figures() -> None:
    register_counting_job()
    enqueued_job = enqueue_counting_job(rows=7)
    assert enqueued_job

    job = run_next_job(Clock())

    assert job is not None
    assert (job.state, job.done, job.size, job.taken) == (State.DONE, 7, 7, 1)
    assert list_job_counters(job) == [("行", 7)]
    assert list_row_counts() == [1] * 7
    assert run_next_job(Clock()) is None


@pytest.mark.django_db
def test_a_long_job_lets_others_write_between_its_steps(monkeypatch: pytest.MonkeyPatch) -> None:
    """SQLite allows one writer at a time, so there a job pauses once its steps have written for half a second."""
    pauses: list[float] = []
    moments = iter(range(100))  # every step takes a second
    monkeypatch.setattr(work, "time", SimpleNamespace(monotonic=lambda: next(moments), sleep=pauses.append))
    register_counting_job()
    enqueue_counting_job()
    run_next_job(timezone.now)

    # The job's nine rows take three steps.
    expected_pauses = 3 if connection.vendor == "sqlite" else 0
    assert len(pauses) == expected_pauses
    assert all(pause > 0.1 for pause in pauses), "a writer that waits for SQLite retries every tenth of a second"


@pytest.mark.django_db
def test_rolled_back_transaction_leaves_no_job() -> None:
    register_counting_job()

    def enqueue_and_roll_back() -> None:
        with transaction.atomic():
            enqueue_counting_job()
            raise Refusal("doch nicht")

    with pytest.raises(Refusal):
        enqueue_and_roll_back()
    assert not Job.objects.exists()


@pytest.mark.django_db
def test_the_same_key_is_the_same_job() -> None:
    register_counting_job()
    first_job = enqueue_counting_job(rows=5, key="night:2026-11-24")
    second_job = enqueue_counting_job(rows=8, key="night:2026-11-24")

    assert first_job.pk == second_job.pk
    assert second_job.asked["rows"] == 5

    job_without_key = enqueue_counting_job()
    other_job_without_key = enqueue_counting_job()
    assert job_without_key.pk != other_job_without_key.pk


@pytest.mark.django_db(transaction=True)
def test_concurrent_enqueueing_with_one_key_makes_one_job() -> None:
    register_counting_job()
    run_in_threads(8, lambda: enqueue_counting_job(key="once"))
    assert Job.objects.count() == 1


@pytest.mark.django_db(transaction=True)
def test_workers_never_run_the_same_job() -> None:
    register_counting_job()
    for _ in range(20):
        enqueue_counting_job(rows=4)

    def run_all_jobs() -> None:
        while run_next_job(timezone.now) is not None:
            pass

    run_in_threads(4, run_all_jobs)

    assert set(Job.objects.values_list("state", "taken")) == {(State.DONE, 1)}
    assert list_row_counts() == [20] * 4  # each job counts each of the four rows once


def run_in_threads(thread_count: int, function: object) -> None:
    """Call a function from several threads at once, and assert that none raised."""
    errors: list[BaseException] = []

    def call_and_close() -> None:
        try:
            function()  # type: ignore[operator]
        except BaseException as error:  # noqa: BLE001 - told below
            errors.append(error)
        finally:
            connection.close()

    threads = [threading.Thread(target=call_and_close) for _ in range(thread_count)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert not errors


@pytest.mark.django_db
def test_a_worker_that_lost_its_lease_writes_nothing_more() -> None:
    clock = Clock()
    events: list[str] = []

    def run_slowly(work: JobRun) -> None:
        with work.step(done=1, size=2, row=1):
            count_row(0)

        # The lease runs out, and another worker claims the job.
        clock.forward(minutes=5)
        claimed_job = claim_next_job(clock())

        assert claimed_job is not None
        assert claimed_job.pk == work.job.pk

        try:
            with work.step(done=2, size=2, row=2):
                events.append("in")
                count_row(1)
        except LostLease:
            events.append("lost")
            raise

    register_counting_job(run_slowly)
    enqueue_counting_job()
    job = run_next_job(clock)

    assert events == ["lost"]
    assert list_row_counts() == [1]
    assert job is not None
    assert (job.state, job.done, job.taken) == (State.RUNNING, 1, 2)


@pytest.mark.django_db(transaction=True)
def test_nobody_takes_a_job_in_the_middle_of_a_step() -> None:
    """A step's transaction locks its job, so nobody can claim the job even if the lease runs out during the step.

    Another worker either skips the locked job or waits for the step, whose end renews the lease.
    """
    clock = Clock()
    claimed_jobs: list[Job | None] = []

    def try_to_claim() -> None:
        claimed_jobs.append(claim_next_job(clock()))
        connection.close()

    def run_slowly(work: JobRun) -> None:
        with work.step(done=1, size=1):
            count_row(0)
            clock.forward(minutes=5)  # the lease has run out
            thread = threading.Thread(target=try_to_claim)
            thread.start()
        thread.join()  # only after the step, for which the thread may be waiting

    register_counting_job(run_slowly)
    enqueue_counting_job()
    job = run_next_job(clock)

    assert claimed_jobs == [None]
    assert job is not None
    assert (job.state, job.taken) == (State.DONE, 1)


@pytest.mark.django_db
def test_failed_job_is_retried_later_and_the_error_text_is_not_stored() -> None:
    clock = Clock()

    def run_and_fail(work: JobRun) -> None:
        with work.step(done=1):
            count_row(0)
            raise ValueError("王桂芳的电话")

    register_counting_job(run_and_fail, attempts=3)
    enqueue_counting_job()

    for failures in (1, 2):
        job = run_next_job(clock)
        assert job is not None
        assert (job.state, job.failures, job.failure, job.refused) == (State.WAITING, failures, "ValueError", False)
        assert run_next_job(clock) is None, "not before the pause is over"
        clock.now += compute_retry_delay(failures)

    job = run_next_job(clock)
    assert job is not None
    assert (job.state, job.failures, job.failure) == (State.FAILED, 3, "ValueError")
    assert list_row_counts() == []
    assert "王桂芳" not in str(list(Job.objects.values_list()))


@pytest.mark.django_db
def test_a_refusal_ends_a_job_at_once_with_its_sentence() -> None:
    def refuse(_work: JobRun) -> None:
        raise Refusal("名单已经不在了。")

    register_counting_job(refuse)
    enqueue_counting_job()
    job = run_next_job(Clock())

    assert job is not None
    assert (job.state, job.failure, job.refused) == (State.FAILED, "名单已经不在了。", True)


@pytest.mark.django_db
def test_a_refusal_speaks_the_language_of_the_asker() -> None:
    def refuse(_work: JobRun) -> None:
        raise Refusal(gettext("上传的名单已失效，请重新上传。"))

    register_counting_job(refuse)
    with translation.override("en"):
        enqueue_counting_job()
    with translation.override("zh-hans"):
        job = run_next_job(Clock())

    assert job is not None
    assert job.failure == "The uploaded list has expired. Upload it again."


@pytest.mark.django_db
def test_a_stopping_worker_hands_the_job_on_between_two_steps() -> None:
    register_counting_job()
    enqueue_counting_job(rows=9)
    stop_signals = iter([False, True])  # go on before the first step, stop before the second
    job = run_next_job(Clock(), stopping=lambda: next(stop_signals))

    assert job is not None
    assert (job.state, job.done, job.holder) == (State.WAITING, 3, "")

    resumed_job = run_next_job(Clock())
    assert resumed_job is not None
    assert resumed_job.state == State.DONE
    assert list_row_counts() == [1] * 9


@pytest.mark.django_db
def test_a_job_that_kills_its_worker_every_time_is_given_up() -> None:
    register_counting_job(attempts=3)
    enqueue_counting_job()
    clock = Clock()
    for _ in range(3):
        first_claim = claim_next_job(clock())
        claim_under_lease = claim_next_job(clock())
        assert first_claim is not None
        assert claim_under_lease is None
        clock.forward(minutes=3)

    fourth_claim = claim_next_job(clock())

    assert fourth_claim is None
    assert list(Job.objects.values_list("state", "failure", "taken")) == [(State.FAILED, "killed", 3)]


@pytest.mark.django_db
def test_finished_step_resets_the_count_of_killed_workers() -> None:
    register_counting_job(attempts=2)
    job = enqueue_counting_job(rows=9)
    clock = Clock()
    for rows_done in (3, 6):
        claimed_job = claim_next_job(clock())
        assert claimed_job is not None
        record_step_as_worker(claimed_job, clock, done=rows_done, size=9)
        clock.forward(minutes=3)

    finished_job = run_next_job(clock)

    assert finished_job is not None
    assert (finished_job.pk, finished_job.state) == (job.pk, State.DONE)
    assert list_row_counts() == [1] * 3  # only the last step was left


@pytest.mark.django_db
def test_job_of_an_unknown_kind_fails() -> None:
    register_counting_job()
    enqueue_counting_job()
    Job.objects.update(kind="test.gone")
    job = run_next_job(Clock())

    assert job is not None
    assert (job.state, job.failure) == (State.FAILED, "unknown kind")

    with pytest.raises(LookupError):
        jobs.enqueue_job("test.gone", by=SYSTEM, now=NOW)


@pytest.mark.django_db
def test_operator_retries_a_failed_job_from_its_last_step() -> None:
    register_counting_job(attempts=1)
    job = enqueue_counting_job(rows=6)
    clock = Clock()
    claimed_job = claim_next_job(clock())

    assert claimed_job is not None

    # Its worker is killed after the first step. A step resets the count of killed workers to 0, but this kill comes
    # after it and raises the count to 1, which uses up the job's one attempt.
    record_step_as_worker(claimed_job, clock, done=3, size=6)
    clock.forward(minutes=3)
    second_claim = claim_next_job(clock())
    assert second_claim is None

    operator = Viewer(ref="login:1", grants=(Grant("system.run"),))
    with pytest.raises(Http404):
        queueing.retry_failed_job(job, by=Viewer(ref="login:2"), now=clock())

    queueing.retry_failed_job(job, by=operator, now=clock())
    with pytest.raises(Refusal):
        queueing.retry_failed_job(job, by=operator, now=clock())

    finished_job = run_next_job(clock)
    assert finished_job is not None
    assert finished_job.state == State.DONE
    assert list_row_counts() == [1] * 3  # only the second step was left


@pytest.mark.django_db
def test_scheduled_job_waits_for_its_time() -> None:
    register_counting_job()
    clock = Clock()
    jobs.enqueue_job(KIND, by=SYSTEM, now=clock(), facts={"rows": 1}, at=clock() + timedelta(hours=1))

    assert run_next_job(clock) is None
    assert not queries.list_overdue_jobs(clock()).exists()

    clock.forward(hours=2)
    assert queries.list_overdue_jobs(clock()).count() == 1
    assert run_next_job(clock) is not None


@pytest.mark.django_db
@pytest.mark.parametrize("facts", [{"name": "王桂芳"}, {"list": [1, {"deep": "two words"}]}, {"share": 0.5}, {"王": 1}])
def test_job_facts_may_not_contain_names_or_free_text(facts: dict[str, object]) -> None:
    register_counting_job()
    with pytest.raises(ValueError, match=r"no words|canonical form"):
        jobs.enqueue_job(KIND, by=SYSTEM, now=NOW, facts=facts)


@pytest.mark.django_db
def test_jobs_that_ended_long_ago_are_forgotten() -> None:
    register_counting_job()
    clock = Clock()
    enqueue_counting_job(rows=1)
    run_next_job(clock)
    enqueue_counting_job(rows=1)

    deleted_after_89_days = queueing.delete_old_jobs(now=clock() + timedelta(days=89))
    deleted_after_91_days = queueing.delete_old_jobs(now=clock() + timedelta(days=91))

    assert deleted_after_89_days == 0
    assert deleted_after_91_days == 1
    assert [job.state for job in Job.objects.all()] == [State.WAITING]


@pytest.mark.django_db
def test_jobs_enqueued_while_the_clock_ran_ahead_are_reset() -> None:
    register_counting_job()
    clock = Clock()

    # With the clock 400 days ahead, one job is claimed by a worker that is then killed, and another waits.
    clock.forward(days=400)
    claimed_job = jobs.enqueue_job(KIND, by=SYSTEM, now=clock(), facts={"rows": 1})
    claim = claim_next_job(clock())
    assert claim is not None
    jobs.enqueue_job(KIND, by=SYSTEM, now=clock(), facts={"rows": 1})

    # Once the clock is right, neither is due until both are reset.
    clock.forward(days=-400)
    assert run_next_job(clock) is None
    reset_count = queueing.reset_far_future_jobs(now=clock())
    repeated_reset_count = queueing.reset_far_future_jobs(now=clock())
    assert reset_count == 2
    assert repeated_reset_count == 0

    # The waiting job runs at once, the claimed one only after its new lease, which a reset makes five minutes long.
    waiting_job = run_next_job(clock)
    assert waiting_job is not None
    assert run_next_job(clock) is None, "a worker that lives has time to say so"

    clock.forward(minutes=6)
    last_job = run_next_job(clock)
    assert last_job == claimed_job
    assert set(Job.objects.values_list("state", flat=True)) == {State.DONE}
