"""Creating the tables of a new installation, on SQLite from the dump `tables.sql`."""

from __future__ import annotations

from pathlib import Path

from django.core.management import call_command
from django.db import connection

TABLES = Path(__file__).with_name("tables.sql")


def migrate_database() -> None:
    """Migrate the database, starting a new SQLite file from a schema dump, which saves over a minute."""
    if connection.vendor == "sqlite" and not connection.introspection.table_names():
        connection.connection.executescript(TABLES.read_text(encoding="utf-8"))
    call_command("migrate", verbosity=0, interactive=False)
