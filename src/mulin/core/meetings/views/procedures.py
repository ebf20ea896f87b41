"""Public pages of the rules of procedure (议事规程) with their sources, and the forms that change them."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.meetings import kinds, queries
from mulin.core.meetings.actions.procedures import set_local_figures, set_procedure
from mulin.core.meetings.forms.procedures import ProcedureForm
from mulin.core.meetings.models import LocalFigures, Meeting
from mulin.core.meetings.queries.procedures import courses, history, newest_local, of_app
from mulin.core.meetings.rules.wording import in_short
from mulin.core.meetings.views.asked import own_community
from mulin.core.meetings.views.procedure_pages import list_procedures, show_procedure
from mulin.core.pages import Request, page
from mulin.core.places.models import Place
from mulin.core.places.permission import need_at
from mulin.core.places.queries import COMMUNITIES, communities
from mulin.core.records.calendar import VERB
from mulin.core.records.days import local_day
from mulin.core.workbench import Action, Link, Subject, serve_action


def _community(request: Request) -> Place | None:
    """Return the community in the query string, else a secretary's own; None means the whole sub-district."""
    viewer = request.viewer
    if "place" in request.GET:
        code = request.GET["place"].replace("\x00", "")
        return gate.get(communities(), viewer, "read", code=code) if code else None
    return own_community(viewer)


def _keeps_rules(request: Request) -> bool:
    return request.viewer.can_somewhere("meeting.call") or request.viewer.can_somewhere(VERB)


@page(everybody=True)
def procedures(request: Request) -> HttpResponse:
    """Show all procedures in force today, each with a one-line summary."""
    place = _community(request)
    today, path = local_day(timezone.now()), place.path if place else ""
    found = courses(queries.procedures(today, path))
    groups = [(course, [(one, in_short(one)) for one in steps]) for course, steps in found]
    others = [
        (kind, [(one, kind.in_short(one)) for one in of_app(kind, today, path)]) for kind in kinds.list_app_kinds()
    ]
    if _keeps_rules(request):
        return list_procedures(request, groups, others, place)
    return render(request, "meetings/procedures.html", {"groups": groups, "place": place, "others": others})


def _versions(code: str, place: Place | None) -> list[Any]:
    versions = history(code, place.path if place else "")
    if not versions or getattr(versions[0], "steps", None):
        raise Http404
    return versions


def _differing(code: str, today: date) -> list[Place]:
    """List the communities that have their own figures for a procedure, today or planned."""
    rows = list(LocalFigures.objects.filter(code=code).select_related("place").order_by("place__path", "starts_on"))
    current = {row.place: row for row in rows if row.starts_on <= today}
    counting = [row for row in rows if row.starts_on > today or row == current[row.place]]
    return list(dict.fromkeys(row.place for row in counting if row.figures != "{}"))


@page(everybody=True)
def procedure(request: Request, code: str) -> HttpResponse:
    """Show one procedure with each figure, its source and the earlier versions."""
    viewer, today, kind = request.viewer, local_day(timezone.now()), kinds.of(code)
    meeting, version = None, request.GET.get("version")
    if number := request.GET.get("meeting", "").replace("\x00", ""):
        following = Meeting.objects.filter(procedure__startswith=f"{code}@").select_related("thread", "place")
        meeting = gate.get(following, viewer, "read", thread__number=number)
        version = meeting.procedure.partition("@")[2]
        place = meeting.place if meeting.place.kind in COMMUNITIES else None
    else:
        place = _community(request)
    versions = _versions(code, place)
    current = next((one for one in versions if one.starts_on <= today), versions[-1])
    one = held = next((one for one in versions if one.starts_on.isoformat() == version), current)
    if meeting and (followed := queries.state(meeting).procedure):
        # A version may have been corrected since, so only the meeting's entry is sure to have its figures.
        same = {name: source for name, source in held.sources.items() if getattr(held, name) == getattr(followed, name)}
        one = replace(followed, sources=same if followed.edition == held.edition else {})
    last_days = [None, *(later.starts_on - timedelta(days=1) for later in versions[:-1])]
    context = {
        "procedure": one,
        "figures": list(kind.figures(one, [other for other in versions if other.starts_on < held.starts_on])),
        "meeting": meeting,
        "place": place,
        "differing": _differing(code, today),
        "current": current,
        "versions": list(zip(versions, last_days, strict=True)),
        "since": held.starts_on if held != versions[-1] else None,
        "kind": kind,
        "may_call": kind is kinds.MEETINGS and viewer.can_somewhere("meeting.call"),
        "may_change": viewer.can_somewhere(VERB),
        "may_differ": place and viewer.can(kind.verb, place.path) and held.held_in in ("", place.kind),
    }
    if _keeps_rules(request):
        return show_procedure(request, context)
    return render(request, "meetings/procedure.html", context)


def _change(request: Request, one: Any, place: Place | None) -> HttpResponse:
    now, by, kept = timezone.now(), request.viewer, kinds.of(one.code).kept
    query = f"?place={place.code}" if place else ""

    def save(form: ProcedureForm) -> None:
        data = form.cleaned_data
        how: dict[str, Any] = {"figures": form.figures(), "starts_on": data["starts_on"], "source": data["source"]}
        if place:
            set_local_figures(code=one.code, place=place, by=by, now=now, **how)
        else:
            set_procedure(code=one.code, by=by, now=now, **how)

    subject = Subject(
        title=one.name,
        url=reverse("meetings:procedure", args=[one.code]) + query,
        number=one.name,
        parent=Link(_("议事规程"), reverse("meetings:procedures") + query),
        context=lambda: {"procedure": one, "planned": one.starts_on > local_day(now), "place": place, "kept": kept},
    )
    action = Action(
        _("修改规程"),
        save,
        partial(ProcedureForm, procedure=one, initial={"starts_on": max(one.starts_on, local_day(now))}),
        note=kept or _("修改内容和依据会公开。已安排的会议仍按原规程。"),
        button=_("保存并公布"),
        intro="meetings/procedure_intro.html",
    )
    return serve_action(request, subject, action)


@page(verb=VERB, post=True)
def change(request: Request, code: str) -> HttpResponse:
    """Show and handle the form that changes a procedure's figures for the whole sub-district."""
    return _change(request, _versions(code, None)[0], None)


@page(verb="meeting.call", post=True)
def differ(request: Request, code: str, community: str) -> HttpResponse:
    """Show and handle the form that changes a procedure's figures for one community."""
    place = gate.get(communities(), request.viewer, "read", code=community)
    need_at(request.viewer, kinds.of(code).verb, place.path)
    if _versions(code, None)[0].held_in not in ("", place.kind):
        raise Http404
    return _change(request, newest_local(code, place.path, local_day(timezone.now())), place)
