"""Keeping the second place current between the nightly backups: hourly, at the start and when its disk comes back.

These backups are no jobs, so an unplugged disk leaves one alarm and not a failed job for every hour.
"""

from __future__ import annotations

import logging
import os
import threading
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path

from django.conf import settings

from mulin.operations.backup import changes, copies, creation, manifest, paper_key, status
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.backup.refusals import Unusable

INTERVAL = timedelta(minutes=58)  # the worker looks in once a minute, and a backup takes a while
_OLDEST_SET = timedelta(hours=25)  # the night's backup was missed, or one of the two dates is wrong
log = logging.getLogger(__name__)
backup_lock = threading.Lock()  # closing waits for the worker's backup, where the folder's lock would refuse


@dataclass
class _LastLook:
    checked_at: datetime | None = None
    disk: Path | None = None
    was_copied: bool = False


_last_looks: dict[Path, _LastLook] = {}  # by backup folder; only in memory, so every start checks at once


def back_up_if_due(plan: status.BackupSettings, now: datetime) -> bool:
    """Back up the changes if an hour has passed or a disk was plugged in; return whether that was done."""
    look = _last_looks.setdefault(plan.root, _LastLook())
    disk = plan.sets_copy if plan.sets_copy and os.access(plan.sets_copy, os.F_OK) else None
    # Two disks can be swapped between two looks, and then have the same path.
    is_swapped = look.was_copied and not _is_last_set_copied(plan)
    is_plugged_in = disk is not None and (disk != look.disk or is_swapped)
    look.disk = disk

    is_within_hour = look.checked_at is not None and look.checked_at <= now < look.checked_at + INTERVAL
    if is_within_hour and not is_plugged_in:
        return False

    look.checked_at = now
    look.was_copied = False
    try:
        back_up_changes(plan, now)
    except Unusable as error:
        log.warning("the second place is not current: %s", error)
    else:
        look.was_copied = True
    return look.was_copied


def _is_last_set_copied(plan: status.BackupSettings) -> bool:
    last_set = BackupFolder(plan.root).find_last_made_set()
    return last_set is not None and status.is_backup_set_in_all_mirrors(plan, last_set.name)


def back_up_changes(plan: status.BackupSettings, now: datetime) -> None:
    """Make a set unless the last one is current, and copy it where it is missing. Files stored before are not read.

    Raises
    ------
    Unusable
        The set could not be made or copied.
    """
    with backup_lock:
        fingerprint = changes.compute_data_fingerprint()
        copied_sequence = copies.read_last_copied_sequence(plan)
        backup = _find_current_backup(plan, fingerprint, now)
        if backup is None or backup.manifest.sequence < copied_sequence:
            backup = creation.create_backup_set(
                BackupFolder(plan.root),
                plan.rule,
                now=now,
                recipient=plan.recipient,
                options=creation.SetOptions(
                    copied_sequence, fingerprint, is_quick=True, links_files=not plan.is_copy_removable
                ),
            )

        awaits_encryption = plan.is_key_kept and paper_key.is_disk_readable(plan)
        if awaits_encryption or not status.is_backup_set_in_all_mirrors(plan, backup.folder.name):
            copies.copy_backup_to_mirrors(backup, plan, now=now, is_quick=True)


def _find_current_backup(plan: status.BackupSettings, fingerprint: str, now: datetime) -> creation.BackupResult | None:
    shelf = BackupFolder(plan.root)
    folder = shelf.find_last_made_set()
    if folder is None:
        return None
    try:
        last_manifest = manifest.read_manifest(folder)
    except Unusable:
        return None

    keys = next(shelf.keys.glob(f"{folder.name}.keys*"), None)
    if keys is None or last_manifest.fingerprint != fingerprint:
        return None
    if last_manifest.secret != manifest.fingerprint_secret_key(settings.SECRET_KEY):
        return None
    if abs(now - last_manifest.moment) > _OLDEST_SET:
        return None
    return creation.BackupResult(folder, last_manifest, keys, pruned=[])
