"""A meeting's state, computed from its register entries. It names nobody: seats and offices are uuids."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from enum import StrEnum
from itertools import count
from typing import Any, Protocol

from mulin.core.meetings.rules.procedure import Procedure


class MeetingEntry(Protocol):
    """The fields of a register entry that the meeting rules read."""

    @property
    def verb(self) -> str: ...
    @property
    def at(self) -> datetime: ...
    @property
    def payload(self) -> dict[str, Any]: ...


class MeetingPhase(StrEnum):
    """A meeting's stage; OPEN, INQUORATE, MINUTES and CONFIRMED occur only under a procedure."""

    WANTED = "wanted"
    NOTICED = "noticed"
    OPEN = "open"
    INQUORATE = "inquorate"
    HELD = "held"
    MINUTES = "minutes"
    CONFIRMED = "confirmed"
    CANCELLED = "cancelled"


HELD_PHASES = frozenset({MeetingPhase.HELD, MeetingPhase.MINUTES, MeetingPhase.CONFIRMED})


@dataclass(frozen=True)
class AgendaItemState:
    """The state of an agenda item; `about` is a thread's register number.

    `unannounced`: it was added after the notice was posted, so it may be discussed but not voted on.
    `material` is the text sent in advance, and `files` holds the SHA-256 of each file.
    """

    title: str
    about: str = ""
    disposition: str = ""
    postponed: bool = False
    purpose: str = ""
    material_at: datetime | None = None
    unannounced: bool = False
    material: str = ""
    files: tuple[str, ...] = ()
    subject: str = ""
    party_on: date | None = None  # the day on which the Party body discussed the item
    party_record: str = ""  # where the Party body's discussion is recorded
    mandate: str = ""  # the assembly's authorisation for a representatives' meeting
    mandate_until: date | None = None
    earlier: tuple[tuple[str, int], ...] = ()  # the meetings that left it over, each with its order there
    as_posted: tuple[str, str, str] | None = None  # title, about and purpose on the notice, once they were corrected


@dataclass(frozen=True)
class Seat:
    """One attendee's presence at a sitting of a meeting.

    `away`: the intervals between leaving and returning. `with_seat`: the seat of the same household with
    which it shares one vote. `proxy`: the seat of the representing person. `listed`: the attendee's line on
    the roll. `conflicts`: the agenda items from which the attendee is recused.
    """

    capacity: str
    office: str
    came_at: datetime
    left_at: datetime | None = None
    unit: str = ""
    sitting: int = 1
    away: tuple[tuple[datetime, datetime], ...] = ()
    with_seat: str = ""
    proxy: str = ""
    listed: str = ""
    conflicts: frozenset[int] = frozenset()

    def is_present_at(self, moment: datetime) -> bool:
        """Return whether the attendee had arrived, and had not left or stepped out, at a moment."""
        has_left = self.left_at is not None and moment >= self.left_at
        if moment < self.came_at or has_left:
            return False
        return not any(left_at <= moment < returned_at for left_at, returned_at in self.away)


@dataclass(frozen=True)
class RollLineState:
    """A line on a meeting's roll; `affected` means that the agenda affects the person."""

    capacity: str
    affected: bool = False


@dataclass(frozen=True)
class InvitationState:
    """The invitation of an office holder or a unit, and its answer.

    `words` is the uuid of the sealed text of the answer.
    """

    office: str = ""
    unit: str = ""
    answer: str = ""
    words: str = ""


@dataclass(frozen=True)
class PostedNotice:
    """One posting of a meeting's notice: time, place and the SHA-256 of its photo."""

    posted_at: datetime
    where: str
    photo: str = ""


@dataclass(frozen=True)
class ObjectionState:
    """An attendee's objection to the minutes; `text` is the uuid of the sealed text."""

    seat: str
    version: int
    text: str
    at: datetime


@dataclass(frozen=True)
class MinutesState:
    """The current minutes: version, SHA-256 of the text, time of posting and signatures.

    `earlier` are the hashes of the versions before.
    """

    version: int
    sha256: str
    posted_at: datetime
    earlier: tuple[str, ...] = ()
    objections: Mapping[str, ObjectionState] = field(default_factory=dict)
    signed: frozenset[str] = frozenset()
    refused: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Annotation:
    """A note added to confirmed minutes."""

    text: str
    at: datetime


