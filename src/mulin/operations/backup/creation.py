"""Creation of a consistent backup set while the server keeps running (`mulin backup`).

Three kinds of key occur here:

- Text keys decrypt the personal ("sealed") texts in the database. They go into a keys file outside the set, which is
  kept only a few days, so that a text that was erased soon becomes unreadable in old sets too.
- Secret keys are Django's SECRET_KEY and its fallbacks. The set holds them encrypted with the recovery key, a code
  that the administrator keeps on paper.
- The public key is the operator's optional key for the `age` encryption tool. A file encrypted to it ends in `.age`.
"""

from __future__ import annotations

import secrets
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from uuid import UUID

import pyrage
from django.conf import settings

from mulin import __version__
from mulin.core import storage
from mulin.core.records.search import index_schema
from mulin.operating_system import replace_path, sync_to_disk
from mulin.operations import server_reports
from mulin.operations.backup import changes, encryption, file_pool, history, keys_file, manifest, recovery_key
from mulin.operations.backup.backup_folder import (
    MANIFEST,
    BackupFolder,
    BackupRetention,
    format_backup_set_name,
    open_scratch_folder,
)
from mulin.operations.backup.file_pool import FILE_LIST, FILES, FilePool, ListedFile
from mulin.operations.backup.manifest import BackupPart, Manifest
from mulin.operations.backup.refusals import Unusable, describe_system_error
from mulin.operations.backup.snapshot import EXCLUDED_TABLES, KEYS, SEALED, SESSIONS, Snapshot, take_database_snapshot
from mulin.operations.backup.streams import (
    gzip_chunks,
    parse_age_encryption_public_key,
    write_backup_part,
)


@dataclass(frozen=True)
class BackupResult:
    """The result of a backup: the set's folder, its manifest, its keys file and the names pruned."""

    folder: Path
    manifest: Manifest
    keys: Path
    pruned: list[str]


@dataclass(frozen=True)
class SetOptions:
    """What the maker of a set knows beforehand."""

    after_sequence: int = 0  # of the last set in the second place, which another computer may have made
    fingerprint: str = ""  # of the data, if it was just taken
    is_quick: bool = False  # the last set's files are taken over without being read
    links_files: bool = True  # for the scripts of an operator, which an office computer does not have


def read_hash_chain_heads(snapshot: Snapshot) -> dict[str, list[object]]:
    """Read the sequence number and head hash of every hash chain from a snapshot."""
    return {
        name: [sequence, head] for name, sequence, head in snapshot.rows("SELECT name, seq, head FROM records_chain")
    }


def count_table_rows(snapshot: Snapshot, tables: Sequence[str]) -> dict[str, int]:
    """Count the rows of each table except encryption keys, sessions and the search index, which a set leaves out."""
    counts = {}
    for table in sorted(tables):
        # SQLite keeps the full-text table in several tables whose names begin with its name.
        is_search_index = table == index_schema.ROWS or table.startswith(index_schema.FTS_TABLE)
        if table not in {KEYS, SESSIONS} and not is_search_index:
            rows = snapshot.rows(f'SELECT COUNT(*) FROM "{table}"')  # noqa: S608 - names from the database
            (count,) = next(iter(rows))
            counts[table] = int(count)
    return counts


def read_first_register_entry_hash(snapshot: Snapshot) -> str:
    """Read the hash of the register's first entry, which identifies the installation."""
    rows = snapshot.rows("SELECT hash FROM records_entry WHERE seq = 1")
    return next((str(entry_hash) for (entry_hash,) in rows), "")


def create_backup_set(
    shelf: BackupFolder, rule: BackupRetention, *, now: datetime, recipient: str = "", options: SetOptions | None = None
) -> BackupResult:
    """Create a backup set and its keys file, then prune expired ones; the manifest marks the set complete.

    `shelf` is the backup folder, and `recipient` the age public key to encrypt to; empty means no encryption.

    Raises
    ------
    Unusable
        The folder cannot be written, a tool is missing, another backup runs, the disk is full.
    """
    public_key = parse_age_encryption_public_key(recipient)
    options = options or SetOptions()
    with shelf.lock_folder(), open_scratch_folder(settings.HOME) as scratch_folder:
        name = shelf.choose_set_name(now)
        partial_folder = shelf.sets / f".making-{name}"
        try:
            pruned_names = shelf.prune_expired(rule, now)  # beforehand too, or a full disk would stay full
            partial_folder.mkdir(mode=0o700)
            options = replace(options, fingerprint=options.fingerprint or changes.compute_data_fingerprint())
            with take_database_snapshot(scratch_folder) as snapshot:
                set_manifest, keys_path = _write_backup_set(
                    partial_folder, snapshot, shelf, now=now, name=name, public_key=public_key, options=options
                )
            # The set gets its real name last, so a half-written one is never taken for a backup.
            replace_path(partial_folder, shelf.sets / name)
            sync_to_disk(shelf.sets)
        except Unusable, storage.StorageUnavailable:  # the night's job waits for the store
            raise
        except Exception as error:
            cause = describe_system_error(error)
            if not cause:
                raise
            raise Unusable(f"备份写入失败：{cause}。 The backup could not be written ({error}).") from error
        finally:
            shelf.delete_partial_files()
            file_pool.delete_unlisted_pieces(shelf.sets)

        pruned_names += shelf.prune_expired(rule, now)

    return BackupResult(shelf.sets / name, set_manifest, keys_path, pruned_names)


