"""Heads-up street maps, rotated so that the direction the reader faces is at the top.

Positions and sizes on the panel are in millimetres from its top left corner.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import Final, Literal, NamedTuple

from mulin.engines.identity.branding import Face, draw_logo_mark
from mulin.engines.identity.colour import Rgb
from mulin.engines.identity.drawing import Drawing
from mulin.engines.identity.glyph_outlines import Letters, Type
from mulin.engines.identity.outline import Outline, build_circle, build_rectangle, join_outlines, parse_svg_path
from mulin.engines.identity.palette import PAPER, WHITE
from mulin.engines.identity.plates import draw_pictogram
from mulin.engines.identity.signposts import STEP_FREE_LABEL, STEPS_LABEL

Metres = tuple[float, float]  # east, north of the sign
_PanelPoint = tuple[float, float]  # x, y on the panel, in millimetres
Course = Literal["way", "path", "steps", "water", "wall"]
PANEL_WIDTH = 600.0
PANEL_HEIGHT = 900.0
HEADER_HEIGHT = 84.0
LIST_HEIGHT = 216.0
READER_POSITION: Final = (300.0, 400.0)  # below the middle, because most readers walk on rather than turn back
TILE: Final = 27.0  # side of a destination's square icon
MAX_GOALS: Final = 8  # goals in the list
_GOAL_NAME_WIDTH = 162  # the room for a goal's name in the list
STREET_NAME_HEIGHT: Final = 13.5
_STREET_NAME_SPACING = 0.1  # between letters, as a fraction of their height
_STREET_NAME_MIDDLE = 0.38  # how far the middle of the letters lies above their baseline, as a fraction of their height
WATER: Final[Rgb] = (188, 214, 214)
EDGE: Final[Rgb] = (205, 196, 180)
HOUSE: Final[Rgb] = (222, 211, 190)
HERE_RED: Final[Rgb] = (179, 68, 29)  # "now", as everywhere in Mulin


class Line(NamedTuple):
    """A road, path, flight of steps, waterway or wall on a map."""

    kind: Course
    points: Sequence[Metres]
    name: str = ""


class Goal(NamedTuple):
    """A destination shown on a map, with its walking time in minutes."""

    at: Metres
    symbol: str
    name: str
    minutes: int
    name_en: str = ""
    step_free: bool | None = None  # None where nobody knows
    most_minutes: int | None = None  # if given, the time is an estimate from `minutes` to this


@dataclass(frozen=True)
class Surroundings:
    """The map features around a sign, in metres east and north of it.

    `reached` are the rings of what can be walked to in `reached_minutes`. Without `is_north_known`, the directions
    are only those of a picture, and the board has no compass.
    """

    lines: Sequence[Line]
    houses: Sequence[Metres]
    goals: Sequence[Goal]
    reached: Sequence[Sequence[Metres]] = ()
    reached_minutes: int = 5
    is_north_known: bool = True


def project_to_panel(at: Metres, heading: int, scale: float) -> tuple[float, float]:
    """Return a map point's position on the panel when the reader faces `heading`.

    >>> project_to_panel((0, 100), 0, 1.0), project_to_panel((100, 0), 90, 1.0)
    ((300.0, 300.0), (300.0, 300.0))
    """
    angle = math.radians(heading)
    east, north = at
    right = east * math.cos(angle) - north * math.sin(angle)
    ahead = east * math.sin(angle) + north * math.cos(angle)
    reader_x, reader_y = READER_POSITION
    return round(reader_x + right * scale, 2), round(reader_y - ahead * scale, 2)


def _build_polyline(points: Sequence[tuple[float, float]]) -> Outline:
    """Build a path that moves (M) to the first point and draws a line (L) to each further one."""
    steps = []
    for index, point in enumerate(points):
        command = "M" if index == 0 else "L"
        steps.append((command, (point,)))
    return Outline(tuple(steps))


def _overlaps_map_area(points: Sequence[tuple[float, float]]) -> bool:
    xs = [x for x, _ in points]
    ys = [y for _, y in points]
    margin = 20
    overlaps_across = max(xs) > -margin and min(xs) < PANEL_WIDTH + margin
    overlaps_down = max(ys) > HEADER_HEIGHT - margin and min(ys) < PANEL_HEIGHT - LIST_HEIGHT + margin
    return overlaps_across and overlaps_down


def _find_free_map_icon_position(
    spot: tuple[float, float], icon_positions: Sequence[tuple[float, float]]
) -> tuple[float, float]:
    """Return the nearest position on the map where a destination's icon covers no other icon."""
    margin = TILE / 2 + 3  # from an icon's centre to the edge of the map
    left = margin
    top = HEADER_HEIGHT + margin
    right = PANEL_WIDTH - margin
    bottom = PANEL_HEIGHT - LIST_HEIGHT - margin

    # Try the spot itself, then ever wider rings around it, each with six more positions than the last.
    spot_x, spot_y = spot
    for ring in range(12):
        radius = ring * 11
        step_count = max(1, ring * 6)
        for step in range(step_count):
            angle = 2 * math.pi * step / step_count
            x = spot_x + radius * math.cos(angle)
            y = spot_y + radius * math.sin(angle)
            x = min(max(x, left), right)
            y = min(max(y, top), bottom)
            # Square icons are apart if they are apart either across or down.
            if all(max(abs(x - icon_x), abs(y - icon_y)) >= TILE + 4 for icon_x, icon_y in icon_positions):
                return x, y

    return spot


