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

# e7; east of the corner, about one metre
LON = 1_200_000_000
LAT = 300_000_000
METRE = 104


def at(east: int, north: int = 0) -> dict[str, int]:
    """Return the coordinates of a point some metres east and north of the town's corner."""
    return {"lon_e7": LON + east * METRE, "lat_e7": LAT + north * 90}


def house(community: Place, number: str, east: int, north: int = 10) -> Place:
    """Add a building to the map."""
    path = f"{community.path}{number}/"
    name = f"{number}幢"
    building, _new = Place.objects.update_or_create(
        path=path,
        defaults={
            "kind": Kind.BUILDING, "code": number, "parent": community, "name": name, "name_key": build_name_key(name),
            **at(east, north),
        },
    )  # fmt: skip
    return building


def facility(need: str, name: str, east: int, north: int = -10, **more: Any) -> Facility:
    """Add a facility that meets a need."""
    fields = {"place_path": "BG/GH/", "source": "看过", "starts_on": date(2020, 1, 1), **more}
    return Facility.objects.create(need=need, name=name, **at(east, north), **fields)


def survey() -> None:
    """桂花路 from west to east for 3 km, and 40 m of stairs up to a terrace at 600 m."""
    corners = {1: (0, 0), 2: (600, 0), 3: (3000, 0), 4: (600, 40), 5: (900, 40)}
    network = reach.from_tables(
        [
            {"id": number, "lon7": spot["lon_e7"], "lat7": spot["lat_e7"]}
            for number, corner in corners.items()
            for spot in [at(*corner)]
        ],
        [
            {"points": [1, 2, 3], "name": "桂花路"},
            {"points": [2, 4], "flags": int(reach.Way.STEPS | reach.Way.FOOTPATH)},
            {"points": [4, 5], "name": "台上弄", "flags": int(reach.Way.FOOTPATH)},
        ],
    )
    Survey.objects.create(
        source="走过一遍",
        ways=3,
        data=walking_network.serialize_walking_network(network),
        added_by=SYSTEM.ref,
        added_at=NOON,
        credit="© 试一试",
    )


def build(community: Place) -> Place:
    """Add the ways, buildings and facilities, and return building 3."""
    survey()
    home = house(community, "3", 500)
    house(community, "88", 500, 3000)  # nobody has mapped a way to it
    facility("market", "桂花菜场", 400, hours="Mo-Su 06:00-18:00")
    facility("pharmacy", "桂花药店", 620, 45, hours="Mo-Fr 08:00-20:00", step_free="yes")
    facility("clinic", "卫生服务站", 1500)
    facility("canteen", "老年食堂", 450, step_free="no")
    walking_network.invalidate_walking_map()
    return home
