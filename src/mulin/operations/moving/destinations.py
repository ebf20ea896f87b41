"""The destinations of a database move, and protection of the source against writes meanwhile.

A destination is filled under a temporary schema or file name. Only the last step, after everything has
been compared, gives it its real name. A killed run leaves the temporary copy behind, and the next run
starts it afresh.
"""

from __future__ import annotations

import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any, Protocol

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.db import DatabaseError, OperationalError, ProgrammingError, connection, connections, transaction
from django.db.migrations.executor import MigrationExecutor

from mulin.core.records import search, vacuum
from mulin.operating_system import replace_path
from mulin.operations.command_errors import NO_PRIVILEGE
from mulin.operations.database_settings import build_database_entry
from mulin.operations.moving import copying, schemas
from mulin.operations.moving.target import (
    TARGET,
    TEMPORARY_SUFFIX,
    MoveProgress,
    NotMoved,
    register_target_connection,
    replace_url_schema,
)


class MoveDestination(Protocol):
    """The protocol of a database that an installation is moved into."""

    url: str
    working_url: str

    def prepare(self) -> None:
        """Create an empty temporary destination."""
        ...

    def fill(self, progress: MoveProgress) -> list[copying.CopiedTable]:
        """Copy all tables into the temporary destination and verify them."""
        ...

    def finish(self) -> None:
        """Give the temporary destination its real name."""
        ...

    def forget(self) -> None:
        """Delete the temporary destination."""
        ...


def build_move_destination(url: str, schema: str) -> MoveDestination:
    """Build the move destination for a PostgreSQL or SQLite URL.

    Raises
    ------
    NotMoved
        Neither PostgreSQL nor an SQLite file.
    """
    if url.startswith("sqlite:///"):
        return SqliteDestination(Path(url.removeprefix("sqlite:///")).resolve())
    return PostgresDestination(url, schema)


def _copy_and_verify(entry: dict[str, Any], progress: MoveProgress) -> list[copying.CopiedTable]:
    """Copy all tables into the database of a settings entry, and compare them with the source."""
    current_table = ""  # kept up to date by `report_progress`, so that an error can name the table

    def report_progress(name: str, done: int, size: int) -> None:
        nonlocal current_table
        current_table = name
        progress(name, done, size)

    with register_target_connection(entry):
        try:
            with transaction.atomic(using=TARGET):
                copying.empty_target_tables(TARGET)
                tables = copying.copy_all_tables("default", TARGET, report_progress)
                search.rebuild_search_index(using=TARGET, progress=report_progress)
        except (DatabaseError, ValueError) as error:  # a NUL, a number or a text the target has no room for
            raise NotMoved(
                f"表 {current_table} 有一行无法写入目标数据库。 "
                f"A row of {current_table} could not be written to the target database: {error}"
            ) from error
        differences = list(copying.compare_copied_tables(tables, TARGET))
    if differences:
        raise NotMoved(
            "迁移后的数据不一致。 The copied data does not match the source.\n" + "\n".join(differences[:20])
        )
    return tables


class PostgresDestination:
    """A PostgreSQL schema as the destination of a move."""

    def __init__(self, url: str, schema: str) -> None:
        try:
            entry = build_database_entry(url, settings.HOME)
        except ImproperlyConfigured as error:
            raise NotMoved(f"地址格式有误。 {error}") from error

        self.schema = schemas.validate_schema_name(schema or schemas.get_configured_schema(entry))
        self.url = replace_url_schema(url, self.schema)
        self.temporary_schema = f"{self.schema}{TEMPORARY_SUFFIX}"
        self.working_url = replace_url_schema(url, self.temporary_schema)
        self.entry = build_database_entry(self.working_url, settings.HOME)

    @contextmanager
    def _open_target_cursor(self) -> Iterator[Any]:
        with register_target_connection(self.entry):
            try:
                with transaction.atomic(using=TARGET), connections[TARGET].cursor() as cursor:
                    yield cursor
            except OperationalError as error:
                raise NotMoved(f"无法连接目标数据库。 Cannot connect to the target database: {error}") from error
            except ProgrammingError as error:
                if getattr(error.__cause__, "sqlstate", "") != NO_PRIVILEGE:
                    raise
                raise NotMoved(
                    "--to 中的账号权限不足，请使用目标数据库的所有者。 The role in --to must own the target database."
                ) from error

    def prepare(self) -> None:
        """Create an empty temporary schema, refusing if the final schema is not empty."""
        with self._open_target_cursor() as cursor:
            if schemas.schema_exists(cursor, self.schema) and not schemas.is_schema_empty(cursor, self.schema):
                raise NotMoved(f"schema {self.schema} 不为空，不会覆盖。 The target schema is not empty.")
            cursor.execute(f'DROP SCHEMA IF EXISTS "{self.temporary_schema}" CASCADE')
            cursor.execute(f'CREATE SCHEMA "{self.temporary_schema}"')

    def fill(self, progress: MoveProgress) -> list[copying.CopiedTable]:
        """Copy all tables into the temporary schema and verify them."""
        return _copy_and_verify(self.entry, progress)

    def finish(self) -> None:
        """Move the copied data into the final schema in one transaction."""
        with self._open_target_cursor() as cursor:
            schemas.move_schema_contents(cursor, source=self.temporary_schema, target=self.schema)

    def forget(self) -> None:
        """Drop the temporary schema."""
        with self._open_target_cursor() as cursor:
            cursor.execute(f'DROP SCHEMA IF EXISTS "{self.temporary_schema}" CASCADE')


