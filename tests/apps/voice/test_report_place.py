"""The place that is read from a report's words."""

from __future__ import annotations

import pytest

from mulin.apps.voice.queries.report_place import CommunityPlaces, find_place_mention
from mulin.core.places.gazetteer import Gazetteer
from mulin.core.places.models import Kind, Place

ESTATES = {"DX/": "稻香园", "DE/": "稻香园二期", "GY/": "桂花园"}
BUILDINGS = {"DX/3/": "3幢", "DE/3/": "3幢", "GY/3/": "桂花园3号楼", "DX/12/": "12幢", "GY/J/": "敬老楼", "6/": "六组"}


def build_places() -> CommunityPlaces:
    places = [Place(pk=1, kind=Kind.COMMUNITY, path="BG/GH/", name="桂花新村社区")]
    for pk, (path, name) in enumerate((ESTATES | BUILDINGS).items(), start=2):
        place = Place(pk=pk, kind=Kind.COMPOUND, path=f"BG/GH/{path}", code=path.split("/")[-2], name=name)
        if path in BUILDINGS:
            place.kind = Kind.BUILDING
            place.area_name = ESTATES.get(path[:3], "桂花新村社区")
        places.append(place)
    return CommunityPlaces(Gazetteer(places), facilities=["桂花菜场"])


PLACES = build_places()


@pytest.mark.parametrize(
    ("words", "location", "path"),
    [
        ("稻香园3幢二单元四楼的楼道灯不亮了", "稻香园3幢二单元四楼", "DX/3/"),
        ("稻香园二期的三栋楼下积水", "稻香园二期3幢楼下", "DE/3/"),
        ("桂花园里路灯坏了，就在3幢东侧", "桂花园3号楼东侧", "GY/3/"),
        ("十二号楼302门口漏水", "稻香园12幢", "DX/12/"),
        ("桂花新村12幢漏水", "稻香园12幢", "DX/12/"),
        ("敬老楼门口有坑", "桂花园敬老楼门口", "GY/J/"),
        ("6组的路断了", "六组", "6/"),
        ("我住稻香园3幢，12幢的灯坏了", "稻香园12幢", "DX/12/"),
        ("我是稻香园3幢的，桂花菜场东门很臭", "桂花菜场东门", ""),
        ("稻香园北门的道闸坏了", "稻香园北门", "DX/"),
        ("稻香园3幢和12幢之间有坑", "稻香园", "DX/"),
        ("我是稻香园的业主，装水表被多收了三百元", "稻香园", "DX/"),
        ("本人是稻香园二期住户，3幢的灯坏了", "稻香园二期3幢", "DE/3/"),
        ("我是稻香园的业主，桂花菜场东门很臭", "桂花菜场东门", ""),
        ("3幢二单元的灯坏了", "3幢二单元", ""),
        ("我住稻香园，3幢的灯坏了", "3幢", ""),
    ],
)
def test_the_place_is_read_by_the_communitys_own_names(words: str, location: str, path: str) -> None:
    mention = find_place_mention(words, PLACES)

    assert mention is not None
    assert (mention.name + mention.detail, mention.path.removeprefix("BG/GH/")) == (location, path)


@pytest.mark.parametrize(
    "words",
    [
        "我家住在稻香园12幢，路灯坏了",
        "阳光花园12幢漏水",
        "112幢漏水",
        "沁园小区b12栋车位被占",
        "B-12栋漏水",
        "沁园小区的12栋漏水",
        "沁园二期12栋漏水",
        "6幢漏水",
        "十二楼的灯坏了",
        "",
    ],
)
def test_no_place_is_guessed(words: str) -> None:
    assert find_place_mention(words, PLACES) is None
