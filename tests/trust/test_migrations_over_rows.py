"""Migrations meet a database in use: undone and done again over rows. tests/promises runs them over old rows."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from django.db.migrations.loader import MigrationLoader

from tests import schema_dump
from tests.project.homes import new_home

# This script runs in a new installation. `STAY` is defined in front of it, as a list of (app, migration) pairs: the
# script undoes all that come after these, applies them again, and prints the tables' counts of rows at each stage.
BACK_AND_FORTH = """
import json
from django.apps import apps
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from mulin.core.records import appendonly, checks
from tests.project.homes import populate_town
populate_town()

def count_rows_by_table():
    with connection.cursor() as cursor:
        names = sorted(connection.introspection.table_names(cursor))
        return {name: cursor.execute(f'SELECT COUNT(*) FROM "{name}"').fetchone()[0] for name in names}

counts_before = count_rows_by_table()
executor = MigrationExecutor(connection)
# Only the apps of Mulin are targets.
wanted_targets = [(app, name) for app, name in STAY if apps.get_app_config(app).name.startswith("mulin.")]
# Undoing a migration also undoes those of other apps that depend on it. A target among these cannot stay applied.
undone = {(step.app_label, step.name) for step, is_backwards in executor.migration_plan(wanted_targets) if is_backwards}
targets = sorted(set(wanted_targets) - undone)

# Triggers protect the append-only tables, some of which the backward migrations drop.
appendonly.remove_append_only_triggers()
steps = executor.migration_plan(targets)
executor.migrate(targets)
counts_undone = count_rows_by_table()

call_command("migrate", verbosity=0)
counts_redone = count_rows_by_table()

counts_by_table = {
    name: [count, counts_undone[name], counts_redone[name]]
    for name, count in counts_before.items()
    if name in counts_undone and name != "django_migrations"
}
findings = [str(finding) for finding in checks.run_integrity_checks()]
print(json.dumps([len(steps), counts_by_table, findings, appendonly.list_missing_triggers()]))
"""

pytestmark = pytest.mark.django_db


def undo_and_redo_migrations(stay: list[tuple[str, str]], folder: Path) -> int:
    """Undo what comes after these migrations in their apps, and do it again; gives how many that were."""
    with new_home(folder) as home:
        schema_dump.create_home_tables(home.folder, home.url)
        output = home.ask(f"STAY = {stay}{BACK_AND_FORTH}")
        step_count, counts_by_table, findings, missing_triggers = json.loads(output.splitlines()[-1])

    # Each table has three counts of rows: before, undone and redone.
    changed_tables = {name: counts for name, counts in counts_by_table.items() if len(set(counts)) > 1}
    filled_table_count = sum(before > 0 for before, _undone, _redone in counts_by_table.values())

    assert not changed_tables
    assert filled_table_count >= 20, "an empty database proves nothing"
    assert findings == []
    assert missing_triggers == []

    return int(step_count)


def test_new_migrations_are_undone_and_done_again_over_rows(tmp_path: Path) -> None:
    """Undo and redo the migrations that are newer than the demo's dump of the database.

    Those in the dump do not change any more, so only soak tries them all. To have at least one migration to undo, this
    test also takes the last one that changes a table of `voice`. That app is the quickest choice: Django renders every
    model again for each migration that is planned after the undone one, and it plans `voice` last.
    """
    dump_text = schema_dump.DUMP.read_text("utf-8")
    # The app and the name of each row such as: INSERT INTO "django_migrations" VALUES (7, 'voice', '0001_initial', ...
    dumped = sorted(re.findall(r"""migrations" VALUES \(\d+, '(\w+)', '(\w+)'""", dump_text))
    # A "reword_labels" migration only changes the labels of choices, and no table.
    last_voice_change = max(name for app, name in dumped if app == "voice" and not name.endswith("reword_labels"))
    # All dumped migrations stay applied, except that one and the later ones of `voice`. Names begin with their number.
    staying = [(app, name) for app, name in dumped if app != "voice" or name < last_voice_change]
    last_staying_by_app = {app: max(name for its_app, name in staying if its_app == app) for app, _name in staying}

    redone_count = undo_and_redo_migrations(stay=list(last_staying_by_app.items()), folder=tmp_path)

    assert redone_count > 0


@pytest.mark.soak
def test_every_later_migration_runs_over_rows(tmp_path: Path) -> None:
    first_migrations = [(app, name) for app, name in MigrationLoader(None).disk_migrations if name.startswith("0001")]
    redone_count = undo_and_redo_migrations(first_migrations, tmp_path)

    assert redone_count > 25
