"""The weeks, months, quarters and years for which the work log and the summary are asked."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import parsing
from mulin.core.dates import add_months
from mulin.core.groups.actions import require_plausible_year
from mulin.core.i18n.begun_periods import mark_begun_period
from mulin.core.i18n.date_formats import format_chinese_day_range
from mulin.core.i18n.language import is_english_active
from mulin.core.refusals import require

WEEK = "week"
MONTH = "month"
QUARTER = "quarter"
YEAR = "year"
MONTHS = {MONTH: 1, QUARTER: 3, YEAR: 12}
QUARTER_NUMERALS = "一二三四"
PERIOD_PARAMETERS = ("period", "from", "to")

PERIOD_LABELS = {
    WEEK: gettext_lazy("本周"),
    "last_week": gettext_lazy("上周"),
    MONTH: gettext_lazy("本月"),
    "last_month": gettext_lazy("上月"),
    QUARTER: gettext_lazy("本季度"),
    "last_quarter": gettext_lazy("上季度"),
    YEAR: gettext_lazy("今年"),
    "last_year": gettext_lazy("去年"),
}


@dataclass(frozen=True)
class Period:
    """A range of days, both ends included; `unit` is empty for days that were chosen freely."""

    first: date
    last: date
    unit: str = ""

    @property
    def name(self) -> str:
        """Return the period's name in Chinese, for titles and file names.

        >>> [get_period_of_day(date(2026, 12, 28), unit).name for unit in (WEEK, MONTH, QUARTER, YEAR)]
        ['2026年12月28日至2027年1月3日', '2026年12月', '2026年第四季度', '2026年']
        """
        year = f"{self.first.year}年"
        if self.unit == YEAR:
            return year
        if self.unit == QUARTER:
            quarter_index = (self.first.month - 1) // MONTHS[QUARTER]
            return f"{year}第{QUARTER_NUMERALS[quarter_index]}季度"
        if self.unit == MONTH:
            return f"{year}{self.first.month}月"
        return format_chinese_day_range(self.first, self.last)

    @property
    def title(self) -> str:
        """Return the period's name in the user's language."""
        return f"{self.first:%Y-%m-%d} – {self.last:%Y-%m-%d}" if is_english_active() else self.name

    def format_title_so_far(self, today: date) -> str:
        """Return the title, marked if the period has not ended; chosen days that end today say so themselves."""
        if not self.unit and self.last == today:
            return self.title
        return mark_begun_period(self.title, self.first, self.last, today)

    @property
    def query(self) -> dict[str, str]:
        """Return the query parameters that ask for this period on any later day."""
        return {"from": self.first.isoformat(), "to": self.last.isoformat()}

    @property
    def previous(self) -> Period | None:
        """Return the week, month, quarter or year before this one."""
        return get_period_of_day(self.first - timedelta(days=1), self.unit) if self.unit else None


def get_period_of_day(day: date, unit: str) -> Period:
    """Return the week (from Monday), month, quarter or year that contains a day."""
    if unit == WEEK:
        monday = day - timedelta(days=day.weekday())
        return Period(monday, monday + timedelta(days=6), WEEK)

    months = MONTHS[unit]
    earlier_periods_in_year = (day.month - 1) // months
    first = date(day.year, earlier_periods_in_year * months + 1, 1)
    return Period(first, add_months(first, months) - timedelta(days=1), unit)


def get_named_period(name: str, today: date) -> Period:
    """Return the period for a key of `PERIOD_LABELS`."""
    period = get_period_of_day(today, name.removeprefix("last_"))
    if name.startswith("last_"):
        return period.previous or period
    return period


def build_period(first: date, last: date) -> Period:
    """Return the period of these days, recognising a whole week, month, quarter or year."""
    for unit in (WEEK, *MONTHS):
        whole_period = get_period_of_day(first, unit)
        if (whole_period.first, whole_period.last) == (first, last):
            return whole_period
    return Period(first, last)


def is_period_requested(query: Mapping[str, Any]) -> bool:
    """Return whether a query names a period or days."""
    return any(query.get(name) for name in PERIOD_PARAMETERS)


def parse_requested_period(query: Mapping[str, Any], today: date) -> Period:
    """Return the period of `?from=&to=` or `?period=`, by default this month; refuse days that cannot be read."""
    if not (query.get("from") or query.get("to")):
        name = query.get("period", "")
        if name not in PERIOD_LABELS:
            name = MONTH
        return get_named_period(name, today)

    last = parsing.parse_typed_date(query["to"]) if query.get("to") else today
    first = parsing.parse_typed_date(query["from"]) if query.get("from") else date(last.year, 1, 1)
    require_plausible_year(first)
    require_plausible_year(last)
    require(first <= last, _("结束日期不能早于开始日期。"))
    return build_period(first, last)
