"""Upkeep of the backup folder on a server that did not run the nightly backup.

Its old sets must still expire, and its keys must follow erasures. Otherwise a restore from this folder,
after the other machine is lost, would bring back what was erased since this server's last backup.
"""

from __future__ import annotations

from datetime import datetime
from pathlib import Path

from mulin.operations.backup import creation, status
from mulin.operations.backup.backup_folder import BackupFolder, parse_backup_set_name
from mulin.operations.backup.copies import copy_keys_file_to_mirror


def _parse_keys_file_time(path: Path) -> datetime:
    set_name, _dot, _suffixes = path.name.partition(".")
    return parse_backup_set_name(set_name)


def refresh_local_backup_keys(now: datetime) -> None:
    """Write a new keys file and prune the local backup folder, once after each backup by another server."""
    backup_settings = status.read_backup_settings()
    backup_folder = BackupFolder(backup_settings.root)
    latest_backup = status.find_latest_backup()
    if not backup_settings.on or latest_backup is None:
        return

    was_made_by_other_server = bool(latest_backup.server)
    if not was_made_by_other_server or not backup_folder.list_complete_sets():
        return

    keys_file_times = [_parse_keys_file_time(path) for path in backup_folder.list_keys_files()]
    if latest_backup.at > now:
        return
    if any(moment >= parse_backup_set_name(latest_backup.name) for moment in keys_file_times):
        return  # the keys were refreshed since that backup

    keys_path = creation.create_keys_file(
        backup_folder, backup_settings.rule, now=now, recipient=backup_settings.recipient
    )
    copy_keys_file_to_mirror(keys_path, backup_settings, now=now)
