"""The month that a form's title or file name speaks of, and the same words for another month."""

from __future__ import annotations

import re
from datetime import date

from mulin.core.dates import last_day_of_month, shift_month
from mulin.core.parsing.numerals import convert_chinese_numerals

_NUMERALS = ("一", "二", "三", "四", "五", "六", "七", "八", "九", "十", "十一", "十二")
_MAX_MONTHS_AHEAD = 2  # how far in advance a title without a year may name a month
_YEAR = r"(?:(?P<year>20\d\d) ?年度? ?)?"
# One month, perhaps with its year and day. The lookarounds leave out ranges such as 1-9月, and the end of a longer
# number. A year may follow a dash or 至, as in 截至2026年12月.
_MONTH = re.compile(
    rf"(?<!\d){_YEAR}(?<![-~至—\d十])(?P<month>1[0-2]|0?[1-9]|十[一二]?|[一二三四五六七八九]) ?月(?![-~至—])"
    r"(?:(?P<day>\d{1,2})日)?"
)
_YEAR_MONTH_IN_DIGITS = re.compile(r"(?<!\d)(?P<year>20\d\d)[-._]?(?P<month>1[0-2]|0[1-9])(?![-.]?\d)")
_QUARTER = re.compile(rf"{_YEAR}第?(?P<quarter>[1-4一二三四])季度")
_PERIODS = (_MONTH, _YEAR_MONTH_IN_DIGITS, _QUARTER)


def count_months_between(first: date, last: date) -> int:
    """Return how many months of the calendar lie between two days."""
    return (last.year - first.year) * 12 + last.month - first.month


def _find_period(title: str) -> re.Match[str] | None:
    for pattern in _PERIODS:
        period = pattern.search(title)
        if period:
            return period
    return None


def find_title_month(title: str, near: date) -> date | None:
    """Return the first day of the month or quarter in a title.

    `near` is the day for which the form is filled in. A title without a year means the latest such month that is at
    most two months after `near`. For example, in January 三月 is the coming March, and 四月 is the previous April.

    >>> find_title_month("十二月份高龄津贴花名册", date(2027, 1, 5))
    datetime.date(2026, 12, 1)
    >>> find_title_month("1-9月走访台账", date(2027, 1, 5)) is None
    True
    """
    period = _find_period(title)
    if period is None:
        return None

    parts = period.groupdict()
    number = int(convert_chinese_numerals(parts.get("month") or parts["quarter"]))
    month = 3 * number - 2 if "quarter" in parts else number  # a quarter stands for its first month
    if parts["year"]:
        return date(int(parts["year"]), month, 1)

    latest_month = shift_month(near, _MAX_MONTHS_AHEAD)
    year = latest_month.year - 1 if month > latest_month.month else latest_month.year
    return date(year, month, 1)


def move_title_to_month(title: str, month: date) -> str:
    """Return a title that names another month, spelt the same way.

    >>> [move_title_to_month(title, date(2027, 1, 1)) for title in ("2026年12月名册", "十一月名册", "名册202612.xlsx")]
    ['2027年1月名册', '一月名册', '名册202701.xlsx']
    >>> move_title_to_month("2026年第四季度名册", date(2027, 2, 1))
    '2027年第一季度名册'
    >>> move_title_to_month("名册（截至2026年11月30日）", date(2026, 12, 1))
    '名册（截至2026年12月31日）'
    """
    period = _find_period(title)
    if period is None:
        return title

    parts = {name: text for name, text in period.groupdict().items() if text}
    numbers = {"year": month.year, "month": month.month, "quarter": (month.month + 2) // 3}
    if "day" in parts:
        old_day = int(parts["day"])
        means_end_of_month = old_day >= 28
        numbers["day"] = last_day_of_month(month).day if means_end_of_month else old_day

    # From right to left, so that the positions of the remaining parts stay valid.
    for name in sorted(parts, key=period.start, reverse=True):
        is_zero_padded = period.re is _YEAR_MONTH_IN_DIGITS or parts[name].startswith("0")
        if not parts[name].isdecimal():
            number_text = _NUMERALS[numbers[name] - 1]
        elif is_zero_padded:
            number_text = f"{numbers[name]:02}"
        else:
            number_text = str(numbers[name])
        title = title[: period.start(name)] + number_text + title[period.end(name) :]
    return title


def follow_title(text: str, title: str, near: date) -> str:
    """Return a file's name, or its purpose, for the month that its new title names.

    >>> follow_title("11月津贴.xlsx", "2026年12月高龄津贴花名册", date(2026, 12, 5))
    '12月津贴.xlsx'
    """
    month = find_title_month(title, near)
    return move_title_to_month(text, month) if month else text
