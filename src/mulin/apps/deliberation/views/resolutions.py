"""Public pages on resolutions: the list, and one resolution with its duties."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin.apps.deliberation.models import Resolution
from mulin.apps.deliberation.queries import resolutions as queries
from mulin.core import gate
from mulin.core.places.queries import list_communities
from mulin.core.web.pages import Request, declare_page_access

PAGE_SIZE = 20


def get_resolution_or_404(request: Request, number: str) -> Resolution:
    """Return the resolution with this number if the viewer may read it."""
    resolutions = Resolution.objects.select_related(*queries.RESOLUTION_RELATIONS)
    return gate.get_visible_or_404(resolutions, request.viewer, "read", thread__number=number)


@declare_page_access(everybody=True)
def list_public_resolutions(request: Request) -> HttpResponse:
    """List all resolutions, latest first."""
    now = timezone.now()
    places = list(list_communities(ended=True))
    state = request.GET.get("state", "")
    place_path = request.GET.get("place", "")
    known_state = state if state in {*Resolution.State.values, queries.LATE} else ""
    known_path = place_path if place_path in {place.path for place in places} else ""
    resolutions = queries.list_visible_resolutions(request.viewer, now=now, state=known_state, within=known_path)

    context = {
        "page": Paginator(resolutions, PAGE_SIZE).get_page(request.GET.get("page")),
        "states": Resolution.State.choices,
        "places": places,
        "state": state,
        "within": place_path,
        "now": now,
    }
    return render(request, "deliberation/resolutions.html", context)


@declare_page_access(everybody=True)
def show_public_resolution(request: Request, number: str) -> HttpResponse:
    """Show a resolution's public page."""
    resolution = get_resolution_or_404(request, number)
    viewer = request.viewer
    context = {
        "page": queries.build_resolution_page(resolution, viewer, now=timezone.now()),
        "may_keep": gate.has_permission(viewer, "keep", resolution),
    }
    return render(request, "deliberation/resolution.html", context)
