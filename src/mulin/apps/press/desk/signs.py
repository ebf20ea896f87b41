"""Staff pages for street signs: which are outdated, which are to be made, and what each says today."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.press.actions import signs
from mulin.apps.press.actions.signs import VERB
from mulin.apps.press.forms.signs import SignForm
from mulin.apps.press.models import Sign, SignState
from mulin.apps.press.paper.identity import page_of
from mulin.apps.press.paper.signs import drawn
from mulin.apps.press.queries.signs import USUAL, Spot, wrong_ones
from mulin.apps.press.table import sign_table
from mulin.core import gate
from mulin.core.exports import NOBODY
from mulin.core.pages import Request, page
from mulin.core.pdf_response import as_pdf, not_printed
from mulin.core.places.models import Need
from mulin.core.places.queries import communities_for, community_title
from mulin.core.places.walking import on
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal
from mulin.core.saving import saved
from mulin.core.submit import press, status, submit
from mulin.engines import typeset

ROWS = 25


@page(verb=VERB)
def sign_list(request: Request) -> HttpResponse:
    """Those that became wrong first."""
    viewer, now = request.viewer, timezone.now()
    mine = gate.visible(Sign.objects.all(), viewer, "desk")
    rows = mine.exclude(state=SignState.GONE).order_by("place_path", "state", "pk")
    if file := saved(request, "指路牌", lambda: sign_table(rows), discloses=NOBODY):
        return file
    shown = Paginator(rows, ROWS).get_page(request.GET.get("page"))
    context = {
        "page": shown,
        "rows": [(row, community_title(row.place_path)) for row in shown],
        "wrongs": [(one, community_title(one.sign.place_path)) for one in wrong_ones(mine, now)],
    }
    return render(request, "press/signs.html", context)


@page(verb=VERB, post=True)
def new(request: Request) -> HttpResponse:
    """Say where it stands; what it says is worked out."""
    viewer, now = request.viewer, timezone.now()
    mine = communities_for(viewer, VERB)
    needs = [(need.code, need.title) for need in Need.objects.filter(on(local_day(now))).order_by("order")]
    first = {"kind": "post", "needs": [code for code, _name in needs if code in USUAL], "heading": 0}
    form = SignForm(request.POST or None, communities=mine, needs=needs, initial=first)
    if form.is_valid():
        data = form.cleaned_data
        lon, lat = data["point"]
        spot = Spot(lon, lat, data["heading"])
        asked = {name: data[name] for name in ("kind", "name", "needs", "key")}
        with submit(form):
            row = signs.plan(place=data["community"], spot=spot, by=viewer, now=now, **asked)
            messages.success(request, _("算好了。看一看，印出来就可以去立。"))
            return redirect("press:sign", row.uuid)
    return render(request, "press/sign_new.html", {"form": form}, status=status(request))


def _row(request: Request, uuid: UUID) -> Sign:
    viewer = request.viewer
    return gate.get(Sign.objects.select_related("place"), viewer, "desk", uuid=uuid)


@page(verb=VERB)
def sign(request: Request, uuid: UUID) -> HttpResponse:
    """One sign: how it is to be made today, and what is wrong of the one that stands."""
    row, now = _row(request, uuid), timezone.now()
    wrongs = wrong_ones(Sign.objects.filter(pk=row.pk), now)
    context = {
        "sign": row,
        "community": community_title(row.place_path),
        "reasons": wrongs[0].reasons if wrongs else [],
    }
    return render(request, "press/sign.html", context)


@page(verb=VERB)
def sign_picture(request: Request, uuid: UUID) -> HttpResponse:
    """The panel as a picture; with `?pdf` with bleed and cut marks, for the print shop."""
    row = _row(request, uuid)
    try:
        panel = drawn(row, timezone.now())
    except (typeset.NoFont, Refusal) as reason:
        return not_printed(reason)
    if "pdf" in request.GET:
        return as_pdf("drawn", page_of(panel, cut=True), file=f"sign-{row.kind}-{row.pk}", discloses=NOBODY)
    return HttpResponse(panel.svg(), content_type="image/svg+xml")


@page(verb=VERB, get=False, post=True)
def sign_do(request: Request, uuid: UUID, what: str) -> HttpResponse:
    """It stands there now, or not any more."""
    viewer, now, row = request.viewer, timezone.now(), _row(request, uuid)
    with press(request):
        if what == "up":
            signs.put_up(sign=row, by=viewer, now=now)
            messages.success(request, _("记下了：今天立好的。"))
        else:
            signs.take_down(sign=row, by=viewer, now=now)
            messages.success(request, _("记下了：拆了。"))
    return redirect("press:signs")
