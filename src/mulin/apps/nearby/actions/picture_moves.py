"""The steps that the actions on a picture share: locking it, checking clicks, and moving it with its marks."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import astuple
from datetime import datetime

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.drawing import get_point
from mulin.apps.nearby.rules.facility_payload import build_facility_payload
from mulin.apps.nearby.rules.study_points import convert_study_points
from mulin.core.events import MapPictureMoved, publish_event
from mulin.core.gate import Viewer
from mulin.core.places.drawn_map import read_mark_points
from mulin.core.places.geometry import Point
from mulin.core.places.models import Facility, Kind, MapPicture, PicturePin, Place, Survey, WayEdit
from mulin.core.places.permission import require_permission_at
from mulin.core.places.picture_frames import (
    PictureFrame,
    PictureMove,
    Pixel,
    has_invented_position,
    match_invented_position,
)
from mulin.core.places.place_entries import PlaceEntryWriter
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require

MAP_EDIT_PERMISSION = "map.edit"
MIN_WIDTH_METRES = 200
MAX_WIDTH_METRES = 6000


@contextmanager
def picture_transaction(
    picture: MapPicture, *, by: Viewer, now: datetime, moves: bool = True
) -> Iterator[tuple[MapPicture, PlaceEntryWriter]]:
    """Check the permission, open a transaction on the picture's map, and yield the picture as it is now."""
    require_permission_at(by, MAP_EDIT_PERMISSION, picture.place_path)
    with map_transaction(picture.place_path, by=by, now=now, moves=moves) as entry_writer:
        yield lock_row_or_404(MapPicture, pk=picture.pk), entry_writer


def require_no_street_map() -> None:
    """Refuse to draw on a picture while a street map is in use."""
    require(
        not Survey.objects.exists(),
        _("正在使用 OpenStreetMap 地图，不能同时使用底图。如需改用底图，请先由街道撤销该地图。"),
    )


def require_on_picture(picture: MapPicture, pixels: Sequence[Pixel]) -> None:
    """Refuse a click beside the picture."""
    is_on_picture = all(0 <= x <= picture.width and 0 <= y <= picture.height for x, y in pixels)
    require(is_on_picture, _("请点在底图范围内。"))


def require_drawable(picture: MapPicture) -> None:
    """Refuse to mark anything on a picture that has no scale or is not in use."""
    require_no_street_map()
    require(picture.has_scale, _("请先确定底图的比例。"))


def require_plausible_size(frame: PictureFrame) -> None:
    """Refuse a scale at which the picture shows less than an estate, or far more than a community."""
    metres = max(frame.width, frame.height) * frame.metres_per_pixel
    message = _("这样算，底图的长边为 %(metres).0f 米，应在 %(least)s 至 %(most)s 米之间。请核对两点和距离。")
    limits = {"metres": metres, "least": MIN_WIDTH_METRES, "most": MAX_WIDTH_METRES}
    require(MIN_WIDTH_METRES <= metres <= MAX_WIDTH_METRES, message % limits)


def save_frame(picture: MapPicture, frame: PictureFrame) -> None:
    """Store a picture at a new place on the ground, with any other changes to it; its marks stay."""
    picture.origin_lon_e7, picture.origin_lat_e7 = frame.origin
    picture.metres_per_pixel = frame.metres_per_pixel
    picture.rotation = frame.rotation
    picture.save()


def list_placed_rows(picture: MapPicture) -> list[Place | Facility]:
    """Return the buildings and facilities that were placed on a picture.

    These lie at its pins, or at an invented position on it that is no other picture's pin: a form put them there.
    """
    own_points = set(picture.pins.values_list("lon_e7", "lat_e7"))
    other_points = set(PicturePin.objects.exclude(picture=picture).values_list("lon_e7", "lat_e7"))
    frame = picture.frame
    is_alone = not (picture.is_aligned or picture.followers.exists())

    def is_placed(row: Place | Facility, path: str) -> bool:
        point = get_point(row)
        if point is None or point in own_points:
            return point is not None
        is_unclaimed = has_invented_position(*point) and point not in other_points and frame.contains(point)
        return is_unclaimed and (is_alone or path.startswith(picture.place_path))

    candidates = Q(lon_e7__in=picture.pins.values("lon_e7")) | match_invented_position()
    buildings = [row for row in Place.objects.filter(candidates, kind=Kind.BUILDING) if is_placed(row, row.path)]
    facilities = [row for row in Facility.objects.filter(candidates) if is_placed(row, row.place_path)]
    return [*buildings, *facilities]


