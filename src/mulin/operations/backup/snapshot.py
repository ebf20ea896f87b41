"""Consistent snapshots of a live database: a copy on SQLite, an exported snapshot on PostgreSQL.

Four things never go into a set's data dump: sealed texts (stored encrypted), their keys (in the keys
file), sessions, and the search index, whose terms spell the texts (a restore rebuilds it).
"""

from __future__ import annotations

import os
import re
import shutil
import sqlite3
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any, Protocol

from django.db import connection
from django.db.backends.base.base import BaseDatabaseWrapper

from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.streams import CHUNK, gzip_chunks, read_file_chunks
from mulin.operations.moving import schemas

SEALED = "records_sealed"
KEYS = "records_sealkey"
SESSIONS = "django_session"
SEARCH_INDEX = "records_findable"
EXCLUDED_TABLES = (SEALED, KEYS, SESSIONS, SEARCH_INDEX)
VERSIONS = Path("/usr/lib/postgresql")  # Debian keeps a folder for each version there


class Snapshot(Protocol):
    """A read-only view of the database at one moment."""

    engine: str
    schema: str
    suffix: str

    def rows(self, statement: str) -> Iterator[Sequence[Any]]:
        """Yield the rows of an SQL query."""
        ...

    def tables(self) -> list[str]:
        """List the names of all tables."""
        ...

    def columns(self, table: str) -> list[str]:
        """List the column names of a table."""
        ...

    def data(self) -> Iterator[bytes]:
        """Yield a dump of the database without the excluded tables' rows; call this method last."""
        ...


class SqliteSnapshot:
    """A snapshot as a copy of the SQLite file; its dump keeps no trace of excluded rows, even in free pages."""

    engine = "sqlite"
    schema = ""
    suffix = "data.sqlite3.gz"

    def __init__(self, copy: Path) -> None:
        self.copy = copy
        self.connection = sqlite3.connect(copy, isolation_level=None)

    def rows(self, statement: str) -> Iterator[Sequence[Any]]:
        """Yield the rows of an SQL query on the database copy."""
        yield from self.connection.execute(statement)

    def tables(self) -> list[str]:
        """List the names of all tables in the database copy."""
        query = "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'"
        return [name for (name,) in self.rows(query)]

    def columns(self, table: str) -> list[str]:
        """List the column names of a table in the database copy."""
        return [name for (name,) in self.connection.execute("SELECT name FROM pragma_table_info(?)", [table])]

    def data(self) -> Iterator[bytes]:
        """Yield the gzipped database copy, after securely deleting the excluded tables' rows."""
        from mulin.core.records.search import index_schema  # it loads models, so Django must be set up first

        tables = set(self.tables())
        self.connection.execute("PRAGMA journal_mode = OFF")
        # Without this, deleted texts and keys would stay readable in the file's free pages.
        self.connection.execute("PRAGMA secure_delete = ON")
        self.connection.execute("PRAGMA foreign_keys = OFF")

        # The full-text table keeps the terms of deleted rows, so it is dropped. `migrate` creates it again.
        for statement in index_schema.REMOVAL:
            self.connection.execute(statement)
        for table in EXCLUDED_TABLES:
            if table in tables:
                self.connection.execute(f"DELETE FROM {table}")  # noqa: S608 - own names

        self.connection.close()
        yield from gzip_chunks(read_file_chunks(self.copy))


