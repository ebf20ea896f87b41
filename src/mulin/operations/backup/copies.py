"""Copying backup sets and keys files to secondary locations, where the same retention rule applies.

The folders must exist beforehand. An unmounted disk or machine is then reported; otherwise the copy
would land on the first disk again.
"""

from __future__ import annotations

import os
from contextlib import suppress
from datetime import datetime
from pathlib import Path

from mulin.operating_system import replace_path, sync_to_disk
from mulin.operations.backup import manifest, opening, order
from mulin.operations.backup.backup_folder import MANIFEST, BackupFolder
from mulin.operations.backup.creation import FILES, BackupResult
from mulin.operations.backup.refusals import Unusable, describe_system_error
from mulin.operations.backup.status import BackupSettings
from mulin.operations.backup.streams import read_file_chunks, write_backup_part


def copy_backup_to_mirrors(made: BackupResult, plan: BackupSettings, *, now: datetime) -> list[Path]:
    """Copy a new backup set and its keys file to the configured secondary locations; return the copies.

    Raises
    ------
    Unusable
        A place is missing, full or another street's. The other place has been served all the same.
    """
    copies = []
    failures = []
    for root, copy in ((plan.keys_copy, _copy_keys_file_of_backup), (plan.sets_copy, _copy_backup_set)):
        if root is None:
            continue
        shelf = BackupFolder(root)
        try:
            _require_usable_backup_mirror(shelf, made)
            with shelf.lock_folder():
                if copy is _copy_backup_set:  # makes room; old keys go only once the new ones are there
                    shelf.prune_expired(plan.rule, now, spare=made.folder.name)
                copies.append(copy(made, shelf))
                shelf.prune_expired(plan.rule, now, spare=made.folder.name)
        except (OSError, Unusable) as error:
            cause = describe_system_error(error) or error
            failures.append(f"备份已完成，但未能复制到 {root}：{cause} The backup was made, but not copied there.")
    if failures:
        raise Unusable("\n".join(dict.fromkeys(failures)))
    return copies


def copy_keys_file_to_mirror(keys: Path, plan: BackupSettings, *, now: datetime) -> None:
    """Copy a keys file made without a backup set to its secondary location, and prune both secondary locations."""
    if plan.keys_copy and BackupFolder(plan.keys_copy).keys.is_dir():
        shelf = BackupFolder(plan.keys_copy)
        with shelf.lock_folder():
            shelf.prune_expired(plan.rule, now, newer_keys=_copy_keys_file(keys, shelf))
    if plan.sets_copy and plan.sets_copy != plan.keys_copy and BackupFolder(plan.sets_copy).sets.is_dir():
        with BackupFolder(plan.sets_copy).lock_folder():
            BackupFolder(plan.sets_copy).prune_expired(plan.rule, now)


def _require_usable_backup_mirror(shelf: BackupFolder, made: BackupResult) -> None:
    if not shelf.root.is_dir():
        raise Unusable("文件夹不存在，请检查 U 盘或硬盘是否已连接。 No such folder: is the disk mounted?")
    if shelf.sets == made.folder.parent:
        raise Unusable("不能使用备份文件夹本身，请另选位置。 This is the backup folder itself.")
    if {order.read_sort_key_from_manifest(one / MANIFEST)[0] for one in shelf.list_complete_sets()} - {
        "",
        made.manifest.first,
    }:
        raise Unusable("该位置已有其他街道的备份，请另选文件夹。 It holds the backups of another installation.")


def _copy_keys_file_of_backup(made: BackupResult, shelf: BackupFolder) -> Path:
    return _copy_keys_file(made.keys, shelf)


def _copy_keys_file(keys: Path, shelf: BackupFolder) -> Path:
    partial = shelf.keys / f".making-{keys.name}"
    target = shelf.keys / keys.name
    manifest.require_intact_backup_file(partial, *write_backup_part(partial, read_file_chunks(keys), None))
    replace_path(partial, target)
    sync_to_disk(shelf.keys)
    return target


def _copy_backup_set(made: BackupResult, shelf: BackupFolder) -> Path:
    partial = shelf.sets / f".making-{made.folder.name}"
    target = shelf.sets / made.folder.name
    earlier = shelf.find_last_made_set()
    partial.mkdir(mode=0o700)
    write_backup_part(partial / MANIFEST, read_file_chunks(made.folder / MANIFEST), None)
    parts = [(part.name, part.size, part.sha256) for part in made.manifest.parts]
    parts += [(f"{FILES}/{name}", size, sha) for name, size, sha in opening.list_backup_set_attachments(made.folder)]
    for name, size, sha in parts:
        (partial / name).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        if earlier is not None and name.startswith(f"{FILES}/"):
            with suppress(OSError, Unusable):  # new, damaged, or a file system without hard links
                manifest.require_intact_backup_file(earlier / name, size, sha)
                os.link(earlier / name, partial / name)
                continue
        write_backup_part(partial / name, read_file_chunks(made.folder / name), None)
        manifest.require_intact_backup_file(partial / name, size, sha)
    # The copy gets its real name last, so an interrupted copy is never taken for a set.
    replace_path(partial, target)
    sync_to_disk(shelf.sets)
    return target
