"""Databases and backups that earlier commits wrote (tools/record_installation.py), and programs written for them."""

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
from mulin.project.backup import keys_file, opening, restoring
from tests.cluster import binaries, empty_database
from tests.project.homes import Home, new_home
from tests.promises.surface import released
from tests.trust.servers import server

ARCHIVES = Path(__file__).with_name("installations")
FIRST = "8ddc5fb"
RELEASE = "075de2e"
FORMAT_2 = "6feeeaf0"
FORMAT_3 = "613e4a60"
KEPT = (
    "SELECT seq, hash FROM records_entry",
    "SELECT id, text FROM records_sealed",
    "SELECT id, name, phone FROM people_person",
    "SELECT id, state FROM voice_voice",
    "SELECT number, title FROM records_thread",
    "SELECT number, hash FROM timebank_row",
)
OF_LATER_APPS = ("election_election", "collective_contract", "culture_activity", "sharing_loan")
COLUMNS = "SELECT m.name, c.* FROM sqlite_master m, pragma_table_info(m.name) c WHERE m.type = 'table'"
MIGRATE_TO = """
from django.db import connection
from django.db.migrations.executor import MigrationExecutor
MigrationExecutor(connection).migrate({})  # the command would go on to fill tables that are not there yet
"""


def unpack(commit: str, folder: Path) -> Home:
    subprocess.run(["tar", "-xf", ARCHIVES / f"{commit}.tar.xz", "-C", folder], check=True)
    return Home(folder / "home")


def rows(home: Home, *queries: str) -> set[tuple[Any, ...]]:
    with closing(psycopg.connect(home.url) if home.url else sqlite3.connect(home.folder / "mulin.sqlite3")) as plain:
        return {(query, *row) for query in queries for row in plain.execute(query)}