@dataclass(frozen=True)
class _MapProjection:
    """The rotation and scale that turn metres into millimetres on one map panel."""

    heading: int
    scale: float

    def project_points(self, metres: Sequence[Metres]) -> list[tuple[float, float]]:
        return [project_to_panel(point, self.heading, self.scale) for point in metres]


def _draw_base_map(drawing: Drawing, face: Face, around: Surroundings, view: _MapProjection) -> None:
    """Draw the map's background: the reachable area, water, roads with their edges, and houses."""
    colours = face.palette
    for ring in around.reached:
        rim = _build_polyline(view.project_points(ring)) + parse_svg_path("Z")
        drawing.fill(rim, colours.tint)
        drawing.stroke(rim, colours.line, 1.6)

    projected_lines = [(line.kind, view.project_points(line.points)) for line in around.lines]
    visible_lines = [(kind, points) for kind, points in projected_lines if _overlaps_map_area(points)]
    pens: dict[Course, tuple[Rgb, float, str]] = {  # colour, width and dash pattern
        "water": (WATER, 13, ""),
        "wall": (colours.line, 1.4, "2 5"),
        "way": (WHITE, 9, ""),
        "path": (WHITE, 4.4, ""),
        "steps": (colours.main, 4.4, "1 6"),
    }
    outlines_by_kind = {}
    for kind in pens:
        polylines = [_build_polyline(points) for line_kind, points in visible_lines if line_kind == kind]
        if polylines:
            outlines_by_kind[kind] = join_outlines(polylines)

    # All road edges are drawn first and the surfaces over them, so that no edge crosses a junction.
    for kind, outline in outlines_by_kind.items():
        if kind in {"way", "path"}:
            _colour, width, _dashes = pens[kind]
            drawing.stroke(outline, EDGE, width + 1.6)
    for kind, outline in outlines_by_kind.items():
        colour, width, dashes = pens[kind]
        drawing.stroke(outline, colour, width, dashes)

    half = max(2.0, 8 * view.scale)  # of a house's side: 8 metres, but at least 2 mm
    spots = [spot for spot in view.project_points(around.houses) if _overlaps_map_area([spot])]
    squares = (build_rectangle(x - half, y - half, 2 * half, 2 * half, half / 4) for x, y in spots)
    drawing.fill(join_outlines(squares), HOUSE)


