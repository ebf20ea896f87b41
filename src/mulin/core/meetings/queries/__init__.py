"""Queries about meetings. Reads never open a transaction."""

from mulin.core.meetings.queries.course import course
from mulin.core.meetings.queries.listing import (
    OVER,
    attendance,
    meetings,
    offices,
    threads,
    who_may_come,
)
from mulin.core.meetings.queries.preparing import Plan, earliest, last_roll, left_out, plan
from mulin.core.meetings.queries.procedures import procedure_on, procedures
from mulin.core.meetings.queries.standing import Asked, findings, headcount, invitations, needed, roll, state

__all__ = [
    "OVER",
    "Asked",
    "Plan",
    "attendance",
    "course",
    "earliest",
    "findings",
    "headcount",
    "invitations",
    "last_roll",
    "left_out",
    "meetings",
    "needed",
    "offices",
    "plan",
    "procedure_on",
    "procedures",
    "roll",
    "state",
    "threads",
    "who_may_come",
]
