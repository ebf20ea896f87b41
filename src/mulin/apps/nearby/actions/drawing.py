"""Marking walls, rivers, gates, buildings and facilities on a picture, and saying what is not there.

A pixel is (x, y) from the picture's top left corner. No action builds the network; the next reader does.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from datetime import datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.facilities import FacilityDetails, add_facility
from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.actions.picture_moves import (
    MAP_EDIT_PERMISSION,
    picture_transaction,
    require_drawable,
    require_on_picture,
    save_point,
)
from mulin.apps.nearby.queries.drawing import find_spot_on_wall, get_point
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.drawn_map import SOURCE
from mulin.core.places.geometry import Point
from mulin.core.places.models import (
    DeclaredAbsence,
    EditKind,
    Facility,
    Kind,
    MapPicture,
    Need,
    PicturePin,
    Place,
    WayEdit,
)
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.places.picture_frames import Pixel, has_invented_position
from mulin.core.places.place_entries import PlaceEntryWriter
from mulin.core.places.queries import COMMUNITIES
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import Changed, Refusal, require

MAX_CORNERS = 200
WALL_KINDS = (EditKind.WALL, EditKind.RIVER)


def compute_mark_version(mark: WayEdit) -> str:
    """Return a fingerprint of a mark's course, for detecting concurrent edits."""
    return compute_row_fingerprint(mark, "points")


@contextmanager
def _mark_transaction(
    mark: WayEdit, *, by: Viewer, now: datetime
) -> Iterator[tuple[WayEdit, MapPicture, PlaceEntryWriter]]:
    """Open a transaction on a mark's picture, and yield both as they are now."""
    if mark.picture is None:  # a correction of a street map
        raise Http404
    with picture_transaction(mark.picture, by=by, now=now) as (picture, entry_writer):
        require_drawable(picture)
        yield lock_row_or_404(WayEdit, pk=mark.pk), picture, entry_writer


def _record_mark(verb: str, mark: WayEdit, entry_writer: PlaceEntryWriter, **facts: str) -> None:
    entry_writer.add_entry(verb, mark=str(mark.uuid), kind=mark.kind, name=mark.name, **facts)


def _save_new_mark(mark: WayEdit, entry_writer: PlaceEntryWriter, *, by: Viewer, now: datetime, key: str) -> WayEdit:
    mark.name = collapse_whitespace(mark.name)[:80]
    mark.source = SOURCE
    mark.starts_on = to_local_date(now)
    mark.set_by = by.ref
    mark.set_at = now
    mark.save()

    _record_mark("way_marked", mark, entry_writer, hours=mark.hours)
    idempotency.store_form_token_result(key, str(mark.uuid))
    return mark


def _format_corners(picture: MapPicture, pixels: Sequence[Pixel], *, closed: bool) -> str:
    """Check a wall's corners and return them as stored."""
    require(pixels, _("请在地图上点选位置。"))
    require(len(pixels) <= MAX_CORNERS, _("一段围墙最多 %(most)s 个点。") % {"most": MAX_CORNERS})
    require_on_picture(picture, pixels)

    frame = picture.frame
    points = [frame.convert_to_point(pixel) for pixel in pixels]
    if closed:
        require(len(set(points)) >= 3, _("围成一圈至少需要三个点。"))
        points.append(points[0])
    return json.dumps(points)


def add_wall(
    *,
    picture: MapPicture,
    pixels: Sequence[Pixel],
    by: Viewer,
    now: datetime,
    closed: bool = False,
    kind: str = EditKind.WALL,
    name: str = "",
    estate: Place | None = None,
    key: str = "",
) -> WayEdit:
    """Add a wall, or with `kind` a river: a ring if `closed`, else an open line. One corner is enough to begin.

    An estate's wall has the estate's `place_path` and name; any other has the community's path.
    """
    with picture_transaction(picture, by=by, now=now) as (locked_picture, entry_writer):
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return lock_row_or_404(WayEdit, uuid=earlier_uuid)

        require_drawable(locked_picture)
        require(kind in WALL_KINDS, _("请选择类别。"))
        points = _format_corners(locked_picture, pixels, closed=closed)
        wall = WayEdit(
            kind=kind, picture=locked_picture, place_path=locked_picture.place_path, name=name, points=points
        )
        if estate:
            require(estate.path.startswith(locked_picture.place_path), _("请选择本社区的小区。"))
            wall.place_path = estate.path
            wall.name = name or estate.name
            DeclaredAbsence.objects.filter(place_path=estate.path, need="").delete()

        return _save_new_mark(wall, entry_writer, by=by, now=now, key=key)


def _require_standing(mark: WayEdit, kinds: Sequence[str]) -> None:
    if mark.kind not in kinds:
        raise Http404
    require(mark.ends_on is None, _("该标注已被删除，请刷新页面。"))


