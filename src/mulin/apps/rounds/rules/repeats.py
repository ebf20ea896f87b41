"""When a repeating hand-out (分派) opens the next period, and what is due then. Periods follow the calendar."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta

from django.utils.translation import gettext_lazy

from mulin.apps.rounds.rules.column_types import CHOICE_TYPES, PHOTO
from mulin.apps.rounds.rules.columns import Column
from mulin.core.dates import add_months
from mulin.core.questions import LONGEST_LABEL, TEXT

REPEATS = {
    0: gettext_lazy("只做这一次"),
    1: gettext_lazy("每月一次"),
    3: gettext_lazy("每季度一次"),
    12: gettext_lazy("每年一次"),
}
LAST_PERIOD_KEY = "last_period"
_ONE_DAY = timedelta(days=1)


def compute_opening_day(due_on: date, months: int) -> date:
    """Return the first day of the month, quarter or year after that of a deadline.

    >>> [str(compute_opening_day(date(2027, 5, 25), months)) for months in (1, 3, 12)]
    ['2027-06-01', '2027-07-01', '2028-01-01']
    """
    first_month = (due_on.month - 1) // months * months + 1
    return add_months(date(due_on.year, first_month, 1), months)


def shift_deadline(due_on: date, months: int) -> date:
    """Return a deadline some months later; a month's last day stays the last.

    >>> [str(shift_deadline(day, 1)) for day in (date(2027, 2, 25), date(2027, 2, 28))]
    ['2027-03-25', '2027-03-31']
    """
    is_last_day = (due_on + _ONE_DAY).day == 1
    return add_months(due_on + _ONE_DAY, months) - _ONE_DAY if is_last_day else add_months(due_on, months)


def count_months_to_next(due_on: date, months: int, today: date) -> int:
    """Return by how many months the next period is later; periods that are over already are left out.

    >>> [count_months_to_next(date(2027, 1, 25), 1, day) for day in (date(2027, 1, 20), date(2027, 4, 2))]
    [1, 3]
    """
    shift = months
    while compute_opening_day(add_months(due_on, shift), months) <= today:
        shift += months
    return shift


def build_last_period_column(column: Column) -> Column | None:
    """Return the column that shows what another held in the period before (上期), if its cells can be shown so."""
    if column.fact or column.kind == PHOTO or column.key == LAST_PERIOD_KEY:
        return None

    shown = Column(LAST_PERIOD_KEY, column.kind, f"上期{column.label}"[:LONGEST_LABEL], secret=column.secret)
    return replace(shown, kind=TEXT) if column.kind in CHOICE_TYPES else shown
