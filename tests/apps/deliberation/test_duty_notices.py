"""A unit is told how its duty stands, the way that it can be reached; the office has its duty on its own list.

`story.waiting` is a resolution that has no duties and is not posted yet. A posting lasts 15 days. Each test starts at
ten in the morning, and a duty is due 20 days later.
"""

from __future__ import annotations

from datetime import date, timedelta
from unittest.mock import patch

import pytest
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions import notifying
from mulin.apps.deliberation.models import Duty
from mulin.apps.deliberation.rules.duty_standing import DutyFacts, compute_duty_standing
from mulin.apps.voice.actions.unit_contacts import set_unit_contact
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups.queries import get_subdistrict_office
from mulin.core.notifications.gateways.group_robot import GroupRobot
from mulin.core.notifications.models import Notification
from tests.apps.deliberation.meeting_outcomes import list_integrity_findings
from tests.browsers import signed_in
from tests.browsing import Page
from tests.core.street_setup import make_group
from tests.sent_messages import take_messages as take_messages  # noqa: PLC0414 - a fixture

pytestmark = pytest.mark.django_db

MOBILE = "13800000077"
EDITOR = Viewer(ref=SYSTEM.ref, grants=(Grant("places.edit"),))


@pytest.fixture
def wait(time_machine):
    time_machine.move_to(timezone.localtime().replace(hour=10))

    def pass_days(days, hours=0):
        time_machine.shift(timedelta(days=days, hours=hours))
        notifying.send_due_duty_reminders(now=timezone.now())

    return pass_days


@pytest.fixture
def firm(story):
    return make_group(story.place, "GH:signs", "unit", "标牌厂")


def acting(story):
    return {"number": story.waiting, "by": story.keeper, "now": timezone.now()}


def post_duty(story, owner):
    due = timezone.localdate() + timedelta(days=20)
    actions.add_resolution_duty(owner=owner, what="立牌子", due=due, **acting(story))
    actions.post_resolution(where="北门", **acting(story))


def list_waiting(story):
    messages = Notification.objects.filter(about=story.waiting, kind="resolution.duty", done_at=None)
    return list(messages.values_list("way", "text"))


def test_a_firm_is_texted_each_change_once(story, firm, wait, take_messages):
    def take_text():
        [(address, text)] = take_messages()
        assert address == MOBILE
        return text

    set_unit_contact(unit=firm, addresses={"mobile": MOBILE}, by=EDITOR)
    post_duty(story, firm)
    assert "已张贴" in take_text()

    wait(days=25)  # it takes effect ten days late, and the duty keeps its five days
    actions.put_resolution_in_force(**acting(story))
    due = timezone.localdate() + timedelta(days=5)
    assert f"已生效。请贵单位于{due.month}月{due.day}日前完成“立牌子”" in take_text()

    wait(days=4)
    assert take_messages() == []
    wait(days=1)
    assert "已到办理时限" in take_text()
    wait(days=1)
    assert "已逾期" in take_text()
    wait(days=6)
    assert take_messages() == []
    wait(days=1)
    assert "已逾期" in take_text()

    wait(days=1)
    actions.revoke_resolution(reason="改建车库", **acting(story))
    assert "已撤销：改建车库。贵单位承办的“立牌子”不再办理" in take_text()
    assert not list_integrity_findings()


def test_a_message_of_the_night_goes_in_the_morning_to_the_number_of_then(story, firm, wait, take_messages):
    set_unit_contact(unit=firm, addresses={"mobile": "13800000066"}, by=EDITOR)
    wait(days=0, hours=12)
    post_duty(story, firm)
    assert take_messages() == []

    set_unit_contact(unit=firm, addresses={"mobile": MOBILE}, by=EDITOR)
    wait(days=0, hours=11)

    assert [address for address, _text in take_messages()] == [MOBILE]


def test_a_firm_without_a_mobile_gets_an_email_or_a_post_in_its_group(story, firm, wait, take_messages):
    set_unit_contact(unit=firm, addresses={"email": "signs@example.org"}, by=EDITOR)
    post_duty(story, firm)
    assert [address for address, _text in take_messages()] == ["signs@example.org"]

    robot_url = "https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=00000000-0000-0000-0000-000000000000"
    set_unit_contact(unit=firm, addresses={"robot_url": robot_url}, by=EDITOR)
    wait(days=1)
    actions.revoke_resolution(reason="改建车库", **acting(story))
    with patch.object(GroupRobot, "send") as send, patch("mulin.core.notifications.sending.settings") as settings:
        settings.MULIN_MODE = "production"
        take_messages()

    assert "已撤销" in send.call_args.kwargs["text"]
    assert list_waiting(story) == []


def test_only_the_latest_call_waits_and_none_once_the_duty_is_done(story, firm, wait):
    post_duty(story, firm)
    wait(days=15)
    actions.put_resolution_in_force(**acting(story))
    wait(days=6)

    [(way, text)] = list_waiting(story)
    assert way == "call"
    assert "已逾期" in text

    actions.record_duty_done(duty=Duty.objects.get(owner=firm).uuid, text="立好了", **acting(story))
    assert list_waiting(story) == []


def test_an_upgrade_sends_nothing_and_the_next_change_is_told(story, firm, wait):
    post_duty(story, firm)
    wait(days=15)
    actions.put_resolution_in_force(**acting(story))
    Notification.objects.all().delete()
    Duty.objects.update(told="unknown")

    wait(days=60)
    assert list_waiting(story) == []

    Duty.objects.update(told="unknown")
    actions.revoke_resolution(reason="改建车库", **acting(story))
    assert len(list_waiting(story)) == 1


def test_the_offices_duty_is_its_own_task_and_the_community_follows_it_up_when_due(story, wait):
    def read_own_tasks(username, role, place):
        return Page(signed_in(username, role, place), "/desk/tasks/?view=mine").text

    post_duty(story, get_subdistrict_office())
    wait(days=15)
    actions.put_resolution_in_force(**acting(story))

    assert list_waiting(story) == []
    assert "立牌子" not in read_own_tasks("gh-colleague", "secretary", story.place)
    assert "立牌子" in read_own_tasks("office-1", "office", story.place.parent)

    wait(days=5)
    assert "跟进街道的决议分工" in read_own_tasks("gh-colleague", "secretary", story.place)
    assert "立牌子" in read_own_tasks("office-1", "office", story.place.parent)


@pytest.mark.parametrize(
    ("today", "standing"),
    [
        (date(2027, 3, 9), "owed 2027-03-10"),
        (date(2027, 3, 10), "due 2027-03-10"),
        (date(2027, 3, 11), "late 2027-03-10 1"),
        (date(2027, 3, 17), "late 2027-03-10 1"),
        (date(2027, 3, 18), "late 2027-03-10 2"),
        (date(2027, 4, 1), "late 2027-03-10 4"),
        (date(2028, 1, 1), "late 2027-03-10 4"),
    ],
)
def test_an_overdue_duty_has_news_once_a_week_four_times(today, standing):
    facts = DutyFacts("in_force", posted_until=date(2027, 2, 1), due_on=date(2027, 3, 10))

    assert str(compute_duty_standing(facts, today)) == standing
    assert str(compute_duty_standing(facts._replace(is_on_matter=True), today)) == "owed 2027-03-10"
