"""The addresses of the pages that 标注地图 has replaced; those of their spreadsheets still give them."""

from __future__ import annotations

from urllib.parse import urlencode
from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse

from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.drawing.former_exports import build_correction_listing, build_quality_listing
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import serve_list

_STEPS_BY_TAB = {"nowhere": "buildings", "unplaced": "facilities"}


def _redirect_to_drawing(**query: object) -> HttpResponse:
    return redirect(f"{reverse('nearby:draw')}?{urlencode(query)}")


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def redirect_position_editor(request: Request) -> HttpResponse:
    """Lead to the step that places buildings."""
    row = request.GET.get("row")
    return _redirect_to_drawing(step="buildings", **({"building": row} if row else {}))


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def redirect_map_corrections(request: Request, kind: str = "", uuid: UUID | None = None) -> HttpResponse:
    """Lead to the step that marks walls, gates and paths."""
    if "save" in request.GET:
        return serve_list(request, build_correction_listing(request.viewer))

    query = {"kind": kind, "mark": uuid}
    return _redirect_to_drawing(step="walls", **{name: value for name, value in query.items() if value})


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def redirect_map_quality(request: Request) -> HttpResponse:
    """Lead to where a tab's rows are now."""
    tab = request.GET.get("view", "")
    if "save" in request.GET:
        return serve_list(request, build_quality_listing(request.viewer, tab))
    if tab == "ask" or "ask" in request.GET:
        return redirect(f"{reverse('nearby:facilities')}?view=ask")
    return _redirect_to_drawing(step=_STEPS_BY_TAB.get(tab, "check"))
