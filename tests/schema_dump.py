"""The tables that the migrations create, cached beside the code until a migration changes."""

from __future__ import annotations

import fcntl
import hashlib
import os
import shutil
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import django
import psycopg
from django.db import connection

from mulin.operations.moving import schemas
from mulin.operations.moving.target import replace_url_schema
from tests.cluster import binaries, empty_database

ROOT = Path(__file__).resolve().parent.parent
# The SQL from which a new installation on SQLite starts. It may lack the latest migrations.
DUMP = ROOT / "src/mulin/operations/installing/tables.sql"
SHELF = ROOT / ".pytest_cache" / "migrated"


def _get_cache_path(vendor: str) -> Path:
    """Return the path at which an earlier run would have cached the tables."""
    digest = hashlib.sha256(repr(django.VERSION).encode())
    for path in sorted((ROOT / "src").rglob("migrations/*.py")):
        digest.update(path.read_bytes())
    SHELF.mkdir(parents=True, exist_ok=True)
    return SHELF / f"{digest.hexdigest()[:16]}.{vendor}"


def _store_in_cache(partial_file: Path, cache_path: Path) -> None:
    """Move a finished file into the cache, and delete the older ones."""
    partial_file.replace(cache_path)
    for old_file in list(SHELF.glob(f"*{cache_path.suffix}")):
        if old_file != cache_path:
            old_file.unlink(missing_ok=True)


def _run_postgres_program(program: str, *arguments: str) -> None:
    """Run one of PostgreSQL's programs with the tests' connection settings."""
    database_settings = connection.settings_dict
    setting_by_variable = {"PGHOST": "HOST", "PGPORT": "PORT", "PGUSER": "USER", "PGPASSWORD": "PASSWORD"}
    env = dict(os.environ)
    for variable, setting in setting_by_variable.items():
        if database_settings[setting]:
            env[variable] = database_settings[setting]

    subprocess.run([binaries() / program, *arguments], env=env, check=True, stdout=subprocess.DEVNULL)


def _move_schema(url: str, source: str, target: str) -> None:
    with psycopg.connect(url) as database:
        schemas.move_schema_contents(database.cursor(), source=source, target=target)


def _load_postgres_tables(target_name_or_url: str, *, server_url: str) -> None:
    """Load the cached tables into a PostgreSQL database, first filling the cache if it is empty.

    To fill it, one process migrates a temporary database on the server of `server_url`. An installation may live in a
    named schema instead of "public". The migrations run in such a schema, "street", to prove that they work there too.
    The tables then move to "public", where the dump is to create them.
    """
    cache_path = _get_cache_path("postgresql")
    with (SHELF / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not cache_path.exists():
            with empty_database(server_url, f"migrated_{os.getpid()}") as new_url:
                env = {**os.environ, "DATABASE_URL": replace_url_schema(new_url, "street")}
                subprocess.run(
                    [sys.executable, "-m", "mulin", "migrate"], env=env, check=True, stdout=subprocess.DEVNULL
                )
                _move_schema(new_url, source="street", target=schemas.DEFAULT)
                _run_postgres_program("pg_dump", "--no-owner", "-f", str(SHELF / "part"), new_url)
            _store_in_cache(SHELF / "part", cache_path)

    _run_postgres_program("psql", "-q", "-1", "-v", "ON_ERROR_STOP=1", "-d", target_name_or_url, "-f", str(cache_path))


def create_database_from_cache() -> bool:
    """Create the test database from the cache; return False if it has yet to be migrated and cached."""
    name = connection.creation._get_test_db_name()
    if connection.vendor == "postgresql":
        _run_postgres_program("dropdb", "--if-exists", "--force", name)
        _run_postgres_program("createdb", name)
        _load_postgres_tables(name, server_url=os.environ["DATABASE_URL"])
        return True

    cache_path = _get_cache_path("sqlite")
    Path(name).unlink(missing_ok=True)
    if cache_path.exists():
        shutil.copyfile(cache_path, name)
        return True

    # Nothing is cached yet. Starting from `DUMP` leaves Django only the migrations that are newer than the dump.
    # The older ones, which are skipped here, are run on SQLite by tests/promises.
    with closing(sqlite3.connect(name)) as database:
        database.executescript(DUMP.read_text(encoding="utf-8"))

    return False


def create_home_tables(home: Path, url: str = "", schema: str = "") -> None:
    """Create the folder `home` of a new installation, and give its database the cached tables.

    With a `url`, the database is that PostgreSQL one, and the tables go into `schema` if one is named. Without, it is
    an SQLite file in `home`. That file is copied from the cache, so `django_db_setup` must have filled the cache.
    """
    home.mkdir(exist_ok=True)
    uses_sqlite = not url
    if uses_sqlite:
        shutil.copyfile(_get_cache_path("sqlite"), home / "mulin.sqlite3")
        return
    _load_postgres_tables(url, server_url=url)
    if schema:
        _move_schema(url, source=schemas.DEFAULT, target=schema)


def cache_sqlite_tables() -> None:
    """Cache the tables that the migrations have just created on SQLite."""
    cache_path = _get_cache_path("sqlite")
    partial_file = SHELF / f"{os.getpid()}.part"
    with connection.cursor() as cursor:
        cursor.execute("VACUUM INTO %s", [str(partial_file)])
    _store_in_cache(partial_file, cache_path)
