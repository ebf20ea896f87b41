"""The run-off ballot for the seats that a vote left open."""

from __future__ import annotations

from collections.abc import Collection

from mulin.engines.tally.ballot import Ballot, Post
from mulin.engines.tally.rules import Rules
from mulin.engines.tally.seat_allocation import Outcome, Reason, Result

RUN_OFF_REASONS = frozenset({Reason.TOO_FEW_VOTES, Reason.OUTVOTED, Reason.SEAT_KEPT})


def _select_top_candidates(outcomes: list[Outcome], seats: int, spare: int) -> set[str]:
    """Return the `seats + spare` best-placed candidates, and everybody tied with the last of them.

    `outcomes` are in the order of `Result.outcomes`, with the most votes first.
    """
    if seats <= 0 or not outcomes:
        return set()
    best_placed = outcomes[: seats + spare]
    min_votes = best_placed[-1].votes
    return {outcome.name for outcome in outcomes if outcome.votes >= min_votes}


def _list_contenders(post: Post, outcomes: list[Outcome]) -> list[Outcome]:
    """Return the losers who may stand again. A name that was written in needs at least one vote; a printed one not."""
    return [
        outcome
        for outcome in outcomes
        if outcome.reason in RUN_OFF_REASONS and (outcome.votes or outcome.name in post.names)
    ]


def _select_standing_names(
    post: Post, result: Result, *, women: Collection[str], kept_for_women: int, spare: int
) -> set[str]:
    """Return who stands for a post's open seats, which are of three sorts: tied, kept for women, and unrestricted."""
    outcomes = [outcome for outcome in result.outcomes if outcome.post == post.key]
    contenders = _list_contenders(post, outcomes)

    # For the seats that a tie left open, the tied candidates stand.
    tied_seats = result.tied_seats[post.key]
    tied_names = {outcome.name for outcome in outcomes if outcome.tied}

    # For the seats kept for women, the best women stand. A kept seat for which women are tied is one of `tied_seats`
    # too, and must not be subtracted twice. So if a woman is among the tied, no seat is counted as kept.
    is_woman_tied = any(name in women for name in tied_names)
    womens_seats = 0 if is_woman_tied else kept_for_women
    contending_women = [outcome for outcome in contenders if outcome.name in women]
    best_women = _select_top_candidates(contending_women, womens_seats, spare)

    # For the rest, the best candidates of either sex stand.
    unrestricted_seats = result.open_seats[post.key] - tied_seats - womens_seats
    best_overall = _select_top_candidates(contenders, unrestricted_seats, spare)

    return tied_names | best_women | best_overall


def second_vote(ballot: Ballot, rules: Rules, result: Result, *, women: Collection[str] = ()) -> Ballot | None:
    """Return the run-off ballot for the seats still open, or None if all are filled.

    After a tie only the tied stand; for other open seats the best of the rest; for a seat kept for a woman the best
    women. A void vote is repeated as it was.

    Posts that are filled stay on the ballot with no seats and no names, and with their winners in `held`. The next
    count needs those winners: nobody may hold two posts, near relatives may not serve together, and the women already
    elected count towards the number required.

    `rules.spare` is how many more names than seats stand; the default is 1. Fewer may be left than an election
    requires, which the caller can check with `tally.fewest_standing`.

    In the example, each string is a paper with "o" for a vote, and all four voters take part. A gets 4 votes, B 2, C 1
    and D none. Only A has more than half, so one seat stays open, and B and C stand for it.

    Examples
    --------
    >>> from mulin.engines.tally import Reading, Turnout, count, decide
    >>> ballot = Ballot((Post("member", 2, ("A", "B", "C", "D")),))
    >>> sums = count(ballot, Rules(), map(Reading, ["oo--", "oo--", "o-o-", "o---"]))
    >>> turnout = Turnout(due=4, present=4, issued=4, returned=4)
    >>> second_vote(ballot, Rules(), decide(ballot, Rules(), sums, turnout)).posts
    (Post(key='member', seats=1, names=('B', 'C'), held=('A',)),)
    """
    is_vote_void = bool(result.faults)
    if is_vote_void:
        return ballot
    if result.complete:
        return None

    contested_posts = [post.key for post in ballot.posts if post.seats]
    lowest_post = contested_posts[-1]  # a ballot lists the highest post first
    posts = []
    for post in ballot.posts:
        # A committee that lacks women makes up for that with seats of its lowest contested post only.
        kept_for_women = result.kept_for_women if post.key == lowest_post else 0
        standing_names = _select_standing_names(
            post, result, women=women, kept_for_women=kept_for_women, spare=rules.spare
        )

        printed_names = [name for name in post.names if name in standing_names]
        written_names = sorted(standing_names - set(post.names))
        seats = result.open_seats[post.key]
        posts.append(Post(post.key, seats, names=(*printed_names, *written_names), held=result.seated[post.key]))

    withdrawn_names = ballot.struck
    return Ballot(tuple(posts), withdrawn_names, ballot.vote + 1)
