"""The server that `mulin start` runs: it backs up and migrates the data of an earlier version, then serves it."""

from __future__ import annotations

import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

from mulin import operating_system
from mulin.operations import settings_file
from mulin.operations.backup.console import print_line
from mulin.operations.backup.refusals import Unusable
from mulin.operations.desktop import children, sharing
from mulin.operations.django_setup import NotReady, prepare
from mulin.operations.installing import empty_home
from mulin.operations.serving import command, ports, startup

ALREADY_RUNNING = "睦邻已通过其他方式启动，请先停止。 Mulin is already running here; stop it first."
NO_BACKUP = """升级前的备份失败，未执行升级，数据未改动。原版本仍可使用。
The backup before the upgrade failed, so nothing was changed. The previous version still works."""
NO_UPGRADE = """升级未完成，请重新启动；如仍失败，请将以上信息告知运维人员。升级前的备份已完成。
The upgrade did not finish. Restart Mulin; if it fails again, report the messages above.
A full backup was made before the upgrade."""


def _run_command(name: str) -> int:
    return subprocess.run([sys.executable, "-m", "mulin", name], stdout=subprocess.DEVNULL, check=False).returncode  # noqa: S603


def _find_last_backup_set() -> Path | None:
    from mulin.operations.backup.backup_folder import BackupFolder
    from mulin.operations.backup.status import read_backup_settings

    try:
        backup_settings = read_backup_settings()
    except Unusable:  # `mulin backup` says what is wrong with them
        return None
    return BackupFolder(backup_settings.root).find_last_made_set()


def _require_new_backup() -> None:
    """Run `mulin backup`, and raise `NotReady` unless it leaves a new backup set.

    The exit status cannot decide this. It is 1 after an unexpected error, but also if the set was made and only its
    copy failed, for example to a USB disk that is not plugged in.
    """
    previous_set = _find_last_backup_set()
    _run_command("backup")
    if _find_last_backup_set() == previous_set:
        raise NotReady(NO_BACKUP)


def _upgrade_database() -> None:
    from django.db import connections

    from mulin.core.clock import read_clock
    from mulin.operations.demo_marker import has_tables
    from mulin.operations.serving import preflight
    from mulin.operations.serving.clock_jumps import ClockJumpDetector

    # Unknown migrations mean data of a newer version, which `startup.wait_until_ready` then refuses with a message.
    if preflight.check_unknown_migrations() or not preflight.count_pending_migrations():
        return

    if has_tables():  # the backup prunes old sets before any worker has looked at the clock
        ClockJumpDetector().is_clock_trusted(read_clock(), uptime=0)
    connections.close_all()

    print_line("检测到新版本，正在备份…… New version detected. Backing up first.")
    _require_new_backup()

    print_line(
        "正在升级数据，可能要几分钟，请勿关闭窗口…… Upgrading. This may take a few minutes; keep this window open."
    )
    if _run_command("migrate"):
        raise NotReady(NO_UPGRADE)


def _choose_first_path() -> str:
    """Return the page to open: the first administrator's one-time link, or else the staff's sign-in."""
    from django.urls import reverse
    from django.utils import timezone

    from mulin.core.access.actions.first_admin import create_first_admin_link

    token = create_first_admin_link(now=timezone.now())
    if token:
        return reverse("first-steward", query={"t": token})
    return reverse("access:staff")


def run_server(launcher: int) -> int:
    """Serve until the launcher's process ends; once ready, print the address to open."""
    operating_system.exit_with_parent(launcher)
    settings_path = settings_file.load_settings_file()
    if settings_path.exists():  # the page for sharing writes to it
        os.environ["MULIN_SETTINGS"] = str(settings_path.resolve())
    bind = sharing.apply_sharing(os.environ.get("MULIN_BIND") or command.DEFAULT_BIND)
    prepare()
    from django.conf import settings

    if operating_system.is_file_locked(settings.HOME / empty_home.RUNNING_LOCK):
        raise NotReady(ALREADY_RUNNING)
    _upgrade_database()
    startup.wait_until_ready(static=True)

    origin = settings.MULIN_ORIGIN
    host, _colon, port = bind.rpartition(":")
    if origin.startswith(f"http://{ports.LOOPBACK}:"):  # this address is not printed anywhere, so another port will do
        free_port = ports.find_free_port(int(port), host)
        bind = f"{host}:{free_port}"
        origin = f"http://{ports.LOOPBACK}:{free_port}"

    return _serve_and_back_up(bind, origin + _choose_first_path())


def _serve_and_back_up(bind: str, address: str) -> int:
    from mulin.operations.desktop import closing

    def announce_address() -> None:
        closing.watch_for_closing()
        print_line(f"睦邻已启动 Mulin is ready: {address}")

    with suppress(SystemExit):  # the web server catches it too, once it runs
        command.run_one_process(bind, announce_address)

    is_copied = closing.back_up_before_closing()
    if closing.closed_on_page.is_set():
        return children.CLOSED_ON_PAGE
    return 0 if is_copied else children.CLOSED_WITHOUT_COPY
