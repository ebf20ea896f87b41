"""The counting rules that differ between laws and provinces, as data."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from mulin.engines.tally.share import Share

OVER_HALF = Share(1, 2, strictly=True)


class Base(StrEnum):
    """The count that a turnout or a majority is measured by, such as voters present or papers returned."""

    DUE = "due"
    PRESENT = "present"
    ISSUED = "issued"
    RETURNED = "returned"
    VALID = "valid"  # returned, less the papers that are void as a whole


class Voids(StrEnum):
    """The part of a ballot paper that a fault makes void: the line, the post or the whole paper."""

    LINE = "line"
    POST = "post"
    BALLOT = "ballot"


class Twice(StrEnum):
    """The consequence when one ballot paper votes for the same person under two posts."""

    BOTH = "both"  # both votes count
    HIGHER = "higher"  # the vote for the highest post counts, the others are void
    LINES = "lines"  # all votes for that person are void
    POSTS = "posts"  # the posts concerned are void
    BALLOT = "ballot"


class WriteIns(StrEnum):
    """The condition under which a write-in vote counts."""

    FREE = "free"
    AFTER_AGAINST = "after_against"  # one for each vote against under that post
    NEVER = "never"


@dataclass(frozen=True)
class Rules:
    """The vote-counting rules; by default over half must vote, and a winner needs over half the papers.

    Attributes
    ----------
    turnout, turnout_of
        The vote is valid when the number `turnout_of` reaches this share of those due. None: always.
    majority, base
        A name needs this share of `base`. None: most votes win.
    second_majority
        Replaces `majority` from the second vote on. None: the same as in the first.
    too_many
        What more votes than seats under one post make void: `POST` or `BALLOT`.
    unclear
        What a mark that cannot be read makes void.
    twice
        One person voted for under two posts.
    carry_down
        Votes for a higher post that did not elect are added to the same person's line under a lower one.
    women
        Seats of the whole body that go to women. They are kept under the lowest post being voted on.
    spare
        How many more names than open seats stand in a second vote.
    """

    turnout: Share | None = OVER_HALF
    turnout_of: Base = Base.RETURNED
    majority: Share | None = OVER_HALF
    base: Base = Base.RETURNED
    second_majority: Share | None = None
    too_many: Voids = Voids.POST
    unclear: Voids = Voids.LINE
    twice: Twice = Twice.BOTH
    carry_down: bool = False
    write_ins: WriteIns = WriteIns.FREE
    women: int = 0
    spare: int = 1

    def __post_init__(self) -> None:
        for is_invalid, message in (
            (self.too_many == Voids.LINE, "too many votes cannot be blamed on one line"),
            (self.carry_down and self.twice == Twice.BOTH, "carrying votes down would count one paper twice"),
            (self.turnout_of in {Base.DUE, Base.VALID}, "turnout counts those present, or papers issued or returned"),
            (self.women < 0 or self.spare < 0, "a number of seats or names is negative"),
        ):
            if is_invalid:
                raise ValueError(message)


def fewest_standing(seats: int, more: Share | None = None) -> int:
    """Return the minimum number of candidates: the seats plus one, or plus the fraction `more` of the seats.

    Examples
    --------
    >>> fewest_standing(5), fewest_standing(7, Share(1, 5))
    (6, 9)
    """
    extra_candidates = more.least(seats) if more else 1
    return seats + extra_candidates
