"""The viewer as whom a background job reads."""

from __future__ import annotations

from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS, Viewer
from mulin.core.jobs.work import JobRun


def get_job_viewer(job_run: JobRun) -> Viewer:
    """Return the user who asked for a job, with her permissions of today; nobody if her login is closed."""
    login_uuids = parse_ref_uuids([job_run.job.asked_by], "login:")
    login = Login.objects.filter(uuid__in=login_uuids, is_active=True).first()
    if login is None:
        return ANONYMOUS
    return build_login_viewer(login, today=to_local_date(job_run.now()))
