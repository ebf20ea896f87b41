"""Public pages of working methods (工作法): list, details, adaptations elsewhere and downloads."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin.apps.press import working_method_paper
from mulin.apps.press.actions.articles import WRITE
from mulin.apps.press.forms.working_methods import TargetPlaceForm
from mulin.apps.press.models import Method
from mulin.apps.press.queries import working_methods as queries
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.places.queries import list_permitted_places
from mulin.core.web.pages import Request, declare_page_access


def get_working_method_or_404(request: Request, number: str, purpose: str = "read") -> Method:
    """Return the working method with a number, raising 404 unless the viewer may see it.

    With the `purpose` "read", staff also find the unpublished methods that they may edit. With "list", only
    published methods are found.
    """
    methods = Method.objects.select_related("thread", "place", "came_from__thread", "came_from__place")
    return gate.get_visible_or_404(methods, request.viewer, purpose, thread__number=number)


@declare_page_access(everybody=True)
def list_public_working_methods(request: Request) -> HttpResponse:
    """List the published working methods, each under the one it was copied from."""
    viewer = request.viewer
    context = {
        "families": queries.group_working_methods_by_original(queries.list_published_working_methods()),
        "may_write": viewer.can_somewhere(WRITE),
    }
    return render(request, "press/methods.html", context)


@declare_page_access(everybody=True)
def show_working_method(request: Request, number: str) -> HttpResponse:
    """Show a working method with its figures, its original and its copies."""
    viewer = request.viewer
    method = get_working_method_or_404(request, number)
    today = to_local_date(timezone.now())
    tree = queries.list_related_working_methods(method)

    results = None
    if len(tree) > 1:
        results = queries.build_statistics_comparison_table([related for _depth, related in tree], today)

    copy_form = None
    if viewer.can_somewhere(WRITE):
        copy_form = TargetPlaceForm(places=list_permitted_places(viewer, WRITE))

    context = {
        "method": method,
        "card": method.card,
        "told": queries.list_statistics_with_caveats(method, today),
        "days": queries.get_past_year_date_range(today),
        "beside": queries.list_changes_from_original(method),
        "tree": tree,
        "results": results,
        "take": copy_form,
        "may_write": gate.has_permission(viewer, WRITE, method),
    }
    return render(request, "press/method.html", context)


@declare_page_access(everybody=True)
def download_working_method_pdf(request: Request, number: str) -> HttpResponse:
    """Serve a working method as a PDF."""
    method = get_working_method_or_404(request, number)
    today = to_local_date(timezone.now())
    return working_method_paper.render_working_method_pdf(
        request, method, queries.list_statistics_with_caveats(method, today), today=today
    )


@declare_page_access(everybody=True)
def download_working_method_file(request: Request, number: str) -> HttpResponse:
    """Serve a published working method and its ancestors as a JSON file for another installation."""
    method = get_working_method_or_404(request, number, purpose="list")
    data = queries.export_working_method_file(method, to_local_date(timezone.now()))
    response = HttpResponse(data, content_type="application/json")
    return mark_as_download(response, f"method-{number}.json", discloses=NOBODY)
