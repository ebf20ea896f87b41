"""Pages on each community's statutory meetings and their deadlines."""

from __future__ import annotations

from typing import Any

from django.core.paginator import Paginator
from django.db.models import Q, QuerySet
from django.http import HttpResponse
from django.shortcuts import render
from django.utils import timezone

from mulin.apps.governance import queries
from mulin.apps.governance.desk.communities import serve_community_staff_page, serve_governance_staff_overview
from mulin.apps.governance.desk.page_variants import wants_staff_page
from mulin.apps.governance.models import Demand, Mandate, Review
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities
from mulin.core.web.pages import Request, declare_page_access


def get_community_or_404(request: Request, code: str) -> Place:
    """Return the community or village with this code."""
    return gate.get_visible_or_404(list_communities(ended=True), request.viewer, "read", code=code)


@declare_page_access(everybody=True)
def show_governance_overview(request: Request) -> HttpResponse:
    """List every community with the statutory meetings that are due."""
    if wants_staff_page(request):
        return serve_governance_staff_overview(request)

    today = to_local_date(timezone.now())
    communities = gate.filter_visible(list_communities(), request.viewer, "list")
    rows = list(queries.list_regular_meetings(communities, today))
    return render(request, "governance/overview.html", {"rows": rows, "today": today})


@declare_page_access(everybody=True)
def show_community_governance(request: Request, code: str) -> HttpResponse:
    """Show one community's demands, regular meetings, mandates and appraisals."""
    place = get_community_or_404(request, code)
    viewer = request.viewer
    today = to_local_date(timezone.now())

    def list_visible_records(model: type[Demand | Mandate | Review]) -> QuerySet[Any]:
        records = gate.filter_visible(model.objects.filter(place=place), viewer, "list")
        return records.select_related("thread").order_by("-pk")

    demands = list_visible_records(Demand)
    mandates = list_visible_records(Mandate)
    reviews = list_visible_records(Review)
    groups = Group.objects.filter(place=place, kind__in=[GroupKind.SUPERVISORS, GroupKind.DELEGATES], ended_on=None)
    meetings_by_place = dict(queries.list_regular_meetings(list_communities(ended=True).filter(pk=place.pk), today))
    # A demand that lost its last signature has neither topic nor reason left to show.
    shown_demands = demands.filter(~Q(topic="") | ~Q(reason=""))
    is_anonymous = not viewer.ref
    may_start_demand = is_anonymous or viewer.person or viewer.can("voice.record", place.path)

    context = {
        "place": place,
        "today": today,
        "regular": meetings_by_place[place],
        "page": Paginator(shown_demands, 10).get_page(request.GET.get("page")),
        "mandates": mandates,
        "reviews": reviews,
        "bodies": {group.kind: group for group in gate.filter_visible(groups, viewer, "list")},
        "may_start": may_start_demand,
    }
    if wants_staff_page(request, place):
        return serve_community_staff_page(request, place, context)

    return render(request, "governance/community.html", context)
