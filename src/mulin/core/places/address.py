"""Reading a door as people write it and pages print it: `3-201`, `3栋2单元201室`, `Building 3-201`, `六组1号`."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from functools import lru_cache

from mulin.core.places.normal import name_key
from mulin.core.typed import arabic, plain

LONGEST = 120  # characters of a written door, the names of community and compound before it
_BETWEEN = re.compile(r"(?<=\d)(?:[\s.·]+|\s*[~/]\s*)(?=\d)")  # 3 201, 3.201, 3/201
_BESIDE = re.compile(r"[()\[\]【】,，、;]")
_WORDS = (  # as the English pages say it, without blanks
    (re.compile(r"(?:building|bldg|block|group|team)-?(?=\d)"), "第"),
    (re.compile(r"-?(?:entrance|unit|room|flat)-?(?=\d)"), "-"),
)
_ANY_PLACE = re.compile("小区|社区|居委会|村委会|村|街道|community|village|estate")
_NUMBER = r"(?:\d{1,5}[a-z]?|[a-z]\d{0,4}|[零〇一二三四五六七八九十百两]+)"
_BUILDING = r"(?:号楼|幢|栋|棟|座|村民小组|村民组|小组|组|队|排|楼|#楼|#|号)"
_DOOR = re.compile(
    rf"(?P<compound>(?:.*?[^0-9a-z-])??)(?:(?<=[^0-9a-z-])-)?第?(?P<building>{_NUMBER})(?:{_BUILDING}-?|-)"
    rf"(?:第?(?P<unit>{_NUMBER})(?:单元-?|门|梯|-))?"
    rf"第?(?P<door>{_NUMBER})(?:室|号|户|房间?)?"
)
_WHOLE = re.compile(
    rf"(?P<compound>(?:.*?[^0-9a-z-])??)(?:(?<=[^0-9a-z-])-)?第?(?P<building>{_NUMBER})(?:{_BUILDING})?"
)
_FLOOR = re.compile(rf"(?:(?<=[幢栋棟座元])|(?<=号楼))-?第?(?P<floor>{_NUMBER})[楼层](?:-?(?P<door>{_NUMBER})|$)")
_REGISTERED = re.compile(
    r"(?P<building>\d{1,5}[A-Za-z]?)(?P<what>幢|栋|号楼|组|队)(?:(?P<unit>\w{1,5})单元)?(?:(?P<door>[0-9A-Za-z-]+)[号室]?)?"
)
_ENGLISH = {"组": "Group", "队": "Team"}


@dataclass(frozen=True, slots=True)
class Address:
    """The parts of a written door; `door` is empty when only a building was named."""

    building: str
    door: str = ""
    unit: str = ""
    compound: str = ""

    @property
    def code(self) -> str:
        """The code of the door among the doors of its building."""
        return f"{self.unit}-{self.door}" if self.unit else self.door

    def in_house(self, building: str) -> Address:
        """The same writing where what was taken for a compound is a house with a name: 敬老楼202, 敬老楼2-202."""
        return Address(building, self.door or self.building, self.building if self.door else "")


def number(text: str) -> str:
    """A number as it is spoken or written, in Arabic digits without leading noughts.

    >>> [number(text) for text in ("十二", "二〇一", "一百零三", "0201", "3a")]
    ['12', '201', '103', '201', '3A']
    """
    return arabic(text).lstrip("0").upper() or "0"


@lru_cache(maxsize=4096)  # a roll repeats each door for everybody behind it, and in every compound
def parse(text: str) -> Address | None:
    """The parts of a written door, or None when it is none.

    >>> parse("3栋2单元201室")
    Address(building='3', door='201', unit='2', compound='')
    >>> parse("六组1号")
    Address(building='6', door='1', unit='', compound='')
    >>> parse("桂花苑 １２ 号楼")
    Address(building='12', door='', unit='', compound='桂花苑')
    >>> parse("Guihua Estate, Building 3-201")
    Address(building='3', door='201', unit='', compound='guihuaestate')
    >>> parse("随便写的") is None
    True
    """
    if len(text) > LONGEST:
        return None
    written = name_key(_BESIDE.sub("", _BETWEEN.sub("-", plain(text))))
    for words, sign in _WORDS:
        written = words.sub(sign, written)
    if floor := _FLOOR.search(written):
        if floor["door"] and number(floor["door"])[:-2] != number(floor["floor"]):
            return None  # 3幢2楼1号 is 201 in some houses, and 1 in others
        written = written[: floor.start()] + (floor["door"] or "") + written[floor.end() :]
    found = _DOOR.fullmatch(written) or _WHOLE.fullmatch(written)
    if found is None:
        return None
    parts = found.groupdict()
    return Address(
        building=number(parts["building"]),
        door=number(parts["door"]) if parts.get("door") else "",
        unit=number(parts["unit"]) if parts.get("unit") else "",
        compound=parts["compound"].removesuffix("第"),
    )


def joined(*columns: str) -> str:
    """A door whose parts stand in columns of their own: building or group, entrance, number.

    >>> joined("3", "5"), parse(joined("三组", "", "5号"))
    ('3-5', Address(building='3', door='5', unit='', compound=''))
    """
    return "-".join(part for part in map(plain, columns) if part)


def lies_in(written: str, names: Iterable[str]) -> bool:
    """Whether what stands before a building names the places it lies in, given as their normal forms.

    >>> above = ["桂花北院", "桂花新村社区"]
    >>> [lies_in(written, above) for written in ("桂花新村", "桂花北院小区", "桂花新村社区桂花南院")]
    [True, True, False]
    """
    known = sorted({short for name in names if name for short in (name, _ANY_PLACE.sub("", name)) if short}, key=len)
    begins = [written.index(name) for name in known if name in written]
    rest = written[min(begins) :] if begins else written  # a city or a district may stand in front
    for name in reversed(known):
        rest = rest.replace(name, "")
    return not _ANY_PLACE.sub("", rest) or any(rest in name for name in known)


def leading(text: str) -> str:
    """The door a note begins with, as it was written or dictated; empty when it begins with none.

    >>> leading("3-201 王奶奶 水管漏"), leading("三幢二零一室，水管漏"), leading("3-201王奶奶水管漏")
    ('3-201', '三幢二零一室', '3-201')
    >>> leading("三楼的灯不亮"), leading("")
    ('', '')
    """
    first = re.split(r"[\s,，、。;；:：]", text.lstrip(), maxsplit=1)[0][:30]
    openings = (first[:end] for end in range(len(first), 2, -1) if "." not in first[:end])  # 3.5米 is no door
    return next((one for one in openings if (found := parse(one)) and found.door), "")


def english(name: str) -> str:
    """The name of a registered building or door for who reads English; any other stays as it is.

    >>> english("3幢"), english("3幢2单元201"), english("6组1号"), english("门卫室")
    ('Building 3', 'Building 3-2-201', 'Group 6-1', '门卫室')
    """
    found = _REGISTERED.fullmatch(name)
    if found is None:
        return name
    parts = found.groupdict()
    numbers = "-".join(part for part in (parts["building"], parts["unit"], parts["door"]) if part)
    return f"{_ENGLISH.get(parts['what'], 'Building')} {numbers}"
