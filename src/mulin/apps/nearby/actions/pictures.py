"""A community's picture (底图): adding, replacing and removing it, its scale, and 公布.

A pixel is (x, y) from the top left corner of the stored picture, which is `picture.width` by `picture.height`.
"""

from __future__ import annotations

import json
import math
from dataclasses import replace
from datetime import datetime

from django.core.files import File
from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.actions.picture_moves import (
    MAP_EDIT_PERMISSION,
    list_placed_rows,
    move_picture,
    picture_transaction,
    require_drawable,
    require_no_street_map,
    require_on_picture,
    require_plausible_size,
    save_frame,
    save_point,
)
from mulin.apps.nearby.queries.drawing import get_point, select_marks
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.geometry import Point
from mulin.core.places.models import Kind, MapPicture, Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.permission import require_permission_at
from mulin.core.places.picture_frames import Pixel, invent_origin
from mulin.core.places.place_entries import PlaceEntryWriter
from mulin.core.places.queries import COMMUNITIES
from mulin.core.records import attachments, idempotency
from mulin.core.records.attachments import BadFile
from mulin.core.records.models import Attachment
from mulin.core.refusals import require

PUBLISH_PERMISSION = "meeting.call"
# The limits to state on the page; a larger file is refused before it is decoded.
MEGABYTES = attachments.MEGABYTES
MEGAPIXELS = attachments.PIXELS // 10**6
MIN_SCALE_PIXELS = 20  # two clicks nearer than this measure nothing

Upload = tuple[bytes, str, int | None, int | None]


def _read_upload(file: File[bytes]) -> Upload:
    """Return an uploaded picture upright and reduced; call it before the transaction, which holds up other writers."""
    file.seek(0)
    content = file.read(attachments.BYTES + 1)
    if content.startswith(b"%PDF-"):
        raise BadFile(_("底图须为图片（JPG、PNG、WebP）。PDF 请先截图再上传。"))
    return attachments.sanitize_upload(content)


def _attach_upload(picture: MapPicture, upload: Upload, name: str, entry_writer: PlaceEntryWriter) -> None:
    """Store an upload as the file of a picture, which is left unsaved; only this app hands the file out."""
    file = attachments.store_sanitized_upload(
        entry_writer.thread, upload, role=MapPicture.FILE_ROLE, audience=Attachment.WORDS, now=entry_writer.writer.now
    )
    picture.file = file
    picture.name = collapse_whitespace(name)[:120]
    picture.width = file.width or 0
    picture.height = file.height or 0
    entry_writer.add_entry("picture_added", picture=str(picture.uuid), files=[file.sha256])


def _apply_source(picture: MapPicture, source: str, review_number: str) -> None:
    picture.source = collapse_whitespace(source)[:200]
    picture.review_number = collapse_whitespace(review_number)[:60]


def add_picture(
    *,
    community: Place,
    file: File[bytes],
    by: Viewer,
    now: datetime,
    source: str = "",
    review_number: str = "",
    key: str = "",
) -> MapPicture:
    """Add a picture to a community, at an invented origin and without a scale; `review_number` is its 审图号."""
    require_permission_at(by, MAP_EDIT_PERMISSION, community.path)
    require(community.kind in COMMUNITIES, _("请先选择社区。"))
    require_no_street_map()
    upload = _read_upload(file)

    with map_transaction(community.path, by=by, now=now, moves=False) as entry_writer:
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return MapPicture.objects.get(uuid=earlier_uuid)

        is_published = MapPicture.objects.filter(place_path=community.path, is_published=True).exists()
        picture = MapPicture(place_path=community.path, is_published=is_published, added_at=now)
        if is_published:
            picture.first_published_on = to_local_date(now)
        _apply_source(picture, source, review_number)
        _attach_upload(picture, upload, file.name or "", entry_writer)
        picture.save()

        picture.origin_lon_e7, picture.origin_lat_e7 = invent_origin(picture.pk)
        picture.save(update_fields=["origin_lon_e7", "origin_lat_e7"])
        idempotency.store_form_token_result(key, str(picture.uuid))

    return picture


def _is_unused(picture: MapPicture) -> bool:
    """Return whether nothing depends on where a picture lies."""
    is_joined = picture.is_aligned or picture.followers.exists()
    return not (is_joined or select_marks(picture).exists() or list_placed_rows(picture))


def _forget_scale_clicks(picture: MapPicture) -> None:
    picture.scale_pixels = "[]"
    picture.scale_metres = None


def replace_picture(
    *, picture: MapPicture, file: File[bytes], by: Viewer, now: datetime, source: str = "", review_number: str = ""
) -> MapPicture:
    """Exchange a picture's file, or give it one again; the marks stay where they are on the ground.

    The new file is taken to begin at the same corner and to be as wide on the ground; if it is not, follow with
    `fit_picture_to_marks`. A picture without marks loses its scale, so that it is asked again.
    """
    require_permission_at(by, MAP_EDIT_PERMISSION, picture.place_path)
    require_no_street_map()
    upload = _read_upload(file)

    with picture_transaction(picture, by=by, now=now) as (locked_picture, entry_writer):
        old_file = locked_picture.file
        old_frame = locked_picture.frame
        is_unused = _is_unused(locked_picture)

        _attach_upload(locked_picture, upload, file.name or "", entry_writer)
        _apply_source(locked_picture, source, review_number)
        _forget_scale_clicks(locked_picture)
        if is_unused:
            locked_picture.metres_per_pixel = None
        else:
            locked_picture.metres_per_pixel = old_frame.metres_per_pixel * old_frame.width / locked_picture.width
            require_plausible_size(locked_picture.frame)
        locked_picture.save()

        if old_file:
            attachments.delete_attachment(old_file, by=by, now=now)

    return locked_picture


