"""Where a row of a hotline's list is about: a community by any of its names, a door, or words that are no door.

A row has three cells: `named` is its community, `spot` is where the problem is, and `home` is where the caller lives,
which counts only if there is no spot. The resolver returns a place, and the text to keep beside it (`where`).

The sub-district 百果街道 ("BG/") has the communities 桂花新村社区 (GH) and 银杏里社区 (YX).
GH has building 3 with door 201.
"""

from __future__ import annotations

import pytest

from mulin.apps.voice.imports.location_parser import LocationResolver
from mulin.core.gate import SYSTEM
from mulin.core.imports.plan import Wrong
from mulin.core.places.models import Place
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.mark.parametrize(
    ("named", "spot", "home", "path", "where"),
    [
        ("桂花新村", "3-201", "", "BG/GH/3/201/", "3-201"),
        ("桂花新村社区居委会", "小广场东边", "", "BG/GH/", "小广场东边"),
        ("浙江省百果街道银杏里社区", "", "", "BG/YX/", ""),
        ("GH", "3幢门口", "", "BG/GH/3/", "3幢门口"),
        ("GH", "3幢2楼", "", "BG/GH/3/", "3幢2楼"),
        ("GH", "三楼楼道", "", "BG/GH/", "三楼楼道"),
        ("桂花新村", "菜场东门", "3-201", "BG/GH/", "菜场东门"),
        ("桂花新村", "", "3-201", "BG/GH/3/201/", ""),  # a home that is a known door needs no text beside it
        ("桂花新村", "", "东门旁平房", "BG/GH/", "东门旁平房"),
        ("", "百果街道桂花新村社区3幢201室", "", "BG/GH/3/201/", "百果街道桂花新村社区3幢201室"),
        ("", "银杏里菜场", "", "BG/YX/", "银杏里菜场"),
        ("百果街道", "各个路口", "", "BG/", "各个路口"),
        ("", "银杏里路口", "", "BG/", "银杏里路口"),  # followed by 路, the short name is taken for a road's
    ],
)
def test_a_place_is_found_and_what_was_written_stays(
    world: World, *, named: str, spot: str, home: str, path: str, where: str
) -> None:
    place, kept_text = LocationResolver(by=SYSTEM, community=world.street).resolve_location(named, spot, home)
    assert (place.path, kept_text) == (path, where)


def test_the_chosen_community_is_meant_unless_the_address_names_another_in_full(world: World) -> None:
    resolver = LocationResolver(by=world.worker, community=world.gh)
    place, _where = resolver.resolve_location(named="", spot="银杏树下", home="")
    assert place == world.gh

    with pytest.raises(Wrong, match="您没有银杏里社区的登记权限"):
        resolver.resolve_location(named="", spot="银杏里社区门口", home="")


@pytest.mark.parametrize(
    ("named", "spot", "why"), [("", "小广场", "请填写所属社区"), ("梧桐社区", "", "未找到社区（村）“梧桐社区”")]
)
def test_a_row_of_no_community_is_sent_back(world: World, named: str, spot: str, why: str) -> None:
    with pytest.raises(Wrong, match=why):
        LocationResolver(by=SYSTEM, community=None).resolve_location(named, spot, home="")


def test_of_two_communities_that_match_the_one_with_the_longer_name_is_meant(world: World) -> None:
    Place.objects.create(
        kind="community", code="XC", path="BG/XC/", name="新村社区", name_key="新村社区", parent=world.street
    )

    resolver = LocationResolver(by=SYSTEM, community=world.street)
    place, _where = resolver.resolve_location(named="", spot="桂花新村社区门口", home="")
    assert place == world.gh


def test_the_street_takes_rows_that_name_no_community(world: World) -> None:
    resolver = LocationResolver(by=SYSTEM, community=world.street)
    place, where = resolver.resolve_location(named="", spot="3-201", home="")
    assert (place, where) == (world.street, "3-201")
