"""Staff pages for gaps: which needs are out of walking reach, and where."""

from __future__ import annotations

from datetime import datetime
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, npgettext, pgettext_lazy

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.desk.facilities import build_coverage_overview_link
from mulin.apps.nearby.models import Report
from mulin.apps.nearby.queries import map_quality, population, walking_times, wall_gates
from mulin.apps.nearby.queries.gaps import (
    ServiceGap,
    count_unserved_people_per_service,
    find_service_gaps,
    select_buildings_within,
)
from mulin.apps.nearby.queries.walking_times import WalkingTimes
from mulin.apps.nearby.rules.paces import OLD, PACES
from mulin.apps.nearby.table import build_service_gap_export_rows
from mulin.apps.nearby.views.within_reach import parse_walk_options
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, Need, Place
from mulin.core.places.queries import format_full_address, get_community_path, get_community_title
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


def list_editable_place_paths(viewer: Viewer) -> list[str]:
    """Return the paths of the places where the viewer may edit the map."""
    return [grant.path for grant in viewer.grants if grant.verb == MAP_EDIT_PERMISSION]


def _find_walking_times(request: Request, now: datetime) -> WalkingTimes | None:
    known = load_walking_map(now)
    return walking_times.compute_walking_times(known, parse_walk_options(request).pace) if known else None


def _list_map_data_problems(known: WalkingMap, viewer: Viewer) -> list[map_quality.MapFault]:
    return [
        *map_quality.list_disconnected_places(known, viewer),
        *map_quality.list_unapplied_map_corrections(known, viewer),
    ]


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def show_coverage_overview(request: Request) -> HttpResponse:
    """Show how many residents lack each service, the open error reports and the map's missing data."""
    viewer = request.viewer
    now = timezone.now()
    known = _find_walking_times(request, now)
    today = to_local_date(now)
    waiting = gate.filter_visible(Report.objects.filter(looked_at=None), viewer, "list").select_related("facility")
    want = parse_walk_options(request)
    found = (
        count_unserved_people_per_service(
            known, population.count_residents_by_building(known.ground, now), list_editable_place_paths(viewer)
        )
        if known
        else []
    )
    context = {
        "uncounted": NO_POSITIONS_MESSAGE,
        "may_upload": viewer.can_somewhere("rules.set"),
        "mapped": known is not None,
        "left_out": map_quality.list_facilities_without_coordinates(viewer, today).count()
        if known and known.ground.unplaced
        else 0,
        "want": want,
        "paces": PACES.items(),
        "bars": render_bar_list(
            (
                (lack.need.title, lack.people, reverse("nearby:gaps", args=[lack.need.code]) + want.query)
                for lack in sorted(found, key=lambda lack: -lack.people)
            ),
            lambda n: npgettext("数字后面", "人", "人", n),
        ),
        "office": viewer.can_somewhere("office.see"),
        "total": found[0].total if found else 0,
        "reports": waiting.order_by("at")[:8],
        "reported": waiting.values("facility").distinct().count(),
        "facilities": Facility.objects.filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION))
        .filter(build_in_force_filter(today))
        .count(),
        "unconnected": len(_list_map_data_problems(known.ground, viewer)) if known else 0,
        "nowhere": map_quality.list_buildings_without_coordinates(viewer).count(),
        "to_ask": map_quality.list_facilities_to_check(viewer, today).count(),
    }
    return render(request, "nearby/overview.html", context)


def _get_facility_category_or_404(known: WalkingTimes, code: str) -> Need:
    found = next((need for need in known.ground.needs if need.code == code), None)
    if found is None:
        raise Http404
    return found


