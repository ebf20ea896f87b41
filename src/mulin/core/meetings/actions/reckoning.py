"""Deadlines that a procedure counts from a meeting, by the calendar in force when they are recorded."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from mulin.core.meetings.rules import Procedure
from mulin.core.records.calendar import fresh
from mulin.core.records.days import local_day


def material_by(procedure: Procedure | None, starts_at: datetime) -> str:
    """Return the last day for sending a meeting's material, or "" if the procedure sets none."""
    if procedure is None or not procedure.material_days:
        return ""
    day = local_day(starts_at)
    if "material_days" in procedure.working:
        return fresh().subtract_working_days(day, procedure.material_days).isoformat()
    return (day - timedelta(days=procedure.material_days)).isoformat()


def minutes_by(procedure: Procedure | None, ended_at: datetime) -> str:
    """Return the last day for posting a meeting's minutes, or "" if the procedure sets none."""
    if procedure is None or not procedure.summary_days:
        return ""
    day = local_day(ended_at)
    if "summary_days" in procedure.working:
        return fresh().add_working_days(day, procedure.summary_days).isoformat()
    return (day + timedelta(days=procedure.summary_days)).isoformat()


def posted_until(procedure: Procedure, posted_at: datetime) -> date:
    """Return the first day on which a posted resolution may come into force."""
    return local_day(posted_at) + timedelta(days=procedure.posting_days)
