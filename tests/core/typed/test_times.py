"""Times of the day and days: each spelling has one value or is asked about. The spellings are model-labelled."""

from __future__ import annotations

from contextlib import suppress
from datetime import date, time

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.core import parsing
from mulin.core.refusals import Refusal

CLOCKS = {
    "09:40": "9:40|09:40|0940|9.40|9；40|9h40|9点40|9点40分|九点四十|上午9点40|早9:40|9:40 AM|差20分10点|十点差二十分",
    "09:00": "9点|9点钟|九点整|9时|早上九点|9am|上午 9 点",
    "14:15": "14:15|1415|下午2:15|下午两点一刻|午后2点15|2:15pm|下午14点15分|十四点十五",
    "02:15": "02:15|0215|凌晨两点一刻|2:15am|2:15:00",
    "19:30": "19:30|晚7点半|晚上七点半|傍晚7:30|晚间19:30|夜里7点30",
    "12:30": "12:30|中午十二点半|下午12:30|12:30 pm",
    "00:30": "0:30|00:30|零点半|凌晨0点30|12:30am",
    "07:30": "7:30|早上七点半",
}
NO_CLOCKS = (
    "9 40|9:4|9:400|9.5|940|9:60|25点|9点70|一两点|八九点|9点三四分|9-10点|9、10点|9点多|"
    "上午下午9点|上午2点pm|晚上3点|中午8点|点半|九点五"
)


def list_spellings_with_their_clock() -> list[tuple[str, str]]:
    pairs = []
    for clock, spellings in CLOCKS.items():
        pairs += [(text, clock) for text in spellings.split("|")]
    return pairs


@pytest.mark.parametrize(("text", "meant"), list_spellings_with_their_clock())
def test_a_time_is_read(text: str, meant: str) -> None:
    clock = parsing.parse_time_of_day(text)
    moment = parsing.parse_typed_datetime(f"2026年11月3日 {text}")

    assert f"{clock:%H:%M}" == meant
    assert f"{moment:%d %H:%M}" == f"03 {meant}"


@pytest.mark.parametrize("text", NO_CLOCKS.split("|"))
def test_ambiguous_or_invalid_time_is_refused(text: str) -> None:
    with pytest.raises(Refusal, match="无法识别时间"):
        parsing.parse_time_of_day(text)
    with pytest.raises(Refusal, match="无法识别"):
        parsing.parse_typed_datetime(f"2026年11月3日 {text}")


@pytest.mark.parametrize(
    ("text", "both"),
    [
        ("两点", "02:00 还是 14:00"),
        ("4:30", "04:30 还是 16:30"),
        ("6.15", "06:15 还是 18:15"),
        ("七点半", "07:30 还是 19:30"),
    ],
)
def test_a_time_that_may_be_night_or_afternoon_is_asked_about(text: str, both: str) -> None:
    """A part of the day, a leading zero or seconds make an hour certain.

    Without them, an hour up to 6 is asked about. So is 7 if it is written with 点: 7:30 is mostly the morning, whereas
    七点半 is as often the evening.
    """
    with pytest.raises(Refusal, match=both):
        parsing.parse_time_of_day(text)
    with pytest.raises(Refusal, match=both):
        parsing.parse_typed_datetime(f"2026-11-03 {text}")
    assert parsing.parse_typed_date(f"2026-11-03 {text}") == date(2026, 11, 3)


def test_24_hour_option_applies_to_digits_but_not_to_words() -> None:
    clock = parsing.parse_time_of_day("4:30", twenty_four=True)
    moment = parsing.parse_typed_datetime("2026/11/3 4:30", twenty_four=True)
    assert clock == moment.time() == time(4, 30)

    with pytest.raises(Refusal, match="无法确定"):
        parsing.parse_time_of_day("四点半", twenty_four=True)


@pytest.mark.parametrize(
    "text",
    [
        "2027年元月9日",
        "二O二七年一月九日",
        "2027。1。9",
        "2027\\1\\9",
        "2027年1.9",
        "2027.1.9日",
        "2027年1月9日下午",
        "自2027年1月9日起",
        "截至2027年1月9日",
        "2027年1月9日止",
        "2027年1月9日之前",
        "2027-01-0914:30",
        "9 Jan 2027",
        "9-Jan-2027",
        "January 9, 2027",
        "Sat Jan 09 14:30:00 CST 2027",
    ],
)
def test_unusual_date_spellings_are_parsed(text: str) -> None:
    assert parsing.parse_typed_date(text) == date(2027, 1, 9)


@pytest.mark.parametrize(
    "text",
    [
        "2027年一二月9日",
        "2027年1月二三日",
        "2027年1月9、10日",
        "2027年1月9日-10日",
        "2027.1.9/10",
        "2027.1.9.10",
        "2027-1-910",
        "2027年1月9日后",
        "2027年1月9日左右",
        "2027年1月上旬",
        "农历2027年1月9日",
        "2027年正月初九",
        "9-Jan-27",
        "2027年1 2月9日",
    ],
)
def test_vague_lunar_or_multiple_dates_are_refused(text: str) -> None:
    with pytest.raises(Refusal):
        parsing.parse_typed_date(text)


def test_birth_year_in_republican_or_lunar_form_is_parsed_unless_ambiguous() -> None:
    # Year 1 of the Republic (民国) is 1912, so its year 33 is 1944. Only its years up to 38, which is 1949, are read.
    # The lunar months 1 (正月) to 10 lie in the year that is named, but 11 and 12 (腊月) may lie in the next one.
    for text in ("民国三十三年", "1944年三月初五", "1944年正月初一生"):
        assert parsing.parse_birth_year(text) == 1944

    for text in ("民国83年", "1944年腊月初八", "1944年12月初八"):
        with pytest.raises(Refusal):
            parsing.parse_birth_year(text)


@given(st.text("0129:.点时分秒半刻差上下午晚一两十 apm-t", max_size=9))
def test_any_text_is_read_or_refused(text: str) -> None:
    with suppress(Refusal):
        parsing.parse_time_of_day(text)
    with suppress(Refusal):
        parsing.parse_typed_datetime(f"2026-11-03 {text}")
