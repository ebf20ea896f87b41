"""A helper records her visits from her home page, whether she lives here or not.

Each test begins on 1 December 2026 with a pair that a worker has just typed in: its helper visits 钱美芳 once a month.
"""

from __future__ import annotations

import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from time_machine import TimeMachineFixture

from mulin.core.people.models import Person
from tests.browsing import Page
from tests.mission.installation import COLLEAGUE, WORKER, Installation, build_csv
from tests.sounds import build_wav

NEIGHBOUR = "钱美芳"
RESIDENT_HELPER = "许志远"
OUTSIDE_HELPER = "林晓舟"


def enter_pair(site: Installation, helper: str) -> None:
    page = site.open("/desk/care/?do=pairs", WORKER).send(text=f"{helper} {NEIGHBOUR}", agreed="on")
    if helper == OUTSIDE_HELPER:
        page.submit(**page.choose("是，姓名无误"))


def sign_in_by_card(site: Installation, name: str) -> Page:
    """Let the worker issue a card, sign in with it, and open the home page."""
    record = site.open(f"/desk/people/{Person.with_guests.get(name=name).uuid}/", WORKER)
    card = record.follow("发放或补办邻里卡").submit(pin="583920")
    (number,) = re.findall(r"卡号 (\w{4}-\w{4})", card.text)
    return Page(Client(), "/card/").submit(number=number, pin="583920").open("/")


def open_row(page: Page, words: str) -> Page:
    return page.open(page.main.xpath(".//a[contains(., $words)]/@href", words=words)[0])


def report(home: Page, answer: str, **typed: object) -> Page:
    """Press the neighbour's row, an answer and the button: three presses."""
    form = open_row(home, f"走访{NEIGHBOUR}")
    return form.press("发给社区", **form.choose(answer), **typed)


def open_task(site: Installation, title: str) -> Page:
    todo = site.open("/desk/", WORKER)
    return todo.open(todo.main.xpath(".//tr[contains(., $title)]//a/@href", title=title)[0])


@pytest.fixture(params=[RESIDENT_HELPER, OUTSIDE_HELPER], ids=["resident", "outside"])
def home(site: Installation, request: pytest.FixtureRequest) -> Page:
    """The helper's home page."""
    enter_pair(site, request.param)
    return sign_in_by_card(site, request.param)


@pytest.mark.main_path("care")
def test_a_visit_without_a_booking_earns_hours_once_the_neighbour_says_so(site: Installation, home: Page) -> None:
    sent = report(home, "联系上本人", minutes="半小时")
    assert "经对方或社区核实后，计入服务时长" in sent.text
    assert "30 分钟" not in sent.follow("查看服务时长").text

    neighbours_home = sign_in_by_card(site, NEIGHBOUR)
    assert "来看您" not in neighbours_home.text
    open_row(neighbours_home, "来过").press("来过")
    site.open("/desk/hours/", COLLEAGUE).open_first_row().follow("审核通过").submit()

    assert "30 分钟" in sent.follow("查看服务时长").text


def test_a_shut_door_alarms_the_worker_and_the_helper_hears_how_it_ended(site: Installation, home: Page) -> None:
    assert "社工今天会去了解" in report(home, "未联系上").text

    alarm = open_task(site, "帮扶人上门未联系上")
    assert "紧急" in alarm.text
    note = alarm.follow("登记结果")
    note.submit(**note.choose("上门", "联系上本人"))

    assert "帮扶人上门未联系上" not in site.open("/desk/", WORKER).text
    assert "社工已于 12月1日 了解" in home.open("/help/").text


def test_a_need_reaches_the_worker_with_its_words_and_recording(site: Installation, home: Page) -> None:
    report(home, "有事要社区办", words="厨房的灯坏了", recording=SimpleUploadedFile("say.wav", build_wav()))

    task = open_task(site, "走访发现需社区处理的情况")
    assert "厨房的灯坏了" in task.text
    (recording_url,) = task.main.xpath(".//audio/@src")
    assert task.open(recording_url).response["Content-Type"].startswith("audio/")
    assert sign_in_by_card(site, NEIGHBOUR).open(recording_url).status == 404


def test_an_alarm_sent_by_mistake_is_taken_back_and_the_worker_is_told(site: Installation, home: Page) -> None:
    report(home, "急需帮助").press("记错了，撤回")

    todo = site.open("/desk/", WORKER).text
    assert "走访发现险情" not in todo
    assert "帮扶人撤回了紧急反映" in todo


def test_her_own_reports_do_not_push_the_neighbour_off_her_home_page(site: Installation) -> None:
    enter_pair(site, RESIDENT_HELPER)
    home = sign_in_by_card(site, RESIDENT_HELPER)
    for words in ("楼道灯坏了", "垃圾没人清", "门禁打不开"):
        home.follow("有事找社区").press("发给社区", words=words)

    home = home.open("/")

    assert "全部4件" in home.text
    assert len(home.main.xpath(".//section[@aria-labelledby='mine']//li")) == 3
    assert "社工今天会去了解" in report(home, "未联系上").text


def test_an_imported_pair_that_nobody_visits_is_noticed(site: Installation, time_machine: TimeMachineFixture) -> None:
    enter_pair(site, RESIDENT_HELPER)
    question = site.open("/desk/import/pairs/", WORKER).submit(file=build_csv("帮扶人,帮扶对象", "贺敏,孙国平"))
    question.press("按以上选择重新检查", **question.choose("是，均已征得本人同意")).press("确认导入")

    site.move_to(time_machine, "2027-10-17T09:00")

    todo = site.open("/desk/", WORKER).text
    assert "我的 1 本社区 1" in todo
    assert "跟进无人走访的结对：2 对逾期一周以上" in todo
    unvisited = open_task(site, "跟进无人走访的结对").text
    assert NEIGHBOUR in unvisited
    assert "孙国平" in unvisited
