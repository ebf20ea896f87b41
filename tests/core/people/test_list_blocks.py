"""What the residents' list answers to its script: pasted blocks, and the rows below the page."""

from __future__ import annotations

import json

import lxml.html
import pytest
from django.db import connection

from mulin.core.people.desk import resident_list
from mulin.core.people.models import Dwelling, Mark
from mulin.core.workbench import further_rows
from tests.new_street import MEMBERS
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import add_neighbouring_community, get_person, read_columns, save_cell
from tests.round_pages import get_row, start_round


def save_block(page, *changes):
    keys = {name: str(get_person(name).uuid) for name in {change[0] for change in changes}}
    lines = [[keys[name], *rest] for name, *rest in changes]
    data = {"do": "cells", "changes": json.dumps(lines), "block": "1"}
    return page.client.post("/desk/people/", data, headers={"Accept": "application/json"}).json()["results"]


@pytest.mark.both_databases
def test_a_block_over_a_colleagues_change_is_saved_only_once_that_was_seen(street):
    page = street.open("/desk/people/", "worker")
    save_cell(page, "贺敏", "mark.remark", "同事写的")

    unsaved, conflict = save_block(page, ("高立群", "use", "let", ""), ("贺敏", "mark.remark", "007", ""))
    assert (unsaved, conflict["value"]) == ({}, "同事写的")
    assert not Dwelling.objects.exists()

    save_block(page, ("高立群", "use", "let", ""), ("贺敏", "mark.remark", "007", "同事写的"))
    assert (Dwelling.objects.get().use, read_columns("贺敏")) == ("let", {"remark": "007"})


def test_a_block_that_is_too_large_or_contradicts_itself_leaves_nothing(street):
    page = street.open("/desk/people/", "worker")
    change = ("贺敏", "mark.remark", "楼道长", "")

    assert save_block(page, *[change] * 1001)[0] == {"error": "一次最多修改 1000 格，请分批操作。"}
    assert save_block(page, change, ("贺敏", "mark.remark", "组长", ""))[1]["value"] == ""
    assert not Mark.objects.exists()


def test_a_column_costs_one_statement_a_cell_and_each_cell_is_undone_alone(street, monkeypatch):
    monkeypatch.setattr("mulin.core.workbench.cell_stores.MAX_ROLL_CELLS", 0)  # a limit of tables only
    page = street.open("/desk/people/", "worker")

    def count_statements(names):
        lines = [[str(street.people[name].uuid), "mark.remark", "楼道长", ""] for name in names]
        statements = []
        with connection.execute_wrapper(lambda execute, sql, *rest: statements.append(sql) or execute(sql, *rest)):
            page.client.post(page.url, {"do": "cells", "changes": json.dumps(lines), "block": "1"})
        return len(statements)

    assert count_statements(MEMBERS[:1]) + 5 >= count_statements(MEMBERS[1:])

    page.open(f"{get_person('贺敏').uuid}/changes/").follow("撤销").submit()
    assert (read_columns("贺敏"), Mark.objects.count()) == ({}, 6)


def test_a_refused_contact_leaves_no_number_behind(street):
    result = save_cell(street.open("/desk/people/", "worker"), "贺敏", "mark.contact", "基督教教友 13900001111")

    assert result["error"]
    assert not Mark.objects.exists()


def test_keys_follow_the_order_from_the_page_on_up_to_their_limit(street, monkeypatch):
    monkeypatch.setattr(resident_list, "ROWS", 2)
    monkeypatch.setattr(further_rows, "MAX_SCROLLED_ROWS", 3)

    keys = street.open("/desk/people/?do=keys&sort=place_path&page=2", "worker").response.json()["keys"]

    assert keys == [str(get_person(name).uuid) for name in ("段建军", "程嘉敏", "陆文华")]


def test_a_row_is_fetched_outside_the_filter_but_not_from_another_community(street):
    add_neighbouring_community(street)
    url = f"/desk/people/?sex=male&do=rows&id={get_person('贺敏').uuid}"

    row = lxml.html.fromstring(street.open(url, "worker").response.json()["html"])

    assert row.xpath("//th/a/text()") == ["贺敏"]
    assert not street.open(url, "neighbour").response.json()["html"].strip()
    assert street.open("/desk/people/?do=keys", "neighbour").response.json() == {"keys": []}


def test_the_button_of_a_fetched_row_leads_back_to_the_list(street):
    table = start_round(street, "check", "贺敏")
    key = get_row("贺敏").uuid

    row = lxml.html.fromstring(table.open(f"?state=open&do=rows&id={key}").response.json()["html"])

    assert row.xpath("//button/@formaction")[0].endswith(f"/?state=open&stop={key}&outcome=reached")
