"""Renamed and renumbered places: today's name wins, and a former one is still understood."""

from __future__ import annotations

from typing import Any

import pytest
from django.utils import timezone

from mulin.core.access.actions.grids import create_grid
from mulin.core.gate import SYSTEM
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.people.actions import add_person
from mulin.core.people.changes.households import create_household
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.models import Person
from mulin.core.places.actions import add_place, get_or_create_door, rename_place
from mulin.core.places.mentions import find_places_in_lines
from mulin.core.places.models import Place
from mulin.core.places.queries import find_place_by_address, list_plate_paths
from mulin.core.records.models import Entry
from mulin.core.refusals import Refusal
from tests.new_street import NewStreet, list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture


def as_system() -> dict[str, Any]:
    return {"by": SYSTEM, "now": timezone.now()}


def add(parent: str, kind: str, code: str, name: str) -> Place:
    parent_place = Place.objects.get(path=parent)
    return add_place(parent=parent_place, kind=kind, code=code, name=name, by=SYSTEM, now=timezone.now())


def rename(path: str, *names: str) -> None:
    for name in names:
        rename_place(place=Place.objects.get(path=path), name=name, by=SYSTEM, now=timezone.now())


def read_everywhere(text: str) -> set[str]:
    """Return the paths as which a search, a form, an import and a pasted line read an address."""
    community = Place.objects.get(path="BG/GH/")
    ((span,),) = find_places_in_lines([f"贺丽 {text} 13800000001"], community.path)
    return {
        find_place_by_address(community.path, text).path,
        get_or_create_door(community=community, text=text, by=SYSTEM, now=timezone.now()).path,
        PlaceIndex().resolve_address(community, text, "door").path,
        *span.paths,
    }


@pytest.fixture
def renumbered(street: NewStreet) -> NewStreet:
    """2幢 and 3幢 have become 3幢 and 4幢."""
    add("BG/GH/", "building", "2", "2幢")
    add("BG/GH/2/", "door", "102", "2-102")
    rename("BG/GH/3/", "4幢")
    rename("BG/GH/2/", "3幢")
    return street


def test_a_renumbering_shows_what_it_touches_warns_of_a_used_name_and_is_taken_back(street: NewStreet) -> None:
    add("BG/GH/", "building", "2", "2幢")
    create_grid(community=street.community, name="第一网格", places=[Place.objects.get(path="BG/GH/3/")], **as_system())

    form = street.open("/desk/buildings/").follow("3幢").follow("编辑楼栋")
    assert "在住居民 11 门牌 11 网格 1 “3幢”：记为曾用名，填写或导入时仍指这里。" in form.text
    form.submit(name="4幢")

    form = street.open("/desk/buildings/").follow("2幢").follow("编辑楼栋")
    assert "其他地点的曾用名：3幢（现4幢）。" in form.text
    building_page = form.submit(name="3幢")
    assert "“3幢”是4幢的曾用名" in building_page.tree.text_content()

    form = building_page.follow("变更登记").follow("更名或重新编号")
    assert "“3幢”：4幢也用过这一名称，填写或导入时会询问是哪一处。 “2幢”：记为曾用名" in form.text

    building_page.follow("变更登记").follow("撤销变更").submit()
    assert Place.objects.filter(path="BG/GH/2/", name="2幢", former_names="").exists()


def test_two_buildings_swap_their_numbers_and_nobody_is_filed_in_between(street: NewStreet) -> None:
    other = add("BG/GH/", "building", "2", "2幢")

    saved = street.open("/desk/buildings/").follow("3幢").follow("编辑楼栋").submit(name="2幢")
    assert "“2幢”已有另一处在用" in saved.tree.text_content()
    assert "有多个地点相符" in street.open("/desk/people/new/", "worker").send(name="贺丽", door="2幢102").text

    street.open(f"/desk/buildings/{other.uuid}/").follow("编辑楼栋").submit(name="3幢")
    assert read_everywhere("2幢102") == {"BG/GH/3/102/"}


def test_a_bare_number_is_read_by_todays_numbers(renumbered: NewStreet) -> None:
    add_person(name="贺敏", place=Place.objects.get(path="BG/GH/2/102/"), **as_system())
    rename("BG/GH/3/101/", "4幢2单元105")

    def read_homes(*lines: str) -> list[tuple[str, ...]]:
        return [line.mentions[0].place_paths for line in read_lines(lines, "BG/GH/")]

    assert read_homes("贺敏 3102", "贺敏 4102", "贺敏 2102") == [
        ("BG/GH/2/102/",),
        ("BG/GH/3/102/",),
        ("BG/GH/2/102/",),
    ]
    assert read_homes("段建军 3103", "段建军 103") == [(), ("BG/GH/3/103/",)]
    assert set(read_homes("高立群 2105", "高立群 4105", "高立群 4101")) == {("BG/GH/3/101/",)}


