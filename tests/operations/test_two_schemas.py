"""Two sub-districts in two schemas of one database: nothing crosses, nobody waits for the other."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import psycopg
import pytest

from mulin.operations.moving.target import replace_url_schema
from tests.cluster import empty_database
from tests.project.homes import Home
from tests.schema_dump import create_home_tables

pytestmark = pytest.mark.postgresql

SETUP = "import os, django; os.environ['DJANGO_SETTINGS_MODULE'] = 'mulin.project.settings'; django.setup()\n"
# Builds a town in which one resident is named after the canary, and waits for a line on its input. Then it records
# so many voices and prints, as JSON, everything that could have crossed from the other schema:
#
#   path        the connection's search path
#   functions   the schemas in which the functions of this schema's triggers are defined
#   missing     the append-only triggers that are missing
#   numbers     the register numbers of the voices
#   seqs        the sequence numbers of the register's entries
#   heads       the length and the last hash of each hash chain
#   pages       the HTML of four pages, one of which searches for the canary
#   texts       the texts stored in `Sealed`
#   found       the findings of the integrity checks
STREET_SCRIPT = """
import json, sys
from django.db import connection
from django.test import Client
from django.utils import timezone
from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from mulin.core.people import search
from mulin.core.people.models import Person
from mulin.core.records import appendonly, checks
from mulin.core.records.models import Chain, Entry, Sealed, Thread
from tests.browsers import signed_in
from tests.project.homes import populate_town
canary, turns = sys.argv[1], int(sys.argv[2])
town = populate_town()
Person.objects.filter(pk=town.world.wang.pk).update(name=canary, name_key=canary)
search.index_person(Person.objects.get(pk=town.world.wang.pk))
print("ready", flush=True)
sys.stdin.readline()
numbers = [town.first, town.second]
for turn in range(turns):
    slip = intake.record_voice(by=town.world.worker, now=timezone.now(), words=f"{canary}{turn}", channel="counter",
                               place=town.world.door)
    numbers.append(slip.voice.thread.number)
worker = signed_in("gh-worker", "worker", town.world.gh)
paths = ("/desk/people/", "/desk/", "/register/", "/search/?q=" + canary)
pages = [worker.get(path).content.decode() for path in paths]
with connection.cursor() as cursor:
    cursor.execute("SHOW search_path")
    path = cursor.fetchone()[0]
    cursor.execute("SELECT DISTINCT p.pronamespace::regnamespace::text "
                   "FROM pg_trigger t JOIN pg_proc p ON p.oid = t.tgfoid "
                   "JOIN pg_class c ON c.oid = t.tgrelid WHERE NOT tgisinternal "
                   "AND c.relnamespace = to_regnamespace(current_schema())")
    functions = [row[0] for row in cursor.fetchall()]
