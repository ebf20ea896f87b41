"""The spreadsheets of the map's corrections and of its missing data, whose addresses and columns are promised."""

from __future__ import annotations

from typing import Any

from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION
from mulin.apps.nearby.desk.facilities import build_unchecked_filter
from mulin.apps.nearby.desk.gaps import list_editable_place_paths
from mulin.apps.nearby.queries.unconnected import Unconnected, list_unconnected
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.models import EditKind, Facility, Kind, Place, WayEdit
from mulin.core.places.queries import get_community_title
from mulin.core.places.walking_network import build_in_force_filter, load_walking_map
from mulin.core.workbench import Cell, ChoiceFilter, Column, Export, Listing, SearchFilter


def build_correction_listing(viewer: Viewer) -> Listing:
    """Build the list of the viewer's map corrections that are in force today."""
    in_force = build_in_force_filter(to_local_date(timezone.now()))
    corrections = WayEdit.objects.filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION), in_force)
    return Listing(
        title=_("路网标注"),
        rows=corrections.order_by("place_path", "-pk"),
        filters=[
            SearchFilter(_("名称"), ["name", "source"], storable=True),
            ChoiceFilter("kind", _("类别"), EditKind.choices),
            build_community_filter(viewer, MAP_EDIT_PERMISSION),
        ],
        columns=[
            Column(_("标注"), lambda mark: f"{mark.get_kind_display()} {mark.name}".strip(), sort="kind"),
            Column(_("社区"), lambda mark: get_community_title(mark.place_path), sort="place_path"),
            Column(_("信息来源"), "source"),
            Column(_("开始日期"), "starts_on", sort="starts_on"),
            Column(_("结束日期"), "ends_on", sort="ends_on"),
        ],
        export=Export(NOBODY),
    )


def _describe_missing_details(facility: Facility) -> str:
    details = {_("开放时间"): facility.hours, _("无障碍"): facility.step_free}
    return str(_("、")).join(str(label) for label, value in details.items() if not value)


def _build_unconnected_table(viewer: Viewer) -> tuple[list[Unconnected], list[Column]]:
    walking_map = load_walking_map(timezone.now())
    faults = list_unconnected(walking_map, tuple(list_editable_place_paths(viewer))) if walking_map else []
    places = {place.path: place for place in Place.objects.filter(path__in=[fault.path for fault in faults])}

    def build_location_cell(fault: Unconnected) -> Cell:
        located = fault.row if isinstance(fault.row, Facility) else places[fault.path]
        return Cell(located.title, note=get_community_title(fault.path))

    return faults, [Column(_("位置"), build_location_cell), Column(_("存在问题"), "reason")]


def _build_quality_table(viewer: Viewer, tab: str) -> tuple[Any, list[Column]]:
    """Return the rows and columns of one kind of missing data."""
    if tab == "nowhere":
        own_places = Place.objects.standing().filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION, "path"))
        buildings = gate.filter_visible(own_places.filter(kind=Kind.BUILDING, lat_e7=None), viewer, "list")
        community_column = Column(_("社区"), lambda building: get_community_title(building.path))
        return buildings.order_by("path"), [Column(_("楼栋"), "title", sort="path"), community_column]

    today = to_local_date(timezone.now())
    facilities = Facility.objects.filter(build_in_force_filter(today), viewer.build_scope_filter(MAP_EDIT_PERMISSION))
    facilities = gate.filter_visible(facilities, viewer, "list").order_by("place_path", "need", "pk")
    name_column = Column(pgettext_lazy("kind", "设施"), "title", sort="name")
    if tab == "unplaced":
        return facilities.filter(lat_e7=None), [name_column, Column(_("信息来源"), "source")]
    if tab == "ask":
        return facilities.filter(build_unchecked_filter(today)), [
            name_column,
            Column(_("缺少的信息"), _describe_missing_details),
            Column(_("最近核实"), "checked_on", sort="checked_on"),
        ]
    return _build_unconnected_table(viewer)


def build_quality_listing(viewer: Viewer, tab: str) -> Listing:
    """Build the list of what is unplaced, unchecked or, without a `tab`, unconnected."""
    rows, columns = _build_quality_table(viewer, tab)
    return Listing(title=_("地图数据质量"), rows=rows, columns=columns, export=Export(NOBODY))
