"""Database checks: reachable, migrated, free of demo data, and protecting its append-only tables."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.conf import settings
from django.db import DatabaseError, connection
from django.db.migrations.recorder import MigrationRecorder

from mulin.core import clock
from mulin.core.dates import to_local_date
from mulin.core.jobs import queries as jobs
from mulin.core.people.queries.identity_numbers import list_numbers_under_old_keys, list_undecryptable_numbers
from mulin.core.records import appendonly
from mulin.core.records.models import Entry
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.operations import command_errors, demo_marker, migrating
from mulin.operations.backup import restore_marker
from mulin.operations.checking import capacity
from mulin.operations.checking.finding import UNSAFE, WARNING, Finding
from mulin.operations.serving.preflight import check_unknown_migrations, count_pending_migrations

MAX_JOB_WAIT = timedelta(minutes=10)


def check_database(now: datetime) -> Iterator[Finding]:
    """Yield findings about the database, stopping at the first problem that prevents the other checks."""
    try:
        if restore_marker.has_unfinished_restore(settings.HOME):
            yield _build_partial_restore_finding()
            return
        if not MigrationRecorder(connection).has_table():
            yield _build_missing_database_finding()
            return
        pending_count = count_pending_migrations()
        refusal = check_unknown_migrations()
    except DatabaseError as error:
        yield Finding.from_message(UNSAFE, "database", command_errors.explain_database_error(error))
        return

    if refusal:
        yield Finding.from_message(UNSAFE, "newer", refusal)
        return

    if pending_count:
        yield Finding(
            UNSAFE, "migrations", f"数据库还有 {pending_count} 步升级未执行。",
            f"The database has {pending_count} unapplied migrations.",
            "请先备份，再运行 mulin migrate。", "Back it up, then run `mulin migrate`.",
        )  # fmt: skip
        return

    yield from _check_no_demo_data()
    yield from _check_append_only_triggers()
    yield from _check_table_ownership()
    yield from capacity.check_postgres_capacity()
    yield from _check_clock_against_latest_entry(now)
    yield from _check_overdue_jobs(now)
    yield from _check_identity_number_keys()


def _build_missing_database_finding() -> Finding:
    return Finding(
        UNSAFE, "migrations", "尚未创建数据库。", "There is no database here yet.",
        "请运行 mulin migrate。", "Run `mulin migrate`.",
    )  # fmt: skip


def _build_partial_restore_finding() -> Finding:
    return Finding(
        UNSAFE, "restoring", "上次恢复未完成，数据不完整。", "A restore was interrupted, so the data is incomplete.",
        "请重新运行 mulin restore。", "Run `mulin restore` again.",
    )  # fmt: skip


def _check_identity_number_keys() -> Iterator[Finding]:
    if lost_count := list_undecryptable_numbers().count():
        yield Finding(
            WARNING, "identity-key", f"{lost_count} 个身份证号无法读取：设置中缺少对应的密钥。",
            f"{lost_count} identity numbers cannot be read: their encryption key is not in the settings.",
            "请将原 MULIN_SECRET_KEY 填入 MULIN_SECRET_KEY_FALLBACKS；如无法找回，请社区重新导入号码。",
            "Add the old MULIN_SECRET_KEY to MULIN_SECRET_KEY_FALLBACKS. If it is lost, import the numbers again.",
        )  # fmt: skip

    if old_key_count := list_numbers_under_old_keys().count():
        yield Finding(
            WARNING, "identity-renewal", f"{old_key_count} 个身份证号仍使用旧密钥加密。",
            f"{old_key_count} identity numbers are still encrypted with an old key.",
            "服务运行时会自动更换。完成前请勿移除 MULIN_SECRET_KEY_FALLBACKS。",
            "Mulin re-encrypts them while it is running. Keep MULIN_SECRET_KEY_FALLBACKS until it has finished.",
        )  # fmt: skip


def _check_no_demo_data() -> Iterator[Finding]:
    if settings.PRODUCTION and demo_marker.find_demo_marker():
        yield Finding(
            UNSAFE, "demo", "正式环境的数据库中存放的是演示数据。", "The database contains demo data.",
            "请另建空数据库。", "Use a new, empty database.",
        )  # fmt: skip


def _check_append_only_triggers() -> Iterator[Finding]:
    missing = appendonly.list_missing_triggers()
    if missing:
        names = "、".join(missing)
        yield Finding(
            UNSAFE, "locks", f"台账的保护锁缺失：{names}。", f"Register locks are missing: {', '.join(missing)}.",
            "请运行 mulin migrate 恢复，再运行 mulin verify 检查是否被改动。",
            "Run `mulin migrate` to restore them, then `mulin verify` to check whether anything was altered.",
        )  # fmt: skip


def _check_table_ownership() -> Iterator[Finding]:
    if connection.vendor != "postgresql":
        return

    owned = migrating.list_owned_tables()
    if owned and settings.PRODUCTION:
        yield Finding(
            UNSAFE, "owner", f"程序使用的数据库账号是 {len(owned)} 张表的所有者，可解除台账的保护锁。",
            f"The application's role owns {len(owned)} tables and could remove the register locks.",
            "请将表的所有者改为其他账号，并填入 MULIN_MIGRATE_URL，再运行 mulin migrate；见 docs/guide/operator.md。",
            "Transfer the tables to another role, specify it in MULIN_MIGRATE_URL, then run `mulin migrate`. "
            "See docs/guide/operator.md.",
        )  # fmt: skip


def _check_clock_against_latest_entry(now: datetime) -> Iterator[Finding]:
    if clock.is_date_doubted(now):
        shown_day = to_local_date(clock.read_clock() if clock.is_clock_behind() else now)
        yield Finding(
            WARNING, "clock-doubted", f"系统日期（{shown_day}）待核对，到期处理已暂停。",
            f"The date ({shown_day}) is doubted, so timed work waits.",
            "请校准时间；如日期正确，请登录工作台确认。", "Correct the clock, or confirm the date on any staff page.",
        )  # fmt: skip

    last_entry_time = Entry.objects.order_by("-seq").values_list("at", flat=True).first() or now
    if last_entry_time - now > clock.TOLERANCE and not clock.is_misdated(last_entry_time, now):
        yield Finding(
            UNSAFE, "clock", f"本机时间（{now:%Y-%m-%d %H:%M} UTC）早于台账最后一条记录。",
            f"This machine's clock ({now:%Y-%m-%d %H:%M} UTC) is behind the last entry in the register.",
            "请先校准时间（timedatectl set-ntp true），再启动服务。", "Correct the clock before you start Mulin.",
        )  # fmt: skip
        return

    day = find_latest_day_with_checksum()
    if day and day.date > to_local_date(now):
        yield Finding(
            WARNING, "clock-was-ahead", f"系统时间曾经超前，截至 {day.date} 的校验码已提前封存。",
            f"The clock was ahead: the daily codes up to {day.date} were sealed early.",
            "其间的记录将由该日之后的校验码覆盖。", "Entries made until then will be covered only by later codes.",
        )  # fmt: skip


def _check_overdue_jobs(now: datetime) -> Iterator[Finding]:
    overdue_count = jobs.list_overdue_jobs(now - MAX_JOB_WAIT).count()
    if overdue_count:
        yield Finding(
            WARNING, "worker", f"有 {overdue_count} 个后台任务已等待超过十分钟，后台服务可能未运行。",
            f"{overdue_count} jobs have waited for more than ten minutes; the worker may not be running.",
            "请检查 mulin serve（或 mulin work）是否在运行。", "Check that `mulin serve` (or `mulin work`) is running.",
        )  # fmt: skip
