"""Parsing a home address as people write it and pages print it: `3-201`, `3栋2单元201室`, `六组1号`.

An address has up to four parts, in this order: a compound's name, a building or village group, an entrance (`unit`)
and a door. A text that could mean more than one door, such as `3幢201和202`, is not parsed at all.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.parsing import convert_chinese_numerals, normalize_input
from mulin.core.places.normalization import build_name_key

LONGEST = 120  # characters of a written door, the names of community and compound before it
_SPOKEN = "零〇幺一二三四五六七八九十百两"  # the characters of a number as it is said
# Nothing between two numbers is dropped. A blank, dot or slash (3 201, 3/201) becomes ~, which the grammar takes only
# where one door is meant; a comma or bracket there (1、2号) makes two doors.
_GAP_BETWEEN_NUMBERS = re.compile(rf"(?<=\d)[ .·•‧∙⋅・᛫◦●~/]+(?=\d)|(?<=[{_SPOKEN}])[ .·•‧∙⋅・᛫◦●~/]+(?=[{_SPOKEN}])")
_BRACKET_OR_COMMA = re.compile(r"[()\[\]【】,、;]")
_TWO_NUMBERS = re.compile(rf"[\d{_SPOKEN}][ .·]*[()\[\]【】,、;][ .·()\[\]【】,、;]*[\d{_SPOKEN}]")  # 1、2 or 1(2)
# The grammar takes everything before the last building number for the compound's name. This finds a supposed name that
# is really the beginning of an address.
_DOOR_IN_COMPOUND = re.compile(
    rf"[\d{_SPOKEN}](?:"  # a number, followed by one of these:
    r"[幢栋棟室#]|号楼|单元"  # the word for a building, room or entrance: 3幢201室 in 3幢201室4幢202
    rf"|[组队社][\d{_SPOKEN}]+(?:号|$)"  # the word for a village group, and a door: 3组1号 in 3组1号4组2号
    r"|号?[和与及或至到附之、/+&]$"  # a joining word such as "and" at the end: 1号和 in 1号和2号
    r")"
)
_TWO_SPOKEN_DIGITS = re.compile("[一二两三四五六七八九]{2}")  # 一二号 are two doors
_ENGLISH_WORDS = (  # as the English pages say it, without blanks
    (re.compile(r"(?:building|bldg|block|group|team)-?(?=\d)"), "第"),
    (re.compile(r"-?(?:entrance|unit|room|flat)-?(?=\d)"), "-"),
)
_PLACE_KIND_WORD = re.compile("小区|社区|居委会|村委会|村|街道|community|village|estate")
_NUMBER = r"(?:\d{1,5}[a-z]?|[a-z]\d{0,4}|[零〇幺一二三四五六七八九十百两]+)"  # 3, 3a, b12 or 十二
_BUILDING = r"(?:号楼|幢|栋|棟|座|村民小组|村民组|小组|组|队|社(?!区)|排|楼|#楼|#|号)"  # the word after its number
_NAME_END = r"[^0-9a-z~-]"  # a compound's name cannot end in a digit, letter or dash, so it never splits 12 or 3a
# The text before the building's number: 桂花苑 in 桂花苑3-201 and 桂花苑-3-201.
_COMPOUND = (
    rf"(?P<compound>(?:.*?{_NAME_END})??)"  # empty if possible, and otherwise as short as possible
    rf"(?:(?<={_NAME_END})-)?"  # a dash after the name is skipped
)
# The comments follow 桂花苑3栋2单元201室. Each number may have 第 ("No.") before it.
_DOOR = re.compile(
    rf"{_COMPOUND}"  # 桂花苑
    rf"第?(?P<building>{_NUMBER})"  # 3
    rf"(?:(?P<building_word>{_BUILDING})-?|[-~])"  # 栋, or only a separator
    rf"(?:第?(?P<unit>{_NUMBER})(?P<unit_word>单元?-?|门|梯|[-~]))?"  # 2单元, which is optional
    rf"第?(?P<door>{_NUMBER})(?:室|号|户|房间?)?"  # 201室
)
_BUILDING_ALONE = re.compile(rf"{_COMPOUND}第?(?P<building>{_NUMBER})(?P<building_word>{_BUILDING})?")  # 桂花苑12号楼
# A floor after a building or an entrance, with the door if one follows: 2楼201 in 3幢2楼201.
_FLOOR = re.compile(
    rf"(?:(?<=[幢栋棟座元])|(?<=号楼))(?P<dash_before_floor>-)?第?(?P<floor>{_NUMBER})[楼层](?:-?(?P<door>{_NUMBER})|$)"
)
# An entrance without a door stands for the building: 2单元 in 3幢2单元.
_ENTRANCE_ALONE = re.compile(rf"(?:(?<=[幢栋棟座])|(?<=号楼))第?{_NUMBER}(?:单元|门)$")
_VILLAGE_GROUP_WORDS = ("组", "队", "社")
# The name of a building or door as it is stored: 3幢, 3幢2单元201, 6组1号.
_REGISTERED_NAME = re.compile(
    r"(?P<building>\d{1,5}[A-Za-z]?)(?P<what>幢|栋|号楼|组|队)(?:(?P<unit>\w{1,5})单元)?(?:(?P<door>[0-9A-Za-z-]+)[号室]?)?"
)
_ROAD_ENDINGS = ("路", "街", "巷", "弄", "大道", "胡同")
_HOUSE_BESIDE = re.compile(r"(?<=\d)(?:号?[之附]|号-)(?P<number>\d{1,2}|[一二三四五六七八九十])号?$")
_ENGLISH = {"组": "Group", "队": "Team"}


@dataclass(frozen=True, slots=True)
class Address:
    """The parts of a parsed address; `door` is empty if only a building was named."""

    building: str
    door: str = ""
    unit: str = ""
    compound: str = ""

    @property
    def code(self) -> str:
        """Return the door's code among the doors of its building."""
        return f"{self.unit}-{self.door}" if self.unit else self.door


