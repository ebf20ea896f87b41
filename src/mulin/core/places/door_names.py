"""Derivation of door names, which always begin with the name of the door's building."""

from __future__ import annotations

import re

from mulin.core.places import address
from mulin.core.places.normalization import build_name_key

LONGEST = 80
_TWO_LETTERS_OR_DIGITS = re.compile(r"[0-9A-Za-z]{2}")
_UP_TO_BUILDING_WORD = re.compile(r"^.*?(?:号楼|[幢栋棟座组队#])-?")  # the 7栋 of 7栋2单元201


def _would_run_together(building: str, door_part: str) -> bool:
    """Return whether the two would read as one number if joined, as 1 and 01 would."""
    return bool(_TWO_LETTERS_OR_DIGITS.fullmatch(building[-1:] + door_part[:1]))


def _strip_building_name(name: str, building: str) -> str | None:
    """Return a door's name after its building's name, or None if it does not begin so (101 is not 1 + 01)."""
    remainder = name.removeprefix(building)
    if remainder == name or _would_run_together(building, remainder):
        return None
    return remainder.lstrip("-")


def _names_building(name: str, building: str) -> bool:
    """Return whether a door's name begins with its building's name, or contains a building's Chinese name."""
    if _strip_building_name(name, building) is not None:
        return True
    return not building.isascii() and building in name


def _is_address_of_door(name: str, code: str, building_code: str) -> bool:
    parsed_address = address.parse_address(name)
    return parsed_address is not None and (parsed_address.building, parsed_address.code) == (building_code, code)


def _strip_former_building_name(name: str, former: str, building: str) -> str | None:
    """Return a door's name after its building's former name; None if it lacks that or has the new name already."""
    if not former or former == building:
        return None

    # Where the new name contains the former one, a door that has the new name may seem to begin with the former too.
    if former in building and name.startswith(building):
        return None
    return _strip_building_name(name, former)


def _join_building_and_door(building: str, door_part: str) -> str:
    """Join the two parts of a door's name; where that is too long, the building's part is shortened first."""
    separator = "-" if _would_run_together(building, door_part) else ""
    room_for_building = max(LONGEST - len(separator + door_part), 0)
    return f"{building[:room_for_building]}{separator}{door_part}"[:LONGEST]


def parse_door_number(name: str, building: str) -> str:
    """Return the number, with its entrance, in the name of a building's door; "" if the name has none.

    >>> [parse_door_number(name, "敬老楼") for name in ("敬老楼2单元201室", "7-201", "敬老楼门卫室")]
    ['2-201', '201', '']
    """
    door_part = _strip_building_name(name, building)
    parsed_address = address.parse_door_in_building(door_part, building) if door_part else address.parse_address(name)
    return parsed_address.code if parsed_address and parsed_address.door else ""


def derive_door_name(name: str, code: str, building: str, building_code: str, *, former: str = "") -> str:
    """Return a door's name with its building's name in front; `former` is the building's previous name.

    >>> derive_door_name("201室", "201", "7幢", "7"), derive_door_name("7幢201", "201", "7幢", "7")
    ('7幢201室', '7幢201')
    >>> derive_door_name("7栋2单元201", "2-201", "桂花楼", "7"), derive_door_name("101", "101", "1", "1")
    ('桂花楼2单元201', '1-101')
    >>> derive_door_name("敬老楼门卫室", "M", "颐养楼", "J", former="敬老楼")
    '颐养楼门卫室'
    """
    after_former = _strip_former_building_name(name, former, building)
    if after_former is not None:
        door_part = after_former
    elif _names_building(name, building):
        return name
    elif _is_address_of_door(name, code, building_code):
        keeps_number = address.parse_building_number(building) in {"", building_code}
        if name.isascii() and keeps_number:  # 7-201 names the building by its number alone
            return name
        door_part = code if name.isascii() else _UP_TO_BUILDING_WORD.sub("", name)
    else:
        door_part = name

    if not build_name_key(door_part):  # nothing is left that tells the door from others
        door_part = code
    return _join_building_and_door(building, door_part)
