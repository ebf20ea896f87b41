import itertools
from dataclasses import replace

import pytest

from mulin.engines import siting
from mulin.engines.siting import Room, Wish

ROOMS = [
    Room("lib", "图书室", "quiet", 60, 300, 30, sessions=1, priority=3),
    Room("choir", "合唱室", "quiet", 50, 120, 15, priority=2),
    Room("clinic", "诊室", "clinic", 40, 80, 60, sessions=2, priority=5),
    Room("help", "家政服务点", "desk", 20, 60, 40, priority=2),
]
WISHES = [
    Wish("老人", "lib", "上午", 60),
    Wish("老人", "choir", "下午", 50),
    Wish("老人", "clinic", "上午", 10),
    Wish("孩子", "lib", "下午", 40),
    Wish("村里", "clinic", "下午", 8),
    Wish("村里", "help", "上午", 12),
]


def test_time_sharing_makes_one_room_do_for_two():
    unshared_rooms = [replace(room, share=room.code) for room in ROOMS]
    shared_plan, unshared_plan = (siting.programme({"centre": 250}, rooms, WISHES) for rooms in (ROOMS, unshared_rooms))

    assert shared_plan.proven
    assert shared_plan.unmet < unshared_plan.unmet
    assert siting.check_programme({"centre": 250}, ROOMS, WISHES, shared_plan) == []
    assert siting.check_programme({"centre": 250}, unshared_rooms, WISHES, unshared_plan) == []


def test_no_division_of_a_small_centre_serves_more():
    rooms = [Room("a", "甲", "a", 2, 6, 10, priority=3), Room("b", "乙", "b", 1, 6, 20, priority=4)]
    wishes = [Wish("x", "a", "早", 5), Wish("y", "b", "早", 4), Wish("x", "a", "晚", 2)]
    plan = siting.programme({"c": 7}, rooms, wishes)
    best = 10**9
    for area_a, area_b in itertools.product(range(8), repeat=2):
        if area_a + area_b > 7:
            continue
        served_a_early = min(5, min(area_a, 6) if area_a >= 2 else 0)
        served_a_late = min(2, min(area_a, 6) if area_a >= 2 else 0)
        served_b = min(4, area_b // 2 if area_b >= 1 else 0)
        best = min(best, 3 * (5 - served_a_early) + 3 * (2 - served_a_late) + 4 * (4 - served_b))

    assert (plan.unmet, plan.lower_bound, plan.proven) == (best, best, True)


def test_no_room_is_larger_than_its_guests_need():
    plan = siting.programme({"centre": 5000}, ROOMS, WISHES)

    assert plan.unmet == 0
    # 60 people, 3 square metres each; in the afternoon 40 read and 50 sing.
    assert plan.offered["centre", "lib", "上午"] == 180
    assert plan.area == {("centre", "quiet"): 195, ("centre", "clinic"): 60, ("centre", "desk"): 48}


def test_people_only_go_where_they_can_walk():
    reach = {"老人": ["near"], "孩子": ["near", "far"], "村里": ["far"]}
    sites = {"near": 300, "far": 200}
    plan = siting.programme(sites, ROOMS, WISHES, reach=reach)

    assert siting.check_programme(sites, ROOMS, WISHES, plan, reach=reach) == []
    assert all(site in reach[WISHES[number].who] for number, site in plan.served)

    single_site_plan = siting.programme(sites, ROOMS, WISHES, reach=reach, p=1)
    assert len(single_site_plan.sites) == 1
    assert single_site_plan.unmet > plan.unmet


def test_checker_reports_every_kind_of_forgery():
    plan = siting.programme({"centre": 250}, ROOMS, WISHES)
    key = next(iter(plan.offered))
    number, site = next(iter(plan.served))

    def list_faults(candidate):
        return siting.check_programme({"centre": 250}, ROOMS, WISHES, candidate)

    assert any("算错" in fault for fault in list_faults(replace(plan, unmet=plan.unmet - 1)))
    assert any("不在允许" in fault for fault in list_faults(replace(plan, offered={**plan.offered, key: 9999})))
    assert any("比建的多" in fault for fault in list_faults(replace(plan, area={})))
    assert any("坐不下" in fault for fault in list_faults(replace(plan, served={**plan.served, (number, site): 500})))
    assert any("排的人" in fault for fault in list_faults(replace(plan, served={**plan.served, (number, site): 500})))
    assert any("场次" in fault for fault in list_faults(replace(plan, offered={})))
    assert any("没有启用" in fault for fault in list_faults(replace(plan, sites=())))


@pytest.mark.parametrize(
    ("sites", "rooms", "wishes", "kind", "message"),
    [
        ({"c": 90}, ROOMS, WISHES, siting.TooLittleRoom, "至少要 100 平方米，地点一共只有 90 平方米"),
        ({}, ROOMS, WISHES, siting.BadCosts, "至少要有一个地点"),
        ({"c": 0}, ROOMS, WISHES, siting.BadCosts, "没有面积"),
        ({"c": 500}, ROOMS[1:], WISHES, siting.BadCosts, "房间 lib 不存在"),
        ({"c": 500}, [*ROOMS, ROOMS[0]], WISHES, siting.BadCosts, "编号一样"),
        ({"c": 500}, ROOMS, [Wish("x", "lib", "早", -1)], siting.BadCosts, "负数"),
        ({"c": 500}, [replace(ROOMS[0], sessions=9)], WISHES[:1], siting.Impossible, "只够 1 场"),
        ({"c": 500}, [replace(ROOMS[0], least_m2=400)], WISHES[:1], siting.BadCosts, "不对"),
    ],
)
def test_invalid_programme_is_refused(sites, rooms, wishes, kind, message):
    with pytest.raises(kind, match=message):
        siting.programme(sites, rooms, wishes)
