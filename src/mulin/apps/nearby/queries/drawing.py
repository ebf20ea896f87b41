"""What has been drawn on a community's pictures, and what is still missing or doubtful.

The questions that other apps ask too are answered in `core.places`, and repeated here by name.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
import shapely
from django.db.models import QuerySet

from mulin.core.places.drawn_map import (
    find_needs_declared_absent,
    is_estimated,
    is_near_edge,
    is_point_near_edge,
    is_published,
    read_mark_points,
    select_pictures_in_use,
)
from mulin.core.places.geometry import Point
from mulin.core.places.models import DeclaredAbsence, EditKind, Facility, Kind, MapPicture, Place, WayEdit
from mulin.core.places.picture_frames import Pixel, has_invented_position, match_invented_position
from mulin.core.places.walking_network import WalkingMap
from mulin.engines.reach._lattice import GATE_REACH_M, GATE_WIDTH_M, join_areas

__all__ = [
    "find_needs_declared_absent",
    "has_invented_position",
    "is_estimated",
    "is_near_edge",
    "is_published",
    "match_invented_position",
]


class OffPicture(NamedTuple):
    """The buildings and facilities that have coordinates, but on none of the pictures; no walk counts them."""

    buildings: list[Place]
    facilities: list[Facility]


def list_pictures(community: Place) -> list[MapPicture]:
    """Return a community's pictures, oldest first; the caller has asked the gate."""
    return list(MapPicture.objects.filter(place_path=community.path).select_related("file"))


def select_marks(picture: MapPicture) -> QuerySet[WayEdit]:
    """Return the walls, rivers and gates on a picture that were not taken back, oldest first."""
    return WayEdit.objects.filter(picture=picture, ends_on=None).order_by("pk")


def is_ring(wall: WayEdit) -> bool:
    """Return whether a wall returns to its first corner."""
    points = read_mark_points(wall)
    return len(points) > 3 and points[0] == points[-1]


def list_mark_pixels(mark: WayEdit, picture: MapPicture) -> list[Pixel]:
    """Return a gate's pixel or a wall's corners on a picture; a ring's first corner is not repeated."""
    points = read_mark_points(mark)
    frame = picture.frame
    return [frame.convert_to_pixel(point) for point in (points[:-1] if is_ring(mark) else points)]


def find_pixel(row: Place | Facility, picture: MapPicture) -> Pixel | None:
    """Return where a building or facility lies on a picture, or None if it does not."""
    point = get_point(row)
    frame = picture.frame
    return frame.convert_to_pixel(point) if point and frame.contains(point) else None


def get_point(row: Place | Facility) -> Point | None:
    """Return the coordinates of a building or facility, if it has any."""
    return None if row.lon_e7 is None or row.lat_e7 is None else (row.lon_e7, row.lat_e7)


def _trace_walls(picture: MapPicture) -> dict[WayEdit, shapely.LineString]:
    """Return the lines, in a picture's pixels, of the walls and rivers of all pictures that touch it."""
    frame = picture.frame
    sheet = shapely.box(0, 0, picture.width, picture.height)
    walls = WayEdit.objects.filter(picture__isnull=False, ends_on=None).exclude(kind=EditKind.GATE).order_by("pk")

    lines = {}
    for wall in walls:
        pixels = [frame.convert_to_pixel(point) for point in read_mark_points(wall)]
        if len(pixels) > 1 and sheet.intersects(line := shapely.LineString(pixels)):
            lines[wall] = line
    return lines


def _find_spot_on_lines(lines: Sequence[shapely.LineString], pixel: Pixel, picture: MapPicture) -> Pixel | None:
    click = shapely.Point(pixel)
    nearest = min(lines, key=click.distance, default=None)
    if nearest is None or click.distance(nearest) * picture.frame.metres_per_pixel > GATE_REACH_M:
        return None
    spot = nearest.interpolate(nearest.project(click))
    return spot.x, spot.y


def find_spot_on_wall(picture: MapPicture, pixel: Pixel) -> Pixel | None:
    """Return the spot on a wall or river that is nearest to a click, or None if none is near."""
    return _find_spot_on_lines(list(_trace_walls(picture).values()), pixel, picture)


def count_gates_by_wall(picture: MapPicture) -> dict[WayEdit, int]:
    """Return each wall and river of a picture that has two corners or more, with the number of its gates."""
    lines = _trace_walls(picture)
    counts = {wall: 0 for wall in lines if wall.picture_id == picture.pk}
    frame = picture.frame

    for gate in WayEdit.objects.filter(picture__isnull=False, ends_on=None, kind=EditKind.GATE):
        point = read_mark_points(gate)[0]
        if not frame.contains(point):
            continue

        spot = _find_spot_on_lines(list(lines.values()), frame.convert_to_pixel(point), picture)
        for wall in counts:
            if spot and lines[wall].distance(shapely.Point(spot)) * frame.metres_per_pixel < GATE_WIDTH_M:
                counts[wall] += 1

    return counts


def list_rings_without_gate(picture: MapPicture) -> list[WayEdit]:
    """Return the closed walls that nobody can leave."""
    return [wall for wall, gate_count in count_gates_by_wall(picture).items() if is_ring(wall) and not gate_count]


def find_estates_without_wall(community: Place) -> frozenset[str]:
    """Return the paths of the estates that are said to have no wall (没有围墙)."""
    declarations = DeclaredAbsence.objects.filter(place_path__startswith=community.path, need="")
    return frozenset(declarations.values_list("place_path", flat=True))


def _select_buildings(community: Place) -> QuerySet[Place]:
    return Place.objects.standing().filter(kind=Kind.BUILDING, path__startswith=community.path).order_by("path")


def list_buildings_near_edge(community: Place) -> list[Place]:
    """Return a community's buildings for which `is_near_edge` holds."""
    frames = [picture.frame for picture in select_pictures_in_use()]
    buildings = _select_buildings(community)
    return [building for building in buildings if (point := get_point(building)) and is_point_near_edge(point, frames)]


def list_off_picture(community: Place) -> OffPicture:
    """Return what has coordinates beyond the pictures, as typed ones are until 对齐."""
    frames = [picture.frame for picture in select_pictures_in_use()]

    def is_off_picture(row: Place | Facility) -> bool:
        point = get_point(row)
        return bool(frames) and point is not None and not any(frame.contains(point) for frame in frames)

    facilities = Facility.objects.filter(place_path__startswith=community.path, ends_on=None).order_by("pk")
    return OffPicture(
        [building for building in _select_buildings(community) if is_off_picture(building)],
        [facility for facility in facilities if is_off_picture(facility)],
    )


def count_separate_sheets(walking_map: WalkingMap, path: str) -> int:
    """Return on how many pictures with no walk between them a place's buildings lie; 0 on a street map."""
    if not walking_map.is_drawn:
        return 0

    is_in_place = np.array([building.startswith(path) for building in walking_map.buildings], bool)
    doors = walking_map.doors.take(is_in_place)
    sheets = join_areas([frame.corners for frame in walking_map.frames])
    return sum(bool(shapely.intersects_xy(sheet, doors.lon7, doors.lat7).any()) for sheet in sheets)
