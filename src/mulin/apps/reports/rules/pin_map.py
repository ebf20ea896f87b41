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

WIDTH = 500
HEIGHT = 296
EDGE = 12
LETTER = 14
LINE = 16
E7 = 10_000_000
MIN_MAP_SPAN = 0.002  # degrees, about 200 m: a single building is not blown up to fill the map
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
        r = self.radius + 2
        return f"{self.x},{self.y - r} {self.x + r},{self.y + r - 2} {self.x - r},{self.y + r - 2}"


class PinMap(NamedTuple):
    """The laid-out overview map: outlines, names, buildings, pins and hot topic spots."""

    outlines: list[tuple[str, bool]]  # points, and whether it is rural
    names: list[tuple[str, int, int]]
    houses: list[Spot]
    pins: list[DrawnPin]
    hot: list[Spot]


def convert_to_degrees(lon_e7: int | None, lat_e7: int | None) -> Point | None:
    """Convert stored coordinates to (longitude, latitude) in degrees; None if either is missing."""
    return None if lon_e7 is None or lat_e7 is None else (lon_e7 / E7, lat_e7 / E7)


def parse_outer_rings(shape: str) -> list[list[Point]]:
    """Return the outer rings of a GeoJSON polygon or multipolygon; none for any other shape."""
    found = json.loads(shape) if shape else {}
    parts = {"Polygon": [found.get("coordinates")], "MultiPolygon": found.get("coordinates")}.get(found.get("type", ""))
    return [[(float(x), float(y)) for x, y, *_ in part[0]] for part in parts or [] if part and part[0]]


class Projection:
    """A projection that fits given points into the drawing, north up and true to scale."""

    def __init__(self, points: Sequence[Point]) -> None:
        lons = [lon for lon, _lat in points]
        lats = [lat for _lon, lat in points]
        self.lon = (min(lons) + max(lons)) / 2
        self.lat = (min(lats) + max(lats)) / 2
        self.shrink = cos(radians(self.lat))
        across = (max(lons) - min(lons)) * self.shrink
        down = max(lats) - min(lats)
        self.scale = min((WIDTH - 2 * EDGE) / max(across, MIN_MAP_SPAN), (HEIGHT - 2 * EDGE) / max(down, MIN_MAP_SPAN))

    def __call__(self, point: Point) -> Spot:
        """Return the drawing coordinates of a geographic point."""
        east = (point[0] - self.lon) * self.shrink
        north = point[1] - self.lat
        return round(WIDTH / 2 + east * self.scale), round(HEIGHT / 2 - north * self.scale)


def _position_region_label(
    name: str, ring: Sequence[Spot], names: list[Box], pins: Sequence[Box]
) -> list[tuple[str, int, int]]:
    """Position a name in its outline to cover the fewest names, then the fewest pins, as high as possible."""
    xs = [x for x, _y in ring]
    ys = [y for _x, y in ring]
    lines = wrap_place_name(shorten_community_name(name), (max(xs) - min(xs)) * estimate_text_width("字") // LETTER)
    half = max(estimate_text_width(line, LETTER) for line in lines) // 2 + 1
    tall = LINE * len(lines)
    x = min(max(compute_centroid(ring)[0], half), WIDTH - half)
    tops = range(min(ys) + 6, max(ys) - tall, 4) or range(min(ys) - 2 * tall, max(ys) + tall, 4)
    boxes = [(x - half, top, x + half, top + tall) for top in (min(max(top, 0), HEIGHT - tall) for top in tops)]
    near = [pin for pin in pins if pin[0] < x + half and x - half < pin[2]]
    box = min(boxes, key=lambda box: [sum(do_boxes_overlap(box, other) for other in taken) for taken in (names, near)])
    names.append(box)
    return [(line, x, box[1] + LETTER - 1 + LINE * n) for n, line in enumerate(lines)]


def lay_out_pin_map(
    regions: Sequence[Region], pins: Sequence[Pin], *, houses: Sequence[Point] = (), hot: Sequence[Point] = ()
) -> PinMap | None:
    """Lay out the overview map; return None if there is no outline and no building has coordinates."""
    shaped = [(region, parse_outer_rings(region.shape)) for region in regions]
    points = [point for _region, rings in shaped for ring in rings for point in ring]
    points += [*houses, *(pin.point for pin in pins)]
    if not points:
        return None
    project = Projection([*points, *(region.point for region in regions if region.point)])
    drawn = [
        DrawnPin(*project(pin.point), 4 + min(pin.running - 1, 4), pin.title, pin.late > 0)
        for pin in sorted(pins, key=lambda pin: (pin.late > 0, -pin.running))  # the overdue lie on top
    ]
    covered = [(pin.x - pin.radius, pin.y - pin.radius, pin.x + pin.radius, pin.y + pin.radius) for pin in drawn]
    found = PinMap([], [], [*map(project, houses)], drawn, [*map(project, hot)])
    taken: list[Box] = []
    for region, rings in shaped:
        spots = [[*map(project, ring)] for ring in rings]
        found.outlines.extend((" ".join(f"{x},{y}" for x, y in ring), region.rural) for ring in spots)
        anchor = max(spots, key=len) if spots else [project(region.point)] if region.point else []
        if anchor and region.name:
            found.names.extend(_position_region_label(region.name, anchor, taken, covered))
    return found
