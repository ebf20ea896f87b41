"""Neighbourhood maps as SVG, without scripts or tiles: paths, water, houses, walking area, markers.

Every colour is an attribute, so a map looks the same inline, as an image of its own and on paper. The
marker numbers also appear in the list beside the map, for readers who cannot see it.

Positions come in three units. `lon7` and `lat7` are degrees times 10^7. `Metres` are (x, y) on the map's local plane.
A spot is (x, y) in drawing units, from 0 to `SIZE` with y downwards; a `Frame` converts metres to spots.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

import numpy as np
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from numpy.typing import NDArray

from mulin.apps.nearby import sketch_svg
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
    """How a kind of line is drawn."""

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
_LINE_REACH = 1.05  # a line is drawn if one of its nodes lies in the frame, or up to 5% beyond its edge

_SCALE_STEP_E7 = 100_000  # 0.01 degree

STROKE = (
    '<path fill="none" stroke="{colour}" stroke-width="{width}" stroke-dasharray="{dashes}" stroke-linecap="{ends}" '
    'stroke-linejoin="round" d="{path}"/>'
)


class MapLine(NamedTuple):
    """A path, wall or waterway within the visible map area."""

    kind: str  # a key of `LINE_STYLES`
    name: str
    points: list[Metres]


class FacilityMarker(NamedTuple):
    """The number to show at a facility, and the facility's index in the walking map."""

    number: int
    facility_index: int


class StudyMapContent(NamedTuple):
    """What a siting study's map shows: sites as (lon7, lat7), and buildings by their paths."""

    chosen_sites: Sequence[tuple[int, int]]
    alternative_sites: Sequence[tuple[int, int]]
    newly_served_paths: Sequence[str]
    unserved_paths: Sequence[str]


class _StudyMapLayout(NamedTuple):
    """A study's sites (the chosen ones first) and houses in local metres, with the frame that shows them."""

    sites: list[Metres]
    newly_served_houses: list[Metres]
    unserved_houses: list[Metres]
    frame: Frame


def _format_svg_path(points: Iterable[tuple[int, int]]) -> str:
    """Format points as SVG path data."""
    return "M" + "L".join(f"{x} {y}" for x, y in points)


def _format_squares(spots: Iterable[tuple[int, int]], half: int) -> str:
    """Format a square around each spot as SVG path data."""
    side = 2 * half
    return "".join(f"M{x - half} {y - half}h{side}v{side}h-{side}z" for x, y in spots)


def _draw_stroke(path: str, *, colour: str, width: int, dashes: str = "none", ends: str = "butt") -> SafeString:
    return format_html(STROKE, colour=colour, width=width, dashes=dashes, ends=ends, path=path)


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
    is_node_visible: NDArray[np.bool_] = np.all(offsets_from_centre <= frame.half_width * _LINE_REACH, axis=1)

    # A way is one line of the map. `refs` lists the nodes of all ways in a row, and `start` says where each way begins
    # in it. For example, with `start` = [0, 3, 5], way 0 has the positions 0 to 2 and way 1 the positions 3 and 4.
    # If the nodes at positions 1, 2 and 4 are visible, they belong to the ways [0, 0, 1], so ways 0 and 1 are drawn.
    visible_positions = np.flatnonzero(is_node_visible[network.refs])
    way_of_each_position = np.searchsorted(network.start, visible_positions, side="right") - 1
    visible_ways = np.unique(way_of_each_position)
    lines = []
    for way in visible_ways.tolist():
        nodes = network.refs[network.start[way] : network.start[way + 1]]
        points = xy[nodes].tolist()
        kind = classify_map_line(int(network.flags[way]))
        name = network.names[int(network.name[way])]  # `name` holds each way's index into `names`
        lines.append(MapLine(kind, name, points))

    return lines


def _draw_map_lines(frame: Frame, map_lines: Sequence[MapLine]) -> SafeString:
    paths_by_kind: dict[str, list[str]] = {kind: [] for kind in LINE_STYLES}
    for line in map_lines:
        is_closed = line.kind == "water" and line.points[0] == line.points[-1]
        path = _format_svg_path(map(frame.to_drawing_units, line.points))
        paths_by_kind[line.kind].append(path + "z" if is_closed else path)

    strokes = []
    for kind, paths in paths_by_kind.items():
        if paths:
            style = LINE_STYLES[kind]
            strokes.append(
                _draw_stroke(
                    "".join(paths), colour=style.colour, width=style.width, dashes=style.dashes, ends=style.ends
                )
            )
    return format_html_join("", "{}", ((stroke,) for stroke in strokes))


