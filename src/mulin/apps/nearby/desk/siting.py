"""Staff pages of siting studies: ask, compute, change, publish."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import siting
from mulin.apps.nearby.actions.siting import JOB, VERB
from mulin.apps.nearby.desk.facilities import needs, pressed
from mulin.apps.nearby.desk.placing import Placing, placing
from mulin.apps.nearby.forms.siting import AgendaForm, ChangeForm, StudyForm
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.moving import moved
from mulin.apps.nearby.queries.study import titled, told
from mulin.apps.nearby.queries.timetable import in_minutes
from mulin.apps.nearby.rules import siting as rules
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.meetings.actions import add_item
from mulin.core.meetings.models import Meeting
from mulin.core.pages import Request, page
from mulin.core.places.address import LONGEST
from mulin.core.places.models import Place
from mulin.core.places.queries import places_for, point_of_door
from mulin.core.places.walking import Ground, ground
from mulin.core.refusals import attempt
from mulin.core.submit import WRONG, press, submit

ROWS, WIDE, MEETINGS = 20, 1500, 20


@page(verb=VERB)
def studies(request: Request) -> HttpResponse:
    """What was asked so far."""
    viewer = request.viewer
    rows = gate.visible(Study.objects.order_by("-pk"), viewer, "desk").select_related("thread", "place")
    shown = Paginator(rows.defer("proof", "answer"), ROWS).get_page(request.GET.get("page"))
    context = {"page": shown, "rows": [(row, title, rules.STATES[row.thread.state]) for row, title in titled(shown)]}
    return render(request, "nearby/studies.html", context)


def _job(number: str) -> Job | None:
    return Job.objects.filter(key=f"{JOB}:{number}").first()


def onward(request: Request, study: Study) -> HttpResponse:
    """To the job that works it out, or to what came out already."""
    job = _job(study.thread.number)
    if job and gate.may(request.viewer, "read", job):
        return redirect("jobs:progress", job.uuid)
    return redirect("nearby:study", study.thread.number)


def whole_map(request: Request, known: Ground, first: Place | None, *, many: bool) -> Placing:
    """A map that is a button and begins with everything there is."""
    start = (first.lon_e7, first.lat_e7) if first and first.lon_e7 and first.lat_e7 else known.net.origin
    data = request.POST.dict()
    return placing(known, {"half": str(WIDE), **data}, start=(int(start[0]), int(start[1])), points=[], many=many)


@page(verb=VERB, post=True)
def new(request: Request) -> HttpResponse:
    """Ask: what, for whom, and what counts as good."""
    viewer, now = request.viewer, timezone.now()
    known = ground(now)
    if known is None:
        return render(request, "nearby/no_ways.html")
    places = places_for(viewer, VERB)
    first = places.first()
    shown = whole_map(request, known, first, many=True)
    begun = {"need": request.GET.get("need", ""), "place": first.code if first else ""}
    form = StudyForm(request.POST or None, needs=needs(), places=places, initial=begun)
    status = 200
    if not pressed(request, form, shown) and request.method == "POST":
        status = WRONG
        if form.is_valid():
            said = form.cleaned_data
            with submit(form):
                study = siting.ask(asked=form.question(), place=said["place"], by=viewer, now=now, key=said["key"])
                return onward(request, study)
    return render(request, "nearby/study_new.html", {"form": form, "placing": shown}, status=status)


def _study(request: Request, number: str) -> Study:
    rows = Study.objects.select_related("thread", "place").defer("proof")
    return gate.get(rows, request.viewer, "desk", thread__number=number)


@page(verb=VERB)
def study(request: Request, number: str) -> HttpResponse:
    """What came out, and what one can do with it."""
    viewer, row = request.viewer, _study(request, number)
    context = told(row, timezone.now(), everybody=False)
    context["job"] = None if row.answer else _job(number)
    context["may_show"] = gate.may(viewer, "show", row) and not row.thread.public
    context["key"] = ChangeForm().fields["key"].initial
    if row.thread.public and (meetings := _meetings(viewer, row)):
        context["agenda"] = AgendaForm(meetings=meetings)
    return render(request, "nearby/centre.html" if row.thread.kind == rules.ROOMS else "nearby/study.html", context)


def _meetings(viewer: Viewer, row: Study) -> QuerySet[Meeting]:
    """Meetings of the place that are still being prepared and do not have it on their agenda."""
    coming = Meeting.objects.filter(viewer.scope(siting.SHOW), place_path__startswith=row.place_path)
    coming = coming.filter(state__in=[Meeting.State.WANTED, Meeting.State.NOTICED])
    return (
        coming.exclude(agenda__about=row.thread.number).select_related("thread").order_by("starts_at", "pk")[:MEETINGS]
    )


@page(verb=siting.SHOW, get=False, post=True)
def agenda(request: Request, number: str) -> HttpResponse:
    """Have a meeting talk about it, under its register number."""
    viewer, row = request.viewer, _study(request, number)
    form = AgendaForm(request.POST, meetings=_meetings(viewer, row) if row.thread.public else Meeting.objects.none())
    if not form.is_valid():
        messages.error(request, _("请选一个还没开的会。"))
        return redirect("nearby:study", number)
    said = form.cleaned_data
    with press(request):
        add_item(
            number=said["meeting"], title=row.thread.title, about=number, by=viewer, now=timezone.now(), key=said["key"]
        )
        messages.success(request, _("排进议题了。"))
    return redirect("nearby:study", number)


@page(verb=VERB, get=False, post=True)
def again(request: Request, number: str) -> HttpResponse:
    """The same question, but one site has to be taken, or must not be, or something that is there moves away."""
    viewer, row, form = request.viewer, _study(request, number), ChangeForm(request.POST)
    if not form.is_valid():
        messages.error(request, _("没有看懂要改什么，请再按一次。"))
        return redirect("nearby:study", number)
    asked, site = rules.read(json.loads(row.asked)), form.cleaned_data["site"]
    rest: dict[str, Any] = {
        name: tuple(one for one in getattr(asked, name) if one != site) for name in ("must", "never", "gone")
    }
    rest[form.cleaned_data["change"]] += (site,)
    with press(request):
        key = form.cleaned_data["key"]
        study = siting.ask(asked=replace(asked, **rest), place=row.place, by=viewer, now=timezone.now(), key=key)
        return onward(request, study)
    return redirect("nearby:study", number)


@page(verb=VERB)
def tried(request: Request, number: str, site: int) -> HttpResponse:
    """One site put somewhere else, by hand: who walks how far then."""
    row, now = _study(request, number), timezone.now()
    known, found = ground(now), json.loads(row.answer or '{"sites":[]}')
    if known is None or not 1 <= site <= len(found["sites"]):
        raise Http404
    start = tuple(found["sites"][site - 1]["at"])
    shown = placing(known, request.GET, start=start, points=[start])
    door = request.GET.get("door", "").replace("\x00", "")[:LONGEST]
    with attempt() as sought:
        if not shown.press(request.GET) and door.strip():
            shown.points = [point_of_door(row.place.path, door)]
            shown.middle = shown.points[0]
    lon, lat = shown.points[0] if shown.points else start
    context = told(row, now, everybody=False) | {
        "placing": shown,
        "number": site,
        "door": door if sought.refusal else "",
        "wrong": sought.why,
        "spot": f"{lon},{lat}",
        "tried": in_minutes(moved(known, row, site - 1, (lon, lat), now)),
        "key": ChangeForm().fields["key"].initial,
    }
    return render(request, "nearby/study_tried.html", context)


@page(verb=siting.SHOW, get=False, post=True)
def show(request: Request, number: str) -> HttpResponse:
    """Let everybody read it."""
    row = _study(request, number)
    with press(request):
        siting.show(number=row.thread.number, by=request.viewer, now=timezone.now())
        messages.success(request, _("居民现在也看得到了。"))
    return redirect("nearby:study", number)