def counts(home: Home) -> dict[str, int]:
    """How many rows each table has."""
    listing = "SELECT name FROM pragma_table_list WHERE type = 'table' AND schema = 'main'"
    tables = rows(home, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'" if home.url else listing)
    found = rows(home, *(f"SELECT '{name}', COUNT(*) FROM {name}" for _query, name in tables))  # noqa: S608
    return {name: number for _query, name, number in found}


@contextmanager
def recorded(commit: str, folder: Path) -> Iterator[Home]:
    """The installation as that commit left it."""
    shutil.move(unpack(commit, folder).folder, folder / commit)
    with new_home(folder / commit) as home:
        if home.url:
            load = [binaries() / "psql", "-q1", "-v", "ON_ERROR_STOP=1", "-f", folder / "postgresql.sql", home.url]
            subprocess.run(load, check=True, stdout=subprocess.DEVNULL)
        yield home


def upgrade(home: Home, step: str = "migrate") -> None:
    """Take the steps of the guide; no row may be lost."""
    before, sizes = rows(home, *KEPT), counts(home)
    assert len(before) > 200
    for command in ("backup", step):
        home.succeeds(*command.split())
    assert "一天内获回复的家庭：保存值为" not in home.succeeds("verify")  # its definition changed, not its records
    assert before <= rows(home, *KEPT)
    after = counts(home)
    assert after["django_migrations"] >= len(released("migrations"))
    assert [table for table in sizes.keys() & after.keys() if after[table] < sizes[table]] == []


def restores_with_keys_of_today(upgraded: Home, commit: str, home: Home) -> None:
    """The erased rows belong to models that have moved to other apps since the set was made."""
    tables = {
        "SELECT id FROM voice_surveyanswer": "surveys.SurveyAnswer",
        "SELECT id FROM voice_diaryentry": "diary.DiaryEntry",
    }
    folder = home.folder.parent
    original, backups = unpack(commit, folder), folder / ("backups-postgresql" if home.url else "backups-sqlite")
    erase = f"for label in {[*tables.values()]}: apps.get_model(label).objects.earliest('pk').delete()"
    upgraded.ask(f"from django.apps import apps\n{erase}")
    upgraded.succeeds("backup")
    shutil.copy(max((upgraded.folder / "backups" / "keys").iterdir()), backups / "keys")
    told = home.succeeds("restore", str(backups))
    assert ("migrations applied" in told, "!" in told) == (True, False)
    assert len(rows(original, *tables) - rows(home, *tables)) == len(tables)
    assert rows(home, *tables) == rows(upgraded, *tables)
    assert rows(original, KEPT[0]) <= rows(home, KEPT[0])
    assert rows(upgraded, *KEPT[1:]) <= rows(home, *KEPT[1:])


@pytest.fixture(scope="module")
def first(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    """The oldest installation, upgraded: every later migration runs over its rows."""
    with recorded(FIRST, tmp_path_factory.mktemp("first")) as home:
        upgrade(home)
        yield home


@pytest.mark.once
def test_the_oldest_database_upgrades_and_its_backup_restores_with_keys_of_today(
    first: Home, postgres_url: str, tmp_path: Path
) -> None:
    """The set is that of PostgreSQL, so that the later migrations meet these rows once on each database."""
    with empty_database(postgres_url, f"restored_{os.getpid()}") as url:
        upgraded = Home(shutil.copytree(first.folder, tmp_path / "copy"))
        restores_with_keys_of_today(upgraded, FIRST, Home(tmp_path / "restored", url))


@pytest.mark.parametrize("commit", [FORMAT_2, FORMAT_3])
def test_a_released_database_upgrades_and_verifies(commit: str, tmp_path: Path) -> None:
    with recorded(commit, tmp_path) as home:
        upgrade(home)
        assert [table for table in OF_LATER_APPS if not counts(home)[table]] == []


@pytest.mark.parametrize("commit", [FORMAT_2, FORMAT_3])
def test_a_released_backup_restores_and_verifies(commit: str, tmp_path: Path) -> None:
    """Its later keys file was written after one survey answer was erased."""
    answers, as_recorded = "SELECT id FROM voice_surveyanswer", unpack(commit, tmp_path)
    with new_home(tmp_path / "restored") as home:
        backups = tmp_path / ("backups-postgresql" if home.url else "backups-sqlite")
        assert "!" not in home.succeeds("restore", str(backups))
        home.succeeds("verify")
        assert rows(as_recorded, *KEPT) <= rows(home, *KEPT)
        assert len(rows(as_recorded, answers) - rows(home, answers)) == 1


@pytest.mark.once
def test_the_earlier_migrations_still_make_the_tables_of_the_oldest_database(tmp_path: Path) -> None:
    old, new = unpack(FIRST, tmp_path), Home(tmp_path / "new")
    applied = "SELECT app, name FROM django_migrations"
    last = {app: name for _query, app, name in sorted(rows(old, applied))}
    new.ask(MIGRATE_TO.format([*last.items()]))
    assert rows(new, applied, COLUMNS) == rows(old, applied, COLUMNS)


@pytest.mark.once
@pytest.mark.parametrize("commit", [FIRST, RELEASE, FORMAT_2, FORMAT_3])
def test_an_old_set_opens_and_its_keys_name_models_of_today(commit: str, tmp_path: Path) -> None:
    """Rows of a model that a restore looks for under another name would not be erased again."""
    unpack(commit, tmp_path)
    with opening.opened(tmp_path / "backups-sqlite", None, tmp_path) as found:
        keys = restoring.newest_keys(found, opening.keys_files(found.folder, None), tmp_path / "plain")
        restoring.fit(found, keys)
        assert found.damaged == []
    assert keys.living.keys() >= {"voice.SurveyAnswer", "voice.DiaryEntry"}
    assert keys.living.keys() <= {stored_label(model) for model in keys_file.rolled()}
    for label, _dot, name in (field.rpartition(".") for field in keys.emptied):
        assert hasattr(model_of(label), name)


@pytest.mark.postgresql
def test_a_backup_is_made_over_the_oldest_tables(tmp_path: Path) -> None:
    with recorded(FIRST, tmp_path) as home:
        home.succeeds("backup")


@pytest.mark.once
def test_a_demo_that_lacks_a_migration_upgrades_itself(first: Home, tmp_path: Path) -> None:
    home = Home(shutil.copytree(first.folder, tmp_path / "copy"), extra={"MULIN_MODE": "demo"})
    with closing(sqlite3.connect(home.folder / "mulin.sqlite3")) as plain:
        plain.executescript("DROP TABLE django_session; DELETE FROM django_migrations WHERE app = 'sessions'")
    home.succeeds("demo", "--no-serve")
    assert "django_session" in counts(home)
    assert rows(home, *KEPT) == rows(first, *KEPT)


@pytest.mark.soak
@pytest.mark.once
def test_the_demo_of_the_release_upgrades_itself(tmp_path: Path) -> None:
    with recorded(RELEASE, tmp_path) as home:
        home.extra["MULIN_MODE"] = "demo"
        upgrade(home, "demo --no-serve")


@pytest.mark.soak
@pytest.mark.postgresql
def test_a_backup_restores_with_the_later_keys_of_its_day(tmp_path: Path) -> None:
    answers, as_recorded = "SELECT id FROM voice_surveyanswer", unpack(FIRST, tmp_path)
    with new_home(tmp_path / "restored") as home:
        assert "!" not in home.succeeds("restore", str(tmp_path / "backups-postgresql"))
        assert rows(as_recorded, *KEPT) <= rows(home, *KEPT)
        assert len(rows(as_recorded, answers) - rows(home, answers)) == 1


@pytest.mark.soak
@pytest.mark.parametrize("commit", sorted(path.name.split(".")[0] for path in ARCHIVES.iterdir()))
def test_every_database_upgrades_and_every_backup_restores(commit: str, tmp_path: Path) -> None:
    with recorded(commit, tmp_path) as home:
        upgrade(home)
        if (tmp_path / "backups-sqlite").exists():
            with new_home(tmp_path / "restored") as restored:
                restores_with_keys_of_today(home, commit, restored)


def test_a_program_reads_api_open311_calendar_and_news(first: Home) -> None:
    with server(first.env(), threads=1) as visit:

        def get(path: str) -> str:
            answer = visit.ask("GET", path)
            assert answer.status == 200, path
            return answer.text

        [matter, *_] = json.loads(get("/api/v1/matters"))["items"]
        assert json.loads(get(f"/api/v1/matters/{matter['number']}"))["title"] == matter["title"]
        assert matter["number"] in [row[0] for row in csv.reader(io.StringIO(get("/api/v1/matters.csv")))]
        for name in ("rates", "places", "register"):
            assert json.loads(get(f"/api/v1/{name}"))

        services = {one["service_code"] for one in json.loads(get("/open311/v2/services.json"))}
        [request] = json.loads(get(f"/open311/v2/requests/{matter['number']}.json"))
        assert request["service_code"] in services
        as_xml = etree.fromstring(get(f"/open311/v2/requests/{matter['number']}.xml").encode())
        assert as_xml.findtext("request/status") == request["status"]

        [meeting, *_] = json.loads(get("/api/v1/meetings"))["items"]
        [event] = icalendar.Calendar.from_ical(get(f"/meetings/{meeting['number']}/event.ics")).events
        assert meeting["number"] in event["UID"]
        assert meeting["title"] in event["SUMMARY"]
        assert icalendar.Calendar.from_ical(get("/calendar.ics"))["VERSION"] == "2.0"

        [entry, *_] = etree.fromstring(get("/news.atom").encode()).findall("{http://www.w3.org/2005/Atom}entry")
        assert {"id", "title", "updated", "link"} <= {etree.QName(one).localname for one in entry}


@pytest.mark.once
def test_an_outside_app_joins_at_every_point(first: Home) -> None:
    command = [sys.executable, "-m", "tests.promises.outside_app"]
    done = subprocess.run(command, env=first.env(), capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
