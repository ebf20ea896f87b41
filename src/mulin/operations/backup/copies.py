"""Copying backup sets and keys files to secondary locations, where the same retention rule applies.

The folders must exist beforehand. An unmounted disk or machine is then reported; otherwise the copy
would land on the first disk again. On a removable disk the copy is encrypted under the recovery key, but a readable
disk stays readable until that key is known to be on paper.
"""

from __future__ import annotations

import errno
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import pyrage
from django.conf import settings

from mulin.operating_system import replace_path, sync_to_disk
from mulin.operations.backup import creation, disk_key, file_pool, manifest, recovery_key
from mulin.operations.backup.backup_folder import BackupFolder
from mulin.operations.backup.creation import BackupResult
from mulin.operations.backup.file_pool import FILE_LIST, FilePool, Piece
from mulin.operations.backup.manifest import BackupPart, Manifest
from mulin.operations.backup.refusals import Unusable, describe_system_error
from mulin.operations.backup.status import BackupSettings
from mulin.operations.backup.streams import read_file_chunks, write_backup_part

FULL_MARKER = ".copy-full"  # lies in the first backup folder while the last copy failed for lack of room


def read_last_copied_sequence(plan: BackupSettings) -> int:
    """Return the sequence number of the last set in the second place, or 0."""
    try:
        return BackupFolder(plan.sets_copy).read_last_sequence() if plan.sets_copy else 0
    except OSError:
        return 0


def copy_backup_to_mirrors(
    backup: BackupResult, plan: BackupSettings, *, now: datetime, is_quick: bool = False
) -> list[Path]:
    """Copy a new backup set and its keys file to the configured secondary locations; return the copies.

    Raises
    ------
    Unusable
        A place is missing, full or another street's. The other place has been served all the same.
    """
    copies = []
    failures: list[str] = []
    (plan.root / FULL_MARKER).unlink(missing_ok=True)
    for content, root in (("keys", plan.keys_copy), ("sets", plan.sets_copy)):
        if root is None:
            continue

        mirror = BackupFolder(root)
        try:
            _require_usable_backup_mirror(mirror, backup)
            with mirror.lock_folder():
                if content == "sets":
                    mirror.prune_expired(plan.rule, now, spare=backup.folder.name)  # to make room
                    if failures and root == plan.keys_copy:  # a newest set without its keys would not restore
                        _copy_keys_file(backup.keys, mirror, plan)
                        failures.clear()
                    copies.append(_add_set_to_mirror(backup, mirror, plan, is_quick=is_quick))
                else:  # old keys are deleted only once the new ones are there
                    copies.append(_copy_keys_file(backup.keys, mirror, plan))
                mirror.prune_expired(plan.rule, now, spare=backup.folder.name)
        except (OSError, Unusable) as error:
            if _is_disk_full(error):
                with suppress(OSError):
                    (plan.root / FULL_MARKER).touch(mode=0o600)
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
            copied_keys = _copy_keys_file(keys, keys_mirror, plan)
            # The keys file of the newest set is normally spared. The copied file opens that set too, so `newer_keys`
            # spares the copy instead.
            keys_mirror.prune_expired(plan.rule, now, newer_keys=copied_keys)

    # `prune_expired` deletes both sets and keys files, so a folder that mirrors both needs no second pass.
    if plan.sets_copy and plan.sets_copy != plan.keys_copy and BackupFolder(plan.sets_copy).sets.is_dir():
        sets_mirror = BackupFolder(plan.sets_copy)
        with sets_mirror.lock_folder():
            sets_mirror.prune_expired(plan.rule, now)


def _is_disk_full(error: Exception) -> bool:
    return any(getattr(cause, "errno", None) == errno.ENOSPC for cause in (error, error.__cause__))


def _require_usable_backup_mirror(mirror: BackupFolder, backup: BackupResult) -> None:
    if not mirror.root.is_dir():
        raise Unusable(
            "文件夹不存在，请检查 U 盘或硬盘是否已连接。 The folder does not exist. Check that the disk is mounted."
        )
    if mirror.sets == backup.folder.parent:
        raise Unusable(
            "不能使用备份文件夹本身，请另选位置。 This is the backup folder itself. Choose another location."
        )

    if mirror.has_other_installation(backup.manifest.first):
        raise Unusable(
            "该位置已有其他街道的备份，请另选文件夹。 "
            "This folder contains backups of another installation. Choose a different folder."
        )


def _read_manifests(mirror: BackupFolder) -> dict[Path, Manifest]:
    manifests = {}
    for folder in mirror.list_complete_sets():
        with suppress(Unusable):
            manifests[folder] = manifest.read_manifest(folder)
    return manifests


def _is_copy_to_be_encrypted(plan: BackupSettings) -> bool:
    if not (plan.sets_copy and plan.is_copy_removable):
        return False
    return plan.is_key_kept or disk_key.is_disk_encrypted(BackupFolder(plan.sets_copy))


def _list_keys_file_recipients(sets_mirror: BackupFolder) -> list[pyrage.x25519.Recipient]:
    """List the public keys of all sets on a disk: one from before a change of the secret key needs the new file too."""
    present_key = disk_key.derive_disk_key(recovery_key.derive_recovery_key(settings.SECRET_KEY))
    recipients = {str(present_key.to_public())}
    for set_manifest in _read_manifests(sets_mirror).values():
        if set_manifest.needs_recovery_key:
            recipients.add(set_manifest.recipient)
        elif public_key := _find_public_disk_key(set_manifest):
            recipients.add(str(public_key))
    return [pyrage.x25519.Recipient.from_str(recipient) for recipient in recipients]


