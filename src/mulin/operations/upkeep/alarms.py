"""The operator's alarms and their remedies, from the system status and from registered sources."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta

from django.conf import settings
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.registry import Registry
from mulin.operations.backup import status
from mulin.operations.upkeep.system_status import SystemStatus

Text = str | Promise
MAX_WORKER_DELAY = timedelta(minutes=10)  # a worker takes a job within a second
NIGHTLY_INTERVAL = timedelta(hours=26)  # once a day, and two hours of grace
CLOCK_TOLERANCE = timedelta(minutes=5)
# bytes of free disk
LOW_DISK_BYTES = 2_000_000_000
CRITICAL_DISK_BYTES = 500_000_000


@dataclass(frozen=True)
class OperatorAlarm:
    """A problem for the operator, with the one action to take now."""

    grave: bool
    what: Text
    todo: Text


_sources: Registry[str, Callable[[datetime], Iterable[OperatorAlarm]]] = Registry()


def register(name: str, list_alarms: Callable[[datetime], Iterable[OperatorAlarm]]) -> None:
    """Register a further source of alarms for the operator."""
    _sources.add(name, list_alarms)


def list_operator_alarms(facts: SystemStatus, now: datetime) -> list[OperatorAlarm]:
    """List the problems that need an operator, grave ones first."""
    found = [
        *_list_job_and_storage_alarms(facts, now),
        *_list_backup_alarms(facts, now),
        *_list_incomplete_backup_alarms(facts),
        *_list_office_computer_alarms(),
        *_list_register_alarms(facts, now),
        *(alarm for list_alarms in _sources.values() for alarm in list_alarms(now)),
    ]
    return sorted(found, key=lambda one: not one.grave)


def _list_job_and_storage_alarms(facts: SystemStatus, now: datetime) -> Iterator[OperatorAlarm]:
    start = _("重新启动睦邻：systemctl restart mulin；再看 journalctl -u mulin 说了什么。")
    if settings.MULIN_DESKTOP:
        start = _("关掉睦邻的窗口，再双击“启动睦邻”。")
    if facts.overdue_since and now - facts.overdue_since > MAX_WORKER_DELAY:
        yield OperatorAlarm(True, _("后台没有在干活：有事排了十分钟以上还没有人接。"), start)
    elif facts.worker_seen and now - facts.worker_seen > MAX_WORKER_DELAY:
        yield OperatorAlarm(True, _("后台停了：十分钟以上没有动静。时限、校验码和每夜的备份都靠它。"), start)
    if facts.store_away:
        yield OperatorAlarm(
            True, _("连不上存文件的对象存储，照片看不了也存不进。"), _("运行 mulin check，看它说什么。")
        )
    if facts.servers_differ:
        yield OperatorAlarm(
            True, _("几台服务器用的文件或者密钥不一样。"), _("先停掉后开的那一台，再看 journalctl -u mulin 说了什么。")
        )
    if facts.failed_lately:
        yield OperatorAlarm(
            False,
            _("这七天有后台的事没做成。"),
            _("在下面看是哪一件、为什么；原因去掉以后按“再做一次”。"),
        )
    if facts.disk_free < LOW_DISK_BYTES:
        yield OperatorAlarm(
            facts.disk_free < CRITICAL_DISK_BYTES,
            _("磁盘快满了。"),
            _("腾出地方，或换大一点的磁盘；旧的备份可以搬到别的机器上。满了以后什么都存不进去。"),
        )


def _list_backup_alarms(facts: SystemStatus, now: datetime) -> Iterator[OperatorAlarm]:
    if facts.backups_unreadable:
        yield OperatorAlarm(True, facts.backups_unreadable, _("改好环境变量 MULIN_BACKUP_KEEP，重新启动睦邻。"))
    elif facts.production and not facts.backups_on:
        yield OperatorAlarm(True, _("没有开每夜备份。"), _("把环境变量 MULIN_BACKUP 设成 on，重新启动睦邻。"))
    if facts.backups_on and (facts.backup is None or abs(now - facts.backup.at) > NIGHTLY_INTERVAL):
        yield OperatorAlarm(
            True,
            _("最近一天没有做成备份。"),
            _("按“备份”再做一次，看它说什么；磁盘有没有满，备份的文件夹能不能写。"),
        )
    if facts.backup and facts.production and not facts.encrypted and not settings.MULIN_DESKTOP:
        yield OperatorAlarm(
            False,
            _("备份没有加密，拿到硬盘的人就能看。"),
            _("运行 mulin backup --new-key，把印出来的公钥设成 MULIN_BACKUP_RECIPIENT，私钥另处保管。"),
        )
    if facts.backup and (facts.drill is None or now - facts.drill.at > NIGHTLY_INTERVAL + timedelta(days=1)):
        yield OperatorAlarm(
            False,
            _("备份最近没有试着恢复过：没试过的备份不算数。"),
            _("运行 mulin drill，它在别处恢复一份，核对完就删掉，不碰正在用的数据。"),
        )
    if facts.drill and not facts.drill.good:
        yield OperatorAlarm(
            True,
            _("最近一次试恢复没有通过。"),
            _("运行 mulin drill 看哪里不对；先不要删旧的备份，再做一份新的 mulin backup。"),
        )


def _list_incomplete_backup_alarms(facts: SystemStatus) -> Iterator[OperatorAlarm]:
    if facts.copy_missing:
        yield OperatorAlarm(
            True, _("最近的备份没有抄到第二个地方。"), _("看 U 盘或硬盘接上了没有、满了没有，再按“备份”。")
        )
    if facts.backup and facts.backup.missing:
        yield OperatorAlarm(
            False,
            _("有照片或附件不在磁盘上了，最近的备份里也没有。"),
            _("运行 mulin backup 看是哪几个，趁旧的备份还在，从那里找回来。"),
        )
    if facts.backup and facts.backup.overtaken_by:
        yield OperatorAlarm(
            True,
            _("有一份旧备份的台账比现在的还长。"),
            _("运行 mulin backup 看是哪一份。是特意退回来的，就把它挪走；不是，就是丢了数据，请恢复它。"),
        )


def _list_office_computer_alarms() -> Iterator[OperatorAlarm]:
    if not settings.MULIN_DESKTOP:
        return
    if status.find_place_apart_from_data() is None:
        yield OperatorAlarm(False, _("备份只在这台电脑上。"), _("按“备份”，再选“备份的第二个位置”。"))
    if not status.is_recovery_key_kept():
        yield OperatorAlarm(False, _("还没有保存恢复密钥。"), _("按“备份”，再选“恢复密钥”。"))


def _list_register_alarms(facts: SystemStatus, now: datetime) -> Iterator[OperatorAlarm]:
    if facts.written and facts.written - now > CLOCK_TOLERANCE:
        yield OperatorAlarm(
            True,
            _("这台机器的钟比台账最后一条还早。"),
            _("先把钟对准（timedatectl set-ntp true），再接着办事；时限和校验码都照这只钟算。"),
        )
    if facts.verified and facts.verified.found:
        yield OperatorAlarm(
            True,
            _("台账核对发现不对的地方。"),
            _("不要重启，也不要改数据；运行 mulin verify 看清是哪几条，拿贴出来的校验码比对，请两个人一起看。"),
        )
    if facts.verified and now - facts.verified.at > NIGHTLY_INTERVAL + timedelta(days=1):
        yield OperatorAlarm(False, _("台账有两夜没有核对了。"), _("开机以后会自己补上；也可以现在运行 mulin verify。"))
    if facts.sealed_day and to_local_date(now) - facts.sealed_day > timedelta(days=1):
        yield OperatorAlarm(
            True,
            _("昨天的校验码没有封。"),
            _("后台每分钟会自己补上；十分钟后还没有，就重新启动睦邻。"),
        )
