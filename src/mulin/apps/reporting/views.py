"""Pages of mandatory reports: whom to ring, noting it, and recording that it was reported."""

from __future__ import annotations

from collections.abc import Callable
from uuid import UUID

from django.core.paginator import Paginator
from django.db.models import F, QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone

from mulin.apps.reporting import actions
from mulin.apps.reporting.forms import DismissForm, NoteForm, ReportedForm
from mulin.apps.reporting.models import Report
from mulin.apps.reporting.policies import WORK
from mulin.apps.reporting.rules import PROVISIONS
from mulin.core import gate
from mulin.core.access.actions import look
from mulin.core.access.naming import names_for_her
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.submit import status, submit

ROWS = 25


def _rows(viewer: Viewer) -> QuerySet[Report]:
    rows = gate.visible(Report.objects.select_related("place"), viewer, "list")
    return rows.order_by(F("closed_at").desc(nulls_first=True), "pk")


@page(signed_in=True, post=True)
def new(request: Request) -> HttpResponse:
    """For workers, and for helpers who sign in with their card."""
    viewer = request.viewer
    home = next((grant.path for grant in viewer.grants), "")
    form = NoteForm(request.POST if request.method == "POST" else None, initial={"place": home})
    if form.is_valid():
        row = actions.note(by=viewer, now=timezone.now(), **form.cleaned_data)
        return redirect("reporting:report", row.uuid)
    context = {"form": form, "provisions": PROVISIONS, "rows": _rows(viewer).filter(noted_by=viewer.ref)[:ROWS]}
    return render(request, "reporting/new.html", context, status=status(request))


@page(verb=WORK)
def desk(request: Request) -> HttpResponse:
    """Open ones first; the list names nobody."""
    shown = Paginator(_rows(request.viewer), ROWS).get_page(request.GET.get("page"))
    return render(request, "reporting/desk.html", {"page": shown, "provisions": PROVISIONS})


@page(signed_in=True, post=True)
def report(request: Request, uuid: UUID) -> HttpResponse:
    """One record. Looks are logged under the record, because the person's own log would give the reporter away."""
    viewer, now = request.viewer, timezone.now()
    row = gate.get(Report.objects.select_related("place", "words", "outcome"), viewer, "read", uuid=uuid)
    dismissing = "dismiss" in request.POST
    told = ReportedForm(request.POST if request.method == "POST" and not dismissing else None, kind=row.kind)
    dismissal = DismissForm(request.POST if dismissing else None, auto_id="dismiss_%s")
    form = dismissal if dismissing else told
    if form.is_valid():
        act: Callable[..., None] = actions.dismiss if dismissing else actions.reported
        with submit(form):
            act(uuid=uuid, by=viewer, now=now, **form.cleaned_data)
            return redirect("reporting:report", uuid)
    who = names_for_her([row.noted_by, row.closed_by])
    context = {
        "row": row,
        "form": told,
        "dismissal": dismissal,
        "may_dismiss": not row.closed_at and row.noted_by != viewer.ref,
        "noted_by": who.get(row.noted_by, ""),
        "closed_by": who.get(row.closed_by, ""),
    }
    with look(subjects=[row.uuid], field="care", purpose="强制报告", by=viewer, now=now):
        return render(request, "reporting/report.html", context, status=status(request))
