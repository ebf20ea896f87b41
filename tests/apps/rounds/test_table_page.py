"""A table's page sorts, filters and counts by every column, and hands on the chosen rows."""

from __future__ import annotations

import io
import re
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, timedelta

import pytest
from django.utils import timezone
from openpyxl import load_workbook
from time_machine import TimeMachineFixture

from mulin.apps.rounds.actions.attempts import record_row_outcomes
from mulin.apps.rounds.actions.hand_outs import HandOutTerms, hand_out_rows
from mulin.apps.rounds.actions.imports import import_table
from mulin.apps.rounds.actions.tables import TableTerms, create_tables
from mulin.apps.rounds.models import Row, Table
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.suggestions import load_suggestions
from mulin.apps.rounds.queries.targets import Target, TargetList, list_person_targets
from mulin.apps.rounds.rules.column_types import DATE, MONEY, PERSON
from mulin.apps.rounds.rules.columns import Column, dump_columns
from mulin.core.access.models import Look
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from mulin.core.questions import MANY, NUMBER, ONE, TEXT
from tests.apps.rounds.running_tables import act_now, set_answer
from tests.browsing import Page
from tests.contact_pages import mark_as_alone
from tests.new_street import NewStreet, street
from tests.queries import no_query_per_row
from tests.roll_pages import add_neighbouring_community, read_csv
from tests.round_pages import get_row, press_table_action, type_cell

__all__ = ["street"]

PAID = Column(key="paid", kind=ONE, label="缴费情况", options=("已缴费", "未缴费", "承诺缴费"))
FEE = Column(key="fee", kind=MONEY, label="应缴金额", has_total=True)
REMARK = Column(key="remark", kind=TEXT, label="备注")
GOODS = Column(key="goods", kind=MANY, label="物品", options=("米", "玉米", "油"))
AGE = Column(key="age", kind=TEXT, label="年龄", fact="age")
ALONE = Column(key="alone", kind=TEXT, label="独居", fact="mark.alone")
FEES = {
    "高立群": ("已缴费", "400.00", "=1+1", "米、油"),
    "贺敏": ("未缴费", "1000.50", "儿子月底回来", "玉米"),
    "段建军": ("承诺缴费", "-20.00", "月底", "米"),
    "程嘉敏": ("不愿回答", "", "不愿回答", ""),
    "陆文华": ("", "", "", ""),
    "柯小满": ("未缴费", "0.00", "", ""),  # not in the roll
}


def create_table(
    street: NewStreet, title: str, target: str, columns: Sequence[Column], rows: Sequence[RowChange]
) -> str:
    terms = TableTerms(title=title, purpose="日常服务", columns=columns)
    table = import_table(
        community_path=street.community.path, target_kind=target, terms=terms, rows=rows, by=SYSTEM, now=timezone.now()
    )
    return f"/desk/rounds/{table.uuid}/"


def write_cell(street: NewStreet, row: Row, column: Column, value: str) -> None:
    worker = build_login_viewer(street.logins["worker"], today=timezone.localdate())
    set_answer(row=row, column=column, value=value, by=worker, now=timezone.now())


@pytest.fixture
def fees(street: NewStreet) -> str:
    """The address of `FEES`. 贺敏 is 6 and 段建军 101; he lives alone, and 高立群 has said that he does not."""
    for name, year in (("高立群", 1950), ("贺敏", 2020), ("段建军", 1925)):
        Person.objects.filter(name=name).update(birth_year=year, birth_date=date(year, 1, 1))
    mark_as_alone("段建军", "程嘉敏")

    columns = [PAID, FEE, REMARK, GOODS, AGE, ALONE]
    rows = []
    for name, values in FEES.items():
        target = Target(street.community.path, place_id=street.community.pk, typed_name=name, typed_door="6幢102")
        if person := street.people.get(name):
            target = Target(person.place_path, person_id=person.pk)
        rows.append(RowChange(target, list(map(CellChange, columns, values, strict=False))))

    url = create_table(street, "医保催缴", "people", columns, rows)
    for name, value in (("高立群", "no"), ("程嘉敏", "不愿回答")):
        write_cell(street, get_row(name), ALONE, value)
    return url


