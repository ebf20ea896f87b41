"""The public privacy notice, as a page and as a PDF."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.privacy import paper, queries, rules
from mulin.core.web.pages import Request, declare_page_access


@declare_page_access(everybody=True)
def show_privacy_notice(request: Request) -> HttpResponse:
    """Show the whole privacy notice on one page."""
    return render(
        request,
        "privacy/notice.html",
        {"sections": queries.build_privacy_notice(timezone.localdate()), "provisions": rules.NOTICE_PROVISIONS},
    )


@declare_page_access(everybody=True)
def download_privacy_notice(_request: Request) -> HttpResponse:
    """Download the privacy notice as a PDF for the counter and the notice board."""
    today = timezone.localdate()
    return paper.render_sections_pdf(_("隐私说明"), queries.build_privacy_notice(today), today=today)
