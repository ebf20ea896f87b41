"""A meeting's headcount at a moment."""

from __future__ import annotations

from datetime import datetime

from mulin.core.meetings import rules
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries.compliance import load_meeting_state
from mulin.core.meetings.rules import Headcount


def compute_meeting_headcount(
    meeting: Meeting | rules.MeetingState, at: datetime, item: int | None = None
) -> Headcount:
    """Count a meeting's voters at a moment; for one agenda item, without those recused from it."""
    state = load_meeting_state(meeting) if isinstance(meeting, Meeting) else meeting
    return rules.compute_headcount_at(state.procedure or rules.NO_PROCEDURE, state, at, item)
