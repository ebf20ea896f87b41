"""Queries about meetings. Reads never open a transaction."""

from mulin.core.meetings.queries.compliance import (
    InviteeRow,
    list_meeting_invitees,
    list_procedure_violations,
    list_uninvited_responsible_units,
    list_visible_meeting_roll,
    load_meeting_state,
)
from mulin.core.meetings.queries.listing import (
    HELD_STATES,
    get_visible_threads_by_number,
    list_meeting_attendance,
    list_offices_for_meeting,
    list_visible_meetings,
    search_possible_attendees,
)
from mulin.core.meetings.queries.preparation import (
    MeetingProgress,
    build_meeting_progress,
    compute_earliest_meeting_day,
    describe_voter_roll_shortfall,
    list_previous_meeting_roll,
)
from mulin.core.meetings.queries.procedures import get_procedure_in_force, list_procedures_in_force
from mulin.core.meetings.queries.related_meetings import list_related_meetings

__all__ = [
    "HELD_STATES",
    "InviteeRow",
    "MeetingProgress",
    "build_meeting_progress",
    "compute_earliest_meeting_day",
    "describe_voter_roll_shortfall",
    "get_procedure_in_force",
    "get_visible_threads_by_number",
    "list_meeting_attendance",
    "list_meeting_invitees",
    "list_offices_for_meeting",
    "list_previous_meeting_roll",
    "list_procedure_violations",
    "list_procedures_in_force",
    "list_related_meetings",
    "list_uninvited_responsible_units",
    "list_visible_meeting_roll",
    "list_visible_meetings",
    "load_meeting_state",
    "search_possible_attendees",
]
