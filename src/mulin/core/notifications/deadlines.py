"""The shared rule for how long a notified person has to answer, collect or return. See docs/deadlines.md."""

from __future__ import annotations

import math
from dataclasses import dataclass
from datetime import datetime, timedelta

from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.notifications.actions import MANUAL_CHANNELS
from mulin.core.notifications.models import Notification
from mulin.core.places.models import Facility
from mulin.core.places.open_days import OpenDays

HOUR = timedelta(hours=1)
OFFICE_CLOSES = 17 * HOUR


@dataclass(frozen=True)
class TimeAllowance:
    """A period of `days` after the day of notification, and at least `working_days` if a worker must call.

    It ends at midnight, or if `hourly` at the full hour.
    """

    days: int
    working_days: int = 0
    hourly: bool = False


def compute_response_deadline(
    allowance: TimeAllowance,
    told_at: datetime,
    *,
    rung: bool = False,
    place: Facility | None = None,
    latest: datetime | None = None,
    open_days: OpenDays | None = None,
) -> datetime:
    """Return the moment at which a notified person's time allowance ends.

    `rung` means that a worker tells the person by telephone. The last day is one on which `place` is open.
    `latest` is the time of the event itself, which no deadline outlasts. To compute many deadlines, pass the same
    `open_days`.
    """
    open_days = open_days or OpenDays()
    told_on = to_local_date(told_at)
    day = told_on + timedelta(days=allowance.days)
    if rung and allowance.working_days:
        day = max(day, open_days.calendar.add_working_days(told_on, allowance.working_days))
    if place is not None:
        day = open_days.find_next_open_day(place, day) or day

    end = end_of_day(day)
    if allowance.hourly:
        # The time of day of the notification, rounded up to a full hour.
        time_of_day = math.ceil((told_at - start_of_day(told_on)) / HOUR) * HOUR
        if rung:
            # The deadline is computed once for the text that the worker reads out, and again when the call is ticked
            # off, perhaps hours later. Using the office's closing time gives the same result all through the day.
            time_of_day = max(time_of_day, OFFICE_CLOSES)
        end = start_of_day(day) + time_of_day

    return min(end, latest) if latest else end


def is_delivered_by_worker(message: Notification) -> bool:
    """Return whether a worker delivers the message, by telephone or at the door."""
    return message.way in MANUAL_CHANNELS


def list_undelivered_recipients(kind: str) -> set[tuple[str, int | None]]:
    """Return the subject reference and person id of each pending message of a kind."""
    return set(Notification.objects.filter(kind=kind, done_at=None).values_list("about", "person"))