def reshape_wall(
    *, wall: WayEdit, pixels: Sequence[Pixel], closed: bool, by: Viewer, now: datetime, based_on: str = ""
) -> WayEdit:
    """Give a wall or river all its corners anew, to add, move or drop one, or to close it; this writes no entry.

    `based_on` is the version that the editor saw, from `compute_mark_version`.
    """
    with _mark_transaction(wall, by=by, now=now) as (locked_wall, picture, _entry_writer):
        _require_standing(locked_wall, WALL_KINDS)
        points = _format_corners(picture, pixels, closed=closed)
        if based_on and points != locked_wall.points and based_on != compute_mark_version(locked_wall):
            raise Changed(_("该标注已被他人修改，请刷新页面。"))

        locked_wall.points = points
        locked_wall.save(update_fields=["points"])

    return locked_wall


def rename_mark(*, mark: WayEdit, name: str, by: Viewer, now: datetime) -> WayEdit:
    """Name a wall, river or gate; this writes no entry."""
    with _mark_transaction(mark, by=by, now=now) as (locked_mark, _picture, _entry_writer):
        locked_mark.name = collapse_whitespace(name)[:80]
        locked_mark.save(update_fields=["name"])
    return locked_mark


def _format_gate_point(picture: MapPicture, pixel: Pixel) -> str:
    """Return, as stored, the spot on the wall or river that is nearest to a click."""
    require_on_picture(picture, [pixel])
    spot = find_spot_on_wall(picture, pixel)
    if spot is None:
        raise Refusal(_("门和桥须点在已画的围墙或河上。"))
    return json.dumps([picture.frame.convert_to_point(spot)])


def add_gate(
    *, picture: MapPicture, pixel: Pixel, by: Viewer, now: datetime, name: str = "", hours: str = "", key: str = ""
) -> WayEdit:
    """Add a gate or bridge on the wall or river that is nearest to a click; without `hours` it is always open."""
    with picture_transaction(picture, by=by, now=now) as (locked_picture, entry_writer):
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return lock_row_or_404(WayEdit, uuid=earlier_uuid)

        require_drawable(locked_picture)
        opening_hours = parse_opening_hours(hours)
        gate = WayEdit(
            kind=EditKind.GATE,
            picture=locked_picture,
            place_path=locked_picture.place_path,
            name=name,
            points=_format_gate_point(locked_picture, pixel),
            hours=opening_hours.text if opening_hours else "",
        )
        return _save_new_mark(gate, entry_writer, by=by, now=now, key=key)


def move_gate(*, gate: WayEdit, pixel: Pixel, by: Viewer, now: datetime) -> WayEdit:
    """Move a gate to the spot on a wall or river that is nearest to a click; this writes no entry."""
    with _mark_transaction(gate, by=by, now=now) as (locked_gate, picture, _entry_writer):
        _require_standing(locked_gate, [EditKind.GATE])
        locked_gate.points = _format_gate_point(picture, pixel)
        locked_gate.save(update_fields=["points"])
    return locked_gate


def take_back_mark(*, mark: WayEdit, by: Viewer, now: datetime) -> None:
    """End a wall, river or gate as of today; a second call does nothing."""
    with _mark_transaction(mark, by=by, now=now) as (locked_mark, _picture, entry_writer):
        if locked_mark.ends_on is None:
            locked_mark.ends_on = to_local_date(now) - timedelta(days=1)  # the last valid day
            locked_mark.save(update_fields=["ends_on"])
            _record_mark("way_unmarked", locked_mark, entry_writer)


def restore_mark(*, mark: WayEdit, by: Viewer, now: datetime) -> None:
    """Undo the taking back of a wall, river or gate."""
    with _mark_transaction(mark, by=by, now=now) as (locked_mark, _picture, entry_writer):
        if locked_mark.ends_on is not None:
            locked_mark.ends_on = None
            locked_mark.save(update_fields=["ends_on"])
            _record_mark("way_marked", locked_mark, entry_writer, hours=locked_mark.hours)


def _find_typed_point(row: Place | Facility) -> Point | None:
    """Return the real coordinates that a building or facility has, or had before it was clicked onto a picture."""
    point = get_point(row)
    if point is None:
        return None

    # A building that went to another community is a new row at its predecessor's pin.
    pins = PicturePin.objects.filter(lon_e7=point[0], lat_e7=point[1])
    if pin := pins.filter(subject=row.uuid).first() or pins.first():
        return pin.typed_point
    return None if has_invented_position(*point) else point


