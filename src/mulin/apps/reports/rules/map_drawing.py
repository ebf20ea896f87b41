"""Pure layout of the community map: the positions of outlines, names, figures and numbered marks.

A name is placed at the centre of its community; if two would overlap, the later one moves up or down
until it is free. All coordinates are integers in a drawing `WIDTH` wide.
"""

from __future__ import annotations

import json
import math
from collections.abc import Sequence
from typing import NamedTuple

WIDTH = 1000
EDGE = 10
SIZE = 34  # the font size: 12 pixels on a screen 390 wide
LINE = 40  # the line height
RADIUS = 33  # of a marker: 24 pixels across on that screen
COLOURS = ("#faf6ef", "#dcebe4", "#b9dacd", "#92c4b2", "#69ab97")  # for zero, then by quarters of the highest count
LATITUDE_STRETCH = 1155  # in thousandths: a degree of latitude against one of longitude, at 30° north
# The offsets that are tried for a name and for a marker, nearest first.
_NAME_STEPS_DOWN = (0, 1, -1, 2, -2, 3, -3, 4, -4, 5, -5)
_NAME_STEP_HEIGHT = 20
_MARKER_STEPS_ACROSS = (0, 1, -1, 2, -2, 3, -3, 4, -4, 6, -6, 8, -8)
_MARKER_STEPS_DOWN = (0, -1, 1, -2, 2, -3, 3, -4, 4, -6, 6)
_FIRST_CJK_CODE_POINT = 0x2E80

Box = tuple[int, int, int, int]  # left, top, right, bottom
Spot = tuple[int, int]  # x and y in the drawing


class MapCommunity(NamedTuple):
    """A community to be drawn: its path, name, figure, link and GeoJSON shape."""

    path: str
    name: str
    n: int
    link: str
    shape: str


class DrawnArea(NamedTuple):
    """A community as laid out on the map: its outline, positioned name lines and colour."""

    path: str
    name: str
    n: int
    link: str
    points: str
    lines: tuple[tuple[str, int], ...]
    x: int
    y: int  # of the figure
    colour: str
    box: Box


class TopicMark(NamedTuple):
    """The number and position of a hot topic's marker on the map."""

    number: int
    x: int
    y: int


class MapLayout(NamedTuple):
    """A laid-out map: its community areas, hot topic markers and height."""

    areas: list[DrawnArea]
    marks: list[TopicMark]
    height: int


def estimate_text_width(text: str, size: int = SIZE) -> int:
    """Estimate the width of a text, taking Chinese characters as square.

    >>> estimate_text_width("桂花"), estimate_text_width("Ab")
    (68, 36)
    """
    narrow_width = size * 11 // 20
    return sum(size if ord(character) >= _FIRST_CJK_CODE_POINT else narrow_width for character in text)


def wrap_place_name(name: str, room: int) -> list[str]:
    """Return a name as one line or, if too wide, as two lines split at the space nearest the middle.

    >>> wrap_place_name("Guihua Xincun", 170), wrap_place_name("桂花新村", 170)
    (['Guihua', 'Xincun'], ['桂花新村'])
    """
    if estimate_text_width(name) <= room or " " not in name:
        return [name]
    spaces = [index for index, character in enumerate(name) if character == " "]
    middle = min(spaces, key=lambda index: abs(2 * index - len(name)))
    return [name[:middle], name[middle + 1 :]]


def shorten_community_name(name: str) -> str:
    """Return a community's name without the common suffix 社区 or "Community".

    >>> shorten_community_name("桂花新村社区")
    '桂花新村'
    >>> shorten_community_name("Guihua Xincun Community")
    'Guihua Xincun'
    >>> shorten_community_name("竹湾村")
    '竹湾村'
    """
    return name.removesuffix("社区").removesuffix(" Community") or name


def do_boxes_overlap(box: Box, other: Box) -> bool:
    """Return whether two boxes overlap.

    >>> do_boxes_overlap((0, 0, 10, 10), (9, 9, 20, 20)), do_boxes_overlap((0, 0, 10, 10), (10, 0, 20, 10))
    (True, False)
    """
    left, top, right, bottom = box
    other_left, other_top, other_right, other_bottom = other
    return left < other_right and other_left < right and top < other_bottom and other_top < bottom


def get_fill_colour(count: int, highest: int) -> str:
    """Return the map colour for a count, according to which quarter of the largest count it falls in."""
    quarter = math.ceil(4 * count / (highest or 1))
    return COLOURS[quarter]


def build_map_legend(highest: int) -> list[tuple[str, str]]:
    """Return the map's legend: each colour with the range of figures it stands for.

    >>> [figures for _colour, figures in build_map_legend(9)], [figures for _colour, figures in build_map_legend(1)]
    (['0', '1–2', '3–4', '5–6', '7–9'], ['0', '1'])
    """
    counts_by_colour: dict[str, list[int]] = {}
    for count in range(highest + 1):
        counts_by_colour.setdefault(get_fill_colour(count, highest), []).append(count)

    return [
        (colour, f"{counts[0]}–{counts[-1]}" if len(counts) > 1 else f"{counts[0]}")
        for colour, counts in counts_by_colour.items()
    ]


def compute_centroid(ring: Sequence[Spot]) -> Spot:
    """Return the centroid of an outline, or the mean of its corners if it has no area.

    >>> compute_centroid([(0, 0), (10, 0), (10, 10), (0, 10)])
    (5, 5)
    """
    # The shoelace formula, summed over the edges from each corner (ax, ay) to the next (bx, by).
    next_corners = (*ring[1:], ring[0])
    double_area = x_moment = y_moment = 0
    for (ax, ay), (bx, by) in zip(ring, next_corners, strict=True):
        cross_product = ax * by - bx * ay
        double_area += cross_product
        x_moment += (ax + bx) * cross_product
        y_moment += (ay + by) * cross_product

    if not double_area:
        return sum(x for x, _y in ring) // len(ring), sum(y for _x, y in ring) // len(ring)

    return x_moment // (3 * double_area), y_moment // (3 * double_area)


