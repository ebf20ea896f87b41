"""Upkeep of the backup folder on a server that did not run the nightly backup.

Its old sets must still expire, and its keys must follow erasures. Otherwise a restore from this folder,
after the other machine is lost, would bring back what was erased since this server's last backup.
"""

from __future__ import annotations

from datetime import datetime

from mulin.operations.backup import creation, status
from mulin.operations.backup.backup_folder import BackupFolder, parse_backup_set_name
from mulin.operations.backup.copies import copy_keys_file_to_mirror


def refresh_local_backup_keys(now: datetime) -> None:
    """Write a new keys file and prune the local backup folder, once after each backup by another server."""
    plan = status.read_backup_settings()
    shelf = BackupFolder(plan.root)
    newest = status.find_latest_backup()
    if not plan.on or newest is None or not newest.server or not shelf.list_complete_sets():
        return
    written = [parse_backup_set_name(path.name.split(".")[0]) for path in shelf.list_keys_files()]
    if newest.at <= now and all(moment < parse_backup_set_name(newest.name) for moment in written):
        copy_keys_file_to_mirror(
            creation.create_keys_file(shelf, plan.rule, now=now, recipient=plan.recipient), plan, now=now
        )
