"""Pages of mandatory reports: whom to ring, recording an incident, and recording that it was reported."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.reporting import actions
from mulin.apps.reporting.desk.listing import TITLE, list_visible_reports
from mulin.apps.reporting.desk.record import serve_staff_mandatory_report_page
from mulin.apps.reporting.forms import MandatoryReportForm, ReportMadeForm
from mulin.apps.reporting.models import Report
from mulin.apps.reporting.policies import CARE_WORK_PERMISSION
from mulin.apps.reporting.rules import PROVISIONS
from mulin.core import gate
from mulin.core.access.actions import log_access
from mulin.core.access.actor_names import get_actor_names_with_residents
from mulin.core.places.queries import get_current_community_path
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error
from mulin.core.workbench import Action, ActionSubject, serve_action

ROWS = 25


@declare_page_access(signed_in=True, post=True)
def submit_mandatory_report(request: Request) -> HttpResponse:
    """Show the form for recording an incident to report, for workers and for helpers who sign in with a card."""
    viewer = request.viewer
    own_place_path = next((grant.path for grant in viewer.grants), "")
    build_form = partial(MandatoryReportForm, initial={"place": get_current_community_path(own_place_path)})
    context = {"provisions": PROVISIONS, "rows": list_visible_reports(viewer).filter(noted_by=viewer.ref)[:ROWS]}

    def save_report(form: MandatoryReportForm) -> str:
        report = actions.create_mandatory_report(by=viewer, now=timezone.now(), **form.cleaned_data)
        return reverse("reporting:report", args=[report.uuid])

    if viewer.grants:  # staff get the form in a staff page; a helper gets the plain page below
        back_page = "reporting:desk" if viewer.can_somewhere(CARE_WORK_PERMISSION) else "desk"
        back_url = reverse(back_page)
        action = Action(
            _("登记强制报告"),
            save_report,
            build_form,
            note=_("记录不公开，仅您和社区、街道的工作人员可见。登记不等于报告，请先打电话。"),
            button=_("保存"),
            intro="reporting/calls.html",
        )
        subject = ActionSubject(title=TITLE, url=back_url, facts="reporting/new_facts.html", context=lambda: context)
        return serve_action(request, subject, action)

    form = build_form(request.POST if request.method == "POST" else None)
    if form.is_valid():
        return redirect(save_report(form))
    return render(request, "reporting/new.html", {**context, "form": form}, status=get_form_status_code(request))


def _serve_non_staff_author_page(request: Request, report: Report) -> HttpResponse:
    """Serve the page on which an author without a staff role reads a report and records who was told."""
    form = ReportMadeForm(request.POST if request.method == "POST" else None, kind=report.kind)
    if form.is_valid():
        with refusal_as_form_error(form):
            actions.record_report_to_authority(
                uuid=report.uuid, by=request.viewer, now=timezone.now(), **form.cleaned_data
            )
            return redirect("reporting:report", report.uuid)

    names = get_actor_names_with_residents([report.noted_by, report.closed_by])
    context = {
        "row": report,
        "form": form,
        "noted_by": names.get(report.noted_by, ""),
        "closed_by": names.get(report.closed_by, ""),
    }
    return render(request, "reporting/report.html", context, status=get_form_status_code(request))


@declare_page_access(signed_in=True, post=True)
def show_mandatory_report(request: Request, uuid: UUID) -> HttpResponse:
    """Show one mandatory report and log the access.

    The access is logged under the report, because the person's own log would reveal the reporter.
    """
    viewer = request.viewer
    report = gate.get_visible_or_404(
        Report.objects.select_related("place", "words", "outcome"), viewer, "read", uuid=uuid
    )
    with log_access(subjects=[report.uuid], field="care", purpose="强制报告", by=viewer, now=timezone.now()):
        if viewer.grants:
            return serve_staff_mandatory_report_page(request, report)
        return _serve_non_staff_author_page(request, report)
