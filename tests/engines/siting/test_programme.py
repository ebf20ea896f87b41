"""Dividing the area of community centres among rooms and time slots.

Sites are given as {code: square metres}. A `Wish` says who wants which room in which slot, and how many they are. A
plan's `unmet` is the number of people left without a place, each counted as often as the room's `priority`.

Rooms with the same `share` draw on one area. `sessions` is the number of slots in which a room must be offered, with at
least `least_m2`. Despite its name, `dm2_per_person` is in tenths of a square metre, so 30 means 3 square metres.
"""

import itertools
from dataclasses import replace

import pytest

from mulin.engines import siting
from mulin.engines.siting import Room, Wish

ROOMS = [
    Room("lib", "图书室", share="quiet", least_m2=60, most_m2=300, dm2_per_person=30, sessions=1, priority=3),
    Room("choir", "合唱室", share="quiet", least_m2=50, most_m2=120, dm2_per_person=15, priority=2),
    Room("clinic", "诊室", share="clinic", least_m2=40, most_m2=80, dm2_per_person=60, sessions=2, priority=5),
    Room("help", "家政服务点", share="desk", least_m2=20, most_m2=60, dm2_per_person=40, priority=2),
]
WISHES = [
    Wish("老人", "lib", "上午", people=60),
    Wish("老人", "choir", "下午", people=50),
    Wish("老人", "clinic", "上午", people=10),
    Wish("孩子", "lib", "下午", people=40),
    Wish("村里", "clinic", "下午", people=8),
    Wish("村里", "help", "上午", people=12),
]


def test_time_sharing_makes_one_room_do_for_two():
    unshared_rooms = [replace(room, share=room.code) for room in ROOMS]
    shared_plan = siting.programme({"centre": 250}, ROOMS, WISHES)
    unshared_plan = siting.programme({"centre": 250}, unshared_rooms, WISHES)

    assert shared_plan.proven
    assert shared_plan.unmet < unshared_plan.unmet
    assert siting.check_programme({"centre": 250}, ROOMS, WISHES, shared_plan) == []
    assert siting.check_programme({"centre": 250}, unshared_rooms, WISHES, unshared_plan) == []


def test_no_division_of_a_small_centre_serves_more():
    room_a = Room("a", "甲", share="a", least_m2=2, most_m2=6, dm2_per_person=10, priority=3)
    room_b = Room("b", "乙", share="b", least_m2=1, most_m2=6, dm2_per_person=20, priority=4)
    wishes = [Wish("x", "a", "早", people=5), Wish("y", "b", "早", people=4), Wish("x", "a", "晚", people=2)]
    plan = siting.programme({"c": 7}, [room_a, room_b], wishes)

    # Try every division of the 7 square metres. A guest takes 1 of them in room a and 2 in room b.
    best = 10**9
    for area_a, area_b in itertools.product(range(8), repeat=2):
        if area_a + area_b > 7:
            continue
        seats_a = min(area_a, room_a.most_m2) if area_a >= room_a.least_m2 else 0
        seats_b = area_b // 2 if area_b >= room_b.least_m2 else 0
        unserved_a = max(5 - seats_a, 0) + max(2 - seats_a, 0)  # early and late
        unserved_b = max(4 - seats_b, 0)
        best = min(best, room_a.priority * unserved_a + room_b.priority * unserved_b)

    assert (plan.unmet, plan.lower_bound, plan.proven) == (best, best, True)


def test_no_room_is_larger_than_its_guests_need():
    """Each room is just large enough for its fullest slot."""
    plan = siting.programme({"centre": 5000}, ROOMS, WISHES)

    assert plan.unmet == 0
    assert plan.offered["centre", "lib", "上午"] == 180  # 60 readers at 3 square metres
    assert plan.area == {
        ("centre", "quiet"): 195,  # in the afternoon, 40 readers at 3 and 50 singers at 1.5 = 120 + 75
        ("centre", "clinic"): 60,  # 10 people at 6
        ("centre", "desk"): 48,  # 12 people at 4
    }


def test_people_only_go_where_they_can_walk():
    reach = {"老人": ["near"], "孩子": ["near", "far"], "村里": ["far"]}
    sites = {"near": 300, "far": 200}
    plan = siting.programme(sites, ROOMS, WISHES, reach=reach)

    assert siting.check_programme(sites, ROOMS, WISHES, plan, reach=reach) == []
    for wish_number, site in plan.served:
        assert site in reach[WISHES[wish_number].who]

    single_site_plan = siting.programme(sites, ROOMS, WISHES, reach=reach, p=1)  # `p` is how many sites may be used
    assert len(single_site_plan.sites) == 1
    assert single_site_plan.unmet > plan.unmet


def test_checker_reports_every_kind_of_forgery():
    plan = siting.programme({"centre": 250}, ROOMS, WISHES)
    first_offer = next(iter(plan.offered))
    first_served = next(iter(plan.served))
    oversized_offer = {**plan.offered, first_offer: 9999}
    too_many_served = {**plan.served, first_served: 500}

    def describe_faults(**forged_fields):
        faults = siting.check_programme({"centre": 250}, ROOMS, WISHES, replace(plan, **forged_fields))
        return "\n".join(faults)

    assert "计算有误" in describe_faults(unmet=plan.unmet - 1)
    assert "不在允许" in describe_faults(offered=oversized_offer)
    assert "超过建设面积" in describe_faults(area={})
    assert "无法容纳" in describe_faults(served=too_many_served)
    assert "安排人数" in describe_faults(served=too_many_served)
    assert "场次" in describe_faults(offered={})
    assert "未启用" in describe_faults(sites=())


@pytest.mark.parametrize(
    ("sites", "rooms", "wishes", "kind", "message"),
    [
        # The library and the clinic must be offered, and share no area: 60 + 40 = 100.
        ({"c": 90}, ROOMS, WISHES, siting.TooLittleRoom, "至少需要 100 平方米，各地点合计仅有 90 平方米"),
        ({}, ROOMS, WISHES, siting.BadCosts, "至少需要一个地点"),
        ({"c": 0}, ROOMS, WISHES, siting.BadCosts, "缺少面积"),
        ({"c": 500}, ROOMS[1:], WISHES, siting.BadCosts, "房间 lib 不存在"),
        ({"c": 500}, [*ROOMS, ROOMS[0]], WISHES, siting.BadCosts, "编号重复"),
        ({"c": 500}, ROOMS, [Wish("x", "lib", "早", -1)], siting.BadCosts, "负数"),
        # One slot at one site allows one session, not nine.
        ({"c": 500}, [replace(ROOMS[0], sessions=9)], WISHES[:1], siting.Impossible, "最多可安排 1 场"),
        ({"c": 500}, [replace(ROOMS[0], least_m2=400)], WISHES[:1], siting.BadCosts, "有误"),
    ],
)
def test_invalid_programme_is_refused(sites, rooms, wishes, kind, message):
    with pytest.raises(kind, match=message):
        siting.programme(sites, rooms, wishes)
