"""Public pages of working methods (工作法): list, details, adaptations elsewhere and downloads."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin.apps.press import method_paper
from mulin.apps.press.actions.writing import WRITE
from mulin.apps.press.forms.methods import PlaceForm
from mulin.apps.press.models import Method
from mulin.apps.press.queries import methods as queries
from mulin.core import gate
from mulin.core.exports import NOBODY, mark_as_download
from mulin.core.pages import Request, declare_page_access
from mulin.core.places.queries import list_permitted_places
from mulin.core.records.days import to_local_date


def method_of(request: Request, number: str, purpose: str = "read") -> Method:
    """Return the working method with a number, raising 404 unless the viewer may see it."""
    rows = Method.objects.select_related("thread", "place", "came_from__thread", "came_from__place")
    return gate.get_visible_or_404(rows, request.viewer, purpose, thread__number=number)


@declare_page_access(everybody=True)
def method_list(request: Request) -> HttpResponse:
    """List the published working methods, each under the one it was copied from."""
    viewer = request.viewer
    context = {"families": queries.families(queries.shown()), "may_write": viewer.can_somewhere(WRITE)}
    return render(request, "press/methods.html", context)


@declare_page_access(everybody=True)
def method(request: Request, number: str) -> HttpResponse:
    """Show a working method with its figures, its original and its copies."""
    viewer, row, today = request.viewer, method_of(request, number), to_local_date(timezone.now())
    tree = queries.relatives(row)
    context = {
        "method": row,
        "card": row.card,
        "told": queries.told(row, today),
        "days": queries.days(today),
        "beside": queries.beside(row),
        "tree": tree,
        "results": queries.results([one for _depth, one in tree], today) if len(tree) > 1 else None,
        "take": PlaceForm(places=list_permitted_places(viewer, WRITE)) if viewer.can_somewhere(WRITE) else None,
        "may_write": gate.has_permission(viewer, WRITE, row),
    }
    return render(request, "press/method.html", context)


@declare_page_access(everybody=True)
def sheet(request: Request, number: str) -> HttpResponse:
    """Serve a working method as a PDF."""
    row, today = method_of(request, number), to_local_date(timezone.now())
    return method_paper.sheet(request, row, queries.told(row, today), today=today)


@declare_page_access(everybody=True)
def as_file(request: Request, number: str) -> HttpResponse:
    """Serve a working method and its ancestors as a JSON file for another installation."""
    row = method_of(request, number, "list")
    response = HttpResponse(queries.as_file(row, to_local_date(timezone.now())), content_type="application/json")
    return mark_as_download(response, f"method-{number}.json", discloses=NOBODY)
