"""The normal form of a heading, recognition by values, and when a reading is sure."""

from __future__ import annotations

import pytest

from mulin.core.spreadsheet.recognition import (
    build_name_test,
    is_identity_number,
    is_sure_reading,
    is_telephone,
    recognize_values,
)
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
