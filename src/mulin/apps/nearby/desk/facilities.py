"""Facilities at the desk: finding, adding, changing."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.db.models import Count, Q
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.actions import facilities
from mulin.apps.nearby.actions.facilities import VERB, Facts
from mulin.apps.nearby.desk.placing import Placing, placing
from mulin.apps.nearby.forms.desk import ErrandForm, FacilityForm, PictureForm
from mulin.apps.nearby.rules.drawing import Frame
from mulin.apps.nearby.rules.points import read_points
from mulin.apps.nearby.table import facility_table
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.pages import Request, page
from mulin.core.places.models import Facility, Need, Place
from mulin.core.places.opening_hours import said
from mulin.core.places.opening_hours_parser import kept
from mulin.core.places.queries import communities_for, community_path
from mulin.core.places.walking import Ground, ground, on
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal
from mulin.core.saving import saved
from mulin.core.submit import WRONG, submit

ROWS = 25


def needs() -> list[tuple[str, str]]:
    """The needs of today, to choose from."""
    return [(need.code, need.title) for need in Need.objects.filter(on(local_day(timezone.now()))).order_by("order")]


@page(verb=VERB)
def picture(request: Request) -> HttpResponse:
    """A piece of the map as a picture: the one that is a button in forms."""
    known, at = ground(timezone.now()), read_points(request.GET.get("at", ""))
    half, points = request.GET.get("half", ""), read_points(request.GET.get("points", ""))
    if known is None or not at or points is None or not half.isdecimal() or not 0 < int(half) <= 3000:
        raise Http404
    shown = Frame(*map_svg.spot_of(known, *at[0]), int(half))
    drawn = map_svg.picture(known, shown, points, label=_("地图"))
    return HttpResponse(drawn, content_type="image/svg+xml")


@page(verb=VERB)
def facility_list(request: Request) -> HttpResponse:
    """Everything one can walk to, by need and words."""
    viewer = request.viewer
    need, words = (request.GET.get(name, "").replace("\x00", "")[:60] for name in ("need", "q"))
    rows = Facility.objects.filter(viewer.scope(VERB)).filter(on(local_day(timezone.now())))
    if need:
        rows = rows.filter(need=need)
    if words.strip():
        rows = rows.filter(Q(name__icontains=words.strip()) | Q(name_en__icontains=words.strip()))
    rows = rows.annotate(waiting=Count("reports", filter=Q(reports__looked_at=None))).order_by(
        "place_path", "need", "pk"
    )
    if file := saved(request, "设施名单", lambda: facility_table(rows), discloses=NOBODY):
        return file
    known = dict(needs())
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {
        "page": shown,
        "rows": [(row, known.get(row.need, ""), said(kept(row.hours))) for row in shown],
        "needs": known.items(),
        "need": need,
        "words": words,
    }
    return render(request, "nearby/facilities.html", context)


def _map(request: Request, known: Ground | None, near: Place | None, row: Facility | None) -> Placing:
    if known is None or near is None:
        raise Http404
    points = [(row.lon_e7, row.lat_e7)] if row else []
    start = points[0] if points else (near.lon_e7 or known.net.origin[0], near.lat_e7 or known.net.origin[1])
    return placing(known, request.POST, start=(int(start[0]), int(start[1])), points=points)


def _said(data: dict[str, Any]) -> Facts:
    (lon, lat), *_more = data["points"]
    return Facts(
        need=data["need"],
        name=data["name"],
        place_path=data["community"].path,
        lat_e7=lat,
        lon_e7=lon,
        source=data["source"],
        name_en=data["name_en"],
        phone=data["phone"],
        hours=data["hours"],
        capacity=data["capacity"],
        step_free=data["step_free"],
        checked_on=local_day(timezone.now()),
    )


def _doors(form: Any, shown: Placing) -> str:
    """Put points in place of the doors that were typed, in the place the form names; what is wrong, if anything."""
    name = "community" if "community" in form.fields else "place"
    home = form.fields[name].queryset.filter(code=form.data.get(name, "").replace("\x00", "")).first()
    try:
        if home and shown.read_doors(form.data.get("points", "").replace("\x00", ""), home.path):
            form.data["points"] = shown.text
    except Refusal as no:
        shown.points = []
        return str(no)
    return ""


def pressed(request: Request, form: Any, shown: Placing) -> bool:
    """Whether only the map was pressed: then the form shows the new points and nothing is wrong yet."""
    if request.method != "POST":
        return False
    form.data = form.data.copy()
    wrong = _doors(form, shown) if form.is_bound else ""
    if not shown.press(request.POST):
        if wrong:
            form.errors.pop("points", None)
            form.add_error("points", wrong)
        return False
    form.errors.clear()  # what is not sent yet is not wrong
    form.cleaned_data = {}
    if wrong and not shown.points:  # a door that was not found stays as it was typed
        form.add_error("points", wrong)
    else:
        form.data["points"] = shown.text
    return True


@page(verb=VERB, post=True)
def new(request: Request) -> HttpResponse:
    """Add a facility: press where it is, say what it is."""
    viewer, now = request.viewer, timezone.now()
    mine = communities_for(viewer, VERB)
    asked = request.POST.get("community") or request.GET.get("community", "")
    near = mine.filter(code=asked.replace("\x00", "")).first() or mine.first()
    shown = _map(request, ground(now), near, None)
    first = {"community": near.code if near else "", "need": request.GET.get("need", "")}
    form = FacilityForm(request.POST or None, communities=mine, needs=needs(), initial=first)
    status = 200
    if not pressed(request, form, shown) and request.method == "POST":
        status = WRONG
        if form.is_valid():
            with submit(form):
                row = facilities.add_facility(
                    said=_said(form.cleaned_data), by=viewer, now=now, key=form.cleaned_data["key"]
                )
                messages.success(request, _("放上地图了：%(name)s。") % {"name": row.name})
                return redirect("nearby:keep", row.uuid)
    return render(request, "nearby/facility_new.html", {"form": form, "placing": shown}, status=status)


def row_of(request: Request, uuid: UUID) -> Facility:
    """The facility, for those who may change it."""
    viewer = request.viewer
    row = gate.get(Facility.objects.all(), viewer, "read", uuid=uuid)
    gate.need(viewer, "change", row)
    return row


@page(verb=VERB, post=True)
def keep(request: Request, uuid: UUID) -> HttpResponse:
    """One facility with everything that is said of it."""
    row = row_of(request, uuid)
    form, shown = _facts(request, row)
    status = 200
    if not pressed(request, form, shown) and request.method == "POST":
        status = WRONG
        if form.is_valid():
            viewer, now = request.viewer, timezone.now()
            based_on, said = form.cleaned_data["based_on"], _said(form.cleaned_data)
            with submit(form):
                facilities.change_facility(facility=row, said=said, by=viewer, now=now, based_on=based_on)
                messages.success(request, _("改好了。"))
                return redirect("nearby:keep", uuid)
    return show(request, row, status, form=form, placing=shown)


def _facts(request: Request, row: Facility) -> tuple[FacilityForm, Placing]:
    home = Place.objects.filter(path=community_path(row.place_path)).first()
    shown = _map(request, ground(timezone.now()), home, row)
    first = {name: getattr(row, name) for name in facilities.EDITED}
    first["hours"] = said(kept(row.hours)) if row.hours else ""
    first |= {"community": home.code if home else "", "points": shown.text, "based_on": facilities.version(row)}
    viewer = request.viewer
    data = request.POST if "points" in request.POST else None
    return FacilityForm(data, communities=communities_for(viewer, VERB), needs=needs(), initial=first), shown


def show(request: Request, row: Facility, status: int = 200, **forms: Any) -> HttpResponse:
    """The page of one facility; forms that were sent stand in it as they were typed."""
    if "form" not in forms:
        forms["form"], forms["placing"] = _facts(request, row)
    context = {
        "facility": row,
        "reports": row.reports.filter(looked_at=None).order_by("at"),
        "errands": row.errands.all(),
        "pictures": row.pictures.select_related("file"),
        "errand_form": ErrandForm(auto_id="errand-%s"),
        "picture_form": PictureForm(auto_id="picture-%s"),
        **forms,
    }
    return render(request, "nearby/facility_desk.html", context, status=status)
