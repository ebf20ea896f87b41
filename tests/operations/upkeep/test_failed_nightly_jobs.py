"""A failed night reaches a person: on the page Today, and by the gateways."""

from __future__ import annotations

from datetime import datetime, timedelta
from unittest.mock import Mock

import pytest
from django.db import OperationalError

from mulin.core import jobs
from mulin.core.dates import ZONE
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.jobs import running
from mulin.core.jobs.models import Job, State
from mulin.core.records import tasks
from mulin.operations.upkeep import alerts
from tests.core.imports.test_import_pages import sign_in_with_role
from tests.world import build_world

NIGHT = datetime(2026, 3, 3, 2, tzinfo=ZONE)
STEWARD = Viewer(ref="login:1", grants=(Grant("system.run"),))


@pytest.fixture(autouse=True)
def _failed_backup(db: None, monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the night's backup fail, by giving it an invalid key to encrypt to."""
    monkeypatch.setenv("MULIN_BACKUP_RECIPIENT", "age1nonsense")
    jobs.enqueue_job("backup", by=SYSTEM, now=NIGHT)
    running.run_next_job(lambda: NIGHT)


def test_failed_night_is_the_stewards_task_until_a_night_succeeds() -> None:
    [task] = tasks.list_open_tasks(STEWARD, now=NIGHT)

    _path, _question_mark, query = task.url.partition("?")
    assert task.due == NIGHT.date()
    assert query == "state=failed"
    assert tasks.list_open_tasks(Viewer(ref="login:2"), now=NIGHT) == []

    next_job = jobs.enqueue_job("backup", by=SYSTEM, now=NIGHT)
    assert tasks.list_open_tasks(STEWARD, now=NIGHT) == [task]

    Job.objects.filter(pk=next_job.pk).update(state=State.DONE)
    assert tasks.list_open_tasks(STEWARD, now=NIGHT) == []


def test_failed_night_is_first_on_the_stewards_desk() -> None:
    page = sign_in_with_role("steward", build_world().street).get("/desk/", follow=True)
    first_row, href = page.context["rows"][0]

    assert first_row.kind.name == "upkeep.night"
    assert href == "/desk/upkeep/?state=failed"


def test_alert_is_sent_each_morning_and_retried_after_a_gateway_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MULIN_ALERT_TO", "00000000001，zhou@example.invalid")
    gateways = {"sms": Mock(spec=["send"]), "email": Mock(spec=["send"])}
    gateways["email"].send.side_effect = [OSError, None, None]
    monkeypatch.setattr(alerts.backends, "find_channel_backend", gateways.get)
    monkeypatch.setattr(alerts, "list_operator_alarms", lambda *_: [])  # whatever the disk of this machine
    sender = alerts.AlertSender()

    for hours_later, sms_tries, email_tries in (
        (1, 0, 0),  # 03:00, in the quiet hours
        (7, 1, 1),  # the e-mail fails
        (8, 1, 2),  # only the e-mail is tried again
        (9, 1, 2),
        (31, 2, 3),  # the next morning
    ):
        # The sender takes each call for one minute, and looks for problems only on the last call of each interval.
        for _minute in range(alerts.CHECK_INTERVAL_MINUTES):
            sender.send_due_alerts(NIGHT + timedelta(hours=hours_later))
        assert gateways["sms"].send.call_count == sms_tries, hours_later
        assert gateways["email"].send.call_count == email_tries, hours_later

    message = gateways["sms"].send.call_args.kwargs
    assert message["to"] == "00000000001"
    assert "校验失败" in message["text"]  # one sentence serves for a failed backup, restore drill or verification


def test_unreachable_database_is_a_grave_problem(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(alerts, "collect_system_status", Mock(side_effect=OperationalError))
    monkeypatch.setattr(alerts.connections, "close_all", Mock())
    assert alerts.list_grave_problems(NIGHT) == ["无法连接数据库。"]
