"""Allocating seats from vote totals, with a reason for every candidate."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from enum import StrEnum
from itertools import groupby
from typing import NamedTuple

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


class _Allocation(NamedTuple):
    """The result of filling one post's seats."""

    outcome_by_name: dict[str, Outcome]
    tied_seats: int
    kept_for_women: int  # reserved seats that stay open


class _LevelGroup(NamedTuple):
    """The result for candidates with equal votes: their outcomes, and the seats that they won or are tied for."""

    outcomes: list[Outcome]
    won_seats: int
    tied_seats: int


@dataclass(frozen=True)
class _ElectedBody:
    """The committee being elected: its members so far, and the relatives who may not serve together."""

    post_by_member: dict[str, str]
    relative_pairs: frozenset[frozenset[str]]

    def find_relative_among(self, name: str, among: Iterable[str]) -> str:
        """Return the first of these who is a near relative of the person, or "" if none is."""
        return next((other for other in among if frozenset((name, other)) in self.relative_pairs), "")

    def find_disqualification(self, outcome: Outcome) -> Outcome | None:
        """Return the outcome of a candidate who is a member already or is related to one, else None."""
        if outcome.name in self.post_by_member:
            return replace(outcome, reason=Reason.HOLDS_POST, because=self.post_by_member[outcome.name])
        relative = self.find_relative_among(outcome.name, self.post_by_member)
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
        """Fill seats in order of votes; return each candidate's outcome and the number of seats left to ties.

        `running` is sorted, most votes first. Candidates with equal votes are decided together.
        """
        outcomes: dict[str, Outcome] = {}
        names_ahead: list[str] = []  # who has more votes and is elected or tied
        free_seats = seats
        last_seat_votes = 0  # the votes of the last group that got seats, which an outvoted candidate fell short of
        tied_seats = 0
        for votes, candidates in groupby(running, key=lambda outcome: outcome.votes):
            contenders = []
            for outcome in candidates:
                if relative := self.find_relative_among(outcome.name, names_ahead):
                    outcomes[outcome.name] = replace(outcome, reason=Reason.RELATIVE, because=relative)
                elif not free_seats:
                    missing = max(0, last_seat_votes - votes)
                    outcomes[outcome.name] = replace(outcome, reason=Reason.OUTVOTED, missing=missing)
                else:
                    contenders.append(outcome)
            if not contenders:
                continue

            group = self._decide_level_group(contenders, free_seats)
            outcomes |= {outcome.name: outcome for outcome in group.outcomes}
            names_ahead += [outcome.name for outcome in contenders]
            free_seats -= group.won_seats + group.tied_seats
            tied_seats += group.tied_seats
            last_seat_votes = votes

        return outcomes, tied_seats

    def _decide_level_group(self, contenders: list[Outcome], free_seats: int) -> _LevelGroup:
        """Decide between candidates with equal votes.

        Near relatives may not serve together, so the group needs only as many seats as it has members who could all
        serve. For example, if A, B and C are level and A and B are relatives, they need two seats. With two seats free,
        C is elected and the other seat waits for a vote between A and B. With one seat free, all three are tied for it.
        """
        names = [outcome.name for outcome in contenders]
        seats_needed = self.count_max_unrelated(names)
        if seats_needed > free_seats:
            all_tied = [replace(outcome, reason=Reason.TIED) for outcome in contenders]
            return _LevelGroup(all_tied, won_seats=0, tied_seats=free_seats)

        outcomes = []
        for outcome in contenders:
            has_level_relative = self.find_relative_among(outcome.name, names)
            outcomes.append(replace(outcome, reason=Reason.TIED_RELATIVES if has_level_relative else Reason.ELECTED))
        won_seats = sum(outcome.elected for outcome in outcomes)
        return _LevelGroup(outcomes, won_seats, tied_seats=seats_needed - won_seats)

    def fill_seats_with_quota(
        self, running: list[Outcome], seats: int, women: Collection[str], reserved_seats: int
    ) -> _Allocation:
        """Fill seats, `reserved_seats` of them with women.

        For example, two seats are open, one of them reserved. The men A and B have 30 and 20 votes, and the woman C
        has 10. C wins the reserved seat (`WOMANS_SEAT`) and A the other. B would have won without the quota, and is
        told so (`SEAT_KEPT`).
        """
        # The quota changes nothing if enough women are elected without it.
        without_quota, tied_seats = self.fill_seats(running, seats)
        women_without_quota = sum(outcome.elected and outcome.name in women for outcome in without_quota.values())
        if women_without_quota >= reserved_seats:
            return _Allocation(without_quota, tied_seats, kept_for_women=0)

        return self._fill_reserved_seats_first(
            running, without_quota, women, reserved_seats=reserved_seats, other_seats=seats - reserved_seats
        )

    def _fill_reserved_seats_first(
        self,
        running: list[Outcome],
        without_quota: dict[str, Outcome],
        women: Collection[str],
        *,
        reserved_seats: int,
        other_seats: int,
    ) -> _Allocation:
        """Hold one contest among the women for the reserved seats, then one for the other seats.

        `without_quota` has each candidate's outcome if no seat were reserved.
        """
        # A woman who loses to a near relative with more votes (`RELATIVE`) cannot get a reserved seat either.
        eligible_women = [
            outcome
            for outcome in running
            if outcome.name in women and without_quota[outcome.name].reason != Reason.RELATIVE
        ]
        womens_outcomes, tied_womens_seats = self.fill_seats(eligible_women, reserved_seats)
        elected_women = [name for name, outcome in womens_outcomes.items() if outcome.elected]
        tied_women = {name: outcome for name, outcome in womens_outcomes.items() if outcome.tied}
        final_outcomes = self._decide_elected_women_and_relatives(running, elected_women, without_quota)

        # Everybody else runs for the other seats, including the women who lost or tied for a reserved one.
        undecided = [outcome for outcome in running if outcome.name not in final_outcomes]
        other_outcomes, tied_other_seats = self.fill_seats(undecided, other_seats)
        for name, outcome in other_outcomes.items():
            if outcome.reason != Reason.OUTVOTED:
                final_outcomes[name] = outcome
            elif name in tied_women:  # she may still win a reserved seat in another vote
                final_outcomes[name] = tied_women[name]
            elif without_quota[name].elected or without_quota[name].tied:
                final_outcomes[name] = replace(without_quota[name], reason=Reason.SEAT_KEPT)
            else:
                final_outcomes[name] = outcome

        unfilled_reserved_seats = reserved_seats - len(elected_women)  # this includes `tied_womens_seats`
        return _Allocation(
            final_outcomes, tied_seats=tied_other_seats + tied_womens_seats, kept_for_women=unfilled_reserved_seats
        )

    def _decide_elected_women_and_relatives(
        self, running: list[Outcome], elected_women: list[str], without_quota: dict[str, Outcome]
    ) -> dict[str, Outcome]:
        """Return, by name, the outcomes of the women who won reserved seats and of their near relatives."""
        outcomes = {}
        for outcome in running:
            if outcome.name in elected_women:
                reason = Reason.ELECTED if without_quota[outcome.name].elected else Reason.WOMANS_SEAT
                outcomes[outcome.name] = replace(outcome, reason=reason)
            elif relative := self.find_relative_among(outcome.name, elected_women):
                outcomes[outcome.name] = replace(outcome, reason=Reason.RELATIVE, because=relative)
        return outcomes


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
    # Every base but `VALID` is the name of a field of `Turnout`.
    base: int = sums.papers - sums.void if rules.base == Base.VALID else getattr(turnout, rules.base)

    majority = rules.majority
    if ballot.vote > 1 and rules.second_majority:
        majority = rules.second_majority

    needed = majority.least(base) if majority else 1
    return base, needed


