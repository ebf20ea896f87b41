"""Cells of a residents' list that hold more than a name."""

from __future__ import annotations

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.imports.roll.name_cells import read_names_out_of_cells
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.people.models.residence import Dwelling
from tests.core.imports.import_runner import import_rows, prepare_draft
from tests.core.street_setup import NOW, build

pytestmark = pytest.mark.django_db


@pytest.fixture
def community():
    community = build().gh
    import_rows("people", "姓名,门牌\n高立群,3-101\n贺敏,3-102\n张伟,3-201\n阿依古丽,3-202\n", community=community)
    return community


def list_names():
    return list(Person.objects.order_by("pk").values_list("name", flat=True))


def test_only_what_is_no_part_of_the_name_is_dropped(community):
    names_by_cell = {
        "高立群🌹": "高立群",
        "高 立 群（党员）": "高立群",
        "3. 高立群": "高立群",
        "贺敏 党员": "贺敏",
        "张伟（租客）": "张伟",
        "贺敏（楼长）": "贺敏",
        "禹新来（党员）": "禹新来",
        "王𣑊芳🌹": "王𣑊芳",
    }
    namesakes = [
        "张伟（小）",
        "张伟（女）",
        "张伟(2)",
        "张伟②",
        "张伟(A)",
        "张伟（一）",
        "张伟（子）",
        "禹新来（老二）",
    ]
    rare_names = [
        "张伟\ue844",
        "张伟□",
        "张\ue844伟",
        "刘（王莹）",
        "阿依古丽 买买提",
        "Anne-Marie O'Neil",
        "欧阳 文 和",
    ]
    other_people = ["张伟（妻子）", "张伟（之子）", "张伟（母亲）", "张伟（家属）", "张伟（贺敏）"]
    refused_cells = ["填表人：张伟", "张伟？", "张伟、贺敏", "张伟*"]
    names_by_cell |= {cell: cell for cell in (*namesakes, *rare_names, *other_people, *refused_cells)}
    rows = [f"{cell},3-{door}" for door, cell in enumerate(names_by_cell, start=301)]

    draft = prepare_draft("people", "\n".join(["姓名,门牌", *rows]), community=community)

    names = [draft.get_row_text(line, "name") for line in draft.sheet.lines]
    assert dict(zip(names_by_cell, names, strict=True)) == names_by_cell


def test_residents_are_found_and_namesakes_stay_apart(community):
    namesakes = ["张伟（大）", "张伟（小）", "张伟（老三）"]
    roll = "姓名,门牌\n高立群🌹,3-101\n贺敏（党员）,3-102\n" + "".join(f"{name},3-201\n" for name in namesakes)

    assert prepare_draft("people", roll, community=community).sheet.told == (
        "姓名旁的符号和附注不导入：第 2、3 行。",
        "姓名带有附注，按原样读取，不视为已登记的同名居民：第 4、5、6 行。如为同一人，请删除附注后重新上传。",
    )
    assert import_rows("people", roll, community=community) == (3, 0, 2)
    assert import_rows("people", roll, community=community) == (0, 0, 5)
    assert list_names() == ["高立群", "贺敏", "张伟", "阿依古丽", *namesakes]


def test_a_stored_name_matches_itself_and_stays(community):
    add_person(name="贺敏（党员）", place=community, by=SYSTEM, now=NOW)

    assert import_rows("people", "姓名,门牌\n贺敏(党员),3-102\n", community=community) == (0, 1, 0)
    assert list_names() == ["高立群", "贺敏", "张伟", "阿依古丽", "贺敏（党员）"]


def test_details_households_and_owners_follow_the_name_that_was_read(community):
    roll = "姓名,门牌,性别,户主姓名,房东\n高立群🌹,3-101,男,高立群🌹,高立群🌹\n禹新来,3-101,女,禹新来,\n"

    assert import_rows("people", roll, community=community) == (1, 1, 0)
    assert import_rows("people", roll, community=community) == (0, 0, 2)
    assert Person.objects.get(name="高立群").household != Person.objects.get(name="禹新来").household
    assert Dwelling.objects.get().owner == Person.objects.get(name="高立群")


def test_an_owner_is_known_by_her_door_her_telephone_or_another_flat(community):
    import_rows("people", "姓名,门牌,电话\n高立群,3-101,13800000001\n贺敏,3-102,13800000002\n", community=community)
    rows = [
        "姓名,门牌,房东,房东电话",
        "高立群,3-101,高立群,13900000009",
        "孙一,3-301,贺敏,13800000002",
        "孙二,3-302,张伟,",
        "孙三,3-303,张伟,",
    ]
    import_rows("people", "\n".join(rows), community=community)
    import_rows("people", "姓名,门牌,房东\n张伟,3-201,张伟\n", community=community)

    owners = Dwelling.objects.order_by("door__path").values_list("owner__name", "owner__guest")
    assert list(owners) == [("高立群", False), ("张伟", False), ("贺敏", False), ("张伟", True), ("张伟", True)]
    assert Person.with_guests.filter(guest=True).count() == 1


def test_plain_names_cause_no_query(community, django_assert_num_queries):
    draft = prepare_draft("people", "姓名\n高立群\n贺  敏\n阿依古丽·买买提\nLi Ming\n𠮷野𣑊\n", community=community)

    with django_assert_num_queries(0):
        read_names_out_of_cells(draft)


def test_a_remark_joined_to_a_name_is_dropped_at_her_door(community):
    roll = "姓名,楼栋,门牌\n贺敏党员,3,102\n楼道长高立群,3,101\n"

    assert prepare_draft("people", roll, community=community).sheet.told == ("姓名旁的符号和附注不导入：第 2、3 行。",)
    assert import_rows("people", roll, community=community) == (0, 0, 2)


def test_a_longer_name_stays_unless_the_row_certainly_means_the_resident(community):
    import_rows("people", "姓名,门牌,出生年\n卓玛,3-301,1970\n央宗,3-302,1971\n", community=community)
    rows = ["贺敏党员,3-201,", "格桑卓玛,3-301,2001", "张伟妻子,3-201,", "次仁央宗,3-302,", "央宗,3-302,1971"]

    draft = prepare_draft("people", "\n".join(["姓名,门牌,出生年", *rows]), community=community)

    assert [draft.get_row_text(line, "name") for line in draft.sheet.lines] == [row.split(",")[0] for row in rows]
    assert draft.sheet.told == (
        "姓名带有附注，按原样读取，不视为已登记的同名居民：第 2、3、4 行 等 4 行。如为同一人，请删除附注后重新上传。",
    )
