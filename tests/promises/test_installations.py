"""Databases and backups that earlier commits wrote (tools/record_installation.py), and programs written for them.

CI upgrades the oldest and the newest format on SQLite and the newest on PostgreSQL, restores the newest, and opens all
the others. `make soak` upgrades and restores every one on both databases.
"""

from __future__ import annotations

import csv
import io
import json
import os
import shutil
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

import icalendar
import psycopg
import pytest
from lxml import etree

from mulin.core.labels import model_of, stored_label
from mulin.core.db.labels import ABSORBED
from mulin.operations.moving import schemas
from mulin.project.backup import keys_file, opening, restoring
from tests.cluster import binaries, empty_database
from tests.project.homes import Home, new_home
from tests.promises.surface import read_released_lines
from tests.schema_dump import create_home_tables
from tests.trust.servers import server

ARCHIVES = Path(__file__).with_name("installations")
FIRST = "8ddc5fb"
RELEASE = "075de2e"
FORMAT_2 = "6feeeaf0"
FORMAT_3 = "613e4a60"
FORMAT_4 = "5373f1d3e"
FORMAT_5 = "1e18c5b63"
WITH_BACKUPS = (FIRST, RELEASE, FORMAT_2, FORMAT_3, FORMAT_4, FORMAT_5)
NEWEST = WITH_BACKUPS[-1]
KEPT_ROW_QUERIES = (
    "SELECT seq, hash FROM records_entry",
    "SELECT id, text FROM records_sealed",
    "SELECT id, name, phone FROM people_person",
    "SELECT id, state FROM voice_voice",
    "SELECT number, title FROM records_thread",
    "SELECT number, hash FROM timebank_row",
)
LATER_APP_TABLES = ("election_election", "collective_contract", "culture_activity", "sharing_loan")
# A migration drops their rows or their uuids, so a restore has none to erase.
DELETED_MODELS = {"rounds.Doubt", "sheets.Answer", "sheets.Collection"}
SURVEY_ANSWERS = "SELECT id FROM voice_surveyanswer"
COLUMNS = "SELECT m.name, c.* FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table'"
SQLITE_SCHEMA_QUERIES = (
    "SELECT type, name, tbl_name FROM sqlite_master",
    """SELECT m.name, c.name, c.type, c."notnull", c.dflt_value, c.pk
    FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table'""",
    """SELECT m.name, k."from", k."table", k."to"
    FROM sqlite_master m, pragma_foreign_key_list(m.name) k WHERE m.type = 'table'""",
)
POSTGRES_SCHEMA_QUERIES = (
    """SELECT table_name, column_name, data_type, character_maximum_length, is_nullable, column_default
    FROM information_schema.columns WHERE table_schema = 'public'""",
    "SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'",
    """SELECT conrelid::regclass::text, conname, confrelid::regclass::text
    FROM pg_constraint WHERE connamespace = 'public'::regnamespace""",
)
MIGRATE_TO = """
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
MigrationExecutor(connection).migrate({})  # the command would go on to fill tables that are not there yet
"""


def unpack_archive(commit: str, folder: Path) -> Home:
    subprocess.run(["tar", "-xf", ARCHIVES / f"{commit}.tar.xz", "-C", folder], check=True)
    return Home(folder / "home")


def select_rows(home: Home, *queries: str) -> set[tuple[Any, ...]]:
    """Return the rows of SQL queries, read without Django; each row begins with its query."""
    database = psycopg.connect(home.url) if home.url else sqlite3.connect(home.folder / "mulin.sqlite3")
    with closing(database):
        return {(query, *row) for query in queries for row in database.execute(query)}


