"""Carrying an installation to PostgreSQL and back: every row, every sign, and nothing half.

A `Home` is an installation, which is used from another process. Its `run` executes a `mulin` command and its `script`
Python code, and both return the process. `succeeds` and `ask` do the same, but assert success and return the output.

`populate_town` records, among other things, one resident's report with the words `SAID`.
"""

from __future__ import annotations

import os
import signal
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest

from mulin.operations.moving import copying, schemas
from mulin.operations.moving.command import describe_switch_to_target
from mulin.operations.moving.target import replace_url_schema
from tests import schema_dump
from tests.cluster import empty_database
from tests.project.homes import SAID, Home

pytestmark = [pytest.mark.once, pytest.mark.django_db]

# A town with awkward values: numbers at and past 32 bits, rare characters, quotes and control characters.
FILL_SCRIPT = """
from datetime import timedelta
from django.utils import timezone
from mulin.core.records.models import Attachment, Sealed, Series
from mulin.core.people.models import Person
from tests.project.homes import populate_town
town = populate_town()
Sealed.objects.create(pk=2**31 + 7, text="大数")
Series.objects.create(place_code="ZZ", year=2026, last=2**31 - 1)
Person.objects.filter(pk=town.world.wang.pk).update(name="𠮷𪚥𫝀" * 3, name_key="𠮷")
wording = "“引号'\\\\\\t\\n制表"
town.world.wang.consents.create(purpose="words", wording=wording, given_at=timezone.now(), recorded_by="x")
"""


@pytest.fixture(scope="module")
def source(tmp_path_factory: pytest.TempPathFactory, django_db_setup: object) -> Home:
    home = Home(tmp_path_factory.mktemp("source"))
    schema_dump.create_home_tables(home.folder)
    home.ask(FILL_SCRIPT)
    return home


@pytest.fixture(scope="module")
def database(postgres_url: str) -> Iterator[str]:
    with empty_database(postgres_url, f"move_{os.getpid()}") as url:
        yield url


def list_street_schemas(url: str) -> set[str]:
    with psycopg.connect(url) as database:
        return {name for (name,) in database.execute("SELECT nspname FROM pg_namespace WHERE nspname ~ '^street'")}


PRINT_DIGESTS_SCRIPT = """
import json
from mulin.operations.moving import copying
print(json.dumps({
    model._meta.db_table: copying.hash_table_rows(copying.read_table_rows(model, "default"))
    for model in copying.list_models_to_copy()
}))
"""

# Prints the missing triggers and the next primary key of `Sealed`; then how many rows two lookups find.
USE_TARGET_SCRIPT = f"""
from mulin.core.records.models import *
from mulin.core.records import appendonly as a
from mulin.core.people.models import Person
print(a.list_missing_triggers(), Sealed.objects.create(text='').pk)
print(Sealed.objects.filter(text={SAID!r}).count(), Person.objects.filter(name__contains='𪚥').count())
"""

# The next three scripts are parts of programs. A program consists of a line that sets its constants, then
# `READY_TABLES_SCRIPT`, and then one of the other two, which use its imports and its function.
#
# Migrating from nothing takes over a minute, so a target gets its tables ready-made and `migrate` finds nothing to do.
READY_TABLES_SCRIPT = """
import os, sys
from pathlib import Path
from mulin.operations.moving import command
from tests import schema_dump

def create_target_tables(url, *_):
    if url.startswith("sqlite"):
        schema_dump.create_home_tables(Path(command.build_database_env(url)["MULIN_HOME"]))
    else:
        # A move fills a temporary schema, so `url` is TARGET with "schema=<name>_moving" at its end.
        # `create_home_tables` takes the database and the schema separately.
        temporary_schema = url.rpartition("schema=")[2]
        schema_dump.create_home_tables(Path(os.environ["MULIN_HOME"]), TARGET, temporary_schema)
"""

