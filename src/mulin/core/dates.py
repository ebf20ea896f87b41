"""Local days and calendar months. Times are stored in UTC; days are those of Asia/Shanghai."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import date, datetime, time, timedelta
from zoneinfo import ZoneInfo

from dateutil.relativedelta import relativedelta

ZONE = ZoneInfo("Asia/Shanghai")
_FIRST_DAYS_OF_MONTH = 7
MONTH = "month"
YEAR = "year"
UNKNOWN = "unknown"
_ISO_LENGTHS = {MONTH: 7, YEAR: 4, UNKNOWN: 0}


class RoughDate(date):
    """A date of which only the month or the year is known, or nothing. `with_precision` makes one.

    It is stored and compared as a day, by default its period's first, and shown only as far as it is known.
    A model keeps the precision in a column beside the day.
    """

    precision = ""  # so a day that is computed from a rough one is an ordinary day


def with_precision(day: date, precision: str) -> date:
    """Return a day that is known only to the `MONTH` or `YEAR`, or is `UNKNOWN`; "" means to the day."""
    if not precision:
        return day

    rough_date = RoughDate(day.year, day.month, day.day)
    rough_date.precision = precision
    return rough_date


UNKNOWN_DAY = with_precision(date(1900, 1, 1), UNKNOWN)  # before every day that can be entered


def get_precision(day: object) -> str:
    """Return how roughly a date is known; "" for an exact one, and for what is no date."""
    return day.precision if isinstance(day, RoughDate) else ""


def to_period_end(day: date) -> date:
    """Return a month or a year as its last day, and any other date as it is."""
    precision = get_precision(day)
    if precision == MONTH:
        return with_precision(last_day_of_month(day), MONTH)
    if precision == YEAR:
        return with_precision(date(day.year, 12, 31), YEAR)
    return day


def format_iso_date(day: date) -> str:
    """Format as much of a date or datetime as is known.

    >>> [format_iso_date(with_precision(date(2021, 3, 1), precision)) for precision in ("", MONTH, YEAR, UNKNOWN)]
    ['2021-03-01', '2021-03', '2021', '']
    """
    return day.isoformat()[: _ISO_LENGTHS.get(get_precision(day))]


def to_local_date(at: datetime) -> date:
    """Return the date of a datetime in Shanghai."""
    return at.astimezone(ZONE).date()


def to_optional_local_date(at: datetime | None) -> date | None:
    """Return the date of a datetime in Shanghai, or None for None."""
    return to_local_date(at) if at else None


def to_local_time(at: datetime) -> datetime:
    """Convert a datetime to Shanghai time."""
    return at.astimezone(ZONE)


def drop_unknown_time(at: datetime) -> date:
    """Return a moment as it is, or only its day at midnight, which is stored when just the day was entered."""
    day = to_local_date(at)
    return day if at == start_of_day(day) else at


def to_act_moment(day: date | None, now: datetime) -> datetime:
    """Return the moment of an act for which at most a day was entered: now for today, else that day's midnight."""
    if day is None or day == to_local_date(now):
        return now
    return start_of_day(day)


def start_of_day(day: date) -> datetime:
    """Return the local midnight at which a day begins."""
    return datetime.combine(day, time(), tzinfo=ZONE)


def end_of_day(day: date) -> datetime:
    """Return the local midnight at which a day ends."""
    return start_of_day(day + timedelta(days=1))


def to_deadline_day(end: datetime) -> date:
    """Return the day on which a deadline falls; midnight belongs to the day that it ends."""
    return to_local_date(end - timedelta(microseconds=1))


def add_months(day: date, months: int) -> date:
    """Return the same day some months later, or that month's last day if it is shorter.

    >>> add_months(date(2024, 1, 31), 1).isoformat(), add_months(date(2024, 2, 29), -12).isoformat()
    ('2024-02-29', '2023-02-28')
    """
    shifted_day: date = day + relativedelta(months=months)
    return shifted_day


def advance_year_in_title(title: str, old_day: date, new_day: date) -> str:
    """Return a copy's title: where it names the year of the original, it names that of the copy.

    >>> advance_year_in_title("2026—2027年手机班，限2000人", date(2026, 9, 5), date(2027, 9, 4))
    '2027—2028年手机班，限2000人'
    """
    years_later = round((new_day - old_day).days / 365)
    near_years = "|".join(str(old_day.year + step) for step in (-1, 0, 1))
    return re.sub(rf"(?<!\d)(?:{near_years})(?!\d)", lambda year: str(int(year[0]) + years_later), title)


def compute_yearly_repeat(day: date, today: date) -> date:
    """Return the same weekday nearest to a day's anniversary, in the first later year in which that is still to come.

    >>> compute_yearly_repeat(date(2026, 10, 17), today=date(2027, 9, 1))
    datetime.date(2027, 10, 16)
    """
    years = 1
    while True:
        weeks = round((add_months(day, 12 * years) - day).days / 7)
        repeat = day + timedelta(weeks=weeks)
        if repeat > today:
            return repeat
        years += 1


def shift_month(day: date, months: int) -> date:
    """Return the first day of the month that lies `months` after the month of a day.

    >>> shift_month(date(2026, 12, 16), 1), shift_month(date(2026, 1, 31), -1)
    (datetime.date(2027, 1, 1), datetime.date(2025, 12, 1))
    """
    return add_months(day.replace(day=1), months)


def last_day_of_month(day: date) -> date:
    """Return the last day of a day's month.

    >>> last_day_of_month(date(2028, 2, 3)).isoformat()
    '2028-02-29'
    """
    return shift_month(day, 1) - timedelta(days=1)


def choose_default_month(today: date, has_records: Callable[[date], bool]) -> date:
    """Return the first day of the month that a page shows when none is asked for.

    In its first week a month has next to nothing to show, so the page stays with the month before, unless that has
    nothing either. `has_records` is given a month's first day.

    >>> [choose_default_month(date(2027, 1, day), lambda first: True).isoformat() for day in (7, 8)]
    ['2026-12-01', '2027-01-01']
    """
    last_month = shift_month(today, -1)
    if today.day <= _FIRST_DAYS_OF_MONTH and has_records(last_month):
        return last_month
    return shift_month(today, 0)


def choose_default_year(today: date, has_records: Callable[[int], bool]) -> int:
    """Return the year that a page shows when none is asked for: in January the year before, if that has records.

    >>> [choose_default_year(day, lambda year: True) for day in (date(2027, 1, 31), date(2027, 2, 1))]
    [2026, 2027]
    """
    last_year = today.year - 1
    if today.month == 1 and has_records(last_year):
        return last_year
    return today.year
