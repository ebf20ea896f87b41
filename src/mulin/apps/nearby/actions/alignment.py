"""对齐: moving a picture with its marks onto a neighbour's picture or onto real coordinates, and back."""

from __future__ import annotations

import json
import math
from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.picture_moves import (
    move_picture,
    picture_transaction,
    require_drawable,
    require_on_picture,
    require_plausible_size,
)
from mulin.core.gate import Viewer
from mulin.core.places.actions import validate_coordinates
from mulin.core.places.geometry import Point
from mulin.core.places.models import MapPicture
from mulin.core.places.picture_frames import Pixel, has_invented_position, invent_origin, measure_offset
from mulin.core.refusals import Refusal, require

MIN_METRES_APART = 600
MAX_SCALE_RATIO = 1.5  # two distances that differ more than this are not between the same two places
MAX_LATITUDE_E7 = 840_000_000  # the walking engine ends at 85 degrees


def _moves_with(other: MapPicture, picture: MapPicture) -> bool:
    """Return whether `other` is the picture, or is aligned to it directly or through others."""
    return other.pk == picture.pk or (other.anchor is not None and _moves_with(other.anchor, picture))


def _find_anchor(picture: MapPicture, points: tuple[Point, Point]) -> MapPicture | None:
    """Return the picture on which two invented points lie, or None for two real ones."""
    if not any(has_invented_position(*point) for point in points):
        return None

    for other in MapPicture.objects.exclude(metres_per_pixel=None):
        if all(other.frame.contains(point) for point in points) and not _moves_with(other, picture):
            return other
    raise Refusal(_("两个已知点须同在另一张底图上，或都是真实坐标。已与这张底图对齐的底图不能作为依据。"))


def align_picture(
    *, picture: MapPicture, pixels: tuple[Pixel, Pixel], points: tuple[Point, Point], by: Viewer, now: datetime
) -> MapPicture:
    """Move, turn and scale a picture with its marks, so that two of its pixels lie at two known points.

    The points are typed coordinates in WGS-84, or those of marks on a neighbour's picture (`neighbour.frame` converts a
    click there). They are at least `MIN_METRES_APART` apart. Calling it again replaces the alignment.
    """
    with picture_transaction(picture, by=by, now=now) as (locked_picture, entry_writer):
        require_drawable(locked_picture)
        require_on_picture(locked_picture, pixels)
        for lon, lat in points:
            validate_coordinates(lat, lon)
            require(abs(lat) <= MAX_LATITUDE_E7, _("纬度超出范围，请核对经度和纬度的顺序。"))
        anchor = _find_anchor(locked_picture, points)

        known_metres = abs(measure_offset(*points))
        message = _("两个已知点相距 %(metres).0f 米，至少需要 %(least)s 米。")
        require(known_metres >= MIN_METRES_APART, message % {"metres": known_metres, "least": MIN_METRES_APART})

        drawn_metres = math.dist(*pixels) * locked_picture.frame.metres_per_pixel
        is_same_distance = known_metres / MAX_SCALE_RATIO <= drawn_metres <= known_metres * MAX_SCALE_RATIO
        message = _("两个已知点相距 %(known).0f 米，在底图上却相距 %(drawn).0f 米。请核对两点，或先重定比例。")
        require(is_same_distance, message % {"known": known_metres, "drawn": drawn_metres})

        frame = locked_picture.frame.fit(pixels, points)
        require_plausible_size(frame)
        move_picture(locked_picture, frame, by=by, now=now)

        locked_picture.is_aligned = True
        locked_picture.anchor = anchor
        locked_picture.save(update_fields=["is_aligned", "anchor"])
        entry_writer.add_entry("picture_aligned", picture=str(locked_picture.uuid))

    return locked_picture


def undo_alignment(*, picture: MapPicture, by: Viewer, now: datetime) -> MapPicture:
    """Return a picture with its marks to its invented origin and its own scale; a second call does nothing."""
    with picture_transaction(picture, by=by, now=now) as (locked_picture, entry_writer):
        require_drawable(locked_picture)
        if not locked_picture.is_aligned:
            return locked_picture

        frame = replace(locked_picture.frame, origin=invent_origin(locked_picture.pk), rotation=0.0)
        if locked_picture.scale_metres:
            scale_length = math.dist(*json.loads(locked_picture.scale_pixels))
            frame = replace(frame, metres_per_pixel=locked_picture.scale_metres / scale_length)
        move_picture(locked_picture, frame, by=by, now=now)

        locked_picture.is_aligned = False
        locked_picture.anchor = None
        locked_picture.save(update_fields=["is_aligned", "anchor"])
        entry_writer.add_entry("picture_unaligned", picture=str(locked_picture.uuid))

    return locked_picture