# Runs `mulin move`. Its constants are TARGET, SCHEMA and SIGNAL, which `build_move_script` sets.
MOVE_SCRIPT = """
from mulin.project import cli

real_run_command = command._run_command_on_target_database

def run_command_with_ready_tables(url, arguments, failure_message):
    if arguments == command.MIGRATE:
        create_target_tables(url)
        if SIGNAL:
            os.kill(os.getpid(), SIGNAL)
    real_run_command(url, arguments, failure_message)

command._run_command_on_target_database = run_command_with_ready_tables
sys.exit(cli.main(["move", "--to", TARGET, "--schema", SCHEMA]))
"""

# Tries two moves and prints why each is refused. Its constants are FILE, the SQLite source, and TARGET, the URL of a
# PostgreSQL database.
HINDERED_MOVES_SCRIPT = """
import sqlite3
from pathlib import Path
from unittest.mock import patch
from mulin.operations.moving import command, copying

real_copy_all_tables = copying.copy_all_tables

def put_character_into_a_source_row(code_point):
    with sqlite3.connect(FILE) as other:
        other.execute("UPDATE people_person SET phone = 'a' || char(?) || 'b' WHERE id = 1", [code_point])

def write_to_source_and_copy(source, target, progress):
    put_character_into_a_source_row(ord("A"))
    return real_copy_all_tables(source, target, progress)

def print_why_move_is_refused(url, schema):
    try:
        command.move_database(url, schema, progress=lambda *_: None)
    except command.NotMoved as refusal:
        print(refusal)

command._run_command_on_target_database = create_target_tables

# The first move, to another SQLite file: somebody writes to the source after the move has begun.
with patch.object(copying, "copy_all_tables", write_to_source_and_copy):
    print_why_move_is_refused(f"sqlite:///{Path(FILE).parent}/other/mulin.sqlite3", schema="")

# The second move: a text holds a NUL character, which PostgreSQL cannot store.
put_character_into_a_source_row(0)
print_why_move_is_refused(TARGET, schema="street_w")
"""


def build_move_script(target: str, schema: str = "", killed_by: int = 0) -> str:
    """Build a program that runs `mulin move` to `target`, but creates the target's tables from a dump to save time.

    With the signal `killed_by`, the program kills itself once the target has its tables, before any row is copied.
    """
    constants = f"TARGET, SCHEMA, SIGNAL = {target!r}, {schema!r}, {killed_by:d}\n"
    return constants + READY_TABLES_SCRIPT + MOVE_SCRIPT


@pytest.fixture(scope="module")
def digests(source: Home) -> str:
    return source.ask(PRINT_DIGESTS_SCRIPT)


@pytest.fixture(scope="module")
def moved(source: Home, database: str) -> Home:
    """The installation on PostgreSQL, where it came at the second try; the source is as it was."""
    source_bytes = (source.folder / "mulin.sqlite3").read_bytes()
    killed_run = source.script(build_move_script(database, "street_a", killed_by=signal.SIGKILL))

    assert killed_run.returncode == -signal.SIGKILL, killed_run.stderr
    assert list_street_schemas(database) == {"street_a_moving"}, "a half installation under the name of a whole one"

    source.ask(build_move_script(database, "street_a"))  # verifies the target
    assert list_street_schemas(database) == {"street_a"}
    assert (source.folder / "mulin.sqlite3").read_bytes() == source_bytes

    return Home(source.folder, replace_url_schema(database, "street_a"))


@pytest.mark.parametrize("tables", ["ready-made", pytest.param("migrated", marks=pytest.mark.soak)])
def test_moving_back_into_a_sqlite_file_keeps_every_row(moved: Home, digests: str, tmp_path: Path, tables: str) -> None:
    """Must run before the test that writes to the moved installation."""
    sqlite_file = tmp_path / "back" / "mulin.sqlite3"
    if tables == "migrated":
        moved.succeeds("move", "--to", f"sqlite:///{sqlite_file}")
    else:
        moved.ask(build_move_script(f"sqlite:///{sqlite_file}"))

    assert Home(sqlite_file.parent).ask(PRINT_DIGESTS_SCRIPT) == digests
    assert [path.name for path in sqlite_file.parent.iterdir()] == ["mulin.sqlite3"]


