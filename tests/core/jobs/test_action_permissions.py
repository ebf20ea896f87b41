"""Who may call each action of jobs.

`who_may` gives an action its rule, here a permission that may be held at any place. `s.do(action, by=...)` is the
assertion. It first tries the call as every person added with `s.party`, and as staff who just lack the permission,
checks each outcome against the rule and rolls it back. Then it makes the call for real as `by`.
"""

from __future__ import annotations

from mulin.apps.care.actions import pairing_job
from mulin.core import jobs
from mulin.core.jobs import queueing
from mulin.core.jobs.models import Job, State
from tests.actions.permission_lines import Step
from tests.actions.scenarios import Scene, who_may

# Another test requires every action to have a rule or to be listed here. A `Step` checks no permission itself, and
# names a caller that does.
UNCHECKED = {
    jobs.enqueue_job: Step(pairing_job.enqueue_pairing_job),
    queueing.enqueue_job: Step(pairing_job.enqueue_pairing_job),
}


@who_may({queueing.retry_failed_job: "system.run anywhere"})
def test_who_may_retry_a_failed_job(s: Scene) -> None:
    # The rule does not name the asker, so having asked for a job must not be enough to retry it.
    job = pairing_job.enqueue_pairing_job(path=s.world.gh.path, by=s.party("asker", s.worker), now=s.now)
    Job.objects.update(state=State.FAILED)
    s.do(queueing.retry_failed_job, job, by=s.steward)
