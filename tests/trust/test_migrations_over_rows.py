"""Migrations meet a database in use: undone and done again over rows. tests/promises runs them over old rows."""

from __future__ import annotations

import json
import re
from collections import defaultdict
from pathlib import Path
from typing import Any

import pytest
from django.db.migrations.loader import MigrationLoader

from tests import schema_dump
from tests.project.homes import new_home
from tests.trust.migration_round_trip import MigrationKey

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]


def undo_and_redo_migrations(last_kept_migrations: list[MigrationKey], folder: Path) -> dict[str, Any]:
    """Undo and redo what follows these migrations in a new installation with rows, and return its report."""
    script = (
        "from tests.trust.migration_round_trip import print_round_trip_report\n"
        f"print_round_trip_report({last_kept_migrations!r})"
    )
    with new_home(folder) as installation:
        schema_dump.create_home_tables(installation.folder, installation.url)
        output = installation.ask(script)

    return json.loads(output.splitlines()[-1])


def assert_database_is_intact(report: dict[str, Any]) -> None:
    filled_tables = [table for table, row_count in report["rows_before"].items() if row_count > 0]

    assert report["rows_after_undoing"] == report["rows_before"]
    assert report["rows_after_redoing"] == report["rows_before"]
    assert len(filled_tables) >= 20, "an empty database proves nothing"
    assert report["integrity_findings"] == []
    assert report["missing_triggers"] == []


def read_dumped_migrations() -> dict[str, list[str]]:
    """Return the names of each app's migrations in the demo's dump of the database, oldest first."""
    dump_text = schema_dump.DUMP.read_text("utf-8")
    # A row reads: INSERT INTO "django_migrations" VALUES (7, 'voice', '0001_initial', ...
    dumped_migrations = re.findall(r"""migrations" VALUES \(\d+, '(\w+)', '(\w+)'""", dump_text)

    names_by_app = defaultdict(list)
    for app, name in sorted(dumped_migrations):  # a name begins with its number
        names_by_app[app].append(name)
    return names_by_app


def get_migration_before_last_table_change(names: list[str]) -> str:
    # These two change only the choices of fields, and no table.
    table_changes = [name for name in names if not name.endswith(("reword_labels", "current_choices"))]
    earlier_names = names[: names.index(table_changes[-1])]
    return earlier_names[-1]


def test_new_migrations_are_undone_and_done_again_over_rows(tmp_path: Path) -> None:
    """The migrations in the demo's dump do not change any more, so this test leaves them applied."""
    dumped_names_by_app = read_dumped_migrations()
    last_kept_by_app = {app: names[-1] for app, names in dumped_names_by_app.items()}
    # One app goes further back, so that there is always something to undo. `voice` is the quickest: Django renders
    # every model again for each migration that is planned after the undone one, and it plans `voice` last.
    last_kept_by_app["voice"] = get_migration_before_last_table_change(dumped_names_by_app["voice"])

    report = undo_and_redo_migrations(list(last_kept_by_app.items()), tmp_path)

    assert_database_is_intact(report)
    assert report["undone_count"] > 0


@pytest.mark.soak
def test_every_later_migration_runs_over_rows(tmp_path: Path) -> None:
    all_migrations = MigrationLoader(connection=None).disk_migrations
    first_migrations = [(app, name) for app, name in all_migrations if name.startswith("0001")]

    report = undo_and_redo_migrations(first_migrations, tmp_path)

    assert_database_is_intact(report)
    assert report["undone_count"] > 25