@pytest.fixture
def loans(street: NewStreet) -> str:
    """The address of three free rows, which name the two residents called 王建国."""
    columns = [
        Column(key="day", kind=DATE, label="日期"),
        Column(key="thing", kind=TEXT, label="物品"),
        Column(key="way", kind=ONE, label="出入", options=("入库", "出库")),
        Column(key="amount", kind=NUMBER, label="数量", has_total=True),
        Column(key="who", kind=PERSON, label="经手人"),
    ]
    first, second = Person.objects.filter(name="王建国").order_by("pk")
    lines = [
        (("2026-11-30", "棉被", "入库", "10"), first),
        (("2026-12-25", "棉被", "出库", "-3"), first),
        (("2026-12-01", "大米", "入库", "2.5"), second),
    ]
    rows = []
    for values, person in lines:
        cells = [*map(CellChange, columns, values, strict=False), CellChange(columns[-1], person.name, person.pk)]
        rows.append(RowChange(Target(street.community.path, place_id=street.community.pk), cells))
    return create_table(street, "物资出入库", "free", columns, rows)


def read_texts(page: Page, path: str) -> list[str]:
    return [" ".join(" ".join(element.itertext()).split()) for element in page.main.xpath(path)]


def read_names(table: Page) -> str:
    return " ".join(read_texts(table, ".//form//tbody/tr/th"))


def read_counts(table: Page) -> list[str]:
    """Return each group with its number of rows, which stands below its sum if it has one."""
    counts = read_texts(table, './/nav[@data-refreshed="counts"]//li')
    return [re.sub(r" \S+ (\d+) 人$", r" \1", count) for count in counts]


@pytest.mark.both_databases
def test_every_type_of_column_filters_sorts_and_is_searched(street: NewStreet, fees: str) -> None:
    expected_names = {
        "is.paid=承诺缴费&is.paid=(blank)": "段建军 陆文华",
        "is.fee=(filled)&sort=-by_fee": "贺敏 高立群 柯小满 段建军",
        "from.fee=0&to.fee=400&sort=-by_paid": "柯小满 高立群",
        "is.goods=米&sort=-by_row_door": "段建军 高立群",
        "has.remark=月底&sort=-by_age": "段建军 贺敏",
        "from.age=80": "段建军",
        "is.alone=yes&is.alone=no&sort=-by_alone": "段建军 高立群",
        "q=月底 贺": "贺敏",
        "q=3-103": "段建军",
        "q=6幢&is.row_contact=(blank)&sort=by_row_handler": "柯小满",
        "q=不愿回答": "",
        "is.paid=不愿回答": "",
    }

    assert {query: read_names(street.open(f"{fees}?{query}")) for query in expected_names} == expected_names
    assert "应缴金额：范围的终点不能小于起点" in street.open(f"{fees}?from.fee=5&to.fee=0").text


@pytest.mark.both_databases
def test_counts_toggle_and_obey_the_other_filters(street: NewStreet, fees: str) -> None:
    with no_query_per_row():
        table = street.open(fees)
    all_counts = ["已缴费 1", "未缴费 2", "承诺缴费 1", "不愿回答 1", "未填写 1"]
    assert read_counts(table) == all_counts
    assert read_texts(table, ".//nav//li[not(a)]") == ["不愿回答 0.00 1 人"]
    assert "未匹配 1" in table.text
    assert "完成" not in table.text

    unpaid = table.follow("未缴费 1,000.50 2 人").follow("承诺缴费 -20.00 1 人")
    assert read_counts(unpaid) == all_counts
    assert read_texts(unpaid, ".//tfoot") == ["合计 980.50"]
    assert read_names(unpaid.follow("未缴费 1,000.50 2 人")) == "段建军"
    assert read_counts(unpaid.follow("物品")) == ["米 1", "玉米 1", "油 0", "未填写 1"]
    assert read_counts(table.follow("独居")) == ["是 1", "否 1", "不愿回答 1", "未填写 3"]


