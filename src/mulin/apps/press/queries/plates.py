"""Data for the number plates of a community's buildings and staircase floors."""

from __future__ import annotations

import re

from mulin.core.places import address
from mulin.core.places.models import Kind, Place
from mulin.engines import identity

NUMBERED = re.compile(r"(\d{1,4}[A-Za-z]?) ?(\D{1,3})")  # a building's number and its kind: 12A 幢, 3号楼
DOOR = re.compile(r"(?:.*-)?(\d{1,2})\d\d")  # 201 and 2-1203: the storey is what precedes the last two digits


def list_building_plates(place: Place) -> list[identity.House]:
    """Return a number plate for each of a community's buildings whose name is a number."""
    buildings = Place.objects.standing().filter(kind=Kind.BUILDING, path__below=place.path).select_related("parent")
    sortable_plates = []
    for building in buildings.order_by("path"):
        match = NUMBERED.fullmatch(building.name)
        if not match or not building.parent:
            continue

        number, kind = match.groups()
        if building.parent == place:
            estate = ""
            estate_en = place.name_en
        else:
            estate = building.parent.name
            estate_en = building.parent.name_en

        plate = identity.House(number, kind, estate, estate_en, address.translate_address_name(f"{number}{kind}"))
        digits = re.sub(r"\D", "", number)
        sortable_plates.append((estate, int(digits), plate))

    return [plate for _estate, _number, plate in sorted(sortable_plates)]


def list_floor_plates(place: Place, phone: str) -> list[identity.Floor]:
    """Return a floor-number sign for each storey up to a community's highest; a village of houses has none."""
    codes = (
        Place.objects.standing()
        .filter(kind=Kind.DOOR, path__below=place.path)
        .order_by("code")
        .values_list("code", flat=True)
    )
    storeys = [int(match[1]) for match in map(DOOR.fullmatch, codes.distinct()) if match]
    highest = max(storeys, default=0)
    return [identity.Floor(number, phone=phone) for number in range(1, highest + 1)]
