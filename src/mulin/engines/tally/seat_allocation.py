"""Allocating seats from vote totals, with a reason for every candidate."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import groupby

from mulin.engines.tally.ballot import Ballot, Post
from mulin.engines.tally.counting import Sums
from mulin.engines.tally.rules import Base, Rules
from mulin.engines.tally.turnout import Fault, Turnout, faults


class Reason(StrEnum):
    """The reason why a candidate is elected, tied or not elected."""

    ELECTED = "elected"
    WOMANS_SEAT = "womans_seat"  # elected to the seat kept for a woman
    TIED = "tied"  # level with others for fewer seats
    TIED_RELATIVES = "tied_relatives"  # level with a near relative, and only one may serve
    TOO_FEW_VOTES = "too_few_votes"
    OUTVOTED = "outvoted"  # enough votes, but others had more
    SEAT_KEPT = "seat_kept"  # would have had the seat that is kept for a woman
    RELATIVE = "relative"  # a near relative has a higher post, or more votes
    HOLDS_POST = "holds_post"  # already has this or a higher post
    WITHDRAWN = "withdrawn"
    NOT_ELIGIBLE = "not_eligible"
    VOTE_VOID = "vote_void"


@dataclass(frozen=True)
class Outcome:
    """The result for one candidate under one post.

    Attributes
    ----------
    votes, carried
        The votes that decided, and how many of them came down from a higher post.
    missing
        Votes short of the majority (`TOO_FEW_VOTES`) or of drawing level with the last seat (`OUTVOTED`).
    because
        The relative (`RELATIVE`) or the post (`HOLDS_POST`).
    """

    post: str
    name: str
    votes: int
    reason: Reason
    carried: int = 0
    missing: int = 0
    because: str = ""

    @property
    def elected(self) -> bool:
        """Return whether the candidate won a seat in this vote."""
        return self.reason in {Reason.ELECTED, Reason.WOMANS_SEAT}

    @property
    def tied(self) -> bool:
        """Return whether the candidate is tied, so that another vote must decide."""
        return self.reason in {Reason.TIED, Reason.TIED_RELATIVES}


@dataclass(frozen=True)
class Result:
    """The result of one round of an election.

    Attributes
    ----------
    faults
        Why it is void, if it is.
    base, needed
        What the majority was taken of, and the fewest votes that reach it.
    outcomes
        By post, most votes first; equal votes in printed order.
    seated
        For each post everybody who holds it now, from this vote and earlier ones.
    open_seats, tied_seats
        For each post the seats still to fill, and those among them that a tie left open.
    kept_for_women
        How many of the open seats only a woman can take.
    vacated
        Seats from an earlier vote given up because the holder, or a near relative, won a higher post.
    """

    faults: tuple[Fault, ...]
    base: int
    needed: int
    outcomes: tuple[Outcome, ...]
    seated: dict[str, tuple[str, ...]]
    open_seats: dict[str, int]
    tied_seats: dict[str, int]
    kept_for_women: int = 0
    vacated: tuple[Outcome, ...] = ()

    @property
    def elected(self) -> tuple[Outcome, ...]:
        """Return the outcomes of the candidates who won a seat in this vote."""
        return tuple(outcome for outcome in self.outcomes if outcome.elected)

    @property
    def complete(self) -> bool:
        """Return whether every seat is filled."""
        return not any(self.open_seats.values())


@dataclass(frozen=True)
class _ElectedBody:
    """The committee being elected: its members so far, and the relatives who may not serve together."""

    posts: dict[str, str]
    pairs: frozenset[frozenset[str]]

    def find_relative_among(self, name: str, among: Iterable[str]) -> str:
        return next((other for other in among if frozenset((name, other)) in self.pairs), "")

    def find_disqualification(self, outcome: Outcome) -> Outcome | None:
        if outcome.name in self.posts:
            return replace(outcome, reason=Reason.HOLDS_POST, because=self.posts[outcome.name])
        relative = self.find_relative_among(outcome.name, self.posts)
        return replace(outcome, reason=Reason.RELATIVE, because=relative) if relative else None

    def count_max_unrelated(self, names: list[str]) -> int:
        """Return the largest number of these candidates who could serve together, no two being relatives."""
        if not names:
            return 0
        first, *rest = names
        unrelated_names = [name for name in rest if not self.find_relative_among(first, [name])]
        with_first = 1 + self.count_max_unrelated(unrelated_names)
        if unrelated_names == rest:  # leaving out somebody who has no relative here gains nothing
            return with_first
        return max(with_first, self.count_max_unrelated(rest))

    def fill_seats(self, running: list[Outcome], seats: int) -> tuple[dict[str, Outcome], int]:
        """Fill seats in order of votes; return each candidate's outcome and the number of seats left to ties."""
        outcomes: dict[str, Outcome] = {}
        names_ahead: list[str] = []
        tied_seats = last_seat_votes = 0
        for votes, group in groupby(running, key=lambda outcome: outcome.votes):
            level_outcomes = []
            for outcome in group:
                if relative := self.find_relative_among(outcome.name, names_ahead):
                    outcomes[outcome.name] = replace(outcome, reason=Reason.RELATIVE, because=relative)
                elif seats:
                    level_outcomes.append(outcome)
                else:
                    outcomes[outcome.name] = replace(
                        outcome, reason=Reason.OUTVOTED, missing=max(0, last_seat_votes - votes)
                    )

            names = [outcome.name for outcome in level_outcomes]
            seats_claimed = self.count_max_unrelated(names)
            for outcome in level_outcomes:
                if seats_claimed > seats:
                    reason = Reason.TIED
                elif self.find_relative_among(outcome.name, names):
                    reason = Reason.TIED_RELATIVES
                else:
                    reason = Reason.ELECTED
                outcomes[outcome.name] = replace(outcome, reason=reason)

            seats_taken = min(seats_claimed, seats)
            tied_seats += seats_taken - sum(outcomes[name].elected for name in names)
            seats -= seats_taken
            if level_outcomes:
                last_seat_votes = votes
            names_ahead += names

        return outcomes, tied_seats

    def fill_seats_with_quota(
        self, running: list[Outcome], seats: int, women: Collection[str], reserved_seats: int
    ) -> tuple[dict[str, Outcome], int, int]:
        """Fill seats, `reserved_seats` of them with women; also return how many reserved seats stay open."""
        without_quota, tied_seats = self.fill_seats(running, seats)
        women_without_quota = sum(outcome.elected and outcome.name in women for outcome in without_quota.values())
        if women_without_quota >= reserved_seats:
            return without_quota, tied_seats, 0

        eligible_women = [
            outcome
            for outcome in running
            if outcome.name in women and without_quota[outcome.name].reason != Reason.RELATIVE
        ]
        womens_outcomes, tied_womens_seats = self.fill_seats(eligible_women, reserved_seats)
        elected_women = [name for name, outcome in womens_outcomes.items() if outcome.elected]

        other_candidates = [
            outcome
            for outcome in running
            if outcome.name not in elected_women and not self.find_relative_among(outcome.name, elected_women)
        ]
        outcomes, tied_seats = self.fill_seats(other_candidates, seats - reserved_seats)

        for outcome in running:
            name = outcome.name
            if name in elected_women:
                reason = Reason.ELECTED if without_quota[name].elected else Reason.WOMANS_SEAT
                outcomes[name] = replace(outcome, reason=reason)
            elif name not in outcomes:
                relative = self.find_relative_among(name, elected_women)
                outcomes[name] = replace(outcome, reason=Reason.RELATIVE, because=relative)
            elif outcomes[name].reason == Reason.OUTVOTED:
                if name in womens_outcomes and womens_outcomes[name].tied:
                    outcomes[name] = womens_outcomes[name]
                elif without_quota[name].elected or without_quota[name].tied:
                    outcomes[name] = replace(outcome, reason=Reason.SEAT_KEPT)

        return outcomes, tied_seats + tied_womens_seats, reserved_seats - len(elected_women)


