"""The parsers return one value for a text, or refuse it with a reason."""

from __future__ import annotations

from contextlib import suppress
from datetime import date, datetime, time, timedelta, timezone

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.core import parsing
from mulin.core.dates import ZONE
from mulin.core.refusals import Refusal

DAYS = st.dates(date(1900, 1, 1), date(2100, 12, 31))
CHINESE_DIGITS = "〇一二三四五六七八九"


@pytest.mark.parametrize(
    "text",
    [
        "2026-11-03",
        "2026.11.3",
        "2026/11/3",
        "2026 11 3",
        "20261103",
        "２０２６－１１－３",
        "2026—11—3",
        "2026年11月3日",
        "2026年11月3号。",
        "2026年11月3日星期二",
        "2026/11/3 (周二)",
        "二〇二六年十一月三日",
        "二○二六年十一月三日",
        "2026-11-03 00:00:00",
        "2026/11/3 上午 12:00:00",
        "2026-11-02T20:00:00Z",
        "“2026-11-03”",
    ],
)
def test_common_date_spellings_are_parsed(text: str) -> None:
    assert parsing.parse_typed_date(text) == date(2026, 11, 3)


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("11/3/2026", "无法区分"),
        ("3.11.2026", "无法区分"),
        ("26-11-3", "四位"),
        ("11月3日", "缺少年份"),
        ("2026年11月", "缺少具体日期"),
        ("2026.11-12", "缺少具体日期"),
        ("2026年2月30日", "日期“2026年2月30日”不存在"),
        ("2026-13-01", "不存在"),
        ("0226-11-03", "年份"),
        ("2026-11-03 星期五", "星期"),
        ("2026-11-03—2026-11-05", "无法识别"),
        ("2026-11-03 14:00-16:00", "无法识别"),
        ("2026-11-03前", "无法识别"),
        ("45356", "无法识别"),
        ("随便", "无法识别"),
        (" ", "请填写此项"),
    ],
)
def test_ambiguous_or_invalid_date_is_refused_with_a_reason(text: str, why: str) -> None:
    with pytest.raises(Refusal, match=why) as refusal:
        parsing.parse_typed_date(text)
    assert text.strip() in str(refusal.value)


@given(DAYS)
def test_any_date_is_parsed_back_from_each_spelling(day: date) -> None:
    year = "".join(CHINESE_DIGITS[int(digit)] for digit in str(day.year))
    in_chinese = f"{year}年{_spell_in_chinese(day.month)}月{_spell_in_chinese(day.day)}日"

    for text in (f"{day:%Y%m%d}", f"{day.year}.{day.month}.{day.day}", f"{day:%Y年%m月%d日}", in_chinese):
        assert parsing.parse_typed_date(text) == day, text


def _spell_in_chinese(number: int) -> str:
    tens, ones = divmod(number, 10)
    ones_text = CHINESE_DIGITS[ones] if ones else ""
    if tens < 1:
        return ones_text
    if tens == 1:
        return f"十{ones_text}"
    return f"{CHINESE_DIGITS[tens]}十{ones_text}"


@pytest.mark.parametrize(
    ("text", "clock"),
    [
        ("2026/11/3 8:05", time(8, 5)),
        ("2026-11-03T08:05:00+08:00", time(8, 5)),
        ("2026-11-03T00:05:00.000Z", time(8, 5)),
        ("2026-11-02T19:05-05:00", time(8, 5)),
        ("2026-11-02 19:05:00-05:00", time(8, 5)),
        ("2026年11月3日 上午8时5分", time(8, 5)),
        ("2026年11月3日8点零五分", time(8, 5)),
        ("2026.11.3 08:05", time(8, 5)),
        ("20261103 0805", time(8, 5)),
        ("20261103080509", time(8, 5, 9)),
        ("2026-11-03 8:05 PM", time(20, 5)),
        ("2026/11/3 下午 8:05:00", time(20, 5)),
        ("2026-11-03 晚上八点半", time(20, 30)),
        ("2026-11-03 中午12点", time(12)),
        ("2026-11-03 中午1点一刻", time(13, 15)),
        ("2026/11/3 上午 12:05:00", time(0, 5)),
        ("2026-11-03", time()),
    ],
)
def test_common_datetime_spellings_are_parsed(text: str, clock: time) -> None:
    moment = parsing.parse_typed_datetime(text)
    assert moment == datetime.combine(date(2026, 11, 3), clock, tzinfo=timezone(timedelta(hours=8)))
    assert moment.tzinfo is ZONE


def test_the_end_of_a_day_is_the_next_midnight() -> None:
    assert parsing.parse_typed_datetime("2026-11-03 24:00") == parsing.parse_typed_datetime("2026-11-04 0:00")


@pytest.mark.parametrize("text", ["8", "25:00", "上午12点", "晚上1点", "9:00-10:00", "0900-1000"])
def test_ambiguous_or_invalid_time_is_refused(text: str) -> None:
    with pytest.raises(Refusal, match="无法识别时间"):
        parsing.parse_typed_datetime(f"2026-11-03 {text}")


@pytest.mark.parametrize("text", ["8:05", "０８：０５", "0805", "8点5分", "八点零五分"])
def test_time_without_a_date_is_parsed(text: str) -> None:
    assert parsing.parse_time_of_day(text) == time(8, 5)


@pytest.mark.parametrize("text", ["24:00", "8", "830", "上午20点", ""])
def test_invalid_time_without_a_date_is_refused(text: str) -> None:
    with pytest.raises(Refusal):
        parsing.parse_time_of_day(text)


@pytest.mark.parametrize(
    "text",
    ["1944", "1944年", "1944.3", "1944.10", "1944年3月", "194403", "19440305", "1944-3-5 0:00:00", "一九四四年三月生"],
)
def test_common_birth_year_spellings_are_parsed(text: str) -> None:
    assert parsing.parse_birth_year(text) == 1944


@pytest.mark.parametrize("text", ["44", "44年", "82岁", "1944.13", "19440230", "13800001234", "330106194403051234", ""])
def test_invalid_birth_year_is_refused(text: str) -> None:
    with pytest.raises(Refusal):
        parsing.parse_birth_year(text)


@pytest.mark.parametrize(
    ("text", "number"),
    [
        ("１２", 12),
        ("12。", 12),
        ("12.0", 12),
        ("1,200", 1200),
        ("十二", 12),
        ("一百零二", 102),
        ("一百二", 120),
        ("-3", -3),
    ],
)
def test_whole_numbers_are_parsed(text: str, number: int) -> None:
    assert parsing.parse_int(text) == number


@pytest.mark.parametrize("text", ["12.5", ".5", "1,20", "12人", "3 4", "10万", "1e3", "二三十", "十五六", ""])
def test_text_that_is_no_whole_number_is_refused(text: str) -> None:
    with pytest.raises(Refusal, match="整数"):
        parsing.parse_int(text)


@given(st.text(max_size=30))
def test_any_text_is_read_or_refused(text: str) -> None:
    normalized = parsing.normalize_input(text)
    assert parsing.normalize_input(normalized) == normalized

    for parse in (
        parsing.parse_typed_date,
        parsing.parse_typed_datetime,
        parsing.parse_time_of_day,
        parsing.parse_birth_year,
        parsing.parse_int,
    ):
        with suppress(Refusal):
            parse(text)
