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

    costs: Mapping[str, int]  # by option
    ticks: Mapping[str, int]  # by option, how many voters back it
    sizes: list[int]  # by group, how many voters cast that ballot
    backers: dict[str, list[int]]  # by option, the indices of its groups


class _EqualSharesRun:
    """One run of the Method of Equal Shares, with `total` divided equally among the voters.

    Creating it carries out the run; the result is in `chosen`, `spent` and `ties_by_purchase`.
    """

    def __init__(self, poll: _GroupedVotes, total: int) -> None:
        self.poll = poll
        self.total = total
        # A purse is what each voter of a group has left, times `scale`. Each voter starts with total / voters.
        self.scale = sum(poll.sizes)
        self.purses = [total] * len(poll.sizes)
        self.chosen: list[str] = []
        self.ties_by_purchase: list[list[str]] = []
        # By option still in the running: the fraction of its cost that falls on the voter who pays most. The option
        # with the lowest burden is funded next. Burdens only rise as purses empty, so an old one is a lower bound.
        self.burdens = {key: Fraction(1, poll.ticks[key]) for key in poll.backers}
        while self._fund_next_budget_option():
            pass

        self.spent = sum(poll.costs[key] for key in self.chosen)

    def _compute_cost_share_of_backers(self, key: str) -> tuple[int, int] | None:
        """Return an option's cost left once its poorer voters have paid all they have, and how many share it.

        The cost is in the units of the purses. Return None if all its backers together cannot pay for it.
        """
        due = self.poll.costs[key] * self.scale
        payers = self.poll.ticks[key]
        purses = self.purses
        sizes = self.poll.sizes
        for group in sorted(self.poll.backers[key], key=purses.__getitem__):  # the poorest first
            if purses[group] * payers >= due:  # this group, and so every richer one, can pay an equal part
                return due, payers
            due -= purses[group] * sizes[group]
            payers -= sizes[group]

        return None

    def _find_options_with_lowest_burden(self) -> dict[str, tuple[int, int]]:
        """Return the affordable options that are level at the lowest burden, each with its `due` and `payers`.

        `self.burdens` dates from before the last purchase, and is brought up to date only as far as is needed.
        """
        lowest_burden: Fraction | None = None
        best_prices: dict[str, tuple[int, int]] = {}
        for key in sorted(self.burdens, key=self.burdens.__getitem__):
            # A burden never falls. So if this old one is already too high, so are its new one and all that follow.
            old_burden = self.burdens[key]
            if lowest_burden is not None and old_burden > lowest_burden:
                break

            price = self._compute_cost_share_of_backers(key)
            if price is None:  # it can never be afforded again
                del self.burdens[key]
                continue

            # The burden is one payer's part, `due / payers`, divided by the whole cost. For example, if one backer of
            # an option that costs 100 has only 10 left, three others pay 30 each and the burden is 30 / 100.
            due, payers = price
            cost_in_purse_units = self.poll.costs[key] * self.scale
            burden = Fraction(due, payers * cost_in_purse_units)
            self.burdens[key] = burden
            if lowest_burden is None or burden < lowest_burden:
                lowest_burden = burden
                best_prices = {key: price}
            elif burden == lowest_burden:
                best_prices[key] = price

        return best_prices

    def _fund_next_budget_option(self) -> bool:
        """Fund the budget option whose cost its voters share most evenly; False if none is affordable."""
        best_prices = self._find_options_with_lowest_burden()
        if not best_prices:
            return False

        # `burdens` keeps the listed order, so a tie goes to the option listed first.
        tied_keys = [key for key in self.burdens if key in best_prices]
        winner = tied_keys[0]
        due, payers = best_prices[winner]
        self._charge_backers(winner, due, payers)
        self.chosen.append(winner)
        self.ties_by_purchase.append(tied_keys)
        del self.burdens[winner]
        return True

    def _charge_backers(self, key: str, due: int, payers: int) -> None:
        """Take `due / payers` from each backer of an option, or all that a poorer one has."""
        # `due / payers` need not be whole. So `scale` and all purses are multiplied by `payers`, which changes nobody's
        # money, and in the new units each payer's part is exactly `due`.
        self.scale *= payers
        self.purses = [purse * payers for purse in self.purses]
        for group in self.poll.backers[key]:
            self.purses[group] = max(0, self.purses[group] - due)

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


def _list_deciding_ties(run: _EqualSharesRun) -> list[tuple[str, ...]]:
    """Return the ties in which an option was left out, skipping one that only repeats part of an earlier tie."""
    ties: list[tuple[str, ...]] = []
    for tied_keys in run.ties_by_purchase:
        were_all_chosen = set(tied_keys) <= set(run.chosen)
        is_part_of_earlier_tie = any(set(tied_keys) <= set(tie) for tie in ties)
        if not were_all_chosen and not is_part_of_earlier_tie:
            ties.append(tuple(tied_keys))
    return ties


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
    poll = _GroupedVotes(costs=costs, ticks=ticks, sizes=list(groups.values()), backers=backers)
    last_run = _rerun_with_rising_voter_shares(poll, money, step)

    lines = [Line(key, costs[key], ticks[key], State.CHOSEN) for key in last_run.chosen]
    unchosen_keys = [key for key in costs if key not in last_run.chosen]
    for key in sorted(unchosen_keys, key=lambda key: -ticks[key]):
        backer_funds = last_run.sum_backer_funds(key) if voters else 0
        shares_missing = costs[key] - backer_funds
        money_missing = max(0, costs[key] - (money - last_run.spent))
        lines.append(Line(key, costs[key], ticks[key], State.OUT, money_missing, shares_missing=shares_missing))

    ties = _list_deciding_ties(last_run)
    share_per_voter = last_run.total // voters if voters else 0
    return Outcome(money, voters, tuple(lines), tuple(ties), share_per_voter)
