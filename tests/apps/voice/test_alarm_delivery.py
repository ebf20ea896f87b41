"""What the worker reads about an urgent report's alarm: it is called sent only while nothing says otherwise."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.apps.voice.actions import alarms, intake
from mulin.apps.voice.models import EmergencyPhones, Voice
from mulin.core.jobs.models import Job
from mulin.core.jobs.running import run_next_job
from mulin.core.places.models import Place
from tests.browsers import signed_in
from tests.core.notifications.test_gateways import Provider, provider  # noqa: F401 - a fixture
from tests.world import World

# ruff: noqa: F811

pytestmark = pytest.mark.both_databases
SENT = "提醒已于"


@pytest.fixture
def mobiles(world: World) -> None:
    EmergencyPhones.objects.create(place=world.street, duty="13800000001", secretary="13800000002")


def run_jobs(minutes_later: int = 0) -> None:
    now = timezone.now() + timedelta(minutes=minutes_later, seconds=1)
    alarms.escalate_untaken_dangers(now=now)
    while run_next_job(lambda: now):
        pass


def report_gas(world: World) -> None:
    now = timezone.now()
    intake.record_voice(by=world.worker, now=now, words="楼道里煤气泄漏了", channel="counter", place=world.door)
    run_jobs()


def read_page(world: World) -> str:
    number = Voice.objects.get().thread.number
    return signed_in("gh-worker", "worker", world.gh).get(f"/desk/voice/{number}/").text


def test_no_alarm_is_texted_to_a_landline(world: World, settings, tmp_path) -> None:
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    Place.objects.filter(pk=world.gh.pk).update(phone="0571-88001234")
    report_gas(world)
    page = read_page(world)

    assert not list(tmp_path.glob("outbox/*/*"))
    assert "提醒未发出：未设置值班手机" in page
    assert SENT not in page


def test_a_landline_stored_as_the_duty_mobile_is_passed_over(world: World, provider: Provider, mobiles: None) -> None:
    EmergencyPhones.objects.create(place=world.gh, duty="0571-88001234")
    report_gas(world)

    assert [message["PhoneNumbers"] for message in provider.sent] == ["13800000001"]


def test_a_landline_is_refused_as_the_duty_mobile(world: World) -> None:
    office = signed_in("office-1", "office", world.street)

    assert "座机收不到短信" in office.post("/desk/emergency-phones/", {"duty_BG": "0571-88001234"}).text
    assert not EmergencyPhones.objects.exists()


def test_a_permanent_refusal_is_named_and_not_retried(world: World, provider: Provider, mobiles: None) -> None:
    provider.answers = [{"Code": "isv.AMOUNT_NOT_ENOUGH"}]
    report_gas(world)
    run_jobs(minutes_later=5)

    assert len(provider.sent) == 1
    assert "提醒未发出：账户余额不足或已停机。" in read_page(world)


def test_a_passing_failure_is_retried(world: World, provider: Provider, mobiles: None) -> None:
    provider.answers = [{"Code": "isp.SYSTEM_ERROR"}]
    report_gas(world)
    run_jobs(minutes_later=1)
    page = read_page(world)

    assert SENT in page
    assert "提醒未发出" not in page


def test_a_receipt_takes_back_sent(world: World, provider: Provider, mobiles: None) -> None:
    provider.receipt = {"SendStatus": 1}  # the carrier has not answered yet
    report_gas(world)
    run_jobs(minutes_later=1)
    assert Voice.objects.get().alarm_sent_at is not None

    provider.receipt = {"SendStatus": 2}
    run_jobs(minutes_later=4)
    page = read_page(world)

    assert "提醒未发出：对方未收到" in page
    assert SENT not in page
    assert not Job.objects.filter(state="waiting").exists()


def test_a_failed_escalation_is_named(world: World, provider: Provider, mobiles: None) -> None:
    provider.answers = [{"Code": "OK"}, {"Code": "isv.MOBILE_NUMBER_ILLEGAL"}]
    report_gas(world)
    run_jobs(minutes_later=16)
    page = read_page(world)

    assert SENT in page
    assert "给书记的提醒未发出：对方的号码或地址无法接收。" in page


def test_the_secretarys_message_does_not_pass_for_the_duty_workers(world: World, provider: Provider) -> None:
    Place.objects.filter(pk=world.gh.pk).update(phone="0571-88001234")
    EmergencyPhones.objects.create(place=world.street, secretary="13800000002")
    report_gas(world)
    run_jobs(minutes_later=16)

    assert len(provider.sent) == 1
    assert "提醒未发出：未设置值班手机" in read_page(world)
