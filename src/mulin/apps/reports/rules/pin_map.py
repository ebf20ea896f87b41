"""Pure layout of the overview's map: outlines, names, and a pin for each building with open matters."""

from __future__ import annotations

import json
from collections.abc import Sequence
from math import cos, radians
from typing import NamedTuple

from mulin.apps.reports.rules.map_drawing import (
    Box,
    Spot,
    compute_centroid,
    do_boxes_overlap,
    estimate_text_width,
    shorten_community_name,
    wrap_place_name,
)
from mulin.core.places.picture_frames import has_invented_position

WIDTH = 500
HEIGHT = 296
EDGE = 12
LETTER = 14
LINE = 16
E7 = 10_000_000
MIN_MAP_SPAN = 0.002  # degrees, about 200 m: a single building is not blown up to fill the map
_MIN_PIN_RADIUS = 4
_MAX_PIN_RADIUS = 8
Point = tuple[float, float]  # longitude and latitude


class Region(NamedTuple):
    """A place on the map with an optional GeoJSON outline; without one, its name is drawn at `point`."""

    name: str
    shape: str
    point: Point | None = None
    rural: bool = False


class Pin(NamedTuple):
    """A map pin with a building's numbers of open and overdue matters."""

    point: Point
    title: str
    running: int
    late: int


class DrawnPin(NamedTuple):
    """A map pin in drawing coordinates; its radius grows with the number of matters."""

    x: int
    y: int
    radius: int
    title: str
    late: bool

    @property
    def triangle(self) -> str:
        """Return the corners of an overdue pin, which differs in shape as well as in colour."""
        radius = self.radius + 2
        base_y = self.y + radius - 2
        return f"{self.x},{self.y - radius} {self.x + radius},{base_y} {self.x - radius},{base_y}"


class PinMap(NamedTuple):
    """The laid-out overview map: outlines, names, buildings, pins and hot topic spots."""

    outlines: list[tuple[str, bool]]  # points, and whether it is rural
    names: list[tuple[str, int, int]]
    houses: list[Spot]
    pins: list[DrawnPin]
    topic_spots: list[Spot]


def convert_to_degrees(lon_e7: int | None, lat_e7: int | None) -> Point | None:
    """Convert stored coordinates to (longitude, latitude) in degrees; None if either is missing."""
    # Invented positions lie far from each other and from every outline, and would shrink the map to dots.
    if lon_e7 is None or lat_e7 is None or has_invented_position(lon_e7, lat_e7):
        return None
    return lon_e7 / E7, lat_e7 / E7


def parse_outer_rings(shape: str) -> list[list[Point]]:
    """Return the outer rings of a GeoJSON polygon or multipolygon; none for any other shape."""
    geometry = json.loads(shape) if shape else {}
    if geometry.get("type") == "Polygon":
        polygons = [geometry.get("coordinates")]
    elif geometry.get("type") == "MultiPolygon":
        polygons = geometry.get("coordinates") or []
    else:
        return []

    outer_rings = [polygon[0] for polygon in polygons if polygon and polygon[0]]
    return [[(float(x), float(y)) for x, y, *_ in ring] for ring in outer_rings]


class Projection:
    """A projection that fits given points into the drawing, north up and true to scale."""

    def __init__(self, points: Sequence[Point]) -> None:
        lons = [lon for lon, _lat in points]
        lats = [lat for _lon, lat in points]
        self.lon = (min(lons) + max(lons)) / 2
        self.lat = (min(lats) + max(lats)) / 2
        self.shrink = cos(radians(self.lat))  # a degree of longitude against one of latitude

        width = (max(lons) - min(lons)) * self.shrink
        height = max(lats) - min(lats)
        self.scale = min((WIDTH - 2 * EDGE) / max(width, MIN_MAP_SPAN), (HEIGHT - 2 * EDGE) / max(height, MIN_MAP_SPAN))

    def __call__(self, point: Point) -> Spot:
        """Return the drawing coordinates of a geographic point."""
        lon, lat = point
        east = (lon - self.lon) * self.shrink
        north = lat - self.lat
        return round(WIDTH / 2 + east * self.scale), round(HEIGHT / 2 - north * self.scale)