def _build_walking_pace_tabs() -> list[ListTab]:
    return [ListTab(name, "?" if code == OLD else f"?pace={code}") for code, name in PACES.items()]


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def list_service_gaps(request: Request, need: str) -> HttpResponse:
    """List the compounds that have no facility of one kind within a ten-minute walk."""
    viewer = request.viewer
    now = timezone.now()
    query = parse_walk_options(request).query
    if (known := _find_walking_times(request, now)) is None:
        return render(request, "nearby/no_ways.html")
    wanted = _get_facility_category_or_404(known, need)
    residents = population.count_residents_by_building(known.ground, now)
    found = find_service_gaps(known, residents, list_editable_place_paths(viewer), need)
    counted = residents[select_buildings_within(known, list_editable_place_paths(viewer))].any()
    parts = {row.path: row for row in Place.objects.filter(path__in=[gap.part for gap in found])}

    def build_compound_cell(gap: ServiceGap) -> Cell:
        part = parts[gap.part]
        return Cell(part.title, reverse("nearby:gap", args=[need, part.uuid]) + query, get_community_title(gap.part))

    def build_straight_distance_cell(gap: ServiceGap) -> Cell:
        text = _("%(m)s 米") % {"m": gap.straight_m} if gap.straight_m >= 0 else "—"
        return Cell(text, tags=((_("需绕行"), "gold"),) if gap.walled else ())

    homes = {get_community_path(gap.part): get_community_title(gap.part) for gap in found}
    n = sum(gap.people for gap in found)
    listing = Listing(
        title=_("服务盲区：%(need)s") % {"need": wanted.title},
        subtitle=ngettext("%(n)s 人步行十分钟内无法到达", "%(n)s 人步行十分钟内无法到达", n) % {"n": n}
        if counted
        else "",
        parent=build_coverage_overview_link(),
        rows=found,
        views=_build_walking_pace_tabs(),
        filters=[
            ChoiceFilter(
                "community",
                _("社区"),
                sorted(homes.items()),
                apply=lambda rows, ticked: [gap for gap in rows if get_community_path(gap.part) in ticked],
            )
        ]
        if len(homes) > 1
        else [],
        columns=[
            Column(_("小区和自然村"), build_compound_cell),
            Column(_("楼栋数"), lambda gap: len(gap.buildings), numeric=True),
            Column(_("人数"), "people", sort="people", numeric=True),
            Column(_("60 岁以上"), "old", sort="old", numeric=True),
            Column(_("步行时间"), lambda gap: render_to_string("nearby/span.html", {"gap": gap}), sort="nearest"),
            Column(_("直线距离"), build_straight_distance_cell, sort="straight_m"),
        ],
        export=Export(NOBODY, build_service_gap_export_rows),
        primary=Link(_("选址测算"), f"{reverse('nearby:new_study')}?need={need}", "map-pin"),
        empty=_("已定位楼栋的居民均可步行到达") if counted else NO_POSITIONS_MESSAGE,
    )
    left_out = sum(
        row.need == need and viewer.can(MAP_EDIT_PERMISSION, row.place_path) for row in known.ground.unplaced
    )
    return serve_list(request, listing, "nearby/gap_list.html", {"left_out": left_out})


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def show_service_gap(request: Request, need: str, uuid: UUID) -> HttpResponse:
    """Show one underserved compound: its buildings, the nearest facility, and the effect of a new gate."""
    viewer = request.viewer
    now = timezone.now()
    if (known := _find_walking_times(request, now)) is None:
        return render(request, "nearby/no_ways.html")
    wanted = _get_facility_category_or_404(known, need)
    part = gate.get_visible_or_404(
        Place.objects.filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION, "path")), viewer, "read", uuid=uuid
    )
    mine = population.count_residents_by_building(known.ground, now)
    found = next((one for one in find_service_gaps(known, mine, [part.path], need) if one.part == part.path), None)
    through = wall_gates.simulate_new_wall_gate(known, mine, found, need) if found else None
    names = Place.objects.filter(path__in=[known.ground.buildings[at] for at in found.buildings] if found else [])
    context = {
        "want": parse_walk_options(request),
        "need": wanted,
        "part": part,
        "gap": found,
        "uncounted": "" if mine[select_buildings_within(known, [part.path])].any() else NO_POSITIONS_MESSAGE,
        "buildings": names.order_by("pk"),
        "gate": through,
        "from": names.filter(path=known.ground.buildings[through.building]).first() if through else None,
        "to": known.ground.facilities[through.facility] if through else None,
        "map": map_svg.draw_service_gap(
            known.ground, found.buildings, known.numbers[need], through, label=_("未覆盖的楼栋和最近的设施")
        )
        if found
        else "",
        "credit": known.ground.credit,
    }
    query = parse_walk_options(request).query
    parent = Link(_("服务盲区：%(need)s") % {"need": wanted.title}, reverse("nearby:gaps", args=[need]) + query)
    record = Record(
        title=format_full_address(part),
        url=request.path + query,
        parent=parent,
        template="nearby/gap.html",
        context=lambda: context,
    )
    study = Link(_("选址测算"), f"{reverse('nearby:new_study')}?need={need}", "map-pin")
    links = [
        Link(_("新增设施"), f"{reverse('nearby:new')}?need={need}", "plus"),
        Link(_("标注小路"), reverse("nearby:mark", args=["path"]), "route"),
    ]
    return serve_record(request, record, next_step=study if found else "", links=links)


