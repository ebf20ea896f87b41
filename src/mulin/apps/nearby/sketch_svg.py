"""The sketch of a drawn map as SVG: estates, rivers, gates and numbered places, never the picture or the lattice.

As in `map_svg`, every colour is an attribute, and a spot is (x, y) in drawing units.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

import numpy as np
import shapely
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.nearby.queries.walking_times import NearestFacility
from mulin.apps.nearby.rules.estimates import Verdict, judge_estimate
from mulin.apps.nearby.rules.map_layout import RADIUS, SIZE, Frame, Metres, Spot, place_map_markers
from mulin.core.places.models import EditKind
from mulin.core.places.picture_frames import has_invented_position
from mulin.core.places.sketch_marks import SketchMark, list_sketch_marks
from mulin.core.places.walking_network import WalkingMap

_INK = "#21302d"
_SOFT_INK = "#52605c"
_GATE_INK = "#6b3f80"
_BRIDGE_INK = "#245a85"
_NAME_SIZE = 36
_NAME_SHIFTS = sorted(range(-240, 241, 20), key=abs)  # how far up or down a name may move to find room
_NAME_METRES = 25  # and how far it may then stand from what it names
_BRIDGE_METRES = 3  # a gate this near to a river is a bridge
# The fill, rim and ink of a numbered place, as in the list beside the sketch.
_PIN_COLOURS = {
    Verdict.NEAR: ("#0f5a50", "#fff", "#fff"),
    Verdict.EDGE: ("#f6d9a8", "#a06a00", _INK),
    Verdict.FAR: ("#fff", "#76827d", _INK),
}


def _join(parts: Iterable[SafeString]) -> SafeString:
    return format_html_join("", "{}", ((part,) for part in parts))


def _is_ring(mark: SketchMark) -> bool:
    return len(mark.points) > 3 and mark.points[0] == mark.points[-1]


def _build_frame_box(frame: Frame) -> shapely.Polygon:
    reach = frame.half_width
    return shapely.box(frame.x - reach, frame.y - reach, frame.x + reach, frame.y + reach)


def _list_visible_lines(walking_map: WalkingMap, frame: Frame) -> list[SketchMark]:
    box = _build_frame_box(frame)
    lines = [mark for mark in list_sketch_marks(walking_map) if len(mark.points) > 1]
    return [mark for mark in lines if box.intersects(shapely.LineString(mark.points).envelope)]


def _list_visible_gates(walking_map: WalkingMap, frame: Frame) -> list[Metres]:
    gates = [mark.points[0] for mark in list_sketch_marks(walking_map) if mark.kind == EditKind.GATE]
    return [point for point in gates if frame.contains_point(point, beyond=0.95)]  # whole, or not at all


def draw_walls(walking_map: WalkingMap, frame: Frame) -> SafeString:
    """Draw the rivers and walls in a frame; a closed wall is filled."""
    parts = []
    for mark in _list_visible_lines(walking_map, frame):
        if mark.kind == EditKind.RIVER:
            style = ("none", "#c5dcee", 24)
        else:
            style = ("#efe8db" if _is_ring(mark) else "none", "#76827d", 3)

        corners = " ".join(f"{x},{y}" for x, y in map(frame.to_drawing_units, mark.points))
        template = '<polyline fill="{}" stroke="{}" stroke-width="{}" stroke-linejoin="round" points="{}"/>'
        parts.append(format_html(template, *style, corners))

    return _join(parts)


def draw_gates(walking_map: WalkingMap, frame: Frame) -> SafeString:
    """Draw a lettered square at each gate and bridge in a frame."""
    lines = _list_visible_lines(walking_map, frame)
    rivers = shapely.MultiLineString([mark.points for mark in lines if mark.kind == EditKind.RIVER])

    squares = []
    for point in _list_visible_gates(walking_map, frame):
        is_bridge = rivers.dwithin(shapely.Point(point), _BRIDGE_METRES)
        letter, ink = ("桥", _BRIDGE_INK) if is_bridge else ("门", _GATE_INK)  # as pictograms, in every language
        squares.append((*frame.to_drawing_units(point), ink, letter))

    return format_html_join(
        "",
        '<g transform="translate({0} {1})"><rect x="-21" y="-21" width="42" height="42" rx="7" fill="#fff" '
        'stroke="{2}" stroke-width="4"/><text y="11" font-size="30" font-weight="700" text-anchor="middle" '
        'fill="{2}">{3}</text></g>',
        squares,
    )


def _draw_word(text: str, spot: Spot, *, ink: str, weight: int = 400) -> SafeString:
    return format_html(
        '<text x="{}" y="{}" dy="12" font-size="{}" font-weight="{}" text-anchor="middle" fill="{}" stroke="#fff" '
        'stroke-width="6" stroke-linejoin="round" paint-order="stroke">{}</text>',
        *spot,
        _NAME_SIZE,
        weight,
        ink,
        text,
    )


def _place_name(mark: SketchMark, frame: Frame, taken: Sequence[Spot]) -> Spot | None:
    """Return a free spot for a mark's name, in the middle of its visible part or above or below that."""
    line = shapely.LineString(mark.points)
    visible_part = (line.convex_hull if _is_ring(mark) else line).intersection(_build_frame_box(frame))
    if visible_part.is_empty:
        return None

    middle = visible_part.centroid
    x, y = frame.to_drawing_units((middle.x, middle.y))
    half_width = sum(1 if letter.isascii() else 2 for letter in mark.title) * _NAME_SIZE // 4
    x = min(max(x, half_width), SIZE - half_width)

    def is_free(name_y: int) -> bool:
        if name_y != y and visible_part.distance(shapely.Point(frame.to_local_metres((x, name_y)))) > _NAME_METRES:
            return False
        return all(abs(other_x - x) > half_width + RADIUS or abs(other_y - name_y) > 50 for other_x, other_y in taken)

    free_heights = (y + shift for shift in _NAME_SHIFTS if _NAME_SIZE < y + shift < SIZE - _NAME_SIZE)
    return next(((x, name_y) for name_y in free_heights if is_free(name_y)), None)