def count_rows_by_table(home: Home) -> dict[str, int]:
    if home.url:
        tables = select_rows(home, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
    else:
        tables = select_rows(home, "SELECT name FROM pragma_table_list WHERE type = 'table' AND schema = 'main'")

    count_queries = [f"SELECT '{name}', COUNT(*) FROM {name}" for _query, name in tables]  # noqa: S608
    row_counts = {name: row_count for _query, name, row_count in select_rows(home, *count_queries)}
    row_counts.pop("sqlite_schema", None)  # its rows are the tables and indexes themselves
    return row_counts


def check_same_tables_as_a_new_installation(home: Home) -> None:
    """Compare columns, keys and indexes with those that the migrations make from nothing."""
    new_folder = home.folder.with_name("new")
    if not home.url:
        create_home_tables(new_folder)
        assert select_rows(home, *SQLITE_SCHEMA_QUERIES) == select_rows(Home(new_folder), *SQLITE_SCHEMA_QUERIES)
        return

    with empty_database(home.url, f"new_{os.getpid()}") as url:
        create_home_tables(new_folder, url)
        new_schema = select_rows(Home(new_folder, url), *POSTGRES_SCHEMA_QUERIES)
    assert select_rows(home, *POSTGRES_SCHEMA_QUERIES) == new_schema


def get_backups_folder(home: Home, unpacked_folder: Path) -> Path:
    """Return the folder of an archive's backups that were made on the same kind of database as `home`."""
    return unpacked_folder / ("backups-postgresql" if home.url else "backups-sqlite")


def load_postgres_dump(home: Home, unpacked_folder: Path) -> None:
    load = [binaries() / "psql", "-q1", "-v", "ON_ERROR_STOP=1", "-f", unpacked_folder / "postgresql.sql", home.url]
    subprocess.run(load, check=True, stdout=subprocess.DEVNULL)


@contextmanager
def load_recorded_installation(commit: str, folder: Path) -> Iterator[Home]:
    """Yield the installation as that commit left it."""
    shutil.move(unpack_archive(commit, folder).folder, folder / commit)
    with new_home(folder / commit) as home:
        if home.url:
            load_postgres_dump(home, folder)
        yield home


def upgrade_and_verify(home: Home, step: str = "migrate") -> None:
    """Take the upgrade steps of the guide, and check that no row is lost."""
    rows_before = select_rows(home, *KEPT_ROW_QUERIES)
    counts_before = count_rows_by_table(home)
    assert len(rows_before) > 200

    home.succeeds("backup")
    home.succeeds(*step.split())

    # This figure's definition changed, not its records.
    assert "一天内获回复的家庭：保存值为" not in home.succeeds("verify")
    assert rows_before <= select_rows(home, *KEPT_ROW_QUERIES)
    counts_after = count_rows_by_table(home)
    assert counts_after["django_migrations"] >= len(read_released_lines("migrations"))
    common_tables = counts_before.keys() & counts_after.keys()
    assert [table for table in common_tables if counts_after[table] < counts_before[table]] == []


def check_restore_with_current_keys(upgraded: Home, commit: str, home: Home) -> None:
    """Restore a commit's backup into `home` with the keys of `upgraded`, and check that erased rows stay erased.

    The erased rows belong to models that have moved to other apps since the backup was made.
    """
    labels_by_query = {SURVEY_ANSWERS: "surveys.SurveyAnswer", "SELECT id FROM voice_diaryentry": "diary.DiaryEntry"}
    original = unpack_archive(commit, home.folder.parent)
    backups = get_backups_folder(home, home.folder.parent)

    labels = list(labels_by_query.values())
    erasure = f"for label in {labels}: apps.get_model(label).objects.earliest('pk').delete()"
    upgraded.ask(f"from django.apps import apps\n{erasure}")
    upgraded.succeeds("backup")
    newest_keys_file = max((upgraded.folder / "backups" / "keys").iterdir())
    shutil.copy(newest_keys_file, backups / "keys")

    output = home.succeeds("restore", str(backups))

    assert "migrations applied" in output
    assert "!" not in output
    restored_rows = select_rows(home, *labels_by_query)
    assert len(select_rows(original, *labels_by_query) - restored_rows) == len(labels_by_query)
    assert restored_rows == select_rows(upgraded, *labels_by_query)

    register_query, *other_queries = KEPT_ROW_QUERIES
    assert select_rows(original, register_query) <= select_rows(home, register_query)
    assert select_rows(upgraded, *other_queries) <= select_rows(home, *other_queries)


@pytest.fixture(scope="module")
def oldest_home(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    """The oldest installation, upgraded: every later migration runs over its rows."""
    with load_recorded_installation(FIRST, tmp_path_factory.mktemp("first")) as home:
        upgrade_and_verify(home)
        yield home


@pytest.mark.once
@pytest.mark.django_db  # for the cached tables
def test_the_oldest_database_upgrades_and_verifies(oldest_home: Home) -> None:
    check_same_tables_as_a_new_installation(oldest_home)


def check_upgrade_of_newest_format(home: Home) -> None:
    upgrade_and_verify(home)

    check_same_tables_as_a_new_installation(home)
    row_counts = count_rows_by_table(home)
    assert [table for table in LATER_APP_TABLES if not row_counts[table]] == []


@pytest.mark.once
@pytest.mark.django_db  # for the cached tables
def test_the_newest_database_upgrades_and_its_backup_restores_with_keys_of_today(tmp_path: Path) -> None:
    with load_recorded_installation(NEWEST, tmp_path) as home:
        check_upgrade_of_newest_format(home)

        check_restore_with_current_keys(home, NEWEST, Home(tmp_path / "restored"))


@pytest.mark.postgresql
def test_the_newest_database_upgrades_on_postgresql_and_leaves_another_street_alone(tmp_path: Path) -> None:
    """The other street has the same tables in a schema of the same database."""
    other_street_queries = [query.replace("'public'", "'other'") for query in POSTGRES_SCHEMA_QUERIES]
    shutil.move(unpack_archive(NEWEST, tmp_path).folder, tmp_path / NEWEST)

    with new_home(tmp_path / NEWEST) as home:
        load_postgres_dump(home, tmp_path)
        with psycopg.connect(home.url) as database:
            schemas.move_schema_contents(database.cursor(), source=schemas.DEFAULT, target="other")
        other_street_before = select_rows(home, *other_street_queries)
        assert len(other_street_before) > 2000
        load_postgres_dump(home, tmp_path)

        check_upgrade_of_newest_format(home)

        assert select_rows(home, *other_street_queries) == other_street_before


@pytest.mark.once
def test_the_earlier_migrations_still_make_the_tables_of_the_oldest_database(tmp_path: Path) -> None:
    old_home = unpack_archive(FIRST, tmp_path)
    rebuilt_home = Home(tmp_path / "new")
    applied_query = "SELECT app, name FROM django_migrations"
    last_migrations = {app: name for _query, app, name in sorted(select_rows(old_home, applied_query))}

    rebuilt_home.ask(MIGRATE_TO.format([*last_migrations.items()]))

    assert select_rows(rebuilt_home, applied_query, COLUMNS) == select_rows(old_home, applied_query, COLUMNS)


@pytest.mark.once
@pytest.mark.parametrize("commit", WITH_BACKUPS)
def test_an_old_set_opens_and_its_keys_name_models_of_today(commit: str, tmp_path: Path) -> None:
    """Rows of a model that a restore looks for under another name would not be erased again."""
    unpack_archive(commit, tmp_path)

    with opening.opened(tmp_path / "backups-sqlite", None, tmp_path) as backup:
        keys = restoring.newest_keys(backup, opening.keys_files(backup.folder, None), tmp_path / "plain")
        restoring.fit(backup, keys)
        assert backup.damaged == []

    assert keys.living.keys() >= {"voice.SurveyAnswer", "voice.DiaryEntry"}
    known_labels = {stored_label(model) for model in keys_file.rolled()} | set(ABSORBED.values())
    assert keys.living.keys() - DELETED_MODELS <= known_labels
    for label, _dot, name in (field.rpartition(".") for field in keys.emptied):
        assert hasattr(model_of(label), name)


@pytest.mark.once
@pytest.mark.parametrize("commit", WITH_BACKUPS[1:-1])
def test_a_database_of_a_format_between_opens_for_the_backup_before_its_upgrade(commit: str, tmp_path: Path) -> None:
    with load_recorded_installation(commit, tmp_path) as home:
        home.succeeds("backup")


@pytest.mark.postgresql
def test_a_backup_is_made_over_the_oldest_tables(tmp_path: Path) -> None:
    with load_recorded_installation(FIRST, tmp_path) as home:
        home.succeeds("backup")


@pytest.mark.once
def test_a_demo_that_lacks_a_migration_upgrades_itself(oldest_home: Home, tmp_path: Path) -> None:
    home = Home(shutil.copytree(oldest_home.folder, tmp_path / "copy"), extra={"MULIN_MODE": "demo"})
    with closing(sqlite3.connect(home.folder / "mulin.sqlite3")) as database:
        database.executescript("DROP TABLE django_session; DELETE FROM django_migrations WHERE app = 'sessions'")
        database.executescript("DELETE FROM django_migrations WHERE name = '0017_hash_session_keys'")  # depends on it

    home.succeeds("demo", "--no-serve")

    assert "django_session" in count_rows_by_table(home)
    assert select_rows(home, *KEPT_ROW_QUERIES) == select_rows(oldest_home, *KEPT_ROW_QUERIES)


@pytest.mark.soak
@pytest.mark.once
def test_the_demo_of_the_release_upgrades_itself(tmp_path: Path) -> None:
    with load_recorded_installation(RELEASE, tmp_path) as home:
        home.extra["MULIN_MODE"] = "demo"
        upgrade_and_verify(home, "demo --no-serve")


@pytest.mark.soak
@pytest.mark.django_db  # for the cached tables
@pytest.mark.parametrize("commit", WITH_BACKUPS)
def test_every_backup_restores_with_the_later_keys_of_its_day(commit: str, tmp_path: Path) -> None:
    """That keys file was written after one survey answer was erased."""
    recorded_home = unpack_archive(commit, tmp_path)

    with new_home(tmp_path / "restored") as home:
        assert "!" not in home.succeeds("restore", str(get_backups_folder(home, tmp_path)))
        home.succeeds("verify")

        check_same_tables_as_a_new_installation(home)
        assert select_rows(recorded_home, *KEPT_ROW_QUERIES) <= select_rows(home, *KEPT_ROW_QUERIES)
        assert len(select_rows(recorded_home, SURVEY_ANSWERS) - select_rows(home, SURVEY_ANSWERS)) == 1


@pytest.mark.soak
@pytest.mark.django_db  # for the cached tables
@pytest.mark.parametrize("commit", sorted(path.name.split(".")[0] for path in ARCHIVES.iterdir()))
def test_every_database_upgrades_and_every_backup_restores(commit: str, tmp_path: Path) -> None:
    with load_recorded_installation(commit, tmp_path) as home:
        upgrade_and_verify(home)
        check_same_tables_as_a_new_installation(home)
        if (tmp_path / "backups-sqlite").exists():
            with new_home(tmp_path / "restored") as restored:
                check_restore_with_current_keys(home, commit, restored)


@pytest.mark.once
def test_a_program_reads_api_open311_calendar_and_news(oldest_home: Home) -> None:
    with server(oldest_home.env(), threads=1) as client:

        def fetch_text(path: str) -> str:
            response = client.ask("GET", path)
            assert response.status == 200, path
            return response.text

        [matter, *_] = json.loads(fetch_text("/api/v1/matters"))["items"]
        assert json.loads(fetch_text(f"/api/v1/matters/{matter['number']}"))["title"] == matter["title"]
        assert matter["number"] in [row[0] for row in csv.reader(io.StringIO(fetch_text("/api/v1/matters.csv")))]
        for name in ("rates", "places", "register"):
            assert json.loads(fetch_text(f"/api/v1/{name}"))

        services = {service["service_code"] for service in json.loads(fetch_text("/open311/v2/services.json"))}
        [request] = json.loads(fetch_text(f"/open311/v2/requests/{matter['number']}.json"))
        assert request["service_code"] in services
        as_xml = etree.fromstring(fetch_text(f"/open311/v2/requests/{matter['number']}.xml").encode())
        assert as_xml.findtext("request/status") == request["status"]

        [meeting, *_] = json.loads(fetch_text("/api/v1/meetings"))["items"]
        [event] = icalendar.Calendar.from_ical(fetch_text(f"/meetings/{meeting['number']}/event.ics")).events
        assert meeting["number"] in event["UID"]
        assert meeting["title"] in event["SUMMARY"]
        assert icalendar.Calendar.from_ical(fetch_text("/calendar.ics"))["VERSION"] == "2.0"

        [entry, *_] = etree.fromstring(fetch_text("/news.atom").encode()).findall("{http://www.w3.org/2005/Atom}entry")
        assert {"id", "title", "updated", "link"} <= {etree.QName(element).localname for element in entry}


@pytest.mark.once
def test_an_outside_app_joins_at_every_point(oldest_home: Home) -> None:
    command = [sys.executable, "-m", "tests.promises.outside_app"]
    process = subprocess.run(command, env=oldest_home.env(), capture_output=True, text=True, check=False)

    assert process.returncode == 0, process.stderr
