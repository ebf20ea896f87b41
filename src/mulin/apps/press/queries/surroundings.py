"""The surroundings drawn on a map board, in metres east and north of the sign."""

from __future__ import annotations

import math
from collections.abc import Sequence

import numpy as np
import shapely
from numpy.typing import NDArray

from mulin.apps.press.queries.street_signs import OLD, SignPosition
from mulin.apps.press.rules.street_signs import Arrow
from mulin.core.places.map_lines import classify_map_line
from mulin.core.places.models import EditKind
from mulin.core.places.picture_frames import has_invented_position
from mulin.core.places.sketch_marks import list_sketch_marks
from mulin.core.places.walking_network import WalkingMap
from mulin.engines import identity, reach
from mulin.engines.identity.maps import Course, Metres

FAR_M = 700  # farther than any panel shows
MINUTES = 5
_GATE_PATH_M = 40  # the length of the path that stands for a gate or a bridge
STEP_FREE_VALUES = {"yes": True, "no": False, "": None}


def _find_nearby_ways(net: reach.Network, sign_point: NDArray[np.float64]) -> list[int]:
    """Return the index of each way (a street or path) that has a node within `FAR_M` of the sign.

    `raw.refs` lists the nodes of all ways, one way after another, and `raw.start` says where each way begins in it.
    For example, with refs [7, 8, 9, 9, 4] and start [0, 3, 5], way 0 has the nodes 7, 8, 9 and way 1 has 9, 4.
    """
    raw = net.raw
    is_node_near: NDArray[np.bool_] = np.all(np.abs(net.xy - sign_point) <= FAR_M, axis=1)
    near_positions_in_refs = np.flatnonzero(is_node_near[raw.refs])
    # A position belongs to the last way that starts at or before it.
    way_of_each_position = np.searchsorted(raw.start, near_positions_in_refs, side="right") - 1
    ways: list[int] = np.unique(way_of_each_position).tolist()
    return ways


def _list_nearby_lines(net: reach.Network, sign_point: NDArray[np.float64]) -> list[identity.Line]:
    """Return the line to draw for each way near the sign."""
    raw = net.raw
    lines = []
    for way in _find_nearby_ways(net, sign_point):
        nodes = raw.refs[raw.start[way] : raw.start[way + 1]]
        kind = classify_map_line(int(raw.flags[way]))
        name_index = int(raw.name[way])
        lines.append(identity.Line(kind, _to_metres_from(sign_point, net.xy[nodes]), raw.names[name_index]))
    return lines


def _build_path_through(gate: shapely.Point, walls: Sequence[shapely.LineString]) -> NDArray[np.float64]:
    """Return the ends of a short path that crosses the wall or river on which a gate stands."""
    wall = min(walls, key=gate.distance)
    along = wall.project(gate)
    before, after = shapely.get_coordinates([wall.interpolate(max(0, along - 1)), wall.interpolate(along + 1)])
    east, north = after - before
    across = np.array([-north, east]) * _GATE_PATH_M / 2 / (math.hypot(east, north) or 1)
    middle = np.array([gate.x, gate.y])
    return np.array([middle - across, middle + across])


def _list_drawn_lines(walking_map: WalkingMap, sign_point: NDArray[np.float64]) -> list[identity.Line]:
    """Return the walls and rivers of a drawing that are near the sign, with a short path through each gate."""
    x, y = sign_point.tolist()
    shown_area = shapely.box(x - FAR_M, y - FAR_M, x + FAR_M, y + FAR_M)
    marks = list_sketch_marks(walking_map)

    walls = []
    lines = []
    for mark in marks:
        if len(mark.points) > 1 and shown_area.intersects(wall := shapely.LineString(mark.points)):
            kind: Course = "water" if mark.kind == EditKind.RIVER else "wall"
            walls.append(wall)
            lines.append(identity.Line(kind, _to_metres_from(sign_point, np.array(mark.points)), mark.name))

    gates = [shapely.Point(mark.points[0]) for mark in marks if mark.kind == EditKind.GATE]
    paths = [_build_path_through(gate, walls) for gate in gates if walls and shown_area.contains(gate)]
    return lines + [identity.Line("path", _to_metres_from(sign_point, path)) for path in paths]


def _list_goals(
    walking_map: WalkingMap, sign_point: NDArray[np.float64], arrows: Sequence[Arrow]
) -> list[identity.Goal]:
    """Return the destination of each arrow whose facility is on the map."""
    places = walking_map.places
    facility_indexes = {str(facility.uuid): index for index, facility in enumerate(walking_map.facilities)}
    goals = []
    for arrow in arrows:
        index = facility_indexes.get(arrow.facility)
        if index is None:
            continue

        facility_points = walking_map.net.project(places.lon7[[index]], places.lat7[[index]])  # an array of one
        [position] = _to_metres_from(sign_point, facility_points)
        goals.append(
            identity.Goal(
                at=position,
                symbol=arrow.need,
                name=arrow.name,
                minutes=arrow.minutes,
                name_en=arrow.name_en,
                step_free=STEP_FREE_VALUES[arrow.step_free],
                most_minutes=arrow.most_minutes,
            )
        )
    return goals


def _to_metres_from(origin: NDArray[np.float64], points: NDArray[np.float64]) -> list[Metres]:
    return [(float(x), float(y)) for x, y in (points - origin).tolist()]


def build_sign_surroundings(
    walking_map: WalkingMap, spot: SignPosition, arrows: Sequence[Arrow]
) -> identity.Surroundings:
    """Build a map board's paths, houses, destinations and five-minute walking area for older people.

    A drawing has walls in place of paths, and no area: its lattice is no picture of the ground.
    """
    net = walking_map.net
    sign_point: NDArray[np.float64] = net.project(np.array([spot.lon_e7]), np.array([spot.lat_e7]))[0]
    houses = _to_metres_from(sign_point, net.project(walking_map.doors.lon7, walking_map.doors.lat7))
    return identity.Surroundings(
        lines=_list_drawn_lines(walking_map, sign_point)
        if walking_map.is_drawn
        else _list_nearby_lines(net, sign_point),
        houses=[(x, y) for x, y in houses if abs(x) <= FAR_M and abs(y) <= FAR_M],
        goals=_list_goals(walking_map, sign_point, arrows),
        reached=[] if walking_map.is_drawn else _compute_walking_area(walking_map, spot, sign_point),
        reached_minutes=MINUTES,
        is_north_known=not has_invented_position(spot.lon_e7, spot.lat_e7),
    )


def _compute_walking_area(
    walking_map: WalkingMap, spot: SignPosition, sign_point: NDArray[np.float64]
) -> list[list[Metres]]:
    """Return the outlines of the area that an older person reaches from the sign in `MINUTES`."""
    door = reach.snap(walking_map.net, [spot.lon_e7], [spot.lat_e7])
    if door.edge[0] < 0:  # the sign is too far from any way
        return []

    cost = reach.costs(walking_map.net, reach.walkers()[OLD])
    [walking_area] = reach.isochrone(cost, door, [MINUTES * 60])
    shape = walking_area.shape
    polygons = [shape] if shape.geom_type == "Polygon" else list(getattr(shape, "geoms", []))
    rings = []
    for polygon in polygons:
        degrees = np.array(polygon.exterior.coords)[:, :2]  # longitude and latitude of each corner
        corners_e7: NDArray[np.int64] = np.rint(degrees * 1e7).astype(np.int64)
        corners = walking_map.net.project(corners_e7[:, 0], corners_e7[:, 1])
        rings.append(_to_metres_from(sign_point, corners))

    return rings
