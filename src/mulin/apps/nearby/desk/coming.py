"""Staff pages for home services."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions import coming as actions
from mulin.apps.nearby.actions.coming import VERB
from mulin.apps.nearby.desk.facilities import needs
from mulin.apps.nearby.forms.desk import ComingForm
from mulin.apps.nearby.models import HomeService
from mulin.apps.nearby.table import coming_table
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.pages import Request, page
from mulin.core.places.queries import community_title, places_for
from mulin.core.places.walking import on
from mulin.core.records.days import local_day
from mulin.core.saving import saved
from mulin.core.submit import status, submit

ROWS = 25


@page(verb=VERB, post=True)
def coming(request: Request) -> HttpResponse:
    """Those who come now, and the form for another."""
    viewer, now = request.viewer, timezone.now()
    mine = places_for(viewer, VERB)
    form = ComingForm(request.POST or None, communities=mine, needs=needs())
    if form.is_valid():
        data = form.cleaned_data
        place = data.pop("community")
        with submit(form):
            row = actions.offer(place=place, by=viewer, now=now, **data)
            messages.success(request, _("加好了：%(name)s。") % {"name": row.name})
            return redirect("nearby:coming")
    rows = (
        HomeService.objects.filter(viewer.scope(VERB)).filter(on(local_day(now))).order_by("place_path", "need", "pk")
    )
    if file := saved(request, "上门服务", lambda: coming_table(rows), discloses=NOBODY):
        return file
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {"form": form, "page": shown, "rows": [(row, community_title(row.place_path)) for row in shown]}
    return render(request, "nearby/coming.html", context, status=status(request))


@page(verb=VERB, get=False, post=True)
def end(request: Request, uuid: UUID) -> HttpResponse:
    """They no longer come."""
    viewer = request.viewer
    row = gate.get(HomeService.objects.all(), viewer, "read", uuid=uuid)
    gate.need(viewer, "change", row)
    actions.end_offer(row=row, by=viewer, now=timezone.now())
    messages.success(request, _("去掉了。"))
    return redirect("nearby:coming")
