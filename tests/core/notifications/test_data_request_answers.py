"""The answer to a data request reaches its applicant or is somebody's task, and counts as told only then."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.models import Notification, Wish
from mulin.core.people import actions
from mulin.core.people.models import DataRequest, Person
from mulin.core.records.tasks import list_open_tasks
from tests.browsers import signed_in
from tests.browsing import Page
from tests.sent_messages import take_messages as take_messages  # noqa: PLC0414 - a fixture
from tests.world import build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def world(time_machine):
    time_machine.move_to(timezone.localtime().replace(hour=10))
    return build_world()


def open_request(world, kind="copy", proof="identity", **more):
    request = actions.create_data_request(
        person=world.wang, kind=kind, proof=proof, by=world.worker, now=timezone.now(), **more
    )
    return Page(signed_in("gh-colleague", "secretary", world.gh), f"/desk/rights/{request.uuid}/")


def refuse(page, **more):
    return page.follow("驳回申请").submit(reason="证件已过期", **more)


def list_waiting():
    return list(Notification.objects.filter(done_at=None).values_list("person__name", "text"))


def count_tasks(world):
    return len(list_open_tasks(world.worker, now=timezone.now(), only="people.answer"))


def test_a_refusal_is_told_only_when_the_worker_has_rung(world):
    page = refuse(open_request(world))

    assert list_waiting() == [
        ("王桂芳", "您提交的资料申请（获取副本）未获同意，理由：证件已过期。书面答复可到社区领取。")
    ]
    assert "申请人尚未得知结果" in page.text
    assert count_tasks(world) == 0
    assert notifications.expire_stale_notifications(now=timezone.now() + timedelta(days=90)) == 0

    numbers = [Notification.objects.get().number]
    notifications.record_contact_attempt(numbers=numbers, reached=True, by=world.worker, now=timezone.now())

    request = DataRequest.objects.get()
    assert (request.untold, request.told_by) == (False, world.worker.ref)


def test_the_answer_is_texted_to_somebody_who_wishes_that(world, take_messages):
    Person.objects.filter(pk=world.wang.pk).update(phone="13800000033")
    Wish.objects.create(person=world.wang, way="sms", pace="week", set_at=timezone.now(), set_by=SYSTEM.ref)
    page = open_request(world).follow("交付副本").submit()

    [(address, text)] = take_messages()

    assert address == "13800000033"
    assert "已同意，请带身份证件到社区领取副本" in text
    assert "答复已发送给申请人" in page.open(page.url).text


def test_an_applicant_at_the_counter_gets_no_call_unless_that_was_a_mistake(world):
    page = refuse(open_request(world), told="on")
    assert list_waiting() == []
    assert "已告知申请人" in page.text

    page = page.follow("撤回告知").submit()
    assert len(list_waiting()) == 1

    page.follow("已告知申请人").submit()
    assert list_waiting() == []


def test_a_representative_is_told_without_the_reason(world):
    actions.create_delegation(
        principal=world.wang,
        delegate=world.li,
        purposes=["rights"],
        starts_on=timezone.localdate(),
        by=world.worker,
        now=timezone.now(),
    )

    refuse(open_request(world, proof="delegate", delegate=world.li))

    assert list_waiting() == [("李志强", "您提交的资料申请（获取副本）未获同意，请到社区领取写明理由的书面答复。")]
    assert count_tasks(world) == 0


def test_telling_somebody_who_moves_away_becomes_a_task(world):
    page = refuse(open_request(world))

    Person.objects.filter(pk=world.wang.pk).update(left_on=timezone.localdate())
    assert count_tasks(world) == 1

    page.follow("已告知申请人").submit()
    assert count_tasks(world) == 0


def test_telling_the_next_of_kin_is_a_task(world):
    refuse(open_request(world, proof="kin"))

    assert list_waiting() == []
    assert count_tasks(world) == 1


@pytest.mark.parametrize(("typed", "task_count"), [({}, 1), ({"told": "on"}, 0)])
def test_telling_an_erased_person_is_one_task_unless_she_was_there(world, typed, task_count):
    refuse(open_request(world))

    open_request(world, "erasure").follow("删除资料").submit(heard="on", **typed)

    assert list_waiting() == []
    assert count_tasks(world) == task_count