def fit_picture_to_marks(
    *, picture: MapPicture, pixels: tuple[Pixel, Pixel], points: tuple[Point, Point], by: Viewer, now: datetime
) -> MapPicture:
    """Lay a replaced picture under the marks, which stay: two of its pixels show what is marked at two points."""
    with picture_transaction(picture, by=by, now=now) as (locked_picture, _entry_writer):
        require_drawable(locked_picture)
        require_on_picture(locked_picture, pixels)
        require(math.dist(*pixels) >= MIN_SCALE_PIXELS, _("两点太近，请点相距较远的两点。"))

        frame = locked_picture.frame.fit(pixels, points)
        require_plausible_size(frame)
        is_among_marks = any(locked_picture.frame.contains(point) for point in points)
        require(is_among_marks, _("请选择这张底图上已标注的位置。"))

        _forget_scale_clicks(locked_picture)
        save_frame(locked_picture, frame)

    return locked_picture


def delete_picture_file(*, picture: MapPicture, by: Viewer, now: datetime) -> None:
    """Delete a picture's file; its marks and the walking times stay."""
    with picture_transaction(picture, by=by, now=now, moves=False) as (locked_picture, _entry_writer):
        if locked_picture.file:
            attachments.delete_attachment(locked_picture.file, by=by, now=now)


def discard_picture(*, picture: MapPicture, by: Viewer, now: datetime) -> None:
    """Delete a picture with its walls and gates, for good; ask first.

    Buildings and facilities lose their invented positions, and get back any coordinates that were typed before. Real
    positions stay.
    """
    require_permission_at(by, PUBLISH_PERMISSION, picture.place_path)
    with picture_transaction(picture, by=by, now=now) as (locked_picture, entry_writer):
        if locked_picture.has_invented_origin:
            require(not locked_picture.followers.exists(), _("有其他底图与这张底图对齐，请先撤销它们的对齐。"))
            pins = {(pin.lon_e7, pin.lat_e7): pin for pin in locked_picture.pins.all()}
            for row in list_placed_rows(locked_picture):
                pin = pins.get(get_point(row) or (0, 0))
                save_point(row, pin.typed_point if pin else None, by=by, now=now)

        file = locked_picture.file
        entry_writer.add_entry("picture_discarded", picture=str(locked_picture.uuid))
        locked_picture.delete()
        if file:
            attachments.delete_attachment(file, by=by, now=now)


def set_picture_scale(
    *, picture: MapPicture, pixels: tuple[Pixel, Pixel], metres: float, by: Viewer, now: datetime
) -> MapPicture:
    """Set a picture's scale from two pixels and the metres between them; all that was clicked on it moves along."""
    with picture_transaction(picture, by=by, now=now) as (locked_picture, entry_writer):
        require_no_street_map()
        require(not locked_picture.is_aligned, _("底图已对齐，比例由对齐的两点确定。如需重定比例，请先撤销对齐。"))
        require_on_picture(locked_picture, pixels)
        require(math.dist(*pixels) >= MIN_SCALE_PIXELS, _("两点太近，请点相距较远的两点。"))

        frame = replace(locked_picture.frame, metres_per_pixel=metres / math.dist(*pixels))
        require_plausible_size(frame)

        locked_picture.scale_pixels = json.dumps(pixels)
        locked_picture.scale_metres = metres
        move_picture(locked_picture, frame, by=by, now=now)
        width_metres = round(frame.width * frame.metres_per_pixel)
        entry_writer.add_entry("picture_scaled", picture=str(locked_picture.uuid), width_m=width_metres)

    return locked_picture


def publish_drawing(*, community: Place, by: Viewer, now: datetime) -> None:
    """Show residents the estimated walking times of a community (公布); a second call does nothing."""
    require_permission_at(by, PUBLISH_PERMISSION, community.path)
    with map_transaction(community.path, by=by, now=now) as entry_writer:
        require_no_street_map()
        pictures = MapPicture.objects.filter(place_path=community.path)
        frames = [picture.frame for picture in pictures if picture.has_scale]
        buildings = Place.objects.standing().filter(kind=Kind.BUILDING, path__startswith=community.path)
        points = [point for building in buildings if (point := get_point(building))]
        require(any(frame.contains(point) for frame in frames for point in points), _("请先在底图上标注楼栋。"))

        pictures.filter(first_published_on=None).update(first_published_on=to_local_date(now))
        if pictures.filter(is_published=False).update(is_published=True):
            entry_writer.add_entry("drawing_published")


def withdraw_drawing(*, community: Place, by: Viewer, now: datetime) -> None:
    """Take back 公布, so that only staff see the estimates; a second call does nothing."""
    require_permission_at(by, PUBLISH_PERMISSION, community.path)
    with map_transaction(community.path, by=by, now=now) as entry_writer:
        if MapPicture.objects.filter(place_path=community.path, is_published=True).update(is_published=False):
            entry_writer.add_entry("drawing_withdrawn")
