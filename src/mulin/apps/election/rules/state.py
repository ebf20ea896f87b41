"""The state of an election, computed from its entries; candidates, boxes and tables are known by number."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from functools import cached_property
from typing import Any

from mulin.apps.election.rules.defaults import ElectionRules
from mulin.core.dates import to_local_date
from mulin.engines import tally

Fact = Mapping[str, Any]


@dataclass(frozen=True)
class CandidateState:
    """A candidate's state; `votes_before_nomination` counts the votes that were decided by then.

    `digest` covers the name, statement and pledges, and `withdrawn` holds the reason for a withdrawal.
    `needs_recheck` means that the checker of eligibility has since become a candidate or lives with one.
    """

    posts: tuple[str, ...]
    digest: str
    woman: bool = False
    kin: frozenset[str] = frozenset()
    checked: bool = False
    is_write_in: bool = False
    votes_before_nomination: int = 0
    withdrawn: str = ""
    needs_recheck: bool = False


@dataclass(frozen=True)
class Notice:
    """A posted election notice, with the SHA-256 of its photo."""

    kind: str
    on: date
    where: str
    photo: str


@dataclass(frozen=True)
class Objection:
    """An objection to the voter list, or to the result of `vote`; `upheld` is None until the ruling.

    `changes_before` is the value of `ElectionState.change_count` when the objection arrived, which shows later whether
    a remedy has been applied since. `body` and `reason` belong to a public ruling.
    """

    on: date
    upheld: bool | None = None
    vote: int = 0
    changes_before: int = 0
    body: str = ""
    reason: str = ""


@dataclass(frozen=True)
class SetAside:
    """The reason why a counted vote is invalid: it was recounted, annulled, or depended on a recounted vote."""

    kind: str
    body: str
    reason: str
    on: date


@dataclass(frozen=True)
class BallotFigures:
    """The numbers of one box's ballots: issued, spoiled and exchanged, unused, and found in the box."""

    issued: int = 0
    spoiled: int = 0
    left: int = 0
    returned: int = 0


@dataclass(frozen=True)
class ClosedTable:
    """A finished counting table, with its number of ballots and their digest."""

    papers: int
    digest: str


@dataclass(frozen=True)
class TableGroupTotals:
    """The published totals of one counting table, or of several small tables pooled."""

    tables: tuple[int, ...]
    sums: tally.Sums


@dataclass(frozen=True)
class Vote:
    """One vote of an election, from the printing of its ballots to its result.

    `phase` is voting, counting, counted, void or set_aside. A `recommending` vote elects nobody. `custody`
    holds the digests of the boxes' handovers. `candidate_count` is taken at the count and includes
    write-ins. A recount is a separate vote with the ballots of the vote `original_vote_number`. Tables
    `on_paper` submit totals, with `photos` of their signed sheets. `write_in_merges` maps the digest of a
    write-in spelling to the candidate for whom it was counted.
    """

    number: int
    ballot: tally.Ballot
    printed: int
    recommending: bool = False
    phase: str = "voting"
    entitled: int = 0  # how many people may vote
    present: int = 0
    seals: Mapping[int, str] = field(default_factory=dict)
    custody: tuple[str, ...] = ()
    boxes: Mapping[int, BallotFigures] = field(default_factory=dict)
    tables: Mapping[int, ClosedTable | None] = field(default_factory=dict)
    ruled_ballots: frozenset[tuple[int, int]] = frozenset()  # the numbers of table and ballot
    piles: tuple[TableGroupTotals, ...] = ()
    candidate_count: int = 0
    result: tally.Result | None = None
    faults: tuple[tally.Fault, ...] = ()
    reason: str = ""
    ended_at: datetime | None = None
    original_vote_number: int = 0
    set_aside: SetAside | None = None
    on_paper: frozenset[int] = frozenset()
    photos: Mapping[int, str] = field(default_factory=dict)
    write_in_merges: Mapping[str, str] = field(default_factory=dict)

    @cached_property
    def papers(self) -> BallotFigures:
        """Return the ballot figures of all boxes added together."""
        boxes = self.boxes.values()
        return BallotFigures(
            issued=sum(box.issued for box in boxes),
            spoiled=sum(box.spoiled for box in boxes),
            left=sum(box.left for box in boxes),
            returned=sum(box.returned for box in boxes),
        )

    @property
    def turnout(self) -> tally.Turnout:
        """Return the turnout figures that decide whether the vote is valid."""
        return tally.Turnout(self.entitled, self.present, self.papers.issued, self.papers.returned)

    @cached_property
    def sums(self) -> tally.Sums:
        """Return the published totals of all counting tables added together."""
        return tally.total(self.ballot, (pile.sums for pile in self.piles))

    @property
    def posts(self) -> list[tally.Post]:
        """Return the posts with seats to fill on this vote's ballot."""
        return [post for post in self.ballot.posts if post.seats]


