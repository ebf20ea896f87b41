"""Giving a year to a file's days such as 3月5日. The nearest day would not do: a log reaches back a whole year."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from datetime import date
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.parsing.days import parse_month_and_day

_YEAR = re.compile(r"(?<!\d)20\d\d(?!\d)")
_TITLE_YEAR = re.compile(r"(?<!\d)(20\d\d) ?年(?! ?\d+ ?月 ?\d+ ?日)")  # not that of the day on which it was signed
_MAY_LACK_ZERO = re.compile(r"\d\d?\.[123]")  # a spreadsheet stores 3.10 as 3.1
_KEPT_ZERO = re.compile(r"\d\d?\.[123]0")
_JULY = 7
_WINTER_MONTHS = frozenset({10, 11, 12, 1, 2, 3})
_YEARS_BACK = 5
_FUTURE_WEIGHT = 4  # records reach further back than plans reach ahead


class YearSpan(NamedTuple):
    """Twelve months, from January or from July."""

    year: int
    first_month: int

    @property
    def key(self) -> str:
        """The span's value in a form."""
        return f"{self.year}-{self.first_month}"

    @property
    def label(self) -> str:
        """The span in words."""
        if self.first_month == 1:
            return _("%(year)s 年") % {"year": self.year}
        return _("%(year)s 年 7 月至次年 6 月") % {"year": self.year}

    def find_year(self, month: int) -> int:
        """Return the year in which the span has this month."""
        return self.year + (month < self.first_month)


def list_year_spans(title: str, today: date) -> list[YearSpan]:
    """Return the spans among which the user chooses."""
    years = {*range(today.year - _YEARS_BACK, today.year + 2), *map(int, _YEAR.findall(title))}
    return [YearSpan(year, month) for year in sorted(years) for month in (1, _JULY)]


def propose_year_span(texts: Sequence[str], title: str, today: date) -> YearSpan | None:
    """Return the likeliest span of the days without a year, by the title or else by today; None if there are none."""
    months = [day[0] for day in map(parse_month_and_day, texts) if day]
    if not months:
        return None

    crosses_new_year = _WINTER_MONTHS.issuperset(months) and months[0] > _JULY > months[-1]
    spans = [span for span in list_year_spans(title, today) if (span.first_month == _JULY) == crosses_new_year]
    named_years = set(map(int, _TITLE_YEAR.findall(title)))

    def rank_span(span: YearSpan) -> tuple[bool, int]:
        distances = [12 * (span.find_year(month) - today.year) + month - today.month for month in set(months)]
        remoteness = sum(max(-distance, _FUTURE_WEIGHT * distance) for distance in distances)
        return named_years.isdisjoint(map(span.find_year, months)), remoteness

    return min(spans, key=rank_span)


def complete_days(texts: Collection[str], span: YearSpan) -> dict[str, date]:
    """Return the day of each of a column's texts that lacks only its year."""
    keeps_zeros = any(map(_KEPT_ZERO.fullmatch, texts))
    days = {}
    for text in texts:
        month_and_day = parse_month_and_day(text)
        if month_and_day and (keeps_zeros or not _MAY_LACK_ZERO.fullmatch(text)):
            month, day = month_and_day
            with suppress(ValueError):
                days[text] = date(span.find_year(month), month, day)
    return days