def test_the_actions_take_the_ticked_rows_else_the_filtered(street: NewStreet, fees: str) -> None:
    unpaid = street.open(f"{fees}?is.paid=未缴费&is.paid=承诺缴费", "worker")

    paper = press_table_action(unpaid, "打印")
    assert read_texts(paper, ".//thead")[0] == "序号 姓名 门牌 缴费情况 应缴金额 备注 物品 年龄"
    assert read_texts(paper, ".//tbody/tr")[2:4] == ["3 柯小满 6幢102 未缴费 0.00", "合计（3 人） 980.50"]
    assert "独居" not in paper.text
    assert "医保催缴" not in paper.open("?do=print&parts=row_name&parts=sheet_signature").text

    press_table_action(unpaid, "分派", "段建军").submit()
    assert read_texts(unpaid.open("/desk/rounds/doors/"), './/ul[@class="walk"]/li/a/b') == ["103"]

    handed_out = press_table_action(unpaid, "分派").submit()
    assert [row.title for row in Row.objects.exclude(hand_out=None).order_by("pk")] == ["贺敏", "段建军", "柯小满"]
    assert "6幢102 柯小满 缴费情况 □ 已缴费" in handed_out.follow("打印上门单").text


def test_an_export_has_the_visible_columns_with_numbers_as_numbers(street: NewStreet, fees: str) -> None:
    table = street.open(f"{fees}?column=goods").press("隐藏此列")

    download = press_table_action(table, "导出", "高立群", "程嘉敏")

    sheet = load_workbook(io.BytesIO(download.content)).worksheets[0]
    assert list(sheet.iter_rows(min_row=4, max_row=6, min_col=2, max_col=7, values_only=True)) == [
        ("姓名", "门牌", "缴费情况", "应缴金额", "备注", "年龄"),
        ("高立群", "3幢101", "已缴费", 400, "=1+1", 76),
        ("程嘉敏", "3幢201", None, None, None, 76),
    ]
    assert sheet["F5"].data_type == "s"
    assert "米、油" in table.follow("显示隐藏的列").submit().text


def test_a_bulk_edit_changes_the_counts_and_an_ended_table_takes_none(street: NewStreet, fees: str) -> None:
    table = street.open(f"{fees}?is.paid=未缴费&all_pages=1&do=fill&fill_column=paid").submit(value="已缴费")
    assert read_counts(table)[:2] == ["已缴费 3", "未缴费 0"]

    ended = table.open("?do=close").submit()
    assert not ended.main.find_class("editable")
    assert "已结束" in type_cell(table, "陆文华", "paid", "已缴费")["error"]


@pytest.mark.both_databases
def test_free_rows_are_cards_by_date_and_log_whom_they_name(street: NewStreet, loans: str) -> None:
    first, second = Person.objects.filter(name="王建国").order_by("pk")
    looked_at = Look.objects.filter(field="dealings").values_list("subject", flat=True)

    quilts = street.open(f"{loans}?is.thing=棉被")
    assert read_texts(quilts, './/*[@class="row-cards"]/*') == [
        "11月30日 星期一",
        "棉被 入库 经手人 王建国 数量 10",
        "12月25日 星期五",
        "棉被 出库 经手人 王建国 数量 -3",
        "数量 合计 7",
    ]
    assert set(looked_at.all()) == {first.uuid}
    assert read_csv(quilts.follow("导出 CSV"))[-1] == ["2", "2026-12-25", "棉被", "出库", "-3", "王建国"]

    assert read_texts(street.open(f"{loans}?column=who"), ".//label[i]") == ["王建国 2", "王建国 1"]
    assert set(looked_at.all()) == {first.uuid, second.uuid}
    assert read_names(street.open(f"{loans}?column=day").follow("本月")) == "2 3"


@pytest.mark.both_databases
def test_a_home_is_found_by_its_residents_and_by_its_use(street: NewStreet) -> None:
    use = Column(key="use", kind=TEXT, label="房屋使用", fact="door_use")
    doors = [street.people[name].place for name in ("高立群", "贺敏")]
    url = create_table(
        street, "房屋核对", "doors", [use], [RowChange(Target(door.path, place_id=door.pk), []) for door in doors]
    )
    write_cell(street, Row.objects.get(place=doors[1]), use, "let")

    assert read_names(street.open(f"{url}?q=立群&sort=by_row_name")) == "3幢101"
    assert read_names(street.open(f"{url}?q=出租&by=use")) == "3幢102"


