"""The tables as the migrations make them, kept beside the code until a migration changes."""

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
DUMP = ROOT / "src/mulin/operations/installing/tables.sql"
SHELF = ROOT / ".pytest_cache" / "migrated"


def _kept(vendor: str) -> Path:
    """Where they lie, if a run before left them."""
    text = hashlib.sha256(repr(django.VERSION).encode())
    for path in sorted((ROOT / "src").rglob("migrations/*.py")):
        text.update(path.read_bytes())
    SHELF.mkdir(parents=True, exist_ok=True)
    return SHELF / f"{text.hexdigest()[:16]}.{vendor}"


def _put(part: Path, kept: Path) -> None:
    """Keep a finished file, in the place of older ones."""
    part.replace(kept)
    for old in {*SHELF.glob(f"*{kept.suffix}")} - {kept}:
        old.unlink(missing_ok=True)


def _postgres(program: str, *words: str) -> None:
    """Run one of PostgreSQL's programs as the tests speak to it."""
    said = connection.settings_dict
    names = {"PGHOST": "HOST", "PGPORT": "PORT", "PGUSER": "USER", "PGPASSWORD": "PASSWORD"}
    env = {**os.environ, **{name: said[key] for name, key in names.items() if said[key]}}
    subprocess.run([binaries() / program, *words], env=env, check=True, stdout=subprocess.DEVNULL)


def _settle(url: str, source: str, target: str) -> None:
    with psycopg.connect(url) as plain:
        schemas.move_schema_contents(plain.cursor(), source=source, target=target)


def _load(database: str, url: str) -> None:
    """Load the tables into a PostgreSQL database. The first process to ask migrates, on the server of that address.

    It migrates the harder way, in a schema, so that other tests can start from a street in one.
    """
    kept = _kept("postgresql")
    with (SHELF / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not kept.exists():
            with empty_database(url, f"migrated_{os.getpid()}") as new:
                env = {**os.environ, "DATABASE_URL": replace_url_schema(new, "street")}
                subprocess.run(
                    [sys.executable, "-m", "mulin", "migrate"], env=env, check=True, stdout=subprocess.DEVNULL
                )
                _settle(new, "street", schemas.DEFAULT)
                _postgres("pg_dump", "--no-owner", "-f", str(SHELF / "part"), new)
            _put(SHELF / "part", kept)
    _postgres("psql", "-q", "-1", "-v", "ON_ERROR_STOP=1", "-d", database, "-f", str(kept))


def lend() -> bool:
    """Make the test database from what is kept; False when it has yet to be migrated and kept."""
    name = connection.creation._get_test_db_name()
    if connection.vendor == "postgresql":
        _postgres("dropdb", "--if-exists", "--force", name)
        _postgres("createdb", name)
        _load(name, os.environ["DATABASE_URL"])
        return True
    kept = _kept("sqlite")
    Path(name).unlink(missing_ok=True)
    if kept.exists():
        shutil.copyfile(kept, name)
        return True
    with closing(sqlite3.connect(name)) as database:  # tests/promises runs the dumped migrations on SQLite
        database.executescript(DUMP.read_text(encoding="utf-8"))
    return False


def furnish(home: Path, url: str = "", schema: str = "") -> None:
    """Give a new home its tables: at that PostgreSQL address, or in its folder once `django_db_setup` has made them."""
    home.mkdir(exist_ok=True)
    if not url:
        shutil.copyfile(_kept("sqlite"), home / "mulin.sqlite3")
        return
    _load(url, url)
    if schema:
        _settle(url, schemas.DEFAULT, schema)


def keep() -> None:
    """Keep what the migrations just made on SQLite."""
    kept = _kept("sqlite")
    part = SHELF / f"{os.getpid()}.part"
    with connection.cursor() as cursor:
        cursor.execute("VACUUM INTO %s", [str(part)])
    _put(part, kept)
