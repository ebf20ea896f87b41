"""The filters of the staff lists of matters and voices."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db.models import Exists, F, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Channel, Matter
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries import matter_filters as conditions
from mulin.apps.voice.queries.matters import MatterFilters, list_visible_matters, search_matters
from mulin.core.groups.models import Group
from mulin.core.places import list_filters
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.queries import clean_public_place_path, list_permitted_places
from mulin.core.web.pages import Request
from mulin.core.workbench import ChoiceFilter, DateFilter, SearchFilter, build_any_choice_filter
from mulin.core.workbench.columns import Rows
from mulin.core.workbench.filters import Filter


@dataclass(frozen=True)
class CompletionFilter(DateFilter):
    """A filter by the dates on which units reported their work done; a reopened matter has several."""

    def filter_rows(self, rows: Any, values: dict[str, Any]) -> Rows:
        """Keep the matters completed within the chosen dates."""
        completed: Rows = rows.filter(conditions.match_matters_completed_between(values[self.first], values[self.last]))
        return completed


def build_place_filter(request: Request, verb: str = "voice.read") -> ChoiceFilter:
    """Build a place filter offering the viewer's communities, if several, and any place named in the URL."""
    requested_paths = {clean_public_place_path(path) for path in request.GET.getlist("place")}
    places = list(list_permitted_places(request.viewer, verb, ended=True))
    if len(places) > 1:
        # The sub-district itself has no parent, and is offered only if the URL names it.
        offered_places = [place for place in places if place.parent_id or place.path in requested_paths]
    else:
        offered_places = [place for place in places if place.path in requested_paths]
    return list_filters.build_place_filter(offered_places)


def _list_unit_filter_choices(request: Request) -> list[tuple[object, str]]:
    """Return, as choices, the units holding matters that the viewer may read, and any unit named in the URL."""
    requested_uuids = []
    for text in request.GET.getlist("unit"):
        with suppress(ValueError):
            requested_uuids.append(UUID(text))

    held_matters = Matter.objects.filter(request.viewer.build_scope_filter("voice.read"), holder=OuterRef("pk"))
    units = Group.objects.filter(Q(Exists(held_matters)) | Q(uuid__in=requested_uuids)).order_by("place_path", "pk")
    return [(unit.uuid, unit.title) for unit in units]


def build_state_filter(request: Request, match: Callable[[str], Q]) -> ChoiceFilter:
    """Build the state filter; a state that only other pages link to is offered while the URL names it."""
    requested_states = request.GET.getlist("state")
    linked_states = {name: label for name, label in conditions.LINKED_STATES.items() if name in requested_states}
    states = conditions.STATES | linked_states
    return ChoiceFilter("state", _("状态"), states.items(), apply=build_any_choice_filter(match))


def build_category_filter(request: Request) -> ChoiceFilter:
    """Build a filter offering today's categories and any ended one named in the URL."""
    requested_codes = request.GET.getlist("category")
    choices = [
        (code, category.title)
        for code, category in categories.get_all_categories().items()
        if category.now or code in requested_codes  # `now`: it may still be chosen
    ]
    return ChoiceFilter("category", _("类别"), choices)


def build_search_filter() -> SearchFilter:
    """Build the search box for a list of matters."""
    return SearchFilter(_("标题或编号"), apply=search_matters, storable=True)


def _is_filtered_to_open_matters(request: Request) -> bool:
    states = set(request.GET.getlist("state"))
    not_open_states = {"judging", "solved", "explained", "unjudged", "withdrawn", "unsolved", "closed", ""}
    return bool(states) and states.isdisjoint(not_open_states)


def list_staff_matters(request: Request, now: datetime) -> QuerySet[Matter]:
    """Return the matters of the viewer's places: by deadline if filtered to running ones, else newest first."""
    viewer = request.viewer
    only_running = _is_filtered_to_open_matters(request)
    matters = list_visible_matters(viewer, MatterFilters(), now=now).filter(viewer.build_scope_filter("voice.read"))
    return matters.order_by(F("due_at").asc(nulls_last=True), "-pk") if only_running else matters


def build_matter_filters(request: Request, now: datetime, grids: GridListing | None = None) -> list[Filter]:
    """Build the filters of the staff list of matters; end-date filters are left out for running matters."""
    viewer = request.viewer
    sources = [(conditions.HOTLINE, _("热线工单")), *((code, str(label)) for code, label in Channel.choices)]
    apply_flags = build_any_choice_filter(lambda flag: conditions.match_matter_flag(flag, viewer, now))
    end_filters = [
        CompletionFilter(_("办结日期"), lookup="", first="done_from", last="done_to"),
        DateFilter(_("结案日期"), "closed_at__date", first="closed_from", last="closed_to"),
    ]
    if _is_filtered_to_open_matters(request):
        # One whose `first` or `last` parameter is in the URL stays, so that it still applies.
        end_filters = [
            end_filter
            for end_filter in end_filters
            if end_filter.first in request.GET or end_filter.last in request.GET
        ]

    return [
        build_search_filter(),
        build_state_filter(request, lambda state: conditions.match_matter_state(state, now)),
        ChoiceFilter("flag", _("标记"), conditions.FLAGS.items(), apply=apply_flags),
        ChoiceFilter("unit", _("承办单位"), _list_unit_filter_choices(request), lookup="holder__uuid"),
        build_category_filter(request),
        ChoiceFilter(
            "source", _("来源"), sources, apply=build_any_choice_filter(conditions.match_matter_intake_channel)
        ),
        build_place_filter(request),
        (grids or GridListing(request, "voice.read")).build_filter(),
        DateFilter(_("受理日期"), "opened_at__date"),
        *end_filters,
    ]
