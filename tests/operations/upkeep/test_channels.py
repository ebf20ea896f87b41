"""A failing channel on the status page and in the operator's tasks, and the test message that clears it."""

from __future__ import annotations

import json
from datetime import timedelta

import pytest
from django.db import OperationalError

from mulin.apps.voice.actions import intake
from mulin.core.access.models import Login
from mulin.core.jobs.models import Job
from mulin.core.notifications.message import build_text_message
from mulin.core.notifications.models import ChannelHealth
from mulin.core.notifications.sending import UnitRobot, send_message
from mulin.operations.upkeep.alerts import AlertSender
from mulin.operations.upkeep.urgent_tasks import announce_new_urgent_tasks
from tests.browsers import signed_in
from tests.operations.upkeep.test_group_robot import NIGHT, group  # noqa: F401 - a fixture
from tests.world import build_world

# ruff: noqa: F811

MORNING = NIGHT + timedelta(hours=7)
TASK = "排查消息发送失败的原因"
GONE = "群机器人无法发送：机器人已被移除或停用，或地址有误（错误码 93000）。"


@pytest.fixture
def world(db):
    return build_world()


@pytest.fixture
def operator(world):
    Login.objects.create(username="operator", display_name="管理员", kind=Login.Kind.STAFF, created_at=NIGHT)
    return signed_in("operator", "steward", world.street)


def report_gas(world):
    intake.record_voice(by=world.worker, now=NIGHT, words="楼道里煤气泄漏了", channel="counter", place=world.door)


def announce_for_ten_minutes():
    for minute in range(10):
        announce_new_urgent_tasks(NIGHT + timedelta(minutes=minute))


def check_for_alerts(times=1):
    sender = AlertSender()
    for minute in range(10 * times):
        sender.send_due_alerts(MORNING + timedelta(minutes=minute))


def test_a_removed_robot_is_shown_and_not_retried_until_a_test_gets_through(group, world, operator):
    group.error = 93000
    report_gas(world)
    announce_for_ten_minutes()

    assert group.request_count == 1
    assert GONE in operator.get("/desk/upkeep/").text
    assert TASK in operator.get("/desk/tasks/").text
    assert TASK not in signed_in("gh-worker", "worker", world.gh).get("/desk/tasks/").text
    assert "测试消息未发出：机器人已被移除" in operator.post("/desk/upkeep/channels/robot/").text

    group.error = 0
    status_page = operator.post("/desk/upkeep/channels/robot/", follow=True).text
    announce_for_ten_minutes()

    assert GONE not in status_page
    assert "最近成功" in status_page
    assert TASK not in operator.get("/desk/tasks/").text
    assert group.texts == [
        "【睦邻】这是睦邻的测试消息，请忽略。",
        "【睦邻】有紧急待办，请立即登录处理。\n桂花新村社区：处置紧急诉求（1 项）",
    ]


def test_a_new_address_gets_what_the_old_one_refused(group, world, settings):
    group.error = 90030
    report_gas(world)
    announce_for_ten_minutes()

    group.error = 0
    settings.MULIN_GATEWAYS["MULIN_ROBOT_URL"] += "new"
    announce_for_ten_minutes()

    assert (group.request_count, len(group.texts)) == (2, 1)


def test_a_channel_that_was_turned_off_is_no_task(group, world, operator, settings):
    group.error = 93000
    report_gas(world)
    announce_new_urgent_tasks(NIGHT)
    settings.MULIN_GATEWAYS = {}

    assert TASK not in operator.get("/desk/tasks/").text
    assert GONE not in operator.get("/desk/upkeep/").text


def test_the_other_channels_tell_the_operator(group, world, settings, monkeypatch, tmp_path):
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path
    monkeypatch.setenv("MULIN_ALERT_TO", "13800000001,0571-88001234")
    group.error = 93000
    report_gas(world)
    announce_new_urgent_tasks(NIGHT)
    Job.objects.all().delete()  # an overdue job would be a second problem
    check_for_alerts(times=2)

    messages = [json.loads(path.read_text("utf-8")) for path in tmp_path.glob("outbox/sms/*.json")]
    assert [(message["to"], message["text"]) for message in messages] == [("13800000001", GONE)]
    assert group.request_count == 1


def test_the_alarm_about_the_database_goes_out_without_it(group, db, monkeypatch):
    def fail(*_args, **_kwargs):
        raise OperationalError

    monkeypatch.setattr("django.db.backends.utils.CursorWrapper.execute", fail)
    monkeypatch.setattr("mulin.operations.upkeep.alerts.connections.close_all", lambda: None)
    check_for_alerts(times=2)
    monkeypatch.undo()

    assert group.texts == ["【睦邻】无法连接数据库。"]


def test_a_units_robot_has_a_record_of_its_own_without_its_address(group, world, operator, settings):
    group.error = 93000
    robot = UnitRobot(world.property.uuid, settings.MULIN_GATEWAYS["MULIN_ROBOT_URL"])
    send_message("robot", build_text_message("", "新派单", "k", NIGHT), now=NIGHT, robot=robot)
    status_page = operator.get("/desk/upkeep/").text

    assert f"{world.property.title}的群机器人" in status_page
    assert "错误码 93000" in status_page
    assert GONE not in status_page
    assert "access_token" not in str(list(ChannelHealth.objects.values()))


def test_a_gateway_that_cannot_be_loaded_is_shown(operator, settings):
    settings.MULIN_SMS = "aliyun"

    assert "短信无法发送：该渠道未开通或配置不完整。" in operator.get("/desk/upkeep/").text


def test_a_test_sms_needs_a_mobile(operator, settings, tmp_path):
    settings.MULIN_SMS = "file"
    settings.HOME = tmp_path

    assert "座机收不到短信" in operator.post("/desk/upkeep/channels/sms/", {"to": "0571-88001234"}).text
    assert operator.post("/desk/upkeep/channels/sms/", {"to": "138 0000 0001"}).status_code == 302
    assert len(list(tmp_path.glob("outbox/sms/*.json"))) == 1