@dataclass(frozen=True)
class AdjournedSitting:
    """A sitting that was adjourned for lack of a quorum."""

    sitting: int
    at: datetime
    entitled: int
    present: int
    begun_at: datetime


@dataclass(frozen=True)
class MeetingState:
    """The state of a meeting, computed from its register entries.

    `sitting` goes up each time the meeting is called again after lacking a quorum; seats of earlier
    sittings stay. `entitled` is the number of voters where nobody is listed by name.
    """

    phase: MeetingPhase
    kind: str
    title: str
    place: str
    room: str = ""
    starts_at: datetime | None = None
    convenor: str = ""
    notice: str = ""
    summary: str = ""
    items: Mapping[int, AgendaItemState] = field(default_factory=dict)
    seats: Mapping[str, Seat] = field(default_factory=dict)
    procedure: Procedure | None = None
    entitled: int = 0
    roll: Mapping[str, RollLineState] = field(default_factory=dict)
    invited: Mapping[str, InvitationState] = field(default_factory=dict)
    notices: tuple[PostedNotice, ...] = ()
    sitting: int = 1
    broken: tuple[AdjournedSitting, ...] = ()
    chair: str = ""
    opened_at: datetime | None = None
    closed_at: datetime | None = None
    material_by: date | None = None
    minutes_by: date | None = None
    closing_typed_at: datetime | None = None
    is_written_up: bool = False  # a write-up ended it, so it owes no minutes
    minutes: MinutesState | None = None
    confirmed_at: datetime | None = None
    annotations: tuple[Annotation, ...] = ()
    urgent: str = ""  # why it is called at short notice
    part: str = ""  # path of the village group, compound or building that meets
    part_name: str = ""
    women: int = 0  # among the representatives
    area: int = 0  # of all owners, in hundredths of a square metre
    consented: bool = False
    is_recorded: bool = False  # it was written down afterwards, in one step
    unnamed: int = 0  # attendees who were only counted
    struck_items: int = 0  # their orders are not given out again
    struck_seats: frozenset[tuple[int, int]] = frozenset()  # sitting and number in the room; likewise

    @property
    def next_order(self) -> int:
        """Return the order number for the next agenda item."""
        return len(self.items) + self.struck_items + 1

    @property
    def seat_numbers(self) -> dict[str, int]:
        """Return each attendee's fixed number in the current sitting, assigned in order of signing in."""
        # The endless sequence 1, 2, 3 ... without the numbers of sign-ins that were struck out.
        free_numbers = (number for number in count(1) if (self.sitting, number) not in self.struck_seats)
        return dict(zip(self.sitting_seats, free_numbers, strict=False))

    @property
    def unsettled(self) -> list[AgendaItemState]:
        """List the agenda items that have no result yet."""
        return [item for item in self.items.values() if not item.disposition]

    @property
    def sitting_seats(self) -> dict[str, Seat]:
        """Return the attendance records of the meeting's current sitting."""
        return {uuid: seat for uuid, seat in self.seats.items() if seat.sitting == self.sitting}

    @property
    def attendees(self) -> set[str]:
        """Return the attendance records of the people who came to the current sitting in person."""
        return {uuid for uuid, seat in self.sitting_seats.items() if not seat.proxy}

    @property
    def latest_known_time(self) -> datetime | None:
        """Return the last recorded moment of the current sitting, or its start if nothing later is recorded."""
        times = [self.starts_at, self.opened_at]
        for seat in self.sitting_seats.values():
            times += [seat.came_at, seat.left_at]
        return max((at for at in times if at), default=None)

    @property
    def sessions(self) -> list[tuple[datetime, datetime]]:
        """List the start and end of each finished sitting for which an offline device may still send events.

        The list is empty once the minutes are posted or the meeting is cancelled.
        """
        if self.phase in {MeetingPhase.MINUTES, MeetingPhase.CONFIRMED, MeetingPhase.CANCELLED}:
            return []

        sessions = [(adjournment.begun_at, adjournment.at) for adjournment in self.broken]
        began_at = self.opened_at or self.starts_at
        if self.phase is MeetingPhase.HELD and began_at is not None and self.closed_at is not None:
            sessions.append((began_at, self.closed_at))
        return sessions
