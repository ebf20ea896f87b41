"""The job queue: enqueueing, claiming, leases, retry delays and giving up."""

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
from tests.core.jobs.counting_job import KIND, ask, count, counted, know

NOW = timezone.now()


class Clock:
    """A clock that moves only when a test advances it."""

    def __init__(self) -> None:
        self.now = timezone.now() + timedelta(minutes=1)

    def __call__(self) -> datetime:
        return self.now

    def forward(self, **duration: int) -> None:
        self.now += timedelta(**duration)


@pytest.mark.django_db
def test_a_job_is_done_in_steps_and_tells_its_figures() -> None:
    know()
    job = run_next_job(Clock()) if ask(7) else None

    assert job is not None
    assert (job.state, job.done, job.size, job.taken) == (State.DONE, 7, 7, 1)
    assert list_job_counters(job) == [("行", 7)]
    assert counted() == [1] * 7
    assert run_next_job(Clock()) is None


@pytest.mark.django_db
def test_a_long_job_lets_others_write_between_its_steps(monkeypatch: pytest.MonkeyPatch) -> None:
    pauses: list[float] = []
    moments = iter(range(100))  # every step takes a second
    monkeypatch.setattr(work, "time", SimpleNamespace(monotonic=lambda: next(moments), sleep=pauses.append))
    know()
    ask()
    run_next_job(timezone.now)

    assert len(pauses) == (3 if connection.vendor == "sqlite" else 0)
    assert all(pause > 0.1 for pause in pauses), "whoever waits looks every tenth of a second"


@pytest.mark.django_db
def test_the_askers_rollback_leaves_no_job() -> None:
    know()

    def undone() -> None:
        with transaction.atomic():
            ask()
            raise Refusal("doch nicht")

    with pytest.raises(Refusal):
        undone()
    assert not Job.objects.exists()


@pytest.mark.django_db
def test_the_same_key_is_the_same_job() -> None:
    know()
    first_job = ask(5, key="night:2026-11-24")
    second_job = ask(8, key="night:2026-11-24")

    assert first_job.pk == second_job.pk
    assert second_job.asked["rows"] == 5
    assert ask().pk != ask().pk


@pytest.mark.django_db(transaction=True)
def test_eight_askers_with_one_key_get_one_job() -> None:
    know()
    together(8, lambda: ask(key="once"))
    assert Job.objects.count() == 1


@pytest.mark.django_db(transaction=True)
def test_workers_never_run_the_same_job() -> None:
    know()
    for _ in range(20):
        ask(4)
    together(4, lambda: [None for _ in iter(lambda: run_next_job(timezone.now), None)])

    assert set(Job.objects.values_list("state", "taken")) == {(State.DONE, 1)}
    assert counted() == [20] * 4


