"""Staff pages for a community's logo and colours: choose, preview, download the files for the print shop."""

from __future__ import annotations

from functools import partial
from urllib.parse import urlencode

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.press.actions.branding import PUBLISH_PERMISSION, choose_logo
from mulin.apps.press.desk.articles import LAYOUT
from mulin.apps.press.forms.branding import LogoForm
from mulin.apps.press.models import Identity
from mulin.apps.press.paper.branding import build_drawing_page, load_logo_fonts
from mulin.apps.press.paper.print_shop_kit import build_print_shop_kit
from mulin.apps.press.queries.branding import (
    build_contact_details,
    build_default_logo,
    find_chosen_logo,
    find_community_by_code,
    get_community_logo,
    get_notice_board_heading,
    list_door_plates,
)
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.pdf_response import build_pdf_unavailable_response, render_pdf_response
from mulin.core.forms.concurrent_edits import bind_edit_form, get_form_snapshot
from mulin.core.places.models import Place
from mulin.core.places.queries import find_subdistrict, list_permitted_communities
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import to_public_url
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error
from mulin.core.workbench import Cell, Column, Link, Listing, serve_list
from mulin.engines import identity, typeset

LOGO_FIELDS = ("name", "name_en", "hue", "motif")


def _get_managed_community_or_404(request: Request, code: str) -> Place:
    place = find_community_by_code(code)
    if place is None or not request.viewer.can(PUBLISH_PERMISSION, place.path):
        raise Http404
    return place


@declare_page_access(verb=PUBLISH_PERMISSION)
def list_community_logos(request: Request) -> HttpResponse:
    """List the logos of the viewer's communities, or redirect to the only one."""
    communities = list(list_permitted_communities(request.viewer, PUBLISH_PERMISSION))
    subdistrict = find_subdistrict()
    if len(communities) == 1:
        return redirect("press:face", communities[0].code)

    chosen_on = {
        place_id: to_local_date(chosen_at)
        for place_id, chosen_at in Identity.objects.filter(place__in=communities).values_list("place_id", "chosen_at")
    }

    def draw_logo(place: Place) -> Cell:
        logo_url = reverse("press:picture", args=[place.code, "lying"])  # the horizontal version
        return Cell(format_html('<img class="logo" src="{}" width="208" height="56" alt="">', logo_url))

    links = []
    if request.viewer.can_somewhere("map.edit"):
        links.append(Link(_("指路牌和导览图"), reverse("press:signs"), "map-pin"))
    if subdistrict and request.viewer.can(PUBLISH_PERMISSION, subdistrict.path):
        links.append(Link(_("街道首页照片"), reverse("press:home_photo", args=[subdistrict.code]), "image"))

    listing = Listing(
        title=gettext_lazy("社区标识"),
        subtitle=_("网页、信纸、胸牌、门牌和指路牌统一使用"),
        rows=communities,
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


@declare_page_access(verb=PUBLISH_PERMISSION, post=True)
def edit_community_logo(request: Request, code: str) -> HttpResponse:
    """Show, preview or save a community's logo choices; a preview stores nothing."""
    place = _get_managed_community_or_404(request, code)
    logo = find_chosen_logo(place)
    build_form = partial(LogoForm, initial=_build_initial_values(place, logo))

    # The live preview sends the choices in the query string. The preview button, named "look", posts them.
    is_preview = "motif" in request.GET or "look" in request.POST
    if is_preview:
        is_fragment = request.method == "GET" and request.headers.get("HX-Request")
        template = "press/face_seen.html" if is_fragment else "press/face.html"
        preview_form = build_form(request.POST or request.GET)
        return render(request, template, _build_logo_context(request, place, logo, preview_form))

    if request.method != "POST":
        return render(request, "press/face.html", _build_logo_context(request, place, logo, build_form()))

    # `bind_edit_form` merges in what a colleague has saved since the page was opened, or reports a conflict.
    form = bind_edit_form(build_form, request)
    if form.is_valid():
        with refusal_as_form_error(form):
            choose_logo(place=place, by=request.viewer, now=timezone.now(), **form.cleaned_data)
            messages.success(request, _("标识已启用。网页立即更换，此后的印刷品使用新标识。"))
            return redirect("press:face", code)

    context = _build_logo_context(request, place, logo, form)
    return render(request, "press/face.html", context, status=INVALID_FORM_STATUS)


def _build_initial_values(place: Place, logo: Identity | None) -> dict[str, object]:
    face = logo.face if logo else build_default_logo(place)  # a face is the set of choices that make a logo
    choices = {name: getattr(face, name) for name in LOGO_FIELDS}
    # With this version, `choose_logo` refuses if a colleague saves while the request is being handled.
    return {**choices, "based_on": logo.version if logo else 0}


def _build_logo_context(request: Request, place: Place, logo: Identity | None, form: LogoForm) -> dict[str, object]:
    """Build the logo page's context; its picture shows the form's choices if they are valid, else the current ones."""
    has_valid_input = form.is_valid()
    values = form.cleaned_data if has_valid_input else form.initial
    shown_choices = {name: values[name] for name in LOGO_FIELDS}

    # The snapshot tells `bind_edit_form` what was stored when the page was opened. A posted form carries it along.
    snapshot_form = form if request.method == "POST" else LogoForm(initial=form.initial)
    return {
        "place": place,
        "form": form,
        "snapshot": get_form_snapshot(snapshot_form),
        "stored_logo": logo,
        "shown_choices": shown_choices,
        "picture_query": urlencode(shown_choices),
        "is_unsaved": has_valid_input,
    }


@declare_page_access(verb=PUBLISH_PERMISSION)
def download_style_guide(request: Request, code: str) -> HttpResponse:
    """Serve the one-sheet style guide, as SVG or PDF, of the chosen logo or the one being previewed."""
    place = _get_managed_community_or_404(request, code)
    now = timezone.now()
    if "motif" in request.GET:
        preview_form = LogoForm(request.GET)
        if not preview_form.is_valid():
            raise Http404
        face = identity.Face(**{name: preview_form.cleaned_data[name] for name in LOGO_FIELDS})
    else:
        face = get_community_logo(place)

    try:
        style_guide = identity.guide(
            face,
            load_logo_fonts(),
            _get_contact_details(request, place),
            get_notice_board_heading(place),
            rooms=list_door_plates(place, now),
        )
    except typeset.NoFont as reason:
        return build_pdf_unavailable_response(reason)

    if "pdf" in request.GET:
        return render_pdf_response(
            "drawn", build_drawing_page(style_guide), file=f"face-{place.code}", discloses=NOBODY
        )

    return HttpResponse(style_guide.svg(), content_type="image/svg+xml")


def _get_contact_details(request: Request, place: Place) -> identity.Contact:
    return build_contact_details(place, to_public_url(request.build_absolute_uri("/")))


@declare_page_access(verb=PUBLISH_PERMISSION)
def download_print_shop_kit(request: Request, code: str) -> HttpResponse:
    """Serve the ZIP of a community's logo files for the print shop."""
    place = _get_managed_community_or_404(request, code)
    try:
        zip_bytes = build_print_shop_kit(place, to_public_url(request.build_absolute_uri("/")), timezone.now())
    except (typeset.NoFont, Refusal) as reason:
        return build_pdf_unavailable_response(reason)

    response = HttpResponse(zip_bytes, content_type="application/zip")
    return mark_as_download(response, f"face-{place.code}.zip", discloses=NOBODY)