def _count_seats_to_reserve(ballot: Ballot, rules: Rules, rank: int, body: _ElectedBody, women: Collection[str]) -> int:
    """Return how many women the committee still lacks, which only its lowest contested post makes up for.

    The result is negative if there are more women than required. A post's rank is its position, with 0 the highest.
    """
    last_contested_rank = max((post_rank for post_rank, post in enumerate(ballot.posts) if post.seats), default=0)
    if rank != last_contested_rank:
        return 0

    members = set(body.post_by_member)
    for lower_post in ballot.posts[rank + 1 :]:  # their holders from earlier votes are not in `body` yet
        members.update(lower_post.held)

    women_lacking = rules.women - sum(name in women for name in members)
    return min(ballot.posts[rank].seats, women_lacking)


def _seat_earlier_winners(body: _ElectedBody, post: Post) -> list[Outcome]:
    """Add those who won a post in an earlier vote to the body; return the outcomes of those who must give it up."""
    vacated = []
    for name in post.held:
        if disqualification := body.find_disqualification(Outcome(post.key, name, votes=0, reason=Reason.ELECTED)):
            vacated.append(disqualification)
        else:
            body.post_by_member[name] = post.key
    return vacated


def _separate_excluded_candidates(
    ranked: list[Outcome], ballot: Ballot, body: _ElectedBody, needed: int, ineligible: Collection[str]
) -> tuple[dict[str, Outcome], list[Outcome]]:
    """Return the outcomes, by name, of those who cannot compete for a seat, and the candidates who can."""
    exclusions = {
        outcome.name: _find_candidate_exclusion_reason(outcome, ballot, body, needed, ineligible) for outcome in ranked
    }
    excluded = {name: exclusion for name, exclusion in exclusions.items() if exclusion}
    running = [outcome for outcome in ranked if outcome.name not in excluded]
    return excluded, running