class SqliteDestination:
    """A `mulin.sqlite3` file in a new home as the destination of a move."""

    def __init__(self, path: Path) -> None:
        if path.name != "mulin.sqlite3":
            raise NotMoved(
                "SQLite 的地址须以 mulin.sqlite3 结尾。 The address of an SQLite target must end in mulin.sqlite3."
            )
        self.path = path
        self.working_folder = path.parent / ".moving"
        self.working_path = self.working_folder / path.name
        self.url = f"sqlite:///{path}"
        self.working_url = f"sqlite:///{self.working_path}"

    def prepare(self) -> None:
        """Create an empty working folder, refusing if the database file already exists."""
        if self.path.exists():
            raise NotMoved(f"{self.path} 已存在，不会覆盖。 The target already exists and will not be overwritten.")
        self.forget()
        self.working_folder.mkdir(mode=0o700, parents=True)

    def fill(self, progress: MoveProgress) -> list[copying.CopiedTable]:
        """Copy and verify all tables, then consolidate the database into a single file."""
        sqlite_entry = build_database_entry(url="", home=settings.HOME)  # without a URL, the settings for SQLite
        entry = {**sqlite_entry, "NAME": self.working_path}
        tables = _copy_and_verify(entry, progress)
        vacuum.checkpoint_wal_file(self.working_path)
        return tables

    def finish(self) -> None:
        """Move the database file from the working folder to its final path."""
        vacuum.checkpoint_wal_file(self.working_path)
        replace_path(self.working_path, self.path)
        self.forget()

    def forget(self) -> None:
        """Delete the working folder."""
        if self.working_folder.is_dir():
            for file in self.working_folder.iterdir():
                file.unlink()
            self.working_folder.rmdir()


@contextmanager
def freeze_source_database() -> Iterator[Callable[[], bool]]:
    """Hold a consistent view of the default database; yield a function that tells whether it is still unchanged.

    Raises
    ------
    NotMoved
        It has open migrations, or somebody is writing.
    """
    executor = MigrationExecutor(connection)
    if executor.migration_plan(executor.loader.graph.leaf_nodes()):
        raise NotMoved(
            "原数据库尚未升级，请先运行 mulin migrate。 The source is not up to date: run mulin migrate first."
        )

    freeze = _freeze_sqlite_database if connection.vendor == "sqlite" else _freeze_postgres_database
    with freeze() as is_source_unchanged:
        yield is_source_unchanged


@contextmanager
def _freeze_sqlite_database() -> Iterator[Callable[[], bool]]:
    """Read from one snapshot; writers are not kept out, so the yielded function checks for them."""
    connection.ensure_connection()
    # SQLite's data_version changes when another connection commits, so a connection of its own watches it.
    with closing(sqlite3.connect(str(connection.settings_dict["NAME"]), timeout=20)) as watcher:
        initial_version = watcher.execute("PRAGMA data_version").fetchone()
        connection.connection.execute("BEGIN DEFERRED")
        try:
            # A deferred transaction takes its snapshot at the first read.
            connection.connection.execute("SELECT 1 FROM django_migrations LIMIT 1").fetchall()
            yield lambda: bool(watcher.execute("PRAGMA data_version").fetchone() == initial_version)
        finally:
            connection.connection.execute("ROLLBACK")


@contextmanager
def _freeze_postgres_database() -> Iterator[Callable[[], bool]]:
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL lock_timeout = '5s'")
        tables = ", ".join(f'"{model._meta.db_table}"' for model in copying.list_models_to_copy())
        try:
            cursor.execute(f"LOCK TABLE {tables} IN SHARE MODE")
        except OperationalError as error:
            raise NotMoved(
                "原数据库正在写入，请停止服务后再迁移。 The source database is being written to. Stop the server first."
            ) from error

        yield lambda: True  # the lock keeps every writer out
