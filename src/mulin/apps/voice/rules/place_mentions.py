"""Reading where a problem is from a report's words, by the names of a community's own places."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from mulin.core.places.address import normalize_address_number

_NUMBER = r"(?:\d{1,3}|[一二两三四五六七八九十]{1,3})"
_NUMBERED_BUILDING = re.compile(rf"(?<![\d-])(?P<number>{_NUMBER}) ?(?:[幢栋棟]|号楼|(?P<village_group>[组队]))")
# The part of a place: an entrance, a floor and a side. A door's number ends it, so no door gets into a location.
_DETAIL = re.compile(
    rf" ?的?(?P<entrance>{_NUMBER} ?单元)? ?的?(?P<floor>(?:负|地下)?{_NUMBER} ?[楼层])?"
    r"(?P<side>[东南西北前后大侧正]{1,2}门口?|[东南西北]{1,2}[侧边面头角]|[前后对]面|门[口前]|楼[下顶]|旁边?|附近)?"
)
_BUILDING_WITH_DETAIL = re.compile(_NUMBERED_BUILDING.pattern + _DETAIL.pattern)
_SAYS_HOME = re.compile(r"(?:(?:我们?|本人|家)[就现居]?住在?|住在|(?:我们?|本人)是|我家在)[^，。,；！？\s]{0,8}$")
_ESTATE_GAP = re.compile(r"(?:小区)?[的里 ]?")  # between an estate and its building
_ENDS_LIKE_ESTATE = re.compile(r"(?:[园苑城府庭湾]|[^们个本]小区|新村)$")
_READ_CHARACTERS = 400


class KnownPlace(NamedTuple):
    """An estate, building or facility of the community; a facility has no `path`, and only a building an `estate`."""

    name: str
    path: str = ""
    estate: str = ""

    @property
    def full_name(self) -> str:
        """Return the name after its estate's: 稻香园3幢."""
        return self.estate + self.name.removeprefix(self.estate)


class CommunityPlaces(NamedTuple):
    """A community's name, and the places in it that a report may name."""

    community: str
    estates: Sequence[KnownPlace] = ()
    buildings: Sequence[KnownPlace] = ()
    facilities: Sequence[KnownPlace] = ()


class PlaceMention(NamedTuple):
    """A place that a report names, with the part of it (`detail`) and the words that name both (`wording`).

    `places` has several buildings if the words do not say which estate's is meant; `name` is then as it was said.
    """

    name: str
    detail: str
    wording: str
    places: tuple[KnownPlace, ...]

    @property
    def path(self) -> str:
        """Return the path of the one estate or building that is meant, or ""."""
        return self.places[0].path if len(self.places) == 1 else ""


def _read_building_number(match: re.Match[str] | None) -> tuple[str, bool] | None:
    """Return what 3幢, 三栋 and 3号楼 have in common, and 三组 has not."""
    return (normalize_address_number(match["number"]), bool(match["village_group"])) if match else None


def _build_mention(words: str, start: int, end: int, places: Sequence[KnownPlace]) -> PlaceMention:
    part = _DETAIL.match(words, end)
    detail = "".join(part.groups("")).replace(" ", "") if part else ""
    wording = words[start : part.end() if part else end]
    name = places[0].full_name if len(places) == 1 else words[start:end]
    return PlaceMention(name, detail, wording, tuple(places))


def _find_names(words: str, places: Sequence[KnownPlace]) -> Iterator[tuple[re.Match[str], list[KnownPlace]]]:
    """Yield each of these places' names in the words, with the places that bear it; 桂花园二期 is not also 桂花园."""
    names = sorted({place.name for place in places if len(place.name) > 1}, key=len, reverse=True)
    if names:
        for match in re.finditer("|".join(map(re.escape, names)), words):
            yield match, [place for place in places if place.name == match[0]]


def _find_buildings(words: str, buildings: Sequence[KnownPlace]) -> Iterator[tuple[re.Match[str], list[KnownPlace]]]:
    """Yield each building in the words, by number or else by name, with the buildings that it may mean."""
    numbers = {building: _read_building_number(_NUMBERED_BUILDING.search(building.name)) for building in buildings}
    for match in _NUMBERED_BUILDING.finditer(words):
        said_number = _read_building_number(match)
        yield match, [building for building in buildings if numbers[building] == said_number]
    yield from _find_names(words, [building for building in buildings if numbers[building] is None])


def _says_where_speaker_lives(words: str, start: int) -> bool:
    return _SAYS_HOME.search(words, 0, start) is not None


def _list_building_mentions(words: str, places: CommunityPlaces) -> Iterator[PlaceMention]:
    """Yield the buildings that the words name, each narrowed by the estate before it or by the only estate named."""
    estates = [match for match, _estates in _find_names(words, places.estates)]
    problem_estates = {match[0] for match in estates if not _says_where_speaker_lives(words, match.start())}
    community_names = (places.community, places.community.removesuffix("社区"))

    for match, namesakes in _find_buildings(words, places.buildings):
        start = match.start()
        if _says_where_speaker_lives(words, start):
            continue

        adjoining = [estate for estate in estates if _ESTATE_GAP.fullmatch(words, estate.end(), start)]
        is_in_unknown_estate = _ENDS_LIKE_ESTATE.search(words, 0, start) and not words[:start].endswith(community_names)
        if adjoining:
            start = adjoining[0].start()
            candidates = [building for building in namesakes if building.estate == adjoining[0][0]]
        elif is_in_unknown_estate:
            candidates = []
        elif len(problem_estates) == 1:
            candidates = [building for building in namesakes if building.estate in problem_estates]
        else:
            candidates = namesakes

        if candidates:
            yield _build_mention(words, start, match.end(), candidates)


def _list_named_mentions(words: str, places: Sequence[KnownPlace]) -> Iterator[PlaceMention]:
    for match, namesakes in _find_names(words, places):
        if not _says_where_speaker_lives(words, match.start()):
            yield _build_mention(words, match.start(), match.end(), namesakes[:1])


def find_place_mention(words: str, places: CommunityPlaces) -> PlaceMention | None:
    """Return the one building that a report is about, else its one facility, else its one estate; else None.

    A place that the speaker gives as her home is not where the problem is.

    >>> places = CommunityPlaces("桂花社区", buildings=[KnownPlace("3幢", "BG/GH/DX/3/", "稻香园")])
    >>> find_place_mention("三栋二单元四楼的灯不亮", places)[:2], find_place_mention("我住3幢，菜场的灯坏了", places)
    (('稻香园3幢', '二单元四楼'), None)
    """
    opening = words[:_READ_CHARACTERS]
    mentions_by_kind = (
        _list_building_mentions(opening, places),
        _list_named_mentions(opening, places.facilities),
        _list_named_mentions(opening, places.estates),
    )
    for kind_mentions in mentions_by_kind:
        mentions = list(kind_mentions)
        if len({mention.places for mention in mentions}) == 1:
            return mentions[0]
    return None


def remove_building_mentions(text: str, mention: PlaceMention | None) -> str:
    """Return a text without the place that was read from it, and without any numbered building.

    >>> remove_building_mentions("5幢二单元某户的老人没人照顾", None)
    '老人没人照顾'
    """
    if mention:
        text = text.replace(mention.wording, "")
    return _BUILDING_WITH_DETAIL.sub("", text).lstrip("的， ").removeprefix("某户").lstrip("的， ")
