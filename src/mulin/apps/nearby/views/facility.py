"""The public page of a facility: hours, errands, papers to bring, and a form to report errors."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import error_reports
from mulin.apps.nearby.forms.residents import ReportForm
from mulin.apps.nearby.models import Report
from mulin.apps.nearby.queries.walking_times import is_facility_open, is_public_holiday
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.places.models import Facility, Need
from mulin.core.places.open_days import describe_closure
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_title
from mulin.core.places.walking_network import build_in_force_filter
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error


@declare_page_access(everybody=True, post=True)
def show_public_facility(request: Request, uuid: UUID) -> HttpResponse:
    """Show a facility's public details, and accept a report that they are wrong."""
    viewer = request.viewer
    now = timezone.now()
    facility = gate.get_visible_or_404(Facility.objects.all(), viewer, "read", uuid=uuid)
    form = ReportForm(request.POST or None)
    if form.is_valid():
        with refusal_as_form_error(form):
            error_reports.report_facility_error(facility=facility, by=viewer, now=now, **form.cleaned_data)
            messages.success(request, _("已收到，谢谢您。社区核实后会更正信息。"))
            return redirect("nearby:facility", uuid)

    local_now = timezone.localtime(now)
    unchecked_report = Report.objects.filter(facility=facility, looked_at=None).order_by("at").first()
    context = {
        "facility": facility,
        "need": Need.objects.filter(build_in_force_filter(to_local_date(now)), code=facility.need).first(),
        "where": get_community_title(facility.place_path),
        "closure": describe_closure(facility, timezone.localdate()),
        "hours": describe_opening_hours(parse_opening_hours(facility.hours)),
        "open": is_facility_open(facility, local_now, holiday=is_public_holiday(local_now)),
        "errands": facility.errands.all(),
        "pictures": facility.pictures.select_related("file"),
        "waiting": unchecked_report,
        "form": form,
    }
    return render(request, "nearby/facility.html", context, status=get_form_status_code(request))
