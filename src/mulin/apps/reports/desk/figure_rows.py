"""Drill-down lists of the rows behind the overview's figures.

A figure is described by a `FigureQuery`. Its `rows` are the queryset that is counted. The model differs from figure to
figure, so its `day`, `category` and `unit` are ORM lookups, which lead from a row to its date, its category and the
unit that handles it.

`COMMUNITY` and `OFFICE` are the permissions to see the overview of a community and of the sub-district.
"""

from __future__ import annotations

from typing import Any

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.reports.desk.row_columns import ROW_KINDS
from mulin.apps.reports.overview_panels import STATE_NAMES, Text
from mulin.apps.reports.queries.figures import FigureQuery, build_overview_figure_queries
from mulin.apps.reports.queries.overview import COMMUNITY, OFFICE
from mulin.apps.voice.models import Commitment, Round
from mulin.apps.voice.queries import categories
from mulin.core.dates import to_local_date
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.places.list_filters import build_place_filter
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import clean_public_place_path, list_permitted_communities
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import ChoiceFilter, DateFilter, Export, Link, Listing, ListTab, serve_list
from mulin.core.workbench.filters import Filter

# The lists that stand as tabs beside each other, with the name of the day by which they are counted.
TABS: tuple[tuple[Text, dict[str, Text]], ...] = (
    (_("受理日期"), {"opened": _("受理事项")}),
    (_("受理日期"), {"pinned": _("楼栋在办事项")}),
    (_("办结日期"), {"delivered": _("单位办结")}),
    (_("办理时限"), {"due": _("应办结"), "on-time": _("按时办结"), "missed": _("未按时办结")}),
    (
        _("结束日期"),
        {
            "judged": _("有评价"),
            "solved": _("居民确认解决"),
            "not-solved": STATE_NAMES["unsolved"],
            "unjudged": _("未评价"),
        },
    ),
)


def build_overview_link(viewer: Viewer) -> Link:
    """Return the link to the sub-district or community overview, whichever the viewer may see."""
    if viewer.can_somewhere(OFFICE):
        return Link(pgettext_lazy("menu", "街道概览"), reverse("reports:office"))
    return Link(pgettext_lazy("menu", "社区概览"), reverse("reports:community"))


def _build_drill_down_filters(request: Request, figure: FigureQuery) -> list[Filter]:
    unit_rounds = Round.objects.filter(unit=OuterRef("pk"))
    unit_commitments = Commitment.with_unpromised.filter(owner=OuterRef("pk"))
    # The same on every tab, so that a chosen unit stays a valid choice.
    units = Group.objects.filter(Q(Exists(unit_rounds)) | Q(Exists(unit_commitments))).order_by(NaturalOrder("name"))
    return [
        build_place_filter(list_permitted_communities(request.viewer, COMMUNITY, ended=True), "counted_in"),
        ChoiceFilter(
            "category",
            _("类别"),
            [(code, category.title) for code, category in categories.get_all_categories().items()],
            figure.category,
        ),
        ChoiceFilter("unit", _("承办单位"), [(unit.uuid, unit.title) for unit in units], f"{figure.unit}__uuid"),
    ]


def _build_building_and_overdue_filters(request: Request, rows: QuerySet[Any]) -> list[Filter]:
    """Return the building and overdue filters; a requested building stays valid even without open matters."""
    is_offered = Q(pk__in=rows.order_by().values("place")) | Q(path__in=request.GET.getlist("building"))
    houses = Place.objects.filter(is_offered, request.viewer.build_scope_filter(COMMUNITY, "path"), kind=Kind.BUILDING)
    building_choices = [(house.path, house.title_with_area) for house in houses.order_by("path")]
    state_choices = [("late", STATE_NAMES["late"])]
    return [
        ChoiceFilter("building", _("楼栋"), building_choices, "place__path"),
        ChoiceFilter(
            "state", _("状态"), state_choices, apply=lambda matters, _ticked: matters.filter(due_at__lte=timezone.now())
        ),
    ]


def _get_tab_group_or_404(what: str) -> tuple[Text, dict[str, Text]]:
    for day_label, tab_labels in TABS:
        if what in tab_labels:
            return day_label, tab_labels
    raise Http404


@declare_page_access(verb=COMMUNITY)
def list_records_behind_statistic(request: Request, what: str) -> HttpResponse:
    """List the matters, commitments or handling rounds that an overview statistic counts."""
    viewer = request.viewer
    day_label, tab_labels = _get_tab_group_or_404(what)

    figure = build_overview_figure_queries(to_local_date(timezone.now()))[what]
    row_spec = ROW_KINDS[figure.rows.model]
    rows = figure.placed_rows.filter(viewer.build_scope_filter(COMMUNITY, "counted_in"))

    query = request.GET.copy()
    # The tabs keep the filters but start again from the first page.
    query.pop("page", None)
    tabs = [
        ListTab(label, f"{reverse('reports:figure_rows', args=[name])}?{query.urlencode()}")
        for name, label in tab_labels.items()
    ]

    filters = _build_drill_down_filters(request, figure)
    if what == "pinned":
        filters += _build_building_and_overdue_filters(request, rows)
    filters.append(DateFilter(day_label, figure.day))

    day_field = figure.day.removesuffix("__date")
    listing = Listing(
        title=tab_labels[what],
        parent=build_overview_link(viewer),
        rows=rows.select_related(*row_spec.related).order_by(f"-{day_field}", "-pk"),
        columns=row_spec.list_columns(viewer),
        views=tabs if len(tabs) > 1 else (),
        filters=filters,
        export=Export(NOBODY),
    )
    return serve_list(request, listing)


@declare_page_access(verb=OFFICE)
def redirect_to_matter_list(request: Request) -> HttpResponse:
    """Redirect the office's old list URL to the staff list of matters."""
    query = request.GET.copy()
    state = request.GET.get("state", "")
    query["state"] = state if state in STATE_NAMES else "late"

    path = clean_public_place_path(request.GET.get("place", ""))
    names_community = path.count("/") >= 2  # as in BG/GH/
    if not names_community:
        query.pop("place", None)
    return redirect(f"{reverse('voice:desk')}?{query.urlencode()}")
