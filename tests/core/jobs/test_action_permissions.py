"""Who may call each action of jobs."""

from __future__ import annotations

from mulin.apps.care.actions import whole_street
from mulin.core import jobs
from mulin.core.jobs import asking
from mulin.core.jobs.models import Job, State
from tests.actions.lines import Step
from tests.actions.scene import Scene, who_may

UNCHECKED = {
    jobs.enqueue_job: Step(whole_street.enqueue_pairing_job),
    asking.enqueue_job: Step(whole_street.enqueue_pairing_job),
}


@who_may({asking.retry_failed_job: "system.run anywhere"})
def test_trying_a_job_again(s: Scene) -> None:
    job = whole_street.enqueue_pairing_job(path=s.world.gh.path, by=s.party("asker", s.worker), now=s.now)
    Job.objects.update(state=State.FAILED)
    s.do(asking.retry_failed_job, job, by=s.steward)
