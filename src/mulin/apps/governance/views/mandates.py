"""Mandates, and the subject of an agenda item."""

from __future__ import annotations

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import rules
from mulin.apps.governance.actions import mandates
from mulin.apps.governance.forms import MandateForm, ReasonForm, SubjectForm
from mulin.apps.governance.models import Mandate
from mulin.apps.governance.views.communities import community_of
from mulin.core import gate
from mulin.core.meetings import queries
from mulin.core.meetings.rules.powers import subject_of
from mulin.core.meetings.views.asked import done, kept
from mulin.core.pages import Request, page
from mulin.core.places.permission import need_at
from mulin.core.submit import status


@page(verb="meeting.call", post=True)
def grant(request: Request, code: str) -> HttpResponse:
    """Record a mandate."""
    place = community_of(request, code)
    need_at(request.viewer, "meeting.call", place.path)
    form = MandateForm(request.POST or None, place=place)
    if done(form, lambda data: mandates.grant(place=place, by=request.viewer, now=timezone.now(), **data)):
        messages.success(request, _("记下了。"))
        return redirect("governance:community", code)
    context = {"place": place, "form": form, "provisions": rules.MANDATES[place.kind]}
    return render(request, "governance/grant.html", context, status=status(request))


@page(everybody=True, post=True)
def mandate(request: Request, number: str) -> HttpResponse:
    """One mandate; whoever calls meetings there can end it."""
    by = request.viewer
    row = gate.get(Mandate.objects.select_related("thread", "place"), by, "read", thread__number=number)
    form = ReasonForm(request.POST or None)
    if done(form, lambda data: mandates.end(number=number, by=by, now=timezone.now(), **data)):
        return redirect("governance:mandate", number)
    context = {
        "mandate": row,
        "form": form if by.can("meeting.call", row.place.path) else None,
        "provisions": rules.MANDATES[row.place.kind],
    }
    return render(request, "governance/mandate.html", context, status=status(request))


@page(verb="meeting.call", post=True)
def item(request: Request, number: str, order: int) -> HttpResponse:
    """Say what an item is about, and what preceded it."""
    meeting, by = kept(request, number), request.viewer
    state = queries.state(meeting)
    if order not in state.items or state.procedure is None:
        raise Http404
    one = state.items[order]
    initial = {"subject": subject_of(state.procedure, one), "party_on": one.party_on, "party_record": one.party_record}
    form = SubjectForm(request.POST or None, initial=initial)
    if done(form, lambda data: mandates.classify(number=number, order=order, by=by, now=timezone.now(), **data)):
        messages.success(request, _("记下了。"))
        return redirect("meetings:keep", number)
    context = {"meeting": meeting, "item": one, "form": form, "provisions": rules.MANDATES.get(meeting.place.kind)}
    return render(request, "governance/item.html", context, status=status(request))
