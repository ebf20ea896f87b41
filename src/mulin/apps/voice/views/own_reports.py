"""我反映的事: the reports of this phone, card or link."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.translation import gettext as _

from mulin.apps.voice.forms import ReceiptForm, prefix_form_ids
from mulin.apps.voice.forms.evaluations import AfterEvaluationForm
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries import own_reports
from mulin.apps.voice.queries.own_reports import FreshEvaluation, OwnReport
from mulin.apps.voice.queries.receipt_tags import is_link_tag_valid
from mulin.apps.voice.views import receipt_session
from mulin.core.access.phone_memory import is_signed_in_for_work
from mulin.core.forms.fields import TokenForm
from mulin.core.web.pages import Request, declare_page_access


@dataclass(frozen=True)
class VerdictForms:
    """The forms under a report: the token of its two rating buttons and, just after rating, the form for additions."""

    token_form: TokenForm
    recent_evaluation: FreshEvaluation | None
    addition_form: AfterEvaluationForm | None


def build_verdict_forms(
    number: str, recent_evaluation: FreshEvaluation | None, submitted: AfterEvaluationForm | None = None
) -> VerdictForms:
    """Build a report's verdict forms with ids of their own, as a list shows several."""
    press = prefix_form_ids(TokenForm(), f"press_{number}")
    if recent_evaluation is None:
        return VerdictForms(press, recent_evaluation=None, addition_form=None)
    after = prefix_form_ids(submitted or AfterEvaluationForm(), f"after_{number}")
    after.fit_to_evaluation(recent_evaluation.evaluation)
    return VerdictForms(press, recent_evaluation, after)


def _build_card(report: OwnReport, submitted: AfterEvaluationForm | None = None) -> dict[str, object]:
    return {"report": report, "verdict": build_verdict_forms(report.number, report.recent_evaluation, submitted)}


def _render_uncached(request: Request, template: str, context: dict[str, Any], status: int) -> HttpResponse:
    response = render(request, template, context, status=status)
    # The Back button must not restore a cleared list or a form token that is used up.
    response.headers["Cache-Control"] = "private, no-store"
    return response


def render_own_report_list(request: Request, form: ReceiptForm, *, status: int = 200) -> HttpResponse:
    """Render the list of the resident's reports, with the form that adds one from a paper receipt."""
    viewer = receipt_session.build_phone_viewer(request)
    # A viewer's `slips` are the numbers of the reports whose receipts this browser holds. In a worker's browser those
    # are the receipts of residents who came to the counter, and must not be listed as the worker's own reports.
    if is_signed_in_for_work(request):
        viewer = viewer.with_slips(frozenset())
    reports = own_reports.build_own_reports(own_reports.list_own_voices(viewer), now=timezone.now())
    context = {"cards": [_build_card(report) for report in reports], "form": form, "may_clear": bool(viewer.slips)}
    return _render_uncached(request, "voice/slip_door.html", context, status)


@declare_page_access(everybody=True)
def open_report_link(request: Request, number: str) -> HttpResponse:
    """Put a report on this phone's list from the link in a message; an outdated link shows its public progress."""
    tag = request.GET.get("t", "")
    voice = Voice.objects.select_related("thread").filter(thread__number=number).first()
    if voice is not None and is_link_tag_valid(voice, tag):
        receipt_session.remember_report_on_phone(request, number, tag)
        if voice in receipt_session.list_remembered_voices(request):
            return redirect(reverse("voice:slip_door") + f"#report-{number}")
    return redirect(reverse("voice:slip_door") + "?" + urlencode({"number": number}))


@declare_page_access(everybody=True, get=False, post=True)
def clear_own_report_list(request: Request) -> HttpResponse:
    """Make this phone forget its reports."""
    receipt_session.forget_reports_on_phone(request)
    messages.success(request, _("已清除本机记录。事情照常办理，您仍可凭回执查询。"))
    return redirect("voice:slip_door")
