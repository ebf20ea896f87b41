"""Staff pages for gaps: which needs are out of walking reach, and where.

A "need" is a category of facility.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, npgettext

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.desk.facilities import build_coverage_overview_link, build_unchecked_filter
from mulin.apps.nearby.models import Report
from mulin.apps.nearby.queries import population, walking_times, wall_gates
from mulin.apps.nearby.queries.gaps import (
    Ints,
    ServiceGap,
    count_buildings_near_edge,
    count_unregistered_people,
    count_unserved_people_per_service,
    find_service_gaps,
    select_buildings_within,
)
from mulin.apps.nearby.queries.unconnected import list_unconnected
from mulin.apps.nearby.queries.walking_times import WalkingTimes
from mulin.apps.nearby.rules.paces import OLD, get_paces
from mulin.apps.nearby.table import build_service_gap_export_rows, describe_uncounted_residents
from mulin.apps.nearby.views.within_reach import parse_walk_options
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, Kind, Need, Place
from mulin.core.places.queries import (
    format_full_address,
    get_community_path,
    get_community_title,
    list_permitted_communities,
)
from mulin.core.places.walking_network import WalkingMap, build_in_force_filter, load_walking_map
from mulin.core.web.bar_charts import render_bar_list
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    serve_list,
    serve_record,
)

MAP_EDIT_PERMISSION = "map.edit"
NO_POSITIONS_MESSAGE = gettext_lazy("暂无法计算：有人居住的楼栋均未定位，请社工补充位置。")
_MAX_REPORTS_SHOWN = 8


def list_editable_place_paths(viewer: Viewer) -> list[str]:
    """Return the paths of the places where the viewer may edit the map."""
    return [grant.path for grant in viewer.grants if grant.verb == MAP_EDIT_PERMISSION]


def _find_walking_times(request: Request, now: datetime) -> WalkingTimes | None:
    walking_map = load_walking_map(now)
    if not walking_map:
        return None
    return walking_times.compute_walking_times(walking_map, parse_walk_options(request, walking_map).pace)


def _build_limits_context(walking_map: WalkingMap, paths: list[str], now: datetime) -> dict[str, Any]:
    """Build the context of `uncounted.html` for some places."""
    return {
        "estimated": walking_map.is_drawn,
        "uncounted": population.count_uncounted_residents(walking_map, paths, now),
        "near_edge": count_buildings_near_edge(walking_map, paths),
    }


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def show_coverage_overview(request: Request) -> HttpResponse:
    """Show how many residents lack each service, the open error reports and the map's missing data."""
    viewer = request.viewer
    now = timezone.now()
    times = _find_walking_times(request, now)
    today = to_local_date(now)
    open_reports = gate.filter_visible(Report.objects.filter(looked_at=None), viewer, "list").select_related("facility")
    walk_options = parse_walk_options(request, times.walking_map if times else None)
    estimated = times is not None and times.walking_map.is_drawn

    shortfalls = []
    limits = {}
    if times:
        limits = _build_limits_context(times.walking_map, list_editable_place_paths(viewer), now)
        residents = population.count_residents_by_building(times.walking_map, now)
        shortfalls = count_unserved_people_per_service(times, residents, list_editable_place_paths(viewer))

    query = "" if walk_options.pace == OLD else walk_options.query  # the list's first tab has no query
    bars = []
    unmapped_needs = []
    for shortfall in sorted(shortfalls, key=lambda shortfall: -shortfall.people):
        gaps_url = reverse("nearby:gaps", args=[shortfall.need.code]) + query
        if estimated:
            # With several communities, one may have marked the need and another not.
            if shortfall.people or not shortfall.unregistered:
                bars.append((shortfall.need.title, shortfall.people, gaps_url))
            if shortfall.unregistered:
                unmapped_needs.append((shortfall.need.title, gaps_url))
        elif times and times.facility_indexes_by_need[shortfall.need.code]:
            bars.append((shortfall.need.title, shortfall.people, gaps_url))
        else:  # there may well be one that nobody has entered
            unmapped_needs.append((shortfall.need.title, gaps_url))

    own_paths = tuple(list_editable_place_paths(viewer))
    own_facilities = Facility.objects.filter(
        build_in_force_filter(today), viewer.build_scope_filter(MAP_EDIT_PERMISSION)
    )
    own_buildings = Place.objects.standing().filter(
        viewer.build_scope_filter(MAP_EDIT_PERMISSION, "path"), kind=Kind.BUILDING
    )
    unplaced_count = own_facilities.filter(lat_e7=None).count() if times and times.walking_map.unplaced else 0
    context = {
        **limits,
        "no_positions": NO_POSITIONS_MESSAGE,
        "mapped": times is not None,
        "left_out": unplaced_count,
        "want": walk_options,
        "paces": get_paces(estimated=estimated).items(),
        "bars": render_bar_list(bars, lambda count: npgettext("数字后面", "人", "人", count)),
        "unmapped_needs": unmapped_needs,
        "office": viewer.can_somewhere("office.see"),
        "total": shortfalls[0].total if shortfalls else 0,  # the same for every service
        "reports": open_reports.order_by("at")[:_MAX_REPORTS_SHOWN],
        "reported": open_reports.values("facility").distinct().count(),
        "facilities": own_facilities.count(),
        "unconnected": len(list_unconnected(times.walking_map, own_paths)) if times else 0,
        "nowhere": own_buildings.filter(lat_e7=None).count(),
        "to_ask": own_facilities.filter(build_unchecked_filter(today)).count(),
    }
    return render(request, "nearby/overview.html", context)


