"""Neighbourhood maps as SVG, without scripts or tiles: paths, water, houses, walking area, markers.

Every colour is an attribute, so a map looks the same inline, as an image of its own and on paper. The
marker numbers also appear in the list beside the map, for readers who cannot see it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple

import numpy as np
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from numpy.typing import NDArray

from mulin.apps.nearby.queries.wall_gates import ProposedGate
from mulin.apps.nearby.rules.map_layout import (
    LABEL_FONT_SIZE,
    RADIUS,
    SIZE,
    Frame,
    Metres,
    place_map_markers,
    place_street_labels,
)
from mulin.apps.nearby.rules.points import format_map_points
from mulin.core.places.map_lines import classify_map_line
from mulin.core.places.walking_network import WalkingMap
from mulin.engines import reach

HOUSE_M = 9  # half the side of a house that is only known as a point
GREEN = "#0f5a50"
WARM = "#b3441d"
INK = "#52605c"
WATER = "#bcd6d6"


class _LineStyle(NamedTuple):
    """How a kind of line is drawn, in the order of the placeholders of `STROKE`."""

    colour: str
    width: int
    dashes: str = "none"
    ends: str = "butt"


LINE_STYLES = {  # what lies lower is drawn first
    "water": _LineStyle(WATER, width=14),
    "wall": _LineStyle("#b9b2a3", width=3, dashes="2 5"),
    "way": _LineStyle("#d8cdb9", width=16),
    "path": _LineStyle("#d8cdb9", width=9, ends="round"),
    "steps": _LineStyle(WARM, width=9, dashes="5 5"),
}

# The keys of a study's answer for the houses `still` not within ten minutes and those newly within (`gained`).
HOUSES = ("still", "gained")
_SCALE_STEP_E7 = 100_000  # 0.01 degree

STROKE = (
    '<path fill="none" stroke="{}" stroke-width="{}" stroke-dasharray="{}" stroke-linecap="{}" '
    'stroke-linejoin="round" d="{}"/>'
)


class MapLine(NamedTuple):
    """A path, wall or waterway within the visible map area."""

    pen: str  # a key of `LINE_STYLES`
    name: str
    points: list[Metres]


def _format_svg_path(points: Iterable[tuple[int, int]]) -> str:
    """Format points as SVG path data."""
    return "M" + "L".join(f"{x} {y}" for x, y in points)


def _format_squares(spots: Iterable[tuple[int, int]], half: int) -> str:
    """Format a square around each spot as SVG path data."""
    side = 2 * half
    return "".join(f"M{x - half} {y - half}h{side}v{side}h-{side}z" for x, y in spots)


def _draw_stroke(path: str, *, colour: str, width: int, dashes: str = "none", ends: str = "butt") -> SafeString:
    return format_html(STROKE, colour, width, dashes, ends, path)


def project_to_metres(walking_map: WalkingMap, lon7: int, lat7: int) -> Metres:
    """Convert a longitude and latitude to the map's local metres."""
    x, y = walking_map.net.project(np.array([lon7]), np.array([lat7]))[0].tolist()
    return x, y


def _project_snapped_point(walking_map: WalkingMap, points: reach.Snap, index: int) -> Metres:
    """Return the local metres of one of the map's doors or facilities."""
    return project_to_metres(walking_map, int(points.lon7[index]), int(points.lat7[index]))


def unproject_from_metres(walking_map: WalkingMap, point: Metres) -> tuple[int, int]:
    """Convert the map's local metres to a longitude and latitude."""
    lon7, lat7 = (int(axis) for axis in walking_map.net.origin)
    origin_x, origin_y = project_to_metres(walking_map, lon7, lat7)

    # Measure the scale over 0.01 degree and invert it.
    east, north = project_to_metres(walking_map, lon7 + _SCALE_STEP_E7, lat7 + _SCALE_STEP_E7)
    x, y = point
    lon7_offset = round((x - origin_x) * _SCALE_STEP_E7 / (east - origin_x))
    lat7_offset = round((y - origin_y) * _SCALE_STEP_E7 / (north - origin_y))
    return lon7 + lon7_offset, lat7 + lat7_offset


