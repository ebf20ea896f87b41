"""Migrations meet a database in use: undone and done again over rows. tests/promises runs them over old rows."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest
from django.db.migrations.loader import MigrationLoader

from tests import schema_dump
from tests.project.homes import new_home

BACK_AND_FORTH = """
import json
from django.apps import apps
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from mulin.core.records import appendonly, checks
from tests.project.homes import populate_town
populate_town()
tables = connection.introspection.table_names
def counts():
    with connection.cursor() as cursor:
        return {name: cursor.execute(f'SELECT COUNT(*) FROM "{name}"').fetchone()[0] for name in sorted(tables(cursor))}
before, executor = counts(), MigrationExecutor(connection)
first = [node for node in STAY if apps.get_app_config(node[0]).name.startswith("mulin.")]
undone = {(step.app_label, step.name) for step, back in executor.migration_plan(first) if back}
first = sorted(set(first) - undone)  # some first ones need later ones of other apps
appendonly.remove_append_only_triggers()  # the locks of tables that go
steps = executor.migration_plan(first)
executor.migrate(first)
early = counts()
call_command("migrate", verbosity=0)
after = counts()
print(json.dumps([len(steps), {name: [number, early[name], after[name]] for name, number in before.items() if
    name in early and name != "django_migrations"},
    [str(one) for one in checks.run_integrity_checks()], appendonly.list_missing_triggers()]))
"""

pytestmark = pytest.mark.django_db


def undo_and_redo_migrations(stay: list[tuple[str, str]], folder: Path) -> int:
    """Undo what comes after these migrations in their apps, and do it again; gives how many that were."""
    with new_home(folder) as home:
        schema_dump.create_home_tables(home.folder, home.url)
        output = home.ask(f"STAY = {stay}{BACK_AND_FORTH}")
        steps, tables, findings, missing = json.loads(output.splitlines()[-1])

    assert not {name: numbers for name, numbers in tables.items() if len(set(numbers)) > 1}
    assert sum(numbers[0] > 0 for numbers in tables.values()) >= 20, "an empty database proves nothing"
    assert (findings, missing) == ([], [])

    return int(steps)


def test_new_migrations_are_undone_and_done_again_over_rows(tmp_path: Path) -> None:
    """Those that the demo's dump does not hold yet, and the last one that changes a table of `voice`.

    The others cannot change. Django renders every model again for each migration that is planned after the undone
    one, and `voice` comes last.
    """
    dumped = sorted(re.findall(r"""migrations" VALUES \(\d+, '(\w+)', '(\w+)'""", schema_dump.DUMP.read_text("utf-8")))
    last_change = max(name for app, name in dumped if app == "voice" and not name.endswith("reword_labels"))
    dumped = [(app, name) for app, name in dumped if app != "voice" or name < last_change]

    assert undo_and_redo_migrations([*dict(dumped).items()], tmp_path) > 0


@pytest.mark.soak
def test_every_later_migration_runs_over_rows(tmp_path: Path) -> None:
    first_migrations = [(app, name) for app, name in MigrationLoader(None).disk_migrations if name.startswith("0001")]
    assert undo_and_redo_migrations(first_migrations, tmp_path) > 25
