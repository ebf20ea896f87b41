"""A resident says that she has finished a lesson, on her phone or at the counter. It begins on 1 December 2026."""

from __future__ import annotations

import pytest
from time_machine import TimeMachineFixture

from mulin.apps.culture.models import FinishedLesson, Presence
from mulin.core.people.models import Person
from mulin.core.records.models import Entry
from tests.apps.care.town import sign_in_by_card
from tests.browsing import Page
from tests.mission.installation import PASSER_BY, SECRETARY, VILLAGE_WORKER, WORKER, Installation


@pytest.fixture
def lesson_url(site: Installation) -> str:
    lesson = site.open("/desk/lessons/", WORKER).follow("新建课时").submit(title="防诈骗", text="不给陌生人转账。")
    lesson.follow("提交审核").submit()
    return site.open(lesson.url, SECRETARY).follow("审核发布").submit().follow("预览公开页面").url


def open_with_card(url: str) -> Page:
    return Page(sign_in_by_card(Person.objects.get(name="贺敏")), url)


def test_she_marks_a_lesson_and_takes_that_back(site: Installation, lesson_url: str) -> None:
    assert "登录后记下来" in site.open(lesson_url, PASSER_BY).text
    lesson = open_with_card(lesson_url)
    entry_count = Entry.objects.count()
    assert not FinishedLesson.objects.exists()

    lesson.press("我学完了")
    marked = lesson.press("我学完了")

    assert marked.follow("我的这一年").text.count("防诈骗 空中课堂，本人自述2026年12月1日学完") == 1
    assert Entry.objects.count() == entry_count
    assert not Presence.objects.exists()
    assert "贺敏" not in site.open("/desk/lessons/", WORKER).open_first_row().text

    assert "我学完了" in marked.press("还没学完").text
    assert "防诈骗" not in lesson.open("/me/year/").text


def test_a_worker_notes_it_for_her_afterwards(
    site: Installation, lesson_url: str, time_machine: TimeMachineFixture
) -> None:
    site.move_to(time_machine, "2027-01-05T09:00")
    form = site.open(lesson_url, WORKER).follow("代居民登记学完")
    assert "日期须在" in form.send(person="贺敏", on="2026-11-30").text
    assert "未找到" in site.open(form.url, VILLAGE_WORKER).send(person="贺敏").text

    assert "已为贺敏登记" in form.submit(person="贺敏", on="2026-12-20").text
    year = open_with_card("/me/year/")
    assert "我的 2026 年" in year.text
    assert "本人自述2026年12月20日学完（王芳代记）" in year.text

    form = form.submit(person="贺敏", is_mistake="on")
    assert "防诈骗" not in year.open("?year=2026").text
    assert "不用撤销" in form.send(person="贺敏", is_mistake="on").text


def test_her_statement_outlasts_a_withdrawn_lesson_and_can_still_be_taken_back(
    site: Installation, lesson_url: str
) -> None:
    lesson = open_with_card(lesson_url)
    lesson.press("我学完了")
    site.open(f"/desk{lesson_url}", SECRETARY).follow("退回修改").submit(note="内容过时")

    year = lesson.open("/me/year/")
    assert "已撤下的课时 空中课堂" in year.text
    assert lesson.send("finished").status == 404
    assert "已撤下的课时" not in year.press("还没学完").text
