"""Choosing, among the places that a report's words name, the one where the problem is."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from mulin.core.places.address import matches_building_type
from mulin.core.places.gazetteer import Gazetteer
from mulin.core.places.mentions import find_buildings_in_line
from mulin.core.places.models import Kind, Place
from mulin.core.places.name_finder import NameFinder, NameInText
from mulin.core.places.table import COMPOUNDS

_NUMBER = r"(?:\d{1,3}|[一二两三四五六七八九十]{1,3})"
_NUMBERED_BUILDING = re.compile(rf"(?<![\d-]){_NUMBER} ?(?:[幢栋棟组队]|号楼)")
# The part of a place: an entrance, a floor and a side. A door's number ends it, so no door gets into a location.
_DETAIL = re.compile(
    rf" ?的?(?P<entrance>{_NUMBER} ?单元)? ?的?(?P<floor>(?:负|地下)?{_NUMBER} ?[楼层])?"
    r"(?P<side>[东南西北前后大侧正]{1,2}门口?|[东南西北]{1,2}[侧边面头角]|[前后对]面|门[口前]|楼[下顶]|旁边?|附近)?"
)
_SAYS_HOME = re.compile(r"(?:(?:我们?|本人|家)[就现居]?住在?|住在|(?:我们?|本人)是|我家在)[^，。,；！？\s]{0,8}$")
_SAYS_ROLE = re.compile(r"(?:小区)?的?(?:一[名位个])?(?:业主|居民|住户|租户|村民)")
_ENDS_LIKE_ESTATE = re.compile(r"(?:[园苑城府庭湾]|[^们个本]小区|新村|[一二三四五\d]期|[A-Za-z]区)[的里 ]?$")
_READ_CHARACTERS = 400


class CommunityPlaces(NamedTuple):
    """The places of a community that a report may name, and the names of its facilities."""

    gazetteer: Gazetteer
    facilities: Sequence[str] = ()


class PlaceMention(NamedTuple):
    """A place that a report names, with the part of it (`detail`) and the words that name both (`wording`).

    `places` has several buildings if the words do not say which estate's is meant; `name` is then as it was said.
    A facility has none.
    """

    name: str
    detail: str
    wording: str
    places: tuple[Place, ...]

    @property
    def path(self) -> str:
        """Return the path of the one estate or building that is meant, or ""."""
        return self.places[0].path if len(self.places) == 1 else ""


def _build_mention(words: str, start: int, end: int, places: Sequence[Place]) -> PlaceMention:
    part = _DETAIL.match(words, end)
    detail = "".join(part.groups("")).replace(" ", "") if part else ""
    wording = words[start : part.end() if part else end]
    name = (places[0].exported_address or places[0].name) if len(places) == 1 else words[start:end]
    return PlaceMention(name, detail, wording, tuple(places))


def _says_where_speaker_lives(words: str, start: int) -> bool:
    return _SAYS_HOME.search(words, 0, start) is not None


def _may_be_problem_place(words: str, name: NameInText[Any]) -> bool:
    return name.end - name.start > 1 and not _says_where_speaker_lives(words, name.start)


def _list_estate_mentions(words: str, gazetteer: Gazetteer) -> Iterator[PlaceMention]:
    for name in gazetteer.area_names.find_longest_names(words):
        estates = [area for area in name.bearers if area.kind in COMPOUNDS]
        speaks_for_estate = _SAYS_ROLE.match(words, name.end) is not None
        if estates and (speaks_for_estate or _may_be_problem_place(words, name)):
            yield _build_mention(words, name.start, name.end, estates[:1])


def _list_facility_mentions(words: str, facilities: Sequence[str]) -> Iterator[PlaceMention]:
    facility_names = NameFinder[str]()
    for facility in facilities:
        facility_names.add_names([facility], facility)

    for name in facility_names.find_longest_names(words):
        if _may_be_problem_place(words, name):
            yield _build_mention(words, name.start, name.end, ())


def _list_building_mentions(words: str, gazetteer: Gazetteer, within: str) -> Iterator[PlaceMention]:
    """Yield the buildings that the words name, each narrowed by the estate before it or by the only estate named."""
    estate_paths = tuple({estate.path for estate in _list_estate_mentions(words, gazetteer)})
    for span in find_buildings_in_line(words, gazetteer):
        text_before = words[: span.start]
        unknown_estate = None if gazetteer.area_names.find_names(span.text) else _ENDS_LIKE_ESTATE.search(text_before)
        ends_with_community = text_before.endswith(_list_short_community_names(gazetteer))
        if (unknown_estate and not ends_with_community) or _says_where_speaker_lives(words, span.start):
            continue

        buildings = span.buildings
        if len(estate_paths) == 1:
            buildings = tuple(building for building in buildings if building.path.startswith(estate_paths))
        buildings = tuple(building for building in buildings if building.path.startswith(within)) or buildings
        buildings = tuple(building for building in buildings if matches_building_type(span.text, building.name))
        if buildings:
            yield _build_mention(words, span.start, span.end, buildings)


def _list_short_community_names(gazetteer: Gazetteer) -> tuple[str, ...]:
    places = gazetteer.places_by_path.values()
    return tuple(place.name.removesuffix("社区") for place in places if place.kind == Kind.COMMUNITY)


def find_place_mention(words: str, places: CommunityPlaces, *, within: str = "") -> PlaceMention | None:
    """Return the one building that a report is about, else its one facility, else its one estate; else None.

    A place that the speaker gives as her home is not where the problem is, except for the estate in whose name she
    speaks (我是锦绣苑的业主). Among buildings of one number, that of the estate at the path `within` is meant.
    """
    opening = words[:_READ_CHARACTERS]
    mentions_by_kind = (
        _list_building_mentions(opening, places.gazetteer, within),
        _list_facility_mentions(opening, places.facilities),
        _list_estate_mentions(opening, places.gazetteer),
    )
    for kind_mentions in mentions_by_kind:
        mentions = list(kind_mentions)
        if len({mention.places or mention.name for mention in mentions}) == 1:
            return mentions[0]
    return None


def names_numbered_building(text: str) -> bool:
    """Return whether a text has a building's number, known or not."""
    return _NUMBERED_BUILDING.search(text) is not None


def find_unlisted_building(words: str) -> str:
    """Return the one numbered building that words name as the problem's, for a community that has not entered it.

    >>> find_unlisted_building("12幢楼道里有煤气味"), find_unlisted_building("我住12幢，路灯坏了")
    ('12幢', '')
    """
    opening = words[:_READ_CHARACTERS]
    buildings = {
        match[0]
        for match in _NUMBERED_BUILDING.finditer(opening)
        if match[0][0].isdigit()  # 一栋楼 is "a building"
        and not _says_where_speaker_lives(opening, match.start())
        and not _ENDS_LIKE_ESTATE.search(opening[: match.start()])
    }
    return buildings.pop() if len(buildings) == 1 else ""
