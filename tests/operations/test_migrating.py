"""On PostgreSQL the application's role owns nothing: it cannot take the locks of the register away."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit, urlunsplit

import psycopg
import pytest

from tests import schema_dump
from tests.operations.test_move import build_move_script
from tests.project.homes import Home

pytestmark = pytest.mark.once  # they bring their own PostgreSQL


def build_database_url(url: str, name: str, user: str = "") -> str:
    parts = urlsplit(url)
    user_part = f"{user}@" if user else f"{parts.username}@"
    return urlunsplit(parts._replace(netloc=user_part, path=f"/{name}"))


@pytest.fixture
def two_roles(postgres_url: str) -> Iterator[tuple[str, str]]:
    """URLs of the owner and of the application for a database of their own."""
    name = "two_roles"
    app = "mulin_app"
    with psycopg.connect(postgres_url, autocommit=True) as server:
        server.execute(f"DROP DATABASE IF EXISTS {name}")  # type: ignore[arg-type]
        server.execute(f"DROP ROLE IF EXISTS {app}")  # type: ignore[arg-type]
        server.execute(f"CREATE ROLE {app} LOGIN")  # type: ignore[arg-type]
        server.execute(f"CREATE DATABASE {name}")  # type: ignore[arg-type]
        yield build_database_url(postgres_url, name), build_database_url(postgres_url, name, app)
        server.execute(f"DROP DATABASE {name} WITH (FORCE)")  # type: ignore[arg-type]
        server.execute(f"DROP ROLE {app}")  # type: ignore[arg-type]


def run_mulin(home: Path, *words: str, **more: str) -> subprocess.CompletedProcess[str]:
    env = {**os.environ, "MULIN_HOME": str(home), **more}
    return subprocess.run([sys.executable, "-m", "mulin", *words], env=env, capture_output=True, text=True, check=False)


def test_the_application_writes_rows_and_can_do_nothing_else(two_roles: tuple[str, str], tmp_path: Path) -> None:
    owner, app = two_roles
    schema_dump.create_home_tables(tmp_path, owner)
    migrate_run = run_mulin(tmp_path, "migrate", DATABASE_URL=app, MULIN_MIGRATE_URL=owner)

    assert migrate_run.returncode == 0, migrate_run.stderr

    steward_run = run_mulin(tmp_path, "steward", "周敏", "--street", "百果街道", "--code", "BG", DATABASE_URL=app)
    assert steward_run.returncode == 0, steward_run.stderr

    with psycopg.connect(app, autocommit=True) as connection:
        count = connection.execute("SELECT count(*) FROM records_entry").fetchone()

        # `mulin steward` switched the optional features off, opened a login, granted its role and issued a password.
        assert count == (4,)

        for statement in (
            "UPDATE records_entry SET payload = '{}'",
            "DELETE FROM records_entry",
            "TRUNCATE records_entry",
            "DROP TRIGGER records_entry_no_update ON records_entry",
            "ALTER TABLE records_entry DISABLE TRIGGER ALL",
            "ALTER TABLE records_entry ADD COLUMN more text",
            "DROP TABLE voice_voice",
            "CREATE OR REPLACE FUNCTION mulin_only_grows() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN END $$",
            "DELETE FROM django_migrations",
        ):
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                connection.execute(statement)


@pytest.mark.django_db  # for the cached tables of the SQLite target
def test_a_move_needs_no_change_to_the_settings_of_two_roles(two_roles: tuple[str, str], tmp_path: Path) -> None:
    owner, app = two_roles
    source = Home(tmp_path / "source", app, extra={"MULIN_MIGRATE_URL": owner})
    schema_dump.create_home_tables(source.folder, owner)
    source.succeeds("migrate")
    source.succeeds("steward", "周敏", "--street", "百果街道", "--code", "BG")
    target = Home(tmp_path / "target")

    # `Home.script` would set Django up before the command has chosen its role.
    command = [sys.executable, "-c", build_move_script(f"sqlite:///{target.folder}/mulin.sqlite3")]
    move_run = subprocess.run(command, env=source.env(), capture_output=True, text=True, check=False)

    assert move_run.returncode == 0, move_run.stderr
    assert target.ask("from mulin.core.records.models import Entry; print(Entry.objects.count())") == "4"


def test_the_owners_url_alone_is_a_mistake(tmp_path: Path) -> None:
    process = run_mulin(tmp_path, "migrate", DATABASE_URL="", MULIN_MIGRATE_URL="postgresql://owner@/mulin")
    assert process.returncode == 2
    assert "DATABASE_URL" in process.stderr
