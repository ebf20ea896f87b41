"""One pair at the desk: ask both, plan, write down what they tell by telephone."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.db.models import F
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone

from mulin.apps.care import paper
from mulin.apps.care.actions import resuming, visits
from mulin.apps.care.desk.overview import PURPOSE
from mulin.apps.care.forms.visits import PlanForm
from mulin.apps.care.models import Pair
from mulin.apps.care.queries.due import overdue
from mulin.apps.care.queries.pairs import VERB, needs_of
from mulin.apps.care.rules.codes import NEEDS, OUTCOMES, TIPS, told
from mulin.apps.care.views.doing import do, say_planned
from mulin.core import gate
from mulin.core.access.actions.looks import look
from mulin.core.pages import Request, page
from mulin.core.records import way_back
from mulin.core.records.days import local_day
from mulin.core.submit import press, status, submit

VISITS = 12


def _get(request: Request, uuid: UUID) -> Pair:
    viewer = request.viewer
    pair = gate.get(Pair.objects.select_related("person__place", "helper__person__place"), viewer, "read", uuid=uuid)
    gate.need(viewer, VERB, pair)
    return pair


@page(verb=VERB, post=True)
def pair(request: Request, uuid: UUID) -> HttpResponse:
    """Both sides with their telephones, the visits, and the form for the next."""
    viewer, now, row = request.viewer, timezone.now(), _get(request, uuid)
    with look(subjects=[row.person.uuid, row.helper.person.uuid], field="phone", purpose=PURPOSE, by=viewer, now=now):
        stands = needs_of([row.person_id]).get(row.person_id)
    needs = stands.needs if stands else ""
    form = PlanForm(request.POST or None, needs=needs)
    if form.is_valid():
        with submit(form):
            visits.plan(pair=row, by=viewer, now=now, **form.cleaned_data)
            say_planned(request, form.cleaned_data["starts_at"])
            return redirect("care:pair", uuid)
    context = {
        "pair": row,
        "back_until": way_back.until(resuming.wished_at(row), now),
        "today": local_day(now),
        "late": overdue(Pair.objects.filter(pk=row.pk), local_day(now)).exists(),
        "stands": stands,
        "needs": told(needs, NEEDS),
        "tips": told(stands.tips, TIPS) if stands else [],
        "visits": row.visits.order_by("-starts_at", "-pk")[:VISITS],
        "follow_ups": row.follow_ups.select_related("owner").order_by(F("done_at").desc(nulls_first=True))[:VISITS],
        "outcomes": OUTCOMES,
        "form": form,
    }
    return render(request, "care/pair.html", context, status=status(request))


@page(verb=VERB, get=False, post=True)
def act(request: Request, uuid: UUID) -> HttpResponse:
    """A button, for one side or the other."""
    with press(request, messages.WARNING):
        said = do(pair=_get(request, uuid), data=request.POST, by=request.viewer, now=timezone.now())
        messages.success(request, said)
    return redirect("care:pair", uuid)


@page(verb=VERB)
def letters(request: Request, uuid: UUID) -> HttpResponse:
    """A letter to each side."""
    now, row = timezone.now(), _get(request, uuid)
    return paper.letters([row], needs_of([row.person_id]), today=local_day(now))


@page(verb=VERB)
def slip(request: Request, uuid: UUID) -> HttpResponse:
    """The slip a helper takes along."""
    return paper.slips(request, [_get(request, uuid)])
