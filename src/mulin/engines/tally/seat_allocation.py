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
        Seats from an earlier vote given up because the holder, or her near relative, won a higher post.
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
        return tuple(one for one in self.outcomes if one.elected)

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

    def find_disqualification(self, one: Outcome) -> Outcome | None:
        if one.name in self.posts:
            return replace(one, reason=Reason.HOLDS_POST, because=self.posts[one.name])
        other = self.find_relative_among(one.name, self.posts)
        return replace(one, reason=Reason.RELATIVE, because=other) if other else None

    def count_max_unrelated(self, names: list[str]) -> int:
        """Return the largest number of these candidates who could serve together, no two being relatives."""
        if not names:
            return 0
        first, *rest = names
        apart = [name for name in rest if not self.find_relative_among(first, [name])]
        with_first = 1 + self.count_max_unrelated(apart)
        return with_first if apart == rest else max(with_first, self.count_max_unrelated(rest))

    def fill_seats(self, running: list[Outcome], seats: int) -> tuple[dict[str, Outcome], int]:
        """Fill seats in order of votes; return each candidate's outcome and the number of seats left to ties."""
        found: dict[str, Outcome] = {}
        ahead: list[str] = []
        tied = last = 0
        for votes, group in groupby(running, key=lambda one: one.votes):
            level = []
            for one in group:
                if other := self.find_relative_among(one.name, ahead):
                    found[one.name] = replace(one, reason=Reason.RELATIVE, because=other)
                elif seats:
                    level.append(one)
                else:
                    found[one.name] = replace(one, reason=Reason.OUTVOTED, missing=max(0, last - votes))
            names = [one.name for one in level]
            wanted = self.count_max_unrelated(names)
            for one in level:
                related = Reason.TIED_RELATIVES if self.find_relative_among(one.name, names) else Reason.ELECTED
                found[one.name] = replace(one, reason=Reason.TIED if wanted > seats else related)
            taken = min(wanted, seats)
            tied += taken - sum(found[name].elected for name in names)
            seats -= taken
            last = votes if level else last
            ahead += names
        return found, tied

    def fill_seats_with_quota(
        self, running: list[Outcome], seats: int, women: Collection[str], kept: int
    ) -> tuple[dict[str, Outcome], int, int]:
        """Fill seats with `kept` of them reserved for women; also return how many reserved seats stay open."""
        plain, tied = self.fill_seats(running, seats)
        if sum(one.elected and one.name in women for one in plain.values()) >= kept:
            return plain, tied, 0
        free = [one for one in running if one.name in women and plain[one.name].reason != Reason.RELATIVE]
        hers, tied_women = self.fill_seats(free, kept)
        won = [name for name, one in hers.items() if one.elected]
        rest = [one for one in running if one.name not in won and not self.find_relative_among(one.name, won)]
        found, tied = self.fill_seats(rest, seats - kept)
        for one in running:
            name = one.name
            if name in won:
                found[name] = replace(one, reason=Reason.ELECTED if plain[name].elected else Reason.WOMANS_SEAT)
            elif name not in found:
                found[name] = replace(one, reason=Reason.RELATIVE, because=self.find_relative_among(name, won))
            elif found[name].reason == Reason.OUTVOTED and name in hers and hers[name].tied:
                found[name] = hers[name]
            elif found[name].reason == Reason.OUTVOTED and (plain[name].elected or plain[name].tied):
                found[name] = replace(one, reason=Reason.SEAT_KEPT)
        return found, tied + tied_women, kept - len(won)


def _rank_candidates(post: Post, sums: Sums, higher: Counter[str]) -> list[Outcome]:
    lines = [line for line in sums.lines if line.post == post.key]
    found = [
        Outcome(post.key, line.name, line.yes + higher[line.name], Reason.VOTE_VOID, higher[line.name])
        for line in lines
    ]
    return sorted(found, key=lambda one: -one.votes)


def _find_candidate_exclusion_reason(
    one: Outcome, ballot: Ballot, body: _ElectedBody, needed: int, ineligible: Collection[str]
) -> Outcome | None:
    """Return the outcome of a candidate who cannot compete for a seat at all, or None if the candidate can."""
    if one.name in ballot.struck:
        return replace(one, reason=Reason.WITHDRAWN)
    if one.name in ineligible:
        return replace(one, reason=Reason.NOT_ELIGIBLE)
    short = replace(one, reason=Reason.TOO_FEW_VOTES, missing=needed - one.votes) if one.votes < needed else None
    return body.find_disqualification(one) or short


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
    wrong = faults(rules, turnout) + ((Fault.NOT_ALL_COUNTED,) if sums.papers != turnout.returned else ())
    base: int = sums.papers - sums.void if rules.base == Base.VALID else getattr(turnout, rules.base)
    majority = (rules.second_majority if ballot.vote > 1 else None) or rules.majority
    needed = majority.least(base) if majority else 1
    body = _ElectedBody({}, frozenset(frozenset(pair) for pair in relatives if pair[0] != pair[1]))
    lowest = max((rank for rank, post in enumerate(ballot.posts) if post.seats), default=0)
    outcomes: list[Outcome] = []
    vacated: list[Outcome] = []
    higher: Counter[str] = Counter()
    seated = {}
    open_seats = {}
    tied_seats = {}
    kept_open = 0
    for rank, post in enumerate(ballot.posts):
        for name in post.held:
            if gone := body.find_disqualification(Outcome(post.key, name, 0, Reason.ELECTED)):
                vacated.append(gone)
            else:
                body.posts[name] = post.key
        standing = _rank_candidates(post, sums, higher)
        tied = 0
        if not wrong:
            out = {
                one.name: why
                for one in standing
                if (why := _find_candidate_exclusion_reason(one, ballot, body, needed, ineligible))
            }
            below = [name for lower in ballot.posts[rank + 1 :] for name in lower.held]
            lacking = rules.women - sum(name in women for name in {*body.posts, *below}) if rank == lowest else 0
            running = [one for one in standing if one.name not in out]
            found, tied, kept = body.fill_seats_with_quota(running, post.seats, women, min(post.seats, lacking))
            standing = [out.get(one.name) or found[one.name] for one in standing]
            kept_open += kept
        body.posts.update({one.name: post.key for one in standing if one.elected})
        if rules.carry_down:
            higher.update({one.name: one.votes - one.carried for one in standing if not one.elected})
        outcomes += standing
        seated[post.key] = tuple(name for name, key in body.posts.items() if key == post.key)
        open_seats[post.key] = post.seats + len(post.held) - len(seated[post.key])
        tied_seats[post.key] = tied
    return Result(wrong, base, needed, tuple(outcomes), seated, open_seats, tied_seats, kept_open, tuple(vacated))
