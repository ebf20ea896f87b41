"""A community's public style sheet and logo images, cacheable by browsers and proxies."""

from __future__ import annotations

import hashlib
from collections.abc import Callable

from django.http import Http404, HttpResponse
from django.utils.cache import get_conditional_response, patch_cache_control
from django.utils.http import quote_etag

from mulin.apps.press.paper.branding import load_logo_fonts
from mulin.apps.press.queries.branding import (
    DEFAULT_HUE_AND_MOTIF,
    build_default_logo,
    find_chosen_logo,
    find_community_by_code,
)
from mulin.core.exports.pdf_response import build_pdf_unavailable_response
from mulin.core.web.pages import Request, declare_page_access
from mulin.engines import identity, typeset
from mulin.engines.identity import lockups

HOUR = 3600
SVG = "image/svg+xml"
CSS = "text/css; charset=utf-8"
LOGO_VARIANTS: dict[str, Callable[[identity.Face], str]] = {
    "favicon": identity.favicon,
    "mark": lambda face: lockups.draw_logo_without_text(face).svg(),
    "lying": lambda face: lockups.lying(face, load_logo_fonts()).svg(),
    "lying-reversed": lambda face: lockups.lying(face, load_logo_fonts(), "reversed").svg(),
    "standing": lambda face: lockups.draw_vertical_logo(face, load_logo_fonts()).svg(),
    "small": lambda face: lockups.draw_small_logo(face, load_logo_fonts()).svg(),
}


def _build_cacheable_response(request: Request, text: str, content_type: str) -> HttpResponse:
    """Build a response that may be cached publicly for an hour and then revalidated by ETag."""
    response = HttpResponse(text, content_type=content_type)
    response["ETag"] = quote_etag(hashlib.sha256(text.encode()).hexdigest()[:20])
    patch_cache_control(response, public=True, max_age=HOUR)
    return get_conditional_response(request, etag=response["ETag"], response=response) or response


def _get_logo_or_404(code: str) -> identity.Face:
    place = find_community_by_code(code)
    if place is None:
        raise Http404
    logo = find_chosen_logo(place)
    return logo.face if logo else build_default_logo(place)


@declare_page_access(everybody=True)
def serve_community_css(request: Request, code: str) -> HttpResponse:
    """Serve a community's colours as CSS, to be linked after the portal's own style sheets."""
    return _build_cacheable_response(request, identity.theme(_get_logo_or_404(code)), CSS)


@declare_page_access(everybody=True)
def serve_logo_svg(request: Request, code: str, name: str) -> HttpResponse:
    """Serve a variant of a community's logo as SVG, with or without its name."""
    if name not in LOGO_VARIANTS:
        raise Http404
    try:
        return _build_cacheable_response(request, LOGO_VARIANTS[name](_get_logo_or_404(code)), SVG)
    except typeset.NoFont as reason:
        return build_pdf_unavailable_response(reason)


@declare_page_access(everybody=True)
def serve_motif_sprite(request: Request) -> HttpResponse:
    """Serve all logo motifs as one SVG sprite, each under its code, for the motif picker."""
    default_hue, _motif = DEFAULT_HUE_AND_MOTIF
    return _build_cacheable_response(request, lockups.render_motif_sprite(default_hue), SVG)
