"""The overview of the sub-district and of one community, and the office's figures as files."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import Any

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils import timezone
from django.utils.http import urlencode
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.reports.desk.communities import build_own_row_context
from mulin.apps.reports.models import Topic
from mulin.apps.reports.overview_map import OverviewMap, build_overview_map
from mulin.apps.reports.overview_panels import TREND, LinkedFigure, OverviewPanels, Text, list_overview_export_rows
from mulin.apps.reports.queries.month_report import TOPICS
from mulin.apps.reports.queries.overview import COMMUNITY, OFFICE, STATES, STEER, TOTAL, Overview, compute_overview
from mulin.apps.reports.queries.topics import annotate_public_title
from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries import categories, rates, repeated_matters
from mulin.apps.voice.queries.matter_filters import match_matter_state
from mulin.apps.voice.queries.public_data import format_local_timestamp
from mulin.apps.voice.views.rates import build_recent_months_scope
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, mark_as_download
from mulin.core.exports.list_download import build_spreadsheet_response
from mulin.core.exports.spreadsheets import build_csv
from mulin.core.gate import Viewer
from mulin.core.places.grids import GridMap, build_grid_choices, list_grids
from mulin.core.places.models import Place
from mulin.core.places.queries import list_permitted_communities
from mulin.core.web.pages import Request, declare_page_access

SPANS = {1: gettext_lazy("本月"), 3: gettext_lazy("近 3 个月"), 12: gettext_lazy("近 12 个月")}
PAGE_SPAN = 12
FILE_SPAN = 3
LISTED_BUILDINGS = 30
BUILDINGS_WITHOUT_MAP = 8
FILE_HEADS = ("section", "what", "place", "key", "n")


def _parse_month_span(request: Request, default: int) -> int:
    return next((span for span in SPANS if str(span) == request.GET.get("span")), default)


def _list_visible_hot_topics(viewer: Viewer, place: str = "") -> list[Topic]:
    if not viewer.can_somewhere(STEER):
        return []

    topics = gate.filter_visible(annotate_public_title(Topic.objects.order_by("rank")), viewer, "list")
    if place:
        topics = topics.filter(place_path__below=place)
    return list(topics[:TOPICS])


def _list_counted_communities(viewer: Viewer, overview: Overview) -> list[Place]:
    """Return the office's communities, with those that were merged into another while they still have figures."""
    communities = list_permitted_communities(viewer, OFFICE, ended=True)
    return [place for place in communities if place.ended_on is None or overview.has_figures(place.path)]


def _list_used_categories(overview: Overview) -> list[tuple[str, Text]]:
    """Return the code and title of each category in a community's overview, most overdue matters first.

    `overview.counts` is indexed by (figure, code), and `overview.monthly` by (figure, code, month). The figure
    "running" counts the open matters, "late" the overdue matters, and "due" the commitments due in the period.
    """
    codes_of_the_year = {code for _figure, code, _month in overview.monthly}
    codes_running_or_due = {
        code for (figure, code), count in overview.counts.items() if count and figure in {"running", "due"}
    }
    used_codes = (codes_of_the_year | codes_running_or_due) - {TOTAL}

    def get_sort_key(code: str) -> tuple[int, int, str]:
        return -overview.counts["late", code], -overview.counts["running", code], code

    return [(code, categories.get_category_name(code)) for code in sorted(used_codes, key=get_sort_key)]


def _count_open_matters_by_grid(viewer: Viewer, path: str, now: datetime) -> list[tuple[str, int, str]]:
    """Return the name, number of open matters and list URL of each grid in a community."""
    if not path:
        return []

    grids = [grid for grid in list_grids(viewer, "voice.read") if grid.place_path == path]
    if not grids:
        return []

    open_matters = Matter.objects.filter(match_matter_state("running", now), place_path__below=path)
    grid_map = GridMap()
    matter_paths = open_matters.values_list("place_path", flat=True)
    counts = Counter(grid_map.get_filter_value(matter_path) for matter_path in matter_paths)
    return [
        (name, counts[uuid], reverse("voice:desk", query={"state": "running", "grid": uuid}))
        for uuid, name in build_grid_choices(grids)
    ]


def _build_building_rows(panels: OverviewPanels, overview_map: OverviewMap) -> list[tuple[str, list[LinkedFigure]]]:
    """Return the name of each listed building, with its open and its overdue matters."""
    _received_heading, running_heading, late_heading, *_rate_headings = panels.column_headings
    building_limit = LISTED_BUILDINGS if overview_map.drawing else BUILDINGS_WITHOUT_MAP
    rows = []
    for name, building in overview_map.buildings[:building_limit]:
        running = LinkedFigure(running_heading, building.running, panels.links.build_building_url(building.path))
        late_url = panels.links.build_building_url(building.path, late=True)
        late = LinkedFigure(late_heading, building.late, late_url, style="late" if building.late else "")
        rows.append((name, [running, late]))
    return rows


