"""Creation of a consistent backup set while the server keeps running (`mulin backup`)."""

from __future__ import annotations

import json
import os
import secrets
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

import pyrage
from django.conf import settings

from mulin import __version__
from mulin.core import storage
from mulin.operating_system import replace_path, sync_to_disk
from mulin.operations import server_reports
from mulin.operations.backup import encryption, keys_file, manifest, recovery_key
from mulin.operations.backup.backup_folder import (
    MANIFEST,
    BackupFolder,
    BackupRetention,
    format_backup_set_name,
    open_scratch_folder,
)
from mulin.operations.backup.manifest import BackupPart, Manifest
from mulin.operations.backup.refusals import Unusable, describe_system_error
from mulin.operations.backup.snapshot import EXCLUDED_TABLES, KEYS, SEALED, SESSIONS, Snapshot, take_database_snapshot
from mulin.operations.backup.streams import (
    gzip_chunks,
    parse_age_encryption_public_key,
    write_backup_part,
)

FILES = "files"


@dataclass(frozen=True)
class BackupResult:
    """The result of a backup: the set's folder, its manifest, its keys file and the names pruned."""

    folder: Path
    manifest: Manifest
    keys: Path
    gone: list[str]


def read_hash_chain_heads(snapshot: Snapshot) -> dict[str, list[object]]:
    """Read the sequence number and head hash of every hash chain from a snapshot."""
    return {row[0]: [row[1], row[2]] for row in snapshot.rows("SELECT name, seq, head FROM records_chain")}


def count_table_rows(snapshot: Snapshot, tables: Sequence[str]) -> dict[str, int]:
    """Count the rows of each table except encryption keys and sessions, which a backup set does not restore."""
    return {
        table: int(next(iter(snapshot.rows(f'SELECT COUNT(*) FROM "{table}"')))[0])  # noqa: S608 - names from the database
        for table in sorted(tables)
        if table not in {KEYS, SESSIONS}
    }


def read_first_register_entry_hash(snapshot: Snapshot) -> str:
    """Read the hash of the register's first entry, which identifies the installation."""
    return next((str(row[0]) for row in snapshot.rows("SELECT hash FROM records_entry WHERE seq = 1")), "")


def create_backup_set(
    shelf: BackupFolder, rule: BackupRetention, *, now: datetime, recipient: str = ""
) -> BackupResult:
    """Create a backup set and its keys file, then prune expired ones; the manifest marks the set complete.

    Raises
    ------
    Unusable
        The folder cannot be written, a tool is missing, another backup runs, the disk is full.
    """
    sealed_to = parse_age_encryption_public_key(recipient)
    name = format_backup_set_name(now)
    with shelf.lock_folder(), open_scratch_folder(settings.HOME) as plain:
        if (shelf.sets / name).exists():
            raise Unusable("同一秒内已有一份备份。 A backup was already made this second.")
        making = shelf.sets / f".making-{name}"
        try:
            gone = shelf.prune_expired(rule, now)  # before, too: a disk that is full stays full otherwise
            making.mkdir(mode=0o700)
            with take_database_snapshot(plain) as snapshot:
                closed, keys = _write_backup_set(making, snapshot, shelf, now=now, name=name, sealed_to=sealed_to)
            # The set gets its real name last, so a half-written one is never taken for a backup.
            replace_path(making, shelf.sets / name)
            sync_to_disk(shelf.sets)
        except (Unusable, storage.StorageUnavailable):  # the night's job waits for the store
            raise
        except Exception as error:
            said = describe_system_error(error)
            if not said:
                raise
            raise Unusable(f"备份写入失败：{said}。 The backup could not be written ({error}).") from error
        finally:
            shelf.delete_partial_files()
        gone += shelf.prune_expired(rule, now)
    return BackupResult(shelf.sets / name, closed, keys, gone)


def create_keys_file(shelf: BackupFolder, rule: BackupRetention, *, now: datetime, recipient: str = "") -> Path:
    """Write a current keys file without a backup set, then prune expired sets and keys files."""
    sealed_to = parse_age_encryption_public_key(recipient)
    keys = shelf.keys / f"{format_backup_set_name(now)}.keys{'.age' if sealed_to else ''}"
    half = keys.with_name(f".making-{keys.name}")
    with shelf.lock_folder(), open_scratch_folder(settings.HOME) as plain:
        with take_database_snapshot(plain) as snapshot:
            header = {
                "made_at": now.isoformat(),
                "first": read_first_register_entry_hash(snapshot),
                "heads": read_hash_chain_heads(snapshot),
                "sequence": shelf.next_sequence(now),
            }
            write_backup_part(
                half,
                keys_file.stream_keys_file(snapshot, keys_file.read_personal_text_keys(snapshot), header),
                sealed_to,
            )
        replace_path(half, keys)
        sync_to_disk(shelf.keys)
        shelf.prune_expired(rule, now, newer_keys=keys)
    return keys