def create_keys_file(shelf: BackupFolder, rule: BackupRetention, *, now: datetime, recipient: str = "") -> Path:
    """Write a current keys file without a backup set, then prune expired sets and keys files."""
    public_key = parse_age_encryption_public_key(recipient)
    suffix = ".age" if public_key else ""
    keys_path = shelf.keys / f"{format_backup_set_name(now)}.keys{suffix}"
    partial_path = keys_path.with_name(f".making-{keys_path.name}")
    with shelf.lock_folder(), open_scratch_folder(settings.HOME) as scratch_folder:
        with take_database_snapshot(scratch_folder) as snapshot:
            header = {
                "made_at": now.isoformat(),
                "first": read_first_register_entry_hash(snapshot),
                "heads": read_hash_chain_heads(snapshot),
                "sequence": shelf.next_sequence(now),
                "restores": history.read_restores(snapshot),
            }
            text_keys = keys_file.read_personal_text_keys(snapshot)
            write_backup_part(partial_path, keys_file.stream_keys_file(snapshot, text_keys, header), public_key)

        replace_path(partial_path, keys_path)
        sync_to_disk(shelf.keys)
        shelf.prune_expired(rule, now, newer_keys=keys_path)

    return keys_path


def _write_part(
    folder: Path, name: str, chunks: Iterable[bytes], public_key: pyrage.x25519.Recipient | None
) -> BackupPart:
    size, sha256 = write_backup_part(folder / name, chunks, public_key)
    return BackupPart(name, size, sha256)


def _write_database_parts(
    folder: Path,
    snapshot: Snapshot,
    public_key: pyrage.x25519.Recipient | None,
    *,
    text_keys: dict[UUID, bytes],
    salt: bytes,
) -> list[BackupPart]:
    """Write the personal texts, each encrypted with its own text key and the `salt`, and the rest of the database."""
    age_suffix = ".age" if public_key else ""
    columns = snapshot.columns(SEALED)
    sealed_texts = gzip_chunks(encryption.export_encrypted_personal_texts(snapshot, columns, text_keys, salt))
    dump_name = snapshot.suffix  # "data.sqlite3.gz" or "data.pgdump"
    dump = snapshot.data()
    return [
        _write_part(folder, f"sealed.jsonl.gz{age_suffix}", sealed_texts, public_key),
        _write_part(folder, f"{dump_name}{age_suffix}", dump, public_key),
    ]


def _write_secret_keys_part(folder: Path) -> BackupPart:
    """Write the secret keys, which are encrypted with the recovery key and never with the public key."""
    secret_keys = recovery_key.encrypt_secret_keys([settings.SECRET_KEY, *map(str, settings.SECRET_KEY_FALLBACKS)])
    return _write_part(folder, recovery_key.PART, [secret_keys], public_key=None)


def write_file_list_part(folder: Path, files: Iterable[ListedFile]) -> BackupPart:
    """Write the list of a set's files."""
    return _write_part(folder, FILE_LIST, [file_pool.format_file_list(files)], public_key=None)


def _list_tables_or_refuse(snapshot: Snapshot) -> Sequence[str]:
    """Return the names of the database's tables; raise `Unusable` if it has not been migrated."""
    tables = snapshot.tables()
    # Any migrated database has these. EXCLUDED_TABLES are the tables whose rows the database dump leaves out.
    required_tables = {*EXCLUDED_TABLES, "records_chain", "django_migrations"}
    if not required_tables <= set(tables):
        raise Unusable("数据库为空，请先运行 mulin migrate。 The database is empty: run mulin migrate first.")
    return tables