@dataclass(frozen=True)
class ElectionState:
    """An election's state; `outdated_notices` holds the kinds of notice that must be posted anew."""

    rules: ElectionRules
    starts_at: datetime
    room: str
    seats: Mapping[str, int]
    notices: tuple[Notice, ...] = ()
    outdated_notices: frozenset[str] = frozenset()
    voter_list_length: int = 0
    proxies: int = 0
    objections: tuple[Objection, ...] = ()
    candidates: Mapping[str, CandidateState] = field(default_factory=dict)
    boxes: Mapping[int, bool] = field(default_factory=dict)  # whether it is mobile
    votes: tuple[Vote, ...] = ()
    begun_on: date | None = None
    handed_on: date | None = None
    cancelled: str = ""
    blank_lines: bool = False  # a recommendation needs no printed names; earlier releases asked for a full slate
    approved_by: str = ""

    @property
    def day(self) -> date:
        """Return the date of the election."""
        return to_local_date(self.starts_at)

    @property
    def is_over(self) -> bool:
        """Return whether the elected have taken office or the election was cancelled."""
        return bool(self.begun_on or self.cancelled)

    @property
    def running_vote(self) -> Vote | None:
        """Return the vote that is in its voting or counting phase, or None."""
        if self.votes and self.votes[-1].phase in {"voting", "counting"}:
            return self.votes[-1]
        return None

    @property
    def is_any_box_open(self) -> bool:
        """Return whether a ballot box of the running vote has been opened."""
        return self.running_vote is not None and bool(self.running_vote.boxes)

    @property
    def decided_votes(self) -> list[Vote]:
        """Return the counted votes that still stand, excluding recommendation rounds."""
        return [vote for vote in self.counted_votes if vote.result]

    @property
    def counted_votes(self) -> list[Vote]:
        """Return the votes whose published totals still stand."""
        return [vote for vote in self.votes if vote.phase == "counted"]

    @property
    def change_count(self) -> int:
        """Return the number of votes set aside plus the number of candidates withdrawn.

        An objection to a result may be upheld only after a remedy, and every remedy either sets a vote aside or
        withdraws a candidate. The ruling therefore checks that this number has grown since the objection arrived.
        """
        withdrawn_count = sum(bool(candidate.withdrawn) for candidate in self.candidates.values())
        return withdrawn_count + sum(bool(vote.set_aside) for vote in self.votes)

    @property
    def list_objections(self) -> dict[int, Objection]:
        """Return the objections to the voter list, by number."""
        return {order: objection for order, objection in enumerate(self.objections, 1) if not objection.vote}

    @property
    def result_objections(self) -> dict[int, Objection]:
        """Return the objections to a result, by number."""
        return {order: objection for order, objection in enumerate(self.objections, 1) if objection.vote}

    @property
    def is_contested(self) -> bool:
        """Return whether an objection to a result awaits its ruling."""
        return any(objection.upheld is None for objection in self.result_objections.values())

    @property
    def may_leave_vacant(self) -> bool:
        """Return whether seats that are still open may stay vacant.

        When the first result leaves seats open, one further vote must be tried. It counts as tried if it had a
        result too, or if it was void because too few voted.
        """
        if not self.decided_votes:
            return False

        first_decided_vote, *further_decided_votes = self.decided_votes
        if further_decided_votes:
            return True

        further_votes = [vote for vote in self.votes if vote.number > first_decided_vote.number]
        return any(tally.Fault.TOO_FEW in vote.faults for vote in further_votes)

    @property
    def awaits_handover(self) -> bool:
        """Return whether the outgoing body still has to hand over its work."""
        return bool(self.begun_on and self.rules.handover_days and not self.handed_on)

    @property
    def recommending(self) -> bool:
        """Return whether the recommendation round is still to be counted."""
        return self.rules.recommends and not self.counted_votes

    @property
    def seated(self) -> dict[str, tuple[str, ...]]:
        """Return the keys of the candidates elected so far, by post."""
        results = [vote.result for vote in self.decided_votes if vote.result]  # the condition is for the type checker
        # A result's `seated` includes the winners of earlier votes, so the last result has them all.
        winners = results[-1].seated if results else {}

        keys_by_post = {}
        for post in self.seats:
            keys_by_post[post] = tuple(key for key in winners.get(post, ()) if not self.candidates[key].withdrawn)
        return keys_by_post

    @property
    def open_seats(self) -> int:
        """Return the number of seats still to be filled."""
        return sum(self.seats.values()) - sum(map(len, self.seated.values()))

    @property
    def women(self) -> set[str]:
        """Return the keys of the female candidates."""
        return {key for key, candidate in self.candidates.items() if candidate.woman}

    @property
    def relatives(self) -> list[tuple[str, str]]:
        """Return the pairs of candidates who are close relatives."""
        return [(key, other) for key, candidate in self.candidates.items() for other in sorted(candidate.kin)]

    def find_first_posting_date(self, kind: str) -> date | None:
        """Return the date on which a kind of notice was first posted, or None."""
        return min((notice.on for notice in self.notices if notice.kind == kind), default=None)

    @property
    def objections_until(self) -> date | None:
        """Return the last day for objections to the voter list, once the list is posted."""
        posted_on = self.find_first_posting_date("list")
        if not posted_on or not self.rules.objection_days:
            return None
        return posted_on + timedelta(days=self.rules.objection_days)

    @property
    def phase(self) -> str:
        """Return the election's phase, as a value of `Election.Phase`."""
        if self.is_over:
            return "cancelled" if self.cancelled else "done"
        if self.running_vote:
            return self.running_vote.phase
        if not self.decided_votes:
            return "preparing"
        return "open" if self.open_seats else "elected"

    @property
    def due_on(self) -> date | None:
        """Return the next deadline for the staff who run the election."""
        rules = self.rules
        # Once the election is over, objections to the voter list can no longer be ruled on; those to a result can.
        objections = self.result_objections.values() if self.is_over else self.objections
        deadlines = [
            objection.on + timedelta(days=rules.ruling_days) for objection in objections if objection.upheld is None
        ]

        if not self.is_over:
            is_voter_list_posted = self.find_first_posting_date("list") is not None
            if is_voter_list_posted:
                deadlines.append(self.day)
            else:
                voter_list_deadline = self.day - timedelta(days=rules.list_days)
                deadlines.append(voter_list_deadline)
        elif self.awaits_handover:
            deadlines.append(self.day + timedelta(days=rules.handover_days))

        return min(deadlines, default=None)