def draw_names(walking_map: WalkingMap, frame: Frame, taken: Sequence[Spot] = ()) -> SafeString:
    """Draw the names of the estates and rivers in a frame, leaving out one that would cover a `taken` spot."""
    occupied_spots = [*taken, *map(frame.to_drawing_units, _list_visible_gates(walking_map, frame))]
    names = []
    for mark in _list_visible_lines(walking_map, frame):
        if mark.name and (spot := _place_name(mark, frame, occupied_spots)):
            occupied_spots.append(spot)
            names.append(_draw_word(mark.title, spot, ink=_SOFT_INK))
    return _join(names)


def _draw_pin(nearest: NearestFacility, spot: Spot) -> SafeString:
    return format_html(
        '<g transform="translate({} {})"><circle r="{}" fill="{}" stroke="{}" stroke-width="4"/>'
        '<text y="13" font-size="36" font-weight="700" text-anchor="middle" fill="{}">{}</text></g>',
        *spot,
        RADIUS,
        *_PIN_COLOURS[judge_estimate(nearest.seconds)],
        nearest.number,
    )


def draw_sketch_around_home(
    walking_map: WalkingMap, building: int, title: str, nearest_facilities: Sequence[NearestFacility]
) -> list[SafeString]:
    """Draw the layers of a resident's sketch: her building with its `title`, and a number at each listed facility."""
    door = walking_map.doors.take([building])
    [home] = walking_map.net.project(door.lon7, door.lat7).tolist()
    shown = {
        nearest.number: nearest for nearest in nearest_facilities if nearest.facility and not nearest.is_unregistered
    }
    facilities = walking_map.places.take(np.array([nearest.facility_index for nearest in shown.values()], np.int64))
    facility_points: list[Metres] = walking_map.net.project(facilities.lon7, facilities.lat7).tolist()

    frame = Frame.around_points([home, *facility_points])
    home_x, home_y = frame.to_drawing_units(home)
    title_spot = (home_x, home_y + 50)
    gate_spots = map(frame.to_drawing_units, _list_visible_gates(walking_map, frame))
    taken_spots = [(home_x, home_y), title_spot, *gate_spots]
    markers = place_map_markers(frame, zip(shown, facility_points, strict=True), taken_spots)
    taken_spots += [(marker.x, marker.y) for marker in markers]

    layers = [
        draw_walls(walking_map, frame),
        draw_names(walking_map, frame, taken_spots),
        draw_gates(walking_map, frame),
        *(_draw_pin(shown[marker.number], (marker.x, marker.y)) for marker in markers),
        format_html('<path fill="#b3441d" d="M{} {}l-30 26h8v24h44v-24h8z"/>', home_x, home_y - 28),
        _draw_word(title, title_spot, ink=_INK, weight=700),
    ]

    # Only real coordinates say where north is on a picture.
    if not has_invented_position(int(door.lon7[0]), int(door.lat7[0])):
        layers.append(_draw_word(_("↑北"), (SIZE - 50, 40), ink=_INK, weight=700))
    return layers
