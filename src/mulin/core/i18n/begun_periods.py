"""The mark of a week, month, quarter or year that has begun and not ended, so that nobody reads it as a whole one."""

from __future__ import annotations

from datetime import date

from django.utils.translation import gettext as _

from mulin.core.dates import last_day_of_month
from mulin.core.i18n.date_formats import format_short_date


def format_so_far(today: date) -> str:
    """Format the mark by itself, as in 截至1月1日."""
    return _("截至%(day)s") % {"day": format_short_date(today, today)}


def mark_begun_period(name: str, first: date, last: date, today: date) -> str:
    """Return a period's name, followed by the mark if today is one of its days."""
    if not first <= today <= last:
        return name
    return _("%(period)s（截至%(day)s）") % {"period": name, "day": format_short_date(today, today)}


def mark_begun_month(name: str, first: date, today: date) -> str:
    """Return the name of the month that begins on `first`, followed by the mark if it is this month."""
    return mark_begun_period(name, first, last_day_of_month(first), today)


def mark_begun_year(name: str, year: int, today: date) -> str:
    """Return a year's name, followed by the mark if it is this year."""
    return mark_begun_period(name, date(year, 1, 1), date(year, 12, 31), today)
