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
from mulin.apps.nearby.rules.map_layout import LABEL_FONT_SIZE, Frame, Metres, Spot, place_street_labels
from mulin.apps.nearby.rules.points import format_map_points
from mulin.core.places import walking_network
from mulin.engines import reach
from mulin.engines.reach.ways import metres_per_degree

MAX_LABELS = 25


class MapPreview(NamedTuple):
    """A map's preview image and statistics; `outside_count` counts positioned items beyond the map's edge."""

    picture: SafeString
    way_count: int
    width_km: str
    centre: str
    positioned_count: int
    outside_count: int


def _do_labels_overlap(label: tuple[str, int, int], other: tuple[str, int, int]) -> bool:
    """Return whether two centred labels, each a text with its x and y, are too close; a character is one em wide."""
    text, x, y = label
    other_text, other_x, other_y = other
    half_widths = LABEL_FONT_SIZE * (len(text) + len(other_text)) / 2
    return abs(y - other_y) <= 2 * LABEL_FONT_SIZE and abs(x - other_x) <= half_widths


def _draw_labels(labels: list[tuple[str, Spot]]) -> SafeString:
    """Draw the place names that do not overlap an earlier one."""
    drawn_labels: list[tuple[str, int, int]] = []
    for text, (x, y) in labels:
        label = (text, x, y)
        has_room = not any(_do_labels_overlap(label, other) for other in drawn_labels)
        if has_room and len(drawn_labels) < MAX_LABELS:
            drawn_labels.append(label)

    texts = format_html_join("", '<text x="{1}" y="{2}">{0}</text>', drawn_labels)
    template = (
        '<g font-size="{}" text-anchor="middle" fill="{}" stroke="#fff" stroke-width="6" paint-order="stroke">{}</g>'
    )
    return format_html(template, LABEL_FONT_SIZE, map_svg.GREEN, texts)


def _draw_path(path_data: str, *, colour: str, width: int) -> SafeString:
    """Draw a solid line with round ends."""
    return format_html(map_svg.STROKE, colour=colour, width=width, dashes="none", ends="round", path=path_data)


def _trace_ways(
    network: reach.RawWays, node_metres: list[Metres], frame: Frame
) -> tuple[str, str, list[tuple[str, list[Metres]]]]:
    """Return the SVG path data of the waters and of the other ways except walls, and each named way's course."""
    water_lines: list[str] = []
    way_lines: list[str] = []
    streets = []
    for way, flags in enumerate(network.flags.tolist()):
        # `refs` holds the nodes of all ways one after another, and `start` where each way's begin.
        nodes = network.refs[network.start[way] : network.start[way + 1]].tolist()
        course = [node_metres[node] for node in nodes]
        distinct_points = list(dict.fromkeys(map(frame.to_drawing_units, course)))
        if len(distinct_points) > 1 and not flags & reach.Way.WALL:
            lines = water_lines if flags & reach.Way.WATER else way_lines
            lines.append("M" + "L".join(f"{x} {y}" for x, y in distinct_points))

        name_index = int(network.name[way])
        if name := network.names[name_index]:
            streets.append((name, course))

    return "".join(water_lines), "".join(way_lines), streets


def build_map_preview(map_file: MapFile) -> MapPreview:
    """Draw a map file's paths, waters and names, with a dot for everything already positioned."""
    network = walking_network.deserialize_walking_network(bytes(map_file.data))
    west, south, east, north = measure_map_extent(network)
    middle_lon = (west + east) // 2
    middle_lat = (south + north) // 2
    middle = (middle_lon, middle_lat)
    # Coordinates are in ten-millionths of a degree.
    metres_per_unit = np.array(metres_per_degree(np.array(middle_lat / 1e7))) / 1e7  # eastwards and northwards

    def to_local_metres(points: object) -> list[tuple[float, float]]:
        offsets = np.array(points).reshape(-1, 2) - middle  # one row of longitude and latitude for each point
        return [(x, y) for x, y in (offsets * metres_per_unit).tolist()]

    [(half_width, half_height)] = to_local_metres([(east, north)])
    frame = Frame(x=0, y=0, half_width=max(half_width, half_height, 100) * 1.05)  # at least 100 m, with a margin of 5 %
    node_metres = to_local_metres(np.stack([network.lon7, network.lat7], axis=1))
    water_path, way_path, streets = _trace_ways(network, node_metres, frame)

    labels = []
    for name, lon, lat in json.loads(map_file.settlements):
        [point] = to_local_metres([(lon, lat)])
        if frame.contains_point(point, beyond=0.9):  # within the inner nine tenths
            labels.append((name, frame.to_drawing_units(point)))
    labels += [(label.text, (label.x, label.y)) for label in place_street_labels(frame, streets)]

    positioned = to_local_metres(list_place_and_facility_coordinates())
    dots = sorted({frame.to_drawing_units(point) for point in positioned if frame.contains_point(point)})

    dot_path = "".join(f"M{x} {y}h1" for x, y in dots)
    parts = [
        _draw_path(water_path, colour="#7fb2c9", width=3),
        _draw_path(way_path, colour="#9c8f76", width=2),
        _draw_path(dot_path, colour=map_svg.WARM, width=9),
        _draw_labels(labels),
    ]
    return MapPreview(
        picture=map_svg.render_svg(_("地图预览：道路、河流和地名"), parts),
        way_count=len(network.flags),
        width_km=f"{2 * frame.half_width / 1000:.1f}",
        centre=format_map_points([middle]),
        positioned_count=len(positioned),
        outside_count=sum(not frame.contains_point(point) for point in positioned),
    )
