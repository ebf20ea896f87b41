"""Derivation of door names, which always begin with the name of the door's building."""

from __future__ import annotations

import re

from mulin.core.places import address
from mulin.core.places.normalization import build_name_key

LONGEST = 80
_NUMBERS_MEET = re.compile(r"[0-9A-Za-z]{2}")


def _strip_building_name(name: str, building: str) -> str | None:
    """Return a door's name after its building's name, or None if it does not begin so (101 is not 1 + 01)."""
    rest = name.removeprefix(building)
    return None if rest == name or _NUMBERS_MEET.fullmatch(building[-1:] + rest[:1]) else rest.lstrip("-")


def derive_door_name(name: str, code: str, building: str, building_code: str, *, former: str = "") -> str:
    """Return a door's name with its building's name in front; `former` is the building's previous name.

    >>> derive_door_name("201室", "201", "7幢", "7"), derive_door_name("7幢201", "201", "7幢", "7")
    ('7幢201室', '7幢201')
    >>> derive_door_name("7栋2单元201", "2-201", "桂花楼", "7"), derive_door_name("101", "101", "1", "1")
    ('桂花楼2单元201', '1-101')
    >>> derive_door_name("敬老楼门卫室", "M", "颐养楼", "J", former="敬老楼")
    '颐养楼门卫室'
    """
    rest = _strip_building_name(name, former) if former else None
    if rest is not None and former != building and not (former in building and name.startswith(building)):
        own = rest
    elif _strip_building_name(name, building) is not None or (not building.isascii() and building in name):
        return name
    elif (read := address.parse_address(name)) and (read.building, read.code) == (building_code, code):
        if name.isascii():  # 7-201 names the building by its number, which never changes
            return name
        own = re.sub(r"^.*?(?:号楼|[幢栋棟座组队#])-?", "", name)
    else:
        own = name

    if not build_name_key(own):
        own = code

    joint = "-" if _NUMBERS_MEET.fullmatch(building[-1:] + own[:1]) else ""
    return f"{building[: max(LONGEST - len(joint + own), 0)]}{joint}{own}"[:LONGEST]