def _draw_houses(walking_map: WalkingMap, frame: Frame, own_building: int) -> SafeString:
    xy = walking_map.net.project(walking_map.doors.lon7, walking_map.doors.lat7)
    half_side = max(4, round(HOUSE_M * SIZE / (2 * frame.half_width)))  # in drawing units
    offsets_from_centre = np.abs(xy - (frame.x, frame.y))
    visible_houses = np.flatnonzero((offsets_from_centre <= frame.half_width).all(axis=1))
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
    frame: Frame,
    numbered_points: Iterable[tuple[int, Metres]],
    taken_spots: Sequence[tuple[int, int]],
    last_filled: int = 99,
) -> SafeString:
    """Draw numbered markers, each a group with its number in `data-n`; those above `last_filled` are hollow."""
    markers = place_map_markers(frame, numbered_points, taken_spots)
    # A marker that was moved aside gets a line back to its place.
    leader_lines = format_html_join(
        "",
        f'<path stroke="{WARM}" stroke-width="4" d="M{{}} {{}}L{{}} {{}}"/>',
        ((marker.x, marker.y, *marker.target) for marker in markers if (marker.x, marker.y) != marker.target),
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
    walking_map: WalkingMap, frame: Frame, *, own_building: int = -1, area: reach.Area | None = None
) -> list[SafeString]:
    """Draw a map's background: walking area, paths, houses and street names.

    `own_building` is the index of a building to leave out because the caller marks it; -1 leaves out none.
    A drawing has its walls and gates in place of paths.
    """
    if walking_map.is_drawn:
        houses = walking_map.net.project(walking_map.doors.lon7, walking_map.doors.lat7).tolist()
        house_spots = [frame.to_drawing_units(house) for house in houses if frame.contains_point(house)]
        return [
            sketch_svg.draw_walls(walking_map, frame),
            _draw_houses(walking_map, frame, own_building),
            sketch_svg.draw_names(walking_map, frame, house_spots),
            sketch_svg.draw_gates(walking_map, frame),
        ]

    map_lines = list_visible_lines(walking_map, frame)
    area_layers = [_draw_walking_area(walking_map, frame, area)] if area else []
    return [
        *area_layers,
        _draw_map_lines(frame, map_lines),
        _draw_houses(walking_map, frame, own_building),
        _draw_street_names(frame, map_lines),
    ]


def draw_picker_map(
    walking_map: WalkingMap,
    frame: Frame,
    points: Sequence[tuple[int, int]],
    *,
    label: str,
    backdrop: Sequence[SafeString] = (),
) -> SafeString:
    """Draw a section of the map with the clicked points joined in order."""
    spots = [frame.to_drawing_units(project_to_metres(walking_map, *point)) for point in points]
    parts = [*backdrop, *draw_base_layers(walking_map, frame)]
    if spots and not walking_map.is_drawn:  # only a street map has paths to draw
        parts.append(_draw_stroke(_format_svg_path(spots), colour=WARM, width=10))
    parts += [_draw_pin(spot) for spot in spots]
    return render_svg(label, parts)


def draw_building_surroundings(
    walking_map: WalkingMap, building: int, markers: Sequence[FacilityMarker], area: reach.Area | None, *, label: str
) -> SafeString:
    """Draw the map around a building, with a numbered marker for each listed facility."""
    home = _project_snapped_point(walking_map, walking_map.doors, building)
    facilities = walking_map.places.take(np.array([marker.facility_index for marker in markers], np.int64))
    facility_points: list[Metres] = walking_map.net.project(facilities.lon7, facilities.lat7).tolist()

    frame = Frame.around_door(home, facility_points)
    numbered_points = zip((marker.number for marker in markers), facility_points, strict=True)
    home_spot = frame.to_drawing_units(home)
    return render_svg(
        label,
        [
            *draw_base_layers(walking_map, frame, own_building=building, area=area),
            _draw_home_icon(home_spot),
            _draw_numbered_markers(frame, numbered_points, taken_spots=[home_spot]),
        ],
    )


def draw_service_gap(
    walking_map: WalkingMap,
    buildings: Sequence[int],
    facility_indexes: Sequence[int],
    proposed_gate: ProposedGate | None,
    *,
    label: str,
) -> SafeString:
    """Draw the buildings that lack a service, the nearest facilities, and where a new gate would help."""
    doors = walking_map.doors.take(np.array(buildings, np.int64))
    facilities = walking_map.places.take(np.array(facility_indexes, np.int64))
    homes: list[Metres] = walking_map.net.project(doors.lon7, doors.lat7).tolist()
    facility_points: list[Metres] = walking_map.net.project(facilities.lon7, facilities.lat7).tolist()

    homes_frame = Frame.around_points(homes)

    def measure_squared_distance(point: Metres) -> float:
        x, y = point
        return (x - homes_frame.x) ** 2 + (y - homes_frame.y) ** 2

    two_nearest_points = sorted(facility_points, key=measure_squared_distance)[:2]
    frame = Frame.around_points([*homes, *two_nearest_points])

    half_side = max(7, round(HOUSE_M * SIZE / frame.half_width))  # twice that of an ordinary house
    parts = [
        *draw_base_layers(walking_map, frame),
        _draw_crosses_on_unserved_houses(map(frame.to_drawing_units, homes), half_side),
    ]
    if proposed_gate:
        door = _project_snapped_point(walking_map, walking_map.doors, proposed_gate.building_index)
        facility = _project_snapped_point(walking_map, walking_map.places, proposed_gate.facility_index)
        shortcut = _format_svg_path([frame.to_drawing_units(door), frame.to_drawing_units(facility)])
        parts.append(_draw_stroke(shortcut, colour=GREEN, width=10, dashes="14 10"))

    facility_spots = [frame.to_drawing_units(point) for point in facility_points if frame.contains_point(point)]
    pin = f'<circle cx="{{}}" cy="{{}}" r="20" fill="{GREEN}" stroke="#fff" stroke-width="5"/>'
    return render_svg(label, [*parts, format_html_join("", pin, facility_spots)])


