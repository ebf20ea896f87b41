"""Parsing of an address, whose places may not exist yet, into estate, building, entrance and door.

An estate (小区) is what `core.places.address` calls a compound.
"""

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
# The word after a building's or village group's number: the 幢 of 3幢, the 组 of 五组.
_BUILDING_WORD = re.compile(rf"(?:[\da-z]|{_NUMERAL})(号楼|#楼?|幢|栋|棟|座|排|(?:村民)?小?组|队|社(?!区)|号(?!院))")
_STANDARD_SPELLINGS = {"#": "号楼", "#楼": "号楼", "棟": "栋"}
_NAME_THEN_DOOR = re.compile(r"(\D+?(?:\d+弄)?)(\d{1,5}(?:-\d{1,3})?)([号室]?)")  # 人民路12号, 敬老楼201室
_DISTRICT = r"\D{1,2}[^\W小社园苑东南西北中a-zA-Z一二三四五][区县]"  # 西湖区, but not 桂花小区 or 桂花东区
# The 浙江省杭州市西湖区 at the start of an address, or any part of it.
_PROVINCE_CITY_DISTRICT = re.compile(rf"^(?:\D{{2,3}}省)?(?:\D{{1,2}}[^城都]市)?(?:{_DISTRICT})?(?=\D{{2}})")
_ROAD_BEFORE_ESTATE = re.compile(r"^.+[路街道巷]\d+号(?=\D{2})")  # the 人民路8号 of 人民路8号桂花园3幢
_ESTATE_ENDING = re.compile(r"(?<=..)(?:小区|花园|新村|[园苑院村庄])$")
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


def _strip_enclosing_places(text: str, above: Sequence[str]) -> str:
    """Return an address without its province, city, district, the places in `above` and a road before an estate."""
    local_text = _PROVINCE_CITY_DISTRICT.sub("", normalize_input(text))
    for name in above:
        _before, _name, rest = local_text.partition(name)
        local_text = rest.lstrip(" ,-") or local_text  # unchanged if the name is absent, or nothing follows it
    return _ROAD_BEFORE_ESTATE.sub("", local_text)


def parse_home_address(text: str, above: Sequence[str]) -> ParsedHome | None:
    """Parse an address into its parts, stripping the sub-district and community names given in `above`.

    >>> parse_home_address("桂花社区桂花园3幢2单元201室", ["百果街道", "桂花社区"])
    ParsedHome(estate='桂花园', number='3', word='幢', house='', unit='2', door='201')
    >>> parse_home_address("人民路12号", ["百果街道", "桂花社区"])
    ParsedHome(estate='', number='', word='', house='人民路', unit='', door='12')
    """
    local_text = _strip_enclosing_places(text, above)
    name_key = build_name_key(local_text)
    if named_house := _parse_named_house(name_key):
        return named_house

    parsed_address = address.parse_address(local_text)
    if parsed_address is None:
        return None

    word = _find_building_word(name_key, estate=parsed_address.compound)
    is_lone_house_number = word == "号" and not parsed_address.door
    if is_lone_house_number:
        return _parse_village_house(parsed_address, above)
    if not (word or parsed_address.door):
        return None

    standard_word = GROUP if word.endswith((GROUP, "社")) else _STANDARD_SPELLINGS.get(word, word)
    return ParsedHome(
        estate=parsed_address.compound.upper(),
        number=parsed_address.building,
        word=standard_word,
        unit=parsed_address.unit,
        door=parsed_address.door,
    )


def _find_building_word(name_key: str, *, estate: str) -> str:
    """Return the word after the building's number, such as the 幢 of 桂花园3幢201, or "" if there is none."""
    # The address begins with the estate's name, which may itself contain such a word. So its length is skipped.
    word_match = _BUILDING_WORD.search(name_key, pos=len(estate))
    return word_match[1] if word_match else ""


def _parse_village_house(parsed_address: address.Address, above: Sequence[str]) -> ParsedHome | None:
    """Read an address that is only a number, such as 12号, as that door of the village itself."""
    if parsed_address.compound:  # it has a name before the number, which `_parse_named_house` did not accept
        return None

    village_name = above[-1]
    house_number = parsed_address.building  # `parse_address` takes a lone number for a building's
    return ParsedHome(estate="", number="", house=village_name, door=house_number)


def _parse_named_house(name_key: str) -> ParsedHome | None:
    """Parse a door on a road or in a house that has a name and no number; None for any other address.

    For example, 人民路12号 is door 12 of 人民路, and 敬老楼201室 is door 201 of 敬老楼. In contrast, 桂花园3-201 is
    door 201 of building 3 in the estate 桂花园, and gives None.
    """
    match = _NAME_THEN_DOOR.fullmatch(name_key)
    if not match:
        return None

    house, door, ending = match.groups()
    is_building_name = house.endswith(("楼", "公寓", "大厦"))  # 敬老楼201
    has_house_number = ending == "号"  # 桂花园12号
    # `has_numbered_entrances` looks only at how a name ends, and is false for a road, lane, village or village group.
    is_road_or_village = not address.has_numbered_entrances(house)  # 人民路12
    if not (is_building_name or has_house_number or is_road_or_village):
        return None

    # What stands before the digits may be part of a number instead of a name.
    if _BUILDING_WORD.search(house):  # the 五组 of 五组12号, or the 三号楼 of 三号楼201
        return None
    if house.isascii() or house == "第":  # the letter of A201号, or the ordinal prefix of 第3号
        return None

    door_numbers = map(address.normalize_address_number, door.split("-"))
    return ParsedHome(estate="", number="", house=house, door="-".join(door_numbers))


def build_estate_key(name: str) -> str:
    """Return a key that is equal for spellings that certainly mean the same estate.

    >>> build_estate_key("桂花园小区二期") == build_estate_key("桂花园2期")
    True
    """
    key = build_name_key(name)
    key = re.sub(rf"{_NUMERAL}+(?=[期区])", lambda match: address.normalize_address_number(match.group()), key)  # 二期
    return re.sub("(?<=..)小区", "", key)  # only after a name of at least two characters


def is_similar_estate_name(first: str, second: str) -> bool:
    """Return whether two estate keys differ only in their ending or in one insignificant character.

    >>> is_similar_estate_name("桂花园", "桂花苑")
    True
    >>> is_similar_estate_name("桂花园", "贵花园")
    True
    >>> is_similar_estate_name("桂花园1期", "桂花园2期")
    False
    """
    if _ESTATE_ENDING.sub("", first) == _ESTATE_ENDING.sub("", second):
        return True

    opcodes = SequenceMatcher(None, first, second).get_opcodes()
    edits = [spans for kind, *spans in opcodes if kind != "equal"]
    if len(edits) != 1 or min(len(first), len(second)) < 3:
        return False

    first_start, first_end, second_start, second_end = edits[0]
    first_part = first[first_start:first_end]
    second_part = second[second_start:second_end]
    differs_by_one_character = max(len(first_part), len(second_part)) == 1
    return differs_by_one_character and not _DISTINGUISHING_CHARACTER.search(first_part + second_part)
