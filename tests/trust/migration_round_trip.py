"""Undoing and redoing migrations over rows. This runs in the process of a new installation, not in the tests' own."""

from __future__ import annotations

import json

from django.apps import apps
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor

from mulin.core.records import appendonly, checks
from tests.project.homes import populate_town

MigrationKey = tuple[str, str]  # the app's label and the migration's name


def print_round_trip_report(last_kept_migrations: list[MigrationKey]) -> None:
    """Fill the database, undo what follows these migrations in their apps, redo it, and print the outcome as JSON."""
    populate_town()
    rows_before = count_rows_by_table()

    undone_count = undo_migrations_after(last_kept_migrations)
    rows_after_undoing = count_rows_by_table()

    call_command("migrate", verbosity=0)
    rows_after_redoing = count_rows_by_table()

    # A table that an undone migration created is dropped with its rows, so it cannot be compared.
    lasting_tables = [table for table in rows_before if table in rows_after_undoing and table != "django_migrations"]
    report = {
        "undone_count": undone_count,
        "rows_before": {table: rows_before[table] for table in lasting_tables},
        "rows_after_undoing": {table: rows_after_undoing[table] for table in lasting_tables},
        "rows_after_redoing": {table: rows_after_redoing[table] for table in lasting_tables},
        "integrity_findings": [str(finding) for finding in checks.run_integrity_checks()],
        "missing_triggers": appendonly.list_missing_triggers(),
    }
    print(json.dumps(report))  # noqa: T201 - the test reads this process's output


def count_rows_by_table() -> dict[str, int]:
    row_counts = {}
    with connection.cursor() as cursor:
        for table in sorted(connection.introspection.table_names(cursor)):
            cursor.execute(f'SELECT COUNT(*) FROM "{table}"')  # noqa: S608 - the database itself gave the name
            row_counts[table] = cursor.fetchone()[0]

    # SQLite's own pages of the full-text index change with each rebuild; the integrity checks read them.
    return {table: count for table, count in row_counts.items() if not table.startswith("records_found_")}


def undo_migrations_after(last_kept_migrations: list[MigrationKey]) -> int:
    """Undo the later migrations of Mulin's own apps, and return how many were undone."""
    executor = MigrationExecutor(connection)
    targets = [(app, name) for app, name in last_kept_migrations if is_mulin_app(app)]

    # Undoing a migration also undoes those of other apps that depend on it.
    wanted_plan = executor.migration_plan(targets)
    undone_migrations = {migration for migration, backwards in wanted_plan if backwards}

    # Django gives each migration the models as they were on the way forward, so only the reverse of that way finds
    # the tables to match. Its own plan goes back app by app.
    forward_plan = executor.migration_plan(executor.loader.graph.leaf_nodes(), clean_start=True)
    plan = [(migration, True) for migration, _backwards in reversed(forward_plan) if migration in undone_migrations]

    # Triggers protect the append-only tables, some of which the backward migrations drop.
    appendonly.remove_append_only_triggers()
    executor.migrate(targets, plan=plan)

    return len(plan)


def is_mulin_app(label: str) -> bool:
    return apps.get_app_config(label).name.startswith("mulin.")