def _compute_siting_map_layout(walking_map: WalkingMap, content: StudyMapContent) -> _StudyMapLayout:
    """Place a study's sites and the affected houses on the map; houses that it no longer has are left out."""
    homes: list[Metres] = walking_map.net.project(walking_map.doors.lon7, walking_map.doors.lat7).tolist()
    sites = [project_to_metres(walking_map, *site) for site in (*content.chosen_sites, *content.alternative_sites)]
    index_by_path = walking_map.number
    unserved = [homes[index_by_path[path]] for path in content.unserved_paths if path in index_by_path]
    newly_served = [homes[index_by_path[path]] for path in content.newly_served_paths if path in index_by_path]
    frame = Frame.around_points([*sites, *unserved, *newly_served])
    return _StudyMapLayout(sites=sites, newly_served_houses=newly_served, unserved_houses=unserved, frame=frame)


def format_siting_map_corners(walking_map: WalkingMap, content: StudyMapContent) -> str:
    """Return the coordinates of two opposite corners of a study's map, for converting pixels to points."""
    frame = _compute_siting_map_layout(walking_map, content).frame
    corners = [unproject_from_metres(walking_map, frame.to_local_metres(spot)) for spot in ((0, 0), (SIZE, SIZE))]
    return format_map_points(corners)


def draw_siting_study_map(
    walking_map: WalkingMap, content: StudyMapContent, facility_indexes: Sequence[int], *, label: str
) -> SafeString:
    """Draw a study's map: newly served and unserved houses, existing facilities and numbered sites."""
    layout = _compute_siting_map_layout(walking_map, content)
    frame = layout.frame
    half_side = max(5, round(HOUSE_M * SIZE / frame.half_width))

    newly_served_spots = map(frame.to_drawing_units, layout.newly_served_houses)
    squares = _format_squares(newly_served_spots, half_side)
    parts = [*draw_base_layers(walking_map, frame), format_html('<path fill="{}" d="{}"/>', GREEN, squares)]
    parts.append(_draw_crosses_on_unserved_houses(map(frame.to_drawing_units, layout.unserved_houses), half_side))

    facility_points: list[Metres] = walking_map.net.project(walking_map.places.lon7, walking_map.places.lat7).tolist()
    facility_spots = [
        frame.to_drawing_units(facility_points[index])
        for index in facility_indexes
        if frame.contains_point(facility_points[index])
    ]
    pin = f'<circle cx="{{}}" cy="{{}}" r="13" fill="#fff" stroke="{INK}" stroke-width="7"/>'

    # The drawing is square, and the frame is centred on these points. The empty strip above the highest of them is
    # therefore as tall as the one below the lowest, and both can be cropped. Room for a marker is left.
    framed_points = [*layout.sites, *layout.unserved_houses, *layout.newly_served_houses]
    framed_spots = map(frame.to_drawing_units, framed_points)
    highest_y = min(y for _x, y in framed_spots)
    cropped_margin = 0 if walking_map.is_drawn else max(0, highest_y - 2 * RADIUS)  # it would cut the estates
    # The chosen sites come first and are filled; the alternatives are hollow.
    markers = _draw_numbered_markers(
        frame, enumerate(layout.sites, 1), facility_spots, last_filled=len(content.chosen_sites)
    )
    return render_svg(label, [*parts, format_html_join("", pin, facility_spots), markers], top=cropped_margin)


def draw_walking_route(
    walking_map: WalkingMap, building: int, points: Sequence[tuple[int, int]], *, label: str
) -> SafeString:
    """Draw the walking route from a building to a facility."""
    lon_lat_e7 = np.array(points, np.int64)  # a row for each point of the route
    line: list[Metres] = walking_map.net.project(lon_lat_e7[:, 0], lon_lat_e7[:, 1]).tolist()
    frame = Frame.around_points(line)
    spots = [frame.to_drawing_units(point) for point in line]

    route = _draw_stroke(_format_svg_path(spots), colour=GREEN, width=12, ends="round")
    return render_svg(
        label,
        [
            *draw_base_layers(walking_map, frame, own_building=building),
            route,
            _draw_home_icon(spots[0]),
            _draw_pin(spots[-1]),
        ],
    )
