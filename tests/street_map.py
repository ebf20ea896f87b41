"""Ways and facilities for the small street of `tests.world`: a lane past building 3, stairs, a shop on either side."""

from __future__ import annotations

from datetime import date
from typing import Any

from mulin.core.gate import SYSTEM
from mulin.core.places import walking_network
from mulin.core.places.models import Facility, Kind, Place, Survey
from mulin.core.places.normalization import build_name_key
from mulin.engines import reach
from tests.world import NOON

# The town's corner, in degrees times 10^7.
LON = 1_200_000_000
LAT = 300_000_000
# About one metre in the same unit: to the east, and to the north.
METRE = 104
_METRE_NORTH = 90


def build_point(east: int, north: int = 0) -> dict[str, int]:
    """Return the coordinates of a point some metres east and north of the town's corner."""
    return {"lon_e7": LON + east * METRE, "lat_e7": LAT + north * _METRE_NORTH}


def add_building(community: Place, number: str, east: int, north: int = 10) -> Place:
    """Add a building to the map."""
    path = f"{community.path}{number}/"
    name = f"{number}幢"
    building, _new = Place.objects.update_or_create(
        path=path,
        defaults={
            "kind": Kind.BUILDING, "code": number, "parent": community, "name": name, "name_key": build_name_key(name),
            **build_point(east, north),
        },
    )  # fmt: skip
    return building


def add_map_facility(need: str, name: str, east: int, north: int = -10, **more: Any) -> Facility:
    """Add a facility that meets a need."""
    fields = {"place_path": "BG/GH/", "source": "看过", "starts_on": date(2020, 1, 1), **more}
    return Facility.objects.create(need=need, name=name, **build_point(east, north), **fields)


def add_walking_network() -> None:
    """桂花路 from west to east for 3 km, and 40 m of stairs up to a terrace at 600 m."""
    corners = {1: (0, 0), 2: (600, 0), 3: (3000, 0), 4: (600, 40), 5: (900, 40)}
    points = []
    for number, (east, north) in corners.items():
        point = build_point(east, north)
        points.append({"id": number, "lon7": point["lon_e7"], "lat7": point["lat_e7"]})

    ways = [
        {"points": [1, 2, 3], "name": "桂花路"},
        {"points": [2, 4], "flags": int(reach.Way.STEPS | reach.Way.FOOTPATH)},
        {"points": [4, 5], "name": "台上弄", "flags": int(reach.Way.FOOTPATH)},
    ]
    network = reach.from_tables(points, ways)

    Survey.objects.create(
        source="走过一遍",
        ways=3,
        data=walking_network.serialize_walking_network(network),
        added_by=SYSTEM.ref,
        added_at=NOON,
        credit="© 试一试",
    )


def build_street_map(community: Place) -> Place:
    """Add the ways, buildings and facilities, and return building 3."""
    add_walking_network()
    home = add_building(community, "3", east=500)
    add_building(community, "88", east=500, north=3000)  # nobody has mapped a way to it
    add_map_facility("market", "桂花菜场", east=400, hours="Mo-Su 06:00-18:00")
    add_map_facility("pharmacy", "桂花药店", east=620, north=45, hours="Mo-Fr 08:00-20:00", step_free="yes")
    add_map_facility("clinic", "卫生服务站", east=1500)
    add_map_facility("canteen", "老年食堂", east=450, step_free="no")
    walking_network.invalidate_walking_map()
    return home
