"""Formatting dates for print, in Chinese and English."""

from __future__ import annotations

from datetime import date


def format_chinese_date(day: date) -> str:
    """Format a date in Chinese, with its year.

    Examples
    --------
    >>> format_chinese_date(date(2026, 12, 3))
    '2026年12月3日'

    """
    return f"{day.year}年{day.month}月{day.day}日"


def format_short_chinese_date(day: date, seen_from: date) -> str:
    """Format a date in Chinese, omitting the year if it is the year of `seen_from`.

    Examples
    --------
    >>> format_short_chinese_date(date(2026, 12, 3), date(2026, 11, 24))
    '12月3日'
    >>> format_short_chinese_date(date(2027, 1, 4), date(2026, 12, 24))
    '2027年1月4日'

    """
    return f"{day.month}月{day.day}日" if day.year == seen_from.year else format_chinese_date(day)


MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")


def format_english_date(day: date) -> str:
    """Format a date in English, with an abbreviated month.

    Examples
    --------
    >>> format_english_date(date(2026, 12, 3))
    '3 Dec 2026'

    """
    return f"{day.day} {MONTHS[day.month - 1]} {day.year}"


def format_chinese_weekday(day: date) -> str:
    """Return the Chinese name of a date's day of the week.

    Examples
    --------
    >>> format_chinese_weekday(date(2026, 12, 3))
    '星期四'

    """
    return "星期" + "一二三四五六日"[day.weekday()]
