"""The progress page of a job."""

from __future__ import annotations

from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import render
from django.views.decorators.cache import never_cache

from mulin.core.jobs import kinds, queries
from mulin.core.web.pages import Request, declare_page_access, may_open_url


@declare_page_access(signed_in=True)
@never_cache
def show_job_progress(request: Request, uuid: UUID) -> HttpResponse:
    """Show a job's progress on a page that polls until the job ends."""
    viewer = request.viewer
    job = queries.get_job_or_404(uuid, viewer=viewer)
    result_link = kinds.find_job_result_link(job) if job.is_over else None
    is_bar_only = request.headers.get("HX-Request") == "true" and not job.is_over

    context = {
        "job": job,
        "title": kinds.get_job_title(job),
        "figures": kinds.list_job_counters(job),
        "onward": result_link if result_link and may_open_url(result_link[0], viewer) else None,
    }
    response = render(request, "jobs/bar.html" if is_bar_only else "jobs/progress.html", context)
    if request.headers.get("HX-Request") == "true" and job.is_over:
        response["HX-Refresh"] = "true"

    return response