class _WrittenParts(NamedTuple):
    """The parts of an address as they were written, each "" if absent. The comments follow 桂花苑3栋2单元201室."""

    compound: str  # 桂花苑
    building: str  # 3
    building_word: str  # 栋
    unit: str = ""  # 2
    unit_word: str = ""  # 单元; it may also be a dash, or "~" for a typed blank, dot or slash
    door: str = ""  # 201


def normalize_address_number(text: str) -> str:
    """Return a spoken or written address number in Arabic digits, without leading zeros.

    >>> [normalize_address_number(text) for text in ("十二", "二〇一", "一百零三", "0201", "3a")]
    ['12', '201', '103', '201', '3A']
    """
    return convert_chinese_numerals(text.replace("幺", "一")).lstrip("0").upper() or "0"


@lru_cache(maxsize=4096)  # a roll repeats each door for everybody behind it, and in every compound
def parse_address(text: str) -> Address | None:
    """Parse a written address into building, entrance and door, or return None if it is no address.

    >>> parse_address("3栋2单元201室")
    Address(building='3', door='201', unit='2', compound='')
    >>> parse_address("六组1号")
    Address(building='6', door='1', unit='', compound='')
    >>> parse_address("桂花苑 １２ 号楼")
    Address(building='12', door='', unit='', compound='桂花苑')
    >>> parse_address("Guihua Estate, Building 3-201")
    Address(building='3', door='201', unit='', compound='guihuaestate')
    >>> parse_address("随便写的") is None
    True
    """
    if len(text) > LONGEST:
        return None

    normalized_text = _reduce_address_text(text)
    parts = _split_address(normalized_text)
    if parts is None or _is_misread(normalized_text, parts):
        return None

    parsed_address = Address(
        building=normalize_address_number(parts.building),
        door=normalize_address_number(parts.door) if parts.door else "",
        unit=normalize_address_number(parts.unit) if parts.unit else "",
        compound=parts.compound.removesuffix("第"),
    )
    if not parts.unit:
        return parsed_address

    # Typed by hand, 3-201-202 may be a range of doors. But "Building 3-201-202" is how `translate_address_name` prints
    # one registered door, so that form is accepted as it stands.
    if "building" in text.lower():
        return parsed_address
    return _interpret_middle_address_number(parsed_address, parts.unit_word, parts.building_word)


