"""Write the empty, migrated SQLite database that a new demo starts from: `python tools/dump_tables.py`.

The file never becomes wrong, because `migrate` adds whatever is newer. Write it again when that takes long,
then run tests/demo/test_schema_dump.py with MULIN_SOAK=1.
"""

from __future__ import annotations

import os
import sqlite3
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

TARGET = Path(__file__).resolve().parent.parent / "src/mulin/operations/installing/tables.sql"
MADE_AFTER_MIGRATING = {"auth_permission", "django_content_type"}


def statements(database: sqlite3.Connection) -> Iterator[str]:
    """Tables and their rows, then indexes and triggers. `iterdump` cannot write a full-text index."""
    kinds = dict(database.execute("SELECT name, type FROM pragma_table_list"))
    schema = "SELECT name, sql FROM sqlite_master WHERE name NOT LIKE 'sqlite%' ORDER BY type != 'table', rowid"
    for name, sql in database.execute(schema).fetchall():
        if kinds.get(name) != "shadow":
            yield sql
        if kinds.get(name) == "table" and name not in MADE_AFTER_MIGRATING:
            columns = database.execute("SELECT name FROM pragma_table_info(?)", [name])
            quoted = ", ".join(f'quote("{column}")' for (column,) in columns)
            for row in database.execute(f'SELECT {quoted} FROM "{name}"'):  # noqa: S608 - names of our own tables
                yield f'INSERT INTO "{name}" VALUES ({", ".join(row)})'  # noqa: S608


def write(migrated: Path) -> None:
    """Dump that database."""
    with closing(sqlite3.connect(migrated)) as database:
        lines = "".join(f"{statement};\n" for statement in statements(database))
    TARGET.write_text(f"-- Written by tools/dump_tables.py; do not edit.\nBEGIN;\n{lines}COMMIT;\n", encoding="utf-8")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as home:
        plain = {name: value for name, value in os.environ.items() if not name.startswith("MULIN_")}
        migrate = [sys.executable, "-m", "django", "migrate", "--settings", "mulin.project.settings", "-v0"]
        subprocess.run(migrate, env={**plain, "MULIN_MODE": "demo", "MULIN_HOME": home}, check=True)  # noqa: S603
        write(Path(home) / "mulin.sqlite3")
