"""Filters by place for staff lists."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from django.db.models import Q, QuerySet
from django.http import HttpRequest
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import pgettext

from mulin.core.gate import Viewer
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import CommunitySummary, list_permitted_communities, list_permitted_places
from mulin.core.records.search.columns import build_column_search_filter
from mulin.core.workbench.filters import ChoiceFilter, SearchFilter, build_any_choice_filter


def build_door_search(label: str | Promise, lookups: Sequence[str], *, doors: Sequence[str]) -> SearchFilter:
    """Return a search of `lookups` and of addresses; `doors` are relations to a place, or "" for the row."""
    prefixes = [f"{relation}__" if relation else "" for relation in doors]
    columns = [*lookups, *(prefix + column for prefix in prefixes for column in ("name", "area_name"))]

    def search_rows(rows: QuerySet[Any], text: str) -> QuerySet[Any]:
        is_match = build_column_search_filter(text, columns)
        home_ids = [place.pk for match in load_gazetteer().match_address(text) for place in match.places]
        for prefix in prefixes:
            is_match |= Q((f"{prefix}pk__in", home_ids)) | Q((f"{prefix}parent__in", home_ids))
        return rows.filter(is_match)

    return SearchFilter(label, apply=search_rows)


def build_place_filter(
    places: Iterable[Place | CommunitySummary], column: str = "place_path", *, name: str = "place", label: str = ""
) -> ChoiceFilter:
    """Return a filter that keeps the rows whose path in `column` is at or below a selected place."""
    choices = [(place.path, place.title) for place in places]
    keep_rows_below = build_any_choice_filter(lambda path: Q((f"{column}__below", path)))
    return ChoiceFilter(name, label or _("社区"), choices, apply=keep_rows_below)


def build_ended_filter() -> ChoiceFilter:
    """Return the filter that shows places that were ended, moved or merged; see `filter_standing_unless_asked`."""
    return ChoiceFilter(
        "ended",
        _("状态"),
        [("1", pgettext("place change", "已停用"))],
        apply=lambda places, _ticked: places.exclude(ended_on=None),
    )


def filter_standing_unless_asked(places: QuerySet[Place], request: HttpRequest) -> QuerySet[Place]:
    """Filter a list's places to today's, unless the filter of `build_ended_filter` is ticked."""
    return places if "1" in request.GET.getlist("ended") else places.filter(ended_on=None)


def build_community_filter(viewer: Viewer, verb: str) -> ChoiceFilter:
    """Return a filter of the communities where the viewer holds the permission; no choices if only one."""
    communities = list(list_permitted_communities(viewer, verb, ended=True))
    offered_communities = communities if len(communities) > 1 else []
    return build_place_filter(offered_communities, name="community")


def build_compound_filters(viewer: Viewer, verb: str, column: str = "place_path") -> list[ChoiceFilter]:
    """Return the filter by community, or by compound for staff of one community; none if there is no choice."""
    communities = list(list_permitted_communities(viewer, verb))
    if not communities:
        return []
    if len(communities) > 1:
        return [build_place_filter(communities, column, name="community", label=_("社区"))]

    estates = Place.objects.standing().filter(kind__in=[Kind.COMPOUND, Kind.HAMLET])
    compounds = estates.filter(parent=communities[0]).order_by("path")
    if len(compounds) > 1:
        return [build_place_filter(compounds, column, name="compound", label=_("小区或自然村"))]
    return []


def build_exact_place_filters(viewer: Viewer, verb: str, column: str = "place_path") -> list[ChoiceFilter]:
    """Return a filter by exact place (the sub-district excludes its communities); none if there is one place."""
    places = [(place.path, place.title) for place in list_permitted_places(viewer, verb, ended=True)]
    return [ChoiceFilter("place", _("社区"), places, column)] if len(places) > 1 else []