def _find_street_name_position(
    segments: Sequence[tuple[float, _PanelPoint, _PanelPoint]], name_width: float, taken: Sequence[_PanelPoint]
) -> tuple[float, float, float] | None:
    """Return the x, y and angle of a free spot on one of a street's four longest segments, or None.

    Each segment is its length, its start and its end.
    """
    half = name_width / 2
    for length, (start_x, start_y), (end_x, end_y) in sorted(segments, reverse=True)[:4]:
        if length <= name_width:
            continue

        for share in (0.5, 0.3, 0.7):  # of the way along the segment, the middle first
            x = start_x + (end_x - start_x) * share
            y = start_y + (end_y - start_y) * share
            is_inside = half < x < PANEL_WIDTH - half and HEADER_HEIGHT + half < y < PANEL_HEIGHT - LIST_HEIGHT - half
            if is_inside and all(math.dist((x, y), spot) > TILE + half for spot in taken):
                # Keep the angle within 90 degrees of horizontal, so that no name is upside down.
                angle = (math.degrees(math.atan2(end_y - start_y, end_x - start_x)) + 90) % 180 - 90
                return x, y, angle

    return None


def _draw_street_names(
    drawing: Drawing,
    around: Surroundings,
    view: _MapProjection,
    *,
    letters: Letters,
    ink: Rgb,
    taken: list[_PanelPoint],
) -> None:
    """Label each street once, along its longest straight segment that is clear of the positions in `taken`."""
    segments_by_name: dict[str, list[tuple[float, _PanelPoint, _PanelPoint]]] = {}
    for line in around.lines:
        if line.name and line.kind in {"way", "path"}:
            segments_by_name.setdefault(line.name, []).extend(
                (math.dist(start, end), start, end) for start, end in pairwise(view.project_points(line.points))
            )

    for name, segments in segments_by_name.items():
        name_width = letters.wide(name, STREET_NAME_HEIGHT, _STREET_NAME_SPACING)
        position = _find_street_name_position(segments, name_width, taken)
        if position is None:
            continue

        x, y, angle = position
        outline = letters.set(name, STREET_NAME_HEIGHT, _STREET_NAME_SPACING).outline
        centred_outline = outline.moved(-name_width / 2, STREET_NAME_HEIGHT * _STREET_NAME_MIDDLE)
        label = centred_outline.turned(angle).moved(x, y)
        drawing.stroke(label, WHITE, 3.4)  # a white rim round the letters
        drawing.fill(label, ink)
        taken.append((x, y))


def _draw_destination_icons(
    drawing: Drawing, face: Face, around: Surroundings, view: _MapProjection
) -> list[_PanelPoint]:
    """Draw the reader's position and each destination's icon on the map, and return the positions used.

    A tile that had to move away from its spot is tied to it by a line.
    """
    colours = face.palette
    taken = [READER_POSITION]
    for goal, spot in zip(around.goals, view.project_points([goal.at for goal in around.goals]), strict=True):
        x, y = _find_free_map_icon_position(spot, taken)
        taken.append((x, y))
        if math.dist((x, y), spot) > TILE / 2:
            drawing.stroke(_build_polyline([spot, (x, y)]), colours.main, 1.2)
            drawing.fill(build_circle(2.4, *spot), colours.main)

        # The tile, with a white rim.
        drawing.fill(build_rectangle(x - TILE / 2 - 1.2, y - TILE / 2 - 1.2, TILE + 2.4, TILE + 2.4, 5), WHITE)
        drawing.fill(build_rectangle(x - TILE / 2, y - TILE / 2, TILE, TILE, 4), colours.main)
        draw_pictogram(drawing, goal.symbol, (x, y), TILE * 0.72, (WHITE, colours.main))

    # The reader: a red dot with an arrow that points the way they face.
    drawing.fill(parse_svg_path("M-15 2L0 -34L15 2Z").moved(*READER_POSITION), colours.gold)
    drawing.fill(build_circle(13, *READER_POSITION), WHITE)
    drawing.fill(build_circle(10.5, *READER_POSITION), HERE_RED)
    return taken