def _project_outlines(communities: Sequence[MapCommunity]) -> tuple[list[tuple[MapCommunity, list[Spot]]], int]:
    """Return the communities that have a polygon, each with its outline in the drawing, and the drawing's height."""
    rings = []
    for community in communities:
        shape = json.loads(community.shape) if community.shape else {}
        if shape.get("type") == "Polygon":
            outer_ring = shape["coordinates"][0]
            rings.append((community, outer_ring))

    points = [(float(x), float(y)) for _community, ring in rings for x, y, *_ in ring]
    if not points:
        return [], 0

    west = min(x for x, _y in points)
    east = max(x for x, _y in points)
    south = min(y for _x, y in points)
    north = max(y for _x, y in points)
    scale = (WIDTH - 2 * EDGE) / ((east - west) or 1)

    def project_point(x: float, y: float) -> Spot:
        return EDGE + round((x - west) * scale), EDGE + round((north - y) * scale * LATITUDE_STRETCH / 1000)

    outlines = [(community, [project_point(x, y) for x, y, *_ in ring]) for community, ring in rings]
    _left, bottom = project_point(west, south)
    return outlines, bottom + EDGE


def _lay_out_community_on_map(
    community: MapCommunity, ring: Sequence[Spot], taken_boxes: Sequence[Box], highest: int, map_height: int
) -> DrawnArea:
    """Lay out a community with its label, which is the name's lines and below them the figure."""
    padding = 4  # on each side of the label
    outline_width = max(x for x, _y in ring) - min(x for x, _y in ring)
    lines = wrap_place_name(shorten_community_name(community.name), room=outline_width - 2 * padding)
    half_width = max(estimate_text_width(text) for text in (*lines, str(community.n))) // 2 + padding
    label_height = LINE * (len(lines) + 1)

    centre_x, centre_y = compute_centroid(ring)
    centre_x = min(max(centre_x, half_width), WIDTH - half_width)
    tops = [centre_y - label_height // 2 + _NAME_STEP_HEIGHT * step for step in _NAME_STEPS_DOWN]
    tops_inside = [top for top in tops if top >= 0 and top + label_height <= map_height] or tops
    boxes = [(centre_x - half_width, top, centre_x + half_width, top + label_height) for top in tops_inside]

    # Of the boxes with the fewest overlaps, `min` takes the first: the one nearest the centre.
    box = min(boxes, key=lambda candidate: sum(do_boxes_overlap(candidate, other) for other in taken_boxes))
    _left, top, _right, _bottom = box
    return DrawnArea(
        path=community.path,
        name=community.name,
        n=community.n,
        link=community.link,
        points=" ".join(f"{x},{y}" for x, y in ring),
        lines=tuple((text, top + SIZE + LINE * index) for index, text in enumerate(lines)),
        x=centre_x,
        y=top + SIZE + LINE * len(lines),
        colour=get_fill_colour(community.n, highest),
        box=box,
    )


def _position_hot_topic_marker(number: int, name_box: Box, taken_boxes: list[Box], map_height: int) -> TopicMark:
    """Place a hot topic's map marker beside its community's name, overlapping the fewest names and markers.

    The marker's own box is added to `taken_boxes`.
    """
    half_size = RADIUS + 2  # of the marker's box
    gap = 4  # between that box and the name's
    left, top, right, bottom = name_box
    centre_x = (left + right) // 2
    above_name = top - half_size - gap
    below_name = bottom + half_size + gap
    beside_name = (top + bottom) // 2

    # A step across is half of `half_size`, a step down a third of it.
    spots = []
    for steps_down in _MARKER_STEPS_DOWN:
        for start_y in (above_name, below_name, beside_name):
            for steps_across in _MARKER_STEPS_ACROSS:
                x = centre_x + half_size * steps_across // 2
                y = start_y + half_size * steps_down // 3
                spots.append((x, y))
    spots_inside = [
        (x, y) for x, y in spots if half_size <= x <= WIDTH - half_size and half_size <= y <= map_height - half_size
    ]

    def build_marker_box(spot: Spot) -> Box:
        spot_x, spot_y = spot
        return spot_x - half_size, spot_y - half_size, spot_x + half_size, spot_y + half_size

    def count_overlaps(spot: Spot) -> int:
        marker_box = build_marker_box(spot)
        return sum(do_boxes_overlap(marker_box, other) for other in taken_boxes)

    x, y = min(spots_inside or spots, key=count_overlaps)
    taken_boxes.append(build_marker_box((x, y)))
    return TopicMark(number, x, y)


def lay_out_community_map(communities: Sequence[MapCommunity], marks: Sequence[tuple[int, str]] = ()) -> MapLayout:
    """Lay out the map of the communities that have an outline, with a numbered marker for each topic in one."""
    rings, height = _project_outlines(communities)
    highest = max((community.n for community, _ring in rings), default=0) or 1
    areas: list[DrawnArea] = []
    for community, ring in rings:
        areas.append(_lay_out_community_on_map(community, ring, [area.box for area in areas], highest, height))

    taken_boxes = [area.box for area in areas]
    topic_marks = []
    for number, path in marks:
        topic_area = next((area for area in areas if path.startswith(area.path)), None)
        if topic_area is not None:
            topic_marks.append(_position_hot_topic_marker(number, topic_area.box, taken_boxes, height))

    return MapLayout(areas, topic_marks, height)
