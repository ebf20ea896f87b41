"""The types proposed for a file's columns, what is kept of their cells, and the pairing of rows."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.rounds.rules.columns import Column, dump_columns, load_columns, tells_ethnic_group
from mulin.apps.rounds.rules.imported_cells import clean_row_label, propose_type, read_column
from mulin.apps.rounds.rules.row_pairing import PairedRow, pair_rows
from mulin.apps.rounds.rules.yearless_days import propose_year_span
from mulin.core.spreadsheet import SheetCell


def build_cells(texts: str) -> list[SheetCell]:
    return [SheetCell(text) for text in texts.split("|")]


@pytest.mark.parametrize(
    ("heading", "texts", "kind"),
    [
        ("餐数", "5|7|-3|待定|/|/|/", "number"),
        ("补贴", "3.00|5.50", "money"),
        ("补贴（元）", "3|5", "money"),
        ("投入（万元）", "3|5.125", "number"),
        ("分摊金额", "333.333333333333|125", "money"),
        ("金额（万元）", "3|5", "number"),
        ("单元", "1|2", "number"),
        ("开始", "2026.3.5|2026年4月1日|国庆后", "date"),
        ("用印时间", "2026-03-05 14:30:00|2026-03-06", "text"),
        ("出生年月", "1950.10|1948.3", "text"),
        ("值班日", "3.2|3.20", "text"),
        ("柜号", "001|12|13", "text"),
        ("子女电话", "13800000001|13800000002", "text"),
        ("办卡", "是||否", "yesno"),
        ("领取", "√|✓||×", "yesno"),
        ("出勤", "√|请假", "text"),
        ("实缴", "120|未交|未交", "number"),
        ("面积（㎡）", "89.5㎡|76㎡", "number"),
        ("楼栋", "1幢|2幢", "text"),
        ("检查", "11月3日|11月3日（周二）", "date"),
        ("日期", "3.5|11.28", "date"),
        ("服务时间", "1.5|2.5", "number"),
        ("生日", "3月5日|4月1日", "text"),
        ("方式", "堂食|自取|堂食", "text"),
        ("备注", "少盐|周末不送|", "text"),
        ("签名", "||", "text"),
    ],
)
def test_a_type_is_proposed_from_the_values(heading: str, texts: str, kind: str) -> None:
    assert propose_type(heading, build_cells(texts)) == kind


def test_a_digit_in_a_file_is_not_the_number_of_an_option() -> None:
    column = read_column(Column("paid", "one", "缴费", ("未缴", "已缴")), build_cells("1|已缴"), [2, 3])
    assert (column.values, column.misfits) == (["1", "已缴"], {"1": 1})


def test_a_merged_amount_counts_once() -> None:
    cells = [SheetCell("300", group=2), SheetCell("300", group=2), SheetCell("300")]
    column = read_column(Column("sum", "money", "金额"), cells, [2, 3, 4])
    assert column.values == ["300.00", "", "300.00"]
    assert column.warnings == {"合并单元格的数值只计入第一行。": [3]}


def test_a_name_is_kept_without_a_refused_subject() -> None:
    assert clean_row_label("老周（基督教徒）") == "老周"
    assert clean_row_label("老周（有心脏病，敲门要轻）") == "老周（有心脏病，敲门要轻）"


def test_equal_rows_are_paired_first_and_rivals_not_at_all() -> None:
    def build_rows(texts: str) -> list[PairedRow]:
        return [PairedRow([key], (value,)) for key, value in texts.split()]

    stored_rows = dict(enumerate(build_rows("a1 a2 b1 b2 c1"), start=10))
    assert pair_rows(build_rows("a9 a1 b9 c8 c9 d1"), stored_rows) == {0: 11, 1: 10}


def test_a_line_goes_to_the_row_that_was_typed_like_it_before_a_namesake() -> None:
    stored_rows = {10: PairedRow(["namesake"], ("1",)), 11: PairedRow(["typed"], ("2",))}
    assert pair_rows([PairedRow(["typed", "namesake"], ("9",))], stored_rows) == {0: 11}


@pytest.mark.parametrize(
    ("title", "texts", "days"),
    [
        ("调解台账", "3月5日|11月28日", "2026-03-05|2026-11-28"),
        ("春节值班", "2月5日|2月30日", "2027-02-05|2月30日"),
        ("2027年元旦值班", "12月31日|1月1日", "2026-12-31|2027-01-01"),
        ("2025年台账 2026年1月4日", "3.1|3.5", "3.1|2025-03-05"),
        ("2025年台账", "3.1|3.10", "2025-03-01|2025-03-10"),
    ],
)
def test_days_without_a_year_get_one_together(title: str, texts: str, days: str) -> None:
    span = propose_year_span(texts.split("|"), title, date(2026, 12, 1))
    column = read_column(Column("day", "date", "日期"), build_cells(texts), [2, 3], span)
    assert column.values == days.split("|")


@pytest.mark.parametrize(("texts", "values"), [("2袋|3", "2|3"), ("5-|3", "5-|3"), ("2袋|3箱", "2袋|3箱")])
def test_only_a_common_unit_is_dropped(texts: str, values: str) -> None:
    assert read_column(Column("rice", "number", "米"), build_cells(texts), [2, 3]).values == values.split("|")


def test_only_a_column_of_ethnic_groups_is_taken_for_one_and_loses_its_old_ticks() -> None:
    labels = ("民族舞", "住民族路", "藏族舞", "是否少数民族", "本人民族", "回族老人需要帮助")
    columns = load_columns(dump_columns(Column("key", "yesno", label, urgent=("是",)) for label in labels))

    assert list(map(tells_ethnic_group, columns)) == [False, False, False, True, True, True]
    assert [column.label for column in columns if not column.urgent] == ["是否少数民族", "本人民族"]
