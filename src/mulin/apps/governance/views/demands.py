"""Starting and signing a demand: with one's own card, or through a worker."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from django import forms
from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.governance import paper, queries, rules
from mulin.apps.governance.actions import demands
from mulin.apps.governance.forms import DemandForm, ReasonForm, SheetForm, SignForm, WhoForm
from mulin.apps.governance.models import Demand
from mulin.apps.governance.views.communities import community_of
from mulin.core import gate
from mulin.core.access import person_lookup
from mulin.core.exports import NOBODY
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.eligibility import AgeUnclear
from mulin.core.meetings.queries.procedures import procedure_on
from mulin.core.meetings.rules.pasting import name_and_door
from mulin.core.meetings.rules.wording import figures
from mulin.core.pages import Request, page
from mulin.core.pdf_response import as_pdf
from mulin.core.people.models import Person
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal, need
from mulin.core.submit import WRONG, status, submit

FORMS = {
    "sign": SignForm,
    "withdraw": forms.Form,
    "sheet": SheetForm,
    "strike": WhoForm,
    "stop": ReasonForm,
    "convene": forms.Form,
}


@contextmanager
def _refusals_on(form: forms.Form) -> Iterator[None]:
    with submit(form) as tried:
        yield
    if isinstance(tried.refusal, AgeUnclear):
        form.fields["of_age"].widget = forms.CheckboxInput()


def _herself(viewer: Viewer) -> Person:
    if not viewer.person:
        raise Http404
    return gate.get(Person.objects.all(), viewer, "read", uuid=viewer.person)


def _on_sheet(text: str, viewer: Viewer) -> list[Person]:
    """Everybody on a sheet. Lines in doubt are all named at once, and nobody is entered."""
    people, doubts = [], []
    for line in filter(None, (one if person_lookup.by_card(one) else name_and_door(one) for one in text.splitlines())):
        try:
            people.append(person_lookup.meant(line, viewer))
        except Refusal as doubt:
            doubts.append(_("%(line)s：%(why)s") % {"line": line, "why": doubt})
    need(not doubts, " ".join(doubts))
    return people


def _demand_of(request: Request, number: str) -> Demand:
    return gate.get(
        Demand.objects.select_related("thread", "place", "area"), request.viewer, "read", thread__number=number
    )


@page(signed_in=True, post=True)
def start(request: Request, code: str) -> HttpResponse:
    """Begin a demand."""
    place, by = community_of(request, code), request.viewer
    worker = by.can("voice.record", place.path)
    herself = None if worker else _herself(by)
    form = DemandForm(request.POST or None, place=place, worker=worker)
    if form.is_valid():
        with _refusals_on(form):
            data = {name: value for name, value in form.cleaned_data.items() if name != "who"}
            person = herself or person_lookup.named(form, "who", by)
            made = demands.start(place=place, person=person, by=by, now=timezone.now(), **data)
            return redirect("governance:demand", made.thread.number)
    return render(request, "governance/start.html", {"place": place, "form": form}, status=status(request))


def _act(request: Request, number: str, what: str, form: forms.Form) -> HttpResponse:
    by, data, said = request.viewer, form.cleaned_data, _("记下了。")
    how: dict[str, Any] = {"number": number, "by": by, "now": timezone.now()}
    match what:
        case "convene":
            return redirect("meetings:keep", demands.convene(**how).thread.number)
        case "sign":
            demands.sign(people=[_herself(by)], **data, **how)
        case "sheet":
            people = _on_sheet(data["names"], by)
            new = demands.sign(people=people, of_age=data["of_age"], **how)
            said = _("新记下 %(new)s 位，重复的 %(again)s 位没有再算。") % {"new": new, "again": len(people) - new}
        case "withdraw":
            demands.withdraw(person=_herself(by), **how)
        case "strike":
            demands.withdraw(person=person_lookup.named(form, "who", by), **how)
        case "stop":
            demands.stop(**data, **how)
    messages.success(request, said)
    return redirect("governance:demand", number)


@page(everybody=True, post=True)
def demand(request: Request, number: str) -> HttpResponse:
    """How many have signed and how many more are needed."""
    row, by, what = _demand_of(request, number), request.viewer, request.POST.get("do", "")
    allowed = dict.fromkeys(("sign", "withdraw"), bool(by.person))
    verbs = {"sheet": "voice.record", "strike": "voice.record", "stop": "office.see", "convene": "meeting.call"}
    allowed |= {name: by.can(verb, row.place.path) for name, verb in verbs.items()}
    offered = {
        name: kind(request.POST if name == what else None, auto_id=f"{name}-%s")
        for name, kind in FORMS.items()
        if allowed[name]
    }
    if request.method == "POST" and what not in offered:
        raise Http404
    if what and offered[what].is_valid():
        with _refusals_on(offered[what]):
            return _act(request, number, what, offered[what])
    signatures = gate.visible(row.signatures.all(), by, "list").select_related("person").order_by("pk")
    people = list(dict.fromkeys(one.person for one in signatures if one.person))
    procedure = procedure_on(row.procedure, local_day(row.thread.changed_at), row.place.path)
    context = {
        "demand": row,
        "forms": offered,
        "refused": offered.get(what),
        "names": [one.name for one in people],
        "signed": any(str(one.uuid) == by.person for one in people),
        "meeting": queries.demanded_meetings(number, row.body).select_related("thread").first(),
        "figures": [one for one in figures(procedure) if one.name.startswith("demand_")],
        "provisions": rules.DEMANDS,
    }
    return render(request, "governance/demand.html", context, status=WRONG if what else 200)


@page(everybody=True)
def sheet(request: Request, number: str) -> HttpResponse:
    """The blank signature sheet."""
    row, link = _demand_of(request, number), request.build_absolute_uri(reverse("governance:demand", args=[number]))
    return as_pdf(
        "record",
        paper.signatures(row, local_day(timezone.now()), link),
        file=number,
        place_path=row.place.path,
        discloses=NOBODY,
    )
