"""A follow-up's pages name the same handler as 待办.

In `street` it is 28 December 2026. The worker 王芳 has found nobody at the door of 钱美芳, who lives alone.
Her colleague is 李娜, the secretary 桂明月, and 赵刚 works at the office.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from time_machine import TimeMachineFixture

from mulin.apps.care.models import FollowUp
from mulin.core.access.models import Login
from tests.browsing import Page
from tests.contact_pages import mark_as_alone
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import open_record

__all__ = ["street"]


@pytest.fixture(autouse=True)
def _nobody_opened(street: NewStreet) -> None:
    mark_as_alone("钱美芳")
    open_record(street, "钱美芳").follow("登记走访").submit(result="missed")


def open_follow_up(street: NewStreet, role: str) -> Page:
    return street.open(f"/desk/care/follow-ups/{FollowUp.objects.latest('pk').uuid}/", role)


def record_leave(street: NewStreet, absent: str, stand_in: str) -> None:
    logins = {"login": street.logins[absent].uuid, "stand_in": street.logins[stand_in].uuid}
    street.open("/in/away/?do=absence").submit(starts_on="2026-12-28", ends_on="2026-12-29", **logins)


def test_the_stand_in_is_named_until_the_leave_ends(street: NewStreet, time_machine: TimeMachineFixture) -> None:
    record_leave(street, "worker", stand_in="colleague")

    for role in ("worker", "colleague", "secretary", "office"):
        text = open_follow_up(street, role).text
        assert "由李娜当天处理" in text
        assert "经办：李娜" in text

    time_machine.move_to(NOW + timedelta(days=2))
    street.sign_everybody_out()
    assert "由王芳当天处理" in open_follow_up(street, "secretary").text


def test_a_worker_who_has_left_is_not_named(street: NewStreet) -> None:
    Login.objects.filter(username="worker").update(is_active=False)

    assert "未认领" in open_follow_up(street, "colleague").text


def test_a_worker_who_is_involved_reads_whom_to_leave_it_to(street: NewStreet) -> None:
    Login.objects.filter(username="colleague").update(resident=street.people["钱美芳"])
    record_leave(street, "worker", stand_in="colleague")

    assert "由桂明月当天处理" in open_follow_up(street, "colleague").text


@pytest.mark.parametrize("own_record", ["", "贺敏"])
def test_a_finished_follow_up_names_who_finished_it(street: NewStreet, own_record: str) -> None:
    Login.objects.filter(username="colleague").update(resident=street.people.get(own_record))

    open_follow_up(street, "colleague").follow_main_button().submit(result="went")

    assert "经办：李娜" in open_follow_up(street, "secretary").text


@pytest.mark.parametrize(("stand_in", "recipient"), [("colleague", "李娜"), ("worker", "赵刚")])
def test_a_search_is_not_escalated_to_an_absent_secretary(street: NewStreet, stand_in: str, recipient: str) -> None:
    record_leave(street, "secretary", stand_in=stand_in)

    page = open_follow_up(street, "worker").follow_main_button().submit(result="escalated")

    assert f"请立即电话告知{recipient}" in page.text
    assert f"由{recipient}当天处理" in page.text


def test_the_highest_head_is_not_told_to_ring_herself(street: NewStreet) -> None:
    Login.objects.filter(username="office").update(is_active=False)

    page = open_follow_up(street, "secretary").follow_main_button().submit(result="escalated")

    assert "系统中没有可接办的上级，请立即电话向上级报告" in page.text
    assert "由桂明月当天处理" in page.text
