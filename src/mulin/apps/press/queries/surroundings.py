"""The surroundings drawn on a map board, in metres east and north of the sign."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import numpy as np
from numpy.typing import NDArray

from mulin.apps.press.queries.street_signs import OLD, SignPosition
from mulin.apps.press.rules.street_signs import Arrow
from mulin.core.places.walking_network import WalkingMap
from mulin.engines import identity, reach
from mulin.engines.identity.maps import Course, Metres

FAR_M = 700  # farther than any panel shows
MINUTES = 5
STEP_FREE_VALUES = {"yes": True, "no": False, "": None}


def _classify_map_line(flags: int) -> Course:
    if flags & reach.Way.WATER:
        return "water"
    if flags & reach.Way.WALL:
        return "wall"
    if flags & reach.Way.STEPS:
        return "steps"
    return "path" if flags & reach.Way.FOOTPATH else "way"


def build_sign_surroundings(
    walking_map: WalkingMap, spot: SignPosition, arrows: Sequence[Arrow]
) -> identity.Surroundings:
    """Build a map board's paths, houses, destinations and five-minute walking area for older people."""
    net = walking_map.net
    raw = walking_map.net.raw
    sign_point: NDArray[np.float64] = net.project(np.array([spot.lon_e7]), np.array([spot.lat_e7]))[0]

    def to_metres_from_sign(points: NDArray[np.float64]) -> list[Metres]:
        return [(float(x), float(y)) for x, y in (points - sign_point).tolist()]

    is_node_near: NDArray[np.bool_] = np.all(np.abs(net.xy - sign_point) <= FAR_M, axis=1)
    near_refs = np.flatnonzero(is_node_near[raw.refs])
    # A way's points are the `refs` from its `start` on, so a ref belongs to the last way that starts at or before it.
    near_ways = np.unique(np.searchsorted(raw.start, near_refs, side="right") - 1)

    lines = []
    for way in near_ways.tolist():
        points = net.xy[raw.refs[raw.start[way] : raw.start[way + 1]]]
        kind = _classify_map_line(int(raw.flags[way]))
        lines.append(identity.Line(kind, to_metres_from_sign(points), raw.names[int(raw.name[way])]))

    houses = to_metres_from_sign(net.project(walking_map.doors.lon7, walking_map.doors.lat7))
    facility_numbers = {str(facility.uuid): number for number, facility in enumerate(walking_map.facilities)}
    goals = []
    for arrow in arrows:
        if (number := facility_numbers.get(arrow.facility)) is not None:
            facility_point = net.project(walking_map.places.lon7[[number]], walking_map.places.lat7[[number]])
            [position] = to_metres_from_sign(facility_point)
            goals.append(
                identity.Goal(
                    at=position,
                    symbol=arrow.need,
                    name=arrow.name,
                    minutes=arrow.minutes,
                    name_en=arrow.name_en,
                    step_free=STEP_FREE_VALUES[arrow.step_free],
                )
            )

    return identity.Surroundings(
        lines=lines,
        houses=[(x, y) for x, y in houses if abs(x) <= FAR_M and abs(y) <= FAR_M],
        goals=goals,
        reached=_compute_walking_area(walking_map, spot, to_metres_from_sign),
        reached_minutes=MINUTES,
    )


def _compute_walking_area(
    walking_map: WalkingMap, spot: SignPosition, to_metres: Callable[[NDArray[np.float64]], list[Metres]]
) -> list[list[Metres]]:
    door = reach.snap(walking_map.net, [spot.lon_e7], [spot.lat_e7])
    if door.edge[0] < 0:  # the sign is too far from any way
        return []

    cost = reach.costs(walking_map.net, reach.walkers()[OLD])
    [walking_area] = reach.isochrone(cost, door, [MINUTES * 60])
    shape = walking_area.shape
    polygons = [shape] if shape.geom_type == "Polygon" else list(getattr(shape, "geoms", []))
    rings = []
    for polygon in polygons:
        degrees: NDArray[np.int64] = np.rint(np.array(polygon.exterior.coords)[:, :2] * 1e7).astype(np.int64)
        rings.append(to_metres(walking_map.net.project(degrees[:, 0], degrees[:, 1])))

    return rings
