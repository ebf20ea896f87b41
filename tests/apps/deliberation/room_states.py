"""A meeting room for tests of the rules: an open meeting with seats, to which entries are applied in order."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID

from mulin.apps.deliberation.rules import room, vote_counts
from mulin.apps.deliberation.rules.state import Motion, Room
from mulin.core.meetings.rules import AgendaItemState, ChannelCount, MeetingPhase, MeetingState, Procedure, Seat, Share
from mulin.core.records.writing import EntryData

OPENED = datetime(2026, 11, 24, 11, 0, tzinfo=UTC)  # seven in the evening in Shanghai
COUNCIL = Procedure(
    code="council",
    starts_on=date(2000, 1, 1),
    title="议事会",
    title_en="Council",
    kind="council",
    phase="decide",
    eligible="members",
    quorum=Share(2, 3),
    majority=Share(1, 2, strictly=True),
    speech_seconds=120,
    speeches_each=2,
    alternate=True,
    channels=("hand", "paper", "secret"),
)


def make_seat_id(number: int) -> str:
    return str(UUID(int=number))


def count_hands(yes: int, no: int = 0, abstain: int = 0) -> ChannelCount:
    return ChannelCount("hand", yes, no, abstain)


class Rules:
    """A meeting and the state of its room, to which the methods apply acts through the real rules.

    `self.meeting` is the open meeting, and `self.room` holds the speeches and motions so far. `at` is in minutes after
    the opening, and `n` is a seat's number, counted from 1.
    """

    def __init__(
        self, members: int = 6, entitled: int = 6, procedure: Procedure | None = COUNCIL, **meeting_fields: Any
    ) -> None:
        seats = {
            make_seat_id(seat_number): Seat(capacity="member", office="", came_at=OPENED - timedelta(minutes=5))
            for seat_number in range(1, members + 1)
        }
        self.meeting = MeetingState(
            MeetingPhase.OPEN,
            "council",
            "停车",
            "BG/GH/",
            starts_at=OPENED,
            opened_at=OPENED,
            items={1: AgendaItemState("停车", purpose="decide"), 2: AgendaItemState("路灯", purpose="decide")},
            seats=seats,
            procedure=procedure,
            entitled=entitled,
            **meeting_fields,
        )
        self.room = Room()
        self.act_count = 0

    def apply_act(self, verb: str, at: float, act: str = "", late: float = 0, **facts: Any) -> str:
        """Apply an act that is entered `late` minutes after it happened; return its id."""
        self.act_count += 1
        act_id = act or f"act-{self.act_count}"
        moment = OPENED + timedelta(minutes=at)
        payload = {"act": act_id, "at": moment.isoformat(), **facts}
        entry = EntryData(verb, "login:x", "", moment + timedelta(minutes=late), payload)
        self.room = room.apply_meeting_room_entry(self.room, self.meeting, entry)
        return act_id

    def update_seat(self, n: int, **changes: Any) -> None:
        seats = dict(self.meeting.seats)
        seats[make_seat_id(n)] = replace(seats[make_seat_id(n)], **changes)
        self.meeting = replace(self.meeting, seats=seats)

    def record_leaving(self, seat_number: int, at: float) -> None:
        self.update_seat(seat_number, left_at=OPENED + timedelta(minutes=at))

    def ask_to_speak(self, n: int, side: str, at: float, item: int = 1) -> str:
        return self.apply_act("speech_asked", at, item=item, seat=make_seat_id(n), side=side)

    def speak(self, n: int, side: str, at: float, speech: str = "", seconds: int = 60) -> str:
        return self.apply_act(
            "spoken", at, item=1, seat=make_seat_id(n), side=side, seconds=seconds, speech=speech, gist=None
        )

    def move(self, n: int, text: str, at: float, amends: str = "", item: int = 1) -> str:
        mover = make_seat_id(n) if n else ""
        return self.apply_act("motion_moved", at, item=item, text=text, mover=mover, amends=amends)

    def prepare_motion(self, at: float = 1, amends: str = "") -> str:
        """Move and second a motion and close its debate, so that only the count is missing."""
        motion = self.move(1, "北门装刷卡道闸", at, amends=amends)
        self.apply_act("motion_seconded", at, motion=motion, seat=make_seat_id(2))
        self.apply_act("debate_closed", at, motion=motion)
        return motion

    def count_motion(self, motion: str, *counts: ChannelCount, at: float = 10, **overrides: Any) -> Motion:
        """Enter the count of a motion, and return the motion as it then stands."""
        moment = OPENED + timedelta(minutes=at)
        item = self.room.motions[motion].item
        vote_result = vote_counts.compute_motion_vote_result(self.meeting, item, moment, counts)
        figures = vote_counts.serialize_vote_figures(vote_result) | overrides
        serialized_counts = [vote_counts.serialize_vote_count(count) for count in counts]

        self.apply_act("counted", at, motion=motion, counts=serialized_counts, **figures)
        return self.room.motions[motion]