def _rank_candidates(post: Post, sums: Sums, carried_votes: Counter[str]) -> list[Outcome]:
    """Return a post's candidates, most votes first; their reason is `VOTE_VOID` until the seats are allocated."""
    outcomes = []
    for line in sums.lines:
        if line.post == post.key:
            carried = carried_votes[line.name]
            outcomes.append(Outcome(post.key, line.name, line.yes + carried, Reason.VOTE_VOID, carried=carried))
    return sorted(outcomes, key=lambda outcome: -outcome.votes)


def _find_candidate_exclusion_reason(
    outcome: Outcome, ballot: Ballot, body: _ElectedBody, needed: int, ineligible: Collection[str]
) -> Outcome | None:
    """Return the outcome of a candidate who cannot compete for a seat at all, or None if the candidate can."""
    if outcome.name in ballot.struck:
        return replace(outcome, reason=Reason.WITHDRAWN)
    if outcome.name in ineligible:
        return replace(outcome, reason=Reason.NOT_ELIGIBLE)
    if disqualification := body.find_disqualification(outcome):
        return disqualification
    if outcome.votes < needed:
        return replace(outcome, reason=Reason.TOO_FEW_VOTES, missing=needed - outcome.votes)
    return None


def _compute_majority(ballot: Ballot, rules: Rules, sums: Sums, turnout: Turnout) -> tuple[int, int]:
    """Return the number of which the majority is taken, and the fewest votes that reach it."""
    base: int = sums.papers - sums.void if rules.base == Base.VALID else getattr(turnout, rules.base)

    majority = rules.majority
    if ballot.vote > 1 and rules.second_majority:
        majority = rules.second_majority

    needed = majority.least(base) if majority else 1
    return base, needed