def together(many: int, do: object) -> None:
    """Call a function from several threads at once, and assert that none raised."""
    errors: list[BaseException] = []

    def one() -> None:
        try:
            do()  # type: ignore[operator]
        except BaseException as error:  # noqa: BLE001 - told below
            errors.append(error)
        finally:
            connection.close()

    threads = [threading.Thread(target=one) for _ in range(many)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert not errors


@pytest.mark.django_db
def test_a_worker_that_lost_its_lease_writes_nothing_more() -> None:
    clock = Clock()
    events: list[str] = []

    def slow(work: JobRun) -> None:
        with work.step(done=1, size=2, row=1):
            count(0)

        clock.forward(minutes=5)
        claimed_job = claim_next_job(clock())

        assert claimed_job is not None
        assert claimed_job.pk == work.job.pk

        try:
            with work.step(done=2, size=2, row=2):
                events.append("in")
                count(1)
        except LostLease:
            events.append("lost")
            raise

    know(slow)
    ask()
    job = run_next_job(clock)

    assert events == ["lost"]
    assert counted() == [1]
    assert job is not None
    assert (job.state, job.done, job.taken) == (State.RUNNING, 1, 2)


@pytest.mark.django_db(transaction=True)
def test_nobody_takes_a_job_in_the_middle_of_a_step() -> None:
    clock = Clock()
    claimed_jobs: list[Job | None] = []

    def slow(work: JobRun) -> None:
        with work.step(done=1, size=1):
            count(0)
            clock.forward(minutes=5)
            thread = threading.Thread(target=lambda: (claimed_jobs.append(claim_next_job(clock())), connection.close()))
            thread.start()
        thread.join()

    know(slow)
    ask()
    job = run_next_job(clock)

    assert claimed_jobs == [None]
    assert job is not None
    assert (job.state, job.taken) == (State.DONE, 1)


@pytest.mark.django_db
def test_what_is_raised_is_tried_again_later_and_its_text_is_kept_nowhere() -> None:
    clock = Clock()

    def broken(work: JobRun) -> None:
        with work.step(done=1):
            count(0)
            raise ValueError("王桂芳的电话")

    know(broken, attempts=3)
    ask()

    for failures in (1, 2):
        job = run_next_job(clock)
        assert job is not None
        assert (job.state, job.failures, job.failure, job.refused) == (State.WAITING, failures, "ValueError", False)
        assert run_next_job(clock) is None, "not before the pause is over"
        clock.now += compute_retry_delay(failures)

    job = run_next_job(clock)
    assert job is not None
    assert (job.state, job.failures, job.failure) == (State.FAILED, 3, "ValueError")
    assert counted() == []
    assert "王桂芳" not in str(list(Job.objects.values_list()))


@pytest.mark.django_db
def test_a_refusal_ends_a_job_at_once_with_its_sentence() -> None:
    def refuse(_work: JobRun) -> None:
        raise Refusal("名单已经不在了。")

    know(refuse)
    ask()
    job = run_next_job(Clock())

    assert job is not None
    assert (job.state, job.failure, job.refused) == (State.FAILED, "名单已经不在了。", True)


@pytest.mark.django_db
def test_a_refusal_speaks_the_language_of_the_asker() -> None:
    def refuse(_work: JobRun) -> None:
        raise Refusal(gettext("上传的名单已失效，请重新上传。"))

    know(refuse)
    with translation.override("en"):
        ask()
    with translation.override("zh-hans"):
        job = run_next_job(Clock())

    assert job is not None
    assert job.failure == "The uploaded list has expired. Upload it again."


@pytest.mark.django_db
def test_a_stopping_worker_hands_the_job_on_between_two_steps() -> None:
    know()
    ask(9)
    stop_signals = iter([False, True])
    job = run_next_job(Clock(), lambda: next(stop_signals))

    assert job is not None
    assert (job.state, job.done, job.holder) == (State.WAITING, 3, "")

    resumed_job = run_next_job(Clock())
    assert resumed_job is not None
    assert resumed_job.state == State.DONE
    assert counted() == [1] * 9


@pytest.mark.django_db
def test_a_job_that_kills_its_worker_every_time_is_given_up() -> None:
    know(attempts=3)
    ask()
    clock = Clock()
    for _ in range(3):
        assert claim_next_job(clock()) is not None
        assert claim_next_job(clock()) is None
        clock.forward(minutes=3)

    assert claim_next_job(clock()) is None
    assert list(Job.objects.values_list("state", "failure", "taken")) == [(State.FAILED, "killed", 3)]


@pytest.mark.django_db
def test_killed_workers_are_forgiven_when_a_step_was_finished() -> None:
    know(attempts=2)
    job = ask(9)
    clock = Clock()
    for step in (3, 6):
        claimed_job = claim_next_job(clock())
        assert claimed_job is not None
        work = JobRun(claimed_job, clock=clock, lease=timedelta(minutes=2), stopping=lambda: False)
        with work.step(done=step, size=9, row=step):
            pass
        clock.forward(minutes=3)

    finished_job = run_next_job(clock)

    assert finished_job is not None
    assert (finished_job.pk, finished_job.state, counted()) == (job.pk, State.DONE, [1] * 3)


@pytest.mark.django_db
def test_a_job_nobody_knows_any_more_is_given_up() -> None:
    know()
    ask()
    Job.objects.update(kind="test.gone")
    job = run_next_job(Clock())

    assert job is not None
    assert (job.state, job.failure) == (State.FAILED, "unknown kind")

    with pytest.raises(LookupError):
        jobs.enqueue_job("test.gone", by=SYSTEM, now=NOW)


@pytest.mark.django_db
def test_the_operator_lets_a_job_that_was_given_up_go_on() -> None:
    know(attempts=1)
    job = ask(6)
    clock = Clock()
    claimed_job = claim_next_job(clock())

    assert claimed_job is not None

    with JobRun(claimed_job, clock=clock, lease=timedelta(minutes=2), stopping=lambda: False).step(
        done=3, size=6, row=3
    ):
        pass

    clock.forward(minutes=3)
    assert claim_next_job(clock()) is None

    operator = Viewer(ref="login:1", grants=(Grant("system.run"),))
    with pytest.raises(Http404):
        queueing.retry_failed_job(job, by=Viewer(ref="login:2"), now=clock())

    queueing.retry_failed_job(job, by=operator, now=clock())
    with pytest.raises(Refusal):
        queueing.retry_failed_job(job, by=operator, now=clock())

    finished_job = run_next_job(clock)
    assert finished_job is not None
    assert (finished_job.state, counted()) == (State.DONE, [1] * 3)


@pytest.mark.django_db
def test_a_later_moment_is_waited_for() -> None:
    know()
    clock = Clock()
    jobs.enqueue_job(KIND, by=SYSTEM, now=clock(), facts={"rows": 1}, at=clock() + timedelta(hours=1))

    assert run_next_job(clock) is None
    assert not queries.list_overdue_jobs(clock()).exists()

    clock.forward(hours=2)
    assert queries.list_overdue_jobs(clock()).count() == 1
    assert run_next_job(clock) is not None


@pytest.mark.django_db
@pytest.mark.parametrize("facts", [{"name": "王桂芳"}, {"list": [1, {"deep": "two words"}]}, {"share": 0.5}, {"王": 1}])
def test_no_names_and_no_words_in_a_job(facts: dict[str, object]) -> None:
    know()
    with pytest.raises(ValueError, match=r"no words|canonical form"):
        jobs.enqueue_job(KIND, by=SYSTEM, now=NOW, facts=facts)


@pytest.mark.django_db
def test_jobs_that_ended_long_ago_are_forgotten() -> None:
    know()
    clock = Clock()
    ask(1)
    run_next_job(clock)
    ask(1)

    assert queueing.delete_old_jobs(now=clock() + timedelta(days=89)) == 0
    assert queueing.delete_old_jobs(now=clock() + timedelta(days=91)) == 1
    assert [job.state for job in Job.objects.all()] == [State.WAITING]


@pytest.mark.django_db
def test_jobs_of_a_clock_that_ran_ahead_do_not_wait_for_the_day_it_showed() -> None:
    know()
    clock = Clock()
    clock.forward(days=400)
    claimed_job = jobs.enqueue_job(KIND, by=SYSTEM, now=clock(), facts={"rows": 1})

    assert claim_next_job(clock()) is not None, "and its worker is killed"

    jobs.enqueue_job(KIND, by=SYSTEM, now=clock(), facts={"rows": 1})
    clock.forward(days=-400)
    assert run_next_job(clock) is None
    assert queueing.reset_far_future_jobs(now=clock()) == 2
    assert queueing.reset_far_future_jobs(now=clock()) == 0
    assert run_next_job(clock) is not None
    assert run_next_job(clock) is None, "a worker that lives has time to say so"

    clock.forward(minutes=6)
    assert run_next_job(clock) == claimed_job
    assert set(Job.objects.values_list("state", flat=True)) == {State.DONE}
