"""The normal form of a heading, recognition by values, and when a reading is sure."""

from __future__ import annotations

import pytest

from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.proposals import propose_columns
from mulin.core.spreadsheet.recognition import (
    build_name_test,
    is_identity_number,
    is_sure_reading,
    is_telephone,
    recognize_values,
)
from mulin.core.spreadsheet.shape import TableShape
from mulin.core.spreadsheet.vocabulary import PHONE, normalize_heading
from mulin.engines.workbook.hints import split_column_heading_and_notes


@pytest.mark.parametrize("heading", ["姓名", "年龄", "户籍地址", "月收入"])
def test_imports_and_forms_drop_the_number_before_a_heading(heading: str) -> None:
    numbers = [
        "01",
        "12 ",
        "1.",
        "１．",
        "3、",
        "（一）",
        "十一、",
        "(2)",
        "2）",
        "*",
        "*4.",
        "4.*",
        "①",
        "2.1",
        "R3.",
        "A.",
    ]
    for number in numbers:
        assert normalize_heading(number + heading) == heading, number
        assert split_column_heading_and_notes(number + heading)[0] == heading, number


@pytest.mark.parametrize(
    "heading", ["18岁以下", "3月份", "01网格", "2级残疾", "0-6岁", "12345工单", "3人户", "90后人数"]
)
def test_a_number_that_says_something_stays(heading: str) -> None:
    assert normalize_heading(heading) == heading
    assert split_column_heading_and_notes(heading)[0] == heading


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        (["990101193503080124", "", "无"], "identity"),
        (["138 0000 1234", "0571-88001234", "问女儿"], "phone"),
        (["独居、高龄", "低保", "/"], "tags"),
        (["19350308", "19411102"], None),
        (["独居", "爱下棋"], None),
        ([""], None),
    ],
)
def test_a_column_is_recognised_by_most_of_its_values(values: list[str], expected: str | None) -> None:
    tests = {"identity": is_identity_number, "phone": is_telephone, "tags": build_name_test(["独居", "低保"])}

    assert recognize_values(values, tests) == expected


def test_a_reading_is_sure_only_with_a_known_or_remembered_heading_and_fitting_values() -> None:
    assert is_sure_reading("05联系电话", PHONE, ["13800001234"], is_telephone)
    assert is_sure_reading("联系电话", PHONE, [], is_telephone)
    assert not is_sure_reading("联系电话", PHONE, ["微信"], is_telephone)
    assert not is_sure_reading("怎么找", PHONE, ["13800001234"], is_telephone)
    assert is_sure_reading("怎么找", PHONE, ["13800001234"], is_telephone, remembered=True)
    assert not is_sure_reading("怎么找", PHONE, ["微信"], is_telephone, remembered=True)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("01姓名,02电话 贺敏,13800001234", "name phone"),
        ("姓名,常用联络电话 贺敏,13800001234", "name phone?"),
        ("姓名,电话 贺敏,990101193503080124", "name phone?"),
        ("姓名,怎么找,号码,哪里的 贺敏,13800001234,990101193503080124,河埠头", "name phone? id_card? community?"),
        ("姓名,配偶电话,女儿 贺敏,13800001234,13800001235", "name"),
        ("姓名,户主,电话 贺敏,高立群,13800001234", "name phone?"),
        ("姓名,电话,手机 贺敏,88001234,13800001234", "name phone?"),
        ("户主姓名,儿童姓名 贺敏,高立群", "? ?"),
    ],
)
def test_whatever_is_not_sure_is_a_proposal(text: str, expected: str) -> None:
    sheet = read_spreadsheet(text.replace(" ", "\n").encode())

    proposals = propose_columns(PEOPLE, sheet, value_tests={"community": build_name_test(["河埠头"])})

    assert " ".join(code if is_sure else f"{code}?" for code, is_sure, _note in proposals.values()) == expected


def test_she_can_say_where_the_headings_are() -> None:
    sheet = read_spreadsheet("姓名,电话\n称呼,怎么找\n贺敏,110\n".encode(), shape=TableShape(head_rows=(2, 0)))

    assert (sheet.head, sheet.heading_line, len(sheet.lines)) == (("称呼", "怎么找"), 2, 1)
