"""Creation of the search index: an FTS5 table kept current by triggers on SQLite, a GIN index on PostgreSQL.

SQLite loses triggers when a migration rebuilds a table, so everything is put back after every migration; a full-text
table whose triggers were lost is built anew from the rows.
"""

from __future__ import annotations

from typing import Any

from django.db import connections
from django.db.utils import DEFAULT_DB_ALIAS

ROWS = "records_findable"
FTS_TABLE = "records_found"

_PUT = f"INSERT INTO {FTS_TABLE}(rowid, terms) VALUES (new.id, new.terms);"  # noqa: S608 - names of our own
_TAKE = f"INSERT INTO {FTS_TABLE}({FTS_TABLE}, rowid, terms) VALUES ('delete', old.id, old.terms);"  # noqa: S608
TRIGGERS = {
    f"{ROWS}_put": f"CREATE TRIGGER {ROWS}_put AFTER INSERT ON {ROWS} BEGIN {_PUT} END",
    f"{ROWS}_take": f"CREATE TRIGGER {ROWS}_take AFTER DELETE ON {ROWS} BEGIN {_TAKE} END",
    f"{ROWS}_change": f"CREATE TRIGGER {ROWS}_change AFTER UPDATE ON {ROWS} BEGIN {_TAKE} {_PUT} END",
}
TABLE = (
    f"CREATE VIRTUAL TABLE {FTS_TABLE} USING fts5(terms, content='{ROWS}', content_rowid='id', tokenize='ascii', "
    "prefix='4', columnsize=0)"
)
REBUILD = f"INSERT INTO {FTS_TABLE}({FTS_TABLE}) VALUES ('rebuild')"  # noqa: S608
CHECK = f"INSERT INTO {FTS_TABLE}({FTS_TABLE}, rank) VALUES ('integrity-check', 1)"  # noqa: S608
REMOVAL = (*(f"DROP TRIGGER IF EXISTS {name}" for name in TRIGGERS), f"DROP TABLE IF EXISTS {FTS_TABLE}")
GIN = f"CREATE INDEX IF NOT EXISTS {ROWS}_terms ON {ROWS} USING gin (terms) WITH (fastupdate = off)"


def install_search_index(using: str = DEFAULT_DB_ALIAS, **_: Any) -> None:
    """Create the missing parts of the search index; on SQLite, rebuild it if any were missing."""
    connection = connections[using]
    if ROWS not in connection.introspection.table_names():
        return

    with connection.cursor() as cursor:
        if connection.vendor == "postgresql":
            cursor.execute(GIN)
            return

        missing = list_missing_index_objects(using)
        if FTS_TABLE in missing:
            cursor.execute(TABLE)
        for name in missing - {FTS_TABLE}:
            cursor.execute(TRIGGERS[name])
        if missing:
            cursor.execute(REBUILD)


def list_missing_index_objects(using: str = DEFAULT_DB_ALIAS) -> set[str]:
    """Return the names of the search index's missing tables, triggers or indexes."""
    connection = connections[using]
    with connection.cursor() as cursor:
        if connection.vendor == "sqlite":
            cursor.execute("SELECT name FROM sqlite_master WHERE type IN ('table', 'trigger')")
            return {FTS_TABLE, *TRIGGERS} - {name for (name,) in cursor.fetchall()}

        gin_index = f"{ROWS}_terms"
        cursor.execute("SELECT to_regclass(%s) IS NOT NULL", [gin_index])
        (exists,) = cursor.fetchone()
        return set() if exists else {gin_index}


def drop_search_index(using: str) -> None:
    """Drop SQLite's full-text table and triggers; the rows of `Findable` stay."""
    with connections[using].cursor() as cursor:
        for statement in REMOVAL:
            cursor.execute(statement)
