"""The Method of Equal Shares with cost utilities, in whole numbers.

All purses have one common denominator, which grows with each purchase. So nothing is ever rounded.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from fractions import Fraction

from mulin.engines.budget.outcome import Line, Outcome, State, group_identical_ballots


@dataclass(frozen=True)
class _GroupedVotes:
    """Votes grouped by identical ballot: the size of each group, and the groups that back each option."""

    costs: Mapping[str, int]
    ticks: Mapping[str, int]
    sizes: list[int]
    backers: dict[str, list[int]]


class _EqualSharesRun:
    """One run of the Method of Equal Shares, with `total` divided equally among the voters."""

    def __init__(self, poll: _GroupedVotes, total: int) -> None:
        self.poll = poll
        self.total = total
        # A purse is what each voter of a group has left, times `scale`.
        self.scale = sum(poll.sizes)
        self.purses = [total] * len(poll.sizes)
        self.chosen: list[str] = []
        self.ties_by_purchase: list[list[str]] = []
        # The part of its cost that the voter who pays most must pay. It only rises, so an old one is a lower bound.
        self.parts = {key: Fraction(1, poll.ticks[key]) for key in poll.backers}
        while self._fund_next_budget_option():
            pass

        self.spent = sum(poll.costs[key] for key in self.chosen)

    def _compute_cost_share_of_backers(self, key: str) -> tuple[int, int] | None:
        """Return an option's cost left once its poorer voters have paid all they have, and how many share it."""
        due = self.poll.costs[key] * self.scale
        payers = self.poll.ticks[key]
        purses = self.purses
        sizes = self.poll.sizes
        for group in sorted(self.poll.backers[key], key=purses.__getitem__):
            if purses[group] * payers >= due:
                return due, payers
            due -= purses[group] * sizes[group]
            payers -= sizes[group]

        return None

    def _fund_next_budget_option(self) -> bool:
        """Fund the budget option whose cost its voters share most evenly; False if none is affordable."""
        best_part: Fraction | None = None
        prices = {}
        for key in sorted(self.parts, key=self.parts.__getitem__):
            # A stored part is a lower bound, so no later option can beat the best one and none needs pricing.
            if best_part is not None and self.parts[key] > best_part:
                break

            price = self._compute_cost_share_of_backers(key)
            if price is None:
                del self.parts[key]
                continue

            prices[key] = price
            due, payers = price
            self.parts[key] = Fraction(due, payers * self.scale * self.poll.costs[key])
            best_part = self.parts[key] if best_part is None else min(best_part, self.parts[key])

        if best_part is None:
            return False

        tied_keys = [key for key in self.parts if key in prices and self.parts[key] == best_part]
        winner = tied_keys[0]
        due, payers = prices[winner]

        # Scale the common denominator instead of dividing the price, so that every purse stays an integer.
        self.scale *= payers
        self.purses = [purse * payers for purse in self.purses]
        for group in self.poll.backers[winner]:
            self.purses[group] = max(0, self.purses[group] - due)

        self.chosen.append(winner)
        self.ties_by_purchase.append(tied_keys)
        del self.parts[winner]
        return True

    def sum_backer_funds(self, key: str) -> int:
        """Return the money that an option's backers have left, rounded down."""
        groups = self.poll.backers.get(key, ())
        return sum(self.purses[group] * self.poll.sizes[group] for group in groups) // self.scale


def _can_afford_another_option(poll: _GroupedVotes, run: _EqualSharesRun, money: int) -> bool:
    """Return whether the money that a run leaves would pay for an option that it did not choose."""
    return any(key not in run.chosen and poll.costs[key] <= money - run.spent for key in poll.backers)


def _rerun_with_rising_voter_shares(poll: _GroupedVotes, money: int, step: int | None) -> _EqualSharesRun:
    """Rerun Equal Shares with rising shares until nothing more fits or the next step would overspend."""
    last_run = _EqualSharesRun(poll, money)
    while step != 0 and _can_afford_another_option(poll, last_run, money):
        one_percent = -(-last_run.total // 100)  # rounded up
        increase = one_percent if step is None else step * sum(poll.sizes)
        next_run = _EqualSharesRun(poll, last_run.total + increase)
        if next_run.spent > money:
            break
        last_run = next_run
    return last_run


def equal_shares(
    costs: Mapping[str, int], ballots: Iterable[Iterable[str]], money: int, *, step: int | None = None
) -> Outcome:
    """Choose budget options by the Method of Equal Shares, which gives every voter the same share to spend.

    Shares are then raised step by step and the method is run again, until nothing more fits or the next step would
    spend more than there is. Of options that are level the one listed first is bought; `Outcome.ties` names them where
    one of them was left out.

    Parameters
    ----------
    costs
        Of each option in listed order, in any whole unit.
    ballots
        The keys that each voter ticked. An empty ballot has a share too.
    money
        What there is, in the same unit.
    step
        Units added to each share in a step: 1 is the completion known as add1, and 0 is none. By default a step is one
        percent, which needs few steps whatever the unit.

    Examples
    --------
    Six voters want two things in the east, four want one in the west. Most ticks would give the east both.

    >>> costs = {"east bench": 4000, "east lamp": 4000, "west ramp": 3000}
    >>> outcome = equal_shares(costs, [["east bench", "east lamp"]] * 6 + [["west ramp"]] * 4, 8000)
    >>> outcome.chosen, outcome.ties, outcome.lines[-1].shares_missing
    (('east bench', 'west ramp'), (('east bench', 'east lamp'),), 3200)
    """
    groups, ticks = group_identical_ballots(costs, ballots, money)
    if step is not None and step < 0:
        message = "a step cannot be negative"
        raise ValueError(message)

    backers = {
        key: [group for group, ballot in enumerate(groups) if key in ballot]
        for key in costs
        if ticks[key] and costs[key] <= money
    }
    voters = groups.total()
    poll = _GroupedVotes(costs, ticks, list(groups.values()), backers)
    last_run = _rerun_with_rising_voter_shares(poll, money, step)

    lines = [Line(key, costs[key], ticks[key], State.CHOSEN) for key in last_run.chosen]
    unchosen_keys = [key for key in costs if key not in last_run.chosen]
    for key in sorted(unchosen_keys, key=lambda key: -ticks[key]):
        backer_funds = last_run.sum_backer_funds(key) if voters else 0
        shares_missing = costs[key] - backer_funds
        money_missing = max(0, costs[key] - (money - last_run.spent))
        lines.append(Line(key, costs[key], ticks[key], State.OUT, money_missing, shares_missing=shares_missing))

    ties: list[tuple[str, ...]] = []
    for tied_keys in last_run.ties_by_purchase:
        were_all_chosen = set(tied_keys) <= set(last_run.chosen)
        if not were_all_chosen and not any(set(tied_keys) <= set(tie) for tie in ties):
            ties.append(tuple(tied_keys))

    share_per_voter = last_run.total // voters if voters else 0
    return Outcome(money, voters, tuple(lines), tuple(ties), share_per_voter)
