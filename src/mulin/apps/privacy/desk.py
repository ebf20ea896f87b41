"""The office's pages for the controller and the sheets."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.privacy import actions, paper, queries, rules
from mulin.apps.privacy.forms import ControllerForm, DecideForm, FileForm, SheetForm
from mulin.apps.privacy.models import Kind, Sheet
from mulin.apps.privacy.owed import audit_year
from mulin.apps.privacy.policies import VERB
from mulin.core import gate
from mulin.core.pages import Request, page
from mulin.core.submit import status, submit

ROWS = 20


@page(verb=VERB, post=True)
def overview(request: Request) -> HttpResponse:
    """The sheets that are kept, and whom the notice names."""
    form = ControllerForm(request.POST if request.method == "POST" else None, instance=queries.controller())
    if form.is_valid():
        actions.name_controller(by=request.viewer, now=timezone.now(), **form.cleaned_data)
        messages.success(request, _("记下了。"))
        return redirect("data_protection:desk")
    rows = gate.visible(Sheet.objects.order_by("-pk"), request.viewer, "list")
    context = {
        "form": form,
        "kinds": Kind.choices,
        "assessed": rows.filter(kind=Kind.IMPACT, approved=True).exists(),
        "page": Paginator(rows, ROWS).get_page(request.GET.get("page")),
        "provisions": rules.SHEETS,
    }
    return render(request, "privacy/desk.html", context, status=status(request))


@page(verb=VERB, post=True)
def new(request: Request, kind: str) -> HttpResponse:
    """Fill in a sheet; one that was returned is the starting point."""
    if kind not in Kind.values:
        raise Http404
    today = timezone.localdate()
    initial: dict[str, Any] = {"year": audit_year(today) if kind == Kind.AUDIT else today.year}
    last = gate.visible(Sheet.objects.filter(kind=kind), request.viewer, "read").order_by("pk").last()
    if last and last.approved is False:
        initial = {"subject": last.subject, "year": last.year, "staff": last.staff.split(), **json.loads(last.answers)}
    form = SheetForm(request.POST if request.method == "POST" else None, kind=kind, today=today, initial=initial)
    if form.is_valid():
        data = dict(form.cleaned_data)
        answers = {name: data.pop(name) for name in rules.QUESTIONS[kind]}
        with submit(form):
            row = actions.fill(kind=kind, answers=answers, by=request.viewer, now=timezone.now(), **data)
            return redirect("data_protection:sheet", row.uuid)
    context = {"form": form, "title": Kind(kind).label, "facts": queries.facts(kind, initial["year"])}
    return render(request, "privacy/new.html", context, status=status(request))


@page(verb=VERB, post=True)
def sheet(request: Request, uuid: UUID) -> HttpResponse:
    """One sheet and its next step."""
    row = gate.get(Sheet.objects.all(), request.viewer, "read", uuid=uuid)
    filing = row.unfiled and "approved" not in request.POST
    form = (FileForm if filing else DecideForm)(request.POST if request.method == "POST" else None)
    if form.is_valid():
        act: Callable[..., None] = actions.file if filing else actions.decide
        with submit(form):
            act(uuid=uuid, by=request.viewer, now=timezone.now(), **form.cleaned_data)
            messages.success(request, _("记下了。"))
            return redirect("data_protection:sheet", uuid)
    decides = row.approved is None and request.viewer.ref not in {row.made_by, *row.staff.split()}
    context = {"row": row, "sections": queries.sections(row), "form": form, "acts": filing or decides}
    return render(request, "privacy/sheet.html", context, status=status(request))


@page(verb=VERB)
def sheet_pdf(request: Request, uuid: UUID) -> HttpResponse:
    """To sign and put in the file."""
    row = gate.get(Sheet.objects.all(), request.viewer, "print", uuid=uuid)
    return paper.pdf(
        row.get_kind_display(), queries.sections(row), today=timezone.localdate(), signing=[_("填表人"), _("审批人")]
    )
