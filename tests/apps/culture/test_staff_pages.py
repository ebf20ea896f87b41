"""The workbench pages of activities, associations and lessons: lists, next steps and exports."""

from __future__ import annotations

from uuid import uuid4

import pytest
import time_machine
from django.utils import timezone

from mulin.apps.culture.actions import lottery
from mulin.apps.culture.models import Association, SignUp
from mulin.core.access.models import Look
from tests.apps.culture.activity_setup import Class, at, neighbours
from tests.apps.culture.test_activity_pages import with_card
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.staff_pages import read_filled_button, read_rows
from tests.world import build


@pytest.fixture
def world(db):
    return build()


@pytest.fixture
def worker(world):
    return signed_in("gh-worker", "worker", world.gh)


def test_sign_ups_are_typed_one_after_another_and_one_of_a_party_cancels(world, worker):
    course = Class(world.gh)
    names = f"/desk/activities/{course.number}/sign-ups/"
    assert read_filled_button(worker.get(f"/desk/activities/{course.number}/").text) == ("登记报名", f"{names}?do=come")
    page = worker.post(names, {"do": "come", "who": "王桂芳", "others": "小宝，不在册"}, follow=True).text
    child = SignUp.objects.get(name="小宝")
    assert (f"slip.pdf?code={child.code}" in page, 'name="who"' in page) == (True, True)
    assert worker.post(f"{names}?code={child.code}", {"do": "give_back", "only": child.uuid}).status_code == 302
    assert [row[:3:2] for row in read_rows(worker.get(names).text)] == [
        ["王桂芳", "已录取"],
        ["小宝 同行 来宾", "已退出"],
    ]
    assert worker.get(names, {"code": "no such"}).status_code == 404


def test_the_page_that_withdraws_a_sign_up_names_the_person_and_the_activity(world, worker):
    course = Class(world.gh)
    names = f"/desk/activities/{course.number}/sign-ups/"
    worker.post(names, {"do": "come", "who": "王桂芳"})

    page = worker.get(names, {"code": SignUp.objects.get().code, "do": "give_back"}).text

    form = page[page.index('name="do" value="give_back"') :].partition("</form>")[0]
    assert "<dd>手机课</dd>" in form
    assert "<dd>王桂芳</dd>" in form
    assert "退出报名</button>" in form
    assert "取消报名" not in form


def test_a_freed_place_is_offered_and_accepted_on_the_record(world, worker):
    course = Class(world.gh, day=-2, seats=1)
    course.sign(*neighbours(world.door, 2))
    course.draw()
    winner, waiting = (SignUp.objects.get(state=state) for state in ("in", "waiting"))
    names = f"/desk/activities/{course.number}/sign-ups/"
    assert read_filled_button(worker.get(f"/desk/activities/{course.number}/").text)[0] == "张贴抽签结果"
    worker.post(f"{names}?code={winner.code}", {"do": "give_back"})
    label, href = read_filled_button(worker.get(names, {"code": waiting.code}).text)
    assert (label, worker.post(href, {"do": "accept"}).status_code) == ("确认递补", 302)
    assert [row[0] for row in read_rows(worker.get(names, {"state": "in"}).text)] == [waiting.who]


def test_staff_export_the_sign_ups_logged_and_a_resident_leader_does_not(world, worker):
    course = Class(world.gh, day=-3, leader=world.li)
    course.sign(world.wang)
    names = f"/desk/activities/{course.number}/sign-ups/"
    assert worker.get(names, {"save": "csv"}).text.splitlines()[1].startswith("王桂芳,")
    assert list(Look.objects.values_list("subject", flat=True)) == [world.wang.uuid]
    leader = with_card(world.li)
    for path in (f"{names}?save=csv", f"{names}?do=come", "/desk/activities/"):
        answer = leader.get(path)
        assert "base.html" in [one.name for one in answer.templates]
        assert "拨打" not in answer.text


def test_a_session_that_is_over_leads_straight_to_its_roll(world):
    course = Class(world.gh)
    course.sign(world.wang)
    with time_machine.travel(at(30)):
        lottery.advance_due_lotteries(now=timezone.now())
        worker = signed_in("gh-worker", "worker", world.gh)
        assert read_rows(worker.get("/desk/activities/").text) == []
        assert read_rows(worker.get("/desk/activities/?over=1&kind=course").text)[0][1] == "已结束"
        label, href = read_filled_button(worker.get(f"/desk/activities/{course.number}/").text)
        assert (label, f'name="m-{world.wang.uuid.hex}"' in worker.get(href).text) == ("录入点名册", True)


def test_no_page_of_an_activity_sends_a_query_per_row(world, worker):
    course = Class(world.gh, day=-3, dates=5, helpers=2)
    course.sign(*neighbours(world.door, 6))
    for end in ("", f"{course.number}/", f"{course.number}/1/", f"{course.number}/sign-ups/"):
        with no_query_per_row():
            assert worker.get(f"/desk/activities/{end}").status_code == 200
    assert len(read_rows(worker.get("/desk/activities/?only=helpers&from=2000-01-01").text)) == 1


def test_an_association_names_its_next_step_for_each_role(world, worker):
    about = {"name": "合唱队", "kind": "culture", "field": "leisure", "purpose": "唱歌", "founders": "neighbours"}
    keep = worker.post("/desk/associations/", about | {"place": "BG/GH/", "leader": "李志强", "key": uuid4().hex}).url
    page = worker.get(keep).text
    assert (read_filled_button(page)[0], "再增加 9 名成员" in page) == ("新增成员", True)
    worker.post(keep, {"do": "admit", "names": "、".join(one.name for one in neighbours(world.door, 9))})
    assert read_filled_button(worker.get(keep).text)[0] == "申请备案"
    worker.post(keep, {"do": "apply"})
    assert (read_filled_button(worker.get(keep).text), worker.get(keep, {"do": "file"}).status_code) == (None, 404)
    office = signed_in("office-1", "office", world.street)
    assert read_filled_button(office.get(keep).text)[0] == "审核备案"
    (row,) = read_rows(office.get("/desk/associations/", {"state": "applied", "q": "合唱"}).text)
    assert (row[0], row[1], row[4]) == (f"合唱队 {Association.objects.get().number}", "待审核", "10")


def test_a_lesson_is_reviewed_by_somebody_else(world, worker):
    words = {"title": "怎么发语音", "text": "先开机。", "place": "BG/GH/", "key": uuid4().hex}
    keep = worker.post("/desk/lessons/", words).url
    assert read_filled_button(worker.get(keep).text)[0] == "提交审核"
    worker.post(keep, {"do": "send"})
    assert read_filled_button(worker.get(keep).text) is None
    office = signed_in("office-1", "office", world.street)
    label, href = read_filled_button(office.get(keep).text)
    assert (label, "先开机。" in office.get(href).text) == ("审核发布", True)
    office.post(href, {"do": "publish"})
    assert [row[1] for row in read_rows(worker.get("/desk/lessons/").text)] == ["已发布"]
