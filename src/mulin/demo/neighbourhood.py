"""Creating the demo's `Place` rows from the town layout: sub-district, communities, compounds, buildings, doors.

The rows are inserted in bulk, because they are not part of the register (see `core.places.actions`).
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from dataclasses import dataclass, field

from mulin.core.places.actions import format_door_name
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.demo.layout import (
    PARTS_EN,
    Building,
    CommunityLayout,
    CompoundLayout,
    Ring,
    Spot,
    Town,
    compute_centre,
    compute_latitude_e7,
    compute_longitude_e7,
)

STREET_CODE = "BG"
STREET_NAME = "百果街道"
STREET_NAME_EN = "Baiguo Sub-district"
DUTY_PHONE = "000-0000-0001"  # no telephone network has such a number


@dataclass
class DemoPlaces:
    """The demo's `Place` rows, keyed by the codes that the stories use."""

    town: Town
    street: Place
    communities: dict[str, Place]
    buildings: dict[tuple[str, int], Place]
    doors: dict[tuple[str, str], Place] = field(default_factory=dict)

    def get_place(self, community: str, door: str) -> Place:
        """Return the place of a door such as `3-201`, or the community itself if no door is given."""
        return self.doors[(community, door)] if door else self.communities[community]


def format_geojson_polygon(ring: Ring) -> str:
    """Format an outline as a GeoJSON polygon with coordinates exact to seven decimals."""

    def e7_to_degrees(value: int) -> float:
        return float(f"{value // 10**7}.{value % 10**7:07d}")

    points = [
        [e7_to_degrees(compute_longitude_e7(spot)), e7_to_degrees(compute_latitude_e7(spot))]
        for spot in (*ring, ring[0])
    ]
    return json.dumps({"type": "Polygon", "coordinates": [points]}, separators=(",", ":"))


def _build_place(
    parent: Place | None, kind: Kind, code: str, name: str, at: Spot | None, *, name_en: str = "", shape: str = ""
) -> Place:
    parent_path = parent.path if parent else ""
    return Place(
        parent=parent,
        kind=kind,
        code=code,
        path=f"{parent_path}{code}/",
        name=name,
        name_key=build_name_key(name, 80),
        name_en=name_en,
        lat_e7=compute_latitude_e7(at) if at else None,
        lon_e7=compute_longitude_e7(at) if at else None,
        shape=shape,
    )


def create_demo_places(town: Town) -> DemoPlaces:
    """Create the demo's places from the sub-district down to the buildings."""
    width, height = town.size
    street = _build_place(
        parent=None,
        kind=Kind.STREET,
        code=STREET_CODE,
        name=STREET_NAME,
        at=(width // 2, height // 2),
        name_en=STREET_NAME_EN,
        shape=format_geojson_polygon(town.outline),
    )
    street.phone = DUTY_PHONE
    street.save()

    communities = {area.plan.code: _build_community_place(street, area, index) for index, area in enumerate(town.areas)}
    Place.objects.bulk_create(communities.values())

    compounds = []
    for area in town.areas:
        for index, compound_layout in enumerate(area.parts):
            compound = _build_compound_place(communities[area.plan.code], area, index)
            compounds.append((area, compound_layout, compound))
    Place.objects.bulk_create(compound for _area, _layout, compound in compounds)

    buildings = {}
    for area, compound_layout, compound in compounds:
        for building in compound_layout.buildings:
            buildings[(area.plan.code, building.number)] = _build_building_place(compound, area, building)
    Place.objects.bulk_create(buildings.values())
    return DemoPlaces(town, street, communities, buildings)


def _build_community_place(street: Place, area: CommunityLayout, index: int) -> Place:
    plan = area.plan
    kind = Kind.VILLAGE if plan.village else Kind.COMMUNITY
    community = _build_place(
        street,
        kind,
        plan.code,
        plan.name,
        area.middle,
        name_en=plan.name_en,
        shape=format_geojson_polygon(area.outline),
    )
    community.phone = f"000-0000-{index + 101:04d}"
    return community


def _build_compound_place(community: Place, area: CommunityLayout, index: int) -> Place:
    part: CompoundLayout = area.parts[index]
    kind = Kind.HAMLET if area.plan.village else Kind.COMPOUND
    outline = part.outline
    return _build_place(
        community,
        kind,
        "ABC"[index],
        part.name,
        compute_centre(outline),
        name_en=PARTS_EN[part.name],
        shape=format_geojson_polygon(outline),
    )


def _build_building_place(compound: Place, area: CommunityLayout, building: Building) -> Place:
    unit = "组" if area.plan.village else "幢"
    name = f"{building.number}{unit}"
    return _build_place(compound, Kind.BUILDING, str(building.number), name, building.at)


def create_door_places(ground: DemoPlaces, doors: Iterable[tuple[str, str]]) -> None:
    """Bulk-create doors from (community code, `building-door`) pairs."""
    new_doors = {}
    for community, address in dict.fromkeys(doors):
        building_number, _, door_code = address.partition("-")
        building = ground.buildings[(community, int(building_number))]
        name = format_door_name(building.name, unit="", number=door_code)
        new_doors[(community, address)] = _build_place(building, Kind.DOOR, door_code, name, at=None)

    Place.objects.bulk_create(new_doors.values(), batch_size=2000)
    ground.doors |= new_doors