def save_point(row: Place | Facility, point: Point | None, *, by: Viewer, now: datetime) -> None:
    """Store the coordinates of a building or facility, with an entry if the register knows a facility's."""
    recorded_before = build_facility_payload(row) if isinstance(row, Facility) else None
    row.lon_e7, row.lat_e7 = point or (None, None)
    row.save(update_fields=["lon_e7", "lat_e7"])

    if isinstance(row, Facility) and build_facility_payload(row) != recorded_before:
        with map_transaction(row.place_path, by=by, now=now, moves=False) as entry_writer:
            entry_writer.add_entry("place_changed", **build_facility_payload(row))


def _list_with_followers(picture: MapPicture) -> list[MapPicture]:
    """Return a locked picture, and lock and add those that are aligned to it, directly or through others."""
    followers = picture.followers.select_for_update(no_key=True)
    return [picture, *(member for follower in followers for member in _list_with_followers(follower))]


def _move_pins_and_marks(group: Sequence[MapPicture], move: PictureMove) -> None:
    pins = list(PicturePin.objects.filter(picture__in=group))
    for pin in pins:
        pin.lon_e7, pin.lat_e7 = move.move_point((pin.lon_e7, pin.lat_e7))
    PicturePin.objects.bulk_update(pins, ["lon_e7", "lat_e7"], batch_size=200)

    marks = list(WayEdit.objects.filter(picture__in=group))
    for mark in marks:
        mark.points = json.dumps([move.move_point(point) for point in read_mark_points(mark)])
    WayEdit.objects.bulk_update(marks, ["points"], batch_size=200)


def _move_studies(paths: tuple[str, ...], move: PictureMove, *, is_whole_sheet: bool) -> None:
    """Keep the sites of these communities' studies at their spots, and the office's unless a neighbour stays behind."""
    for study in Study.objects.only("place_path", "asked", "answer"):
        is_above = is_whole_sheet and any(path.startswith(study.place_path) for path in paths)
        if not (is_above or study.place_path.startswith(paths)):
            continue

        study.asked = canon.to_canonical_json(convert_study_points(json.loads(study.asked), move.carry_point))
        if study.answer:
            study.answer = canon.to_canonical_json(convert_study_points(json.loads(study.answer), move.carry_point))
        study.save(update_fields=["asked", "answer"])


def move_picture(picture: MapPicture, frame: PictureFrame, *, by: Viewer, now: datetime) -> None:
    """Give a picture a new frame; all that was clicked on it keeps its pixel, and so do pictures aligned to it."""
    group = _list_with_followers(picture)
    move = PictureMove(tuple(member.frame for member in group), frame)

    for row in dict.fromkeys(row for member in group for row in list_placed_rows(member)):
        if point := get_point(row):
            save_point(row, move.move_point(point), by=by, now=now)
    _move_pins_and_marks(group, move)

    # Signs and studies have no pins. Between two real positions they stay, as they may have been typed.
    if picture.has_invented_origin or has_invented_position(*frame.origin):
        paths = tuple(member.place_path for member in group)
        _move_studies(paths, move, is_whole_sheet=picture.anchor_id is None)
        publish_event(MapPictureMoved(paths, tuple(map(astuple, move.old_frames)), astuple(frame), now))

    save_frame(picture, frame)
    for follower in group[1:]:
        top_left, _top_right, bottom_right, _bottom_left = map(move.move_point, follower.frame.corners)
        diagonal = ((0, 0), (follower.width, follower.height))
        save_frame(follower, follower.frame.fit(diagonal, (top_left, bottom_right)))
