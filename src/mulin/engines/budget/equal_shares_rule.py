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
        self.chosen: list[str] = []
        self.ties_by_purchase: list[list[str]] = []

        # A purse is the money that each voter of a group has left, as the numerator of a fraction whose denominator is
        # `scale`. For example, if 3 voters share 100, each has 100 / 3: the purses are 100 and the scale is 3.
        voter_count = sum(poll.sizes)
        self.scale = voter_count
        self.purses = [total] * len(poll.sizes)

        # An option's burden is the largest fraction of its cost that one voter would pay, and the option with the
        # lowest burden is funded next. It starts as an equal split: with 4 backers, the burden is 1/4.
        backer_counts = poll.ticks
        self.burdens = {key: Fraction(1, backer_counts[key]) for key in poll.backers}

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

        A purchase takes money from purses, so a burden can only rise. The burdens are therefore recomputed from the
        lowest up, and only until an old one is above the lowest new one.
        """
        prices: dict[str, tuple[int, int]] = {}
        lowest_new_burden: Fraction | None = None
        for key in sorted(self.burdens, key=self.burdens.__getitem__):
            if lowest_new_burden is not None and self.burdens[key] > lowest_new_burden:
                break

            price = self._compute_cost_share_of_backers(key)
            if price is None:  # it can never be afforded again
                del self.burdens[key]
                continue

            # For example, an option costs 100 and one of its four backers has only 10 left. Then 90 is `due` from 3
            # `payers`. Each pays 90 / 3 = 30, and the burden is 30 / 100.
            due, payers = price
            cost_in_purse_units = self.poll.costs[key] * self.scale
            new_burden = Fraction(due, payers * cost_in_purse_units)
            self.burdens[key] = new_burden
            prices[key] = price
            if lowest_new_burden is None or new_burden < lowest_new_burden:
                lowest_new_burden = new_burden

        return {key: price for key, price in prices.items() if self.burdens[key] == lowest_new_burden}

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
        # `due / payers` need not be whole, so all amounts are first multiplied by `payers`. For example, 10 / 3 is
        # taken from a purse of 7. At three times the scale, that is taking 10 from a purse of 21.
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
    """Rerun Equal Shares with rising shares until nothing more fits or the next step would overspend.

    `step` is the amount added to each voter's share. With None one percent is added, and with 0 there is no rerun.
    """
    last_run = _EqualSharesRun(poll, money)
    while step != 0 and _can_afford_another_option(poll, last_run, money):
        one_percent = (last_run.total + 99) // 100  # rounded up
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
    Six voters want two things in the east, four want one in the west. Most ticks would give the east both. Here each
    voter has 800, so the six have 800 left after the bench, and their shares are 3200 short of the lamp.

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