def _reduce_address_text(text: str) -> str:
    """Reduce a text to what the grammar expects: 桂花苑 3栋2单元2楼201室 becomes 桂花苑3栋2单元201室.

    A text that lists several numbers, or whose floor contradicts its door, becomes "", which is no address.
    """
    without_floor = _strip_floor_from_address(_normalize_address_text(text))
    return _ENTRANCE_ALONE.sub("", without_floor)


def _split_address(normalized_text: str) -> _WrittenParts | None:
    """Split the address of a door, or else of a whole building, into its parts; return None if it is neither."""
    match = _DOOR.fullmatch(normalized_text) or _BUILDING_ALONE.fullmatch(normalized_text)
    return _WrittenParts(**match.groupdict(default="")) if match else None


def _is_misread(normalized_text: str, parts: _WrittenParts) -> bool:
    """Return whether a text fits the grammar although its parts do not name exactly one door or building."""
    names_two_addresses = _DOOR_IN_COMPOUND.search(parts.compound)  # 3幢201室4幢202
    if names_two_addresses or _is_door_mistaken_for_building(normalized_text, parts):
        return True

    for number in (parts.building, parts.unit, parts.door):
        is_readable = normalize_address_number(number).isascii()  # no Chinese numeral is left
        if not is_readable or _TWO_SPOKEN_DIGITS.fullmatch(number):  # 一二 may be the two numbers 1 and 2
            return True
    return False


def _is_door_mistaken_for_building(normalized_text: str, parts: _WrittenParts) -> bool:
    """Return whether `parts.building` is really a door's number, since 号 can follow the number of either."""
    if parts.building_word not in {"", "号"}:  # a word such as 幢 leaves no doubt
        return False

    if not parts.door:
        # 3弄5号 (lane 3, door 5) was split into the compound 3弄 and the building 5. A digit in the compound gives this
        # away, and so does a village group in Chinese numerals, such as 三组.
        return re.search(rf"\d|[{_SPOKEN}][组队社]", parts.compound) is not None
    if not parts.building_word:  # 3-201
        return False

    # 1号2号 (two doors) was split into the building 1 and the door 2.
    names_two_doors = normalized_text.endswith("号") and not parts.unit
    # 3组12号-1 (group 3, door 12-1) was split into the compound 3组, the building 12 and the door 1.
    follows_village_group = parts.compound.endswith(_VILLAGE_GROUP_WORDS)
    return names_two_doors or follows_village_group


def _normalize_address_text(text: str) -> str:
    """Normalise an address for the grammar; return "" if it lists several numbers."""
    normalized_text = normalize_input(text)
    if _TWO_NUMBERS.search(normalized_text):
        return ""

    normalized_text = _GAP_BETWEEN_NUMBERS.sub("~", normalized_text)
    normalized_text = build_name_key(_BRACKET_OR_COMMA.sub("", normalized_text))
    for pattern, sign in _ENGLISH_WORDS:
        normalized_text = pattern.sub(sign, normalized_text)
    return normalized_text


def _strip_floor_from_address(normalized_text: str) -> str:
    """Remove a floor that the door number repeats; return "" if the floor contradicts it."""
    match = _FLOOR.search(normalized_text)
    if match is None:
        return normalized_text

    floor = normalize_address_number(match["floor"])
    door = match["door"] or ""
    if door:
        floor_of_door = normalize_address_number(door)[:-2]  # 2 in 201
        if floor_of_door != floor:
            return ""  # 3幢2楼1号 is 201 in some houses, and 1 in others

    # The dash may be a minus sign in 3幢-1层101. Before any other floor, as in 3幢-2层201, it is read as a separator.
    may_be_basement = match["dash_before_floor"] and floor == "1"
    if may_be_basement:
        return ""
    return normalized_text[: match.start()] + door + normalized_text[match.end() :]


