"""A calendar month as a value object, without database or clock."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date, datetime

from mulin.apps.voice.rules.rates import list_months_backwards_from
from mulin.core.dates import start_of_day

FIRST_YEAR = 2000
LAST_YEAR = 2999
MONTHS = 12


@dataclass(frozen=True)
class Month:
    """A calendar month, optionally restricted to one place; `number` is written like 202610."""

    number: int
    place: str = ""

    @property
    def first(self) -> date:
        """Return the month's first day.

        >>> Month(202610).first
        datetime.date(2026, 10, 1)
        """
        year, month = divmod(self.number, 100)
        return date(year, month, 1)

    @property
    def following(self) -> int:
        """Return the number of the next month.

        >>> Month(202612).following, Month(202610).following
        (202701, 202611)
        """
        year, month = divmod(self.number, 100)
        return (year + 1) * 100 + 1 if month == MONTHS else self.number + 1

    @property
    def before(self) -> int:
        """Return the number of the previous month."""
        _this_month, previous_month = list_months_backwards_from(self.number, 2)
        return previous_month

    @property
    def compared(self) -> tuple[Month, Month]:
        """Return the months to compare with, in the same place: the previous one, and the same one a year ago.

        >>> [month.number for month in Month(202601).compared]
        [202512, 202501]
        """
        return Month(self.before, self.place), Month(self.number - 100, self.place)

    @property
    def start(self) -> datetime:
        """Return the midnight at which the month starts."""
        return start_of_day(self.first)

    @property
    def end(self) -> datetime:
        """Return the midnight at which the next month starts."""
        return start_of_day(Month(self.following).first)

    @property
    def text(self) -> str:
        """Return the month as written in URLs.

        >>> Month(202610).text
        '2026-10'
        """
        return f"{self.first:%Y-%m}"


def parse_month(text: str) -> int:
    """Parse a month such as "2026-10" into its number, or return 0 if it is invalid.

    >>> parse_month("2026-10"), parse_month("2026-13"), parse_month("x")
    (202610, 0, 0)
    """
    match = re.fullmatch(r"([0-9]{4})-([0-9]{2})", text)
    if match is None:
        return 0

    year, month = match.groups()
    is_in_range = FIRST_YEAR <= int(year) <= LAST_YEAR and 1 <= int(month) <= MONTHS
    return int(year + month) if is_in_range else 0
