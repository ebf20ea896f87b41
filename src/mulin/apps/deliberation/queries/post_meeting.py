"""The work left after a meeting: minutes, answers to opinions, resolutions and a follow-up meeting."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from mulin.apps.deliberation.models import Motion
from mulin.apps.deliberation.paper.minutes import describe_minutes_status
from mulin.apps.deliberation.queries.meeting import MeetingRecord, load_meeting_record
from mulin.apps.deliberation.queries.minutes import draft_minutes
from mulin.apps.deliberation.queries.room import MotionRow
from mulin.apps.deliberation.rules import vote_counts
from mulin.core.dates import to_local_date
from mulin.core.meetings import rules
from mulin.core.meetings.models import Attendance, Meeting, Minutes
from mulin.core.meetings.rules.powers import is_vote_only_a_proposal


@dataclass(frozen=True)
class MeetingFollowUp:
    """A meeting's minutes, opinions and passed motions, as its organisers need them afterwards."""

    record: MeetingRecord
    minutes: Minutes | None
    passed: Sequence[Motion]
    today: date
    now: datetime

    @property
    def meeting(self) -> Meeting:
        """Return the meeting that is being followed up."""
        return self.record.meeting

    @property
    def state(self) -> rules.MeetingState:
        """Return the meeting's state, computed from its entries."""
        return self.record.meeting_state

    @property
    def seats(self) -> Sequence[Attendance]:
        """Return the meeting's attendance rows."""
        return self.record.seats

    @property
    def opinions(self) -> int:
        """Return the number of opinions given at the meeting."""
        return len(self.record.room_state.opinions)

    @property
    def unanswered(self) -> int:
        """Return the number of opinions not yet answered."""
        return sum(not opinion.answer for opinion in self.record.room_state.opinions.values())

    @property
    def is_over(self) -> bool:
        """Return whether the meeting has been held."""
        return self.state.phase in rules.HELD_PHASES

    @property
    def confirmed(self) -> bool:
        """Return whether the minutes are confirmed and therefore final."""
        return self.state.confirmed_at is not None

    @property
    def minutes_status(self) -> str:
        """Describe the posted version of the minutes, or how many attendees signed them."""
        return describe_minutes_status(self.state)

    @property
    def counted_motions(self) -> list[MotionRow]:
        """Return the motions that were voted on, with their figures and any doubt about the vote's validity."""
        return [
            MotionRow(
                uuid=motion_id,
                motion=motion,
                mover="",
                seconder="",
                result=vote_counts.describe_motion_result(self.state, motion),
                invalidity_reason=vote_counts.find_reason_vote_is_invalid(self.state, motion),
            )
            for motion_id, motion in self.record.room_state.motions.items()
            if motion.vote
        ]

    @property
    def open_motions(self) -> list[Motion]:
        """Return the passed motions that have no resolution yet, except those that are only proposals."""
        # Django raises an AttributeError for a missing reverse one-to-one row.
        unresolved = [motion for motion in self.passed if not hasattr(motion, "resolution")]
        procedure = self.state.procedure
        if procedure is None:
            return unresolved

        items = self.state.items
        return [motion for motion in unresolved if not is_vote_only_a_proposal(procedure, items[motion.order])]

    def text(self) -> str:
        """Return the text of the posted minutes, or else a draft composed from the meeting's record."""
        return self.minutes.text if self.minutes else draft_minutes(self.record, now=self.now)


def load_meeting_follow_up(meeting: Meeting, *, now: datetime) -> MeetingFollowUp:
    """Load a meeting's record with its latest minutes and its passed motions."""
    record = load_meeting_record(meeting)
    latest_minutes = meeting.minutes.order_by("-version").first() if record.meeting_state.minutes else None

    passed_motions: list[Motion] = []
    if record.room_state.motions:
        motions = Motion.objects.filter(meeting=meeting, state=Motion.State.PASSED, amends=None)
        passed_motions = list(motions.select_related("resolution__thread").order_by("order", "pk"))

    return MeetingFollowUp(
        record=record, minutes=latest_minutes, passed=passed_motions, today=to_local_date(now), now=now
    )
