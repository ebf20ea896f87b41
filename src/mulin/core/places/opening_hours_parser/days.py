"""Collecting the days that opening hours name. A day is a number, from 0 for Monday to 6 for Sunday."""

from __future__ import annotations

from mulin.core.places.opening_hours import SHORT
from mulin.core.places.opening_hours_parser.errors import UnparsableHoursError

EVERY_DAY = range(7)
_WORKING_DAYS = range(5)
_WEEKEND = range(5, 7)
_DAY_SETS_BY_NAME = {
    **dict.fromkeys(("每天", "每日", "天天", "全年无休", "全年", "every day", "daily"), EVERY_DAY),
    **dict.fromkeys(("工作日", "法定工作日"), _WORKING_DAYS),
    **dict.fromkeys(("周末", "双休日"), _WEEKEND),
}
_DAYS_BY_ENGLISH_PREFIX = {abbreviation.lower(): day for day, abbreviation in enumerate(SHORT)}  # "mo" for Monday
# A Chinese weekday ends in its number: Monday is 周一 or 周1. Sunday also ends in 日 or 天.
_DAYS_BY_CHINESE_ENDING = {"一": 0, "二": 1, "三": 2, "四": 3, "五": 4, "六": 5, "日": 6, "天": 6}
_DAYS_BY_CHINESE_ENDING |= {str(day + 1): day for day in EVERY_DAY}


class DayCollector:
    """The days that have been named and not yet given their hours or closed."""

    def __init__(self) -> None:
        self.days: list[int] = []
        self.says_daily = False  # the days were named by a word such as 每天 (every day)
        self._count_before_exception = 0  # how many of `days` stand before a bracket or 除 (except)

    def add_day_set(self, name: str) -> None:
        """Add the days of a word such as 周末 (weekend)."""
        day_set = _DAY_SETS_BY_NAME[name]
        self.days += day_set
        if day_set == EVERY_DAY:
            self.says_daily = True

    def add_weekday(self, name: str, *, ends_range: bool) -> None:
        """Add a weekday and, if it ends a range, the days between the last one and it."""
        # A bare numeral is a weekday only after another day, as in 周一、六. Alone, it is a day of the lunar month.
        is_bare_numeral = len(name) == 1
        if is_bare_numeral and not self.days:
            raise UnparsableHoursError

        day = _parse_weekday(name)
        if ends_range and self.days:
            self.days += _list_days_after(self.days[-1], until=day)
        else:
            self.days.append(day)

    def begin_exception(self) -> None:
        """Note that the days named from here on may be an exception to those named so far."""
        self._count_before_exception = len(self.days)

    def end_exception(self) -> None:
        """Note that the days named so far are one list again."""
        self._count_before_exception = 0

    def take_last_named_days(self, *, mentions_holidays: bool) -> list[int]:
        """Remove and return the days that "closed" or "as usual" is about.

        In "Mon-Fri (Wed closed) 9-17" that is Wednesday, and Monday to Friday stay to await their hours. They also
        stay in "Mon-Fri (holidays closed) 9-17". In "Mon (closed)" the bracket has no subject, so Monday is meant.
        """
        exception_names_days = len(self.days) > self._count_before_exception
        exception_has_subject = exception_names_days or mentions_holidays
        staying_count = self._count_before_exception if exception_has_subject else 0

        taken_days = self.days[staying_count:]
        self.days = self.days[:staying_count]
        if not self.days:
            self.says_daily = False
        self.end_exception()

        return taken_days

    def clear(self) -> None:
        """Forget the days, once they have been used."""
        self.days = []
        self.says_daily = False
        self.end_exception()


def _parse_weekday(name: str) -> int:
    if name.isascii():
        return _DAYS_BY_ENGLISH_PREFIX[name[:2]]
    return _DAYS_BY_CHINESE_ENDING[name[-1]]


def _list_days_after(day: int, *, until: int) -> list[int]:
    """Return the days that follow one day up to another; after Saturday until Monday, they are Sunday and Monday."""
    days = [(day + 1) % 7]
    while days[-1] != until:
        days.append((days[-1] + 1) % 7)
    return days
