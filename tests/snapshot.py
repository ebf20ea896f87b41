"""Snapshots of the test database, which are quicker to restore than the data is to build again."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from typing import Any

from django.db import connection, transaction
from psycopg import sql

from mulin.core.records import appendonly

EVER_WRITTEN = """
    SELECT relname FROM pg_class WHERE relkind = 'r' AND relnamespace = to_regnamespace(current_schema())
    AND relname <> 'django_migrations' AND pg_relation_size(oid) > 0
"""
SIZE_OF_TABLES = """
    SELECT sum(pg_relation_size(oid)) FROM pg_class
    WHERE relkind = 'r' AND relnamespace = to_regnamespace(current_schema())
"""
BLOATED_BYTES = 4 * 2**20


class _Pages:
    """A SQLite snapshot: every page of the file, including tables that no model knows."""

    def __init__(self) -> None:
        self.kept = sqlite3.connect(":memory:", check_same_thread=False)
        with closing(sqlite3.connect(connection.settings_dict["NAME"])) as file:
            file.backup(self.kept)

    def restore(self) -> None:
        with closing(sqlite3.connect(connection.settings_dict["NAME"], timeout=20)) as file:
            self.kept.backup(file)


class _Rows:
    """PostgreSQL: the rows of every table that has some. Sequences count on; the triggers are put back."""

    def __init__(self) -> None:
        self.kept = {name: self._read_table(name) for name in self._list_tables_with_rows()}

    def restore(self) -> None:
        appendonly.remove_append_only_triggers()
        try:
            with transaction.atomic(), self._cursor() as cursor:
                self._empty_tables(cursor)
                for name, (columns, rows) in self.kept.items():
                    with cursor.copy(self._build_copy_statement(name, columns, "FROM STDIN")) as stream:
                        stream.write(rows)
        finally:
            appendonly.install_append_only_triggers()

    def _empty_tables(self, cursor: Any) -> None:
        if self.is_bloated():
            names = [sql.Identifier(name) for (name,) in cursor.execute(EVER_WRITTEN)]
            cursor.execute(sql.SQL("TRUNCATE {} CASCADE").format(sql.SQL(", ").join(names)))
        else:
            for name in self._list_tables_with_rows():
                cursor.execute(sql.SQL("DELETE FROM {}").format(sql.Identifier(name)))

    def is_bloated(self) -> bool:
        """Whether dead rows slow down every query by now. Only TRUNCATE, which takes a second, removes them."""
        with self._cursor() as cursor:
            (total_bytes,) = cursor.execute(SIZE_OF_TABLES).fetchone()
        return total_bytes > BLOATED_BYTES

    def _list_tables_with_rows(self) -> list[str]:
        # Ask only the tables that were ever written: planning a look at all costs more than the rest of a restore.
        with self._cursor() as cursor:
            names = [name for (name,) in cursor.execute(EVER_WRITTEN)]
        tables_with_rows_query = sql.SQL(" UNION ALL ").join(
            sql.SQL("SELECT {} WHERE EXISTS (SELECT FROM {})").format(sql.Literal(name), sql.Identifier(name))
            for name in names
        )
        with self._cursor() as cursor:
            return [name for (name,) in cursor.execute(tables_with_rows_query)]

    def _read_table(self, name: str) -> tuple[list[str], bytes]:
        """Return a table's column names, and its rows in COPY's text format."""
        with self._cursor() as cursor:
            cursor.execute(sql.SQL("SELECT * FROM {} LIMIT 0").format(sql.Identifier(name)))
            columns = [column.name for column in cursor.description]
            with cursor.copy(self._build_copy_statement(name, columns, "TO STDOUT")) as stream:
                return columns, b"".join(bytes(part) for part in stream)

    @staticmethod
    def _build_copy_statement(name: str, columns: list[str], direction: str) -> sql.Composed:
        column_list = sql.SQL(", ").join(map(sql.Identifier, columns))
        return sql.SQL("COPY {} ({}) ").format(sql.Identifier(name), column_list) + sql.SQL(direction)

    @staticmethod
    def _cursor() -> Any:
        """Return the driver's own cursor, because Django's does not support COPY."""
        connection.ensure_connection()
        return connection.connection.cursor()


Snapshot = _Pages | _Rows


def take_snapshot() -> Snapshot:
    """Take a snapshot of the test database; its `restore` brings the contents back."""
    return _Pages() if connection.vendor == "sqlite" else _Rows()
