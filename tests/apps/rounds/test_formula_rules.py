"""Row formulas as they are typed, stored, computed and written for a spreadsheet."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest

from mulin.apps.rounds.rules.answer_parsing import parse_answer
from mulin.apps.rounds.rules.columns import Column, dump_columns, load_columns
from mulin.apps.rounds.rules.excel_formulas import build_excel_formula, parse_excel_formula
from mulin.apps.rounds.rules.formula_results import compute_results, format_result
from mulin.apps.rounds.rules.formulas import PREVIOUS, format_formula, parse_formula
from mulin.core.refusals import Refusal

RESULT = Column("r", "money", "结果")
COLUMNS = [
    Column("a", "money", "收入"),
    Column("b", "money", "支出（元）"),
    Column("m1", "number", "1月"),
    Column("note", "text", "备注"),
    Column("m2", "number", "2月"),
    Column("m3", "number", "12月"),
    Column("year", "number", "2027"),
    Column("kind", "one", "类别", options=("低保", "其他（含外地）")),
    Column("age", "number", "年龄", fact="age"),
    Column("twice", "money", "两倍", formula="{r}*2"),
    RESULT,
]
CELLS = {"a": "A5", "b": "B5", "m1": "C5", "m2": "D5", "m3": "E5", "kind": "F5", PREVIOUS: "G4"}


def build_column(typed: str) -> Column:
    return replace(RESULT, formula=parse_formula(typed, RESULT, COLUMNS))


def compute(typed: str, *rows: dict[str, str]) -> list[str]:
    column = build_column(typed)
    return [format_result(column, result) for result in compute_results([*COLUMNS[:-1], column], rows)["r"]]


@pytest.mark.parametrize(
    ("typed", "stored", "shown"),
    [
        ("＝上一行 ＋ 收入 － 支出(元)", "{^}+{a}-{b}", "=上一行+收入-支出（元）"),
        ("收入×.5％÷２", "{a}*0.5%/2", "=收入*0.5%/2"),
        ("sum（1月：12月）", "SUM({m1},{m2},{m3})", "=SUM(1月:12月)"),
        ("IF(1月,2月,12月)", "IF({m1},{m2},{m3})", "=IF(1月,2月,12月)"),
        ("[2027]+2027", "{year}+2027", "=[2027]+2027"),
        ("IF(类别=“其他（含外地）”,1,2)", 'IF({kind}="其他（含外地）",1,2)', '=IF(类别="其他（含外地）",1,2)'),
    ],
)
def test_a_formula_is_stored_by_key_and_shown_by_name(typed: str, stored: str, shown: str) -> None:
    column = build_column(typed)
    assert (column.formula, format_formula(column, COLUMNS)) == (stored, shown)


@pytest.mark.parametrize(
    ("typed", "reason"),
    [
        ("=", "请填写公式"),
        ("收入额*2", "没有“收入额”这一列"),
        ("A1+1", "没有“A1”这一列"),
        ("VLOOKUP(收入)", "不支持函数 VLOOKUP"),
        ("收入^2", "不能使用“^”"),
        ("结果+1", "结果 → 结果"),
        ("两倍+1", "结果 → 两倍 → 结果"),
        ("备注+1", "用到“备注”"),
        ("年龄*2", "用到“年龄”"),
        ("类别+1", "只能比较"),
        ('IF(类别="低宝",1,0)', "用到“低宝”"),
        ('IF(收入>1,"多",0)', "公式只算数字"),
        ("1月:12月", "冒号只能"),
        ("SUM(1月:12月*2)", "冒号只能"),
        ("(收入", "括号不成对"),
        ("收入+", "公式不完整"),
        ("1 2", "公式不完整"),
        ("1,000*收入", "公式不完整"),
        ("ROUND(收入)", "公式不完整"),
        ("(" * 11 + "1" + ")" * 11, "最多 10 层"),
        ("1+" * 100 + "1", "最多 200 个字"),
    ],
)
def test_a_wrong_formula_is_refused_with_what_is_wrong(typed: str, reason: str) -> None:
    with pytest.raises(Refusal) as refusal:
        build_column(typed)
    assert reason in str(refusal.value)


def test_a_formula_at_the_limits_is_computed() -> None:
    assert compute("(" * 10 + "1" + ")" * 10, {}) == ["1.00"]
    assert compute("1+" * 99 + "10", {}) == ["109.00"]
    assert compute("-" * 199 + "1", {}) == ["-1.00"]


def test_empty_is_zero_unless_all_inputs_are_empty() -> None:
    assert compute("MIN(收入,支出（元）)+1", {"a": "5.00"}, {}, {"a": "5.00", "b": "7.00"}) == ["1.00", "", "6.00"]


def test_money_is_rounded_half_up_in_each_row() -> None:
    assert compute("收入/6*3", {"a": "100.01"}, {"a": "-100.01"}) == ["50.01", "-50.01"]


def test_a_failure_is_shown_and_never_taken_for_zero() -> None:
    rows = ({"a": "1.00"}, {"a": "不清楚", "m1": "2"}, {"a": "99999999999.00", "m1": "0.5"}, {"a": "1.00", "m1": "4"})
    assert compute("收入/1月", *rows) == ["算不出", "算不出", "算不出", "0.25"]


def test_a_balance_passes_over_an_empty_row_and_stops_at_a_failure() -> None:
    rows = ({"a": "100.00"}, {}, {"b": "30.50"}, {"b": "不清楚"}, {"a": "1.00"})
    assert compute("上一行+收入-支出（元）", *rows) == ["100.00", "", "69.50", "算不出", "算不出"]


def test_a_sum_typed_into_a_cell_is_stored_as_its_result() -> None:
    assert [parse_answer(RESULT, typed) for typed in ("=200*2", "＝100÷3")] == ["400.00", "33.33"]
    for typed in ("=1/0", "=收入*2", "=上一行+1", "="):
        with pytest.raises(Refusal, match="只能计算数字"):
            parse_answer(RESULT, typed)


def test_columns_of_earlier_versions_keep_their_totals() -> None:
    stored = json.loads(dump_columns(COLUMNS))
    for fields in stored:
        del fields["has_total"], fields["formula"]

    ticked = [column.key for column in load_columns(json.dumps(stored)) if column.has_total]
    assert ticked == ["a", "b", "m1", "m2", "m3", "year", "twice", "r"]
    assert load_columns(dump_columns(COLUMNS)) == COLUMNS


@pytest.mark.parametrize(
    ("typed", "excel"),
    [
        ("上一行+收入", 'IF(A5&""="",N(G4),ROUND(N(G4)+A5,2))'),
        ("MIN(收入,SUM(1月:12月))", 'IF(A5&C5&D5&E5&""="","",ROUND(MIN(N(A5),SUM(C5,D5,E5)),2))'),
        ('IF(收入>0,1,"")', 'IF(A5&""="","",IF((IF(A5>0,1,""))="","",ROUND(IF(A5>0,1,""),2)))'),
    ],
)
def test_a_formula_goes_to_a_spreadsheet_and_comes_back(typed: str, excel: str) -> None:
    column = build_column(typed)
    assert build_excel_formula(column, COLUMNS, CELLS) == excel
    assert parse_excel_formula(excel, RESULT, COLUMNS, {cell: key for key, cell in CELLS.items()}) == column.formula


@pytest.mark.parametrize(
    ("excel", "stored"),
    [
        ("=SUM(C5:E5)*$A5", "SUM({m1},{m2},{m3})*{a}"),
        ("=A5*$B$5", None),
        ("=A5+A4", None),
        ("=SUM(A4:A5)", None),
        ("=Sheet2!A5", None),
        ("=TODAY()-A5", None),
    ],
)
def test_only_a_formula_of_its_own_row_comes_from_a_spreadsheet(excel: str, stored: str | None) -> None:
    assert parse_excel_formula(excel, RESULT, COLUMNS, {cell: key for key, cell in CELLS.items()}) == stored
