"""Procedures and meetings made up for the tests of the rules."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

from mulin.core.meetings.rules import AgendaItemState, MeetingPhase, MeetingState, PostedNotice, Procedure, Seat, Share

START = datetime(2026, 11, 24, 11, 0, tzinfo=UTC)  # 19:00 local time
COUNCIL = Procedure(
    code="council",
    starts_on=date(2000, 1, 1),
    title="议事会",
    title_en="Council",
    kind="council",
    phase="decide",
    eligible="members",
    notice_days=3,
    quorum=Share(2, 3),
    majority=Share(1, 2, strictly=True),
    channels=("hand", "paper"),
)


def minutes_after_start(count):
    return START + timedelta(minutes=count)


def build_seats(count, **seat_fields):
    return {f"s{index}": Seat("member", office="", came_at=START, **seat_fields) for index in range(count)}


def build_meeting_state(present=14, entitled=21, **overrides):
    facts = {
        "phase": MeetingPhase.OPEN,
        "kind": "council",
        "title": "会",
        "place": "BG/GH/",
        "starts_at": START,
        "opened_at": START,
        "procedure": COUNCIL,
        "entitled": entitled,
        "items": {1: AgendaItemState("路灯", purpose="decide")},
        "seats": build_seats(present),
        "notices": (PostedNotice(START - timedelta(days=3), "大门口"),),
    }
    return MeetingState(**facts | overrides)


def mark_seats_left(state, *leaving_seats, at):
    """Return a copy of the meeting state in which the given seats left at that moment."""
    seats = dict(state.seats)
    for uuid, seat in state.seats.items():
        if uuid in leaving_seats:
            seats[uuid] = replace(seat, left_at=at)
    return replace(state, seats=seats)
