"""The desk's pages for formal complaints."""

from __future__ import annotations

from typing import Any

from django import forms
from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.voice.actions import petitions as actions
from mulin.apps.voice.forms.petitions import STEPS, AsideForm, LimitsForm
from mulin.apps.voice.models import PetitionRule, Voice
from mulin.apps.voice.queries import petitions as queries
from mulin.apps.voice.rules import petition as rules
from mulin.apps.voice.views.petitions import file_of, find
from mulin.core import gate
from mulin.core.pages import Request, page
from mulin.core.records.calendar import VERB
from mulin.core.submit import status, submit

ROWS, ASIDE = 25, "aside"


@page(verb=queries.HANDLE)
def petitions(request: Request) -> HttpResponse:
    """All that the viewer handles."""
    shown = Paginator(queries.at_desk(request.viewer), ROWS).get_page(request.GET.get("page"))
    return render(request, "voice/petitions.html", {"page": shown, "today": timezone.localdate()})


@page(verb="matter.open", post=True)
def new(request: Request, number: str) -> HttpResponse:
    """Register a waiting voice as a complaint."""
    voice = gate.get(Voice.objects.select_related("thread", "words"), request.viewer, "read", thread__number=number)
    gate.need(request.viewer, "matter.open", voice)
    form = AsideForm(
        request.POST if request.method == "POST" else None,
        staff=queries.staff(voice, "voice.read", timezone.localdate()),
    )
    if form.is_valid():
        with submit(form):
            row = actions.receive(number=number, by=request.viewer, now=timezone.now(), **form.cleaned_data)
            messages.success(request, _("登记为信访事项了，由街道办书面告知和答复。"))
            handles = gate.may(request.viewer, queries.HANDLE, row)
            return redirect("voice:petition_desk", number) if handles else redirect("voice:pile")
    context = {"voice": voice, "form": form, "provisions": rules.provisions()}
    return render(request, "voice/petition_new.html", context, status=status(request))


def _do(step: str, **given: Any) -> None:
    if step == ASIDE:
        actions.stand_aside(**given)
    elif step == rules.SERVED:
        actions.serve(**given)
    else:
        actions.issue(verb=step, **given)


@page(verb=queries.HANDLE, post=True)
def petition(request: Request, number: str) -> HttpResponse:
    """The file and its next steps. A refused form stays on the page, also when its step is no longer open."""
    row, step = find(request.viewer, number, queries.HANDLE), request.POST.get("step", "")
    context, sent = file_of(row), {step: request.POST}
    staff = queries.staff(row.voice, "voice.read", context["today"])
    aside = [staff.pop(ref) for ref in row.aside.split() if ref in staff]
    steps = (*(() if row.withdrawn else context["state"].next), step)
    offered: dict[str, forms.Form] = {
        name: STEPS[name](sent.get(name), auto_id=f"{name}_%s") for name in steps if name in STEPS
    }
    if not row.withdrawn:
        offered[ASIDE] = AsideForm(sent.get(ASIDE), staff=staff)
    if step in offered and offered[step].is_valid():
        with submit(offered[step]):
            _do(step, number=number, by=request.viewer, now=timezone.now(), **offered[step].cleaned_data)
            messages.success(request, _("记下了。"))
            return redirect("voice:petitions") if step == ASIDE else redirect("voice:petition_desk", number)
    context |= {"forms": offered, "aside": aside}
    return render(request, "voice/petition_desk.html", context, status=status(request))


@page(verb=VERB, post=True)
def limits(request: Request) -> HttpResponse:
    """The national limits, and shorter local ones."""
    form = LimitsForm(
        request.POST if request.method == "POST" else None, initial=queries.limits_on(timezone.localdate())._asdict()
    )
    if form.is_valid():
        data = form.cleaned_data
        days = rules.Limits(*(data[name] for name in rules.Limits._fields))
        with submit(form):
            actions.set_limits(
                limits=days, starts_on=data["starts_on"], source=data["source"], by=request.viewer, now=timezone.now()
            )
            messages.success(request, _("记下了。"))
            return redirect("voice:petition_rules")
    context = {
        "form": form,
        "provisions": rules.provisions(),
        "local": PetitionRule.objects.order_by("-starts_on", "-pk")[:ROWS],
    }
    return render(request, "voice/petition_rules.html", context, status=status(request))
