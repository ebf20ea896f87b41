"""A block of cells is written and undone at once, and may add free rows."""

from __future__ import annotations

import json

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.apps.rounds.models import Answer, Row
from mulin.apps.rounds.queries.import_plan import RowChange
from mulin.apps.rounds.queries.targets import list_person_targets
from mulin.apps.rounds.rules.columns import Column
from mulin.core.gate import SYSTEM
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import Mark, Person
from mulin.core.people.rules.choices import Sex
from tests.apps.rounds.test_table_page import ALONE, REMARK, create_table
from tests.browsing import Page
from tests.new_street import NewStreet, street

__all__ = ["street"]

COLUMNS = [
    Column("day", "date", "日期"),
    Column("who", "person", "经手人"),
    Column("state", "one", "状况", ("完好", "损坏"), reported=("损坏",)),
    REMARK,
]
Lines = list[list[str]]
Results = list[dict[str, str]]


@pytest.fixture
def log(street: NewStreet) -> Page:
    return street.open(create_table(street, "巡查记录", "free", COLUMNS, []))


def send(table: Page, lines: Lines, block: str = "1") -> Results:
    data = {"do": "cells", "changes": json.dumps(lines), "block": block}
    return table.client.post(table.url, data, headers={"Accept": "application/json"}).json()["results"]


def undo(table: Page, lines: Lines, results: Results) -> Results:
    undo_lines = [
        [result.get("key", key), column, was, result["value"], result["token"]]
        for (key, column, _value, was), result in zip(lines, results, strict=True)
    ]
    return send(table, undo_lines, block="")


def build_new_rows(row_count: int, **values: str) -> Lines:
    return [[f"+{row}", key, value, ""] for row in range(row_count) for key, value in values.items()]


def list_cells() -> list[str]:
    return list(Answer.objects.exclude(shown_in=None).order_by("shown_in", "column").values_list("value", flat=True))


@pytest.mark.both_databases
def test_a_thousand_cells_add_their_rows_and_are_undone_in_few_queries(log: Page) -> None:
    lines = build_new_rows(250, day="1月5日", who="高立群", state="完好", remark="已巡查")

    with CaptureQueriesContext(connection) as queries:
        results = send(log, lines)
    assert len(queries) < 150  # SQLite takes some 60 rows in a statement
    assert list_cells() == ["2027-01-05", "已巡查", "完好", "高立群"] * 250
    assert results[0]["remark"] == "未写年份的日期已按 2027 年保存，请核对。"
    assert Answer.objects.filter(person__name="高立群").count() == 250

    send(log, [[results[0]["key"], "remark", "同事改的", "已巡查"]])
    with CaptureQueriesContext(connection) as queries:
        undo(log, lines, results)
    assert len(queries) < 150
    assert (Row.objects.count(), list_cells()) == (1, ["同事改的"])


def test_a_refused_block_adds_no_row(log: Page) -> None:
    results = send(log, build_new_rows(2, remark="已巡查", day="改天"))
    assert ["error" in result for result in results] == [False, True, False, True]

    results = send(log, build_new_rows(51, state="损坏"))
    assert results[0] == {"error": "其中 51 格会生成诉求或紧急提醒，一次最多 50 格，请分批操作。"}
    assert not Row.objects.exists()


def test_an_undo_brings_back_no_erased_name_and_skips_no_review(log: Page) -> None:
    keys = [result["key"] for result in send(log, [*build_new_rows(2, who="高立群"), ["+2", "remark", "陪同看病", ""]])]
    lines = [[keys[0], "who", "贺敏", "高立群"], [keys[1], "who", "", "高立群"], [keys[2], "remark", "", "陪同看病"]]
    results = send(log, lines)
    erase_person(person=Person.objects.get(name="高立群"), by=SYSTEM, now=timezone.now())

    outcomes = [undo(log, [line], [result])[0] for line, result in zip(lines, results, strict=True)]

    assert outcomes[1] == {"error": "相关内容此后又被修改，无法恢复原值。"}
    assert list_cells() == ["某人", "陪同看病"]


def test_a_new_free_row_is_dated_today(log: Page) -> None:
    log.follow("新增一行").submit(cell_remark="已巡查")
    assert list_cells() == ["2026-12-28", "已巡查"]


@pytest.fixture
def residents(street: NewStreet) -> Page:
    rows = [RowChange(target, []) for target in list_person_targets(Person.objects.all())]
    return street.open(create_table(street, "走访", "people", [REMARK, ALONE], rows))


@pytest.mark.both_databases
def test_filling_emptying_and_undoing_take_no_query_per_resident(residents: Page) -> None:
    keys = [str(row.uuid) for row in Row.objects.all()]

    def count_queries(row_keys: list[str]) -> int:
        statements = []
        with connection.execute_wrapper(lambda execute, sql, *rest: statements.append(sql) or execute(sql, *rest)):
            send(residents, [[key, "remark", "在家", ""] for key in row_keys])
            lines = [[key, "remark", "", "在家"] for key in row_keys]
            undo(residents, lines, send(residents, lines))
        return len(statements)

    assert count_queries(keys[:1]) >= count_queries(keys[1:7])
    assert list_cells() == ["在家"] * 7


def test_facts_have_a_limit_and_their_undo_has_none(residents: Page, monkeypatch: pytest.MonkeyPatch) -> None:
    lines = [[str(row.uuid), "alone", "yes", ""] for row in Row.objects.all()[:3]]
    marks = Mark.objects.filter(kind="alone")

    assert send(residents, lines * 67)[0] == {"error": "其中 201 格要写入居民档案，一次最多 200 格，请分批操作。"}
    assert not marks.exists()

    monkeypatch.setattr("mulin.core.workbench.cell_stores.MAX_ROLL_CELLS", 3)
    lines.append([lines[0][0], "remark", "在家", ""])
    results = send(residents, lines)
    assert marks.count() == 3

    monkeypatch.setattr("mulin.core.workbench.cell_stores.MAX_ROLL_CELLS", 0)
    undo(residents, lines, results)
    assert (marks.count(), list_cells()) == (0, [])


@pytest.mark.postgresql
def test_a_cell_locks_its_resident_before_its_row_as_a_visit_does(residents: Page) -> None:
    with CaptureQueriesContext(connection) as queries:
        send(residents, [[str(Row.objects.earliest("pk").uuid), "remark", "在家", ""]])

    first_lock = next(query["sql"] for query in queries if query["sql"].endswith(" UPDATE"))
    assert first_lock.startswith('SELECT "people_person"')


def test_a_fact_sees_what_the_cell_before_it_has_changed(street: NewStreet) -> None:
    columns = [Column(key, "text", key, fact=key) for key in ("id_number", "sex")]
    Person.objects.update(birth_year=None, birth_date=None, sex="")
    rows = [RowChange(target, []) for target in list_person_targets(Person.objects.filter(name="贺敏"))]
    table = street.open(create_table(street, "核对", "people", columns, rows))
    key = str(Row.objects.get().uuid)

    send(table, [[key, "id_number", "990101195003050120", ""], [key, "sex", Sex.FEMALE, ""]])

    assert Person.objects.get(name="贺敏").sex == Sex.FEMALE
    assert Answer.objects.get().column == "id_number"
