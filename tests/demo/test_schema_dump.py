"""The dump that a new demo starts from gives what the migrations give."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from pathlib import Path

import pytest
from django.core.management import call_command

from mulin.operations.installing.schema_dump import migrate_database
from tests.demo.conftest import Home, use_demo_home

COLUMNS = "SELECT m.name, c.* FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table'"
INDEXES_AND_TRIGGERS = "SELECT name, sql FROM sqlite_master WHERE type != 'table'"
# Their rows come in another order from the dump than from the migrations, so only their number is compared.
IN_ANOTHER_ORDER = {"auth_permission", "django_content_type", "django_migrations"}


def read_database_contents(file: Path) -> dict[str, object]:
    with closing(sqlite3.connect(file)) as database:
        contents: dict[str, object] = {query: set(database.execute(query)) for query in (COLUMNS, INDEXES_AND_TRIGGERS)}
        for (table,) in database.execute("SELECT name FROM pragma_table_list WHERE type = 'table'").fetchall():
            if not table.startswith("sqlite_"):
                rows = database.execute(f'SELECT * FROM "{table}"').fetchall()  # noqa: S608
                contents[table] = len(rows) if table in IN_ANOTHER_ORDER else rows
    return contents


@pytest.mark.soak  # landed migrations never change, so only a new dump can differ
@pytest.mark.once
@pytest.mark.django_db(transaction=True)
def test_the_dump_and_later_migrations_give_the_same_tables_and_rows(tmp_path: Path) -> None:
    dumped = Home(tmp_path / "dumped", tmp_path / "files")
    migrated = Home(tmp_path / "migrated", tmp_path / "files")
    with use_demo_home(dumped):
        migrate_database()
    with use_demo_home(migrated):
        call_command("migrate", verbosity=0)
    assert read_database_contents(dumped.database) == read_database_contents(migrated.database)
