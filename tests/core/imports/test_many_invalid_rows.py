"""Lists with thousands of invalid rows: each is reported by line, and a second import adds no duplicates."""

from __future__ import annotations

import csv
import random
import re
from collections import Counter
from pathlib import Path

import pytest

from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.imports.roll.people import PeopleImport
from mulin.core.people.models import Person
from mulin.core.records import checks
from mulin.core.spreadsheet import ALL_ROWS, read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.operations.import_commands import message_import
from tests.world import NOON, World, build_world

HEAD = ["留言编号", "留言用户", "留言主题", "留言时间", "留言详情"]
FIRST_LINE = 2  # of the rows, after the heading
CHINESE_WORDS = re.compile("[一-龥]{3}")
ROWS = 2400
# How often each kind of row comes. Most are broken: a row that comes in costs many times as much.
KINDS = {"good": 2, "rare signs": 1, "twice": 1, "too long": 1}
KINDS |= dict.fromkeys(("no words", "no time", "long ago", "next century", "no day"), 10)


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def generate_message_rows(seed: int) -> tuple[list[list[str]], dict[int, str]]:
    """Return the rows of a message file, and the kind (from `KINDS`) of each row by its index."""
    rng = random.Random(seed)
    rows = []
    kind_by_index = {}
    for index in range(ROWS):
        number = str(index)
        subject = f"第{index}件"
        time = "2025/3/1 9:10:11"
        words = f"说的话 {index}"

        [kind] = rng.choices(list(KINDS), weights=list(KINDS.values()))
        if kind == "no words":
            subject = words = "  \u3000"
        elif kind == "no time":
            time = rng.choice(["上个月", "32/13/2025", "2025-02-30", "2025031"])
        elif kind == "long ago":
            time = "1899/1/1"
        elif kind == "next century":
            time = "2999/12/31 0:00:00"
        elif kind == "no day":
            time = "0000/00/00"
        elif kind == "too long":
            words = "长" * 20001
        elif kind == "rare signs":
            words += "𠮷𣑊🏮\u202e=cmd|' /C calc'!A0"
        elif kind == "twice" and rows:
            number, *_rest = rows[-1]  # the number of the row before

        rows.append([number, f"U{index % 90}", subject, time, words])
        kind_by_index[index] = kind

    return rows, kind_by_index


def write_csv(path: Path, rows: list[list[str]], encoding: str) -> Path:
    with path.open("w", encoding=encoding, newline="") as file:
        csv.writer(file).writerows([HEAD, *rows])
    return path


def test_invalid_messages_are_rejected_and_the_rest_is_imported_once(tmp_path: Path, world: World) -> None:
    rows, kind_by_index = generate_message_rows(seed=1)
    path = write_csv(tmp_path / "m.csv", rows, "gb18030")
    no_column_overrides: dict[str, str] = {}
    options = {"place": world.gh, "by": SYSTEM, "now": NOON, "chosen": no_column_overrides, "dry": False}

    outcome = message_import.import_messages_file(path, **options)
    # A number as short as these is taken for a row number, not a ticket number, and identifies no message.
    # So a row that repeats one ("twice") but has other words is a new message.
    valid_kinds = {"good", "rare signs", "twice"}
    invalid_lines = {FIRST_LINE + index for index, kind in kind_by_index.items() if kind not in valid_kinds}
    rejections_by_line = Counter(line for line, _why, _cells in outcome.rejected)

    assert set(rejections_by_line) == invalid_lines
    assert max(rejections_by_line.values()) == 1
    assert all(CHINESE_WORDS.search(why) for _line, why, _cells in outcome.rejected)
    assert outcome.read == ROWS == outcome.new + outcome.known + len(outcome.rejected)
    assert outcome.new == Voice.objects.count() == ROWS - len(invalid_lines)

    second_outcome = message_import.import_messages_file(path, **options)
    assert second_outcome.new == 0
    assert Voice.objects.count() == outcome.new

    rejects_path = tmp_path / "back.csv"
    message_import.write_rejects_file(rejects_path, outcome)
    returned_rows = list(csv.reader(rejects_path.read_text("utf-8-sig").splitlines()))
    assert len(returned_rows) >= len(outcome.rejected)  # the file also has headings
    assert list(checks.run_integrity_checks()) == []


def test_every_invalid_resident_row_is_reported(world: World) -> None:
    """A list is all or nothing: every mistake is named with its line, and nothing of it comes in."""
    rng = random.Random(5)
    lines = ["姓名,社区,门牌,手机,出生年份"]
    mistakes = [
        ("name", ""),
        ("name", "王" * 500),
        ("community", "没有的社区"),
        ("door", "999-9999"),
        ("phone", "没有电话"),
        ("year", "1899"),
        ("year", "2999"),
        ("year", "x"),
    ]
    invalid_lines = set()
    for index in range(ROWS):
        name = f"赵{chr(0x4E00 + index)}"  # another Chinese character for each row
        row = {"name": name, "community": "桂花新村社区", "door": "3-201", "phone": "", "year": "1950"}
        if rng.random() < 0.9:
            column, value = rng.choice(mistakes)
            row[column] = value
            invalid_lines.add(FIRST_LINE + index)

        lines.append(",".join(row.values()))

    sheet = read_spreadsheet("\n".join(lines).encode(), most_rows=ALL_ROWS)
    plan = PeopleImport(by=SYSTEM, now=NOON, community=None).check(sheet, guess_column_mapping(PEOPLE, sheet.head))
    reported_lines = {problem.line for problem in plan.problems}

    assert reported_lines == invalid_lines
    assert all(CHINESE_WORDS.search(problem.what) for problem in plan.problems)
    assert plan.rows == ROWS
    assert Person.objects.count() == 2  # those of the world
