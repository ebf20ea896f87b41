"""Every alarm is drawn from a fact, says what to do, and is silent when all is well."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest
from django.utils import translation

from mulin.operations.backup.status import BackupSummary, DrillResult
from mulin.operations.upkeep.alarms import list_operator_alarms
from mulin.operations.upkeep.system_status import SystemStatus, VerificationResult

NOW = datetime(2026, 11, 24, 4, tzinfo=UTC)
HOUR = timedelta(hours=1)
BACKUP = BackupSummary(
    name="b", at=NOW - 10 * HOUR, seconds=1.0, size=10**6, files=3, sets=14, encrypted=True, keys_at=NOW - 10 * HOUR
)
DRILL = DrillResult(name="b", at=NOW - 9 * HOUR, seconds=5.0, checked=("counts",), wrong=())
WELL = SystemStatus(
    production=True,
    mulin="1",
    database="SQLite 3",
    python="3.11",
    database_size=1,
    files_size=1,
    disk_free=10**11,
    disk_total=10**12,
    overdue_since=NOW - timedelta(seconds=5),  # when a job that is still waiting fell due
    worker_seen=NOW - timedelta(seconds=59),
    failed_lately=0,
    verified=VerificationResult(at=NOW - 9 * HOUR, problem_count=0, rows=1000),
    backups_on=True,
    backups_unreadable="",
    encrypted=True,
    backup=BACKUP,
    drill=DRILL,
    last_entry_at=NOW - HOUR,
    sealed_day=date(2026, 11, 23),
    sealed_code="X",
    chains=(),
)


def test_nothing_to_do_when_all_is_well() -> None:
    assert list_operator_alarms(WELL, NOW) == []


@pytest.mark.parametrize(
    ("change", "word", "grave"),
    [
        # A job may wait, and the worker be silent, for 10 minutes.
        ({"overdue_since": NOW - timedelta(minutes=11)}, "后台服务无响应", True),
        ({"worker_seen": NOW - timedelta(minutes=11)}, "后台服务已停止", True),
        ({"copy_missing": True}, "第二备份位置", True),
        ({"backup": replace(BACKUP, missing=1)}, "已从磁盘丢失", False),
        # The earlier backup "a" has newer data than the latest one.
        ({"backup": replace(BACKUP, overtaken_by="a")}, "多于当前台账", True),
        ({"failed_lately": 1}, "执行失败", False),
        # Less than 2 GB of free disk is an alarm, and less than 500 MB a grave one.
        ({"disk_free": 1_900_000_000}, "磁盘空间即将用尽", False),
        ({"disk_free": 400_000_000}, "磁盘空间即将用尽", True),
        ({"backups_on": False}, "夜间备份未开启", True),
        ({"backups_unreadable": "读不懂"}, "读不懂", True),
        ({"backup": None}, "没有成功的备份", True),
        # The last backup may be 26 hours old, and the last drill and verification 50.
        ({"backup": replace(BACKUP, at=NOW - 27 * HOUR)}, "没有成功的备份", True),
        ({"encrypted": False}, "未加密", False),
        ({"drill": None}, "未进行恢复演练", False),
        ({"drill": replace(DRILL, at=NOW - 51 * HOUR)}, "未进行恢复演练", False),
        ({"drill": replace(DRILL, wrong=("counts",))}, "未通过", True),
        ({"verified": VerificationResult(at=NOW - 9 * HOUR, problem_count=2, rows=1000)}, "发现异常", True),
        ({"verified": VerificationResult(at=NOW - 51 * HOUR, problem_count=0, rows=1000)}, "未校验", False),
        ({"last_entry_at": NOW + HOUR}, "时间早于台账", True),
        ({"sealed_day": date(2026, 11, 22)}, "未封存", True),
    ],
)
def test_each_fault_raises_one_alarm(change: dict[str, object], word: str, *, grave: bool) -> None:
    (alarm,) = list_operator_alarms(replace(WELL, **change), NOW)
    assert word in str(alarm.what)
    assert alarm.grave is grave
    assert str(alarm.todo)


def test_the_grave_ones_come_first_and_speak_english_too() -> None:
    alarms = list_operator_alarms(replace(WELL, failed_lately=1, backup=None), NOW)
    assert [alarm.grave for alarm in alarms] == [True, False]

    with translation.override("en"):
        english_text = "".join(f"{alarm.what}{alarm.todo}" for alarm in alarms)
    chinese_characters = [character for character in english_text if "一" <= character <= "鿿"]
    assert chinese_characters == []
