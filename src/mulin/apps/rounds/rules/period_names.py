"""The names that are proposed for a table's periods (期); they are stored, and so Chinese in any language."""

from __future__ import annotations

import re
from collections.abc import Collection
from datetime import date

LONGEST_PERIOD_NAME = 20
_MONTHS_A_YEAR = 12
_QUARTERS_A_YEAR = 4
_PART_OF_YEAR = re.compile(r"(?:(?P<year>\d{4})年)?(?P<start>第?)(?P<number>\d\d?)(?P<unit>月份?|季度)")
_LAST_NUMBER = re.compile(r"\d+(?=\D*$)")


def name_period(day: date, months: int = 1) -> str:
    """Return the name of the month, quarter or year in which a day lies.

    >>> [name_period(date(2027, 5, 20), months) for months in (1, 3, 12)]
    ['2027年5月', '2027年第2季度', '2027年']
    """
    if months == 1:
        return f"{day.year}年{day.month}月"
    return f"{day.year}年" if months == _MONTHS_A_YEAR else f"{day.year}年第{(day.month - 1) // months + 1}季度"


def propose_next_name(name: str) -> str:
    """Return the name that follows another, or "" if it has no number to count on.

    >>> [propose_next_name(name) for name in ("2月", "12月", "2026年12月", "2026年第4季度", "第9批", "春节")]
    ['3月', '1月', '2027年1月', '2027年第1季度', '第10批', '']
    """
    if match := _PART_OF_YEAR.fullmatch(name):
        parts_a_year = _QUARTERS_A_YEAR if match["unit"] == "季度" else _MONTHS_A_YEAR
        added_years, position = divmod(int(match["number"]), parts_a_year)
        year = f"{int(match['year']) + added_years}年" if match["year"] else ""
        return f"{year}{match['start']}{position + 1}{match['unit']}"

    next_name, count = _LAST_NUMBER.subn(lambda number: str(int(number[0]) + 1), name)
    return next_name if count else ""


def make_name_distinct(name: str, taken_names: Collection[str]) -> str:
    """Return a name, with a number after it if another period has it."""
    candidates = (name, *(f"{name}（{number}）" for number in range(2, len(taken_names) + 2)))
    return next(candidate for candidate in candidates if candidate not in taken_names)
