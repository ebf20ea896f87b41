"""Finding the installation's own places in a line of text, among names, telephones and remarks."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from mulin.core.places import address
from mulin.core.places.gazetteer import AddressMatch, Gazetteer, load_gazetteer
from mulin.core.places.models import Kind, Place

_READ_CHARACTERS = 2000
_LONGEST_DOOR = 32  # characters from the building on
_DASHES = str.maketrans("‐‑‒–—―−", "-------")
_SPOKEN = "一二两三四五六七八九十"
_NUMBER_START = re.compile(
    rf"(?i)第(?=[\d{_SPOKEN}])|(?<![\da-z])(?<!\d-)(?:\d|[a-z](?![a-z])|(?:building|bldg|block|group|team) ?\d)"
    rf"|[{_SPOKEN}](?=[{_SPOKEN}]{{0,2}}(?:[幢栋棟座组队排]|号楼|村民|小组))"
)
# An address does not end inside a number, nor with one that counts something else, as in 3幢 78岁.
_NO_END = re.compile(
    r"(?i)(?<=[\da-z])[\da-z]|(?<=号)楼"
    r"|(?<=\d)(?:-\d|[岁人位个名年月日点]|小时|[幢栋棟组]|单元|号楼)"
    r"|(?<=\d)[/、]\d+(?:号(?!楼)|室)"  # 3组1、2号 are two doors
)
_SAYS_BUILDING = re.compile(r"(?i)[幢栋棟组队]|号楼|#|building|bldg|block|group")
_NUMBERED_BUILDING = re.compile(rf"(?i)第?[\da-z{_SPOKEN}]{{1,4}} ?(?:[幢栋棟组队]|号楼)")
_DASHED_DOOR = re.compile(r"[1-9]\d?(?:-\d{1,2})?-\d{3,4}室?")
_LAST_WORD = re.compile(r"[\u3400-\u9fff]{2,}$")
_REGIONS = re.compile(r"(?<![\u3400-\u9fff])(?:\w{2}省)?\w{2}市(?:\w{2,3}[区县])?$")


@dataclass(frozen=True, slots=True)
class PlaceSpan:
    """An address in a line: `line[start:end]`, which is `text`.

    `places` has every registered door, building or area that it may mean. It is empty for a door that is not
    registered; `buildings` is empty too if the tree has no such building.
    """

    start: int
    end: int
    text: str
    places: tuple[Place, ...]
    buildings: tuple[Place, ...] = ()

    @property
    def paths(self) -> tuple[str, ...]:
        """Return the paths of the places."""
        return tuple(place.path for place in self.places)


def _fold_width(line: str) -> str:
    """Return a line with plain digits, letters and dashes, each character in its place."""
    forms = (unicodedata.normalize("NFKC", character) for character in line)
    return "".join(form if len(form) == 1 else "|" for form in forms).translate(_DASHES)


class _LineScanner:
    """The search of one line for addresses."""

    area_gap = re.compile(r"(?:小区|居委会|村?委会|村)?[的里]?[ ,-]{0,2}")  # between an area and what lies in it

    def __init__(self, line: str, gazetteer: Gazetteer) -> None:
        self.line = line
        self.text = _fold_width(line[:_READ_CHARACTERS])
        self.gazetteer = gazetteer
        self.areas = [name for name in gazetteer.area_names.find_longest_names(self.text) if name.end > name.start + 1]
        self.building_names = [
            name for name in gazetteer.building_names.find_names(self.text) if not name.splits_number
        ]

    def list_addresses(self) -> Iterator[PlaceSpan]:
        """Yield the buildings and doors from the left, each with the areas written before it."""
        starts = {match.start() for match in _NUMBER_START.finditer(self.text)} - {area.start for area in self.areas}
        starts |= {name.start for name in self.building_names} | {area.end for area in self.areas}
        starts -= {match.end() for match in re.finditer(r"(?i)(?<![a-z])[a-z]-", self.text)}  # B-3栋 is not 3栋

        position = 0
        for start in sorted(starts):
            is_inside_area = any(area.start < start < area.end for area in self.areas)
            if start < position or is_inside_area or not self.text[start : start + 1].isalnum():
                continue

            span = self._read_address(self._find_area_start(start, position), start)
            if span and not any(area.start <= start and span.end <= area.end for area in self.areas):
                position = span.end
                yield span

    def list_lone_areas(self, addresses: Sequence[PlaceSpan]) -> Iterator[PlaceSpan]:
        """Yield the areas that are no part of an address; of 桂花社区稻香园, only the estate."""
        spans = list(addresses)
        for area in reversed(self.areas):
            if any(span.start < area.end and area.start < span.end for span in spans):
                continue

            start = self._find_area_start(area.start, max([0, *(span.end for span in spans if span.end <= area.start)]))
            places = self.gazetteer.narrow_to_area(area.bearers, self.text[start : area.start])
            if not places:
                start = area.start
            end = area.end + len("小区") if self.text.startswith("小区", area.end) else area.end
            spans.append(PlaceSpan(start, end, self.line[start:end], tuple(places or area.bearers)))
            yield spans[-1]

    def _find_area_start(self, building_start: int, earliest: int) -> int:
        """Return where the names of the areas before a building begin."""
        start = building_start
        for area in reversed(self.areas):
            if earliest <= area.start and area.end <= start and self.area_gap.fullmatch(self.text, area.end, start):
                start = area.start

        # A shortened name counts only as a word of its own: the 桂花 of 王桂花3-201 is not 桂花园.
        word = _LAST_WORD.search(self.text, earliest, start)
        if word and self.gazetteer.area_names.has_name_containing(word[0].removesuffix("小区") or word[0]):
            return word.start()

        regions = _REGIONS.search(self.text, earliest, start) if start < building_start else None
        return regions.start() if regions else start

    def _list_ends(self, start: int) -> Iterator[int]:
        """Yield where an address may end, the farthest first."""
        name_end = max((name.end for name in self.building_names if name.start == start), default=start)
        for end in range(min(name_end + _LONGEST_DOOR, len(self.text)), start + 1, -1):
            last_character = self.text[end - 1]
            closes_bracket = last_character == ")" and "(" in self.text[start:end]
            if (last_character.isalnum() or last_character == "#" or closes_bracket) and not _NO_END.match(
                self.text, end
            ):
                yield end

    def _read_address(self, area_start: int, start: int) -> PlaceSpan | None:
        """Return the longest address from `start` that is a registered door, or else the longest of all."""
        area_text = self.text[area_start:start]
        if not any(area.end == start for area in self.areas):
            area_text = re.sub(r"[的里]$|(?<=村)委会$", "", area_text)

        longest = None
        for end in self._list_ends(start):
            matches = self.gazetteer.match_in_area(area_text, self.text[start:end])
            if not self._is_address(start, end, matches):
                continue

            places = tuple(place for match in matches for place in match.places)
            buildings = tuple(match.building for match in matches)
            span = PlaceSpan(area_start, end, self.line[area_start:end], places, buildings)
            # Only a word of its own may be left over: 6-1 2 may be the door 6-1, but 18号之1 is not 18号.
            if any(match.doors for match in matches) and (longest is None or self.text[end] == " "):
                return span
            longest = longest or span
        return longest

    def _is_address(self, start: int, end: int, matches: Sequence[AddressMatch]) -> bool:
        """Return whether a part of the line is an address, and not a date, a floor or a count that reads like one."""
        text = self.text[start:end]
        if re.fullmatch(r"\d+(?:\.\d{1,2})?", text):
            return False
        if any(match.doors for match in matches):
            return True
        if text[-1] in _SPOKEN and text[-2] not in f"{_SPOKEN}零〇幺":  # the 一 of 3幢一直漏水
            return False
        if matches and any(name.start == start and name.end <= end for name in self.building_names):
            return True

        parsed_address = address.parse_address(text)
        if parsed_address is None or parsed_address.compound:
            return False
        return bool(_SAYS_BUILDING.search(text) or _DASHED_DOOR.fullmatch(text) or (matches and parsed_address.door))


class _BuildingScanner(_LineScanner):
    """The search of one line for buildings, which reads no door."""

    area_gap = re.compile(r"(?:小区)?[的里 ]?")  # in a sentence, a comma begins another clause

    def _list_ends(self, start: int) -> Iterator[int]:
        yield from (name.end for name in self.building_names if name.start == start)
        if numbered_building := _NUMBERED_BUILDING.match(self.text, start):
            yield numbered_building.end()


def find_places_in_line(line: str, gazetteer: Gazetteer) -> list[PlaceSpan]:
    """Return the addresses in a line from the left; none overlaps another."""
    scanner = _LineScanner(line, gazetteer)
    addresses = list(scanner.list_addresses())
    return sorted([*addresses, *scanner.list_lone_areas(addresses)], key=lambda span: span.start)


def find_buildings_in_line(line: str, gazetteer: Gazetteer) -> list[PlaceSpan]:
    """Return the buildings in a line; each span ends with its building, before any entrance or door."""
    return list(_BuildingScanner(line, gazetteer).list_addresses())


def find_leading_door(note: str, within: str, *, on: date | None = None) -> PlaceSpan | None:
    """Return the one registered door with which a note begins (`3-201 王奶奶 水管漏`), or None."""
    (spans,) = find_places_in_lines([note.lstrip()[: address.LONGEST]], within, on=on)
    span = next((span for span in spans if span.start == 0), None)
    if span is None or len(span.buildings) != 1 or [place.kind for place in span.places] != [Kind.DOOR]:
        return None

    is_day_or_amount = re.fullmatch(r"\d+ ?号|[\d.]+|\d+ \d+", span.text)  # a note may begin with 18号, the 18th
    return None if is_day_or_amount else span


def find_searched_homes(text: str, within: str = "") -> list[Place]:
    """Return the doors and buildings that a search text is the address of, or else the doors that it mentions."""
    gazetteer = load_gazetteer(within)
    homes = [place for match in gazetteer.match_address(text) for place in match.places]
    if homes:
        return homes

    spans = find_places_in_line(text[: address.LONGEST], gazetteer)
    return [place for span in spans for place in span.places if place.kind == Kind.DOOR]


def find_places_in_lines(lines: Sequence[str], within: str = "", *, on: date | None = None) -> list[list[PlaceSpan]]:
    """Return the addresses of each line among the places below a path, in two queries."""
    gazetteer = load_gazetteer(within, on=on)
    gazetteer.prefetch_doors(lines)
    return [find_places_in_line(line, gazetteer) for line in lines]
