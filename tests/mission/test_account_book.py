"""A worker keeps the community's account book, with a balance and sums by project."""

from __future__ import annotations

import json

import pytest

from mulin.apps.rounds.models import Row, Table
from tests.browsing import Page
from tests.mission.installation import WORKER, Installation

COLUMNS = {"日期": "date", "项目": "text", "收入": "money", "支出": "money", "余额": "money"}
ENTRIES = (
    ("2026-11-04", "办公", "3000", "", "3000"),
    ("2026-11-15", "党建", "=200*3", "", "3600"),
    ("2026-12-08", "办公", "", "1186.50", "2513.50"),  # she has miscalculated by 100
    ("2026-12-09", "党建", "", "100", "2313.50"),
)
BALANCE = "=上一行+收入-支出"


def find_key(label: str) -> str:
    return next(column.key for column in Table.objects.get().columns if column.label == label)


def open_editor(book: Page, label: str) -> Page:
    return book.open(f"{book.url.partition('?')[0]}?column={find_key(label)}").follow("编辑此列")


def send_cells(book: Page, *changes: tuple[str, str, str, str]) -> list[dict[str, str]]:
    lines = [[row, find_key(label), value, was, ""] for row, label, value, was in changes]
    data = {"do": "cells", "block": "1", "changes": json.dumps(lines)}
    return book.client.post(book.url, data, headers={"Accept": "application/json"}).json()["results"]


def get_row_key(position: int) -> str:
    return str(Row.objects.order_by("pk")[position].uuid)


def read_texts(page: Page, path: str) -> list[str]:
    return [" ".join(" ".join(element.itertext()).split()) for element in page.main.xpath(path)]


def read_column(book: Page, label: str, query: str = "") -> list[str]:
    page = book.open(f"?{query or 'sort=by_' + find_key('日期')}")
    return read_texts(page, f'.//tbody/tr/td[@data-label="{label}"]/descendant::span[1]')


def read_groups(book: Page) -> list[str]:
    return read_texts(book, './/nav[@data-refreshed="counts"]//li')


@pytest.fixture
def book(small_site: Installation) -> Page:
    start = small_site.open("/desk/rounds/new/table/", WORKER)
    table = start.submit(title="社区经费收支", purpose="记录社区经费", target="free")
    for label, kind in COLUMNS.items():
        table = table.follow("新增列").submit(label=label, kind=kind)

    cells = [
        (f"+{number}", label, value, "")
        for number, entry in enumerate(ENTRIES)
        for label, value in zip(COLUMNS, entry, strict=True)
        if value
    ]
    assert not any("error" in result for result in send_cells(table, *cells))
    return table.open(table.url)


def give_formula(book: Page, formula: str = BALANCE) -> Page:
    return open_editor(book, "余额").submit(has_formula=True, formula=formula)


@pytest.mark.both_databases
def test_a_balance_follows_every_change_whatever_the_order_or_filter(book: Page) -> None:
    balance, project = find_key("余额"), find_key("项目")
    book = give_formula(book)
    assert "余额 = 上一行+收入-支出" in book.text
    assert read_column(book, "余额") == ["3,000.00", "3,600.00", "2,413.50", "2,313.50"]

    send_cells(book, (get_row_key(0), "收入", "2000", "3000.00"))

    assert read_column(book, "余额", f"sort=by_{balance}") == ["1,313.50", "1,413.50", "2,000.00", "2,600.00"]
    assert read_column(book, "余额", f"is.{project}=党建&sort=-by_{balance}") == ["2,600.00", "1,313.50"]
    assert read_column(book, "余额", f"from.{balance}=1400&to.{balance}=1500") == ["1,413.50"]
    assert read_column(book, "余额", "q=1413") == ["1,413.50"]
    assert read_texts(book.open(book.url), ".//tfoot") == ["合计 2,600.00 合计 1,286.50 合计 1,313.50"]
    assert "不可修改" in send_cells(book, (get_row_key(0), "余额", "1", "2000.00"))[0]["error"]

    book.open(f"row/?row={get_row_key(1)}&do=delete").submit()
    assert read_column(book, "余额") == ["2,000.00", "813.50", "713.50"]


