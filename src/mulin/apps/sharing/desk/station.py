"""Opening a station, its rules and keepers, and its paper."""

from __future__ import annotations

from datetime import timedelta
from uuid import UUID

from django.contrib import messages
from django.db.models import Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.sharing import paper
from mulin.apps.sharing.actions import setup
from mulin.apps.sharing.desk.line import reader_of
from mulin.apps.sharing.forms import LabelsForm, RuleForm, StationForm
from mulin.apps.sharing.models import Copy, Loan, Station
from mulin.apps.sharing.queries import scanning, stations, stock
from mulin.apps.sharing.queries.catalogue import GONE
from mulin.apps.sharing.queries.loans import JOINS
from mulin.core import gate
from mulin.core.groups.models import Group
from mulin.core.groups.queries import officers
from mulin.core.pages import Request, page
from mulin.core.records.days import local_day, midnight
from mulin.core.refusals import Refusal, need
from mulin.core.submit import press, status, submit

BATCH = 240


@page(verb=stations.VERB, post=True)
def open_station(request: Request) -> HttpResponse:
    """Let a group lend at a place on the map, or hand a station over to another group."""
    viewer, now, form = request.viewer, timezone.now(), StationForm(request.POST or None)
    places = stations.possible(viewer, local_day(now))
    form.offer("facility", places)
    near = viewer.scope(stations.VERB) | Q(place__parent=None)
    form.offer("group", Group.objects.filter(near, ended_on=None).order_by("-place_path", "name"))
    if form.is_valid():
        with submit(form):
            station = setup.open_station(by=viewer, now=now, **form.cleaned_data)
            messages.success(request, _("可以登记书和东西了。在这个组织里任职的人，凭邻里卡就能办借还。"))
            return redirect("sharing:add", station.uuid)
    return render(request, "sharing/open.html", {"form": form}, status=status(request))


@page(signed_in=True, post=True)
def rules(request: Request, uuid: UUID) -> HttpResponse:
    """Who keeps the station, what holds there and why, and a new rule."""
    viewer, now = request.viewer, timezone.now()
    station, today = stations.kept(viewer, uuid, now), local_day(now)
    form = RuleForm(request.POST or None, initial={"starts_on": today})
    if not viewer.can_somewhere("rules.set"):
        form.offer("everywhere", None)
    if form.is_valid():
        with submit(form):
            data = dict(form.cleaned_data)
            code = data.pop("barcode")
            items = {copy.item for copy in scanning.copies(code, station)}
            need(not code or len(items) == 1, _("这些条码不认识，或者不止一件：%(codes)s") % {"codes": code})
            setup.set_rule(station=station, item=next(iter(items), None), by=viewer, now=now, **data)
            messages.success(request, _("记好了。"))
            return redirect("sharing:rules", uuid)
    context = {
        "station": station,
        "form": form,
        "terms": stations.terms_by_kind(station, today).items(),
        "rules": stations.rules(station).select_related("item")[:20],
        "keepers": officers(station.group, today),
        "may_appoint": viewer.can("places.edit", station.group.place_path),
        "may_open": viewer.can(stations.VERB, station.place_path),
    }
    return render(request, "sharing/rules.html", context, status=status(request))


def _labels(request: Request, station: Station) -> HttpResponse:
    """Of a box, of one item, or a batch of what was listed since a day."""
    rows = Copy.objects.filter(home=station).exclude(state__in=GONE).select_related("item").order_by("pk")
    if box := scanning.box(request.GET.get("box", "")):
        return paper.box_label(box, station)
    if found := scanning.copies(request.GET.get("like", ""), station):
        return paper.labels(list(rows.filter(item=found[0].item)[:BATCH]), station)
    form = LabelsForm(request.GET)
    need(form.is_valid(), _("请写哪天起登记的，第几批。"))
    start = (form.cleaned_data["part"] - 1) * BATCH
    return paper.labels(
        list(rows.filter(added_at__gte=midnight(form.cleaned_data["since"]))[start : start + BATCH]), station
    )


@page(signed_in=True)
def sheet(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """The paper of a station."""
    viewer, now = request.viewer, timezone.now()
    station = stations.kept(viewer, uuid, now)
    with press(request, messages.WARNING):
        if what == "late":
            return paper.late(station, viewer, now)
        if what == "new":
            return paper.new_books(station, request.build_absolute_uri(reverse("sharing:catalogue")), now)
        if what == "labels":
            return _labels(request, station)
        if what == "missing" and (running := stock.running(station)):
            return paper.missing(running, now)
        if what == "slip":
            reader = reader_of(request, timedelta(minutes=30))
            if reader is None:
                raise Refusal(_("隔得太久了，请再扫一次卡。"))
            hers = gate.visible(Loan.objects.filter(person=reader, station=station), viewer, "desk")
            return paper.slip(reader, list(hers.select_related(*JOINS).order_by("due_on", "pk")), now)
        raise Http404
    return redirect(f"{reverse('sharing:line')}?at={station.uuid}")
