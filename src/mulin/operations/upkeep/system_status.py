"""The installation's current status, as plain values.

The "store" is Django's default file storage: a folder or an S3-compatible object store. If several servers run
one installation, each publishes a status report there for the others to read.
"""

from __future__ import annotations

import json
import os
import platform
import shutil
import sqlite3
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from pathlib import Path
from typing import NamedTuple

from django.conf import settings
from django.db import connection
from django.db.models import Subquery, Sum

from mulin import __version__
from mulin.core import storage
from mulin.core.jobs import queries as jobs
from mulin.core.jobs.models import Job, State
from mulin.core.records.models import Attachment, Chain, Entry
from mulin.core.records.queries import find_latest_day_with_checksum
from mulin.operations import server_reports
from mulin.operations.backup import status
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.status import BackupSettings, BackupSummary, DrillResult
from mulin.operations.upkeep.lost_files import list_records_lacking_files
from mulin.operations.verify_job import VERIFY, load_findings

HEARTBEAT_FILE = "worker"  # a file in the home folder; its time is the worker's last sign of life


@dataclass(frozen=True)
class VerificationResult:
    """The result of the last nightly verification of the register."""

    at: datetime
    problem_count: int
    rows: int
    findings: tuple[str, ...] = ()


@dataclass(frozen=True)
class SystemStatus:
    """The values that the operator's page shows and its alarms are based on; sizes are in bytes."""

    production: bool
    mulin: str
    database: str
    python: str
    database_size: int
    files_size: int
    disk_free: int
    disk_total: int
    overdue_since: datetime | None
    worker_seen: datetime | None
    failed_lately: int
    verified: VerificationResult | None
    backups_on: bool
    backups_unreadable: str
    encrypted: bool
    backup: BackupSummary | None
    drill: DrillResult | None
    last_entry_at: datetime | None
    sealed_day: date | None
    sealed_code: str
    chains: tuple[tuple[str, int, str], ...]
    copy_missing: bool = False
    store_away: bool = False  # the store does not answer
    servers_differ: bool = False
    records_lacking_files: tuple[str, ...] = ()


def _get_database_version_and_size() -> tuple[str, int]:
    """Return the database engine's name with its version, and the size of the data in bytes."""
    if connection.vendor == "sqlite":
        file = Path(connection.settings_dict["NAME"])
        parts = (file, file.with_name(file.name + "-wal"))
        size = sum(part.stat().st_size for part in parts if part.exists())
        return f"SQLite {sqlite3.sqlite_version}", size

    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT current_setting('server_version'), sum(pg_total_relation_size(c.oid)) FROM pg_class c"
            " WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind = 'r'"
        )
        version_text, size = cursor.fetchone()

    version, *_build = version_text.split()
    return f"PostgreSQL {version}", int(size or 0)


def _find_last_verification() -> VerificationResult | None:
    job = Job.objects.filter(kind=VERIFY, state=State.DONE).order_by("-ended_at").first()
    if job is None or job.ended_at is None:
        return None
    counters = json.loads(job.told)  # what the job reported
    findings = load_findings(job) if counters["found"] else ()
    return VerificationResult(job.ended_at, problem_count=counters["found"], rows=counters["rows"], findings=findings)


def record_worker_heartbeat(now: datetime) -> None:
    """Note that the worker is alive, by the clock that the pages read: a demo's differs from the machine's."""
    path = settings.HOME / HEARTBEAT_FILE
    path.touch()
    os.utime(path, (now.timestamp(), now.timestamp()))


def _find_worker_heartbeat() -> datetime | None:
    """Return the time of the worker's last heartbeat; None if it never ran on this machine."""
    try:
        return datetime.fromtimestamp((settings.HOME / HEARTBEAT_FILE).stat().st_mtime, UTC)
    except OSError:
        return None