class PostgresSnapshot:
    """A repeatable-read PostgreSQL transaction whose exported snapshot pg_dump shares."""

    engine = "postgresql"
    suffix = "data.pgdump"

    def __init__(self, own_connection: BaseDatabaseWrapper) -> None:
        self.own_connection = own_connection
        self.schema = schemas.get_configured_schema(own_connection.settings_dict)
        self.cursor = own_connection.cursor()
        self.cursor.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY")
        self.cursor.execute("SELECT pg_export_snapshot()")
        self.name = str(self.cursor.fetchone()[0])

    def rows(self, statement: str) -> Iterator[Sequence[Any]]:
        """Yield the rows of an SQL query on the PostgreSQL snapshot."""
        self.cursor.execute(statement)
        while batch := self.cursor.fetchmany(2000):
            yield from batch

    def tables(self) -> list[str]:
        """List the names of all tables in the PostgreSQL snapshot."""
        query = "SELECT tablename FROM pg_tables WHERE schemaname = current_schema()"
        return [name for (name,) in self.rows(query)]

    def columns(self, table: str) -> list[str]:
        """List the column names of a table in the PostgreSQL snapshot."""
        return [column.name for column in self.own_connection.introspection.get_table_description(self.cursor, table)]

    def data(self) -> Iterator[bytes]:
        """Yield the output of pg_dump for this snapshot, without the excluded tables' rows."""
        exclusions = [f"--exclude-table-data={self.schema}.{table}" for table in EXCLUDED_TABLES]
        command = [
            locate_postgres_tool("pg_dump"),
            "-Fc",  # the custom format, for pg_restore
            "-Z",
            "1",  # the fastest compression
            "--no-owner",
            "--no-privileges",
            "--lock-wait-timeout=20s",
            f"--snapshot={self.name}",
            f"--schema={self.schema}",
            *exclusions,
            *build_postgres_connection_args(self.own_connection.settings_dict),
        ]
        with subprocess.Popen(  # noqa: S603 - a fixed command; the names are checked
            command,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            env=build_pgpassword_environment(self.own_connection.settings_dict),
        ) as dump:
            if dump.stdout is None or dump.stderr is None:
                raise Unusable("pg_dump 没有输出。 pg_dump produced no output.")
            while chunk := dump.stdout.read(CHUNK):
                yield chunk
            error_text = dump.stderr.read().decode(errors="replace").strip()

        if dump.returncode:
            raise Unusable(f"pg_dump 执行失败。 pg_dump failed: {error_text[:400]}")


def _parse_postgres_version_from_path(program: Path) -> list[int]:
    """Return the version in a path such as /usr/lib/postgresql/15/bin/pg_dump."""
    return [int(part) for part in re.findall(r"[0-9]+", program.parent.parent.name)]


def find_postgres_program(name: str) -> str | None:
    """Return the path of a PostgreSQL program, from the newest installed version or else from the PATH."""
    newest = max(VERSIONS.glob(f"*/bin/{name}"), key=_parse_postgres_version_from_path, default=None)
    return str(newest) if newest else shutil.which(name)


def locate_postgres_tool(name: str) -> str:
    """Return the path of a PostgreSQL client program such as pg_dump.

    Raises
    ------
    Unusable
        It is not installed.
    """
    path = find_postgres_program(name)
    if path is None:
        raise Unusable(f"缺少 {name}。 {name} is missing. On Debian, as root: apt-get install postgresql-client")
    return path


def build_postgres_connection_args(entry: dict[str, Any]) -> list[str]:
    """Build the command-line options that make a PostgreSQL tool connect as Django does."""
    from psycopg.conninfo import make_conninfo  # an installation on SQLite need not load it

    parameters = {"dbname": entry["NAME"], "host": entry["HOST"], "port": entry["PORT"], "user": entry["USER"]}
    parameters |= entry["OPTIONS"]
    # A restore labels its pg_restore with the environment variable PGAPPNAME, which this option would override.
    parameters.pop("application_name", None)
    conninfo = make_conninfo(**{key: value for key, value in parameters.items() if value})
    return [f"--dbname={conninfo}", "--no-password"]


def build_pgpassword_environment(entry: dict[str, Any]) -> dict[str, str]:
    """Build a PostgreSQL tool's environment with PGPASSWORD, to keep the password off the command line."""
    environment = dict(os.environ)
    if entry.get("PASSWORD"):
        environment["PGPASSWORD"] = str(entry["PASSWORD"])
    return environment


@contextmanager
def take_database_snapshot(scratch: Path) -> Iterator[Snapshot]:
    """Yield a snapshot of the default database; an unencrypted copy exists only in the scratch folder."""
    if connection.vendor == "sqlite":
        copy = scratch / "copy.sqlite3"
        copy.touch(mode=0o600)
        with closing(sqlite3.connect(str(connection.settings_dict["NAME"]), timeout=60)) as source:
            # SQLite's incremental backup would start again whenever another connection writes.
            source.execute("VACUUM INTO ?", [str(copy)])

        snapshot = SqliteSnapshot(copy)
        try:
            yield snapshot
        finally:
            snapshot.connection.close()
            copy.unlink()

        return

    snapshot_connection = connection.copy()
    try:
        snapshot_connection.set_autocommit(False)
        yield PostgresSnapshot(snapshot_connection)
    finally:
        snapshot_connection.close()
