"""A form submitted on the meeting room page, possibly by a device that was offline, and its outcomes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any
from uuid import UUID

from mulin.apps.deliberation.queries.attendees import get_attendee_by_name, list_current_sitting_attendees
from mulin.core.gate import Viewer
from mulin.core.meetings import queries as meetings
from mulin.core.meetings import rules
from mulin.core.meetings.models import Meeting
from mulin.core.refusals import Refusal


@dataclass(frozen=True)
class RoomActionResult:
    """The success message of a live meeting's action, with the attendance id (`seat`) of one just signed in."""

    message: str
    seat: str = ""


class Choices(Refusal):
    """A refusal that asks the user to pick among options, each with a key, a name and a distinguishing note."""

    def __init__(self, message: str, choices: Sequence[tuple[str, str, str]]) -> None:
        super().__init__(message)
        self.choices = [{"key": key, "name": name, "note": str(note)} for key, name, note in choices]


class Rest(Refusal):
    """A refusal after partial success; `values` is the input that remains in the form."""

    def __init__(self, message: str, values: Mapping[str, str]) -> None:
        super().__init__(message)
        self.values = values


@dataclass(frozen=True)
class RoomSubmission:
    """A validated form of the meeting room page.

    `at` is when it happened in the room, which precedes `now` if the device was offline. `act` is the uuid that
    the device gave the submission, so that sending it again changes nothing. `is_time_assumed` means that it was typed
    long after the meeting, so that `at` is only the last moment recorded in the room.
    """

    meeting: Meeting
    data: Mapping[str, Any]
    by: Viewer
    now: datetime
    at: datetime
    act: UUID
    is_time_assumed: bool = False

    @property
    def number(self) -> str:
        """The meeting's register number."""
        return self.meeting.thread.number

    @property
    def action_kwargs(self) -> dict[str, Any]:
        """Return the keyword arguments that every meeting room action takes."""
        return {"number": self.number, "by": self.by, "now": self.now, "at": self.at, "act": self.act}

    @cached_property
    def state(self) -> rules.MeetingState:
        """Return the meeting's state, computed from its entries."""
        return meetings.load_meeting_state(self.meeting)

    @property
    def item(self) -> int:
        """Return the number of the agenda item, or 0 for none."""
        return self.data.get("item") or 0

    def resolve_seat_id(self) -> UUID:
        """Return the uuid of the attendance record that the form names, directly or by attendee name or number."""
        if self.data.get("seat"):
            return UUID(str(self.data["seat"]))
        attendees = list_current_sitting_attendees(self.meeting, self.state, self.by, self.now)
        return get_attendee_by_name(attendees, self.data["who"]).uuid