def _list_label_tops(outline_top: int, outline_bottom: int, label_height: int) -> list[int]:
    """Return the heights at which a name may start, from the top down and all within the drawing."""
    step = 4
    inset = 6
    tops = range(outline_top + inset, outline_bottom - label_height, step)
    if not tops:  # the outline is too small to hold its name
        tops = range(outline_top - 2 * label_height, outline_bottom + label_height, step)
    return [min(max(top, 0), HEIGHT - label_height) for top in tops]


def _position_region_label(
    name: str, ring: Sequence[Spot], name_boxes: list[Box], pin_boxes: Sequence[Box]
) -> list[tuple[str, int, int]]:
    """Position a name in its outline to cover the fewest names, then the fewest pins, as high as possible.

    Return each line of the name with its x and y, and add the name's box to `name_boxes`.
    """
    xs = [x for x, _y in ring]
    ys = [y for _x, y in ring]
    outline_width = max(xs) - min(xs)
    # `wrap_place_name` measures in the community map's larger font, so the room is scaled up to match.
    room = outline_width * estimate_text_width("字") // LETTER
    lines = wrap_place_name(shorten_community_name(name), room)
    half_width = max(estimate_text_width(line, LETTER) for line in lines) // 2 + 1
    label_height = LINE * len(lines)

    centre_x, _centre_y = compute_centroid(ring)
    x = min(max(centre_x, half_width), WIDTH - half_width)
    left = x - half_width
    right = x + half_width

    pins_in_column = []
    for pin_box in pin_boxes:
        pin_left, _pin_top, pin_right, _pin_bottom = pin_box
        if pin_left < right and left < pin_right:
            pins_in_column.append(pin_box)

    def count_overlaps(top: int) -> tuple[int, int]:
        box = (left, top, right, top + label_height)
        covered_names = sum(do_boxes_overlap(box, other) for other in name_boxes)
        covered_pins = sum(do_boxes_overlap(box, other) for other in pins_in_column)
        return covered_names, covered_pins

    best_top = min(_list_label_tops(min(ys), max(ys), label_height), key=count_overlaps)
    name_boxes.append((left, best_top, right, best_top + label_height))
    first_baseline = best_top + LETTER - 1
    return [(line, x, first_baseline + LINE * index) for index, line in enumerate(lines)]


def lay_out_pin_map(
    regions: Sequence[Region], pins: Sequence[Pin], *, houses: Sequence[Point] = (), topic_points: Sequence[Point] = ()
) -> PinMap | None:
    """Lay out the overview map; return None if there is no outline and no building has coordinates."""
    regions_with_rings = [(region, parse_outer_rings(region.shape)) for region in regions]
    points = [point for _region, rings in regions_with_rings for ring in rings for point in ring]
    points += [*houses, *(pin.point for pin in pins)]
    if not points:
        return None

    project = Projection([*points, *(region.point for region in regions if region.point)])
    drawn_pins = []
    # Later pins cover earlier ones: overdue pins lie on top, and small ones on top of large ones.
    for pin in sorted(pins, key=lambda pin: (pin.late > 0, -pin.running)):
        x, y = project(pin.point)
        radius = min(_MIN_PIN_RADIUS + pin.running - 1, _MAX_PIN_RADIUS)
        drawn_pins.append(DrawnPin(x, y, radius, pin.title, late=pin.late > 0))

    pin_boxes = [(pin.x - pin.radius, pin.y - pin.radius, pin.x + pin.radius, pin.y + pin.radius) for pin in drawn_pins]

    outlines = []
    names = []
    name_boxes: list[Box] = []
    for region, rings in regions_with_rings:
        drawn_rings = [list(map(project, ring)) for ring in rings]
        for drawn_ring in drawn_rings:
            svg_points = " ".join(f"{x},{y}" for x, y in drawn_ring)
            outlines.append((svg_points, region.rural))

        # The name goes into the ring with the most corners or, without an outline, at the region's point.
        label_ring = max(drawn_rings, key=len, default=[])
        if not drawn_rings and region.point:
            label_ring = [project(region.point)]
        if label_ring and region.name:
            names += _position_region_label(region.name, label_ring, name_boxes, pin_boxes)

    return PinMap(
        outlines=outlines,
        names=names,
        houses=list(map(project, houses)),
        pins=drawn_pins,
        topic_spots=list(map(project, topic_points)),
    )
