"""Removing the traces of deleted rows from the database's files.

SQLite leaves deleted bytes in its pages unless `secure_delete` is on (the settings switch it on), keeps the pages as
they were in the write-ahead log until it is cut off, and a full-text index keeps a deleted term until its segments are
merged. PostgreSQL answers no question with a dead row; the bytes go with its own vacuum.
"""

from __future__ import annotations

import sqlite3
from contextlib import closing
from pathlib import Path

from django.db import connection

WAIT = 1.0  # seconds that a checkpoint waits for readers and writers


def list_fts_tables() -> list[str]:
    """Return the names of SQLite's full-text tables; none on PostgreSQL."""
    if connection.vendor != "sqlite":
        return []
    with connection.cursor() as cursor:
        cursor.execute("SELECT name FROM sqlite_master WHERE type = 'table' AND sql LIKE 'CREATE VIRTUAL TABLE%fts5%'")
        return [name for (name,) in cursor.fetchall()]


def optimize_fts_tables() -> None:
    """Merge the segments of every full-text index, so that no deleted term is left in one."""
    for name in list_fts_tables():
        table = connection.ops.quote_name(name)
        with connection.cursor() as cursor:
            cursor.execute(f"INSERT INTO {table}({table}) VALUES ('optimize')")  # noqa: S608 - a table's own name


def checkpoint_database_wal() -> None:
    """Checkpoint SQLite's write-ahead log into the database file and truncate it.

    The worker does this each minute, with the writer's lock, and no commit does it in passing: up to SQLite
    3.51.2, two checkpoints at one instant while a third connection commits can corrupt the file
    (sqlite.org/wal.html, "the WAL-reset bug").
    """
    if connection.vendor == "sqlite" and not connection.in_atomic_block:
        checkpoint_wal_file(connection.settings_dict["NAME"])


def checkpoint_wal_file(file: str | Path) -> bool:
    """Checkpoint and truncate the write-ahead log of any SQLite file; return False if the file stayed busy."""
    with closing(sqlite3.connect(file, timeout=WAIT)) as database:
        busy, _log_pages, _moved_pages = database.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()
    return not busy
