"""The answer to the question about a doubted date."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpResponse, HttpResponseRedirect
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.access.pending_sign_in import clean_redirect_url
from mulin.core.refusals import require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.operations.serving.clock_jumps import record_date_confirmation
from mulin.portal.date_question import find_date_question


@declare_page_access(signed_in=True, get=False, post=True)
def confirm_date(request: Request) -> HttpResponse:
    """Let any member of staff confirm the date that she was shown, and return to her page."""
    response = HttpResponseRedirect(clean_redirect_url(request, request.POST.get("next", "")) or reverse("desk"))
    question = find_date_question()
    if question is None:  # a colleague was first, or the clock was put right
        return response
    if not request.viewer.grants:
        raise Http404

    with refusal_as_message(request):
        require(request.POST.get("shown_day") == question.day, _("系统日期已变化，请重新核对。"))
        require(not question.is_impossible, _("系统日期有误，请先校准。"))
        require(request.POST.get("year_checked") or not question.is_unlikely, _("请核对年份和月份，勾选后再确认。"))
        record_date_confirmation(request.viewer.ref, question.now)
        messages.success(request, _("日期已确认，暂停的工作将自动继续。"))
    return response
