"""The page on which buildings and facilities are placed on the map, one after another."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date
from urllib.parse import urlencode

from django.contrib import messages
from django.db.models.functions import Length
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION
from mulin.apps.nearby.actions.positions import set_building_position, set_facility_position
from mulin.apps.nearby.desk.map_picker import MapPicker, build_map_picker, compute_map_centre
from mulin.apps.nearby.rules.points import Point, parse_map_points
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.queries import find_community_of_path, get_community_path
from mulin.core.places.walking_network import build_in_force_filter, load_walking_map
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS

Row = Place | Facility
DIRECTIONS = {"north": (0, 1), "south": (0, -1), "east": (1, 0), "west": (-1, 0)}  # as steps (east, north)
STEPS_TO_EDGE = 5  # from the centre of the map


def _list_buildings_and_facilities(viewer: Viewer, today: date) -> list[Row]:
    """Return the viewer's buildings in house number order, then their facilities."""
    buildings = (
        Place.objects.standing()
        .filter(viewer.build_scope_filter(MAP_EDIT_PERMISSION, "path"), kind=Kind.BUILDING)
        .select_related("parent")
    )
    # Ordering by length first puts building 2 before building 10.
    buildings = buildings.defer("shape", "parent__shape").order_by("parent__path", Length("code"), "code")
    facilities = Facility.objects.filter(
        viewer.build_scope_filter(MAP_EDIT_PERMISSION), build_in_force_filter(today)
    ).order_by("place_path", "need", "pk")
    return [*gate.filter_visible(buildings, viewer, "list"), *gate.filter_visible(facilities, viewer, "list")]


def _get_coordinates(row: Row) -> Point | None:
    if row.lon_e7 is None or row.lat_e7 is None:
        return None
    return row.lon_e7, row.lat_e7


def _get_community_path(row: Row) -> str:
    path = row.path if isinstance(row, Place) else row.place_path
    return get_community_path(path)


def _format_building_or_facility_name(row: Row) -> str:
    return row.title_with_area if isinstance(row, Place) else row.title


def _build_position_editor_url(row: Row, **view: object) -> str:
    return f"{reverse('nearby:place')}?{urlencode({'row': row.uuid, **view})}"


def _move_pin(picker: MapPicker, direction: str) -> None:
    """Move the pin one step, starting from the centre if there is none yet; the map follows it."""
    step_metres = picker.half_width / STEPS_TO_EDGE
    east, north = (steps * step_metres for steps in DIRECTIONS[direction])
    start = picker.points[0] if picker.points else picker.centre
    x, y = map_svg.project_to_metres(picker.walking_map, *start)
    picker.centre = map_svg.unproject_from_metres(picker.walking_map, (x + east, y + north))
    picker.points = [picker.centre]


def _apply_pin_or_map_input(picker: MapPicker, posted: Mapping[str, str]) -> bool:
    """Apply an arrow button, click, zoom or undo to the picker; return whether the form was sent by one of these."""
    if posted.get("move") in DIRECTIONS:
        _move_pin(picker, posted["move"])
        return True

    if not picker.apply_map_input(posted):
        return False
    if posted.get("zoom") and picker.points:
        picker.centre = picker.points[0]  # zoom around the pin
    return True


def _save_building_or_facility_position(row: Row, point: Point | None, viewer: Viewer) -> None:
    if isinstance(row, Place):
        set_building_position(building=row, point=point, by=viewer, now=timezone.now())
    else:
        set_facility_position(facility=row, point=point, by=viewer, now=timezone.now())


def _choose_row(rows: list[Row], requested_uuid: str) -> Row | None:
    """Return the requested row, else the first without a position, else the first of all; None if there are none."""
    if requested_uuid:
        for row in rows:
            if str(row.uuid) == requested_uuid:
                return row
        raise Http404

    for row in rows:
        if not _get_coordinates(row):
            return row
    return rows[0] if rows else None


def _find_next_unplaced_row(rows: list[Row], current_row: Row) -> Row | None:
    """Return the first row without a position after the current one, going on from the start after the last."""
    index = rows.index(current_row)
    following_rows = rows[index + 1 :] + rows[:index]
    return next((row for row in following_rows if not _get_coordinates(row)), None)


def _clear_position(request: Request, row: Row, picker: MapPicker) -> HttpResponse:
    """Remove a row's position and show the row again on the same part of the map."""
    _save_building_or_facility_position(row, point=None, viewer=request.viewer)
    messages.success(request, _("已取消定位：%(name)s。") % {"name": _format_building_or_facility_name(row)})
    return redirect(_build_position_editor_url(row, at=picker.centre_text, half=picker.half_width))


def _save_position_and_go_on(request: Request, row: Row, picker: MapPicker, next_row: Row | None) -> HttpResponse:
    """Save the pin as a row's position, then show the next row with the map centred on that pin."""
    # The picker holds the posted points, but falls back to the row's stored position if the field is missing. So the
    # POST itself is checked; if it passes, `picker.points[0]` is that same point.
    posted_points = parse_map_points(request.POST.get("points", "")) or []
    require(len(posted_points) == 1, _("请先在地图上点选位置，再保存。"))
    _save_building_or_facility_position(row, picker.points[0], request.viewer)
    messages.success(request, _("已定位：%(name)s。") % {"name": _format_building_or_facility_name(row)})
    if next_row is None:
        return redirect(_build_position_editor_url(row))
    return redirect(_build_position_editor_url(next_row, at=picker.points_text, half=picker.half_width))


@declare_page_access(verb=MAP_EDIT_PERMISSION, post=True)
def edit_map_position(request: Request) -> HttpResponse:
    """Show one building or facility on the map; saving leads to the next one without a position."""
    viewer = request.viewer
    now = timezone.now()
    posted = request.POST
    walking_map = load_walking_map(now)
    if walking_map is None:
        return render(request, "nearby/no_ways.html")

    rows = _list_buildings_and_facilities(viewer, to_local_date(now))
    unplaced_rows = [other for other in rows if not _get_coordinates(other)]
    row = _choose_row(rows, request.GET.get("row", ""))
    if row is None:
        messages.info(request, _("暂无楼栋和设施，请先登记再定位。"))
        return redirect("nearby:overview")

    point = _get_coordinates(row)
    next_row = _find_next_unplaced_row(rows, row)
    start = point or compute_map_centre(walking_map, find_community_of_path(_get_community_path(row)))
    picker = build_map_picker(walking_map, posted or request.GET, start=start, points=[point] if point else [])

    with catch_refusal() as attempt:
        is_map_input = _apply_pin_or_map_input(picker, posted)
        if request.method == "POST" and not is_map_input:
            if posted.get("clear"):
                return _clear_position(request, row, picker)
            return _save_position_and_go_on(request, row, picker, next_row)

    neighbours = [
        (other, _format_building_or_facility_name(other), _get_coordinates(other))
        for other in rows
        if _get_community_path(other) == _get_community_path(row)
    ]
    skip_url = _build_position_editor_url(next_row, at=picker.centre_text, half=picker.half_width) if next_row else ""
    context = {
        "row": row,
        "name": _format_building_or_facility_name(row),
        "url": _build_position_editor_url(row),
        "placed": point is not None,
        "placing": picker,
        "wrong": attempt.why,
        "waiting": len(unplaced_rows),
        "skip": skip_url,
        "neighbours": neighbours,
    }
    return render(request, "nearby/place.html", context, status=INVALID_FORM_STATUS if attempt.refusal else 200)
