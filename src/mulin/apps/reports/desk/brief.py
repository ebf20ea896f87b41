"""Briefs at the desk: begun, worded, matters ticked in the list, published, the answer written down."""

from __future__ import annotations

from typing import Any

from django import forms
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone

from mulin.apps.reports.actions import brief as acts
from mulin.apps.reports.forms import AnswerForm, AskingForm, NewForm
from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries import brief as evidence
from mulin.apps.reports.table import brief_table
from mulin.apps.reports.views import facts
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.matters import ROWS, STATES, matters
from mulin.apps.voice.queries.paging import Deep
from mulin.apps.voice.views.threads import filters_of
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.places.queries import communities, community_title, places_for
from mulin.core.refusals import attempt
from mulin.core.saving import saved
from mulin.core.submit import press, status, submit

MANY = 30


def _of(request: Request, number: str) -> tuple[Viewer, Brief]:
    viewer = request.viewer
    rows = Brief.objects.select_related("thread", "place")
    return viewer, gate.get(rows, viewer, "desk", thread__number=number)


def _did(form: forms.Form, act: Any) -> Any:
    """What came of the action; a refusal stands in the form and nothing came of it."""
    if not form.is_valid():
        return None
    with submit(form):
        return act()
    return None


@page(verb="brief.write", post=True)
def brief_list(request: Request) -> HttpResponse:
    """The briefs one writes, and a new one."""
    viewer = request.viewer
    if file := saved(request, "建议", lambda: brief_table(evidence.briefs(viewer, "desk")), discloses=NOBODY):
        return file
    form = NewForm(request.POST or None, places=places_for(viewer, acts.WRITE))
    if form.is_valid():
        data, now = form.cleaned_data, timezone.now()
        with submit(form):
            made = acts.make(asking=form.asking(), place=data["place"], by=viewer, now=now, key=data["key"])
            return redirect("reports:brief_choose", number=made.thread.number)
    shown = Paginator(evidence.briefs(viewer, "desk"), MANY).get_page(request.GET.get("page"))
    return render(request, "reports/brief_list_desk.html", {"page": shown, "form": form}, status=status(request))


def _words(one: Brief) -> dict[str, Any]:
    return {"title": one.title, "asked": one.asked, "ask": one.ask, "version": one.version}


@page(verb="brief.write", post=True)
def brief(request: Request, number: str) -> HttpResponse:
    """One brief: its words while it is a draft, its evidence, then its answer."""
    viewer, one = _of(request, number)
    form: AskingForm | AnswerForm | None = None
    posted = request.POST or None
    if one.state == Brief.State.DRAFT:
        asking = form = AskingForm(posted, initial=_words(one))

        def act() -> Brief:
            version = asking.cleaned_data["version"] or 0
            return acts.reword(number=number, asking=asking.asking(), version=version, by=viewer, now=timezone.now())

    elif one.state == Brief.State.PUBLISHED:
        answer = form = AnswerForm(posted)

        def act() -> Brief:
            data = answer.cleaned_data
            return acts.answer(number=number, text=data["text"], on=data["on"], by=viewer, now=timezone.now())

    if request.method == "POST":
        if form is None:
            raise Http404
        if _did(form, act) is not None:
            return redirect("reports:brief_desk", number=number)
    context = {**facts(one, now=timezone.now()), "form": form}
    return render(request, "reports/brief_desk.html", context, status=422 if form and form.errors else 200)


@page(verb="brief.write", post=True)
def choose(request: Request, number: str) -> HttpResponse:
    """The list of matters with its filters; the ticked ones are added."""
    viewer, one = _of(request, number)
    if one.state != Brief.State.DRAFT:
        raise Http404
    with attempt() as tried:
        if request.method == "POST":
            acts.choose(number=number, matters=request.POST.getlist("matter"), by=viewer)
            if "more" in request.POST:
                return redirect(request.get_full_path())
            return redirect("reports:brief_desk", number=number)
    now = timezone.now()
    filters = filters_of(request)
    shown = Deep(matters(viewer, filters, now=now), ROWS).get_page(request.GET.get("page"))
    chosen = set(one.matters.values_list("pk", flat=True))
    context = {
        "brief": one,
        "page": shown,
        "rows": [(matter, community_title(matter.place_path), matter.pk in chosen) for matter in shown],
        "chosen": len(chosen),
        "filters": filters,
        "states": STATES,
        "categories": categories.names(),
        "communities": communities(),
        "refused": tried.why,
        "ticked": request.POST.getlist("matter"),
    }
    return render(request, "reports/brief_choose.html", context, status=status(request))


@page(verb="brief.write", get=False, post=True)
def act(request: Request, number: str, what: str) -> HttpResponse:
    """Leave a matter out, or publish."""
    viewer, _one = _of(request, number)
    with press(request):
        if what == "drop":
            acts.leave_out(number=number, matter=request.POST.get("matter", "").replace("\x00", ""), by=viewer)
        elif what == "publish":
            acts.publish(number=number, by=viewer, now=timezone.now())
        else:
            raise Http404
    return redirect("reports:brief_desk", number=number)