def _build_facility_link_cell(row: Facility) -> Cell:
    return Cell(row.title, reverse("nearby:keep", args=[row.uuid]), get_community_title(row.place_path))


def _build_missing_details_cell(row: Facility) -> Cell:
    missing = [label for label, value in ((_("开放时间"), row.hours), (_("无障碍"), row.step_free)) if not value]
    return Cell(_("、").join(missing))


@declare_page_access(verb=MAP_EDIT_PERMISSION)
def show_map_quality(request: Request) -> HttpResponse:
    """List the map's missing or doubtful data in four tabs."""
    viewer = request.viewer
    known = load_walking_map(timezone.now())
    today = to_local_date(timezone.now())
    if paged := next((name for name in ("ask", "nowhere") if name in request.GET), ""):  # an address of the old page
        return redirect(f"{request.path}?{urlencode({'view': paged, 'page': request.GET[paged]})}")
    faults = _list_map_data_problems(known, viewer) if known else []
    unplaced = map_quality.list_facilities_without_coordinates(viewer, today)
    nowhere = map_quality.list_buildings_without_coordinates(viewer)
    to_ask = map_quality.list_facilities_to_check(viewer, today)
    places = {row.path: row for row in Place.objects.filter(path__in=[fault.path for fault in faults if fault.path])}

    def build_place_cell(place: Place) -> Cell:
        return Cell(place.title, note=f"{get_community_title(place.path)} · {place.path}")

    def build_positioning_link_cell(row: Place | Facility) -> Cell:
        return Cell(_("在地图上定位"), f"{reverse('nearby:place')}?row={row.uuid}", style="link")

    placing = [Column(_("操作"), build_positioning_link_cell, exported=False)] if known else []

    def build_map_problem_location_cell(fault: Any) -> Cell:
        return _build_facility_link_cell(fault.facility) if fault.facility else build_place_cell(places[fault.path])

    tables: dict[str, tuple[Any, list[Column]]] = {
        "": (
            faults,
            [
                Column(gettext_lazy("位置"), build_map_problem_location_cell),
                Column(gettext_lazy("存在问题"), lambda fault: Cell(fault.what, style="wraps")),
            ],
        ),
        "nowhere": (
            nowhere,
            [
                Column(gettext_lazy("楼栋"), build_place_cell, sort="path"),
                Column(gettext_lazy("社区"), lambda row: get_community_title(row.path)),
                *placing,
            ],
        ),
        "unplaced": (
            unplaced,
            [
                Column(pgettext_lazy("kind", "设施"), _build_facility_link_cell, sort="name"),
                Column(gettext_lazy("信息来源"), lambda row: Cell(row.source, style="wraps")),
                *placing,
            ],
        ),
        "ask": (
            to_ask,
            [
                Column(pgettext_lazy("kind", "设施"), _build_facility_link_cell, sort="name"),
                Column(gettext_lazy("缺少的信息"), _build_missing_details_cell),
                Column(gettext_lazy("最近核实"), "checked_on", sort="checked_on"),
            ],
        ),
    }
    rows, columns = tables.get(request.GET.get("view", ""), tables[""])
    listing = Listing(
        title=gettext_lazy("地图数据质量"),
        parent=build_coverage_overview_link(),
        rows=rows,
        columns=columns,
        views=[
            ListTab(_("未接入路网"), "?", len(faults)),
            ListTab(_("楼栋缺坐标"), "?view=nowhere", nowhere.count()),
            ListTab(_("设施缺坐标"), "?view=unplaced", unplaced.count()),
            ListTab(_("设施待核实"), "?view=ask", to_ask.count()),
        ],
        export=Export(NOBODY),
        primary=Link(_("标注小路"), reverse("nearby:mark", args=["path"]), "plus") if known else "",
    )
    if known is None:
        return serve_list(request, listing, "nearby/quality.html")
    foot, whole = known.net.footpath_share()
    context = {
        "mapped": True,
        "defects": known.net.defects(),
        "kilometres": whole // 1000,
        "footpaths": 100 * foot // max(whole, 1),
        "source": known.source,
    }
    return serve_list(request, listing, "nearby/quality.html", context)
