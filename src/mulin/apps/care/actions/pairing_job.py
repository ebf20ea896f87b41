"""The background job that computes pairs for the whole sub-district."""

from __future__ import annotations

from datetime import datetime
from uuid import uuid4

from django.db import transaction
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.actions.pairing import store_pairing_run
from mulin.apps.care.models import Assessment, Run
from mulin.apps.care.queries.matching import compute_pairing_proposal
from mulin.core import jobs
from mulin.core.access.viewers import get_viewer_by_ref
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.jobs.kinds import Text
from mulin.core.jobs.models import Job, State
from mulin.core.jobs.work import JobRun
from mulin.core.places.permission import require_permission_at

KIND = "care.pair"
MAX_INLINE_HOUSEHOLDS = 200  # more are paired in the background
HEARTBEAT_INTERVAL = 100  # households between two progress reports


def needs_background_pairing(path: str) -> bool:
    """Return whether a place has too many households to compute their pairs within a request."""
    return Assessment.objects.filter(ended_at=None, person__place_path__startswith=path).count() > MAX_INLINE_HOUSEHOLDS


def enqueue_pairing_job(*, path: str, by: Viewer, now: datetime) -> Job:
    """Queue a background job that computes the pairs of a place."""
    require_permission_at(by, CARE_PERMISSION, path)
    with transaction.atomic():
        return jobs.enqueue_job(KIND, by=by, now=now, facts={"path": path, "run": str(uuid4())})


def run_pairing_job(work: JobRun) -> None:
    """Compute a place's pairs and store the proposal, unless this job has stored it already."""
    path = work.facts["path"]
    run_uuid = work.facts["run"]
    by = get_viewer_by_ref(work.job.asked_by, today=to_local_date(work.now()))
    require_permission_at(by, CARE_PERMISSION, path)
    if Run.objects.filter(uuid=run_uuid).exists():  # the worker was killed after its last step
        return

    def report_progress(done: int, size: int) -> None:
        if done % HEARTBEAT_INTERVAL == 0:
            with work.step(done=done, size=size):  # an empty step saves the progress and renews the lease
                pass

    with work.step(size=0):  # renews the lease before the long computation
        pass

    proposal = compute_pairing_proposal(path, work.now(), alive=report_progress)
    with work.step(done=work.job.size):
        store_pairing_run(path=path, found=proposal, by=by, now=work.now(), name=run_uuid)


def _build_job_result_link(job: Job) -> tuple[str, Text] | None:
    if job.state == State.FAILED:
        return reverse("care:runs"), _("结对方案")
    return reverse("care:run", args=[job.asked["run"]]), _("查看方案")


def register_pairing_job() -> None:
    jobs.register(KIND, run_pairing_job, title=gettext_lazy("生成结对方案"), leads_to=_build_job_result_link)
