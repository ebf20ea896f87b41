"""Dates and times in words, for every page, paper and message.

A date names its year unless that is the year in which it is read; a full date always does. The `chinese` formats
are for texts that are stored or sent in Chinese, and the others follow the visitor's language.
"""

from __future__ import annotations

from datetime import date, datetime, time, timedelta

from django.utils import dateformat, timezone

from mulin.core.dates import UNKNOWN, YEAR, drop_unknown_time, get_precision, to_local_time
from mulin.core.i18n.language import is_english_active

_LAST_SECOND = time(23, 59, 59)
_ANOTHER_YEAR = date.min


def _to_wall_clock(at: datetime) -> datetime:
    return to_local_time(at) if timezone.is_aware(at) else at


def to_displayed_day(when: date) -> date:
    """Return a day as it is, and a moment as its local day."""
    return _to_wall_clock(when).date() if isinstance(when, datetime) else when


def _needs_year(day: date, seen_from: date | None) -> bool:
    return day.year != to_displayed_day(seen_from or timezone.now()).year


def format_chinese_date(on: date, seen_from: date | None = None) -> str:
    """Format a day in Chinese, with the year if it differs from that of `seen_from` (default: today).

    >>> [format_chinese_date(date(year, 6, 30), date(2026, 12, 22)) for year in (2026, 2029)]
    ['6月30日', '2029年6月30日']
    """
    day = to_displayed_day(on)
    precision = get_precision(day)
    if precision == UNKNOWN:
        return "不详"
    if precision:
        return f"{day.year}年" if precision == YEAR else f"{day.year}年{day.month}月"

    year = f"{day.year}年" if _needs_year(day, seen_from) else ""
    return f"{year}{day.month}月{day.day}日"


def _format_english_date(day: date, seen_from: date | None) -> str:
    precision = get_precision(day)
    if precision == UNKNOWN:
        return "Unknown"
    if precision:
        return dateformat.format(day, "Y" if precision == YEAR else "M Y")
    return dateformat.format(day, "j M Y" if _needs_year(day, seen_from) else "j M")


def format_short_date(day: date, seen_from: date | None = None) -> str:
    """Format a day like 11月24日, with the year if it differs from that of `seen_from` (default: today)."""
    if is_english_active():
        return _format_english_date(to_displayed_day(day), seen_from)
    return format_chinese_date(day, seen_from)


def format_full_date(day: date | str) -> str:
    """Format a day with its year, for a document that is kept; a text is an ISO date, as entries store it."""
    if isinstance(day, str):
        day = date.fromisoformat(day)
    return format_short_date(day, _ANOTHER_YEAR)


def format_full_chinese_date(day: date) -> str:
    """Format a day like 2026年11月24日."""
    return format_chinese_date(day, _ANOTHER_YEAR)


def format_chinese_day_range(first: date, last: date) -> str:
    """Format two days without repeating a year or month.

    >>> [format_chinese_day_range(date(2026, 12, 1), last) for last in (date(2026, 12, 28), date(2027, 1, 3))]
    ['2026年12月1日至28日', '2026年12月1日至2027年1月3日']
    """
    start = format_full_chinese_date(first)
    if first == last:
        return start
    if (first.year, first.month) == (last.year, last.month):
        return f"{start}至{last.day}日"
    return f"{start}至{format_chinese_date(last, seen_from=first)}"


def format_year_month(month: date) -> str:
    """Format a month like 2026年11月 or November 2026."""
    return dateformat.format(month, "F Y" if is_english_active() else "Y年n月")


def format_month(month: date) -> str:
    """Format a month like 11月 or Nov, for the axis of a chart or a calendar's leaf."""
    return dateformat.format(month, "M" if is_english_active() else "n月")


def format_weekday(day: date) -> str:
    """Format a day of the week like 星期二."""
    return dateformat.format(to_displayed_day(day), "l")


def format_day_with_weekday(day: date, *, with_year: bool = False) -> str:
    """Format a day like 11月24日 星期二 or Tuesday 24 Nov."""
    day_text = format_full_date(day) if with_year else format_short_date(day)
    weekday = format_weekday(day)
    return f"{weekday} {day_text}" if is_english_active() else f"{day_text} {weekday}"


def format_clock_time(at: datetime) -> str:
    """Format a time of day like 09:00."""
    return f"{_to_wall_clock(at):%H:%M}"


def format_time_range(starts: datetime, ends: datetime) -> str:
    """Format two times of day like 09:00–11:00."""
    return f"{format_clock_time(starts)}–{format_clock_time(ends)}"


def format_weekday_and_time(at: datetime, ends: datetime | None = None) -> str:
    """Format an appointment like 11月24日 星期二 09:00, or with its end like 11月24日 星期二 09:00–11:00."""
    hours = format_time_range(at, ends) if ends else format_clock_time(at)
    return f"{format_day_with_weekday(at)} {hours}"


def format_full_moment(value: date) -> str:
    """Format a day with its year, and with its time if it has one."""
    if isinstance(value, datetime):
        return f"{format_full_date(value)} {format_clock_time(value)}"
    return format_full_date(value)


def format_deadline(end: date | datetime | None) -> str:
    """Format a deadline as its last day, adding the time only if it expires before that day ends."""
    if not isinstance(end, datetime):
        return format_short_date(end) if end else ""

    local_end = to_local_time(end)
    # A deadline at midnight leaves no time on that day, so the day before is its last.
    if local_end.time() == time.min:
        return format_short_date(local_end - timedelta(days=1))
    if local_end.time() >= _LAST_SECOND:
        return format_short_date(local_end)

    return f"{format_short_date(local_end)} {format_clock_time(local_end)}"


def format_act_moment(moment: datetime) -> str:
    """Format when an act happened; one that was dated back stands at its midnight, and its hour is unknown."""
    return format_deadline(drop_unknown_time(moment))


def format_chinese_datetime(at: datetime, seen_from: date | None = None) -> str:
    """Format a moment as spoken Chinese, with weekday and part of the day.

    >>> [format_chinese_datetime(datetime(year, 10, 9, 19, 30), date(2026, 1, 1)) for year in (2026, 2027)]
    ['10月9日（星期五）晚上7点半', '2027年10月9日（星期六）晚上7点半']
    """
    at = _to_wall_clock(at)
    if at.hour < 12:
        part_of_day = "上午"
    elif at.hour < 18:
        part_of_day = "下午"
    else:
        part_of_day = "晚上"

    weekday = "一二三四五六日"[at.weekday()]
    hour = at.hour % 12 or 12
    minutes = {0: "", 30: "半"}.get(at.minute, f"{at.minute:02}分")
    return f"{format_chinese_date(at, seen_from)}（星期{weekday}）{part_of_day}{hour}点{minutes}"


def format_brief_time(when: date) -> str:
    """Format a near day or moment in Chinese without its year, for the 20 characters of a message template.

    >>> format_brief_time(date(2026, 3, 2)), format_brief_time(datetime(2026, 3, 2, 9, 0))
    ('3月2日', '3月2日9:00')
    """
    day_text = format_chinese_date(when, seen_from=when)
    if isinstance(when, datetime):
        return day_text + format_clock_time(when).removeprefix("0")
    return day_text