@pytest.mark.both_databases
def test_groups_have_their_own_balances_and_filter_when_pressed(book: Page) -> None:
    book = give_formula(book)

    by_project = book.open(f"?by={find_key('项目')}")
    by_month = book.open(f"?by={find_key('日期')}")

    assert read_groups(by_project) == [
        "党建 500.00 2 条 收入 600.00 支出 100.00",
        "办公 1,813.50 2 条 收入 3,000.00 支出 1,186.50",
    ]
    december = "2026年12月 -1,286.50 2 条 收入 0.00 支出 1,286.50"
    assert read_groups(by_month) == ["2026年11月 3,600.00 2 条 收入 3,600.00 支出 0.00", december]
    assert read_texts(by_month.follow(december), ".//tfoot") == ["合计 0.00 合计 1,286.50 合计 -1,286.50"]


def test_what_she_had_typed_is_compared_with_the_formula_and_comes_back(book: Page) -> None:
    trial = open_editor(book, "余额").press("试算", has_formula=True, formula=BALANCE)
    assert "有 1 行对不上： 第 3 行填的是 2,513.50，公式得 2,413.50。" in trial.text

    book = trial.submit()
    assert "有 1 行原来手填的数与公式的结果不同" in book.text
    assert "2,513.50" not in book.text

    book = open_editor(book, "余额").submit(has_formula=False)
    assert "不再按公式 =上一行+收入-支出 计算" in book.text
    assert read_column(book, "余额") == ["3,000.00", "3,600.00", "2,513.50", "2,313.50"]


def test_a_column_in_use_can_be_renamed_but_neither_deleted_nor_made_text(book: Page) -> None:
    assert "表中没有“收人”这一列。" in open_editor(book, "余额").send(has_formula=True, formula="=收人-支出").text
    book = open_editor(give_formula(book), "收入").submit(label="拨入（元）")

    assert "余额 = 上一行+拨入（元）-支出" in book.text
    assert "“余额”的公式用到“支出”，不能删除" in open_editor(book, "支出").follow("删除此列").text
    assert "“余额”的公式用到“支出”，该列须为数字" in open_editor(book, "支出").send(kind="text").text
    assert "支出 → 余额 → 支出" in open_editor(book, "支出").send(has_formula=True, formula="=余额*2").text
    assert read_column(book, "余额")[-1] == "2,313.50"


def test_a_formula_follows_a_renamed_option(book: Page) -> None:
    book = open_editor(book, "项目").submit(kind="one")
    book = give_formula(book, formula='=IF(项目="党建",收入-支出,0)')

    book = open_editor(book, "项目").submit(option_0="党建经费")

    assert '余额 = IF(项目="党建经费",收入-支出,0)' in book.text
    assert read_column(book, "余额") == ["0.00", "600.00", "0.00", "-100.00"]


def test_a_total_is_a_tick_and_says_what_it_left_out(book: Page) -> None:
    book = open_editor(give_formula(book, formula="=收入-支出"), "收入").submit(has_total=False)
    send_cells(book, (get_row_key(3), "支出", "不清楚", "100.00"))

    book = book.open(book.url)

    assert read_texts(book, ".//tfoot") == ["合计（1 格未计入） 1,186.50 合计（1 格未计入） 2,413.50"]
    assert "“支出”有 1 格不是数字，未计入合计。" in book.text
    assert "“余额”有 1 格算不出，未计入合计。" in book.text
    for url in book.main.xpath('.//*[@data-refreshed="numbers"]//a[.="查看"]/@href'):
        assert read_texts(book.open(url), './/tbody/tr/td[@data-label="余额"]') == ["算不出"]