def test_a_newcomer_lands_at_the_door_that_is_shown(renumbered: NewStreet) -> None:
    renumbered.open("/desk/people/new/", "worker").submit(name="贺丽", door="3幢102")

    assert Person.objects.get(name="贺丽").place_path == "BG/GH/2/102/"
    assert Place.objects.get(path="BG/GH/2/102/").name == "3幢102"
    assert read_everywhere("3-102") == {"BG/GH/2/102/"}
    assert read_everywhere("4栋102室") == {"BG/GH/3/102/"}


def test_a_former_number_is_understood_until_a_new_building_takes_it(renumbered: NewStreet) -> None:
    assert read_everywhere("2幢102") == {"BG/GH/2/102/"}

    building = add("BG/GH/", "building", "2", "2幢")
    add(building.path, "door", "102", "102")

    assert read_everywhere("2幢102") == {"BG/GH/2~2/102/"}
    with pytest.raises(Refusal, match="已有代号 2"):
        add("BG/GH/", "building", "2", "2号楼")


def test_a_former_number_of_two_buildings_is_asked_about(renumbered: NewStreet) -> None:
    rename("BG/GH/2/", "5幢")

    page = renumbered.open("/desk/people/new/", "worker").send(name="贺丽", door="3幢102")

    assert "有多个地点相符：5幢、4幢" in page.text
    assert not Person.objects.filter(name="贺丽").exists()


def test_doors_that_swap_their_numbers_are_read_by_todays(street: NewStreet) -> None:
    rename("BG/GH/3/101/", "3幢102")
    rename("BG/GH/3/102/", "101")
    rename("BG/GH/3/103/", "3幢104", "3幢105")

    assert read_everywhere("3-102") == read_everywhere("3幢102") == {"BG/GH/3/101/"}
    assert read_everywhere("3栋101室") == {"BG/GH/3/102/"}
    assert read_everywhere("3-103") == read_everywhere("3-104") == read_everywhere("3-105") == {"BG/GH/3/103/"}


def test_former_names_of_estates_and_named_buildings_are_understood(street: NewStreet) -> None:
    add("BG/GH/", "compound", "DX", "稻香园")
    add("BG/GH/DX/", "building", "J", "敬老楼")
    add("BG/GH/DX/J/", "door", "201", "201")
    rename("BG/GH/DX/", "金穗园")
    rename("BG/GH/DX/J/", "颐养楼")
    rename("BG/GH/", "丹桂社区")

    assert read_everywhere("稻香园敬老楼201") == read_everywhere("金穗园颐养楼201") == {"BG/GH/DX/J/201/"}
    assert PlaceIndex().get_community("桂花社区", "community").path == "BG/GH/"


def test_a_mistaken_name_can_be_taken_back(street: NewStreet) -> None:
    rename("BG/GH/3/", "13幢", "3幢")
    assert find_place_by_address("BG/GH/", "13幢101") is None

    rename("BG/GH/3/", "14幢", "4幢")
    street.open("/desk/buildings/").follow("4幢").follow("编辑楼栋").submit(former_names="3幢")

    assert find_place_by_address("BG/GH/", "14幢101") is None
    assert Place.objects.get(path="BG/GH/3/").list_former_names() == ["3幢"]


def test_a_renaming_is_in_the_register_without_a_doors_name(street: NewStreet) -> None:
    rename("BG/GH/3/", "4幢", "4幢")
    rename("BG/GH/3/101/", "高立群家")

    building_entry, door_entry = Entry.objects.filter(verb="place.renamed").order_by("seq")
    assert "3幢 → 4幢" in building_entry.payload
    assert "高立群" not in door_entry.payload
    assert list_verify_findings() == []


def test_a_door_is_kept_private_under_each_of_its_numbers(renumbered: NewStreet) -> None:
    assert list_plate_paths(["BG/GH/3/102/"]) == {"3/102/", "4/102/"}


def test_the_list_and_the_page_count_two_households_at_one_door_alike(street: NewStreet) -> None:
    door = Place.objects.get(path="BG/GH/3/101/")
    add("BG/GH/3/", "door", "501", "501")
    lodger = {"name": "贺丽", "place": door, "place_path": door.path, "added_at": timezone.now()}
    Person.objects.create(household=create_household(door), **lodger)

    buildings = street.open("/desk/buildings/")

    assert [cell.text_content().strip() for cell in buildings.main.xpath(".//tbody//td")][-3:] == ["12", "12", "12"]
    assert "已登记门牌 12 个 · 12 户 12 人" in buildings.follow("3幢").text
