"""The greedy budgeting rule: fund the options with the most ticks first, as far as the money goes."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Mapping
from itertools import groupby

from mulin.engines.budget.outcome import Line, Outcome, State, group_identical_ballots


def _choose_options_by_most_votes(
    costs: Mapping[str, int], ticks: Mapping[str, int], money: int
) -> tuple[list[str], list[str]]:
    """Return the budget options chosen in order of votes, and any tied options at which choosing stopped."""
    chosen: list[str] = []
    ranked_keys = sorted((key for key in costs if ticks[key]), key=lambda key: -ticks[key])
    money_left = money
    for _ticks, tied_keys in groupby(ranked_keys, key=ticks.__getitem__):
        affordable_keys = [key for key in tied_keys if costs[key] <= money_left]
        total_cost = sum(costs[key] for key in affordable_keys)
        if total_cost > money_left:  # each of them fits, but not all together
            return chosen, affordable_keys
        chosen += affordable_keys
        money_left -= total_cost

    return chosen, []


def _count_votes_needed_to_win(key: str, costs: Mapping[str, int], ticks: Mapping[str, int], money: int) -> int:
    """Return the fewest extra votes that would get a budget option chosen, or 0 if no number would.

    Only drawing level with another option, or passing it, can change anything, and more ticks never harm.
    """

    def wins_with(votes: int) -> bool:
        chosen, _tied = _choose_options_by_most_votes(costs, {**ticks, key: votes}, money)
        return key in chosen

    level_counts = {0, *ticks.values()}
    passing_counts = {votes + 1 for votes in level_counts}
    candidates = sorted(votes for votes in level_counts | passing_counts if votes > ticks[key])
    # A binary search for the first candidate that wins: `wins_with` is False up to it and True from it on.
    first_win = bisect_left(candidates, x=True, key=wins_with)
    if first_win == len(candidates):
        return 0
    return candidates[first_win] - ticks[key]


def most_ticks(costs: Mapping[str, int], ballots: Iterable[Iterable[str]], money: int) -> Outcome:
    """Choose budget options in order of votes (ticks), skipping those that no longer fit or have no vote.

    Choosing stops at options that are level and each fit, but not all together: people decide about the rest.

    Parameters
    ----------
    costs
        Of each option, in any whole unit.
    ballots
        The keys that each voter ticked.
    money
        What there is, in the same unit.

    Examples
    --------
    >>> costs = {"bench": 5000, "lamp": 4000, "ramp": 2000}
    >>> outcome = most_ticks(costs, [["bench", "lamp"], ["bench", "lamp"], ["bench", "ramp"]], 8000)
    >>> outcome.chosen, outcome.left
    (('bench', 'ramp'), 1000)
    >>> lamp = outcome.lines[-1]
    >>> lamp.money_missing, lamp.ticks_missing
    (3000, 2)
    """
    ballot_counts, ticks = group_identical_ballots(costs, ballots, money)
    chosen, tied = _choose_options_by_most_votes(costs, ticks, money)
    money_left = money - sum(costs[key] for key in chosen)

    lines = [Line(key, costs[key], ticks[key], State.CHOSEN) for key in chosen]
    for key in sorted((key for key in costs if key not in chosen), key=lambda key: -ticks[key]):
        if key in tied:
            state = State.TIED
        elif ticks[key] and costs[key] <= money_left:
            # It still fits, but choosing stopped at a tie above it, so it waits for people to settle that tie.
            state = State.WAITING
        else:
            state = State.OUT

        money_missing = max(0, costs[key] - money_left)
        ticks_missing = _count_votes_needed_to_win(key, costs, ticks, money)
        lines.append(Line(key, costs[key], ticks[key], state, money_missing, ticks_missing))

    ties = (tuple(tied),) if tied else ()
    return Outcome(money, ballot_counts.total(), tuple(lines), ties)