def _carry_votes_down(post_outcomes: list[Outcome], carried_votes: Counter[str]) -> None:
    """Add the votes of those who did not win a post to `carried_votes`, so that they count under the lower posts."""
    for outcome in post_outcomes:
        if not outcome.elected:
            votes_for_this_post = outcome.votes - outcome.carried
            carried_votes[outcome.name] += votes_for_this_post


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
    Each string is one paper, with a mark for each of A, B and C: "o" is a vote for, and "-" is blank.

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
    body = _ElectedBody(post_by_member={}, relative_pairs=relative_pairs)

    outcomes: list[Outcome] = []
    vacated: list[Outcome] = []
    carried_votes: Counter[str] = Counter()
    tied_seats = {post.key: 0 for post in ballot.posts}
    seated = {}
    open_seats = {}
    kept_for_women = 0
    # `body` gains each post's holders in turn, so that they and their relatives cannot win a lower post.
    for rank, post in enumerate(ballot.posts):
        vacated += _seat_earlier_winners(body, post)

        ranked = _rank_candidates(post, sums, carried_votes)
        if vote_faults:
            post_outcomes = ranked  # in a void vote everybody keeps the reason `VOTE_VOID`
        else:
            excluded, running = _separate_excluded_candidates(ranked, ballot, body, needed, ineligible)
            reserved_seats = _count_seats_to_reserve(ballot, rules, rank, body, women)
            allocation = body.fill_seats_with_quota(running, post.seats, women, reserved_seats)
            outcome_by_name = excluded | allocation.outcome_by_name
            post_outcomes = [outcome_by_name[outcome.name] for outcome in ranked]
            tied_seats[post.key] = allocation.tied_seats
            kept_for_women += allocation.kept_for_women

        outcomes += post_outcomes
        body.post_by_member.update({outcome.name: post.key for outcome in post_outcomes if outcome.elected})
        if rules.carry_down:
            _carry_votes_down(post_outcomes, carried_votes)

        seated[post.key] = tuple(name for name, key in body.post_by_member.items() if key == post.key)
        # `post.seats` are only those that this vote is to fill, and `post.held` names the winners of earlier votes.
        total_seats = post.seats + len(post.held)
        open_seats[post.key] = total_seats - len(seated[post.key])

    return Result(
        faults=vote_faults,
        base=base,
        needed=needed,
        outcomes=tuple(outcomes),
        seated=seated,
        open_seats=open_seats,
        tied_seats=tied_seats,
        kept_for_women=kept_for_women,
        vacated=tuple(vacated),
    )
