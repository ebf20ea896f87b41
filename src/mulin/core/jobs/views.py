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
    if result_link:
        url, _label = result_link
        if not may_open_url(url, viewer):
            result_link = None

    is_polling = request.headers.get("HX-Request") == "true"
    is_bar_only = is_polling and not job.is_over
    template = "jobs/bar.html" if is_bar_only else "jobs/progress.html"
    context = {
        "job": job,
        "title": kinds.get_job_title(job),
        "figures": kinds.list_job_counters(job),
        "onward": result_link,
    }
    response = render(request, template, context)
    if is_polling and job.is_over:
        response["HX-Refresh"] = "true"

    return response
