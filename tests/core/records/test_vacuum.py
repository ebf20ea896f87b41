"""SQLite's write-ahead log is checkpointed into the database file, but only while nobody writes."""

from __future__ import annotations

import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path

import pytest

from mulin.core.records import vacuum

pytestmark = pytest.mark.both_databases


def count_rows_in_main_file(file: Path) -> int:
    """Count rows without the WAL. `cp` makes the copy, because closing the file here would drop SQLite's locks."""
    copy = file.with_name("alone.sqlite3")
    subprocess.run(["/bin/cp", file, copy], check=True)
    with closing(sqlite3.connect(copy)) as copy_connection:
        count: int = copy_connection.execute("SELECT count(*) FROM said").fetchone()[0]
    return count


def test_wal_is_checkpointed_unless_somebody_writes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(vacuum, "WAIT", 0.05)
    file = tmp_path / "mulin.sqlite3"
    with closing(sqlite3.connect(file, isolation_level=None)) as writer:
        writer.execute("CREATE TABLE said (word TEXT)")
        writer.execute("PRAGMA journal_mode=WAL")
        writer.execute("PRAGMA wal_autocheckpoint=0")
        writer.execute("INSERT INTO said VALUES ('灯亮了')")

        assert count_rows_in_main_file(file) == 0

        writer.execute("BEGIN IMMEDIATE")
        writer.execute("INSERT INTO said VALUES ('又灭了')")
        is_checkpointed = vacuum.checkpoint_wal_file(file)
        assert not is_checkpointed

        writer.execute("COMMIT")
        is_checkpointed = vacuum.checkpoint_wal_file(file)
        assert is_checkpointed
        assert count_rows_in_main_file(file) == 2