def _find_public_disk_key(set_manifest: Manifest) -> pyrage.x25519.Recipient | None:
    """Return the key to encrypt a set to; None if it is encrypted, or the recovery key would not open it."""
    has_recovery_part = any(part.name == recovery_key.PART for part in set_manifest.parts)
    if set_manifest.recipient or not has_recovery_part:
        return None
    private_key = disk_key.find_disk_key(set_manifest)
    return private_key.to_public() if private_key else None


def _copy_keys_file(keys: Path, mirror: BackupFolder, plan: BackupSettings) -> Path:
    content = keys.read_bytes()
    target = mirror.keys / keys.name
    if plan.sets_copy and _is_copy_to_be_encrypted(plan) and keys.suffix != ".age":
        content = pyrage.encrypt(content, _list_keys_file_recipients(BackupFolder(plan.sets_copy)))
        target = mirror.keys / f"{keys.name}.age"

    partial_path = mirror.keys / f".making-{keys.name}"
    size, sha256 = write_backup_part(partial_path, [content], recipient=None)
    manifest.require_intact_backup_file(partial_path, size, sha256)
    replace_path(partial_path, target)
    sync_to_disk(mirror.keys)
    return target


def _add_set_to_mirror(backup: BackupResult, mirror: BackupFolder, plan: BackupSettings, *, is_quick: bool) -> Path:
    target = mirror.sets / backup.folder.name
    public_key = _find_public_disk_key(backup.manifest) if _is_copy_to_be_encrypted(plan) else None
    try:
        _copy_backup_set(backup.folder, mirror, public_key, is_quick=is_quick)
        if public_key and plan.is_key_kept:
            _encrypt_plain_sets(mirror)
    finally:
        # After a kill or a pull this does not happen, and the next copy goes on with the pieces that arrived.
        mirror.delete_partial_files()
        file_pool.delete_unlisted_pieces(mirror.sets)
    return target


def _encrypt_plain_sets(mirror: BackupFolder) -> None:
    """Encrypt the sets from before the recovery key was kept; their plain keys files expire within days."""
    for folder, set_manifest in _read_manifests(mirror).items():
        if public_key := _find_public_disk_key(set_manifest):
            with suppress(Unusable):  # a damaged set stays as it is until it expires
                _copy_backup_set(folder, mirror, public_key, is_quick=True)
            mirror.delete_partial_files()


def _read_intact_file(folder: Path, stored: BackupPart | Piece) -> Iterator[bytes]:
    manifest.require_intact_backup_file(folder / stored.name, stored.size, stored.sha256)
    yield from read_file_chunks(folder / stored.name)


def _copy_part(part: BackupPart, source: Path, target: Path, public_key: pyrage.x25519.Recipient | None) -> BackupPart:
    if part.name == recovery_key.PART:
        public_key = None  # a restore opens it first, with the recovery key itself
    name = f"{part.name}.age" if public_key else part.name
    size, sha256 = write_backup_part(target / name, _read_intact_file(source, part), public_key)
    manifest.require_intact_backup_file(target / name, size, sha256)
    return BackupPart(name, size, sha256)


def _copy_files(source: Path, original: Manifest, pool: FilePool) -> list[file_pool.ListedFile]:
    file_list = original.get_part(FILE_LIST)
    manifest.require_intact_backup_file(source / FILE_LIST, file_list.size, file_list.sha256)
    files_folder = original.locate_files(source)
    is_encrypted = bool(original.recipient)

    files = []
    for file in file_pool.read_file_list(source):
        pieces = [
            pool.store_piece(piece.sha256, _read_intact_file(files_folder, piece), is_encrypted=is_encrypted)
            for piece in file.pieces
        ]
        files.append(file_pool.ListedFile(file.name, file.stamp, pieces))

    pool.sync_folders()
    return files


def _copy_backup_set(
    source: Path, mirror: BackupFolder, public_key: pyrage.x25519.Recipient | None, *, is_quick: bool
) -> None:
    """Copy a set into a locked folder, encrypted if a key is given, in place of any set of that name."""
    original = manifest.read_manifest(source)
    recipient = str(public_key or original.recipient)
    trusted_files = creation.list_last_set_files(mirror, recipient) if is_quick else []
    files = _copy_files(source, original, FilePool(mirror.sets, public_key, trusted_files))

    partial_folder = mirror.sets / f".making-{source.name}"
    partial_folder.mkdir(mode=0o700)
    parts = [_copy_part(part, source, partial_folder, public_key) for part in original.parts if part.name != FILE_LIST]
    parts.append(creation.write_file_list_part(partial_folder, files))
    if public_key is None:
        file_pool.link_pieces_into_set(partial_folder, files)
    copied_manifest = replace(
        original,
        format=manifest.FORMAT,
        parts=parts,
        size=sum(part.size for part in parts) + file_pool.count_stored_bytes(files),
        recipient=recipient,
        needs_recovery_key=public_key is not None,
    )
    manifest.write_manifest(partial_folder, copied_manifest)

    # The copy gets its real name last, so an interrupted copy is never taken for a set.
    target = mirror.sets / source.name
    if target.exists():
        replace_path(target, mirror.sets / f".making-replaced-{source.name}")
    replace_path(partial_folder, target)
    sync_to_disk(mirror.sets)
