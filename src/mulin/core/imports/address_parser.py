"""Parsing of an address, whose places may not exist yet, into estate, building, entrance and door."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import NamedTuple

from mulin.core.parsing import normalize_input
from mulin.core.places import address
from mulin.core.places.normalization import build_name_key

GROUP = "组"  # a numbered group of houses, which takes the place of a building in a village
_HOUSE_NUMBER_WORD = "号"  # "No.", written after the number

_PROVINCE = r"\D{2,3}省"  # 浙江省
_CITY = r"\D{1,2}[^城都]市(?!场|口|大街)"  # 杭州市, but not the market in 南门市场街
_DISTRICT = r"\D{1,2}[^\W小社园苑东南西北中a-zA-Z一二三四五][区县]"  # 西湖区, but not an estate such as 桂花小区
_LEADING_REGIONS = re.compile(rf"^(?:{_PROVINCE})?(?:{_CITY})?(?:{_DISTRICT})?(?=\D{{2}})")
_HOUSE_ON_ROAD = re.compile(r"(?:[路街道巷弄]|胡同)\d+[号之附]")
_ROAD_BEFORE_ESTATE = re.compile(r"^.+[路街道巷]\d+号(?=\D{2})")  # the 人民路8号 of 人民路8号桂花园3幢

_NAME_THEN_DOOR = re.compile(
    r"(?P<name>\D+?(?:\d+弄)?)"  # 人民路, perhaps with the number of a lane
    r"(?P<door>\d{1,5}[a-z]?(?:-\d{1,3})?)"  # 12 or 12-1
    r"(?P<door_word>[号室]?)"  # "No." or "room"
)
# A number's last character, and the word for a building or village group after it: 3幢, 五组.
_NUMBERED_BUILDING = re.compile(
    r"[\da-z零〇一二三四五六七八九十](?P<building_word>号楼|#楼?|幢|栋|棟|座|排|(?:村民)?小?组|队|社(?!区)|号(?!院))"
)
_STANDARD_SPELLINGS = {"#": "号楼", "#楼": "号楼", "棟": "栋"}


class ParsedHome(NamedTuple):
    """The parts of an address, each "" if absent. The comments follow 桂花园3幢2单元201."""

    estate: str = ""  # 桂花园
    building_number: str = ""  # 3
    building_word: str = ""  # 幢 (building); in a village, 组 (group)
    road_or_house: str = ""  # a name that stands in place of the three parts above, such as the 人民路 of 人民路12号
    unit: str = ""  # 2, the entrance
    door: str = ""  # 201

    @property
    def is_group(self) -> bool:
        """Return whether the address names a village group rather than a building."""
        return self.building_word in {GROUP, "队"}


def parse_home_address(text: str, enclosing_names: Sequence[str]) -> ParsedHome | None:
    """Parse an address into its parts, or return None if it is no address.

    `enclosing_names` are the names of the sub-district and then the community or village, which the text may repeat.

    >>> parse_home_address("桂花社区桂花园3幢2单元201室", ["百果街道", "桂花社区"])
    ParsedHome(estate='桂花园', building_number='3', building_word='幢', road_or_house='', unit='2', door='201')
    >>> parse_home_address("人民路12号", ["百果街道", "桂花社区"])
    ParsedHome(estate='', building_number='', building_word='', road_or_house='人民路', unit='', door='12')
    """
    if _HOUSE_ON_ROAD.search(text):
        text = address.normalize_house_number(text)

    local_text = _strip_enclosing_places(text, enclosing_names)
    return _parse_door_after_name(local_text) or _parse_numbered_address(local_text, enclosing_names)


def _strip_enclosing_places(text: str, enclosing_names: Sequence[str]) -> str:
    """Return an address without its province, city, district, the enclosing places and a road before an estate."""
    local_text = _LEADING_REGIONS.sub("", normalize_input(text))

    for name in enclosing_names:
        _before, _name, after_name = local_text.partition(name)
        remainder = after_name.lstrip(" ,-")
        if remainder:
            local_text = remainder

    return _ROAD_BEFORE_ESTATE.sub("", local_text)


def _parse_door_after_name(text: str) -> ParsedHome | None:
    """Parse a door on a road (人民路12号) or in a named house (敬老楼201室); return None for any other address."""
    match = _NAME_THEN_DOOR.fullmatch(build_name_key(text))
    if not match or _is_part_of_number(match["name"]):
        return None

    # After an estate's name the digits are a building's: 桂花园3-201 is door 201 of building 3.
    is_house_number = match["door_word"] == _HOUSE_NUMBER_WORD
    if not is_house_number and not _names_road_or_house(match["name"]):
        return None

    door_numbers = [address.normalize_address_number(number) for number in match["door"].split("-")]
    return ParsedHome(road_or_house=match["name"], door="-".join(door_numbers))


def _is_part_of_number(text_before_digits: str) -> bool:
    """Return whether what looks like a name belongs to the numbering of the address."""
    if address.is_road_name(text_before_digits):  # 三号路
        return False

    has_numbered_building = _NUMBERED_BUILDING.search(text_before_digits) is not None  # the 五组 (group 5) of 五组12号
    is_letter_prefix = text_before_digits.isascii()  # the A of A201号
    is_ordinal_prefix = text_before_digits == "第"  # 第3号
    return has_numbered_building or is_letter_prefix or is_ordinal_prefix


def _names_road_or_house(name: str) -> bool:
    """Return whether a name ends like that of a road, a village or a single house, and not like an estate's."""
    is_house = name.endswith(("楼", "公寓", "大厦"))  # "building", "apartments" or "tower"
    # Every name is taken to have numbered entrances, unless it ends in a word such as 路 (road) or 村 (village).
    is_road_or_village = not address.has_numbered_entrances(name)
    return is_house or is_road_or_village


def _parse_numbered_address(text: str, enclosing_names: Sequence[str]) -> ParsedHome | None:
    """Parse an address with a building's or group's number (桂花园3幢201), or with only a house number (12号)."""
    parts = address.parse_address(text)
    if parts is None:
        return None

    estate = parts.compound
    first_number = parts.building
    word_after_number = _find_word_after_number(text, estate=estate)

    if not parts.door and not word_after_number:  # a bare 12 does not say what it numbers
        return None
    if not parts.door and word_after_number == _HOUSE_NUMBER_WORD:
        # A house number with nothing before it is a door of the village itself.
        return None if estate else ParsedHome(road_or_house=enclosing_names[-1], door=first_number)

    return ParsedHome(
        estate=estate.upper(),
        building_number=first_number,
        building_word=_standardize_building_word(word_after_number),
        unit=parts.unit,
        door=parts.door,
    )


def _find_word_after_number(text: str, *, estate: str) -> str:
    """Return the word after the building's number, such as the 幢 of 桂花园3幢201, or "" if there is none."""
    # The search begins after the estate's name, which may itself contain such a word.
    match = _NUMBERED_BUILDING.search(build_name_key(text), pos=len(estate))
    return match["building_word"] if match else ""


def _standardize_building_word(word: str) -> str:
    means_village_group = word.endswith((GROUP, "社"))  # 小组, 村民小组, 社
    return GROUP if means_village_group else _STANDARD_SPELLINGS.get(word, word)
