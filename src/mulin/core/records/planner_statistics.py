"""The table sizes from which SQLite plans its queries. Unlike PostgreSQL, it never gathers them by itself."""

from __future__ import annotations

from django.apps import apps
from django.contrib.auth.models import Permission
from django.db import connection, transaction

SMALL_TABLE_ROWS = 1000


def update_sqlite_statistics() -> None:
    """Analyse each large table, and declare the others small; do nothing while all are small."""
    if connection.vendor != "sqlite":
        return

    large_tables = _find_large_tables()
    if not large_tables:
        return

    with connection.cursor() as cursor:
        # Without a limit, some builds of SQLite keep samples of the indexed values, which no erasure would reach.
        cursor.execute("PRAGMA analysis_limit=1000000")
        for table in sorted(large_tables):
            cursor.execute(f"ANALYZE {connection.ops.quote_name(table)}")

    all_tables = set(connection.introspection.django_table_names())
    _declare_small_tables(all_tables - large_tables)

    with connection.cursor() as cursor:
        cursor.execute("ANALYZE sqlite_master")  # reloads the statistics; other connections do when they are renewed


def _find_large_tables() -> set[str]:
    # Django stores four permissions for each model, so that table is large in every installation.
    models = set(apps.get_models(include_auto_created=True)) - {Permission}
    return {model._meta.db_table for model in models if model._base_manager.count() > SMALL_TABLE_ROWS}


def _declare_small_tables(tables: set[str]) -> None:
    """Give these tables one modest size (sqlite.org/optoverview.html#manctrl).

    Analysed, an empty table would count as huge, and one of three rows would be read without its indexes, even while
    an import fills it.
    """
    with transaction.atomic(), connection.cursor() as cursor:
        for table in sorted(tables):
            cursor.execute("DELETE FROM sqlite_stat1 WHERE tbl = %s", [table])
            cursor.execute("INSERT INTO sqlite_stat1 VALUES (%s, NULL, %s)", [table, str(SMALL_TABLE_ROWS)])
