"""Two estates for the test street's first community, each with a 3幢."""

from __future__ import annotations

from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from tests.world import World

NORTH = "BG/GH/N/"
SOUTH = "BG/GH/S/"


def create_place(parent: Place, kind: str, code: str, name: str) -> Place:
    path = f"{parent.path}{code}/"
    return Place.objects.create(
        kind=kind, code=code, name=name, name_key=build_name_key(name), parent=parent, path=path
    )


def create_estates(world: World) -> None:
    """Create 桂花北院 with 3幢, 5幢 and 10幢 and the door 5幢2单元302, and 桂花南院 with 3幢."""
    north = create_place(world.gh, Kind.COMPOUND, "N", "桂花北院")
    create_place(north, Kind.BUILDING, "10", "10幢")
    create_place(north, Kind.BUILDING, "3", "3幢")
    create_place(create_place(north, Kind.BUILDING, "5", "5幢"), Kind.DOOR, "2-302", "5幢2单元302")
    create_place(create_place(world.gh, Kind.COMPOUND, "S", "桂花南院"), Kind.BUILDING, "3", "3幢")