def _interpret_middle_address_number(parsed_address: Address, unit_word: str, building_word: str) -> Address | None:
    """Interpret the number that was parsed as the entrance; return None if it may be the first of two doors.

    `unit_word` is what follows that number: a word such as 单元, a dash, or "~" for a typed blank, dot or slash.
    """
    if unit_word not in {"-", "~"}:  # a word such as 单元 says that it is an entrance
        return parsed_address
    if building_word.endswith(_VILLAGE_GROUP_WORDS):
        # A village has no entrances: 12-1号 is the house built beside number 12.
        return replace(parsed_address, door=parsed_address.code, unit="") if unit_word == "-" else None

    if len(parsed_address.unit) > 2:  # an entrance has at most two digits, so 3幢201-202 is a range of doors
        return None
    if unit_word == "-":  # 3幢2-1 is entrance 2, door 1
        return parsed_address

    # A slash, dot or blank follows the number, which may mean "and".
    separates_all_parts = not building_word  # 3/1/2 is building 3, entrance 1, door 2
    has_long_door_number = len(parsed_address.door) >= 3  # 2 and 201 in 3幢2/201 are too unlike to be two doors
    if separates_all_parts or has_long_door_number:
        return parsed_address
    return None  # 3幢1/2号 may be the doors 1 and 2


def has_numbered_entrances(building: str) -> bool:
    """Return whether 2-1 in a building of this name means entrance 2, door 1; in a village it is a house."""
    return not building.endswith(("组", "队", "村", "庄", *_ROAD_ENDINGS))


def is_road_name(name: str) -> bool:
    """Return whether a name ends like that of a road or lane (街路巷)."""
    return name.endswith(_ROAD_ENDINGS)


def parse_building_number(name: str) -> str:
    """Return the number in a building's name, or "" if it has none.

    >>> [parse_building_number(name) for name in ("桂花园3号楼", "六组", "A座", "敬老楼")]
    ['3', '6', 'A', '']
    """
    parsed_address = parse_address(name)
    return parsed_address.building if parsed_address and not parsed_address.door else ""


def normalize_house_number(text: str) -> str:
    """Write the house beside a numbered one in one way: 18号之一, 18号附1号 and 18号-1 all become 18-1号."""
    return _HOUSE_BESIDE.sub(lambda match: f"-{normalize_address_number(match['number'])}号", text)


def parse_door_in_building(text: str, building: str) -> Address | None:
    """Parse what follows the name of a building or road, or return None if it is not one door.

    >>> parse_door_in_building("2单元201室", "敬老楼").code, parse_door_in_building("18号之一", "人民路").code
    ('2-201', '18-1')
    """
    # The grammar needs a numbered building, so one of the same type stands in for the name.
    if has_numbered_entrances(building):
        parsed_address = parse_address(f"1幢{text}")
    else:
        house_number = normalize_house_number(text) if is_road_name(building) else text
        parsed_address = parse_address(f"1组{house_number}")

    if parsed_address is None or parsed_address.compound:
        return None
    return replace(parsed_address, building=building)


def matches_building_type(text: str, building: str) -> bool:
    """Return whether a written address may mean the named building: 3组 is not 3幢, and 3-12 is either."""
    says_group = re.search(rf"[\d{_SPOKEN}](?:村民)?小?[组队]|(?i:group|team) ?\d", text) is not None
    says_block = re.search(rf"[\d{_SPOKEN}](?:[幢栋棟]|号楼|单元)|\d-\d+-\d{{3}}", text) is not None  # also 3-2-201
    says_block = says_block or "building" in text.lower()
    if says_group == says_block:  # it says neither, or both
        return True
    other_endings = ("幢", "栋", "号楼") if says_group else ("组", "队")
    return not building.endswith(other_endings)