def _write_backup_set(
    partial_folder: Path,
    snapshot: Snapshot,
    shelf: BackupFolder,
    *,
    now: datetime,
    name: str,
    public_key: pyrage.x25519.Recipient | None,
    options: SetOptions,
) -> tuple[Manifest, Path]:
    """Write a set's parts, files and manifest into its folder; return the manifest and the path of its keys file."""
    start_time = time.monotonic()
    age_suffix = ".age" if public_key else ""
    tables = _list_tables_or_refuse(snapshot)

    salt = secrets.token_bytes(16)  # for encrypting this set's personal texts; a restore reads it from the manifest
    text_keys = keys_file.read_personal_text_keys(snapshot)
    row_counts = count_table_rows(snapshot, tables)
    chain_heads = read_hash_chain_heads(snapshot)
    first_entry_hash = read_first_register_entry_hash(snapshot)
    migrations = [list(row) for row in snapshot.rows("SELECT app, name FROM django_migrations ORDER BY id")]

    # The keys of the personal texts go into a file outside the set. It gets its real name at the end.
    keys_path = shelf.keys / f"{name}.keys{age_suffix}"
    partial_keys_path = shelf.keys / f".making-{name}.keys{age_suffix}"
    sequence = max(shelf.next_sequence(now), options.after_sequence + 1)  # rises even if the clock was set back
    restores = history.read_restores(snapshot)
    header = {
        "made_at": now.isoformat(),
        "first": first_entry_hash,
        "heads": chain_heads,
        "sequence": sequence,
        "restores": restores,
    }
    write_backup_part(partial_keys_path, keys_file.stream_keys_file(snapshot, text_keys, header), public_key)

    attachment_paths = {str(path) for (path,) in snapshot.rows("SELECT path FROM records_attachment")}

    parts = _write_database_parts(partial_folder, snapshot, public_key, text_keys=text_keys, salt=salt)
    parts.append(_write_secret_keys_part(partial_folder))
    files = _back_up_files(shelf, public_key, is_quick=options.is_quick)
    parts.append(write_file_list_part(partial_folder, files))
    if options.links_files and not settings.MULIN_DESKTOP:
        file_pool.link_pieces_into_set(partial_folder, files)
    backed_up_paths = {file.name for file in files}

    set_manifest = Manifest(
        version=__version__,
        made_at=now.isoformat(),
        engine=snapshot.engine,
        schema=snapshot.schema,
        first=first_entry_hash,
        heads=chain_heads,
        counts=row_counts,
        migrations=migrations,
        secret=manifest.fingerprint_secret_key(settings.SECRET_KEY),
        recipient=str(public_key or ""),
        nonce=salt.hex(),
        seconds_ms=int(1000 * (time.monotonic() - start_time)),
        files=len(files),
        size=sum(part.size for part in parts) + file_pool.count_stored_bytes(files),
        parts=parts,
        sequence=sequence,
        missing=sorted(attachment_paths - backed_up_paths),
        fingerprint=options.fingerprint,
        restores=restores,
    )

    replace_path(partial_keys_path, keys_path)  # keys first: a finished set always has keys that are as new
    sync_to_disk(shelf.keys)
    manifest.write_manifest(partial_folder, set_manifest)
    return set_manifest, keys_path


def _back_up_files(
    shelf: BackupFolder, public_key: pyrage.x25519.Recipient | None, *, is_quick: bool
) -> list[ListedFile]:
    """Put each stored file into the pool, unless it is there from the last set."""
    last_files = {file.name: file for file in list_last_set_files(shelf, str(public_key or ""))}
    pool = FilePool(shelf.sets, public_key, trusted=last_files.values() if is_quick else ())
    files = []
    for file in storage.list_files():
        if file.name.startswith(("imports/", server_reports.FOLDER)) or file.name.endswith(".part"):
            continue  # temporary files, such as uploads that wait for a decision
        if file.name.startswith("/") or ".." in file.name.split("/"):
            continue  # a store takes any name, and this one would lead out of the set

        stamp = f"{file.size} {file.modified.timestamp()}"
        last_file = last_files.get(file.name)
        if last_file and last_file.stamp == stamp and all(map(pool.has_intact_piece, last_file.pieces)):
            files.append(last_file)
            continue

        try:
            files.append(ListedFile(file.name, stamp, pool.store_file(storage.read_file_chunks(file.name))))
        except FileNotFoundError:
            if storage.get_file_size(file.name):  # it was not erased meanwhile, so the backup's disk is gone
                raise

    pool.sync_folders()
    return files


def list_last_set_files(shelf: BackupFolder, recipient: str) -> list[ListedFile]:
    """List the files of the set made last, if its list is intact and it is encrypted to the same key."""
    folder = shelf.find_last_made_set()
    if folder is None:
        return []

    try:
        last_manifest = manifest.read_manifest(folder)
        part = last_manifest.get_part(FILE_LIST)
        manifest.require_intact_backup_file(folder / part.name, part.size, part.sha256)
    except Unusable:
        return []
    return file_pool.read_file_list(folder) if last_manifest.recipient == recipient else []


__all__ = [
    "FILES",
    "MANIFEST",
    "BackupResult",
    "count_table_rows",
    "create_backup_set",
    "read_first_register_entry_hash",
    "read_hash_chain_heads",
]
