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
        row = [str(index), f"U{index % 90}", f"第{index}件", "2025/3/1 9:10:11", f"说的话 {index}"]
        [kind] = rng.choices([*KINDS], [*KINDS.values()])
        if kind == "no words":
            row[2] = row[4] = "  \u3000"
        elif kind == "no time":
            row[3] = rng.choice(["上个月", "32/13/2025", "2025-02-30", "2025031"])
        elif kind == "long ago":
            row[3] = "1899/1/1"
        elif kind == "next century":
            row[3] = "2999/12/31 0:00:00"
        elif kind == "no day":
            row[3] = "0000/00/00"
        elif kind == "too long":
            row[4] = "长" * 20001
        elif kind == "rare signs":
            row[4] += "𠮷𣑊🏮\u202e=cmd|' /C calc'!A0"
        elif kind == "twice" and index:
            row[0] = rows[-1][0]

        rows.append(row)
        kind_by_index[index] = kind

    return rows, kind_by_index


def write_csv(path: Path, rows: list[list[str]], encoding: str) -> Path:
    with path.open("w", encoding=encoding, newline="") as file:
        csv.writer(file).writerows([HEAD, *rows])
    return path


def test_invalid_messages_are_rejected_and_the_rest_is_imported_once(tmp_path: Path, world: World) -> None:
    rows, kind_by_index = generate_message_rows(1)
    path = write_csv(tmp_path / "m.csv", rows, "gb18030")
    options = {"place": world.gh, "by": SYSTEM, "now": NOON, "chosen": {}, "dry": False}

    outcome = message_import.import_messages_file(path, **options)
    invalid_lines = {index + 2 for index, kind in kind_by_index.items() if kind not in {"good", "rare signs", "twice"}}
    rejections_by_line = Counter(line for line, _why, _cells in outcome.rejected)

    assert set(rejections_by_line) == invalid_lines
    assert max(rejections_by_line.values()) == 1
    assert all(re.search("[一-龥]{3}", why) for _line, why, _cells in outcome.rejected)
    assert outcome.read == ROWS == outcome.new + outcome.known + len(outcome.rejected)
    assert outcome.new == Voice.objects.count() == ROWS - len(invalid_lines)

    second_outcome = message_import.import_messages_file(path, **options)
    assert (second_outcome.new, Voice.objects.count()) == (0, outcome.new)

    rejects_path = tmp_path / "back.csv"
    message_import.write_rejects_file(rejects_path, outcome)
    assert len(list(csv.reader(rejects_path.read_text("utf-8-sig").splitlines()))) >= len(outcome.rejected)
    assert list(checks.run_integrity_checks()) == []


def test_every_invalid_resident_row_is_reported(world: World) -> None:
    """A list is all or nothing: every mistake is named with its line, and nothing of it comes in."""
    rng = random.Random(5)
    lines = ["姓名,社区,门牌,手机,出生年份"]
    invalid_lines = set()
    for index in range(ROWS):
        row = [f"赵{chr(0x4E00 + index)}", "桂花新村社区", "3-201", "", "1950"]
        if rng.random() < 0.9:
            column, value = rng.choice(
                [
                    (0, ""),
                    (0, "王" * 500),
                    (1, "没有的社区"),
                    (2, "999-9999"),
                    (3, "没有电话"),
                    (4, "1899"),
                    (4, "2999"),
                    (4, "x"),
                ]
            )
            row[column] = value
            invalid_lines.add(index + 2)

        lines.append(",".join(row))

    sheet = read_spreadsheet("\n".join(lines).encode(), most_rows=ALL_ROWS)
    plan = PeopleImport(by=SYSTEM, now=NOON, community=None).check(sheet, guess_column_mapping(PEOPLE, sheet.head))
    reported_lines = {problem.line for problem in plan.problems}

    assert reported_lines == invalid_lines
    assert all(re.search("[一-龥]{3}", problem.what) for problem in plan.problems)
    assert plan.rows == ROWS
    assert Person.objects.count() == 2
