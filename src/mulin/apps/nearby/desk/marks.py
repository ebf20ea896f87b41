"""Staff pages for adding and removing local corrections to the map."""

from __future__ import annotations

import json
from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import marks
from mulin.apps.nearby.actions.marks import VERB
from mulin.apps.nearby.desk.facilities import pressed
from mulin.apps.nearby.desk.placing import placing
from mulin.apps.nearby.forms.desk import MarkForm
from mulin.apps.nearby.queries.mark_preview import preview
from mulin.core import gate
from mulin.core.pages import Request, page
from mulin.core.places.models import EditKind, Place, WayEdit
from mulin.core.places.opening_hours import said
from mulin.core.places.opening_hours_parser import kept
from mulin.core.places.queries import communities_for, community_title
from mulin.core.places.walking import ground, on
from mulin.core.records.days import local_day
from mulin.core.submit import WRONG, submit

ROWS = 25
WANTS = {EditKind.GATE.value: "hours", EditKind.PATH.value: "steps"}  # fields that only one kind has


@page(verb=VERB)
def mark_list(request: Request) -> HttpResponse:
    """The marks that hold today."""
    viewer = request.viewer
    rows = (
        WayEdit.objects.filter(viewer.scope(VERB)).filter(on(local_day(timezone.now()))).order_by("place_path", "-pk")
    )
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {
        "page": shown,
        "rows": [(row, community_title(row.place_path), said(kept(row.hours)) if row.hours else "") for row in shown],
        "kinds": EditKind.choices,
    }
    return render(request, "nearby/marks.html", context)


@page(verb=VERB, post=True)
def new(request: Request, kind: str) -> HttpResponse:
    """Mark something: press where it is, say how one knows, see what it would change, save."""
    viewer, now = request.viewer, timezone.now()
    known, mine = ground(now), communities_for(viewer, VERB)
    if kind not in EditKind.values or known is None:
        raise Http404
    near: Place | None = mine.filter(code=request.POST.get("community", "").replace("\x00", "")).first() or mine.first()
    start = (near.lon_e7, near.lat_e7) if near and near.lon_e7 and near.lat_e7 else known.net.origin
    middle = (int(start[0]), int(start[1]))
    shown = placing(known, request.POST, start=middle, points=[], many=kind == EditKind.PATH)
    form = MarkForm(request.POST or None, communities=mine, initial={"community": near.code if near else ""})
    for name in {"hours", "steps"} - {WANTS.get(kind)}:
        del form.fields[name]
    status, effect = 200, None
    only_the_map = pressed(request, form, shown)
    # The button carries what was previewed, so a point or hour changed afterwards is previewed again.
    seen = "|".join(form.data.get(name, "") for name in ("points", "hours", "steps"))
    if not only_the_map and request.method == "POST":
        status = WRONG
        if form.is_valid():
            data = form.cleaned_data
            home = data.pop("community")
            with submit(form):
                asked = {name: data[name] for name in ("hours", "steps") if name in data}
                marks.check_points(kind, data["points"])
                effect = preview(known, WayEdit(kind=kind, points=json.dumps(data["points"]), **asked), now=now)
                if request.POST.get("seen", seen) == seen:
                    marks.mark(kind=kind, place_path=home.path, by=viewer, now=now, **data)
                    messages.success(request, _("标好了，步行时间已经按新的算。"))
                    return redirect("nearby:marks")
                status = 200
    label = EditKind(kind).label
    context = {"form": form, "placing": shown, "label": label, "kind": kind, "preview": effect, "seen": seen}
    return render(request, "nearby/mark_new.html", context, status=status)


@page(verb=VERB, get=False, post=True)
def end(request: Request, uuid: UUID) -> HttpResponse:
    """It is no longer so."""
    viewer = request.viewer
    row = gate.get(WayEdit.objects.all(), viewer, "read", uuid=uuid)
    gate.need(viewer, "change", row)
    marks.unmark(row=row, by=viewer, now=timezone.now())
    messages.success(request, _("去掉了。"))
    return redirect("nearby:marks")
