"""The preview image of an uploaded map that is not in use yet."""

from __future__ import annotations

import json
from typing import NamedTuple

import numpy as np
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.models import MapFile
from mulin.apps.nearby.queries.map_clipping import list_place_and_facility_coordinates, measure_map_extent
from mulin.apps.nearby.rules.map_layout import LABEL_FONT_SIZE, Frame, Spot, place_street_labels
from mulin.apps.nearby.rules.points import format_map_points
from mulin.core.places import walking_network
from mulin.engines import reach
from mulin.engines.reach.ways import metres_per_degree

MAX_LABELS = 25


class MapPreview(NamedTuple):
    """A map's preview image and statistics; `outside` counts positioned items beyond the map's edge."""

    picture: SafeString
    ways: int
    width_km: str
    middle: str
    placed: int
    outside: int


def _draw_labels(labels: list[tuple[str, Spot]]) -> SafeString:
    """Draw the place names that do not overlap an earlier one."""
    drawn_labels: list[tuple[str, int, int]] = []
    for text, (x, y) in labels:
        has_room = all(
            abs(y - other_y) > 2 * LABEL_FONT_SIZE
            or abs(x - other_x) > LABEL_FONT_SIZE * (len(text) + len(other_text)) / 2
            for other_text, other_x, other_y in drawn_labels
        )
        if has_room and len(drawn_labels) < MAX_LABELS:
            drawn_labels.append((text, x, y))

    texts = format_html_join("", '<text x="{1}" y="{2}">{0}</text>', drawn_labels)
    template = (
        '<g font-size="{}" text-anchor="middle" fill="{}" stroke="#fff" stroke-width="6" paint-order="stroke">{}</g>'
    )
    return format_html(template, LABEL_FONT_SIZE, map_svg.GREEN, texts)


def _draw_path(path_data: str, *, colour: str, width: int) -> SafeString:
    """Draw a solid line with round ends."""
    return format_html(map_svg.STROKE, colour, width, "none", "round", path_data)


def build_map_preview(map_file: MapFile) -> MapPreview:
    """Draw a map file's paths, waters and names, with a dot for everything already positioned."""
    network = walking_network.deserialize_walking_network(bytes(map_file.data))
    west, south, east, north = measure_map_extent(network)
    middle_lon = (west + east) // 2
    middle_lat = (south + north) // 2
    middle = (middle_lon, middle_lat)
    # Coordinates are in ten-millionths of a degree.
    scale = np.array(metres_per_degree(np.array(middle_lat / 1e7))) / 1e7

    def to_local_metres(points: object) -> list[tuple[float, float]]:
        offsets = np.array(points).reshape(-1, 2) - middle  # one row of longitude and latitude for each point
        return [(x, y) for x, y in (offsets * scale).tolist()]

    [(half_width, half_height)] = to_local_metres([(east, north)])
    frame = Frame(x=0, y=0, half=max(half_width, half_height, 100) * 1.05)
    node_metres = to_local_metres(np.stack([network.lon7, network.lat7], axis=1))

    water_lines: list[str] = []
    way_lines: list[str] = []
    streets = []
    for way, flags in enumerate(network.flags.tolist()):
        nodes = network.refs[network.start[way] : network.start[way + 1]].tolist()
        course = [node_metres[node] for node in nodes]
        drawing_points = list(dict.fromkeys(map(frame.to_drawing_units, course)))
        if len(drawing_points) > 1 and not flags & reach.Way.WALL:
            lines = water_lines if flags & reach.Way.WATER else way_lines
            lines.append("M" + "L".join(f"{x} {y}" for x, y in drawing_points))
        if name := network.names[int(network.name[way])]:
            streets.append((name, course))

    settlements = [(name, to_local_metres([(lon, lat)])[0]) for name, lon, lat in json.loads(map_file.settlements)]
    labels = [
        (name, frame.to_drawing_units(point)) for name, point in settlements if frame.contains_point(point, beyond=0.9)
    ]
    labels += [(label.text, (label.x, label.y)) for label in place_street_labels(frame, streets)]

    positioned = to_local_metres(list_place_and_facility_coordinates())
    dots = sorted({frame.to_drawing_units(point) for point in positioned if frame.contains_point(point)})

    dot_path = "".join(f"M{x} {y}h1" for x, y in dots)
    parts = [
        _draw_path("".join(water_lines), colour="#7fb2c9", width=3),
        _draw_path("".join(way_lines), colour="#9c8f76", width=2),
        _draw_path(dot_path, colour=map_svg.WARM, width=9),
        _draw_labels(labels),
    ]
    return MapPreview(
        picture=map_svg.render_svg(_("地图预览：道路、河流和地名"), parts),
        ways=len(network.flags),
        width_km=f"{2 * frame.half / 1000:.1f}",
        middle=format_map_points([middle]),
        placed=len(positioned),
        outside=sum(not frame.contains_point(point) for point in positioned),
    )
