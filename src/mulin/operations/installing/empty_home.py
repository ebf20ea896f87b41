"""Telling a new installation on SQLite from one that holds data, without starting Django."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from pathlib import Path

DATABASE = "mulin.sqlite3"
RUNNING_LOCK = ".running"  # held by the worker
# What `mulin init`, the first sign-in and the nightly jobs write. A row in any other table counts as data.
SETUP_PREFIXES = ("auth_", "django_", "otp_", "records_found", "sqlite_")
SETUP_TABLES = {
    "access_attempt",
    "access_codesheet",
    "access_rolegrant",
    "checklist_setup",
    "jobs_job",
    "meetings_procedureversion",
    "places_need",
    "records_calendarday",
    "records_chain",
    "records_day",
    "records_entry",
    "records_measured",
    "records_once",
    "records_restore",
    "records_series",
    "records_thread",
    "timebank_head",
    "timebank_ruleset",
    "voice_category",
    "voice_problemkind",
    "voice_raterule",
    "voice_responseclass",
}
# Tables in which setting up leaves one distinct value of the given column, so that a second value is data.
# Places are counted by name, because a community that runs Mulin without a sub-district is set up as two rows
# with the same name: the root of the place tree, and the community below it.
SINGLE_VALUES = {"access_login": "id", "groups_group": "id", "places_place": "name"}


def _connect(home: Path) -> closing[sqlite3.Connection]:
    return closing(sqlite3.connect(f"{(home / DATABASE).absolute().as_uri()}?mode=ro", uri=True))


def _has_data_in_table(database: sqlite3.Connection, table: str) -> bool:
    if table in SETUP_TABLES or table.startswith(SETUP_PREFIXES):
        return False
    if column := SINGLE_VALUES.get(table):
        return bool(database.execute(f'SELECT COUNT(DISTINCT {column}) > 1 FROM "{table}"').fetchone()[0])  # noqa: S608
    return database.execute(f'SELECT 1 FROM "{table}" LIMIT 1').fetchone() is not None  # noqa: S608


def holds_data(home: Path) -> bool:
    """Return whether anybody has put anything into an installation; one that cannot be read counts as holding data."""
    if any(path.is_file() for path in (home / "files").rglob("*")):
        return True
    if not (home / DATABASE).exists():
        return False

    try:
        with _connect(home) as database:
            tables = database.execute("SELECT name FROM sqlite_master WHERE type = 'table'").fetchall()
            return any(_has_data_in_table(database, table) for (table,) in tables)
    except sqlite3.DatabaseError:
        return True


def _read_value(home: Path, query: str) -> str:
    try:
        with _connect(home) as database:
            row = database.execute(query).fetchone()
    except sqlite3.DatabaseError:
        return ""
    return str(row[0]) if row else ""


def read_site_name(home: Path) -> str:
    """Return the name of an installation's sub-district or community, or "" if it has none."""
    return _read_value(home, "SELECT name FROM places_place WHERE kind = 'street'")


def read_installation_id(home: Path) -> str:
    """Return the hash of the register's first entry, by which a backup names its installation."""
    return _read_value(home, "SELECT hash FROM records_entry WHERE seq = 1")
