"""Deadline arithmetic (时限): computing, pausing and resuming deadlines, their nearness, and escalation.

Hours run continuously. Days are calendar days: a due day ends at local midnight and is never computed
from hours.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from enum import StrEnum

from mulin.core.dates import end_of_day, to_deadline_day, to_local_date
from mulin.core.records.workdays import WorkingCalendar

FIRST_RESPONSE_TIME = timedelta(hours=24)  # a worker responds to a new voice within a day; local default
WEEKDAYS = WorkingCalendar()
COMMUNITY = 1
OFFICE = 2
LEADERS = 3
STEPS = (COMMUNITY, OFFICE, LEADERS)  # of escalation
LEADERS_SUFFIX = "领导班子"  # follows the office's name in the register


@dataclass(frozen=True)
class TimeAllowance:
    """The time allowed for a matter: whole hours, or whole days or working days ending at midnight."""

    hours: int = 0
    days: int = 0
    working_days: int = 0


class DeadlineNearness(StrEnum):
    """The nearness of a deadline: none, far, soon or overdue."""

    NONE = "none"
    FAR = "far"
    SOON = "soon"
    LATE = "late"


def add_time_allowance(start: datetime, allowance: TimeAllowance, calendar: WorkingCalendar = WEEKDAYS) -> datetime:
    """Return the deadline for a start time and allowance; the starting day is not counted."""
    if allowance.hours:
        return start + timedelta(hours=allowance.hours)
    if allowance.working_days:
        return end_of_day(calendar.add_working_days(to_local_date(start), allowance.working_days))
    return end_of_day(to_local_date(start) + timedelta(days=allowance.days))


def count_pause_days(at: datetime, until: date) -> int:
    """Count the days of a pause from a moment to the end of the day `until`."""
    return (until - to_local_date(at)).days + 1


def count_elapsed_pause_days(paused_at: datetime, at: datetime) -> int:
    """Count the days used by a pause that was ended early."""
    return (to_local_date(at) - to_local_date(paused_at)).days


def _is_at_midnight(deadline: datetime) -> bool:
    """Return whether a deadline lies at the end of a day, as one in days does and one in hours does not."""
    return end_of_day(to_deadline_day(deadline)) == deadline


def extend_deadline_for_pause(
    end: datetime, *, at: datetime, until: date, working: WorkingCalendar | None = None
) -> datetime:
    """Return a deadline extended by a pause from `at` to the end of the day `until`.

    A deadline at midnight moves by whole days (working days, if a calendar is given); one in hours moves by
    the exact time.
    """
    if not _is_at_midnight(end):
        return end + (end_of_day(until) - at)
    if working is not None:
        paused_working_days = working.count_working_days(to_local_date(at), until)
        return end_of_day(working.add_working_days(to_deadline_day(end), paused_working_days))
    return end_of_day(to_deadline_day(end) + timedelta(days=count_pause_days(at, until)))


def compute_resumed_deadline(
    unpaused: datetime, *, paused_at: datetime, at: datetime, working: WorkingCalendar | None = None
) -> datetime:
    """Return the deadline after a pause is ended early at `at`; `unpaused` is the deadline without the pause."""
    if not _is_at_midnight(unpaused):
        return unpaused + (at - paused_at)
    if working is not None:
        last_paused_day = to_local_date(at) - timedelta(days=1)
        paused_working_days = working.count_working_days(to_local_date(paused_at), last_paused_day)
        return end_of_day(working.add_working_days(to_deadline_day(unpaused), paused_working_days))
    return end_of_day(to_deadline_day(unpaused) + timedelta(days=count_elapsed_pause_days(paused_at, at)))


def shift_deadline_to_new_start(end: datetime, *, was: datetime, now: datetime) -> datetime:
    """Shift the deadline `end` because the clock now runs from another start time.

    `was` is the standard deadline from the old start, and `now` is the one from the new start (it is not the current
    time). `end` moves by their difference, so time added by pauses is kept. For example, if `was` is 10 March, `now`
    is 8 March and a pause has moved `end` to 13 March, the result is 11 March.
    """
    old_standard_due, new_standard_due = was, now
    if not _is_at_midnight(end):
        return end + (new_standard_due - old_standard_due)
    shift = to_deadline_day(new_standard_due) - to_deadline_day(old_standard_due)
    return end_of_day(to_deadline_day(end) + shift)


def extend_legacy_deadline(end: datetime, *, at: datetime, until: date) -> datetime:
    """Extend a deadline by a pause's exact duration, for old entries that store no deadline of their own."""
    return end + (end_of_day(until) - at)


def shorten_legacy_deadline(end: datetime, *, at: datetime, until: date) -> datetime:
    """Shorten a deadline by the unused part of a pause, for old entries that store no deadline of their own."""
    return end - (end_of_day(until) - at)


def classify_deadline(end: datetime | None, *, start: datetime, now: datetime) -> DeadlineNearness:
    """Classify a deadline: overdue from its very second, soon in the last fifth of the time or the last hour."""
    if end is None:
        return DeadlineNearness.NONE
    if now >= end:
        return DeadlineNearness.LATE
    warning = max((end - start) / 5, timedelta(hours=1))
    return DeadlineNearness.SOON if end - now <= warning else DeadlineNearness.FAR


def is_escalation_due(due: datetime | None, steps_taken: int, hours: Sequence[int], *, now: datetime) -> bool:
    """Return whether the next escalation step is due; `hours` gives the hours overdue for each step.

    >>> from datetime import UTC
    >>> noon = datetime(2026, 3, 2, 4, tzinfo=UTC)
    >>> is_escalation_due(noon, 0, (24, 72, 168), now=noon + timedelta(hours=24))
    True
    >>> is_escalation_due(noon, 1, (24, 72, 168), now=noon + timedelta(hours=24))
    False
    """
    if due is None or steps_taken >= len(hours):
        return False
    return now >= due + timedelta(hours=hours[steps_taken])
