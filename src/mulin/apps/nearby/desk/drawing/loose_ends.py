"""What 核对 finds missing or doubtful, each with the address at which it is mended."""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.nearby.desk.drawing.building_step import BuildingStep
from mulin.apps.nearby.desk.drawing.facility_step import FacilityStep
from mulin.apps.nearby.desk.drawing.ground import Ground, PictureGround
from mulin.apps.nearby.desk.drawing.scene import Row
from mulin.apps.nearby.desk.drawing.sheet import Sheet
from mulin.apps.nearby.desk.drawing.wall_step import WallStep
from mulin.apps.nearby.desk.drawing.walls import describe_mark
from mulin.apps.nearby.queries.drawing import (
    is_ring,
    list_buildings_near_edge,
    list_off_picture,
    list_rings_without_gate,
)
from mulin.apps.nearby.queries.unconnected import list_unconnected
from mulin.core.places.drawn_map import EDGE_METRES
from mulin.core.places.models import Facility
from mulin.core.places.walking_network import load_walking_map


def _list_wall_faults(sheet: Sheet) -> list[Row]:
    step = WallStep(sheet, {})
    rows = [
        Row(estate.title, step.build_url({"estate": str(estate.uuid)}), _("围墙未画")) for estate in step.open_estates
    ]

    faults = {wall: _("没有门") for wall in list_rings_without_gate(step.picture)}
    for wall in step.walls.lines:
        if wall.place_path != sheet.community.path and not is_ring(wall):
            faults[wall] = _("未围成一圈")
    return rows + [
        Row(describe_mark(wall), step.build_url({"wall": str(wall.uuid)}), note) for wall, note in faults.items()
    ]


def _list_unplaced(sheet: Sheet, ground: Ground) -> list[Row]:
    rows = []
    if count := sum(not ground.is_placed(building) for building in sheet.buildings):
        rows.append(Row(_("楼栋"), sheet.build_url(BuildingStep.code), _("未定位：%(n)s 处") % {"n": count}))

    step = FacilityStep(sheet, {})
    for facility in sheet.facilities:
        if not ground.is_placed(facility):
            url = step.build_url({"need": facility.need, "asked": str(facility.uuid)})
            rows.append(Row(facility.title, url, _("未定位")))
    return rows + [Row(need.title, step.build_url({"need": need.code}), _("未标")) for need in step.open_needs]


def _list_unconnected(sheet: Sheet, ground: Ground) -> list[Row]:
    walking_map = load_walking_map(sheet.now)
    buildings = {building.path: building for building in sheet.buildings if ground.is_placed(building)}
    rows = []
    for path, street_reason, row in list_unconnected(walking_map, (sheet.community.path,)) if walking_map else []:
        # The engine's reason speaks of roads, and she has drawn none.
        reason = _("走不通，请补门或桥") if isinstance(ground, PictureGround) else street_reason
        if isinstance(row, Facility):
            query = {"need": row.need, "facility": str(row.uuid)}
            rows += [Row(row.title, sheet.build_url(FacilityStep.code, query), reason)] if ground.is_placed(row) else []
        elif row:
            rows.append(Row(describe_mark(row), sheet.build_url(WallStep.code, {"mark": str(row.uuid)}), reason))
        elif building := buildings.get(path):
            url = sheet.build_url(BuildingStep.code, {"building": str(building.uuid)})
            rows.append(Row(building.title_with_area, url, reason))
    return rows


def list_loose_ends(sheet: Sheet, ground: Ground) -> list[Row]:
    """Return what is unconnected, leaks or is not marked yet."""
    wall_faults = _list_wall_faults(sheet) if isinstance(ground, PictureGround) else []
    return [*wall_faults, *_list_unconnected(sheet, ground), *_list_unplaced(sheet, ground)]


def list_warnings(sheet: Sheet, ground: Ground) -> list[str]:
    """Return what makes the times doubtful, and no click mends."""
    if not isinstance(ground, PictureGround):
        return list(ground.walking_map.net.defects())

    warnings = []
    if count := len(list_buildings_near_edge(sheet.community)):
        sentence = _("离底图边缘不足 %(metres)s 米的楼栋：%(n)s 幢。图外的设施算不到，建议换一张范围更大的底图。")
        warnings.append(sentence % {"metres": EDGE_METRES, "n": count})

    off_picture = list_off_picture(sheet.community)
    if count := len(off_picture.buildings) + len(off_picture.facilities):
        sentence = _("已有坐标但不在底图上的楼栋和设施：%(n)s 处，未计入。请将底图对齐到真实坐标，或在图上逐个点出。")
        warnings.append(sentence % {"n": count})
    return warnings
