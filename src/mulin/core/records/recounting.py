"""Counting running deadlines anew after the working calendar has changed."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from itertools import pairwise
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.i18n.date_formats import format_short_date
from mulin.core.records.calendar import build_working_calendar
from mulin.core.records.models import CalendarDay
from mulin.core.records.workdays import WorkingCalendar

_RECENT = timedelta(days=30)  # a computer may be switched off for the holidays right after a change


@dataclass(frozen=True)
class CalendarChange:
    """The working calendar as it is, and as it was before each recent change."""

    current: WorkingCalendar
    earlier: tuple[WorkingCalendar, ...] = ()

    def recount[Deadline: (date, datetime)](
        self, due: Deadline, count: Callable[[WorkingCalendar], Deadline], earliest: Deadline
    ) -> Deadline:
        """Count a deadline by the current calendar, if it was counted by an earlier one.

        One that came about otherwise stays. So does one that would end before `earliest`: nobody becomes overdue.
        """
        if all(count(calendar) != due for calendar in self.earlier):
            return due

        new_due = count(self.current)
        return new_due if new_due >= earliest else due


def find_calendar_change(now: datetime) -> CalendarChange | None:
    """Return the calendar with its recent versions, or None if it has not changed lately."""
    since = now - _RECENT
    if not CalendarDay.objects.filter(set_at__range=(since, now)).exists():
        return None

    rows = list(CalendarDay.objects.order_by("pk"))
    earlier = []
    for index, (previous, row) in enumerate(pairwise(rows), start=1):
        begins_change = (row.set_at, row.source) != (previous.set_at, previous.source)
        if begins_change and row.set_at >= since:
            earlier.append(build_working_calendar(rows[:index]))
    return CalendarChange(build_working_calendar(rows), tuple(earlier))


def describe_recount(payload: dict[str, Any]) -> tuple[str, str]:
    """Return the headline and text of a register entry that moves a deadline from "was" to "due"."""
    days = {name: format_short_date(date.fromisoformat(payload[name])) for name in ("was", "due")}
    return _("放假安排有变，期限由 %(was)s 调整为 %(due)s") % days, ""