def is_address_parsed_literally(text: str, *, dictated: bool = False) -> bool:
    """Return False if the user should confirm how an address was parsed, and True if there is nothing to confirm.

    Digits are trusted, and so is a simple Chinese numeral for a building or an entrance, as in 六组1号. A door in
    Chinese numerals (三幢二零一) and a number that the parser dropped (the 2 of 3幢2单元) need confirming.
    With `dictated`, numbers said digit by digit and a floor that the number repeats are trusted too.

    >>> [is_address_parsed_literally(text) for text in ("3栋2单元201室", "六组1号", "三幢二零一", "3幢2单元")]
    [True, True, False, False]
    >>> is_address_parsed_literally("三幢二零一", dictated=True)
    True
    >>> is_address_parsed_literally("3幢2楼201", dictated=True)
    True
    >>> is_address_parsed_literally("三幢二百一", dictated=True)
    False
    >>> is_address_parsed_literally("3幢2单元", dictated=True)
    False
    """
    parsed_address = parse_address(text)
    if parsed_address is None:  # no numbers were read from it, so none can be wrong
        return True
    # 敬老楼202 parses as building 202 of a compound, although it is door 202 of a named building. The look-up among the
    # places corrects that later, so the parsed parts would only mislead the user.
    if parsed_address.compound.endswith("楼"):
        return True

    normalized_text = _normalize_address_text(text).removeprefix(parsed_address.compound)
    # A number that is said with 百 (hundred) is easily misread: 二百一 is parsed as 210, but the speaker may mean 201.
    is_said_with_hundreds = "百" in normalized_text
    if dictated and parsed_address.door and not is_said_with_hundreds:
        return True

    # Numbers in digits count, and Chinese ones only before the word for a building or an entrance. So 六组1号 gives 六
    # and 1, which equal the parsed 6 and 1. 三幢二零一 gives only 三, which differs from the parsed 3 and 201.
    typed_numbers = re.findall(r"\d+|[一二三四五六七八九十]+(?=[组队社幢栋单]|号楼)", normalized_text)
    parsed_numbers = re.findall(r"\d+", f"{parsed_address.building}-{parsed_address.code}")
    return [normalize_address_number(number) for number in typed_numbers] == parsed_numbers


def describe_address(parsed_address: Address) -> str:
    """Describe the parts of a parsed address in words, for the user to confirm."""
    unit_text = _("%(n)s 单元") % {"n": parsed_address.unit} if parsed_address.unit else ""
    door_text = _("%(n)s 号") % {"n": parsed_address.door} if parsed_address.door else _("（无门牌号）")
    parts = (parsed_address.compound, _("%(n)s 幢（组）") % {"n": parsed_address.building}, unit_text, door_text)
    return " ".join(part for part in parts if part)


def matches_ancestor_names(written: str, names: Iterable[str]) -> bool:
    """Return whether the text before a building number names the places above it, given as normalised names.

    >>> above = ["桂花北院", "桂花新村社区"]
    >>> [matches_ancestor_names(written, above) for written in ("桂花新村", "桂花北院小区", "桂花新村社区桂花南院")]
    [True, True, False]
    """
    variants = set()
    for name in names:
        variants |= {name, _PLACE_KIND_WORD.sub("", name)}  # with and without a word such as 小区
    known_names = sorted(variants - {""}, key=len)

    # Anything before the first known name is ignored, as it may be a city or a district: the 杭州市 of 杭州市桂花北院.
    positions = [written.index(name) for name in known_names if name in written]
    leftover = written[min(positions) :] if positions else written
    for name in reversed(known_names):  # cross out every known name, the longest first
        leftover = leftover.replace(name, "")

    has_only_kind_words = not _PLACE_KIND_WORD.sub("", leftover)  # 桂花北院小区 leaves 小区
    # People shorten names, and write 北院 for 桂花北院.
    return has_only_kind_words or any(leftover in name for name in known_names)


def translate_address_name(name: str) -> str:
    """Return the English form of a building's or door's name, leaving other names unchanged.

    >>> translate_address_name("3幢")
    'Building 3'
    >>> translate_address_name("3幢2单元201")
    'Building 3-2-201'
    >>> translate_address_name("6组1号")
    'Group 6-1'
    >>> translate_address_name("门卫室")
    '门卫室'
    """
    match = _REGISTERED_NAME.fullmatch(name)
    if match is None:
        return name

    parts = match.groupdict()
    numbers = "-".join(part for part in (parts["building"], parts["unit"], parts["door"]) if part)
    return f"{_ENGLISH.get(parts['what'], 'Building')} {numbers}"
