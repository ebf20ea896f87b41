"""Parsing of an address, whose places may not exist yet, into estate, building, entrance and door."""

from __future__ import annotations

import re
from collections.abc import Sequence
from difflib import SequenceMatcher
from typing import NamedTuple

from mulin.core.parsing import normalize_input
from mulin.core.places import address
from mulin.core.places.normalization import build_name_key

GROUP = "组"
_NUMERAL = "[零〇一二三四五六七八九十]"
_WORD = re.compile(rf"(?:[\da-z]|{_NUMERAL})(号楼|#楼?|幢|栋|棟|座|排|(?:村民)?小?组|队|社(?!区)|号(?!院))")
_SPELLED = {"#": "号楼", "#楼": "号楼", "棟": "栋", "队": "队"}
_NAMED = re.compile(r"(\D+?(?:\d+弄)?)(\d{1,5}(?:-\d{1,3})?)([号室]?)")
_DISTRICT = r"\D{1,2}[^\W小社园苑东南西北中a-zA-Z一二三四五][区县]"  # 西湖区, but not 桂花小区 or 桂花东区
_ABOVE = re.compile(rf"^(?:\D{{2,3}}省)?(?:\D{{1,2}}[^城都]市)?(?:{_DISTRICT})?(?=\D{{2}})")
_ROAD = re.compile(r"^.+[路街道巷]\d+号(?=\D{2})")
_ENDING = re.compile(r"(?<=..)(?:小区|花园|新村|[园苑院村庄])$")
_DISTINGUISHING_CHARACTER = re.compile(r"[\da-z东南西北中前后上下新老大小]")  # 东区 and 西区 are two estates


class ParsedHome(NamedTuple):
    """The parts of an address; `word` is 幢, 组 or similar, and a road or named house has `house`, not `number`."""

    estate: str
    number: str
    word: str = ""
    house: str = ""
    unit: str = ""
    door: str = ""

    @property
    def is_group(self) -> bool:
        """Return whether the address names a village group rather than a building."""
        return self.word in {GROUP, "队"}


def parse_home_address(text: str, above: Sequence[str]) -> ParsedHome | None:
    """Parse an address into its parts, stripping the sub-district and community names given in `above`.

    >>> parse_home_address("桂花社区桂花园3幢2单元201室", ["百果街道", "桂花社区"])
    ParsedHome(estate='桂花园', number='3', word='幢', house='', unit='2', door='201')
    >>> parse_home_address("人民路12号", ["百果街道", "桂花社区"])
    ParsedHome(estate='', number='', word='', house='人民路', unit='', door='12')
    """
    local_text = _ABOVE.sub("", normalize_input(text))
    for name in above:
        local_text = local_text.partition(name)[2].lstrip(" ,-") or local_text

    local_text = _ROAD.sub("", local_text)
    name_key = build_name_key(local_text)
    house_match = _NAMED.fullmatch(name_key)
    if house_match:
        house, door, ending = house_match.groups()
        is_named_house = (
            house.endswith(("楼", "公寓", "大厦")) or ending == "号" or not address.has_numbered_entrances(house)
        )
        if is_named_house and not _WORD.search(house) and not house.isascii() and house != "第":
            door_numbers = map(address.normalize_address_number, door.split("-"))
            return ParsedHome("", "", house=house, door="-".join(door_numbers))

    parsed_address = address.parse_address(local_text)
    if parsed_address is None:
        return None

    word_match = _WORD.search(name_key, len(parsed_address.compound))
    word = word_match[1] if word_match else ""
    if word == "号" and not parsed_address.door:  # a house number in a village without groups
        return None if parsed_address.compound else ParsedHome("", "", house=above[-1], door=parsed_address.building)
    if not (word or parsed_address.door):
        return None

    word = GROUP if word.endswith((GROUP, "社")) else _SPELLED.get(word, word)
    return ParsedHome(
        parsed_address.compound.upper(),
        parsed_address.building,
        word,
        unit=parsed_address.unit,
        door=parsed_address.door,
    )


def build_estate_key(name: str) -> str:
    """Return a key that is equal for spellings that certainly mean the same estate.

    >>> build_estate_key("桂花园小区二期") == build_estate_key("桂花园2期")
    True
    """
    key = re.sub(
        rf"{_NUMERAL}+(?=[期区])", lambda numeral: address.normalize_address_number(numeral[0]), build_name_key(name)
    )
    return re.sub("(?<=..)小区", "", key)


def is_similar_estate_name(first: str, second: str) -> bool:
    """Return whether two estate keys differ only in their ending or in one insignificant character.

    >>> is_similar_estate_name("桂花园", "桂花苑")
    True
    >>> is_similar_estate_name("桂花园", "贵花园")
    True
    >>> is_similar_estate_name("桂花园1期", "桂花园2期")
    False
    """
    if _ENDING.sub("", first) == _ENDING.sub("", second):
        return True

    edits = [opcode for opcode in SequenceMatcher(None, first, second).get_opcodes() if opcode[0] != "equal"]
    if len(edits) != 1 or min(len(first), len(second)) < 3:
        return False

    _kind, start, end, second_start, second_end = edits[0]
    first_part = first[start:end]
    second_part = second[second_start:second_end]
    return max(len(first_part), len(second_part)) == 1 and not _DISTINGUISHING_CHARACTER.search(
        first_part + second_part
    )
