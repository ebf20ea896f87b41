"""PostgreSQL schemas, one per sub-district: name validation, creation, and moving their contents.

A connection's search path holds only its installation's schema, so a missing table is never found in
`public` or in a neighbouring installation instead.
"""

from __future__ import annotations

import re
from typing import Any

NAME_PATTERN = re.compile(r"[a-z_][a-z0-9_]{0,49}")
DEFAULT = "public"


class BadSchema(ValueError):  # noqa: N818 - named by what it is
    """An invalid schema name; the message describes the allowed form."""


def validate_schema_name(name: str) -> str:
    """Return a schema name if it is safe to use without quoting.

    Raises
    ------
    BadSchema
        Other signs than small letters, digits and _, longer than 50, or a name PostgreSQL keeps for itself.

    Examples
    --------
    >>> validate_schema_name("street_a")
    'street_a'
    >>> validate_schema_name('a"; DROP SCHEMA b')
    Traceback (most recent call last):
    mulin.operations.moving.schemas.BadSchema: schema 名称只能包含小写字母、数字和 _。 Use only a-z, digits and _.
    """
    if not NAME_PATTERN.fullmatch(name) or name.startswith("pg_") or name == "information_schema":
        raise BadSchema("schema 名称只能包含小写字母、数字和 _。 Use only a-z, digits and _.")
    return name


def get_configured_schema(entry: dict[str, Any]) -> str:
    """Return the schema that a Django database settings entry uses."""
    options = str(entry.get("OPTIONS", {}).get("options", ""))
    match = re.search(r"search_path=(\w+)", options)
    return match[1] if match else DEFAULT


def schema_exists(cursor: Any, name: str) -> bool:
    """Return whether a PostgreSQL schema exists."""
    cursor.execute("SELECT 1 FROM pg_namespace WHERE nspname = %s", [name])
    return cursor.fetchone() is not None


def is_schema_empty(cursor: Any, name: str) -> bool:
    """Return whether a schema contains no table, view or sequence."""
    cursor.execute(
        "SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = %s LIMIT 1", [name]
    )
    return cursor.fetchone() is None


def set_schema_comment(cursor: Any, name: str, text: str) -> None:
    """Set a schema's comment; an empty text removes it."""
    cursor.execute(f'COMMENT ON SCHEMA "{validate_schema_name(name)}" IS %s', [text or None])


def get_schema_comment(cursor: Any, name: str) -> str:
    """Return a schema's comment, or ""."""
    cursor.execute("SELECT obj_description(oid, 'pg_namespace') FROM pg_namespace WHERE nspname = %s", [name])
    row = cursor.fetchone()
    if row is None:
        return ""
    (comment,) = row
    return str(comment or "")


def ensure_schema(connection: Any) -> None:
    """Create a Django connection's schema if it is missing; do nothing on SQLite."""
    if connection.vendor != "postgresql":
        return
    name = validate_schema_name(get_configured_schema(connection.settings_dict))
    with connection.cursor() as cursor:
        if not schema_exists(cursor, name):
            cursor.execute(f'CREATE SCHEMA IF NOT EXISTS "{name}"')


def on_pre_migrate(using: str, **_: Any) -> None:
    """Create the database's schema, if it is missing, before migrations run."""
    from django.db import connections  # names are also checked before Django is set up

    ensure_schema(connections[using])


def move_schema_contents(cursor: Any, *, source: str, target: str) -> None:
    """Move all tables and routines into an empty or new schema; the caller's transaction makes this atomic."""
    cursor.execute(f'CREATE SCHEMA IF NOT EXISTS "{validate_schema_name(target)}"')
    cursor.execute(
        "SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace "
        "WHERE n.nspname = %s AND c.relkind IN ('r', 'p')",
        [validate_schema_name(source)],
    )
    for (table,) in cursor.fetchall():  # indexes, own sequences and triggers go along
        cursor.execute(f'ALTER TABLE "{source}"."{table}" SET SCHEMA "{target}"')

    cursor.execute(
        "SELECT p.oid::regprocedure::text FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace "
        "WHERE n.nspname = %s",
        [source],
    )
    for (function,) in cursor.fetchall():
        cursor.execute(f'ALTER ROUTINE {function} SET SCHEMA "{target}"')

    if source != DEFAULT:
        cursor.execute(f'DROP SCHEMA "{source}"')