def list_visible_lines(walking_map: WalkingMap, frame: Frame) -> list[MapLine]:
    """Return the paths, walls and waters within a map frame."""
    network = walking_map.net.raw
    xy = walking_map.net.xy
    offsets_from_centre = np.abs(xy - (frame.x, frame.y))  # a row (x, y) for each node, in metres
    is_node_visible: NDArray[np.bool_] = np.all(offsets_from_centre <= frame.half * 1.05, axis=1)

    # `refs` lists the nodes of all ways in a row, and `start` says where each way begins in it.
    visible_positions = np.flatnonzero(is_node_visible[network.refs])
    way_of_each_position = np.searchsorted(network.start, visible_positions, side="right") - 1
    visible_ways = np.unique(way_of_each_position)
    lines = []
    for way in visible_ways.tolist():
        nodes = network.refs[network.start[way] : network.start[way + 1]]
        points = xy[nodes].tolist()
        pen = classify_map_line(int(network.flags[way]))
        name = network.names[int(network.name[way])]  # `name` holds each way's index into `names`
        lines.append(MapLine(pen, name, points))

    return lines


def _draw_map_lines(frame: Frame, map_lines: Sequence[MapLine]) -> SafeString:
    paths_by_pen: dict[str, list[str]] = {pen: [] for pen in LINE_STYLES}
    for line in map_lines:
        is_closed = line.pen == "water" and line.points[0] == line.points[-1]
        path = _format_svg_path(map(frame.to_drawing_units, line.points))
        paths_by_pen[line.pen].append(path + "z" if is_closed else path)

    strokes = ((*LINE_STYLES[pen], "".join(paths)) for pen, paths in paths_by_pen.items() if paths)
    return format_html_join("", STROKE, strokes)


def _draw_houses(walking_map: WalkingMap, frame: Frame, own_building: int) -> SafeString:
    xy = walking_map.net.project(walking_map.doors.lon7, walking_map.doors.lat7)
    half_side = max(4, round(HOUSE_M * SIZE / (2 * frame.half)))  # in drawing units
    offsets_from_centre = np.abs(xy - (frame.x, frame.y))
    visible_houses = np.flatnonzero((offsets_from_centre <= frame.half).all(axis=1))
    other_houses = [
        frame.to_drawing_units(xy[number].tolist()) for number in visible_houses.tolist() if number != own_building
    ]
    return format_html('<path fill="#c9b792" d="{}"/>', _format_squares(other_houses, half_side))


