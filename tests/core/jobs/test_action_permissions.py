"""Who may call each action of jobs."""

from __future__ import annotations

from mulin.apps.care.actions import pairing_job
from mulin.core import jobs
from mulin.core.jobs import queueing
from mulin.core.jobs.models import Job, State
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may

UNCHECKED = {
    jobs.enqueue_job: Step(pairing_job.enqueue_pairing_job),
    queueing.enqueue_job: Step(pairing_job.enqueue_pairing_job),
}


@who_may({queueing.retry_failed_job: "system.run anywhere"})
def test_who_may_retry_a_failed_job(s: Scene) -> None:
    job = pairing_job.enqueue_pairing_job(path=s.world.gh.path, by=s.party("asker", s.worker), now=s.now)
    Job.objects.update(state=State.FAILED)
    s.do(queueing.retry_failed_job, job, by=s.steward)
