"""Announce a class, take 30 sign-ups from the group and post the draw: at most eight presses, each visit from 待办.

A `Walk` starts at the worker's task list (待办). Here each `follow`, `submit` and `copy_post` counts as one press, and
typing as none. Announcing takes 3 presses and posting the draw 2. The sign-ups take 3 if pasted, and 2 by QR code.
"""

from __future__ import annotations

from typing import Any

import pytest
from django.test import Client

from mulin.apps.culture.actions import lottery
from mulin.apps.culture.models import Activity
from mulin.core.dates import to_local_date
from mulin.core.people.models import Person
from mulin.core.records.days import record_missing_daily_checksums
from tests.apps.culture.activity_setup import add_neighbours, at_day_hour
from tests.browsers import signed_in
from tests.portal.test_everyday_tasks import Walk
from tests.world import build_world

pytestmark = pytest.mark.django_db


def copy_post(walk: Walk) -> str:
    button = walk.press("button", "复制文字")
    return str(walk.page.get_element_by_id(button.get("data-copy")).text)


def paste_the_list(worker: Client, _number: str, people: list[Person]) -> int:
    walk = Walk(worker)
    walk.follow("导入群接龙报名")
    lines = [f"{position}. {person.name} 3幢201 {person.phone}" for position, person in enumerate(people, 1)]
    walk.submit("下一步", text="\n".join(["#接龙", "手机课报名", *lines]))
    walk.submit("确认加入名单")
    return walk.presses


def sign_up_by_qr_code(worker: Client, number: str, people: list[Person]) -> int:
    for person in people:
        details = {"name": person.name, "door": "3-201", "phone": person.phone}
        response = Client().post(f"/activities/{number}/join/", details)
        assert response.status_code == 302

    walk = Walk(worker)
    walk.follow("核对扫码报名")
    walk.submit("确认")
    return walk.presses


@pytest.mark.parametrize(("take_sign_ups", "presses"), [(paste_the_list, 8), (sign_up_by_qr_code, 7)])
def test_class_is_announced_filled_and_its_draw_posted_in_few_presses(
    take_sign_ups: Any, presses: int, time_machine: Any
) -> None:
    world = build_world()
    people = add_neighbours(world.door, many=30)
    for index, person in enumerate(people):
        person.phone = f"139000020{index:02}"
    Person.objects.bulk_update(people, ["phone"])
    worker = signed_in("gh-worker", "worker", world.gh)

    announcing = Walk(worker)
    announcing.follow("发布活动")
    schedule = {"day": str(to_local_date(at_day_hour(days=5))), "starts": "9:00", "ends": "11:00", "spot": "二楼"}
    announcing.submit("发布活动", kind="course", title="手机课", places="20", **schedule)
    announcement = copy_post(announcing)
    assert "无需邻里卡" in announcement
    course = Activity.objects.get()

    sign_up_presses = take_sign_ups(worker, course.number, people)
    assert [sign_up.person for sign_up in course.sign_ups.filter(state="entered").order_by("pk")] == people

    # Signing up closes. The draw is seeded with that day's checksum of the public log, so it is made only in the night,
    # once the day has ended and its checksum is recorded.
    closing = at_day_hour(days=2, hour=17)
    night = at_day_hour(days=3, hour=0.1)
    morning = at_day_hour(days=3, hour=9)
    lottery.advance_due_lotteries(now=closing)
    record_missing_daily_checksums(to_local_date(night), now=night)
    lottery.advance_due_lotteries(now=night)

    time_machine.move_to(morning)
    posting = Walk(signed_in("gh-worker", "worker", world.gh))
    posting.follow("张贴抽签结果")
    post = copy_post(posting)

    # The post names the winners by their place in the pasted list, or else by their codes.
    winning_sign_ups = course.sign_ups.filter(state="in").order_by("pk")
    if take_sign_ups is paste_the_list:
        winners = "\n".join(f"{people.index(sign_up.person) + 1}. {sign_up.who}" for sign_up in winning_sign_ups)
    else:
        winners = "、".join(sorted(sign_up.code for sign_up in winning_sign_ups))

    assert "共 30 人报名，抽取 20 个名额" in post
    assert winners in post
    assert len(winning_sign_ups) == 20
    assert announcing.presses + sign_up_presses + posting.presses == presses

    posting.follow("张贴抽签结果")
    posting.submit("确认已张贴")
    assert Activity.objects.get().posted_on == to_local_date(morning)
