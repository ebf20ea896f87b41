"""PDF downloads of an activity's public posters."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone

from mulin.apps.culture.models import Activity
from mulin.apps.culture.paper import posters
from mulin.apps.culture.paper.page_layout import ActivityPrintContext
from mulin.apps.culture.queries import activities
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access


def build_print_context(request: Request, number: str) -> ActivityPrintContext:
    details = activities.get_activity_or_404(number, request.viewer, timezone.now())
    return ActivityPrintContext(details, build_colleague_url(request, reverse("culture:activity", args=[number])))


@declare_page_access(everybody=True)
def download_activity_poster(request: Request, number: str, name: str) -> HttpResponse:
    """Download an activity's public poster: the notice, the sign-up list with its lottery, or the final report."""
    print_context = build_print_context(request, number)
    activity = print_context.file.row

    builders = {"notice": posters.build_activity_notice_posters, "account": posters.build_activity_report_posters}
    if activity.stage in (Activity.Stage.CLOSED, Activity.Stage.DRAWN):
        builders["list"] = posters.build_lottery_result_posters
    if name not in builders:
        raise Http404

    sheets = builders[name](print_context)
    return render_pdf_response(
        "poster", sheets, file=f"{name}-{number}", place_path=activity.place_path, discloses=NOBODY
    )
