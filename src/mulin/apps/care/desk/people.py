"""The staff page of one person in care: her needs, and whom she helps."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from django.contrib import messages
from django.db.models import Q
from django.forms import Form
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care import paper
from mulin.apps.care.actions import leaving, needing
from mulin.apps.care.desk.overview import PURPOSE
from mulin.apps.care.forms.needing import WORDING, NeedForm, OfferForm, as_typed
from mulin.apps.care.models import OPEN, Assessment, Ban, Helper, Pair
from mulin.apps.care.queries.mine import helpers_of
from mulin.apps.care.queries.near import nearest
from mulin.apps.care.rules.codes import NEEDS, SLOTS, TIPS, told
from mulin.core import gate
from mulin.core.access.actions.looks import look
from mulin.core.gate import Viewer
from mulin.core.pages import Request, page
from mulin.core.people.models import Person, Purpose
from mulin.core.people.queries import allows
from mulin.core.records.days import local_day
from mulin.core.submit import WRONG, press, submit

VERB = needing.VERB


def _get(request: Request, uuid: UUID) -> tuple[Viewer, Person]:
    viewer = request.viewer
    # More people may read a person than her needs, so the verb must hold where she lives.
    rows = Person.objects.filter(viewer.scope(VERB)).select_related("place", "helper")
    return viewer, gate.get(rows, viewer, "read", uuid=uuid)


def _show(request: Request, viewer: Viewer, row: Person, status: int = 200, **bound: Form) -> HttpResponse:
    now = timezone.now()
    with look(subjects=[row.uuid], field="care", purpose=PURPOSE, by=viewer, now=now):
        stands = Assessment.objects.filter(person=row, ended_at=None).first()
    helper: Helper | None = getattr(row, "helper", None)
    helper = helper if helper and helper.left_at is None else None
    today = local_day(now)
    agreed = stands is not None or allows(row, Purpose.CARE, now=now)  # taking it back ends the assessment
    needed = as_typed(stands, ("needs", "tips", "slots")) | {"expires_on": None} if stands else {}
    needed = {name: value for name, value in needed.items() if value is not None}
    offered = as_typed(helper, ("skills", "dialects", "slots")) if helper else {}
    about = Pair.objects.filter(Q(person=row) | Q(helper__person=row), Q(state__in=OPEN) | Q(parted=True))
    pairs = list(about.select_related("person", "helper__person").order_by("pk"))
    context: dict[str, Any] = {
        "person": row,
        "today": today,
        "stands": stands,
        "needs": told(stands.needs, NEEDS) if stands else [],
        "tips": told(stands.tips, TIPS) if stands else [],
        "slots": told(stands.slots, SLOTS) if stands else [],
        "helper": helper,
        "skills": told(helper.skills, NEEDS) if helper else [],
        "helped_by": [pair for pair in pairs if pair.person_id == row.pk],
        "helps": [pair for pair in pairs if pair.person_id != row.pk],
        "contacts": nearest(row.place_path),
        "bans": gate.visible(Ban.objects.filter(Q(person=row) | Q(helper__person=row)), viewer, "read").select_related(
            "person", "helper__person", "reason"
        ),
        "need_form": NeedForm(initial=needed, today=today, agreed=agreed),
        "offer_form": OfferForm(initial=offered, auto_id="offer_%s"),
        **bound,
    }
    return render(request, "care/person.html", context, status=status)


@page(verb=VERB)
def person(request: Request, uuid: UUID) -> HttpResponse:
    """Everything of hers that has to do with helping."""
    viewer, row = _get(request, uuid)
    return _show(request, viewer, row)


@page(verb=VERB, get=False, post=True)
def assess(request: Request, uuid: UUID) -> HttpResponse:
    """Write down what she needs."""
    (viewer, row), now = _get(request, uuid), timezone.now()
    form = NeedForm(request.POST, today=local_day(now), agreed=allows(row, Purpose.CARE, now=now))
    if form.is_valid():
        wording = str(WORDING) if form.cleaned_data.get("agreed") else ""
        with submit(form):
            needing.assess(person=row, said=form.said(), wording=wording, by=viewer, now=now)
            messages.success(request, _("记下了。下一步：算一份结对方案。"))
            return redirect("care:person", uuid)
    return _show(request, viewer, row, WRONG, need_form=form)


@page(verb=VERB, get=False, post=True)
def enlist(request: Request, uuid: UUID) -> HttpResponse:
    """Write down that she helps."""
    viewer, row = _get(request, uuid)
    form = OfferForm(request.POST, request.FILES, auto_id="offer_%s")
    if form.is_valid():
        with submit(form):
            needing.enlist(person=row, said=form.said(), by=viewer, now=timezone.now(), **form.face())
            messages.success(request, _("记下了，多谢愿意帮忙。"))
            return redirect("care:person", uuid)
    return _show(request, viewer, row, WRONG, offer_form=form)


@page(verb=VERB, get=False, post=True)
def leave(request: Request, uuid: UUID) -> HttpResponse:
    """She stops helping; whom she helped are looked after at once."""
    viewer, row = _get(request, uuid)
    helper = gate.get(Helper.objects.select_related("person"), viewer, "read", person=row)
    with press(request, messages.WARNING):
        run = leaving.leave(helper=helper, by=viewer, now=timezone.now())
        if run is None:
            messages.success(request, _("记下了。"))
            return redirect("care:person", uuid)
        messages.success(request, _("记下了，那几户的资料从现在起看不到了。下面是谁来接。"))
        return redirect("care:run", run.uuid)
    return redirect("care:person", uuid)


@page(verb=VERB, get=False, post=True)
def manages(request: Request, uuid: UUID) -> HttpResponse:
    """She needs no helper any more."""
    viewer, row = _get(request, uuid)
    leaving.needs_nobody(person=row, by=viewer, now=timezone.now())
    messages.success(request, _("记下了。"))
    return redirect("care:person", uuid)


@page(verb=VERB)
def door(request: Request, uuid: UUID) -> HttpResponse:
    """The card behind her door."""
    (_viewer, row), now = _get(request, uuid), timezone.now()
    return paper.door(request, row, nearest(row.place_path), helpers_of(row), today=local_day(now))
