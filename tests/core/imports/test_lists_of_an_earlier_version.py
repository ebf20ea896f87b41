"""Lists that an earlier version imported change nothing when they are imported again.

That version stored the row number with the person, but not which list it came from.

A `Home` is a separate installation with its own database. In a child process, `home.run` runs a `mulin` command there,
and `home.ask` runs a Python script and returns what it prints.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from tests import schema_dump
from tests.project.homes import Home, new_home

PEOPLE = [
    ("王桂芳", "3-201", "1944", "13800001234"),
    ("王桂芳", "4-101", "1970", "139 0000 5678"),
    ("李建国", "3-201", "", ""),
    ("赵小明", "", "1980", "0571-81899280"),
]
# This script migrates the app `people` back to that version, stores PEOPLE as it did, and migrates forward again.
AS_THAT_VERSION = f"""
from django.core.management import call_command
from django.db.migrations.loader import MigrationLoader
from tests.core.street_setup import NOW, build
from tests.trust.migration_round_trip import undo_migrations_after
town = build()
doors = {{door: town.at(door) for door in ("3-201", "4-101")}}
then = [("people", "0003_known_in_person")]
undo_migrations_after(then)
Person = MigrationLoader(None).project_state(then).apps.get_model("people", "Person")
for number, (name, door, year, phone) in enumerate({PEOPLE!r}, start=1):
    home = doors.get(door, town.gh)
    Person.objects.create(
        name=name, name_key=name, phone=phone, birth_year=int(year) if year else None, place_id=home.pk,
        place_path=home.path, source_key=str(number), added_at=NOW,
    )
call_command("migrate", verbosity=0)
"""
PRINT = """
from mulin.core.people.models import Person
print(sorted(Person.records.values_list("pk", "name", "place_path", "birth_year", "phone")))
"""


def run_people_import(home: Home, file: Path, people: list[tuple[str, ...]], community: str = "GH") -> str:
    """Import these people, numbered from 1, with the command and return its output."""
    rows = [",".join([str(number), *person]) for number, person in enumerate(people, start=1)]
    file.write_text("\n".join(["编号,姓名,门牌,出生年份,电话", *rows, ""]))
    process = home.run("import", "people", "--community", community, str(file))

    assert process.returncode == 0, process.stdout + process.stderr

    return process.stdout


@pytest.mark.soak  # minutes of migrating back and forth
@pytest.mark.django_db
def test_a_roll_that_is_there_already_changes_nothing(tmp_path: Path) -> None:
    with new_home(tmp_path) as home:
        schema_dump.create_home_tables(home.folder, home.url)
        home.ask(AS_THAT_VERSION)
        people_before = home.ask(PRINT)

        assert people_before.count("BG/GH/") == len(PEOPLE)

        for people in (PEOPLE, PEOPLE[::-1]):  # as it was, and numbered anew
            output = run_people_import(home, tmp_path / "roll.csv", people)
            assert "新增 0，更新 0，无变化 4" in output

        assert home.ask(PRINT) == people_before

        other_people = [("周阿婆", "6-1", "1939", ""), ("竺大伯", "6-2", "1950", "")]  # 1 and 2 in another community
        output = run_people_import(home, tmp_path / "roll.csv", other_people, community="YX")
        assert "新增 2，更新 0，无变化 0" in output

        # The new list begins as the old one does, up to its closing bracket.
        assert home.ask(PRINT).startswith(people_before[:-1])
