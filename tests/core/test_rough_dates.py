"""Dates of which only the month or the year is known."""

from __future__ import annotations

import pytest
from openpyxl.utils.datetime import WINDOWS_EPOCH

from mulin.core.dates import format_iso_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.parsing.days import parse_rough_date
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.cells import build_number_cell


@pytest.mark.parametrize(
    ("text", "shown", "exported"),
    [
        ("2021年3月", "2021年3月", "2021-03"),
        ("二〇二一年三月份", "2021年3月", "2021-03"),
        ("2021.10", "2021年10月", "2021-10"),
        ("202103", "2021年3月", "2021-03"),
        ("2021年", "2021年", "2021"),
        ("２０２１", "2021年", "2021"),
        ("2021.3.1", "2021年3月1日", "2021-03-01"),
        ("不详", "不详", ""),
        ("2021年3月至今", "2021年3月", "2021-03"),
        ("至今", "不详", ""),
        ("—", "不详", ""),
    ],
)
def test_a_date_says_no_more_than_was_typed(text: str, shown: str, exported: str) -> None:
    day = parse_rough_date(text)

    assert (format_short_date(day), format_iso_date(day)) == (shown, exported)


@pytest.mark.parametrize("text", ["2021.1", "2021年13月", "20213", "0000", "3-201", "前年"])
def test_a_doubtful_date_is_refused(text: str) -> None:
    with pytest.raises(Refusal):
        parse_rough_date(text)


@pytest.mark.parametrize(("form", "text"), [('yyyy"年"m"月"', "2021-03"), ("yyyy/m/d", "2021-03-01")])
def test_a_spreadsheets_month_has_no_day(form: str, text: str) -> None:
    assert build_number_cell(44256, form, WINDOWS_EPOCH).rough_date_text == text
