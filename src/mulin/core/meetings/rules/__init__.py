"""A meeting's state transitions and the requirements of its procedure, as pure functions.

Only `apply_meeting_entry` and `replay_meeting_entries` know which event may follow which. An action checks
before it writes, and `mulin verify` checks every stored entry again: both must agree. `list_meeting_action_violations`
lists the reasons against an action.
"""

from mulin.core.meetings.rules.app_event_types import get_claimed_event_types, register_event_types
from mulin.core.meetings.rules.meeting import apply_meeting_entry, replay_meeting_entries
from mulin.core.meetings.rules.presence import (
    Headcount,
    compute_headcount_at,
    count_entitled_voters,
    describe_missing_quorum,
    find_quorum_lost_time,
    has_voting_right,
    list_attendees_present,
    list_attendees_who_may_vote,
    list_roll_lines_with_vote,
)
from mulin.core.meetings.rules.procedure import LOCAL, NO_PROCEDURE, UNVERIFIED, Procedure, deserialize_procedure
from mulin.core.meetings.rules.scheduling import MAX_TIME_AHEAD, MAX_TIME_BACK
from mulin.core.meetings.rules.share import Share
from mulin.core.meetings.rules.state import (
    HELD_PHASES,
    AdjournedSitting,
    AgendaItemState,
    Annotation,
    InvitationState,
    MeetingEntry,
    MeetingPhase,
    MeetingState,
    MinutesState,
    ObjectionState,
    PostedNotice,
    RollLineState,
    Seat,
)
from mulin.core.meetings.rules.tally import (
    ChannelCount,
    MotionTally,
    MotionVerdict,
    compute_motion_verdict,
    require_plausible_tally,
)
from mulin.core.meetings.rules.validity import (
    SIGN_IN_LEAD_TIME,
    ProcedureViolation,
    count_notice_days_late,
    describe_short_notice_period,
    list_meeting_action_violations,
    require_no_blocking_violations,
)

__all__ = [
    "HELD_PHASES",
    "LOCAL",
    "MAX_TIME_AHEAD",
    "MAX_TIME_BACK",
    "NO_PROCEDURE",
    "SIGN_IN_LEAD_TIME",
    "UNVERIFIED",
    "AdjournedSitting",
    "AgendaItemState",
    "Annotation",
    "ChannelCount",
    "Headcount",
    "InvitationState",
    "MeetingEntry",
    "MeetingPhase",
    "MeetingState",
    "MinutesState",
    "MotionTally",
    "MotionVerdict",
    "ObjectionState",
    "PostedNotice",
    "Procedure",
    "ProcedureViolation",
    "RollLineState",
    "Seat",
    "Share",
    "apply_meeting_entry",
    "compute_headcount_at",
    "compute_motion_verdict",
    "count_entitled_voters",
    "count_notice_days_late",
    "describe_missing_quorum",
    "describe_short_notice_period",
    "deserialize_procedure",
    "find_quorum_lost_time",
    "get_claimed_event_types",
    "has_voting_right",
    "list_attendees_present",
    "list_attendees_who_may_vote",
    "list_meeting_action_violations",
    "list_roll_lines_with_vote",
    "register_event_types",
    "replay_meeting_entries",
    "require_no_blocking_violations",
    "require_plausible_tally",
]
