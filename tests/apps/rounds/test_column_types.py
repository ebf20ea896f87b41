"""What each type of column stores, what it refuses, and what becomes of a value when the column changes."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.apps.rounds.rules.answer_parsing import find_yearless_day, parse_answer
from mulin.apps.rounds.rules.column_changes import convert_value
from mulin.apps.rounds.rules.column_types import compute_number
from mulin.apps.rounds.rules.columns import Column
from mulin.core.refusals import Refusal


def build_column(kind_and_options: str) -> Column:
    kind, *options = kind_and_options.split()
    return Column("key", kind, "列", tuple(options))


@pytest.mark.parametrize(
    ("column", "typed", "stored", "number"),
    [
        ("number", "－２.50", "-2.5", -25_000),
        ("number", "1,200", "1200", 12_000_000),
        ("number", "负三", "-3", -30_000),
        ("number", "0", "0", 0),
        ("number", "不愿回答", "不愿回答", None),
        ("money", "￥380", "380.00", 3_800_000),
        ("money", "-35块5", "-35.50", -355_000),
        ("date", "2026年12月28日", "2026-12-28", 739_978),
        ("yesno", "否", "否", None),
        ("many 米 油 面", "面 米", "米、面", None),
        ("one 已缴 未缴", "2", "未缴", None),
        ("text", "工单 2026122800000001", "工单 2026122800000001", None),
    ],
)
def test_a_value_is_stored_with_its_number(column: str, typed: str, stored: str, number: int | None) -> None:
    assert parse_answer(build_column(column), typed) == stored
    assert compute_number(build_column(column), stored) == number


@pytest.mark.parametrize(
    ("column", "typed", "reason"),
    [
        ("number", "七八", "无法识别"),
        ("number", "-", "无法识别"),
        ("number", "0.00001", "4 位小数"),
        ("number", "100000000000", "11 位整数"),
        ("money", "1.2345", "两位小数"),
        ("yesno", "也许", "可选：是、否"),
        ("one 2 4 6", "3", "不是此列的选项"),
        ("photo", "有照片", "只能上传照片"),
        ("text", "刑满释放", "不得记录"),
        ("text", "卡 6200 0000 0000 0000 123", "银行卡号"),
        ("text", "4111111111111111", "银行卡号"),
        ("person", "高立群 990101194103020012", "身份证号"),
    ],
)
def test_a_value_is_refused_with_its_cause(column: str, typed: str, reason: str) -> None:
    with pytest.raises(Refusal, match=reason):
        parse_answer(build_column(column), typed)


def test_only_ticks_decide_what_an_option_causes() -> None:
    column = Column("key", "many", "列", ("需要帮助", "米", "米、油"), urgent=("米",))

    assert column.list_consequences("需要帮助、米、油") == set()
    assert column.list_consequences("需要帮助、米") == {"help"}


@pytest.mark.parametrize(
    ("old", "new", "value", "converted"),
    [
        ("text", "money", "380元", "380.00"),
        ("text", "number", "很多", None),
        ("text", "number", "1950.10", "1950.10"),
        ("text", "money", "007", "007"),
        ("number", "one 米 油", "2", None),
        ("many 米 油", "one 米 油", "米、油", None),
        ("many 米 油", "many 油 米", "米、油", "油、米"),
        ("many 米 面 盐", "many 米", "米、面、盐", "米"),
        ("one 米 盐", "one 米", "盐", ""),
        ("one 米 油", "date", "不愿回答", "不愿回答"),
    ],
)
def test_a_value_follows_its_column(old: str, new: str, value: str, converted: str | None) -> None:
    assert convert_value(value, build_column(old), build_column(new), {"面": "米", "盐": ""}) == converted


@pytest.mark.parametrize(
    ("label", "typed", "day"),
    [
        ("日期", "1月5日", date(2027, 1, 5)),
        ("日期", "１１/３", date(2026, 11, 3)),
        ("日期", "2/29", None),
        ("日期", "26/1/5", None),
        ("孩子出生日期", "1/5", None),
    ],
)
def test_a_day_without_a_year_is_the_nearest_but_no_birth(label: str, typed: str, day: date | None) -> None:
    assert find_yearless_day(Column("key", "date", label), typed, date(2026, 12, 16)) == day
