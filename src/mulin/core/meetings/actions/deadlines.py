"""Deadlines that a procedure counts from a meeting, by the calendar in force when they are recorded."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from mulin.core.dates import to_local_date
from mulin.core.meetings.rules import Procedure
from mulin.core.records.calendar import load_working_calendar


def compute_meeting_papers_deadline(procedure: Procedure | None, starts_at: datetime) -> str:
    """Return the last day for sending a meeting's material, or "" if the procedure sets none."""
    if procedure is None or not procedure.material_days:
        return ""

    day = to_local_date(starts_at)
    if "material_days" in procedure.working:  # the periods that are counted in working days
        return load_working_calendar().subtract_working_days(day, procedure.material_days).isoformat()
    return (day - timedelta(days=procedure.material_days)).isoformat()


def compute_minutes_deadline(procedure: Procedure | None, ended_at: datetime) -> str:
    """Return the last day for posting a meeting's minutes, or "" if the procedure sets none."""
    if procedure is None or not procedure.summary_days:
        return ""

    day = to_local_date(ended_at)
    if "summary_days" in procedure.working:
        return load_working_calendar().add_working_days(day, procedure.summary_days).isoformat()
    return (day + timedelta(days=procedure.summary_days)).isoformat()


def compute_resolution_posting_end(procedure: Procedure, posted_at: datetime) -> date:
    """Return the first day on which a posted resolution may come into force."""
    return to_local_date(posted_at) + timedelta(days=procedure.posting_days)
