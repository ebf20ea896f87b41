"""Tracking which hours have been entered in the national volunteer system, where they must also be recorded."""

from __future__ import annotations

from datetime import date, datetime

from mulin.apps.timebank.queries.helps import CREDITED_MINUTES, select_unreported_help
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer


def mark_hours_reported(*, before: date, by: Viewer, now: datetime) -> int:
    """Record that the hours decided before a day were sent to the volunteer system; return the number of records.

    This covers the actor's places. Today's hours are left out, because they may have been approved after the actor
    saved the spreadsheet.
    """
    cutoff = start_of_day(min(before, to_local_date(now)))
    # `reported` holds the minutes entered in that system. `CREDITED_MINUTES` is an SQL expression: each row's own
    # minutes if it is credited, and otherwise 0.
    return select_unreported_help(by, cutoff).update(reported=CREDITED_MINUTES)
