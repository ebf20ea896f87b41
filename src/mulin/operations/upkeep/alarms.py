"""The operator's alarms and their remedies, from the system status and from registered sources."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path

from django.conf import settings
from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

from mulin.core import clock
from mulin.core.dates import to_local_date
from mulin.core.notifications.failures import Failure
from mulin.core.records.checks import REPAIR_ADVICE
from mulin.core.registry import Registry
from mulin.operations.backup import choices, paper_key, second_place, status
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.settings_file import get_settings_path
from mulin.operations.terminal_advice import drop_terminal_advice
from mulin.operations.upkeep.channels import list_own_channels
from mulin.operations.upkeep.system_status import SystemStatus

Text = str | Promise
MAX_WORKER_DELAY = timedelta(minutes=10)  # a worker takes a job within a second
NIGHTLY_INTERVAL = timedelta(hours=26)  # once a day, and two hours of grace
_TWO_NIGHTS = NIGHTLY_INTERVAL + timedelta(days=1)
MAX_CHANNEL_OUTAGE = timedelta(hours=1)  # a shorter one often passes by itself
# bytes of free disk
LOW_DISK_BYTES = 2_000_000_000
CRITICAL_DISK_BYTES = 500_000_000


@dataclass(frozen=True)
class OperatorAlarm:
    """A problem for the operator, with the one action to take now."""

    grave: bool
    what: Text
    todo: Text
    channel: str = ""  # the outgoing channel that is failing, if that is the problem
    button: str = ""  # the action of `remedies.py` that deals with it
    details: tuple[str, ...] = ()  # shown on the page only, never sent


_sources: Registry[str, Callable[[datetime], Iterable[OperatorAlarm]]] = Registry()


def register(name: str, list_alarms: Callable[[datetime], Iterable[OperatorAlarm]]) -> None:
    """Register a further source of alarms for the operator."""
    _sources.add(name, list_alarms)


def list_operator_alarms(facts: SystemStatus, now: datetime) -> list[OperatorAlarm]:
    """List the problems that need an operator, grave ones first."""
    alarms = [
        *_list_clock_alarms(facts, now),
        *_list_job_and_storage_alarms(facts, now),
        *_list_backup_alarms(facts, now),
        *_list_incomplete_backup_alarms(facts),
        *_list_office_computer_alarms(),
        *_list_recovery_key_alarms(now),
        *_list_register_alarms(facts, now),
        *_list_channel_alarms(now),
        *(alarm for list_alarms in _sources.values() for alarm in list_alarms(now)),
    ]
    return sorted(alarms, key=lambda alarm: not alarm.grave)


def _list_job_and_storage_alarms(facts: SystemStatus, now: datetime) -> Iterator[OperatorAlarm]:
    restart_advice = _("请重启睦邻（systemctl restart mulin），并查看日志（journalctl -u mulin）。")
    if settings.MULIN_DESKTOP:
        restart_advice = _("请关闭睦邻窗口，再双击“启动睦邻”。")

    if facts.overdue_since and now - facts.overdue_since > MAX_WORKER_DELAY:
        yield OperatorAlarm(grave=True, what=_("后台服务无响应：有任务已排队超过十分钟。"), todo=restart_advice)
    elif facts.worker_seen and now - facts.worker_seen > MAX_WORKER_DELAY:
        yield OperatorAlarm(
            grave=True,
            what=_("后台服务已停止超过十分钟，时限计算、校验码封存和夜间备份将受影响。"),
            todo=restart_advice,
        )

    if facts.store_away:
        yield OperatorAlarm(
            grave=True,
            what=_("无法连接对象存储，照片无法查看和保存。"),
            todo=_("请检查存储服务是否在运行，并核对其地址和密钥。"),
        )

    if facts.servers_differ:
        yield OperatorAlarm(
            grave=True,
            what=_("各服务器使用的文件或密钥不一致。"),
            todo=_("请先停止最后启动的那台服务器，再查看其日志。"),
        )

    if facts.failed_lately:
        yield OperatorAlarm(
            grave=False,
            what=_("近 7 天有后台任务执行失败。"),
            todo=_("请在下方查看失败的任务和原因，排除问题后点击“重试”。"),
        )

    if facts.disk_free < LOW_DISK_BYTES:
        yield OperatorAlarm(
            grave=facts.disk_free < CRITICAL_DISK_BYTES,
            what=_("磁盘空间即将用尽。"),
            todo=_("请清理空间或更换更大的磁盘，旧备份可移至其他机器。磁盘写满后将无法保存任何数据。"),
        )


def _build_setting_alarm(what: Text, name: str, server_advice: Text) -> OperatorAlarm:
    """Build the alarm for a wrong setting. An office PC needs none, so there its line can simply go."""
    if not settings.MULIN_DESKTOP:
        return OperatorAlarm(grave=True, what=what, todo=server_advice)

    advice = _("请用记事本打开以下文件，删除含“%(name)s=”的一行并保存，再重新启动睦邻。") % {"name": name}
    return OperatorAlarm(grave=True, what=what, todo=advice, details=(str(get_settings_path()),))


def _list_backup_alarms(facts: SystemStatus, now: datetime) -> Iterator[OperatorAlarm]:
    if facts.backups_unreadable:
        problem = _("备份保留份数的设置有误。") if settings.MULIN_DESKTOP else facts.backups_unreadable
        yield _build_setting_alarm(problem, "BACKUP_KEEP", _("请修正环境变量 MULIN_BACKUP_KEEP，并重启睦邻。"))
    elif facts.production and not facts.backups_on:
        yield _build_setting_alarm(
            _("夜间备份未开启。"), "BACKUP", _("请将环境变量 MULIN_BACKUP 设为 on，并重启睦邻。")
        )

    has_recent_backup = facts.backup is not None and abs(now - facts.backup.at) <= NIGHTLY_INTERVAL
    if facts.backups_on and not has_recent_backup:
        yield OperatorAlarm(
            grave=True,
            what=_("最近一天没有成功的备份。"),
            todo=_("请点击“备份”重试并查看提示，同时检查磁盘是否已满、备份文件夹是否可写。"),
        )

    is_production_server = facts.production and not settings.MULIN_DESKTOP
    if facts.backup and is_production_server and not facts.encrypted:
        yield OperatorAlarm(
            grave=False,
            what=_("备份未加密，任何取得硬盘的人都能读取。"),
            todo=_("请运行 mulin backup --new-key，将输出的公钥设为 MULIN_BACKUP_RECIPIENT，私钥另行保管。"),
        )

    has_recent_drill = facts.drill is not None and now - facts.drill.at <= _TWO_NIGHTS
    if facts.backup and not has_recent_drill:
        yield OperatorAlarm(
            grave=False,
            what=_("近期未进行恢复演练，无法确认备份可用。"),
            todo=_("演练在临时位置恢复并校验，随后自动清除，不影响正式数据。"),
            button="drill",
        )

    if facts.drill and not facts.drill.passed:
        yield OperatorAlarm(
            grave=True,
            what=_("最近一次恢复演练未通过。"),
            todo=_("请点击“备份”重新备份，再演练一次。暂勿删除旧备份。未通过的原因："),
            button="drill",
            details=tuple(drop_terminal_advice("\n".join(facts.drill.wrong)).splitlines()),
        )


def _list_incomplete_backup_alarms(facts: SystemStatus) -> Iterator[OperatorAlarm]:
    if facts.copy_missing:
        yield OperatorAlarm(
            grave=True,
            what=_("最近的备份未复制到第二备份位置。"),
            todo=second_place.explain_missing_copy(status.read_backup_settings()),
        )

    if facts.backup and facts.backup.missing:
        yield OperatorAlarm(
            grave=False,
            what=_("部分照片或附件已从磁盘丢失，最近的备份中也没有。"),
            todo=_("请在旧备份过期前找回。"),
            button="recover",
            details=facts.records_lacking_files,
        )

    if facts.backup and facts.backup.overtaken_by:
        yield _build_overtaken_alarm(facts.backup)


def _build_overtaken_alarm(backup: status.BackupSummary, root: Path | None = None) -> OperatorAlarm:
    folder = BackupFolder(root or status.read_backup_settings().root).sets / backup.overtaken_by
    details = [f"{backup.server}: {backup.overtaken_by}" if backup.server else str(folder)]
    if settings.MULIN_DESKTOP:
        steps = _("恢复方法：备好恢复密钥，关闭睦邻窗口，将文件夹 %(home)s 改名，再双击“启动睦邻”，选择“从备份恢复”。")
        details.append(steps % {"home": settings.HOME})

    return OperatorAlarm(
        grave=True,
        what=_("有一份旧备份的台账记录多于当前台账。"),
        todo=_("如果是有意恢复到较早的数据，请移走以下备份文件夹。否则说明有数据丢失，请用这份备份恢复。"),
        details=tuple(details),
    )


def _build_findings_alarm(findings: tuple[str, ...]) -> OperatorAlarm:
    other_findings = [finding for finding in findings if not finding.endswith(REPAIR_ADVICE)]
    is_repairable = len(other_findings) < len(findings)
    advice = _("请勿重启睦邻或修改数据。请由两人一起，对照已张贴的校验码核查校验列出的记录。")
    if is_repairable and not other_findings:
        advice = _("修复只重建检索索引和保护锁，不改动任何记录。")

    details = tuple(finding.removesuffix(f"，{REPAIR_ADVICE}") for finding in findings)
    button = "repair" if is_repairable else "verify"
    return OperatorAlarm(grave=True, what=_("台账校验发现异常。"), todo=advice, button=button, details=details)


def _list_channel_alarms(now: datetime) -> Iterator[OperatorAlarm]:
    for channel in list_own_channels(now):
        record = channel.record
        if record.failing_since:
            is_grave = Failure(record.failure).is_permanent or now - record.failing_since > MAX_CHANNEL_OUTAGE
            yield OperatorAlarm(grave=is_grave, what=channel.problem, todo=channel.remedy, channel=record.channel)


def _list_office_computer_alarms() -> Iterator[OperatorAlarm]:
    if not settings.MULIN_DESKTOP:
        return

    if status.find_place_apart_from_data() is None:
        yield OperatorAlarm(grave=False, what=_("备份仅存放在本机。"), todo=_("请点击“备份”，再选择“第二备份位置”。"))

    second_folder = choices.find_second_place(settings.HOME)
    # A restore from the older of two disks shows when the other one is plugged in.
    last_copy = status.find_latest_backup(second_folder) if second_folder else None
    if last_copy and last_copy.overtaken_by:
        yield _build_overtaken_alarm(last_copy, second_folder)


def _list_recovery_key_alarms(now: datetime) -> Iterator[OperatorAlarm]:
    if key_request := paper_key.find_key_request(to_local_date(now)):
        yield OperatorAlarm(
            grave=key_request.is_urgent, what=key_request.reason, todo=_("请点击“备份”，再选择“核对恢复密钥”。")
        )


def _list_clock_alarms(facts: SystemStatus, now: datetime) -> Iterator[OperatorAlarm]:
    advice = _("如时间有误，请校准（timedatectl set-ntp true）。")
    if settings.MULIN_DESKTOP:
        advice = _("如时间有误，请右键点击屏幕右下角的时间，打开日期和时间设置。")

    if clock.is_date_doubted(now):
        yield OperatorAlarm(grave=True, what=_("系统日期待核对，到期处理已暂停，请登录工作台查看。"), todo=advice)
        return

    last_entry_at = facts.last_entry_at or now
    if clock.is_misdated(last_entry_at, now):
        yield OperatorAlarm(
            grave=False,
            what=_("系统时间曾经出错，其间的记录日期有误。"),
            todo=_("请打开这些记录，更正日期。"),
        )
    elif last_entry_at - now > clock.TOLERANCE:
        yield OperatorAlarm(grave=True, what=_("本机时间早于台账最后一条记录的时间。"), todo=advice)

    if facts.sealed_day and facts.sealed_day > to_local_date(now):
        yield OperatorAlarm(
            grave=False,
            what=_("系统曾按超前的日期封存校验码、处理到期资料。"),
            todo=_("如需撤回，请尽快恢复日期出错前的备份。也可以继续使用，但已封存的日期不再生成新校验码。"),
        )


def _list_register_alarms(facts: SystemStatus, now: datetime) -> Iterator[OperatorAlarm]:
    if facts.verified and facts.verified.problem_count:
        yield _build_findings_alarm(facts.verified.findings)

    if clock.is_date_doubted(now):  # verifying and sealing wait on purpose
        return

    if facts.verified and now - facts.verified.at > _TWO_NIGHTS:
        yield OperatorAlarm(
            grave=False, what=_("台账已连续两晚未校验。"), todo=_("开机后会自动校验，也可以现在校验。"), button="verify"
        )

    if facts.sealed_day and to_local_date(now) - facts.sealed_day > timedelta(days=1):
        yield OperatorAlarm(
            grave=True,
            what=_("昨日校验码未封存。"),
            todo=_("后台每分钟自动重试。如十分钟后仍未封存，请重启睦邻。"),
        )
