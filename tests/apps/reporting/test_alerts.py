"""Who is sent a message about a mandatory report, and when. Each test starts at eleven at night."""

from __future__ import annotations

from datetime import datetime, timedelta

import pytest
from django.utils import timezone

from mulin.apps.reporting import actions
from mulin.apps.voice.models import EmergencyPhones
from mulin.core.dates import ZONE
from mulin.core.places.models import Place
from tests.sent_messages import take_messages as take_messages  # noqa: PLC0414 - a fixture
from tests.world import build_world

pytestmark = pytest.mark.django_db

DUTY = "13800000011"
SECRETARY = "13800000022"
ALERT = (DUTY, "桂花新村社区有一条强制报告：请立即打开待办办理。")


@pytest.fixture
def world(time_machine, take_messages):
    time_machine.move_to(datetime(2026, 12, 16, 23, tzinfo=ZONE), tick=False)
    world = build_world()
    EmergencyPhones.objects.create(place=world.gh, duty=DUTY, secretary=SECRETARY)
    return world


def note(world, kind="child", **more):
    return actions.create_mandatory_report(
        kind=kind, place=world.gh, name="王桂芳", text="3幢201有哭声", by=world.worker, now=timezone.now(), **more
    )


def dismiss(world, report):
    actions.dismiss_mandatory_report(uuid=report.uuid, text="记重了", by=world.clerk, now=timezone.now())


def test_a_child_in_danger_wakes_the_duty_worker_and_then_the_secretary(world, time_machine, take_messages):
    note(world)
    assert take_messages() == [ALERT]

    time_machine.shift(timedelta(minutes=29))
    assert take_messages() == []

    time_machine.shift(timedelta(minutes=1))
    assert take_messages() == [(SECRETARY, "桂花新村社区有一条强制报告：尚未登记结果，请立即安排。")]


def test_the_secretary_is_not_woken_for_what_was_reported(world, time_machine, take_messages):
    report = note(world)
    take_messages()
    now = timezone.now()
    actions.record_report_to_authority(
        uuid=report.uuid, authority="police", at=now, text="张警官", by=world.worker, now=now
    )

    time_machine.shift(timedelta(hours=10))
    assert take_messages() == []


@pytest.mark.parametrize(("kind", "days_ago"), [("hardship", 0), ("child", 4)])
def test_hardship_and_an_old_incident_wait_for_the_morning(world, time_machine, take_messages, kind, days_ago):
    note(world, kind, on=timezone.localdate() - timedelta(days=days_ago))
    assert take_messages() == []

    time_machine.shift(timedelta(hours=10))
    assert take_messages() == [ALERT]


def test_a_dismissal_stops_a_waiting_message_and_retracts_a_sent_one(world, time_machine, take_messages):
    dismiss(world, note(world, "hardship"))
    urgent_report = note(world)
    assert take_messages() == [ALERT]

    dismiss(world, urgent_report)
    assert take_messages() == [(DUTY, "桂花新村社区有一条强制报告：经核实已撤销，无需办理。")]

    time_machine.shift(timedelta(hours=10))
    assert take_messages() == []


def test_without_a_duty_mobile_the_secretary_hears_at_once(world, take_messages):
    EmergencyPhones.objects.update(duty="")
    Place.objects.update(phone="0571-88001234")

    note(world)

    assert [address for address, _text in take_messages()] == [SECRETARY]
