"""Pure arithmetic of working days: weekdays, minus holidays, plus the weekend days worked to make up for them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta

from mulin.core.dates import to_deadline_day

SATURDAY = 5
ONE_DAY = timedelta(days=1)


@dataclass(frozen=True)
class WorkingCalendar:
    """The holidays and make-up working days, and the years for which they are known.

    In a year that is not known every Monday to Friday counts as worked; `list_unknown_years` names those years.
    """

    days: Mapping[date, bool] = field(default_factory=dict)
    years: frozenset[int] = frozenset()
    names: Mapping[date, str] = field(default_factory=dict, compare=False)

    def is_holiday(self, day: date) -> bool:
        """Return whether a day was declared a day off; an ordinary weekend was not."""
        return self.days.get(day) is False

    def postpone_day(self, day: date) -> date:
        """Return the first working day after a holiday, and any other day as it is.

        >>> WorkingCalendar({date(2027, 1, 1): False}).postpone_day(date(2027, 1, 1))
        datetime.date(2027, 1, 4)
        """
        return self.add_working_days(day, 1) if self.is_holiday(day) else day

    def postpone_deadline(self, deadline: datetime) -> datetime:
        """Move a deadline that ends on a holiday to the same hour of the next working day."""
        last_day = to_deadline_day(deadline)
        return deadline + (self.postpone_day(last_day) - last_day)

    def list_weekly_days(self, first: date, count: int, *, skips_holidays: bool) -> list[date]:
        """Return `count` days a week apart; a skipped holiday makes the series a week longer."""
        days: list[date] = []
        day = first
        while len(days) < count:
            if not (skips_holidays and self.is_holiday(day)):
                days.append(day)
            day += timedelta(weeks=1)
        return days

    def is_working_day(self, day: date) -> bool:
        """Return whether offices work on the day.

        >>> WorkingCalendar({date(2026, 10, 1): False, date(2026, 10, 10): True}).is_working_day(date(2026, 10, 10))
        True
        """
        return self.days.get(day, day.weekday() < SATURDAY)

    def add_working_days(self, day: date, count: int) -> date:
        """Return the `count`-th working day after a day, or the day itself if `count` is zero.

        >>> WorkingCalendar().add_working_days(date(2026, 3, 6), 1)
        datetime.date(2026, 3, 9)
        """
        while count > 0:
            day += ONE_DAY
            if self.is_working_day(day):
                count -= 1
        return day

    def subtract_working_days(self, day: date, count: int) -> date:
        """Return the `count`-th working day before a day, or the day itself if `count` is zero.

        >>> WorkingCalendar().subtract_working_days(date(2026, 3, 9), 1)
        datetime.date(2026, 3, 6)
        """
        while count > 0:
            day -= ONE_DAY
            if self.is_working_day(day):
                count -= 1
        return day

    def count_working_days(self, first: date, last: date) -> int:
        """Count the working days from `first` to `last` inclusive; 0 if `last` is earlier."""
        days = (first + timedelta(days=offset) for offset in range((last - first).days + 1))
        return sum(self.is_working_day(day) for day in days)

    def list_unknown_years(self, first: date, last: date) -> list[int]:
        """Return the years between two days whose holidays are not known."""
        return [year for year in range(first.year, last.year + 1) if year not in self.years]
