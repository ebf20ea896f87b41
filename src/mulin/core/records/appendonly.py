"""Append-only tables: database triggers refuse UPDATE, DELETE and TRUNCATE.

A table may allow deleting rows that a tombstone covers: the tombstone model is registered with it
(`gone`), and the database deletes only ids between `first_id` and `last_id` of a tombstone.

SQLite loses triggers when a migration rebuilds a table, so they are reinstalled after every migration,
and `mulin verify` checks that they are there.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from django.db import connections, models
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.utils import DEFAULT_DB_ALIAS

from mulin.core.registry import Registry

MESSAGE = "the register only grows"
_protected: Registry[type[models.Model], str] = Registry()  # model -> its table
_tombstone_tables: Registry[str, str] = Registry()  # table -> table of its tombstones


@dataclass(frozen=True)
class CustomTriggers:
    """The SQL, by database vendor, that creates and drops an append-only table's own triggers."""

    table: str
    put: Callable[[str], list[str]]  # creates them
    take: Callable[[str], list[str]]  # drops them


_custom_triggers: Registry[str, CustomTriggers] = Registry()


def register_custom_triggers(locks: CustomTriggers) -> None:
    """Register an append-only table that has triggers of its own."""
    _custom_triggers.add(locks.table, locks)


def register_append_only_model(model: type[models.Model], *, gone: type[models.Model] | None = None) -> None:
    """Register a model whose rows are never updated, and deleted only if a tombstone row (in `gone`) allows it."""
    _protected.add(model, model._meta.db_table)
    if gone is not None:
        _tombstone_tables.add(_protected[model], gone._meta.db_table)


def _list_tables_with_standard_triggers() -> list[str]:
    return list(_protected.values())


def list_append_only_tables() -> list[str]:
    return [*_list_tables_with_standard_triggers(), *_custom_triggers]


def _build_tombstone_condition(table: str) -> str:
    """Return the SQL condition that a tombstone covers the old row, or "" for a table without tombstones."""
    tombstones = _tombstone_tables.get(table)
    return f"EXISTS (SELECT 1 FROM {tombstones} t WHERE OLD.id BETWEEN t.first_id AND t.last_id)" if tombstones else ""  # noqa: S608


def _build_tombstone_trigger_sql(table: str) -> list[str]:
    """Return the SQL that replaces the standard trigger by one that allows deleting tombstoned rows."""
    tombstone_condition = _build_tombstone_condition(table)
    return [
        (
            f"CREATE OR REPLACE FUNCTION {table}_only_grows() RETURNS trigger LANGUAGE plpgsql AS "
            f"$$ BEGIN IF TG_OP = 'DELETE' THEN IF {tombstone_condition} THEN RETURN OLD; END IF; END IF; "
            f"RAISE EXCEPTION '{MESSAGE}'; END $$"
        ),
        f"DROP TRIGGER IF EXISTS {table}_no_update ON {table}",
        (
            f"CREATE TRIGGER {table}_no_update BEFORE UPDATE OR DELETE ON {table} "
            f"FOR EACH ROW EXECUTE FUNCTION {table}_only_grows()"
        ),
    ]


def _build_sqlite_trigger_sql(table: str) -> list[str]:
    statements = []
    delete_condition = ""
    if tombstone_condition := _build_tombstone_condition(table):
        statements.append(f"DROP TRIGGER IF EXISTS {table}_no_delete")
        delete_condition = f"WHEN NOT {tombstone_condition} "

    for verb, condition in (("UPDATE", ""), ("DELETE", delete_condition)):
        statements.append(
            f"CREATE TRIGGER IF NOT EXISTS {table}_no_{verb.lower()} BEFORE {verb} ON {table} "
            f"{condition}BEGIN SELECT RAISE(ABORT, '{MESSAGE}'); END"
        )
    return statements


