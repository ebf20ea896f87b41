"""The workbench pages of activities, associations and lessons: lists, next steps and exports.

`Class` announces a course named 手机课. Its `day` is the day of the announcement, counted from today, so `day=-3` is
three days ago. With `seats`, signing up ends the day after; the course meets from the third day after.
`world.wang` is the resident 王桂芳, and `world.li` is 李志强. A posted `do` names the page's action: "come" signs up.
"""

from __future__ import annotations

from uuid import uuid4

import pytest
import time_machine
from django.utils import timezone

from mulin.apps.culture.actions import dates, lottery
from mulin.apps.culture.actions.planning import OccasionPlan
from mulin.apps.culture.models import Association, SignUp
from mulin.core.access.models import Look
from tests.apps.culture.activity_setup import Class, add_neighbours, at_day_hour
from tests.apps.culture.test_activity_pages import sign_in_by_card
from tests.browsers import signed_in
from tests.queries import no_query_per_row
from tests.staff_pages import read_filled_button, read_rows
from tests.world import build_world


@pytest.fixture
def world(db):
    return build_world()


@pytest.fixture
def worker(world):
    return signed_in("gh-worker", "worker", world.gh)


def read_next_step(client, url):
    """Return the label of the page's filled button."""
    label, _href = read_filled_button(client.get(url).text)
    return label


def test_the_history_of_a_date_tells_that_it_was_moved(world, worker):
    course = Class(world.gh, dates=2)
    dates.cancel_activity_occasion(order=2, why="下雨", **course.build_arguments())
    new_plan = OccasionPlan(at_day_hour(6, 9), at_day_hour(6, 11), spot="东门")
    dates.reschedule_activity_occasion(order=2, to=new_plan, why="天晴了", **course.build_arguments())

    def read_history(order):
        history = worker.get(f"/desk/activities/{course.number}/{order}/").context["history"]
        return [item.title for item in history]

    assert read_history(2) == ["调整场次", "取消场次"]
    assert read_history(1) == []


def test_sign_ups_are_typed_one_after_another_and_one_of_a_party_cancels(world, worker):
    course = Class(world.gh)
    sign_ups_url = f"/desk/activities/{course.number}/sign-ups/"

    record_page = worker.get(f"/desk/activities/{course.number}/").text
    assert read_filled_button(record_page) == ("登记报名", f"{sign_ups_url}?do=come")

    page = worker.post(sign_ups_url, {"do": "come", "who": "王桂芳", "others": "小宝，不在册"}, follow=True).text
    child = SignUp.objects.get(name="小宝")
    assert f"slip.pdf?code={child.code}" in page
    assert 'name="who"' in page  # the form is open for the next

    response = worker.post(f"{sign_ups_url}?code={child.code}", {"do": "give_back", "only": child.uuid})
    assert response.status_code == 302

    table_rows = read_rows(worker.get(sign_ups_url).text)
    names_and_states = [(name, state) for name, _code, state, *_other_cells in table_rows]
    assert names_and_states == [("王桂芳", "已录取"), ("小宝 同行 来宾", "已退出")]
    assert worker.get(sign_ups_url, {"code": "no such"}).status_code == 404


def test_the_page_that_withdraws_a_sign_up_names_the_person_and_the_activity(world, worker):
    course = Class(world.gh)
    sign_ups_url = f"/desk/activities/{course.number}/sign-ups/"
    worker.post(sign_ups_url, {"do": "come", "who": "王桂芳"})

    page = worker.get(sign_ups_url, {"code": SignUp.objects.get().code, "do": "give_back"}).text

    form_start = page.index('name="do" value="give_back"')
    form = page[form_start : page.index("</form>", form_start)]
    assert "<dd>手机课</dd>" in form
    assert "<dd>王桂芳</dd>" in form
    assert "退出报名</button>" in form
    assert "取消报名" not in form


def test_a_freed_place_is_offered_and_accepted_on_the_record(world, worker):
    course = Class(world.gh, day=-2, seats=1)
    course.sign_up(*add_neighbours(world.door, 2))
    course.draw()
    winner = SignUp.objects.get(state="in")
    waiting_sign_up = SignUp.objects.get(state="waiting")
    sign_ups_url = f"/desk/activities/{course.number}/sign-ups/"

    assert read_next_step(worker, f"/desk/activities/{course.number}/") == "张贴抽签结果"

    worker.post(f"{sign_ups_url}?code={winner.code}", {"do": "give_back"})
    label, href = read_filled_button(worker.get(sign_ups_url, {"code": waiting_sign_up.code}).text)
    assert label == "确认递补"

    response = worker.post(href, {"do": "accept"})
    assert response.status_code == 302
    admitted_rows = read_rows(worker.get(sign_ups_url, {"state": "in"}).text)
    assert [name for name, *_other_cells in admitted_rows] == [waiting_sign_up.who]


