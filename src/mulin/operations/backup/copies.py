"""Copying backup sets and keys files to secondary locations, where the same retention rule applies.

The folders must exist beforehand. An unmounted disk or machine is then reported; otherwise the copy
would land on the first disk again.
"""

from __future__ import annotations

from datetime import datetime
from pathlib import Path

from mulin.operating_system import replace_path, sync_to_disk
from mulin.operations.backup import manifest, opening, order
from mulin.operations.backup.backup_folder import MANIFEST, BackupFolder
from mulin.operations.backup.creation import FILES, BackupResult
from mulin.operations.backup.refusals import Unusable, describe_system_error
from mulin.operations.backup.status import BackupSettings
from mulin.operations.backup.streams import read_file_chunks, write_backup_part


def copy_backup_to_mirrors(backup: BackupResult, plan: BackupSettings, *, now: datetime) -> list[Path]:
    """Copy a new backup set and its keys file to the configured secondary locations; return the copies.

    Raises
    ------
    Unusable
        A place is missing, full or another street's. The other place has been served all the same.
    """
    copies = []
    failures = []
    for content, root in (("keys", plan.keys_copy), ("sets", plan.sets_copy)):
        if root is None:
            continue

        mirror = BackupFolder(root)
        try:
            _require_usable_backup_mirror(mirror, backup)
            with mirror.lock_folder():
                if content == "sets":
                    mirror.prune_expired(plan.rule, now, spare=backup.folder.name)  # to make room
                    copies.append(_copy_backup_set(backup, mirror))
                else:  # old keys are deleted only once the new ones are there
                    copies.append(_copy_keys_file(backup.keys, mirror))
                mirror.prune_expired(plan.rule, now, spare=backup.folder.name)
        except (OSError, Unusable) as error:
            cause = describe_system_error(error) or error
            failures.append(
                f"备份已完成，但未能复制到 {root}：{cause} "
                "The backup was made, but could not be copied to this location."
            )

    if failures:
        raise Unusable("\n".join(dict.fromkeys(failures)))

    return copies


def copy_keys_file_to_mirror(keys: Path, plan: BackupSettings, *, now: datetime) -> None:
    """Copy a keys file made without a backup set to its secondary location, and prune both secondary locations.

    This runs on a server whose nightly backup was made by another server. No new set is copied from here, so the
    old sets in the mirror would never expire unless they were pruned now.
    """
    if plan.keys_copy and BackupFolder(plan.keys_copy).keys.is_dir():
        keys_mirror = BackupFolder(plan.keys_copy)
        with keys_mirror.lock_folder():
            copied_keys = _copy_keys_file(keys, keys_mirror)
            # The keys file of the newest set is normally spared. The copied file opens that set too, so `newer_keys`
            # spares the copy instead.
            keys_mirror.prune_expired(plan.rule, now, newer_keys=copied_keys)

    # `prune_expired` deletes both sets and keys files, so a folder that mirrors both needs no second pass.
    if plan.sets_copy and plan.sets_copy != plan.keys_copy and BackupFolder(plan.sets_copy).sets.is_dir():
        sets_mirror = BackupFolder(plan.sets_copy)
        with sets_mirror.lock_folder():
            sets_mirror.prune_expired(plan.rule, now)


def _require_usable_backup_mirror(mirror: BackupFolder, backup: BackupResult) -> None:
    if not mirror.root.is_dir():
        raise Unusable(
            "文件夹不存在，请检查 U 盘或硬盘是否已连接。 The folder does not exist. Check that the disk is mounted."
        )
    if mirror.sets == backup.folder.parent:
        raise Unusable(
            "不能使用备份文件夹本身，请另选位置。 This is the backup folder itself. Choose another location."
        )

    sort_keys = [order.read_sort_key_from_manifest(folder / MANIFEST) for folder in mirror.list_complete_sets()]
    installations = {installation for installation, _rank in sort_keys}
    # The first entry's hash identifies an installation; "" stands for an unreadable manifest.
    other_installations = installations - {"", backup.manifest.first}
    if other_installations:
        raise Unusable(
            "该位置已有其他街道的备份，请另选文件夹。 "
            "This folder contains backups of another installation. Choose a different folder."
        )


def _copy_keys_file(keys: Path, mirror: BackupFolder) -> Path:
    partial_path = mirror.keys / f".making-{keys.name}"
    target = mirror.keys / keys.name
    size, sha256 = write_backup_part(partial_path, read_file_chunks(keys), recipient=None)
    manifest.require_intact_backup_file(partial_path, size, sha256)
    replace_path(partial_path, target)
    sync_to_disk(mirror.keys)
    return target


def _copy_backup_set(backup: BackupResult, mirror: BackupFolder) -> Path:
    partial_folder = mirror.sets / f".making-{backup.folder.name}"
    target = mirror.sets / backup.folder.name
    previous_set = mirror.find_last_made_set()

    partial_folder.mkdir(mode=0o700)
    write_backup_part(partial_folder / MANIFEST, read_file_chunks(backup.folder / MANIFEST), recipient=None)

    parts = [(part.name, part.size, part.sha256) for part in backup.manifest.parts]
    parts += [(f"{FILES}/{name}", size, sha) for name, size, sha in opening.list_backup_set_attachments(backup.folder)]
    for name, size, sha in parts:
        part_path = partial_folder / name
        part_path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        # An attachment that the mirror's last set already holds is linked, not copied.
        is_attachment = name.startswith(f"{FILES}/")
        if is_attachment and previous_set and manifest.try_link_intact_file(previous_set / name, part_path, size, sha):
            continue

        write_backup_part(part_path, read_file_chunks(backup.folder / name), recipient=None)
        manifest.require_intact_backup_file(part_path, size, sha)

    # The copy gets its real name last, so an interrupted copy is never taken for a set.
    replace_path(partial_folder, target)
    sync_to_disk(mirror.sets)
    return target