def _draw_crosses_on_unserved_houses(spots: Iterable[tuple[int, int]], half: int) -> SafeString:
    """Draw crosses on unserved houses, so that they differ by shape even when printed in grey."""
    side = 2 * half
    crosses = "".join(f"M{x - half} {y - half}l{side} {side}m0 -{side}l-{side} {side}" for x, y in spots)
    return _draw_stroke(crosses, colour=WARM, width=max(3, half // 2))


def _draw_walking_area(walking_map: WalkingMap, frame: Frame, area: reach.Area) -> SafeString:
    shapes = [area.shape] if area.shape.geom_type == "Polygon" else list(getattr(area.shape, "geoms", []))
    paths = []
    for shape in shapes:
        for ring in (shape.exterior, *shape.interiors):
            lon_lat = np.array(ring.coords)[:, :2]  # a row for each corner, in degrees
            lon_lat_e7: NDArray[np.int64] = np.rint(lon_lat * 1e7).astype(np.int64)
            points = walking_map.net.project(lon_lat_e7[:, 0], lon_lat_e7[:, 1]).tolist()
            paths.append(_format_svg_path(map(frame.to_drawing_units, points)) + "z")

    return format_html('<path fill="#dcebe4" fill-rule="evenodd" d="{}"/>', "".join(paths))


def _draw_street_names(frame: Frame, map_lines: Sequence[MapLine]) -> SafeString:
    labels = place_street_labels(frame, ((line.name, line.points) for line in map_lines if line.name))
    return format_html(
        '<g font-size="{}" text-anchor="middle" fill="{}" stroke="#fff" stroke-width="6" paint-order="stroke">{}</g>',
        LABEL_FONT_SIZE,
        INK,
        format_html_join(
            "",
            '<text x="{}" y="{}" dy="9" transform="rotate({} {} {})">{}</text>',
            ((label.x, label.y, label.angle, label.x, label.y, label.text) for label in labels),
        ),
    )


def _draw_numbered_markers(
    frame: Frame, places: Iterable[tuple[int, Metres]], taken_spots: Sequence[tuple[int, int]], last_filled: int = 99
) -> SafeString:
    """Draw numbered markers, each a group with its number in `data-n`; those above `last_filled` are hollow."""
    markers = place_map_markers(frame, places, taken_spots)
    # A marker that was moved aside gets a line back to its place, `marker.to`.
    leader_lines = format_html_join(
        "",
        f'<path stroke="{WARM}" stroke-width="4" d="M{{}} {{}}L{{}} {{}}"/>',
        ((marker.x, marker.y, *marker.to) for marker in markers if (marker.x, marker.y) != marker.to),
    )

    disc_values = []
    for marker in markers:
        fill, ink = (WARM, "#fff") if marker.number <= last_filled else ("#fff", INK)
        disc_values.append((marker.number, marker.x, marker.y, RADIUS, fill, ink))

    discs = format_html_join(
        "",
        '<g data-n="{0}"><circle cx="{1}" cy="{2}" r="{3}" fill="{4}" stroke="{5}" stroke-width="5"/>'
        '<text x="{1}" y="{2}" dy="13" fill="{5}">{0}</text></g>',
        disc_values,
    )
    return format_html('{}<g font-size="36" font-weight="700" text-anchor="middle">{}</g>', leader_lines, discs)


def _draw_home_icon(spot: tuple[int, int]) -> SafeString:
    x, y = spot
    template = f'<path fill="{GREEN}" stroke="#fff" stroke-width="4" d="M{{}} {{}}l-30 26h8v24h44v-24h8z"/>'
    return format_html(template, x, y - 28)


def _draw_pin(spot: tuple[int, int]) -> SafeString:
    template = f'<circle cx="{{}}" cy="{{}}" r="20" fill="{WARM}" stroke="#fff" stroke-width="5"/>'
    return format_html(template, *spot)


def render_svg(label: str, parts: Iterable[SafeString], top: int = 0) -> SafeString:
    """Wrap parts in an SVG with a white background and accessible `label`, cropping `top` above and below."""
    return format_html(
        '<svg class="sketch" xmlns="http://www.w3.org/2000/svg" role="img" aria-label="{label}" '
        'viewBox="0 {top} {size} {height}"><rect width="{size}" height="{size}" fill="#fff"/>{content}</svg>',
        label=label,
        top=top,
        size=SIZE,
        height=SIZE - 2 * top,
        content=format_html_join("", "{}", ((part,) for part in parts)),
    )


def draw_map_placeholder(text: str) -> SafeString:
    """Draw an image that shows a sentence in place of a map."""
    template = '<text x="{0}" y="{0}" font-size="56" text-anchor="middle" fill="{1}">{2}</text>'
    return render_svg(text, [format_html(template, SIZE // 2, INK, text)])


def draw_base_layers(
    walking_map: WalkingMap, frame: Frame, *, own: int = -1, area: reach.Area | None = None
) -> list[SafeString]:
    """Draw a map's background: walking area, paths, houses and street names.

    `own` is the index of a building to leave out because the caller marks it; -1 leaves out none.
    """
    map_lines = list_visible_lines(walking_map, frame)
    area_layers = [_draw_walking_area(walking_map, frame, area)] if area else []
    return [
        *area_layers,
        _draw_map_lines(frame, map_lines),
        _draw_houses(walking_map, frame, own),
        _draw_street_names(frame, map_lines),
    ]


def draw_picker_map(
    walking_map: WalkingMap, frame: Frame, points: Sequence[tuple[int, int]], *, label: str
) -> SafeString:
    """Draw a section of the map with the clicked points joined in order."""
    spots = [frame.to_drawing_units(project_to_metres(walking_map, *point)) for point in points]
    parts = draw_base_layers(walking_map, frame)
    if spots:
        parts.append(_draw_stroke(_format_svg_path(spots), colour=WARM, width=10))
    parts += [_draw_pin(spot) for spot in spots]
    return render_svg(label, parts)


def draw_building_surroundings(
    walking_map: WalkingMap, building: int, places: Sequence[tuple[int, int]], area: reach.Area | None, *, label: str
) -> SafeString:
    """Draw the map around a building, with a numbered marker for each listed facility.

    `places` holds, for each facility, its marker's number and its index in `walking_map.places`.
    """
    home = _project_snapped_point(walking_map, walking_map.doors, building)
    facilities = walking_map.places.take(np.array([index for _number, index in places], np.int64))
    facility_points: list[Metres] = walking_map.net.project(facilities.lon7, facilities.lat7).tolist()

    frame = Frame.around_door(home, facility_points)
    numbered_points = zip((number for number, _index in places), facility_points, strict=True)
    home_spot = frame.to_drawing_units(home)
    return render_svg(
        label,
        [
            *draw_base_layers(walking_map, frame, own=building, area=area),
            _draw_home_icon(home_spot),
            _draw_numbered_markers(frame, numbered_points, taken_spots=[home_spot]),
        ],
    )


def draw_service_gap(
    walking_map: WalkingMap,
    buildings: Sequence[int],
    places: Sequence[int],
    proposed_gate: ProposedGate | None,
    *,
    label: str,
) -> SafeString:
    """Draw the buildings that lack a service, the nearest facilities, and where a new gate would help."""
    doors = walking_map.doors.take(np.array(buildings, np.int64))
    facilities = walking_map.places.take(np.array(places, np.int64))
    homes: list[Metres] = walking_map.net.project(doors.lon7, doors.lat7).tolist()
    facility_points: list[Metres] = walking_map.net.project(facilities.lon7, facilities.lat7).tolist()

    homes_frame = Frame.around_points(homes)

    def measure_squared_distance(point: Metres) -> float:
        x, y = point
        return (x - homes_frame.x) ** 2 + (y - homes_frame.y) ** 2

    two_nearest_points = sorted(facility_points, key=measure_squared_distance)[:2]
    frame = Frame.around_points([*homes, *two_nearest_points])

    half_side = max(7, round(HOUSE_M * SIZE / frame.half))  # twice that of an ordinary house
    parts = [
        *draw_base_layers(walking_map, frame),
        _draw_crosses_on_unserved_houses(map(frame.to_drawing_units, homes), half_side),
    ]
    if proposed_gate:
        door = _project_snapped_point(walking_map, walking_map.doors, proposed_gate.building)
        facility = _project_snapped_point(walking_map, walking_map.places, proposed_gate.facility)
        shortcut = _format_svg_path([frame.to_drawing_units(door), frame.to_drawing_units(facility)])
        parts.append(_draw_stroke(shortcut, colour=GREEN, width=10, dashes="14 10"))

    facility_spots = [frame.to_drawing_units(point) for point in facility_points if frame.contains_point(point)]
    pin = f'<circle cx="{{}}" cy="{{}}" r="20" fill="{GREEN}" stroke="#fff" stroke-width="5"/>'
    return render_svg(label, [*parts, format_html_join("", pin, facility_spots)])


def _compute_siting_map_layout(
    walking_map: WalkingMap, answer: Mapping[str, Any]
) -> tuple[list[Metres], dict[str, list[Metres]], Frame]:
    """Return a study's sites and alternatives, the affected houses, and the frame that shows them."""
    homes: list[Metres] = walking_map.net.project(walking_map.doors.lon7, walking_map.doors.lat7).tolist()
    sites = [project_to_metres(walking_map, *site["at"]) for site in (*answer["sites"], *answer["others"])]
    index_by_path = walking_map.number
    houses = {}
    for group in HOUSES:
        houses[group] = [homes[index_by_path[path]] for path in answer[group] if path in index_by_path]
    frame = Frame.around_points([*sites, *houses["still"], *houses["gained"]])
    return sites, houses, frame


def format_siting_map_corners(walking_map: WalkingMap, answer: Mapping[str, Any]) -> str:
    """Return the coordinates of two opposite corners of a study's map, for converting pixels to points."""
    _sites, _houses, frame = _compute_siting_map_layout(walking_map, answer)
    corners = [unproject_from_metres(walking_map, frame.to_local_metres(spot)) for spot in ((0, 0), (SIZE, SIZE))]
    return format_map_points(corners)


def draw_siting_study_map(
    walking_map: WalkingMap, answer: Mapping[str, Any], facility_numbers: Sequence[int], *, label: str
) -> SafeString:
    """Draw a study's map: newly served and unserved houses, existing facilities and numbered sites."""
    sites, houses, frame = _compute_siting_map_layout(walking_map, answer)
    half_side = max(5, round(HOUSE_M * SIZE / frame.half))

    gained_spots = map(frame.to_drawing_units, houses["gained"])
    squares = _format_squares(gained_spots, half_side)
    parts = [*draw_base_layers(walking_map, frame), format_html('<path fill="{}" d="{}"/>', GREEN, squares)]
    parts.append(_draw_crosses_on_unserved_houses(map(frame.to_drawing_units, houses["still"]), half_side))

    facility_points: list[Metres] = walking_map.net.project(walking_map.places.lon7, walking_map.places.lat7).tolist()
    facility_spots = [
        frame.to_drawing_units(facility_points[number])
        for number in facility_numbers
        if frame.contains_point(facility_points[number])
    ]
    pin = f'<circle cx="{{}}" cy="{{}}" r="13" fill="#fff" stroke="{INK}" stroke-width="7"/>'

    framed_points = [*sites, *houses["still"], *houses["gained"]]
    highest_y = min(y for _x, y in map(frame.to_drawing_units, framed_points))
    cropped_margin = max(0, highest_y - 2 * RADIUS)  # the empty strip above the highest marker
    # The chosen sites come first and are filled; the alternatives are hollow.
    markers = _draw_numbered_markers(frame, enumerate(sites, 1), facility_spots, last_filled=len(answer["sites"]))
    return render_svg(label, [*parts, format_html_join("", pin, facility_spots), markers], top=cropped_margin)


def draw_walking_route(
    walking_map: WalkingMap, building: int, points: Sequence[tuple[int, int]], *, label: str
) -> SafeString:
    """Draw the walking route from a building to a facility."""
    degrees = np.array(points, np.int64)
    line: list[Metres] = walking_map.net.project(degrees[:, 0], degrees[:, 1]).tolist()
    frame = Frame.around_points(line)
    spots = [frame.to_drawing_units(point) for point in line]

    route = _draw_stroke(_format_svg_path(spots), colour=GREEN, width=12, ends="round")
    return render_svg(
        label,
        [*draw_base_layers(walking_map, frame, own=building), route, _draw_home_icon(spots[0]), _draw_pin(spots[-1])],
    )