def test_the_office_sees_a_series_joined_and_a_worker_only_her_part(
    street: NewStreet, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = timezone.now()
    add_neighbouring_community(street)
    add_person(name="白露", place=street.street.children.get(code="YX"), by=SYSTEM, now=now)
    targets = TargetList("people", list_person_targets(Person.objects.filter(name__in=["高立群", "贺敏", "白露"])))
    terms = TableTerms(title="医保催缴", purpose="提醒缴费", columns=[PAID, FEE], hand_out=HandOutTerms("call", None))
    ours, theirs = create_tables(kind="table", terms=terms, targets=targets, by=SYSTEM, now=now)
    Table.objects.update(series=ours.uuid)
    for name, value in (("贺敏", "未缴费"), ("白露", "已缴费")):
        set_answer(row=get_row(name), column=PAID, value=value, by=SYSTEM, now=now)
    Table.objects.filter(pk=theirs.pk).update(stored_columns=dump_columns([PAID, replace(FEE, label="补贴")]))

    joined = street.open(f"/desk/rounds/{ours.uuid}/", "office").follow("各社区汇总")

    assert read_names(joined) == "高立群 贺敏 白露"
    assert "应缴金额" not in joined.text  # the same key means something else in the other table
    assert read_names(street.open(joined.url, "worker")) == "高立群 贺敏"

    monkeypatch.setattr("mulin.apps.rounds.queries.cells.MOST_COMPUTED_ROWS", 2)
    assert "汇总超过 2 行时" in joined.follow("分派给").text


def create_free_table(street: NewStreet, columns: Sequence[Column], values: Sequence[str]) -> str:
    """Create a table with a free row for each value of its first column, and return its address."""
    target = Target(street.community.path, place_id=street.community.pk)
    rows = [RowChange(target, [CellChange(columns[0], value)] if value else []) for value in values]
    return create_table(street, "物资出入库", "free", columns, rows)


@pytest.mark.both_databases
def test_over_a_thousand_computed_cells_are_sorted_as_one(street: NewStreet) -> None:
    amount = Column(key="amount", kind=NUMBER, label="数量")
    rest = Column(key="rest", kind=NUMBER, label="剩余", formula="2000-{amount}")
    unfilled = Column(key="unfilled", kind=NUMBER, label="补发")
    blank = Column(key="blank", kind=NUMBER, label="合计", formula="{unfilled}*2")
    url = create_free_table(street, [amount, rest, unfilled, blank], ["", *map(str, range(1, 1003))])

    assert read_names(street.open(f"{url}?sort=-by_rest")).startswith("2 3 4 5 ")
    assert read_names(street.open(f"{url}?sort=by_rest&page=41")) == "3 2 1"
    assert read_names(street.open(f"{url}?sort=-by_blank")).startswith("1 2 3 4 ")


@pytest.mark.both_databases
def test_texts_are_suggested_from_the_300_rows_that_were_filled_last(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    create_free_table(street, [REMARK], ["", *["南门"] * 298, "北门", "西门"])
    rows = Row.objects.order_by("pk")
    assert load_suggestions(rows, [REMARK]) == {"remark": ["南门", "北门", "西门"]}

    time_machine.shift(timedelta(minutes=1))
    write_cell(street, rows[0], REMARK, "东门")
    assert load_suggestions(rows, [REMARK]) == {"remark": ["南门", "东门", "北门"]}


def test_each_hand_out_counts_its_own_rows(street: NewStreet, fees: str) -> None:
    table = Table.objects.get()
    progress = './/p[@class="hand-out__progress"]'

    def hand_out(*names: str) -> None:
        row_ids = [get_row(name).pk for name in names]
        hand_out_rows(table=table, row_ids=row_ids, terms=HandOutTerms("visit", date(2026, 12, 31)), **act_now())

    hand_out("高立群", "贺敏", "段建军")
    record_row_outcomes(rows=[get_row("贺敏")], outcome="skipped", **act_now())
    assert read_texts(street.open(fees), progress) == ["完成 1 / 3 还剩 2 人"]

    hand_out("陆文华")
    assert read_texts(street.open(fees), progress) == ["完成 1 / 3 还剩 2 人", "完成 0 / 1 还剩 1 人"]
