"""The public page of canteen hours and errand papers (食堂几点开, 办事带什么), which needs no address."""

from __future__ import annotations

from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin.apps.nearby.queries import canteens_and_errands as queries
from mulin.core.places.queries import get_current_community_code, list_cached_communities
from mulin.core.web.pages import Request, declare_page_access


@declare_page_access(everybody=True)
def show_errands_or_canteens(request: Request) -> HttpResponse:
    """Show errands with their papers, or canteens with their hours, the resident's own community first."""
    now = timezone.now()
    code = get_current_community_code(request.GET.get("community"))
    chosen_paths = (community.path for community in list_cached_communities() if community.code == code)
    home_path = next(chosen_paths, request.viewer.home)

    if request.GET.get("need") == queries.CANTEEN:
        return render(request, "nearby/canteens.html", {"canteens": queries.list_canteens(home_path, now)})
    return render(request, "nearby/papers.html", {"errands": queries.list_documents_needed_for_errands(home_path, now)})
