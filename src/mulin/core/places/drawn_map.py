"""What every reader of walking times must know about a map that was drawn on the communities' own pictures."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import date

import shapely
from django.db.models import Exists, Q, QuerySet

from mulin.core.places.geometry import Point
from mulin.core.places.models import DeclaredAbsence, Facility, MapPicture, Place, Survey, WayEdit
from mulin.core.places.paths import list_path_prefixes
from mulin.core.places.picture_frames import PictureFrame, measure_offset

SOURCE = "底图标注"  # as stored with what was marked
EDGE_METRES = 500  # a ten-minute walk from a building nearer to the edge may leave the pictures


def _get_path(place: Place | str) -> str:
    return place if isinstance(place, str) else place.path


def select_pictures_in_use() -> QuerySet[MapPicture]:
    """Return the pictures from which walking times come: those with a scale, unless a street map is in use."""
    return MapPicture.objects.exclude(metres_per_pixel=None).filter(~Exists(Survey.objects.all()))


def is_estimated(place: Place | str = "") -> bool:
    """Return whether walking times come from a drawing; an installation has one source, so all places agree."""
    return select_pictures_in_use().exists()


def is_published(place: Place | str) -> bool:
    """Return whether residents may see the walking times of a place or path; without a drawing they always may.

    A community and all within it need its 公布. A sub-district is published once one of its communities is.
    """
    states = list(select_pictures_in_use().values_list("place_path", "is_published"))
    if not states:
        return True

    path = _get_path(place)
    own_paths = list_path_prefixes(path)
    if own_states := [published for community_path, published in states if community_path in own_paths]:
        return all(own_states)
    return any(published for community_path, published in states if community_path.startswith(path))


def find_needs_declared_absent(community: Place | str) -> frozenset[str]:
    """Return the codes of the needs for which a place's community said 附近没有, and has placed nothing since."""
    declarations = DeclaredAbsence.objects.filter(place_path__in=list_path_prefixes(_get_path(community)))
    declared = list(declarations.exclude(need="").values_list("place_path", "need"))
    if not declared:
        return frozenset()

    community_path = declared[0][0]
    placed = Facility.objects.filter(place_path__startswith=community_path, ends_on=None).exclude(lat_e7=None)
    return frozenset(need for _path, need in declared) - set(placed.values_list("need", flat=True))


def read_mark_points(mark: WayEdit) -> tuple[Point, ...]:
    """Return the points of a wall, river or gate; a ring ends with its first."""
    return tuple((lon, lat) for lon, lat in json.loads(mark.points))


def select_marks_in_force(pictures: Sequence[MapPicture], day: date) -> QuerySet[WayEdit]:
    """Return the walls, rivers and gates of a day; what was drawn before the first 公布 has always been there."""
    in_force = Q(pk__in=[])
    for picture in pictures:
        if picture.first_published_on is None:
            in_force |= Q(picture=picture, ends_on=None)
        else:
            as_of = max(day, picture.first_published_on)
            in_force |= Q(picture=picture, starts_on__lte=as_of) & (Q(ends_on=None) | Q(ends_on__gte=as_of))
    return WayEdit.objects.filter(in_force).order_by("pk")


def is_point_near_edge(point: Point, frames: Sequence[PictureFrame]) -> bool:
    """Return whether a point on the pictures is within `EDGE_METRES` of the edge of all that they cover."""
    if not any(frame.contains(point) for frame in frames):
        return False

    outlines = []
    for frame in frames:
        offsets = [measure_offset(point, corner) for corner in frame.corners]
        outlines.append(shapely.Polygon([(offset.real, offset.imag) for offset in offsets]))
    return bool(shapely.union_all(outlines).boundary.distance(shapely.Point(0, 0)) < EDGE_METRES)


def is_near_edge(building: Place) -> bool:
    """Return whether a building is so near the pictures' edge that its nearest facilities may lie beyond them."""
    if building.lon_e7 is None or building.lat_e7 is None:
        return False
    frames = [picture.frame for picture in select_pictures_in_use()]
    return is_point_near_edge((building.lon_e7, building.lat_e7), frames)