def _build_trigger_sql(connection: BaseDatabaseWrapper, table: str) -> list[str]:
    if connection.vendor == "sqlite":
        return _build_sqlite_trigger_sql(table)

    statements = [
        (
            "CREATE OR REPLACE FUNCTION mulin_only_grows() RETURNS trigger LANGUAGE plpgsql AS "
            f"$$ BEGIN RAISE EXCEPTION '{MESSAGE}'; END $$"
        ),
        f"DROP TRIGGER IF EXISTS {table}_no_update ON {table}",
        (
            f"CREATE TRIGGER {table}_no_update BEFORE UPDATE OR DELETE ON {table} "
            "FOR EACH ROW EXECUTE FUNCTION mulin_only_grows()"
        ),
        f"DROP TRIGGER IF EXISTS {table}_no_truncate ON {table}",
        (
            f"CREATE TRIGGER {table}_no_truncate BEFORE TRUNCATE ON {table} "
            "FOR EACH STATEMENT EXECUTE FUNCTION mulin_only_grows()"
        ),
    ]
    if _build_tombstone_condition(table):
        statements += _build_tombstone_trigger_sql(table)
    return statements


def list_trigger_names(connection: BaseDatabaseWrapper, table: str) -> list[str]:
    """Return the names of the triggers that an append-only table must have."""
    if connection.vendor == "sqlite":
        return [f"{table}_no_update", f"{table}_no_delete"]
    return [f"{table}_no_update", f"{table}_no_truncate"]  # here the first also refuses DELETE


def install_append_only_triggers(using: str = DEFAULT_DB_ALIAS) -> None:
    """Create the triggers of every append-only table that exists."""
    connection = connections[using]
    existing = set(connection.introspection.table_names())

    with connection.cursor() as cursor:
        for table in _list_tables_with_standard_triggers():
            tombstones = _tombstone_tables.get(table)
            lacks_tombstones = tombstones is not None and tombstones not in existing
            if table in existing and not lacks_tombstones:
                for statement in _build_trigger_sql(connection, table):
                    cursor.execute(statement)

        for triggers in _custom_triggers.values():
            if triggers.table in existing:
                for statement in triggers.put(connection.vendor):
                    cursor.execute(statement)


def remove_append_only_triggers(using: str = DEFAULT_DB_ALIAS) -> None:
    """Drop the append-only triggers; only for flushing test databases."""
    connection = connections[using]
    existing = set(connection.introspection.table_names())

    with connection.cursor() as cursor:
        for table in _list_tables_with_standard_triggers():
            if table in existing:
                for name in list_trigger_names(connection, table):
                    on_table = "" if connection.vendor == "sqlite" else f" ON {table}"
                    cursor.execute(f"DROP TRIGGER IF EXISTS {name}{on_table}")

        for triggers in _custom_triggers.values():
            if triggers.table in existing:
                for statement in triggers.take(connection.vendor):
                    cursor.execute(statement)


def list_missing_triggers(using: str = DEFAULT_DB_ALIAS) -> list[str]:
    """Return the append-only triggers that are absent or disabled."""
    connection = connections[using]
    if connection.vendor == "sqlite":
        query = "SELECT name FROM sqlite_master WHERE type = 'trigger'"
    else:
        query = (
            "SELECT tgname FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid "
            "WHERE NOT tgisinternal AND tgenabled <> 'D' AND c.relnamespace = to_regnamespace(current_schema())"
        )
    with connection.cursor() as cursor:
        cursor.execute(query)
        present = {name for (name,) in cursor.fetchall()}

    expected = [
        name for table in _list_tables_with_standard_triggers() for name in list_trigger_names(connection, table)
    ]
    for triggers in _custom_triggers.values():
        expected += re.findall(r"CREATE TRIGGER (\w+)", "\n".join(triggers.put(connection.vendor)))
    return [name for name in expected if name not in present]


def reinstall_triggers_after_migrate(using: str = DEFAULT_DB_ALIAS, **_: Any) -> None:
    """Reinstall the append-only triggers; a receiver of `post_migrate`."""
    install_append_only_triggers(using)
