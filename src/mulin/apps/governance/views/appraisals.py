"""The public result of the committee's yearly appraisal."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import paper, rules
from mulin.apps.governance.desk.communities import build_governance_record_page
from mulin.apps.governance.desk.page_variants import build_public_page_link, wants_staff_page
from mulin.apps.governance.models import Review
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.web.colleague_links import build_colleague_url
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Link, serve_record


def _get_committee_appraisal_or_404(request: Request, number: str) -> Review:
    reviews = Review.objects.select_related("thread", "place", "meeting__thread")
    return gate.get_visible_or_404(reviews, request.viewer, "read", thread__number=number)


@declare_page_access(everybody=True)
def show_appraisal_result(request: Request, number: str) -> HttpResponse:
    """Show each committee member's appraisal votes and grade."""
    review = _get_committee_appraisal_or_404(request, number)
    context = {"review": review, "provisions": rules.APPRAISALS[review.place.kind]}
    if not wants_staff_page(request, review.place):
        return render(request, "governance/rating.html", context)

    print_link = Link(_("打印结果"), reverse("governance:rating_pdf", args=[number]), "printer")
    links = [build_public_page_link(request)]
    if gate.has_permission(request.viewer, "keep", review.meeting):
        meeting_number = review.meeting.thread.number
        links.append(Link(_("会议详情"), reverse("meetings:keep", args=[meeting_number]), "calendar-days"))
        links.append(Link(_("更正票数"), reverse("governance:rate", args=[meeting_number]), "pencil-line"))

    record = build_governance_record_page(request, review, _("民主评议结果"), "rating", context)
    return serve_record(request, record, next_step=print_link, links=links)


@declare_page_access(everybody=True)
def download_appraisal_result(request: Request, number: str) -> HttpResponse:
    """Return a committee appraisal's result as PDF for the notice board."""
    review = _get_committee_appraisal_or_404(request, number)
    link = build_colleague_url(request, reverse("governance:rating", args=[number]))
    result_sheet = paper.build_appraisal_result_sheet(review, to_local_date(timezone.now()), link)
    return render_pdf_response("record", result_sheet, file=number, place_path=review.place.path, discloses=NOBODY)
