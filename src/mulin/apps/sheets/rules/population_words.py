"""The words by which a form asks for figures of population change, and the period that its title names."""

from __future__ import annotations

import re
from datetime import date, timedelta

from mulin.apps.sheets.rules.titles import find_title_month
from mulin.core.dates import add_months
from mulin.core.people.rules.population import DECREASES, INCREASES, Term
from mulin.core.worklog.periods import MONTH, QUARTER, YEAR, Period, get_period_of_day

INCREASE = "increase"
DECREASE = "decrease"
TERMS_BY_FIGURE = {term.value: (term,) for term in Term} | {INCREASE: INCREASES, DECREASE: DECREASES}
HALF_YEAR = "half_year"  # only of a title: in a label, 上半年末 may be the start or the end
_JULY = 7
_UNITS = {"月": MONTH, "季": QUARTER, "年": YEAR, "期": ""}
_UNIT = "(?P<unit>[月季年期])度?"
_PATTERNS = (
    (f"上{_UNIT}[末底]", Term.OPENING),
    (f"[本当]?{_UNIT}初", Term.OPENING),
    (f"[本当]?{_UNIT}[末底]", Term.CLOSING),
    (f"[上本当]{_UNIT}(?:累计)?", ""),
    ("出生", Term.BORN),
    ("迁入", Term.MOVED_IN),
    ("死亡", Term.DIED),
    ("迁出", Term.MOVED_OUT),
    ("补录", Term.ENTERED),
    ("核减", Term.REMOVED),
    ("新纳入", Term.GAINED),
    ("退出", Term.LOST),
    ("增加|新增", INCREASE),
    ("减少", DECREASE),
    ("变动|变化|增减", ""),
)
_TITLE_WORDS = re.compile("变动|变化|增减|[上下]?半年度?|[季年]度?(?=报)")
_OTHER_PERIOD = re.compile(r"[周日]报|\d月?[-~至—]\d+月")
_SINCE_JANUARY = re.compile(r"(?<!\d)1月?[-~至—](?=\d+月)")  # the start of 1-9月
_HALF_YEAR = re.compile("(?P<half>[上下])半年")
_YEAR_ALONE = re.compile(r"(20\d\d) ?年")


def match_population_word(text: str) -> tuple[str, str, int] | None:
    """Return the figure and the unit of the period that a text begins with, either perhaps "", and the word's length.

    >>> match_population_word("上月末人数"), match_population_word("本年累计出生")
    (('opening', 'month', 3), ('', 'year', 4))
    """
    for pattern, figure in _PATTERNS:
        if match := re.match(pattern, text):
            return str(figure), _UNITS[match.groupdict().get("unit", "期")], match.end()
    return None


def strip_population_words(title: str) -> str:
    """Return a title without the words that only say that it reports changes."""
    return _TITLE_WORDS.sub("", title)


def find_title_unit(title: str) -> str:
    """Return whether a report covers a month, a quarter, half a year or a year; "" for any other period."""
    if _SINCE_JANUARY.search(title):
        return YEAR
    if _OTHER_PERIOD.search(title):
        return ""
    if "半年" in title:
        return HALF_YEAR
    if "季" in title:
        return QUARTER
    return YEAR if re.search(r"\d ?年|年[度报]", title) and "月" not in title else MONTH


def get_report_period(day: date, unit: str) -> Period:
    """Return the month, quarter, half year or year that contains a day."""
    if unit != HALF_YEAR:
        return get_period_of_day(day, unit)
    first = date(day.year, 1 if day.month < _JULY else _JULY, 1)
    return Period(first, add_months(first, 6) - timedelta(days=1))


def _find_title_half_year(title: str, today: date) -> Period | None:
    """Return the half year that a title names; without a year, the last such one that has begun."""
    half = _HALF_YEAR.search(title)
    if half is None:
        return None

    month = 1 if half["half"] == "上" else _JULY
    latest_year = today.year if month <= today.month else today.year - 1
    year = _YEAR_ALONE.search(title)
    return get_report_period(date(int(year[1]) if year else latest_year, month, 1), HALF_YEAR)


def find_title_period(title: str, today: date) -> Period | None:
    """Return the month, quarter, half year or year that a title names.

    >>> find_title_period("下半年人口变动表", date(2027, 1, 5)).last
    datetime.date(2026, 12, 31)
    """
    if _SINCE_JANUARY.search(title):
        last_month = find_title_period(_SINCE_JANUARY.sub("", title), today)
        return Period(last_month.first.replace(month=1), last_month.last) if last_month else None

    unit = find_title_unit(title)
    if unit == HALF_YEAR:
        return _find_title_half_year(title, today)
    if unit == YEAR:
        year = _YEAR_ALONE.search(title)
        return get_period_of_day(date(int(year[1]), 1, 1), YEAR) if year else None

    month = find_title_month(title, today)
    return get_period_of_day(month, unit) if month and unit else None