@pytest.mark.time_machine("2026-12-16T10:00+08:00")  # during the class, however long the run has taken
def test_staff_export_is_logged_and_a_resident_leader_cannot_export(world, worker):
    course = Class(world.gh, day=-3, leader=world.li)
    course.sign_up(world.wang)
    sign_ups_url = f"/desk/activities/{course.number}/sign-ups/"

    response = worker.get(sign_ups_url, {"save": "csv"})

    _headings, line = response.text.splitlines()
    assert line.startswith("王桂芳,")
    assert list(Look.objects.values_list("subject", flat=True)) == [world.wang.uuid]

    # A resident who leads the course has no staff role, and so no export. Even `?save=csv` gives him an HTML page in
    # the residents' layout, "base.html", and not a file. Nor does he get links to call (拨打) those who signed up.
    leader = sign_in_by_card(world.li)
    for path in (f"{sign_ups_url}?save=csv", f"{sign_ups_url}?do=come", "/desk/activities/"):
        response = leader.get(path)
        assert "base.html" in [template.name for template in response.templates]
        assert "拨打" not in response.text


def test_a_session_that_is_over_leads_straight_to_its_roll(world):
    course = Class(world.gh)
    course.sign_up(world.wang)
    with time_machine.travel(at_day_hour(30)):
        lottery.advance_due_lotteries(now=timezone.now())
        worker = signed_in("gh-worker", "worker", world.gh)

        assert read_rows(worker.get("/desk/activities/").text) == []

        (row,) = read_rows(worker.get("/desk/activities/?over=1&kind=course").text)
        _title, state, *_other_cells = row
        assert state == "已结束"

        label, href = read_filled_button(worker.get(f"/desk/activities/{course.number}/").text)
        assert label == "录入点名册"
        assert f'name="m-{world.wang.uuid.hex}"' in worker.get(href).text


def test_no_page_of_an_activity_sends_a_query_per_row(world, worker):
    course = Class(world.gh, day=-3, dates=5, helpers=2)
    course.sign_up(*add_neighbours(world.door, 6))
    for path_suffix in ("", f"{course.number}/", f"{course.number}/1/", f"{course.number}/sign-ups/"):
        with no_query_per_row():
            assert worker.get(f"/desk/activities/{path_suffix}").status_code == 200

    understaffed_page = worker.get("/desk/activities/?only=helpers&from=2000-01-01").text
    assert len(read_rows(understaffed_page)) == 1


def test_an_association_names_its_next_step_for_each_role(world, worker):
    profile = {"name": "合唱队", "kind": "culture", "field": "leisure", "purpose": "唱歌", "founders": "neighbours"}
    response = worker.post("/desk/associations/", profile | {"place": "BG/GH/", "leader": "李志强", "key": uuid4().hex})
    manage_url = response.url

    assert read_next_step(worker, manage_url) == "新增成员"
    assert "再增加 9 名成员" in worker.get(manage_url).text

    new_members = add_neighbours(world.door, 9)
    worker.post(manage_url, {"do": "admit", "names": "、".join(person.name for person in new_members)})
    assert read_next_step(worker, manage_url) == "申请备案"

    # Filing is left to the office.
    worker.post(manage_url, {"do": "apply"})
    assert read_filled_button(worker.get(manage_url).text) is None
    assert worker.get(manage_url, {"do": "file"}).status_code == 404

    office = signed_in("office-1", "office", world.street)
    assert read_next_step(office, manage_url) == "审核备案"

    (row,) = read_rows(office.get("/desk/associations/", {"state": "applied", "q": "合唱"}).text)
    name, state, _kind, _community, member_count, *_other_cells = row
    assert name == f"合唱队 {Association.objects.get().number}"
    assert state == "待审核"
    assert member_count == "10"


def test_a_lesson_is_reviewed_by_somebody_else(world, worker):
    form_values = {"title": "怎么发语音", "text": "先开机。", "place": "BG/GH/", "key": uuid4().hex}
    manage_url = worker.post("/desk/lessons/", form_values).url

    assert read_next_step(worker, manage_url) == "提交审核"

    worker.post(manage_url, {"do": "send"})
    assert read_filled_button(worker.get(manage_url).text) is None

    office = signed_in("office-1", "office", world.street)
    label, href = read_filled_button(office.get(manage_url).text)
    assert label == "审核发布"
    assert "先开机。" in office.get(href).text

    office.post(href, {"do": "publish"})
    lesson_rows = read_rows(worker.get("/desk/lessons/").text)
    assert [state for _title, state, *_other_cells in lesson_rows] == ["已发布"]
