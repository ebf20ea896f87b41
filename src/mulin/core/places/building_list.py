"""The staff list of buildings and village groups (楼栋房屋), each linking to its residents."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

from django.db.models import Count, IntegerField, Q, QuerySet
from django.db.models.functions import Coalesce, Length
from django.http import HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext

from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.places import queries
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.grid_filters import GridListing
from mulin.core.places.list_filters import build_compound_filters, build_ended_filter, filter_standing_unless_asked
from mulin.core.places.models import Kind, Place
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Cell, Column, Export, Link, Listing, ListTab, SearchFilter, serve_list


@dataclass(frozen=True)
class BuildingRow:
    """A building with its numbers of doors, households and residents."""

    place: Place
    doors: int
    households: int
    residents: int


def list_place_tabs(viewer: Viewer) -> list[ListTab]:
    """Return the tabs above the lists of places; none for a viewer who may open only one list."""
    tabs_with_verbs = [
        ("people.read", ListTab(pgettext("tab", "楼栋"), reverse("places:buildings"))),
        ("people.read", ListTab(_("房屋"), reverse("people:doors"))),
        ("places.edit", ListTab(_("社区、小区和村"), reverse("places:list"))),
    ]
    permitted_tabs = [tab for verb, tab in tabs_with_verbs if viewer.can_somewhere(verb)]
    return permitted_tabs if len(permitted_tabs) > 1 else []


def _count_residents(buildings: list[Place]) -> list[BuildingRow]:
    is_resident = Q(people__left_on=None, people__merged_into=None, people__guest=False)
    places = Place.objects.filter(Q(parent__in=buildings) | Q(pk__in=[building.pk for building in buildings]))

    door_counts = Counter[int | None]()
    household_counts = Counter[int | None]()
    resident_counts = Counter[int | None]()

    # As on the building's page, two households behind one door are two, and people without a household are one.
    counted_places = places.annotate(
        residents=Count("people", filter=is_resident),
        families=Count(
            Coalesce("people__household", 0, output_field=IntegerField()),
            filter=is_resident & Q(people__isnull=False),
            distinct=True,
        ),
    )
    rows = counted_places.values_list("pk", "parent", "kind", "ended_on", "residents", "families")
    for place_id, parent_id, kind, ended_on, resident_count, household_count in rows:
        if kind == Kind.DOOR:
            door_counts[parent_id] += ended_on is None or resident_count > 0  # an ended door counts until it is empty
            resident_counts[parent_id] += resident_count
            household_counts[parent_id] += household_count
        else:  # residents who are recorded at the building itself
            resident_counts[place_id] += resident_count

    return [
        BuildingRow(building, door_counts[building.pk], household_counts[building.pk], resident_counts[building.pk])
        for building in buildings
    ]


def _search_buildings(buildings: QuerySet[Place], text: str, viewer: Viewer) -> QuerySet[Place]:
    """Filter buildings by text: an address finds its building, a compound or community all of its buildings."""
    addressed_buildings = [match.building for match in load_gazetteer().match_address(text)]
    if addressed_buildings:
        return buildings.filter(pk__in=[building.pk for building in addressed_buildings])

    matching_ids = queries.search_places(text, viewer=viewer).exclude(kind=Kind.DOOR).values("pk")
    return buildings.filter(Q(pk__in=matching_ids) | Q(parent__in=matching_ids) | Q(parent__parent__in=matching_ids))


@declare_page_access(verb="people.read")
def list_buildings(request: Request) -> HttpResponse:
    """List the buildings by compound and in numerical order."""
    viewer = request.viewer
    permitted_buildings = Place.objects.filter(viewer.build_scope_filter("people.read", "path"), kind=Kind.BUILDING)
    buildings = gate.filter_visible(filter_standing_unless_asked(permitted_buildings, request), viewer, "list")
    buildings = buildings.select_related("parent").defer("shape", "parent__shape")
    grids = GridListing(request, "people.read", "path")
    links = []
    if viewer.can_somewhere("places.edit"):
        links.append(Link(pgettext("button", "导入"), reverse("imports:places"), "upload"))

    listing = Listing(
        title=gettext_lazy("楼栋房屋"),
        rows=buildings.order_by("parent__path", Length("code"), "code"),  # by length first, so 2 comes before 10
        views=list_place_tabs(viewer),
        filters=[
            SearchFilter(
                _("楼号、组号或小区"), apply=lambda rows, text: _search_buildings(rows, text, viewer), storable=True
            ),
            *build_compound_filters(viewer, "people.read", "path"),
            grids.build_filter(),
            build_ended_filter(),
        ],
        prepare=_count_residents,
        columns=[
            Column(
                gettext_lazy("楼栋"),
                lambda row: Cell(row.place.own_title, href=reverse("people:building", args=[row.place.uuid])),
            ),
            Column(gettext_lazy("所在"), "place__parent__title", sort="parent__name"),
            grids.build_column(lambda row: row.place.path),
            Column(gettext_lazy("已登记门牌"), "doors", numeric=True),
            Column(gettext_lazy("已登记住户"), "households", numeric=True),
            Column(gettext_lazy("人数"), "residents", numeric=True),
        ],
        links=links,
        export=Export(NOBODY),
        empty=_("暂无楼栋，可由社区书记或街道办导入或逐个新增。"),
        per_page=100,
    )
    return serve_list(request, listing)
