"""Preconditions shared by the meeting room's rules: the agenda item, the seat and the time."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.meetings.rules.presence import list_attendees_present
from mulin.core.meetings.rules.state import MeetingEntry, MeetingState
from mulin.core.refusals import require


def get_meeting_action_time(entry: MeetingEntry) -> datetime:
    """Return when an action took place in the meeting, which may be before its entry was written."""
    return datetime.fromisoformat(entry.payload["at"])


def require_agenda_item(meeting: MeetingState, order: int) -> None:
    """Refuse unless the item is on the meeting's agenda."""
    require(order in meeting.items, _("该议题不存在。"))


def require_attendee_present(meeting: MeetingState, seat: str, at: datetime) -> None:
    """Refuse unless the attendee was signed in and present at the given time."""
    require(seat in meeting.seats, _("请先签到。"))
    require(seat in list_attendees_present(meeting.seats, at), _("此人当时不在会场。"))


def require_attendee_may_debate(meeting: MeetingState, seat: str, at: datetime) -> None:
    """Refuse unless the attendee is present and is not a chair whom the procedure requires to be neutral."""
    require_attendee_present(meeting, seat, at)
    has_neutral_chair = meeting.procedure is not None and meeting.procedure.neutral_chair
    require(not has_neutral_chair or seat != meeting.chair, _("主持人不参加讨论。如需发言，请先更换主持人。"))
