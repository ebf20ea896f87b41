"""Stores for the ledger's tests: in memory, in a SQLite file, in a schema of its own in PostgreSQL."""

from __future__ import annotations

import sqlite3
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import psycopg

from mulin.engines.ledger import Policy, PostgresStore, SqliteStore
from tests.engines.ledger import sample_ledger


def open_sqlite(path: Path, policies: tuple[Policy, ...] = sample_ledger.POLICIES) -> SqliteStore:
    """Open a store in a SQLite file, creating its tables if the file is new."""
    is_new = not path.exists()
    connection = sqlite3.connect(path, isolation_level=None, timeout=30)
    connection.execute("PRAGMA journal_mode = WAL")
    connection.execute("PRAGMA synchronous = OFF" if is_new else "PRAGMA synchronous = FULL")

    store = SqliteStore(connection, policies)
    if is_new:
        store.create()
        connection.execute("PRAGMA synchronous = FULL")

    return store


@contextmanager
def create_temporary_schema(url: str) -> Iterator[str]:
    """Create a PostgreSQL schema, yield its name and drop it afterwards."""
    name = f"bank_{uuid.uuid4().hex[:12]}"
    with psycopg.connect(url, autocommit=True) as connection:
        connection.execute(f"CREATE SCHEMA {name}")
    try:
        yield name
    finally:
        with psycopg.connect(url, autocommit=True) as connection:
            connection.execute(f"DROP SCHEMA {name} CASCADE")


def open_postgres(
    url: str, name: str, *, create: bool = False, policies: tuple[Policy, ...] = sample_ledger.POLICIES
) -> PostgresStore:
    """Open a store in the named PostgreSQL schema."""
    connection = psycopg.connect(url, autocommit=True, options=f"-c search_path={name}")
    store = PostgresStore(connection, policies)
    if create:
        store.create()
    return store
