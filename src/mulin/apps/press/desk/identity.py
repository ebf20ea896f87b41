"""Staff pages for a community's logo and colours: choose, preview, download the files for the print shop."""

from __future__ import annotations

from urllib.parse import urlencode

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.identity import VERB, choose
from mulin.apps.press.desk.articles import LAYOUT
from mulin.apps.press.forms.identity import FaceForm
from mulin.apps.press.models import Identity
from mulin.apps.press.paper.identity import page_of, types
from mulin.apps.press.paper.kit import parcel
from mulin.apps.press.queries.identity import board, chosen, community, contact, face_of, rooms, usual
from mulin.core.exports import NOBODY, mark_as_download
from mulin.core.pages import Request, declare_page_access
from mulin.core.pdf_response import build_pdf_unavailable_response, render_pdf_response
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, list_permitted_communities
from mulin.core.records.days import to_local_date
from mulin.core.refusals import Refusal
from mulin.core.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Cell, Column, Link, Listing, serve_list
from mulin.engines import identity, typeset

CHOICES = ("name", "name_en", "hue", "motif")


def _mine(request: Request, code: str) -> Place:
    place = community(code)
    if place is None or not request.viewer.can(VERB, place.path):
        raise Http404
    return place


@declare_page_access(verb=VERB)
def faces(request: Request) -> HttpResponse:
    """List the logos of the viewer's communities, or redirect to the only one."""
    mine, whole = list(list_permitted_communities(request.viewer, VERB)), find_subdistrict()
    if len(mine) == 1:
        return redirect("press:face", mine[0].code)
    chosen_on = {
        key: to_local_date(at)
        for key, at in Identity.objects.filter(place__in=mine).values_list("place_id", "chosen_at")
    }

    def draw_logo(place: Place) -> Cell:
        return Cell(
            format_html(
                '<img class="logo" src="{}" width="208" height="56" alt="">',
                reverse("press:picture", args=[place.code, "lying"]),
            )
        )

    links = (
        [Link(_("指路牌和导览图"), reverse("press:signs"), "map-pin")]
        if request.viewer.can_somewhere("map.edit")
        else []
    )
    if whole and request.viewer.can(VERB, whole.path):
        links.append(Link(_("街道首页照片"), reverse("press:home_photo", args=[whole.code]), "image"))
    listing = Listing(
        title=gettext_lazy("社区标识"),
        subtitle=_("网页、信纸、胸牌、门牌和指路牌统一使用"),
        rows=mine,
        columns=[
            Column(_("社区"), lambda place: Cell(place.title, reverse("press:face", args=[place.code]))),
            Column(_("标志"), draw_logo),
            Column(_("设定日期"), lambda place: chosen_on.get(place.pk) or Cell(_("未设定"), style="tag tag--gold")),
            Column(
                _("首页照片"),
                lambda place: Cell(_("查看"), reverse("press:home_photo", args=[place.code]), style="link"),
            ),
            Column(
                _("操作"), lambda place: Cell(_("下载印刷文件"), reverse("press:kit", args=[place.code]), style="link")
            ),
        ],
        export=None,
        links=links,
        layout=LAYOUT,
    )
    return serve_list(request, listing)


@declare_page_access(verb=VERB, post=True)
def face(request: Request, code: str) -> HttpResponse:
    """Show, preview or save a community's logo choices; a preview stores nothing."""
    place = _mine(request, code)
    row, status = chosen(place), 200
    now = row.face if row else usual(place)
    first = {name: getattr(now, name) for name in CHOICES}
    trying = "motif" in request.GET or "look" in request.POST
    form = FaceForm(
        request.POST or (request.GET if trying else None), initial={**first, "based_on": row.version if row else 0}
    )
    if request.method == "POST" and not trying:
        status = INVALID_FORM_STATUS
        if form.is_valid():
            with refusal_as_form_error(form):
                choose(place=place, by=request.viewer, now=timezone.now(), **form.cleaned_data)
                messages.success(request, _("标识已启用。网页立即更换，此后的印刷品使用新标识。"))
                return redirect("press:face", code)
    sent = form.is_bound and form.is_valid()
    seen = {name: form.cleaned_data[name] for name in CHOICES} if sent else first
    context = {
        "place": place, "form": form, "row": row, "seen": seen, "query": urlencode(seen), "trying": sent,
    }  # fmt: skip
    part = trying and request.method == "GET" and request.headers.get("HX-Request")
    return render(request, "press/face_seen.html" if part else "press/face.html", context, status=status)


@declare_page_access(verb=VERB)
def guide(request: Request, code: str) -> HttpResponse:
    """Serve the one-sheet style guide, as SVG or PDF, of the chosen logo or the one being previewed."""
    place, now = _mine(request, code), timezone.now()
    asked = FaceForm(request.GET) if "motif" in request.GET else None
    if asked is not None and not asked.is_valid():
        raise Http404
    wanted = {name: asked.cleaned_data[name] for name in CHOICES} if asked else None
    shown = identity.Face(**wanted) if wanted else face_of(place)
    try:
        drawn = identity.guide(shown, types(), _contact(request, place), board(place), rooms=rooms(place, now))
    except typeset.NoFont as reason:
        return build_pdf_unavailable_response(reason)
    if "pdf" in request.GET:
        return render_pdf_response("drawn", page_of(drawn), file=f"face-{place.code}", discloses=NOBODY)
    return HttpResponse(drawn.svg(), content_type="image/svg+xml")


def _contact(request: Request, place: Place) -> identity.Contact:
    return contact(place, request.build_absolute_uri("/"))


@declare_page_access(verb=VERB)
def kit(request: Request, code: str) -> HttpResponse:
    """Serve the ZIP of a community's logo files for the print shop."""
    place = _mine(request, code)
    try:
        data = parcel(place, request.build_absolute_uri("/"), timezone.now())
    except (typeset.NoFont, Refusal) as reason:
        return build_pdf_unavailable_response(reason)
    response = HttpResponse(data, content_type="application/zip")
    return mark_as_download(response, f"face-{place.code}.zip", discloses=NOBODY)