def _serve_overview(request: Request, places: Sequence[Place], home: Place | None) -> HttpResponse:
    """Show or export the overview of the community `home`, or with None the sub-district's."""
    viewer = request.viewer
    now = timezone.now()
    span = _parse_month_span(request, PAGE_SPAN)
    path = home.path if home else ""
    overview = compute_overview(viewer, place=path, span=span, now=now)

    if home:
        title = pgettext_lazy("menu", "社区概览")
        group_heading = gettext_lazy("类别")
        total_label = gettext_lazy("合计")
    else:
        title = pgettext_lazy("menu", "街道概览")
        group_heading = gettext_lazy("社区 / 村")
        total_label = pgettext_lazy("overview", "全街道")

    def list_export_rows() -> Iterator[list[object]]:
        if home:
            groups = _list_used_categories(overview)
        else:
            groups = [(place.path, place.title) for place in _list_counted_communities(viewer, overview)]
        return list_overview_export_rows(overview, group_heading, [*groups, (TOTAL, total_label)], to_local_date(now))

    if file := build_spreadsheet_response(request, title, list_export_rows, discloses=NOBODY):
        return file

    panels = OverviewPanels(overview, path, now)
    topics = _list_visible_hot_topics(viewer, path)
    overview_map = build_overview_map(overview.buildings, topics, communities=places, home=home)
    building_rows = _build_building_rows(panels, overview_map)

    context: dict[str, Any] = {
        "title": title,
        "home": home,
        "places": places,
        "now": now,
        "span": span,
        "spans": SPANS,
        "least": overview.least,
        "headline": [*panels.build_headline_figures(), panels.build_solved_count()],
        "trend": panels.build_trend_chart(),
        "map": overview_map,
        "unpinned": overview.counts["running", TOTAL] - overview_map.pinned,  # open matters that are not on the map
        "buildings": building_rows,
        "all_buildings": f"{panels.links.rows}pinned/?{urlencode({'place': path})}",
        "heads": panels.column_headings,
        "late_units": panels.build_overdue_unit_rows(),
        "pending": panels.build_pending_counts(),
        "channels": panels.build_channel_counts(),
        "heard": overview.counts["heard", TOTAL],
        "topics": topics,
        # Topics are found at night and need three people; until there is one, the panel says what 待办 says.
        "repeated_matters": [] if topics else repeated_matters.list_repeatedly_reported_matters(viewer, now, path),
        "recent_days": repeated_matters.RECENT_DAYS,
        "grids": _count_open_matters_by_grid(viewer, path, now),
        "may_steer": viewer.can_somewhere(STEER),
        "is_office": viewer.can_somewhere(OFFICE),
    }
    if home:
        context |= build_own_row_context(request, home, now)
        context["categories"] = [panels.build_group_row(code, name) for code, name in _list_used_categories(overview)]
        context["total"] = panels.build_group_row(TOTAL, total_label)
    return render(request, "reports/overview.html", context)


@declare_page_access(verb=OFFICE)
def show_office_overview(request: Request) -> HttpResponse:
    """Show the overview of the whole sub-district."""
    return _serve_overview(request, list(list_permitted_communities(request.viewer, OFFICE)), home=None)


@declare_page_access(verb=COMMUNITY)
def show_community_overview(request: Request) -> HttpResponse:
    """Show the overview of the community named by `?place=`, or of the viewer's first community."""
    communities = list_permitted_communities(request.viewer, COMMUNITY, ended=True)
    places = sorted(communities, key=lambda place: place.ended_on is not None)  # merged ones last
    requested_path = request.GET.get("place", "")
    for place in places:
        if not requested_path or place.path == requested_path:
            return _serve_overview(request, places, home=place)
    raise Http404


def _list_matter_and_voice_figures(viewer: Viewer, overview: Overview) -> Iterator[tuple[str, str, str, str, int]]:
    """Yield the export's counts of matters and voices, as rows under `FILE_HEADS`."""
    paths = [place.path for place in _list_counted_communities(viewer, overview)]
    for path in (TOTAL, *paths):
        for state in STATES:
            yield "matters", state, path, "", overview.counts[state, path]

    for path in paths:
        yield "voices", "waiting", path, "", overview.counts["waiting", path]
    for channel, count in overview.count_channels():
        yield "voices", "heard", "", channel, count
    for path in paths:
        yield "voices", "heard", path, "", overview.counts["heard", path]


def _list_export_figures(viewer: Viewer, overview: Overview, now: datetime) -> Iterator[tuple[str, str, str, str, int]]:
    """Yield (section, name, place, key, count) for every figure in the office's export."""
    yield from _list_matter_and_voice_figures(viewer, overview)

    for topic in _list_visible_hot_topics(viewer):
        yield "topics", topic.public_title, topic.place_path, str(topic.uuid), topic.people

    scope = build_recent_months_scope(now, len(overview.period.months))
    performance = rates.compute_performance_rates(scope, now=now, least=overview.least)
    for kind, rate in performance.list_rates_with_kinds():
        for part, count in (("good", rate.good), ("all", rate.n), ("silent", rate.silent)):
            yield "rates", str(kind), "", part, count

    for name in ("due", "on-time"):
        yield "commitments", name, "", "", overview.counts[name, TOTAL]

    for name in TREND:
        for month in overview.year.months:
            yield "trend", name, "", month.text, overview.monthly[name, TOTAL, month.number]


@declare_page_access(verb=OFFICE)
def download_office_figures(request: Request, form: str) -> HttpResponse:
    """Serve the office's figures as CSV or JSON."""
    now = timezone.now()
    overview = compute_overview(request.viewer, span=_parse_month_span(request, FILE_SPAN), now=now)
    figures = list(_list_export_figures(request.viewer, overview, now))
    if form == "csv":
        body = build_csv([FILE_HEADS, *figures])
        content_type = "text/csv"
    else:
        document = {
            "made_at": format_local_timestamp(now),
            "month": overview.period.months[-1].text,
            "window": [month.text for month in overview.period.months],
            "least": overview.least,
            "figures": [dict(zip(FILE_HEADS, row, strict=True)) for row in figures],
        }
        body = json.dumps(document, ensure_ascii=False, indent=1).encode()
        content_type = "application/json"

    response = HttpResponse(body, content_type=f"{content_type}; charset=utf-8")
    return mark_as_download(response, f"office-{to_local_date(now)}.{form}", discloses=NOBODY)
