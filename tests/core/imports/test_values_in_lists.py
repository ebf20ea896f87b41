"""Doors, telephones, times and the names of places in a list: read as in a form, or sent back with the cause."""

from __future__ import annotations

import pytest

from mulin.apps.voice.models import Voice
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.people.models import Person
from mulin.core.places.actions import get_or_create_door
from tests import world
from tests.core.imports.test_deduplication import import_voices
from tests.core.imports.test_lists import import_text
from tests.core.street_setup import NOW, build

pytestmark = pytest.mark.django_db


def test_a_row_that_would_be_misread_is_sent_back_with_the_cause() -> None:
    build()
    cause_by_row = {
        "银杏村,6组1、2号,": "无法识别门牌“6组1、2号”",
        "银杏村,6组1号附1号,": "无法识别门牌",
        "GH,3栋东单元201,": "无法识别门牌",
        # What stands before the building is taken for an estate's name, and building 3 is in no such estate.
        "GH,某某区桂花路18号3幢201室,": "没有 3 幢（组）",
        "GH,3-201,999999195103050113": "身份证号",
        "GH,3-201,0571-880012": "“0571-880012”不是有效的电话号码",
    }
    rows = [f"甄{given_name},{row}\n" for given_name, row in zip("甲乙丙丁戊己", cause_by_row, strict=True)]

    plan = import_text("people", "姓名,社区,门牌,联系方式\n" + "".join(rows))

    assert len(plan.problems) == 6
    for cause, problem in zip(cause_by_row.values(), plan.problems, strict=True):
        assert cause in problem.what
    assert not Person.objects.exists()


def test_a_house_with_a_sub_number_is_not_its_neighbour() -> None:
    town = build()

    sub_number_plan = import_text("people", "姓名,门牌\n甄大海,6组52-1号\n禹春兰,6-53-7\n", community=town.yx)
    neighbour_plan = import_text("people", "姓名,门牌\n郦水根,6组7号\n", community=town.yx)

    assert not sub_number_plan.problems
    assert not neighbour_plan.problems
    assert dict(Person.objects.values_list("name", "place__name")) == {
        "甄大海": "6组52-1号",
        "禹春兰": "6组53-7号",
        "郦水根": "6组7号",
    }

    door = get_or_create_door(community=town.yx, text="6组54-7号", by=SYSTEM, now=NOW)
    assert door.name == "6组54-7号"


def test_a_committee_stands_for_its_place() -> None:
    town = build()
    place_index = PlaceIndex(doors=False)

    for name in ("银杏村委会", "银杏村民委员会", "银杏村村委会", "银杏村委"):
        assert place_index.get_community(name, "community") == town.yx
    for name in ("桂花新村社区居委会", "桂花新村居民委员会", "桂花新村社区党群服务中心"):
        assert place_index.find_place_by_name(name) == town.gh
    for name in ("村委会", "荷花村委会"):
        assert place_index.find_place_by_name(name) is None


def test_a_small_hour_is_asked_about_unless_the_list_has_a_24_hour_clock() -> None:
    gh = world.build_world().gh
    head = "受理时间,内容,电话\n"
    plan = import_voices(f"{head}2025/11/3 3:05,停水了,\n2025/11/3 9:10,停电了,999999195103050113\n", gh)

    assert "03:05 还是 15:05" in plan.problems[0].what
    assert "身份证号" in plan.problems[1].what

    # 15:10 shows that this list has a 24-hour clock.
    plan = import_voices(f"{head}2025/11/3 3:05,停水了,\n2025/11/3 15:10,停电了,\n", gh)

    assert not plan.problems
    heard_times = [f"{voice.heard_at.astimezone(ZONE):%H:%M}" for voice in Voice.objects.all()]
    assert sorted(heard_times) == ["03:05", "15:10"]