def test_a_move_to_sqlite_says_where_the_file_goes_and_which_settings_to_remove(source: Home, tmp_path: Path) -> None:
    sqlite_file = tmp_path / "mulin.sqlite3"

    output = source.ask(build_move_script(f"sqlite:///{sqlite_file}"))

    assert f"Move any old mulin.sqlite3* out of {source.folder}, then put {sqlite_file} there." in output
    assert "Remove DATABASE_URL and MULIN_MIGRATE_URL from the settings before you start." in output
    assert "sqlite:///" not in output


def test_a_sqlite_file_that_was_moved_into_the_home_is_left_there(tmp_path: Path) -> None:
    advice = describe_switch_to_target(f"sqlite:///{tmp_path}/mulin.sqlite3", home=tmp_path)

    assert "Remove DATABASE_URL" in advice
    assert "mulin.sqlite3" not in advice


def test_everything_arrives_also_after_a_killed_try(source: Home, moved: Home, database: str, digests: str) -> None:
    output = moved.ask(PRINT_DIGESTS_SCRIPT + USE_TARGET_SCRIPT)

    moved_digests, missing_triggers_and_next_pk, found_counts = output.splitlines()
    assert moved_digests == digests
    assert missing_triggers_and_next_pk == f"[] {2**31 + 8}"  # the highest key was 2**31 + 7
    reports_saying_said, people_with_rare_character = found_counts.split(" ")
    assert reports_saying_said == "1"
    assert people_with_rare_character == "1"  # `FILL_SCRIPT` puts 𪚥 into one name

    second_move = source.run("move", "--to", database, "--schema", "street_a")
    assert second_move.returncode == 2
    assert "不会覆盖" in second_move.stderr


def test_concurrent_write_and_unstorable_text_abort_the_move_cleanly(
    source: Home, database: str, tmp_path: Path
) -> None:
    """The first move is spoilt by a concurrent write to the source, and the second by a NUL character in a text."""
    file = tmp_path / "mulin.sqlite3"
    file.write_bytes((source.folder / "mulin.sqlite3").read_bytes())
    constants = f"FILE, TARGET = {str(file)!r}, {database!r}\n"
    script = constants + READY_TABLES_SCRIPT + HINDERED_MOVES_SCRIPT

    concurrent_write_message, unstorable_text_message, *_rest = Home(tmp_path).ask(script).splitlines()

    assert "原数据库有写入" in concurrent_write_message
    assert not list(tmp_path.glob("other/*"))
    assert "people_person" in unstorable_text_message
    assert "无法写入目标数据库" in unstorable_text_message
    assert not {name for name in list_street_schemas(database) if name.startswith("street_w")}


def test_a_changed_value_is_a_difference() -> None:
    first_row = (1, "甲", None)
    second_row = (2, "乙", b"\x00")
    count, sha = copying.hash_table_rows([first_row, second_row])

    assert count == 2
    for change, changed_rows in (
        ("another byte", [first_row, (2, "乙", b"\x01")]),
        ("another order", [second_row, first_row]),
        ("a missing row", [first_row]),
        ("a trailing space", [(1, "甲 ", None), second_row]),
    ):
        assert copying.hash_table_rows(changed_rows) != (count, sha), change


@pytest.mark.parametrize(
    "name", ["", "A", "a-b", 'a"b', "a b", "pg_a", "information_schema", "街", "a" * 51, "1a", "a;b", "a\n", "a'"]
)
def test_a_schema_name_that_would_need_quoting_is_refused(name: str) -> None:
    with pytest.raises(schemas.BadSchema):
        schemas.validate_schema_name(name)