def _draw_destination_entry(
    drawing: Drawing, face: Face, type_: Type, goal: Goal, *, corner: _PanelPoint, name_size: float
) -> None:
    """Draw one destination of the list, 266 mm wide and 34 mm high, from its top left `corner`.

    A square icon stands on the left, then the name above the English name. On the right, the walking time ("5 分钟")
    stands above a small pictogram and a label that say whether the way has steps.
    """
    colours = face.palette
    left, top = corner
    right = left + 266

    icon_side = 34
    icon_centre = (left + icon_side // 2, top + icon_side // 2)
    drawing.fill(build_rectangle(left, top, icon_side, icon_side, 5), colours.main)
    draw_pictogram(drawing, goal.symbol, icon_centre, 25, (WHITE, colours.main))

    # A text is positioned by its baseline. `most` is the greatest width; a longer text is shrunk to it.
    drawing.words(goal.name, (left + 43, top + 17), name_size, type_.bold, colours.ink, most=_GOAL_NAME_WIDTH)
    drawing.words(goal.name_en, (left + 43.4, top + 31), 10, type_.plain, colours.quiet, most=152)

    time_baseline = top + 18
    unit_width = 27  # of 分钟, with the gap before it
    drawing.words("分钟", (right, time_baseline), 12, type_.bold, colours.main, anchor="end")
    minutes_end = (right - unit_width, time_baseline)
    if goal.most_minutes:
        minutes_range = f"{goal.minutes}~{goal.most_minutes}"
        drawing.words(minutes_range, minutes_end, 20, type_.bold, colours.main, anchor="end", most=42)
        drawing.words("估计 estimated", (right, top + 32), 10, type_.plain, colours.ink, anchor="end")
        return

    drawing.words(str(goal.minutes), minutes_end, 26, type_.bold, colours.main, anchor="end")
    if goal.step_free is not None:
        symbol, label, _english = STEP_FREE_LABEL if goal.step_free else STEPS_LABEL
        label_width = drawing.words(label, (right, top + 32), 11, type_.plain, colours.ink, anchor="end")
        symbol_centre = (right - 10 - label_width, top + 28)  # 10 mm before the label
        draw_pictogram(drawing, symbol, symbol_centre, 14, (colours.main, PAPER))


def _draw_destination_list(drawing: Drawing, face: Face, type_: Type, around: Surroundings) -> None:
    """List the destinations with their minutes in two columns, in the size that the longest name allows."""
    colours = face.palette
    goals = around.goals[:MAX_GOALS]
    drawing.fill(build_rectangle(-3, PANEL_HEIGHT - LIST_HEIGHT, PANEL_WIDTH + 6, LIST_HEIGHT + 3), PAPER)
    drawing.stroke(
        parse_svg_path(f"M0 {PANEL_HEIGHT - LIST_HEIGHT}L{PANEL_WIDTH} {PANEL_HEIGHT - LIST_HEIGHT}"), colours.main, 1.6
    )

    row_count = math.ceil(len(goals) / 2)
    row_height = min(58.0, (LIST_HEIGHT - 36) / max(1, row_count))
    fitting_sizes = [_GOAL_NAME_WIDTH / max(1, type_.bold.wide(goal.name, size=1)) for goal in goals]
    name_size = min([20.0, *fitting_sizes])

    first_left = 24
    first_top = PANEL_HEIGHT - LIST_HEIGHT + 12
    column_width = 286
    for number, goal in enumerate(goals):
        row, column = divmod(number, 2)
        corner = (first_left + column_width * column, first_top + row_height * row)
        _draw_destination_entry(drawing, face, type_, goal, corner=corner, name_size=name_size)


def _draw_scale_bar(drawing: Drawing, face: Face, type_: Type, scale: float) -> None:
    """Draw a scale bar of 100 metres."""
    colours = face.palette
    right = PANEL_WIDTH - 24
    y = PANEL_HEIGHT - 14
    left = right - 100 * scale
    drawing.stroke(parse_svg_path(f"M{left} {y - 5}L{left} {y}L{right} {y}L{right} {y - 5}"), colours.main, 1.2)
    drawing.words("100 米", ((left + right) / 2, y - 3.4), 10.5, type_.plain, colours.ink, anchor="middle")


def _draw_header(drawing: Drawing, face: Face, type_: Type) -> None:
    """Draw the band at the top: logo, name, and "You are here" beside a copy of the reader's dot."""
    colours = face.palette
    drawing.fill(build_rectangle(-3, -3, PANEL_WIDTH + 6, HEADER_HEIGHT + 3), colours.main)
    draw_logo_mark(drawing, face, (22, 14), 56, "reversed")
    drawing.words(face.name, (94, 52), 30, type_.serif, PAPER, most=290, spacing=0.04)
    drawing.words("您在这里", (PANEL_WIDTH - 24, 49), 27, type_.bold, colours.gold, anchor="end")
    drawing.words("You are here", (PANEL_WIDTH - 24, 68), 12, type_.plain, colours.soft, anchor="end")
    drawing.fill(build_circle(9, PANEL_WIDTH - 150, 40), WHITE)
    drawing.fill(build_circle(7, PANEL_WIDTH - 150, 40), HERE_RED)


def _draw_compass(drawing: Drawing, face: Face, type_: Type, heading: int) -> None:
    colours = face.palette
    x = PANEL_WIDTH - 34
    y = HEADER_HEIGHT + 34
    north_arrow = parse_svg_path("M0 -15L6.5 9L0 4L-6.5 9Z").turned(-heading).moved(x, y)
    drawing.fill(build_circle(21, x, y), WHITE)
    drawing.fill(north_arrow, colours.main)
    drawing.words("北", (x, HEADER_HEIGHT + 69), 12, type_.bold, colours.main, anchor="middle")


def heads_up(face: Face, type_: Type, around: Surroundings, heading: int, note: str = "") -> Drawing:
    """Draw a 600 by 900 mm map turned the way its reader faces, with destinations and walking minutes below.

    Parameters
    ----------
    face
        The community's branding: its names, hue and motif.
    type_
        The three fonts to use: serif, bold and plain.
    around
        At most `MAX_GOALS` goals are listed.
    heading
        Where the reader looks, in degrees from north.
    note
        The small print at the foot, such as the assumed walking pace, the date and the source of the map.

    """
    colours = face.palette
    drawing = Drawing(PANEL_WIDTH, PANEL_HEIGHT, f"{face.name} 导览图")
    radius_metres = max([100.0, *(math.hypot(*goal.at) for goal in around.goals)])
    view = _MapProjection(heading, scale=min(1.3, 270 / radius_metres))  # the farthest goal lies within 270 mm

    drawing.ground(PAPER)
    _draw_base_map(drawing, face, around, view)
    taken = _draw_destination_icons(drawing, face, around, view)
    # Street names keep clear of the compass and of the 北 below it, so this point is 10 mm below the dial's centre.
    compass_position = (PANEL_WIDTH - 34, HEADER_HEIGHT + 44)
    _draw_street_names(drawing, around, view, letters=type_.plain, ink=colours.quiet, taken=[*taken, compass_position])
    _draw_destination_list(drawing, face, type_, around)
    _draw_header(drawing, face, type_)  # over whatever of the map reaches into it
    if around.is_north_known:
        _draw_compass(drawing, face, type_, heading)

    scale_bar_width = 100 * view.scale
    note_width = PANEL_WIDTH - 72 - scale_bar_width
    drawing.words(note, (24, PANEL_HEIGHT - 13), 10.5, type_.plain, colours.quiet, most=note_width)
    _draw_scale_bar(drawing, face, type_, view.scale)
    return drawing
