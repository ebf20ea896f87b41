"""The public list of matters (大家的事)."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple, cast

from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.matter_cards import build_matter_cards
from mulin.apps.voice.queries.matters import ROWS, STATES, MatterFilters
from mulin.apps.voice.queries.me_too import map_matters_to_own_voices
from mulin.apps.voice.queries.pagination import DeepPaginator
from mulin.apps.voice.queries.public_list import (
    ENDED,
    UNDER_WAY,
    TabCounts,
    count_matters_by_tab,
    list_estates,
    list_public_matters,
)
from mulin.apps.voice.views.receipt_session import build_phone_viewer
from mulin.core.access.phone_memory import find_own_community, find_own_estate
from mulin.core.places.models import Place
from mulin.core.places.paths import get_community_path, get_parent_path
from mulin.core.places.queries import clean_public_place_path, list_cached_communities
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.web.pages import Request, declare_page_access

_LONGEST_SEARCH = 60  # characters


class _Area(NamedTuple):
    """A place whose matters can be listed."""

    path: str
    title: str


def _parse_filters(request: Request) -> MatterFilters:
    query = request.GET
    category = query.get("category", "")
    if category not in categories.get_current_category_names():
        category = ""
    return MatterFilters(state=query.get("state", ""), category=category, words=query.get("q", "")[:_LONGEST_SEARCH])


def _find_estate(path: str) -> Place | None:
    community_path = get_community_path(path)
    return list_estates(community_path).filter(path=path).first() if path and path != community_path else None


def _get_requested_path(request: Request) -> str:
    """Return the place that the address names, or else the visitor's own; an address with a filter means everywhere."""
    if "place" in request.GET:
        return request.GET["place"].replace("\x00", "")
    if request.GET.keys() & {"q", "category"} or request.GET.get("state", "") in STATES:
        return ""  # as the figures that link here count

    own_place = find_own_estate(request) or find_own_community(request)
    return own_place.path if own_place else ""


def _get_widest_area() -> _Area:
    """Return the sub-district, or its only community."""
    communities = list_cached_communities(ended=True)
    if len(communities) == 1:
        return _Area(communities[0].path, communities[0].title)
    return _Area(get_parent_path(communities[0].path) if communities else "", _("全部社区"))


def _get_listed_area(path: str, estate: Place | None) -> _Area:
    if estate:
        return _Area(estate.path, estate.title)

    titles = {community.path: community.title for community in list_cached_communities(ended=True)}
    return _Area(path, titles[path]) if path in titles else _get_widest_area()


def _list_areas(listed: _Area) -> list[_Area]:
    """Return what the list can be switched to: this community's estates, itself, the other communities, and all."""
    community_path = get_community_path(listed.path)
    communities = [_Area(community.path, community.title) for community in list_cached_communities()]
    own = [community for community in communities if community.path == community_path]
    estates = [_Area(estate.path, estate.title) for estate in list_estates(community_path)] if own else []
    return list(dict.fromkeys([*estates, *own, *communities, _get_widest_area()]))


def _choose_state(filters: MatterFilters, counts: TabCounts) -> str:
    """Return the state to list: the one asked for, all for a search, and else the first tab that has anything."""
    if filters.state or filters.words or filters.category:
        return filters.state
    return ENDED if counts.ended and not counts.under_way else UNDER_WAY


def _render_matter_list(request: Request, path: str, own_numbers: dict[str, str]) -> SafeString:
    now = timezone.now()
    estate = _find_estate(path)
    filters = replace(_parse_filters(request), place_path=path if estate else clean_public_place_path(path))
    counts = count_matters_by_tab(filters, now=now)
    filters = replace(filters, state=_choose_state(filters, counts))

    page = DeepPaginator(list_public_matters(filters, now=now), ROWS).get_page(request.GET.get("page"))
    area = _get_listed_area(path, estate)
    cards = build_matter_cards(
        cast("QuerySet[Matter]", page.object_list),
        now=now,
        estate=estate.title if estate else "",
        names_community=len(list_cached_communities(ended=True)) > 1 and area == _get_widest_area(),
    )

    category_name = categories.get_current_category_names().get(filters.category)
    context = {
        "request": request,
        "area": area,
        "areas": _list_areas(area),
        "counts": counts,
        "state": filters.state,
        "narrowed": [label for label in (filters.words, STATES.get(filters.state), category_name) if label],
        "page": page,
        "cards": [(card, own_numbers.get(card.number)) for card in cards],
    }
    return render_to_string("voice/matters_found.html", context)


@declare_page_access(everybody=True)
def show_public_matter_list(request: Request) -> HttpResponse:
    """Show the matters of the visitor's estate, cached for all there who are in none of the open ones."""
    path = _get_requested_path(request)
    own_numbers = map_matters_to_own_voices(build_phone_viewer(request))

    name = f"matters.{path}.{sorted(own_numbers.values())}?{request.GET.urlencode()}"
    matter_list = get_cached_fragment(name, lambda: _render_matter_list(request, path, own_numbers))
    return render(request, "voice/matter_list.html", {"found": matter_list})