def _write_backup_set(
    making: Path,
    snapshot: Snapshot,
    shelf: BackupFolder,
    *,
    now: datetime,
    name: str,
    sealed_to: pyrage.x25519.Recipient | None,
) -> tuple[Manifest, Path]:
    began = time.monotonic()
    ending = ".age" if sealed_to else ""
    tables = snapshot.tables()
    if not {*EXCLUDED_TABLES, "records_chain", "django_migrations"} <= set(tables):
        raise Unusable("数据库为空，请先运行 mulin migrate。 The database is empty: run mulin migrate first.")
    nonce = secrets.token_bytes(16)
    known = keys_file.read_personal_text_keys(snapshot)
    counted = count_table_rows(snapshot, tables)
    standing = read_hash_chain_heads(snapshot)
    origin = read_first_register_entry_hash(snapshot)
    migrations = [list(row) for row in snapshot.rows("SELECT app, name FROM django_migrations ORDER BY id")]
    keys = shelf.keys / f"{name}.keys{ending}"
    half = shelf.keys / f".making-{name}.keys{ending}"
    sequence = shelf.next_sequence(now)
    header = {"made_at": now.isoformat(), "first": origin, "heads": standing, "sequence": sequence}
    write_backup_part(half, keys_file.stream_keys_file(snapshot, known, header), sealed_to)
    attached = {str(row[0]) for row in snapshot.rows("SELECT path FROM records_attachment")}
    columns = snapshot.columns(SEALED)
    parts = []
    for part, source in (
        (
            f"sealed.jsonl.gz{ending}",
            gzip_chunks(encryption.export_encrypted_personal_texts(snapshot, columns, known, nonce)),
        ),
        (f"{snapshot.suffix}{ending}", snapshot.data()),
    ):
        parts.append(BackupPart(part, *write_backup_part(making / part, source, sealed_to)))
    secret_keys = recovery_key.encrypt_secret_keys([settings.SECRET_KEY, *map(str, settings.SECRET_KEY_FALLBACKS)])
    parts.append(BackupPart(recovery_key.PART, *write_backup_part(making / recovery_key.PART, [secret_keys], None)))
    files = list(_back_up_files(making, shelf, sealed_to))
    listed = "".join(f"{json.dumps(one)}\n" for one in files).encode()
    parts.append(BackupPart("files.jsonl", *write_backup_part(making / "files.jsonl", [listed], None)))
    closed = Manifest(
        version=__version__,
        made_at=now.isoformat(),
        engine=snapshot.engine,
        schema=snapshot.schema,
        first=origin,
        heads=standing,
        counts=counted,
        migrations=migrations,
        secret=manifest.fingerprint_secret_key(settings.SECRET_KEY),
        recipient=str(sealed_to or ""),
        nonce=nonce.hex(),
        seconds_ms=int(1000 * (time.monotonic() - began)),
        files=len(files),
        size=sum(part.size for part in parts) + sum(int(one[1]) for one in files),
        parts=parts,
        sequence=sequence,
        missing=sorted(attached - {name.removesuffix(ending) for name, _size, _sha in files}),
    )
    replace_path(half, keys)  # keys first: a finished set always has keys that are as new
    sync_to_disk(shelf.keys)
    manifest.write_manifest(making, closed)
    return closed, keys


def _back_up_files(
    making: Path, shelf: BackupFolder, sealed_to: pyrage.x25519.Recipient | None
) -> Iterator[tuple[str, int, str]]:
    """Copy or hard-link each stored file into the set; yield its path, size and SHA-256 as stored there."""
    ending = ".age" if sealed_to else ""
    earlier = _index_previous_backup_files(shelf, str(sealed_to or ""))
    for file in storage.list_files():
        if file.name.startswith(("imports/", server_reports.FOLDER)) or file.name.endswith(".part"):
            continue  # uploads that wait a day for a decision are nobody's record
        if file.name.startswith("/") or ".." in file.name.split("/"):
            continue  # a store takes any name, and this one would lead out of the set
        target = making / FILES / f"{file.name}{ending}"
        for folder in (making / FILES, *reversed(target.relative_to(making / FILES).parents[:-1])):
            (making / FILES / folder).mkdir(mode=0o700, exist_ok=True)
        name = target.relative_to(making / FILES).as_posix()
        known = earlier.get(name)
        same = known is not None and (bool(ending) or known[1] == file.size)
        if known is not None and same and _try_hard_link(known[0], target, known[1], known[2]):
            yield name, known[1], known[2]
            continue
        try:
            yield name, *write_backup_part(target, storage.read_file_chunks(file.name), sealed_to)
        except FileNotFoundError:  # erased meanwhile
            target.unlink(missing_ok=True)


def _try_hard_link(source: Path, target: Path, size: int, sha256: str) -> bool:
    try:
        manifest.require_intact_backup_file(
            source, size, sha256
        )  # damage would otherwise pass from each set to the next
        os.link(source, target)
    except (OSError, Unusable):
        return False
    return True


def _index_previous_backup_files(shelf: BackupFolder, recipient: str) -> dict[str, tuple[Path, int, str]]:
    """Index the files of the newest readable backup set, if that set is encrypted to the same key."""
    for folder in reversed(shelf.list_complete_sets()):
        try:
            before = manifest.read_manifest(folder)
        except Unusable:
            continue
        if before.recipient == recipient and (folder / "files.jsonl").is_file():
            lines = (folder / "files.jsonl").read_text(encoding="utf-8").splitlines()
            return {name: (folder / FILES / name, size, sha) for name, size, sha in map(json.loads, lines)}
        return {}
    return {}


__all__ = [
    "FILES",
    "MANIFEST",
    "BackupResult",
    "count_table_rows",
    "create_backup_set",
    "read_first_register_entry_hash",
    "read_hash_chain_heads",
]