def _count_seats_to_reserve(ballot: Ballot, rules: Rules, rank: int, body: _ElectedBody, women: Collection[str]) -> int:
    """Return how many women the committee still lacks, which only its lowest contested post makes up for."""
    lowest_rank = max((post_rank for post_rank, post in enumerate(ballot.posts) if post.seats), default=0)
    if rank != lowest_rank:
        return 0

    members = set(body.posts)
    for lower_post in ballot.posts[rank + 1 :]:
        members.update(lower_post.held)

    women_lacking = rules.women - sum(name in women for name in members)
    return min(ballot.posts[rank].seats, women_lacking)


def decide(
    ballot: Ballot,
    rules: Rules,
    sums: Sums,
    turnout: Turnout,
    *,
    women: Collection[str] = (),
    relatives: Iterable[tuple[str, str]] = (),
    ineligible: Collection[str] = (),
) -> Result:
    """Allocate the seats of each post, highest post first, from the published totals alone.

    Parameters
    ----------
    ballot, rules, sums, turnout
        The vote, with the sums of all its tables.
    women
        Keys of the women among those standing, written in or already seated.
    relatives
        Pairs who may not serve together: the higher post stays, then the one with more votes.
    ineligible
        Names written in that cannot be elected.

    Examples
    --------
    >>> from mulin.engines.tally import Reading, count
    >>> ballot = Ballot((Post("member", 2, ("A", "B", "C")),))
    >>> sums = count(ballot, Rules(), map(Reading, ["oo-", "oo-", "o-o", "o-o", "o--"]))
    >>> result = decide(ballot, Rules(), sums, Turnout(due=6, present=5, issued=5, returned=5))
    >>> [(one.name, one.votes, str(one.reason), one.missing) for one in result.outcomes]
    [('A', 5, 'elected', 0), ('B', 2, 'too_few_votes', 1), ('C', 2, 'too_few_votes', 1)]
    >>> result.needed, result.open_seats
    (3, {'member': 1})
    """
    vote_faults = faults(rules, turnout)
    if sums.papers != turnout.returned:
        vote_faults += (Fault.NOT_ALL_COUNTED,)

    base, needed = _compute_majority(ballot, rules, sums, turnout)
    relative_pairs = frozenset(frozenset((name, other)) for name, other in relatives if name != other)
    body = _ElectedBody(posts={}, pairs=relative_pairs)

    outcomes: list[Outcome] = []
    vacated: list[Outcome] = []
    carried_votes: Counter[str] = Counter()
    seated = {}
    open_seats = {}
    tied_seats = {}
    kept_open = 0
    for rank, post in enumerate(ballot.posts):
        for name in post.held:
            if disqualification := body.find_disqualification(Outcome(post.key, name, votes=0, reason=Reason.ELECTED)):
                vacated.append(disqualification)
            else:
                body.posts[name] = post.key

        post_outcomes = _rank_candidates(post, sums, carried_votes)
        tied_count = 0
        if not vote_faults:
            exclusions = {
                outcome.name: _find_candidate_exclusion_reason(outcome, ballot, body, needed, ineligible)
                for outcome in post_outcomes
            }
            running = [outcome for outcome in post_outcomes if exclusions[outcome.name] is None]
            reserved_seats = _count_seats_to_reserve(ballot, rules, rank, body, women)
            allocations, tied_count, kept_count = body.fill_seats_with_quota(running, post.seats, women, reserved_seats)
            post_outcomes = [exclusions[outcome.name] or allocations[outcome.name] for outcome in post_outcomes]
            kept_open += kept_count

        body.posts.update({outcome.name: post.key for outcome in post_outcomes if outcome.elected})
        if rules.carry_down:
            carried_votes.update(
                {outcome.name: outcome.votes - outcome.carried for outcome in post_outcomes if not outcome.elected}
            )

        outcomes += post_outcomes
        seated[post.key] = tuple(name for name, key in body.posts.items() if key == post.key)
        open_seats[post.key] = post.seats + len(post.held) - len(seated[post.key])
        tied_seats[post.key] = tied_count

    return Result(
        faults=vote_faults,
        base=base,
        needed=needed,
        outcomes=tuple(outcomes),
        seated=seated,
        open_seats=open_seats,
        tied_seats=tied_seats,
        kept_for_women=kept_open,
        vacated=tuple(vacated),
    )