def _get_facility_category_or_404(times: WalkingTimes, code: str) -> Need:
    category = next((need for need in times.walking_map.needs if need.code == code), None)
    if category is None:
        raise Http404
    return category


def _build_walking_pace_tabs(walking_map: WalkingMap) -> list[ListTab]:
    paces = get_paces(estimated=walking_map.is_drawn)
    return [ListTab(name, "?" if code == OLD else f"?pace={code}") for code, name in paces.items()]


def _describe_unserved_people(count: int, unregistered_count: int, *, estimated: bool) -> str:
    if not estimated:
        return ngettext("%(n)s 人步行十分钟内无法到达", "%(n)s 人步行十分钟内无法到达", count) % {"n": count}

    counts = {"n": count, "unregistered": unregistered_count}
    if unregistered_count:
        return _("估计 %(n)s 人步行超过十分钟；%(unregistered)s 人所在社区尚未登记此类设施，暂不统计") % counts
    return _("估计 %(n)s 人步行超过十分钟") % counts


def _describe_lack_of_gaps(times: WalkingTimes, people: Ints, paths: list[str], need: str) -> str | Promise:
    """Say why some places have no gap in a need; empty if it is because everybody on a street map can walk to it."""
    if not people[select_buildings_within(times, paths)].any():
        return NO_POSITIONS_MESSAGE
    if count_unregistered_people(times, people, paths, need):
        return _("此类设施尚未登记，附近也可能有。")
    return _("已标注的楼栋中，没有估计超过十分钟的。") if times.walking_map.is_drawn else ""