def _is_store_unreachable() -> bool:
    try:
        storage.get_file_size(server_reports.FOLDER + "owner")  # only a probe: the file need not exist
    except storage.StorageUnavailable:
        return True
    return False


class _BackupStatus(NamedTuple):
    latest: BackupSummary | None = None
    drill: DrillResult | None = None
    copy_missing: bool = False


def _collect_backup_status(backup_settings: BackupSettings, *, store_away: bool) -> _BackupStatus:
    # Given None, `find_latest_backup` and `find_latest_restore_drill` also read the other servers' reports from the
    # store. While the store is unreachable, they are limited to this server's backup folder.
    only_folder = backup_settings.root if store_away else None
    latest = status.find_latest_backup(only_folder)
    copy_missing = latest is not None and not status.is_backup_mirrored(backup_settings, latest)
    return _BackupStatus(latest, drill=status.find_latest_restore_drill(only_folder), copy_missing=copy_missing)


def _load_chains_and_last_entry_time() -> tuple[tuple[tuple[str, int, str], ...], datetime | None]:
    """Return each chain's name, sequence number and head, and the time of the register's last entry."""
    # Every chain's row carries the time of the register's last entry, which saves a query.
    last_entry_time = Subquery(Entry.objects.order_by("-seq").values("at")[:1])
    rows = list(
        Chain.objects.order_by("name").annotate(written=last_entry_time).values_list("name", "seq", "head", "written")
    )
    if not rows:
        return (), None

    _name, _seq, _head, last_entry_at = rows[0]
    return tuple((name, seq, head) for name, seq, head, _written in rows), last_entry_at


def collect_system_status(now: datetime) -> SystemStatus:
    """Collect the status of the database, the disk, the worker and the backups."""
    database, database_size = _get_database_version_and_size()
    disk = shutil.disk_usage(settings.HOME)
    chains, last_entry_at = _load_chains_and_last_entry_time()
    sealed_day = find_latest_day_with_checksum()
    overdue_since = jobs.list_overdue_jobs(now).values_list("due_at", flat=True).first()

    settings_error = ""
    backup_settings = None
    try:
        backup_settings = status.read_backup_settings()
    except Unusable as error:
        settings_error = str(error)

    store_away = _is_store_unreachable()
    reports = [] if store_away else server_reports.load_server_reports()
    servers_differ = any(
        report.get("conflict") and server_reports.is_server_report_recent(report, now) for report in reports
    )

    backups = _collect_backup_status(backup_settings, store_away=store_away) if backup_settings else _BackupStatus()
    lacks_files = backups.latest is not None and backups.latest.missing > 0 and not store_away
    heartbeats = [
        _find_worker_heartbeat(),
        *(datetime.fromisoformat(report["worked_at"]) for report in reports if "worked_at" in report),
    ]

    return SystemStatus(
        production=settings.PRODUCTION,
        mulin=__version__,
        database=database,
        python=platform.python_version(),
        database_size=database_size,
        files_size=Attachment.objects.aggregate(size=Sum("size"))["size"] or 0,
        disk_free=disk.free,
        disk_total=disk.total,
        overdue_since=overdue_since,
        worker_seen=max(filter(None, heartbeats), default=None),
        failed_lately=Job.objects.filter(state=State.FAILED, ended_at__gte=now - timedelta(days=7)).count(),
        verified=_find_last_verification(),
        backups_on=bool(backup_settings and backup_settings.on),
        backups_unreadable=settings_error,
        encrypted=bool(backup_settings and backup_settings.recipient),
        backup=backups.latest,
        copy_missing=backups.copy_missing,
        store_away=store_away,
        servers_differ=servers_differ,
        drill=backups.drill,
        last_entry_at=last_entry_at,
        sealed_day=sealed_day.date if sealed_day else None,
        sealed_code=sealed_day.code if sealed_day else "",
        chains=chains,
        records_lacking_files=list_records_lacking_files() if lacks_files else (),
    )