def _pin_row(row: Place | Facility, picture: MapPicture, pixel: Pixel | None, *, by: Viewer, now: datetime) -> None:
    """Put a locked building or facility at a pixel, or undo that."""
    require_drawable(picture)
    typed_point = _find_typed_point(row)
    if pixel is None:
        # Typed coordinates that show on the picture are what she takes off it.
        is_shown = typed_point is not None and typed_point == get_point(row) and picture.frame.contains(typed_point)
        PicturePin.objects.filter(subject=row.uuid).delete()
        save_point(row, None if is_shown else typed_point, by=by, now=now)
        return

    require_on_picture(picture, [pixel])
    lon, lat = picture.frame.convert_to_point(pixel)
    typed_lon, typed_lat = typed_point or (None, None)
    columns = {"picture": picture, "lon_e7": lon, "lat_e7": lat, "typed_lon_e7": typed_lon, "typed_lat_e7": typed_lat}
    PicturePin.objects.update_or_create(subject=row.uuid, defaults=columns)
    save_point(row, (lon, lat), by=by, now=now)


def place_building(*, picture: MapPicture, building: Place, pixel: Pixel | None, by: Viewer, now: datetime) -> None:
    """Put a building on a picture or move it; with None, take it off, and any coordinates typed before return."""
    require_permission_at(by, MAP_EDIT_PERMISSION, building.path)
    with picture_transaction(picture, by=by, now=now) as (locked_picture, _entry_writer):
        locked_building = lock_row_or_404(Place, pk=building.pk, kind=Kind.BUILDING)
        _pin_row(locked_building, locked_picture, pixel, by=by, now=now)


def place_facility(*, picture: MapPicture, facility: Facility, pixel: Pixel | None, by: Viewer, now: datetime) -> None:
    """Put a listed facility on a picture or move it; with None, take it off, as for a building."""
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    with picture_transaction(picture, by=by, now=now) as (locked_picture, _entry_writer):
        _pin_row(lock_row_or_404(Facility, pk=facility.pk), locked_picture, pixel, by=by, now=now)


def add_facility_on_picture(
    *, picture: MapPicture, need: str, pixel: Pixel, by: Viewer, now: datetime, name: str = "", key: str = ""
) -> Facility:
    """List a new facility at a pixel; without a name it is called after its need. `close_facility` takes it back."""
    with picture_transaction(picture, by=by, now=now) as (locked_picture, _entry_writer):
        require_drawable(locked_picture)
        require_on_picture(locked_picture, [pixel])

        lon, lat = locked_picture.frame.convert_to_point(pixel)
        name = name.strip() or _get_need(need).name
        details = FacilityDetails(need, name, locked_picture.place_path, lat_e7=lat, lon_e7=lon, source=SOURCE)
        facility = add_facility(said=details, by=by, now=now, key=key)
        columns = {"picture": locked_picture, "lon_e7": lon, "lat_e7": lat}
        PicturePin.objects.get_or_create(subject=facility.uuid, defaults=columns)

    return facility


def _get_need(code: str) -> Need:
    need = Need.objects.filter(code=code).order_by("starts_on").last()
    if need is None:
        raise Refusal(_("请选择类别。"))
    return need


def _set_absence(place: Place, need: str, *, absent: bool, now: datetime) -> bool:
    """Store or delete a statement that something is absent, and return whether that changed anything."""
    declarations = DeclaredAbsence.objects.filter(place_path=place.path, need=need)
    if declarations.exists() == absent:
        return False

    if absent:
        DeclaredAbsence.objects.create(place_path=place.path, need=need, declared_on=to_local_date(now))
    else:
        declarations.delete()
    return True


def set_need_absent(*, community: Place, need: str, absent: bool, by: Viewer, now: datetime) -> None:
    """Say that a community has no facility of a need nearby (附近没有), or take that back."""
    require_permission_at(by, MAP_EDIT_PERMISSION, community.path)
    require(community.kind in COMMUNITIES, _("请先选择社区。"))
    need_name = _get_need(need).name

    with map_transaction(community.path, by=by, now=now) as entry_writer:
        placed = Facility.objects.filter(place_path__startswith=community.path, need=need, ends_on=None)
        require(not (absent and placed.exclude(lat_e7=None).exists()), _("已标注这一类设施，不能记为附近没有。"))
        if _set_absence(community, need, absent=absent, now=now):
            entry_writer.add_entry("need_absence_set", need=need, need_name=need_name, absent=absent)


def set_wall_absent(*, estate: Place, absent: bool, by: Viewer, now: datetime) -> None:
    """Say that an estate has no wall (没有围墙), or take that back; this changes no walk and writes no entry."""
    require_permission_at(by, MAP_EDIT_PERMISSION, estate.path)
    with map_transaction(estate.path, by=by, now=now, moves=False):
        _set_absence(estate, "", absent=absent, now=now)