print(json.dumps({
    "numbers": numbers, "heads": list(Chain.objects.values_list("seq", "head")), "pages": "".join(pages),
    "found": [str(one) for one in checks.run_integrity_checks()],
    "texts": list(Sealed.objects.values_list("text", flat=True)), "path": path, "functions": functions,
    "missing": appendonly.list_missing_triggers(),
    "seqs": list(Entry.objects.order_by("seq").values_list("seq", flat=True)),
}))
"""


class StreetProcess:
    """A sub-district living in a process of its own."""

    def __init__(self, home: Home, canary: str) -> None:
        voice_count = "12"
        self.process = subprocess.Popen(
            [sys.executable, "-c", SETUP + STREET_SCRIPT, canary, voice_count],
            env=home.env(), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
        )  # fmt: skip

    def wait_until_ready(self) -> None:
        assert self.process.stdout is not None
        line = self.process.stdout.readline()
        assert line == "ready\n", self.process.communicate()[1]

    def run_and_report(self) -> dict[str, Any]:
        stdout, error = self.process.communicate("go\n", timeout=120)
        assert self.process.returncode == 0, error

        report: dict[str, Any] = json.loads(stdout)
        return report


@pytest.fixture(scope="module")
def database(postgres_url: str) -> Iterator[str]:
    with empty_database(postgres_url, f"two_{os.getpid()}") as url:
        yield url


@pytest.fixture(scope="module")
def homes(database: str, tmp_path_factory: pytest.TempPathFactory) -> tuple[Home, Home]:
    first_home = Home(tmp_path_factory.mktemp("a"), replace_url_schema(database, "street_a"))
    second_home = Home(tmp_path_factory.mktemp("b"), replace_url_schema(database, "street_b"))

    # Their tables come from a schema that `mulin migrate` made once for the whole run.
    create_home_tables(first_home.folder, database, "street_a")
    create_home_tables(second_home.folder, database, "street_b")
    return first_home, second_home


def list_tables(database_connection: psycopg.Connection[Any], schema: str) -> set[tuple[str, int]]:
    query = "SELECT relname, oid::bigint FROM pg_class WHERE relkind = 'r' AND relnamespace = to_regnamespace(%s)::oid"
    return {(name, oid) for name, oid in database_connection.execute(query, [schema])}


@pytest.mark.soak  # released migrations never change, and tests/promises runs the later ones beside another street
def test_a_new_street_is_migrated_from_nothing_beside_the_others(
    homes: tuple[Home, Home], database: str, tmp_path: Path
) -> None:
    with psycopg.connect(database) as database_connection:
        tables_before = list_tables(database_connection, "street_a")
        assert list_tables(database_connection, "street_c") == set()

    Home(tmp_path, replace_url_schema(database, "street_c")).succeeds("migrate")

    with psycopg.connect(database) as database_connection:
        assert list_tables(database_connection, "street_a") == tables_before
        first_table_names = {name for name, _oid in tables_before}
        new_table_names = {name for name, _oid in list_tables(database_connection, "street_c")}
        assert new_table_names == first_table_names
        assert list_tables(database_connection, "public") == set()


def test_two_live_side_by_side_and_nothing_crosses(homes: tuple[Home, Home], database: str) -> None:
    first_home, second_home = homes
    first_street = StreetProcess(first_home, canary="金丝雀甲")
    second_street = StreetProcess(second_home, canary="金丝雀乙")
    first_street.wait_until_ready()
    second_street.wait_until_ready()
    first_report = first_street.run_and_report()
    second_report = second_street.run_and_report()

    assert first_report["path"] == "street_a"
    assert second_report["path"] == "street_b"
    assert first_report["functions"] == ["street_a"]
    assert second_report["functions"] == ["street_b"]
    assert first_report["missing"] == second_report["missing"] == []
    assert first_report["numbers"] == second_report["numbers"], "each counts for itself"
    assert len(set(first_report["numbers"])) == 14  # the town's two voices and twelve more
    assert first_report["seqs"] == list(range(1, len(first_report["seqs"]) + 1))
    assert second_report["seqs"] == first_report["seqs"]
    assert first_report["heads"] != second_report["heads"]
    assert "金丝雀甲" in first_report["pages"]
    assert "金丝雀乙" in second_report["pages"]
    for report, foreign_canary in ((first_report, "金丝雀乙"), (second_report, "金丝雀甲")):
        assert foreign_canary not in json.dumps(report, ensure_ascii=False)
    assert first_report["found"] == second_report["found"] == []

    # A forged entry in the second street fails only that street's verification.
    with psycopg.connect(database) as database_connection:
        database_connection.execute("ALTER TABLE street_b.records_entry DISABLE TRIGGER USER")
        database_connection.execute("UPDATE street_b.records_entry SET payload = '{}' WHERE seq = 2")
        database_connection.execute("ALTER TABLE street_b.records_entry ENABLE TRIGGER USER")
    assert first_home.run("verify").returncode == 0
    assert second_home.run("verify").returncode == 1


DEFINE_LOCKS = """
import sys
from django.db import connection, transaction
from django.db.utils import OperationalError
from django.utils import timezone
from mulin.core.access.actions.access_log import _lock_access_log
from mulin.core.records.models import Chain, Once
locks = {
    "head": lambda: Chain.objects.select_for_update().get(name="register"),
    "looks": lambda: _lock_access_log(alone=True),
    "token": lambda: Once.objects.create(key="same", at=timezone.now()),
}
Chain.objects.get_or_create(name="register", defaults={"head": "0" * 64})
def hold(name):
    try:
        with transaction.atomic():
            connection.cursor().execute("SET LOCAL lock_timeout = 1000")
            locks[name]()
            return "taken"
    except OperationalError:
        return "waits"
"""
HOLD_ALL_LOCKS = """
with transaction.atomic():
    for lock in locks.values():
        lock()
    print("held", flush=True)
    sys.stdin.readline()
"""
TRY_EACH_LOCK = "print(' '.join(hold(name) for name in locks))"


def test_a_lock_of_one_does_not_hold_the_other(homes: tuple[Home, Home]) -> None:
    first_home, second_home = homes
    holder = subprocess.Popen(
        [sys.executable, "-c", SETUP + DEFINE_LOCKS + HOLD_ALL_LOCKS],
        env=first_home.env(), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
    )  # fmt: skip
    try:
        assert holder.stdout is not None
        assert holder.stdout.readline() == "held\n"
        assert second_home.ask(DEFINE_LOCKS + TRY_EACH_LOCK) == "taken taken taken"
        assert first_home.ask(DEFINE_LOCKS + TRY_EACH_LOCK) == "waits waits waits", "the locks do not lock"
    finally:
        holder.communicate("done\n")


def test_a_schema_with_other_signs_is_refused(tmp_path: Path, database: str) -> None:
    process = Home(tmp_path, replace_url_schema(database, 'a", public')).run("verify")
    assert process.returncode != 0
    assert "schema" in process.stderr
    assert "only a-z" in process.stderr
