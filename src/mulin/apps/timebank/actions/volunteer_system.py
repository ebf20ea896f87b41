"""Tracking which hours have been entered in the national volunteer system, where they must also be recorded."""

from __future__ import annotations

from datetime import date, datetime

from mulin.apps.timebank.queries.helps import CREDITED_MINUTES, select_unreported_help
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer


def mark_hours_reported(*, before: date, by: Viewer, now: datetime) -> int:
    """Mark the hours decided before a day in the actor's places as sent to the volunteer system; count them.

    Today's are left out, because they may have been approved after the actor saved the spreadsheet.
    """
    cutoff = start_of_day(min(before, to_local_date(now)))
    return select_unreported_help(by, cutoff).update(reported=CREDITED_MINUTES)