def _describe_omissions(viewer: Viewer, times: WalkingTimes, need: str, now: datetime) -> dict[str, str]:
    """Say whom the gaps in a need leave out, by the path of each of the viewer's communities."""
    residents = population.count_residents_by_building(times.walking_map, now)
    omissions = {}
    for community in list_permitted_communities(viewer, MAP_EDIT_PERMISSION):
        uncounted = population.count_uncounted_residents(times.walking_map, [community.path], now)
        unregistered_count = count_unregistered_people(times, residents, [community.path], need)
        omissions[community.path] = describe_uncounted_residents(uncounted, unregistered_count)
    return omissions


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def list_service_gaps(request: Request, need: str) -> HttpResponse:
    """List the compounds that have no facility of one kind within a ten-minute walk."""
    viewer = request.viewer
    now = timezone.now()
    times = _find_walking_times(request, now)
    if times is None:
        return render(request, "nearby/no_ways.html")

    query = parse_walk_options(request, times.walking_map).query
    category = _get_facility_category_or_404(times, need)
    residents = population.count_residents_by_building(times.walking_map, now)
    gaps = find_service_gaps(times, residents, list_editable_place_paths(viewer), need)
    is_own_building = select_buildings_within(times, list_editable_place_paths(viewer))
    has_placed_residents = residents[is_own_building].any()
    compounds = {place.path: place for place in Place.objects.filter(path__in=[gap.compound_path for gap in gaps])}

    def build_compound_cell(gap: ServiceGap) -> Cell:
        compound = compounds[gap.compound_path]
        gap_url = reverse("nearby:gap", args=[need, compound.uuid]) + query
        return Cell(compound.title, href=gap_url, note=get_community_title(gap.compound_path))

    def build_straight_distance_cell(gap: ServiceGap) -> Cell:
        has_distance = gap.straight_m >= 0  # -1 if the map has no facility of this kind
        text = _("%(m)s 米") % {"m": gap.straight_m} if has_distance else "—"
        tags = ((_("需绕行"), "gold"),) if gap.is_cut_off else ()  # near in a straight line, but far on foot
        return Cell(text, tags=tags)

    community_titles = {get_community_path(gap.compound_path): get_community_title(gap.compound_path) for gap in gaps}
    unserved_count = sum(gap.people for gap in gaps)
    unregistered_count = count_unregistered_people(times, residents, list_editable_place_paths(viewer), need)
    subtitle = _describe_unserved_people(unserved_count, unregistered_count, estimated=times.walking_map.is_drawn)
    if not times.walking_map.is_drawn and any(gap.straight_m < 0 for gap in gaps):
        subtitle = _("此类设施尚未登记或定位。如确实没有：%(count)s") % {"count": subtitle}
    community_filter = ChoiceFilter(
        "community",
        _("社区"),
        sorted(community_titles.items()),
        apply=lambda rows, ticked: [gap for gap in rows if get_community_path(gap.compound_path) in ticked],
    )

    listing = Listing(
        title=_("服务盲区：%(need)s") % {"need": category.title},
        subtitle=subtitle if has_placed_residents else "",
        parent=build_coverage_overview_link(),
        rows=gaps,
        views=_build_walking_pace_tabs(times.walking_map),
        filters=[community_filter] if len(community_titles) > 1 else [],
        columns=[
            Column(_("小区和自然村"), build_compound_cell),
            Column(_("楼栋数"), lambda gap: len(gap.buildings), numeric=True),
            Column(_("人数"), "people", sort="people", numeric=True),
            Column(_("60 岁以上"), "old", sort="old", numeric=True),
            Column(_("步行时间"), lambda gap: render_to_string("nearby/span.html", {"gap": gap}), sort="nearest"),
            Column(_("直线距离"), build_straight_distance_cell, sort="straight_m"),
        ],
        export=Export(
            NOBODY, lambda rows: build_service_gap_export_rows(rows, _describe_omissions(viewer, times, need, now))
        ),
        primary=Link(_("选址测算"), f"{reverse('nearby:new_study')}?need={need}", "map-pin"),
        empty=_describe_lack_of_gaps(times, residents, list_editable_place_paths(viewer), need)
        or _("已定位楼栋的居民均可步行到达"),
    )
    unplaced_count = sum(
        facility.need == need and viewer.can(MAP_EDIT_PERMISSION, facility.place_path)
        for facility in times.walking_map.unplaced
    )
    limits = _build_limits_context(times.walking_map, list_editable_place_paths(viewer), now)
    return serve_list(request, listing, "nearby/gap_list.html", {"left_out": unplaced_count, **limits})


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def show_service_gap(request: Request, need: str, uuid: UUID) -> HttpResponse:
    """Show one underserved compound: its buildings, the nearest facility, and the effect of a new gate."""
    viewer = request.viewer
    now = timezone.now()
    times = _find_walking_times(request, now)
    if times is None:
        return render(request, "nearby/no_ways.html")

    category = _get_facility_category_or_404(times, need)
    compound = gate.get_visible_or_404(
        Place.objects.filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION, "path")), viewer, "read", uuid=uuid
    )
    residents = population.count_residents_by_building(times.walking_map, now)
    gaps = find_service_gaps(times, residents, [compound.path], need)
    gap = next((other for other in gaps if other.compound_path == compound.path), None)
    new_gate = wall_gates.simulate_new_wall_gate(times, residents, gap, need) if gap else None

    building_paths = [times.walking_map.buildings[index] for index in gap.buildings] if gap else []
    buildings = Place.objects.filter(path__in=building_paths)
    walk_options = parse_walk_options(request, times.walking_map)

    svg = ""
    if gap:
        label = _("未覆盖的楼栋和最近的设施")
        facility_indexes = times.facility_indexes_by_need[need] if gap.straight_m >= 0 else ()
        svg = map_svg.draw_service_gap(times.walking_map, gap.buildings, facility_indexes, new_gate, label=label)

    gate_building = None
    gate_facility = None
    if new_gate:
        gate_building = buildings.filter(path=times.walking_map.buildings[new_gate.building_index]).first()
        gate_facility = times.walking_map.facilities[new_gate.facility_index]

    context = {
        **_build_limits_context(times.walking_map, [compound.path], now),
        "want": walk_options,
        "need": category,
        "part": compound,
        "gap": gap,
        "why_no_gap": _describe_lack_of_gaps(times, residents, [compound.path], need),
        "buildings": buildings.order_by("pk"),
        "gate": new_gate,
        "from": gate_building,
        "to": gate_facility,
        "map": svg,
        "credit": times.walking_map.credit,
    }

    query = walk_options.query
    parent = Link(_("服务盲区：%(need)s") % {"need": category.title}, reverse("nearby:gaps", args=[need]) + query)
    record = Record(
        title=format_full_address(compound),
        url=request.path + query,
        parent=parent,
        template="nearby/gap.html",
        context=lambda: context,
    )
    drawing_query = {"community": get_community_path(compound.path).split("/")[-2], "step": "walls"}
    study_link = Link(_("选址测算"), f"{reverse('nearby:new_study')}?need={need}", "map-pin")
    links = [
        Link(_("新增设施"), f"{reverse('nearby:new')}?need={need}", "plus"),
        Link(_("标注地图"), f"{reverse('nearby:draw')}?{urlencode(drawing_query)}", "route"),
    ]
    return serve_record(request, record, next_step=study_link if gap else "", links=links)
