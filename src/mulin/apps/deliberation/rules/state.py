"""The state of the meeting room: frozen values, made only by folding entries (`rules/room.py`)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime

from mulin.core.meetings.rules.tally import Count

OPEN = frozenset({"moved", "closed"})
DECIDED = frozenset({"passed", "failed"})
VOID, STRUCK = "void", "struck"
Slip = tuple[int, ...] | str  # the numbers ticked on it; or void; or struck, because it was typed twice


@dataclass(frozen=True)
class Speech:
    """Somebody asked for the floor on an item, while `motion` was before the meeting (or none)."""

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
    """Counts with the people they stand on, as those were at that moment; the verdict wanted `needed` of `of`."""

    at: datetime
    counts: tuple[Count, ...]
    entitled: int
    present: int
    conflicted: int
    procedure: str
    passed: bool
    needed: int
    of: int

    @property
    def counted(self) -> int:
        """Those there with a vote, less those who stand aside."""
        return self.present - self.conflicted


@dataclass(frozen=True)
class Motion:
    """Something moved on an item; an amendment names what it amends, and its text is the whole new wording."""

    item: int
    text: str
    mover: str
    moved_at: datetime
    seconder: str = ""
    amends: str = ""
    state: str = "moved"  # moved | closed | passed | failed | withdrawn | void
    vote: Vote | None = None
    earlier: tuple[tuple[Vote, str], ...] = ()  # counts that were replaced; a typing error has its reason beside it
    replaces: str = ""  # of an amendment: the wording it was moved against


@dataclass(frozen=True)
class Opinion:
    """What somebody put forward at a hearing, and what was done with it."""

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
    """A remark that became a voice."""

    item: int
    number: str
    at: datetime
    seat: str
    text: str  # the uuid of the sealed words, which are the voice's


@dataclass(frozen=True)
class Appraisal:
    """What somebody concerned said of a commitment."""

    item: int
    seat: str
    duty: str
    number: str
    heard: bool
    solved: bool
    satisfied: int
    at: datetime


@dataclass(frozen=True)
class Ticking:
    """Options with their costs in fen, listed `at` a moment, and the slips of at most so many `voters`."""

    money: int
    options: tuple[tuple[str, int], ...]
    most: int  # ticks on a slip; 0 for any number
    at: datetime
    voters: int
    slips: tuple[Slip, ...] = ()

    @property
    def returned(self) -> int:
        """Slips that came back."""
        return len(self.slips) - self.slips.count(STRUCK)


@dataclass(frozen=True)
class Room:
    """Everything said and done beside the meeting's own life."""

    acts: frozenset[str] = frozenset()
    speeches: Mapping[str, Speech] = field(default_factory=dict)
    motions: Mapping[str, Motion] = field(default_factory=dict)
    opinions: Mapping[str, Opinion] = field(default_factory=dict)
    remarks: Mapping[str, Remark] = field(default_factory=dict)
    appraisals: Mapping[str, Appraisal] = field(default_factory=dict)
    series: str = ""
    tickings: Mapping[int, Ticking] = field(default_factory=dict)  # by item

    def before(self, item: int) -> str:
        """The main motion that is before the meeting on an item; empty when there is none."""
        for name, motion in self.motions.items():
            if motion.item == item and motion.state in OPEN and not motion.amends:
                return name
        return ""

    def amending(self, motion: str) -> list[str]:
        """Amendments of a motion that still wait for their vote."""
        return [name for name, other in self.motions.items() if other.amends == motion and other.state in OPEN]

    def queue(self, item: int) -> list[str]:
        """Who asked for the floor on an item and has not had it, in the order of asking."""
        waiting = [name for name, speech in self.speeches.items() if speech.item == item and speech.state == "asked"]
        return sorted(waiting, key=lambda name: (self.speeches[name].asked_at, name))

    @property
    def undecided(self) -> list[Motion]:
        """Motions of which nothing came yet."""
        return [motion for motion in self.motions.values() if motion.state in OPEN]

    def unanswered(self, item: int) -> list[Opinion]:
        """Opinions on an item nobody has answered."""
        return [opinion for opinion in self.opinions.values() if opinion.item == item and not opinion.answer]
