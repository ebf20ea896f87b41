"""What reaches 待办 on a new installation, what is only suggested, and from when a task's time runs."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta

import pytest
from django.urls import reverse
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.rounds.models import Table
from mulin.apps.timebank.models import Help
from mulin.apps.voice.actions.intake import record_voice
from mulin.core.access import actions as access
from mulin.core.access.actions.tasks import assign_tasks
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.models.residence import RecordReview
from mulin.core.records import tasks
from mulin.portal.todo.rows import list_task_items
from tests.apps.rounds.running_tables import create_table, type_payment
from tests.browsing import Page
from tests.contact_pages import mark_as_alone
from tests.new_street import NOW, RESIDENTS, NewStreet, street

__all__ = ["street"]


def get_viewer(street: NewStreet, role: str) -> Viewer:
    return build_login_viewer(street.logins[role], today=NOW.date())


def read_titles(page: Page) -> list[str]:
    return [link.text for link in page.main.xpath(".//tbody//th//a")]


def open_reviews(street: NewStreet, reason: str, *names: str) -> None:
    for name in names:
        RecordReview.objects.create(person=street.people[name], reason=reason, opened_at=NOW - timedelta(days=30))


def test_after_a_week_with_two_tables_a_worker_has_three_rows(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    worker = get_viewer(street, "worker")
    mark_as_alone(*RESIDENTS)
    payments = create_table(due_on=date(2027, 1, 8), handler=worker.ref, way="call")
    create_table(title="燃气检查", due_on=date(2027, 1, 15), handler=worker.ref)
    seals = create_table(title="用印登记", way="none")
    Table.objects.filter(pk=seals.pk).update(target="free", selection=None)
    open_reviews(street, "no_head", "高立群", "贺敏")
    rows = list(payments.rows.all())
    for day, row in enumerate(rows[:7], start=1):
        time_machine.move_to(NOW + timedelta(days=day))
        type_payment(row, "已缴费")
    for words in ("楼道灯不亮", "北门路面积水"):
        record_voice(words=words, channel="counter", place=street.community, by=worker, now=timezone.now())

    page = street.open("/desk/", "worker")
    assert read_titles(page) == ["受理新诉求", "医保催缴", "燃气检查"]
    assert [button.text.strip() for button in page.main.find(".//tbody").find_class("button")] == [
        "受理",
        "继续",
        "继续",
    ]
    assert "我的 3" in page.text
    assert "全表 7 / 9" in page.text
    assert page.client.get("/desk/menu/counts/").json() == {"desk": 3}
    assert page.follow("新增：用印登记").url == f"/desk/rounds/{seals.uuid}/row/"
    assert "我的 0 本社区 3" in street.open("/desk/", "colleague").text

    for row in rows[7:]:
        type_payment(row, "已缴费")
    assert page.client.get("/desk/menu/counts/").json() == {"desk": 2}


def test_suggestions_are_folded_never_late_and_can_be_hidden(street: NewStreet) -> None:
    open_reviews(street, "no_head", "高立群", "贺敏")
    open_reviews(street, "left_alone", "吕福生")

    folded = street.open("/desk/", "worker")
    assert read_titles(folded) == ["核实居民情况：户内仅剩一人"]
    assert "完善住户档案" not in folded.text

    unfolded = folded.open(folded.main.get_element_by_id("suggestions").get("href"))
    assert "我的 1 本社区 1 逾期 1" in unfolded.text
    listing = unfolded.follow("完善住户档案")
    assert "贺敏" in listing.text
    assert "贺敏" not in listing.open("?kind=people.household&view=late").text

    hidden = unfolded.press("不再提示")
    assert "暂无系统建议" in hidden.text
    assert "完善住户档案 2" in hidden.press("恢复提示").text
    assert folded.client.post("/desk/tasks/", {"mute": "people.review"}).status_code == 404


def test_an_ordinary_visit_queries_no_suggestion(street: NewStreet) -> None:
    suggested = [kind for kind in tasks.list_task_types() if kind.suggestion]
    assert not any(kind.urgent for kind in suggested)
    failing = {kind.name: replace(kind, rows=lambda _viewer, _now: pytest.fail("queried")) for kind in suggested}

    with tasks._KINDS.override(failing):
        assert "系统建议" in street.open("/desk/").text


@pytest.mark.both_databases
def test_old_hours_are_due_ten_working_days_after_they_reached_the_approver(street: NewStreet) -> None:
    ended = NOW.replace(year=2023)
    Help.objects.create(
        state=Help.State.CONFIRMED,
        service="visit",
        place_path=street.community.path,
        helper=street.people["贺敏"],
        asked_at=ended,
        ended=ended,
        recorded_at=NOW.replace(day=14, hour=1),  # still the 13th in UTC
    )

    (task,) = tasks.list_open_tasks(get_viewer(street, "worker"), now=NOW, only="hours.approve")
    assert task.due == date(2026, 12, 28)


def test_the_secretary_comes_before_an_administrator_who_holds_her_role_too(street: NewStreet) -> None:
    access.grant_role(street.logins["secretary"], role="steward", place=street.street, by=SYSTEM, now=NOW)
    access.grant_role(street.logins["colleague"], role="secretary", place=street.community, by=SYSTEM, now=NOW)
    open_reviews(street, "left_alone", "吕福生")

    (item,) = list_task_items(get_viewer(street, "worker"), NOW)
    assert item.hand.name == "李娜"


def test_just_after_midnight_it_is_still_evening(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    time_machine.move_to(NOW.replace(day=29, hour=0, minute=6))
    assert "晚上好，王芳" in street.open("/desk/", "worker").text


def test_assigning_restarts_only_the_time_that_mulin_set(street: NewStreet) -> None:
    worker = get_viewer(street, "worker")
    secretary = get_viewer(street, "secretary")
    open_reviews(street, "left_alone", "吕福生")
    mark_as_alone("贺敏")
    create_table(due_on=NOW.date(), way="call")
    later = NOW + timedelta(days=10)
    review, row = list_task_items(worker, later)

    assign_tasks(tokens=[review.token], assignee=secretary.ref, by=secretary, now=later)
    assert list_task_items(worker, later)[0].task.due == date(2026, 12, 1)

    assign_tasks(tokens=[review.token, row.token], assignee=worker.ref, by=secretary, now=later)
    assert [(item.token, item.task.due) for item in list_task_items(worker, later)] == [
        (row.token, date(2026, 12, 28)),
        (review.token, date(2027, 1, 10)),
    ]

    legal_task = replace(review.task, kind=replace(review.task.kind, keeps_due=True))
    assert tasks.restart_assigned_task(legal_task, later.date()).due == date(2026, 12, 1)


@pytest.mark.both_databases
def test_a_reminder_shows_its_words_and_its_person_to_its_writer_alone(street: NewStreet) -> None:
    note = street.open(reverse("diary:write"), "worker")
    note.submit(door="吕福生", text="把申请表带给他", remind="on", follow_on="2026-12-28")

    page = street.open("/desk/", "worker")
    assert "我的提醒：把申请表带给他 吕福生" in page.text
    assert "申请表" not in street.open("/desk/?view=all").text


def test_a_meeting_that_is_entered_after_its_day_is_one_task_for_today(street: NewStreet) -> None:
    form = street.open("/desk/meetings/new/").submit(way="居民听证会", title="车棚改造")
    form.submit(starts_at="2026-10-30T14:00", room="会议室", entitled=9)

    (task,) = tasks.list_open_tasks(
        get_viewer(street, "secretary"), now=NOW, only=("meetings.prepare", "meetings.hold")
    )
    assert (task.kind.name, task.due, task.at) == ("meetings.hold", date(2026, 12, 28), None)
