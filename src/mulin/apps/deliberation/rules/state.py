"""The state of a meeting room as frozen values, computed only from entries by `rules/room.py`."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime

from mulin.core.meetings.rules.tally import ChannelCount

OPEN = frozenset({"moved", "closed"})  # undecided motions: in debate, or debate closed and awaiting the vote
DECIDED = frozenset({"passed", "failed"})
VOID = "void"
STRUCK = "struck"
OptionBallot = tuple[int, ...] | str  # the numbers ticked on it; or void; or struck, because it was typed twice


@dataclass(frozen=True)
class Speech:
    """A request for the floor on an agenda item, made while `motion`, if any, was pending."""

    item: int
    seat: str
    side: str
    asked_at: datetime
    motion: str = ""
    state: str = "asked"  # asked | spoken | waived
    spoke_at: datetime | None = None
    seconds: int = 0
    gist: str = ""  # the uuid of the sealed text


@dataclass(frozen=True)
class Vote:
    """A motion's vote counts, the attendance at the time, and the votes needed to pass (`needed` of `of`)."""

    at: datetime
    counts: tuple[ChannelCount, ...]
    entitled: int  # everybody with a vote, present or not
    present: int
    conflicted: int  # present, but recused from the agenda item
    procedure: str
    passed: bool
    needed: int
    of: int

    @property
    def counted(self) -> int:
        """Return the number of voters present, less those recused."""
        return self.present - self.conflicted


@dataclass(frozen=True)
class Motion:
    """The state of a motion; an amendment names its target in `amends` and carries the whole new text."""

    item: int
    text: str
    mover: str  # the uuid of a seat (an `Attendance` row), as is `seconder`
    moved_at: datetime
    seconder: str = ""
    amends: str = ""
    state: str = "moved"  # moved | closed | passed | failed | withdrawn | void
    vote: Vote | None = None
    earlier: tuple[tuple[Vote, str], ...] = ()  # replaced votes, each with the reason if it was a correction
    replaces: str = ""  # of an amendment: the wording it was moved against


@dataclass(frozen=True)
class Opinion:
    """The state of an opinion given at a hearing, with its answer."""

    item: int
    seat: str
    side: str
    at: datetime
    text: str  # the uuid of the sealed text
    answer: str = ""
    reason: str = ""
    answered_at: datetime | None = None


@dataclass(frozen=True)
class Remark:
    """A remark at a meeting that was recorded as a resident's report (voice)."""

    item: int
    number: str
    at: datetime
    seat: str
    text: str  # the uuid of the sealed words, which are the voice's


@dataclass(frozen=True)
class Appraisal:
    """An attendee's appraisal of how one of a resolution's duties was carried out."""

    item: int  # the agenda item's number
    seat: str  # the uuid of the attendee's `Attendance` row
    duty: str  # the duty's uuid
    number: str  # the register number of the matter that the duty is about, or ""
    heard: bool  # the attendee feels that their views were listened to
    solved: bool
    satisfied: int  # from 1 to 5
    at: datetime


@dataclass(frozen=True)
class OptionPoll:
    """A poll in which attendees tick, on paper ballots, the options on which a budget should be spent."""

    money: int  # the budget, in fen
    options: tuple[tuple[str, int], ...]  # each option's name and its cost in fen
    max_ticks: int  # on one ballot; 0 for any number
    at: datetime  # when the options were listed
    voters: int  # the number of attendees with a vote, which limits the number of ballots
    slips: tuple[OptionBallot, ...] = ()  # the ballots entered so far

    @property
    def returned(self) -> int:
        """Return the number of ballots handed in, not counting deleted ones."""
        return len(self.slips) - self.slips.count(STRUCK)


@dataclass(frozen=True)
class Room:
    """The state of a meeting room: speeches, motions, opinions, remarks, appraisals and option polls."""

    acts: frozenset[str] = frozenset()  # the uuids of the submissions applied so far
    speeches: Mapping[str, Speech] = field(default_factory=dict)
    motions: Mapping[str, Motion] = field(default_factory=dict)
    opinions: Mapping[str, Opinion] = field(default_factory=dict)
    remarks: Mapping[str, Remark] = field(default_factory=dict)
    appraisals: Mapping[str, Appraisal] = field(default_factory=dict)
    series: str = ""  # the uuid of the series of meetings on the same matters that this one belongs to, or ""
    option_polls: Mapping[int, OptionPoll] = field(default_factory=dict)  # by agenda item

    def find_pending_motion(self, item: int) -> str:
        """Return the uuid of an agenda item's undecided main motion, or ""."""
        for motion_id, motion in self.motions.items():
            if motion.item == item and motion.state in OPEN and not motion.amends:
                return motion_id
        return ""

    def list_pending_amendments(self, motion: str) -> list[str]:
        """Return the uuids of a motion's amendments that await their vote."""
        return [
            amendment_id
            for amendment_id, other in self.motions.items()
            if other.amends == motion and other.state in OPEN
        ]

    def list_floor_requests(self, item: int) -> list[str]:
        """Return the uuids of an agenda item's pending requests for the floor, oldest first."""
        waiting_ids = [
            speech_id for speech_id, speech in self.speeches.items() if speech.item == item and speech.state == "asked"
        ]
        return sorted(waiting_ids, key=lambda speech_id: (self.speeches[speech_id].asked_at, speech_id))

    @property
    def undecided(self) -> list[Motion]:
        """Return the motions that are neither voted on nor withdrawn."""
        return [motion for motion in self.motions.values() if motion.state in OPEN]

    def list_unanswered_opinions(self, item: int) -> list[Opinion]:
        """Return an agenda item's opinions that have no answer yet."""
        return [opinion for opinion in self.opinions.values() if opinion.item == item and not opinion.answer]
