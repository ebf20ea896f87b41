"""The hours that still have to be entered in the national volunteer system."""

from __future__ import annotations

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.timebank.actions.accounts import VERB
from mulin.apps.timebank.actions.reporting import mark_reported
from mulin.apps.timebank.forms.proofs import ReportedForm
from mulin.apps.timebank.queries.helps import unreported
from mulin.apps.timebank.table import report_table
from mulin.core.exports import Disclosure, uuids_in
from mulin.core.pages import Request, page
from mulin.core.records.days import local_day, midnight
from mulin.core.saving import saved
from mulin.core.submit import status


@page(verb=VERB, post=True)
def report(request: Request) -> HttpResponse:
    """Save them as a table, and say when they have been entered."""
    now = timezone.now()
    rows = unreported(request.viewer, midnight(local_day(now)))
    discloses = Disclosure(uuids_in(rows, "helper__uuid"), "hours", gettext_noop("上报志愿服务时间"))
    if file := saved(request, "志愿服务时间", lambda: report_table(rows), discloses=discloses):
        return file
    form = ReportedForm(request.POST or None, initial={"before": local_day(now)})
    if form.is_valid():
        mark_reported(before=form.cleaned_data["before"], by=request.viewer, now=now)
        messages.success(request, _("记下了。"))
        return redirect("timebank:report")
    context = {"form": form, "n": rows.count()}
    return render(request, "timebank/report.html", context, status=status(request))
