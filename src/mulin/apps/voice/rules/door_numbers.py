"""Pure functions that detect a speaker's door number in a text, and leave it out of a location."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from mulin.core.parsing import convert_chinese_numerals, normalize_input
from mulin.core.parsing.personal_details import DetailKind, PersonalDetail, find_written_details

FLAT_DIGITS = 3  # at least: the floor, and two for the flat's number on it
# The texts of an entry that everybody can read.
PUBLIC_PAYLOAD_KEYS = (
    "title",
    "description",
    "where",
    "text",
    "what",
    "reason",
    "ground",
)
# What may stand between a building and its flat without changing the door: 的, a comma, a floor.
_FILLER_BEFORE_FLAT = re.compile(
    r"(?:(?<=[幢栋座元])|(?<=号楼))\s*[的,]?\s*(?:\d{1,2}[楼层]\s*[的,]?\s*)?(?=\d{3}|\d单元)"
)
# What follows the building's number in "3幢201" or "3号楼2单元201".
_FLAT_AFTER_WORD = (
    r"(?:号楼|幢|栋|座|组|队|楼|#)\s*-?\s*(?:(?P<unit>\d{1,2})\s*(?:单元|门|-)\s*)?(?P<door>\d{1,5})(?![\d-])"
)
# What follows it in "3-201" or "5-2-302". The flat needs three digits: two short numbers are mostly something else.
_FLAT_AFTER_DASH = r"-(?:(?P<entrance>\d{1,2})-)?(?P<number>\d{3,5})(?![\d-])"
_WRITTEN_DOOR = re.compile(rf"(?<![\d-])(?P<house>\d{{1,5}})\s*(?:{_FLAT_AFTER_WORD}|{_FLAT_AFTER_DASH})")


class DoorNumber(NamedTuple):
    """A door as written in a text: building or village group, entrance if given, and number."""

    house: str
    unit: str
    number: str

    def matches_path(self, path: str) -> bool:
        """Return whether this is the door at a place path, whose last parts are its building and its code.

        >>> DoorNumber("3", "", "201").matches_path("BG/GH/3/1-201/")
        True
        >>> DoorNumber("3", "2", "201").matches_path("BG/GH/3/1-201/")
        False
        """
        *_above, house, code = path.strip("/").split("/")
        unit, _dash, number = code.rpartition("-")
        return (self.house, self.number) == (house, number) and self.unit in {"", unit}


def find_door_numbers(text: str) -> Iterator[DoorNumber]:
    """Yield the door numbers that a text mentions.

    >>> list(find_door_numbers("3幢201的水管、5-2-302、2026-12-22 修好，两三天"))
    [DoorNumber(house='3', unit='', number='201'), DoorNumber(house='5', unit='2', number='302')]
    >>> [*find_door_numbers("三幢二〇一漏水")] == [*find_door_numbers("3幢201")]
    True
    """
    normalized = convert_chinese_numerals(normalize_input(text))
    for match in _WRITTEN_DOOR.finditer(_FILLER_BEFORE_FLAT.sub("", normalized)):
        # Each of the two spellings has its own groups, and only one of them has matched.
        unit = match["unit"] or match["entrance"] or ""
        yield DoorNumber(match["house"], unit, match["door"] or match["number"])


def list_written_doors(text: str) -> list[PersonalDetail]:
    """Return the doors in a text, also those without a building."""
    return [detail for detail in find_written_details(text) if detail.kind == DetailKind.DOOR]


def _list_numbers(text: str) -> list[str]:
    return re.findall(r"\d+", convert_chinese_numerals(normalize_input(text)))


def read_flat_numbers(address: str) -> set[str]:
    """Return what may be the flat's number in an address; a house in a village has a short one, which stands last.

    >>> read_flat_numbers("3幢2单元四〇二"), read_flat_numbers("3组5号"), read_flat_numbers("菜场东门")
    ({'402'}, {'5'}, set())
    """
    numbers = _list_numbers(address)
    return {number for number in numbers if len(number) >= FLAT_DIGITS} or set(numbers[-1:])


def _describe_floor(door: str, words_before: str) -> str:
    """Return what a door tells of building, entrance and floor that the words before it do not, in stored Chinese."""
    *house_numbers, flat = _list_numbers(door) or [""]
    if len(flat) < FLAT_DIGITS:
        return door

    before = convert_chinese_numerals(words_before).rstrip(" 的")
    labels = ("单元",) if before.endswith(("幢", "栋", "座", "号楼", "#")) else ("幢", "单元")
    house = "".join(number + label for number, label in zip(house_numbers, labels, strict=False))

    floor = flat[:-2]
    is_floor_named = before.endswith((f"{floor}楼", f"{floor}层"))
    return house if is_floor_named else f"{house}{floor}楼"


def replace_doors_by_floors(text: str, doors: Sequence[PersonalDetail]) -> str:
    """Return a location with floors in place of these doors of it; a door that tells no floor stays.

    >>> locations = ("5-2-302门口", "3幢2-1203", "三幢四楼402室门口")
    >>> [replace_doors_by_floors(text, list_written_doors(text)) for text in locations]
    ['5幢2单元3楼门口', '3幢2单元12楼', '三幢四楼门口']
    """
    for door in reversed(doors):
        words_before = text[: door.start]
        text = words_before + _describe_floor(door.text, words_before) + text[door.end :]
    return text


def collect_public_texts(payload: Mapping[str, Any]) -> dict[str, str]:
    """Return the texts of an entry's payload that everybody can read, by key."""
    return {key: payload[key] for key in PUBLIC_PAYLOAD_KEYS if isinstance(payload.get(key), str)}


def find_doors_in_payload(payload: Mapping[str, Any]) -> list[DoorNumber]:
    """Return the door numbers mentioned in the public texts of an entry's payload."""
    doors: list[DoorNumber] = []
    for text in collect_public_texts(payload).values():
        doors.extend(find_door_numbers(text))
    return doors


def find_mentioned_speaker_door(doors: Iterable[DoorNumber], paths: Iterable[str]) -> str:
    """Return the first of the speakers' door paths that one of these door numbers matches, or ""."""
    speaker_paths = list(paths)
    for door in doors:
        for path in speaker_paths:
            if door.matches_path(path):
                return path
    return ""
