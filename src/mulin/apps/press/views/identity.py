"""A community's public style sheet and logo images, cacheable by browsers and proxies."""

from __future__ import annotations

import hashlib
from collections.abc import Callable

from django.http import Http404, HttpResponse
from django.utils.cache import get_conditional_response, patch_cache_control
from django.utils.http import quote_etag

from mulin.apps.press.paper.identity import types
from mulin.apps.press.queries.identity import PLAIN, chosen, community, usual
from mulin.core.pages import Request, declare_page_access
from mulin.core.pdf_response import build_pdf_unavailable_response
from mulin.engines import identity, typeset
from mulin.engines.identity import lockups

HOUR = 3600
SVG, CSS = "image/svg+xml", "text/css; charset=utf-8"
DRAWN: dict[str, Callable[[identity.Face], str]] = {
    "favicon": identity.favicon,
    "mark": lambda face: lockups.badge(face).svg(),
    "lying": lambda face: lockups.lying(face, types()).svg(),
    "lying-reversed": lambda face: lockups.lying(face, types(), "reversed").svg(),
    "standing": lambda face: lockups.standing(face, types()).svg(),
    "small": lambda face: lockups.small(face, types()).svg(),
}


def _kept(request: Request, text: str, kind: str) -> HttpResponse:
    """Build a response that may be cached publicly for an hour and then revalidated by ETag."""
    response = HttpResponse(text, content_type=kind)
    response["ETag"] = quote_etag(hashlib.sha256(text.encode()).hexdigest()[:20])
    patch_cache_control(response, public=True, max_age=HOUR)
    return get_conditional_response(request, etag=response["ETag"], response=response) or response


def _face(code: str) -> identity.Face:
    place = community(code)
    if place is None:
        raise Http404
    row = chosen(place)
    return row.face if row else usual(place)


@declare_page_access(everybody=True)
def theme(request: Request, code: str) -> HttpResponse:
    """Serve a community's colours as CSS, to be linked after the portal's own style sheets."""
    return _kept(request, identity.theme(_face(code)), CSS)


@declare_page_access(everybody=True)
def picture(request: Request, code: str, name: str) -> HttpResponse:
    """Serve a variant of a community's logo as SVG, with or without its name."""
    if name not in DRAWN:
        raise Http404
    try:
        return _kept(request, DRAWN[name](_face(code)), SVG)
    except typeset.NoFont as reason:
        return build_pdf_unavailable_response(reason)


@declare_page_access(everybody=True)
def motifs(request: Request) -> HttpResponse:
    """Serve all logo motifs as one SVG sprite, each under its code, for the motif picker."""
    return _kept(request, lockups.sprite(PLAIN[0]), SVG)
