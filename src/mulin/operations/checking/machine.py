"""Checks of the machine: data folder, disk space, object store, backups, tools and fonts."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from datetime import datetime, timedelta
from pathlib import Path

from django.conf import settings
from django.db import connection

from mulin import operating_system
from mulin.core import storage
from mulin.core.db import servers
from mulin.core.spreadsheet.libreoffice import find_libreoffice
from mulin.engines.typeset.fonts import FontBook, NoFont
from mulin.operations import command_errors, server_reports
from mulin.operations.backup import status
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.snapshot import find_postgres_program
from mulin.operations.checking import capacity
from mulin.operations.checking.finding import ADVICE, UNSAFE, WARNING, Finding

LOW_DISK_BYTES = 2 * 2**30
VERY_LOW_DISK_BYTES = 200 * 2**20
OLD_BACKUP = timedelta(days=2)
OLD_DRILL = timedelta(days=8)


def check_server_machine(now: datetime) -> Iterator[Finding]:
    """Yield findings about the server: folder permissions, capacity, storage, backups, tools and fonts."""
    yield from check_data_folder_permissions(Path(settings.HOME))
    yield from check_disk_space(shutil.disk_usage(settings.HOME).free)
    yield from capacity.check_machine_capacity()
    yield from _check_object_store()
    yield from check_backups(now)
    yield from _check_postgres_tools()
    yield from _check_chinese_fonts()
    yield from check_libreoffice()


def check_data_folder_permissions(folder: Path) -> Iterator[Finding]:
    """Yield a warning if other accounts on the machine can access the data folder."""
    mode = folder.stat().st_mode & 0o777
    if operating_system.is_open_to_other_users(folder):
        yield Finding(
            WARNING, "home", f"数据文件夹 {folder} 可被其他账号读取（{mode:o}）。",
            f"Other users can access {folder} ({mode:o}).",
            f"请运行 chmod 700 {folder}", f"Run: chmod 700 {folder}",
        )  # fmt: skip


def check_disk_space(free: int) -> Iterator[Finding]:
    """Yield a finding if free disk space is low."""
    if free < LOW_DISK_BYTES:
        level = UNSAFE if free < VERY_LOW_DISK_BYTES else WARNING
        yield Finding(
            level, "disk", f"磁盘只剩 {free // 2**20} MB。", f"Only {free // 2**20} MB of disk space is free.",
            "请清理空间或更换更大的磁盘；备份也会占用空间。",
            "Free up space or use a larger disk. Backups also need space.",
        )  # fmt: skip


def check_backups(now: datetime) -> Iterator[Finding]:
    """Check that backups are enabled, recent, copied elsewhere and tested by a recent restore drill."""
    try:
        backup_settings = status.read_backup_settings()
    except Unusable as error:
        yield Finding(
            UNSAFE, "backup", f"备份设置有误：{error}", "The backup settings are not valid.", do_zh="", do_en=""
        )
        return

    if not backup_settings.on:
        yield Finding(
            UNSAFE, "backup", "备份未开启。", "Backups are off.", "请设 MULIN_BACKUP=on。", "Set MULIN_BACKUP=on."
        )
        return

    if backup_settings.root.is_relative_to(Path(settings.HOME)) and not backup_settings.sets_copy:
        yield Finding(
            WARNING, "backup-place", "备份与数据存放在一起，磁盘损坏时会同时丢失。",
            "Backups are stored with the data. If the disk fails, both will be lost.",
            "请用 MULIN_BACKUP_DIR 指定另一块磁盘或另一台机器。", "Point MULIN_BACKUP_DIR to another disk or machine.",
        )  # fmt: skip

    last_backup = status.find_latest_backup()
    if last_backup is None or abs(now - last_backup.at) > OLD_BACKUP:
        last_date_note = f"（上一次 {last_backup.at:%Y-%m-%d}）" if last_backup else ""
        yield Finding(
            WARNING, "backup-old", f"近两天没有备份{last_date_note}。", "No backup has been made in the last two days.",
            "请运行 mulin backup，并检查后台服务是否在运行。",
            "Run `mulin backup`, then check that the worker is running.",
        )  # fmt: skip

    if last_backup and not status.is_backup_mirrored(backup_settings, last_backup):
        yield Finding(
            WARNING, "backup-copy", "最近的备份未复制到第二备份位置。",
            "The latest backup was not copied to the second backup location.",
            "请检查磁盘是否已挂载，再运行 mulin backup。", "Check that the disk is mounted, then run `mulin backup`.",
        )  # fmt: skip

    if last_backup and last_backup.missing:
        yield Finding(
            WARNING,
            "backup-files",
            f"有 {last_backup.missing} 个附件不在磁盘上。",
            f"{last_backup.missing} attachments are missing.",
            "mulin backup 会列出这些附件，请从旧备份中找回。",
            "Run `mulin backup` to list them, then recover them from older backups.",
        )

    drill = status.find_latest_restore_drill()
    if drill is None or not drill.passed or now - drill.at > OLD_DRILL:
        yield Finding(
            WARNING, "drill", "近一周未进行恢复演练。", "No restore drill has been run in the past week.",
            "请运行 mulin drill。", "Run `mulin drill`.",
        )  # fmt: skip


def _check_object_store() -> Iterator[Finding]:
    """Check that the object store can save, read and delete a file, and keeps no old versions."""
    backend = storage.get_storage_backend()
    if backend.is_local:
        return

    name = f"{server_reports.FOLDER}{servers.get_server_id()}.probe"
    try:
        storage.save_file(name, b"probe")
        storage.read_file(name)
        storage.delete_file(name)
    except storage.StorageUnavailable as error:
        yield Finding.from_message(UNSAFE, "store", command_errors.explain_storage_error(error))
        return

    if backend.keeps_versions():
        yield Finding(
            UNSAFE, "store-versions", "存储桶已开启版本控制，已删除的照片仍会保留。",
            "The bucket keeps versions, so erased photos stay in it.",
            "请关闭版本控制，并清除旧版本。", "Turn versioning off and delete the old versions.",
        )  # fmt: skip


def _check_postgres_tools() -> Iterator[Finding]:
    missing_tools = [name for name in ("pg_dump", "pg_restore") if not find_postgres_program(name)]
    if connection.vendor == "postgresql" and missing_tools:
        yield Finding(
            UNSAFE, "pg-tools", f"缺少 {'、'.join(missing_tools)}，无法备份。",
            f"Backups cannot be made without {' and '.join(missing_tools)}.",
            "请安装 postgresql-client（主版本须与数据库一致）。",
            "Install postgresql-client with the same major version as the database server.",
        )  # fmt: skip


def _check_chinese_fonts() -> Iterator[Finding]:
    try:
        FontBook()
    except NoFont:
        yield Finding(
            WARNING, "fonts", "缺少中文字体，回执和公告无法生成 PDF。",
            "No Chinese font is installed, so receipts and notices cannot be saved as PDFs.",
            "请安装 fonts-noto-cjk。", "Install fonts-noto-cjk.",
        )  # fmt: skip


def check_libreoffice() -> Iterator[Finding]:
    """Yield advice if superiors' forms in the old Office formats cannot be converted."""
    if find_libreoffice() is None:
        yield Finding(
            ADVICE, "libreoffice", "未安装 LibreOffice，.xls、.doc、.et、.wps 表格须先另存为新格式才能填写。",
            "LibreOffice is not installed, so .xls, .doc, .et and .wps forms must first be saved in a newer format.",
            "请安装 libreoffice-calc 和 libreoffice-writer。", "Install libreoffice-calc and libreoffice-writer.",
        )  # fmt: skip
