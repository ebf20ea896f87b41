"""SQLite connections behave as the settings say."""

from __future__ import annotations

from pathlib import Path

import pytest
from django.db import ConnectionHandler

from mulin.project.settings import build_database_settings


@pytest.mark.django_db
def test_sqlite_connection_has_the_safety_pragmas(tmp_path: Path) -> None:
    handler = ConnectionHandler({"default": {**build_database_settings(""), "NAME": tmp_path / "live.sqlite3"}})
    connection = handler["default"]
    expected = {
        "journal_mode": "wal",
        "synchronous": 2,  # FULL
        "recursive_triggers": 1,
        "foreign_keys": 1,
        "wal_autocheckpoint": 100_000,  # by the worker, with the writer's lock
    }

    with connection.cursor() as cursor:
        actual = {}
        for name in expected:
            cursor.execute(f"PRAGMA {name}")
            actual[name] = cursor.fetchone()[0]
        assert actual == expected

        cursor.execute("PRAGMA busy_timeout")
        assert cursor.fetchone()[0] == 20_000

    connection.close()


@pytest.mark.django_db
def test_transaction_takes_the_write_lock_at_once(tmp_path: Path) -> None:
    """With IMMEDIATE, a transaction cannot fail midway because another one wrote first."""
    handler = ConnectionHandler({"default": {**build_database_settings(""), "NAME": tmp_path / "live.sqlite3"}})
    connection = handler["default"]
    statements: list[str] = []
    connection.ensure_connection()

    assert connection.connection is not None

    connection.connection.set_trace_callback(statements.append)
    connection.set_autocommit(False, force_begin_transaction_with_broken_autocommit=True)
    connection.rollback()
    connection.set_autocommit(True)
    connection.close()

    assert "BEGIN IMMEDIATE" in statements
