"""The inputs and results shared by the two budgeting rules, most ticks and Equal Shares."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum


class State(StrEnum):
    """The result for one budget option: chosen, tied, waiting or out."""

    CHOSEN = "chosen"
    TIED = "tied"  # level with others, and there is not enough for all of them
    WAITING = "waiting"  # would fit, but comes after a tie
    OUT = "out"


@dataclass(frozen=True)
class Line:
    """One budget option with its result; the three shortfall figures are 0 for a chosen option.

    Attributes
    ----------
    money_missing
        Its cost less what is left, if that is not enough.
    ticks_missing
        Most ticks only: the fewest further ticks with which it would have been chosen; 0 if no number would do.
    shares_missing
        Equal Shares only: its cost less what those who ticked it had left of their shares, rounded up.
    """

    key: str
    cost: int
    ticks: int
    state: State
    money_missing: int = 0
    ticks_missing: int = 0
    shares_missing: int = 0


@dataclass(frozen=True)
class Outcome:
    """The result of counting a participatory budget vote.

    Attributes
    ----------
    money, voters
        What there was to spend, and the number of ballots.
    lines
        The chosen in the order of choosing, then the others by ticks.
    ties
        Options that were level where not all of them were chosen.
    share
        Equal Shares only: each voter's share in the round that counted, rounded down.
    """

    money: int
    voters: int
    lines: tuple[Line, ...]
    ties: tuple[tuple[str, ...], ...] = ()
    share: int = 0

    @property
    def chosen(self) -> tuple[str, ...]:
        """Return the keys of the funded options."""
        return tuple(line.key for line in self.lines if line.state == State.CHOSEN)

    @property
    def spent(self) -> int:
        """Return the total cost of the funded options."""
        return sum(line.cost for line in self.lines if line.state == State.CHOSEN)

    @property
    def left(self) -> int:
        """Return the money that remains after the funded options are paid for."""
        return self.money - self.spent


def group_identical_ballots(
    costs: Mapping[str, int], ballots: Iterable[Iterable[str]], money: int
) -> tuple[Counter[frozenset[str]], dict[str, int]]:
    """Count identical ballots together, and count each option's votes.

    Raises ValueError for a cost that is not positive, negative money or a tick for an unknown option.
    """
    if money < 0 or any(cost <= 0 for cost in costs.values()):
        message = "costs must be positive, and the money not negative"
        raise ValueError(message)

    groups = Counter(map(frozenset, ballots))
    ticks = dict.fromkeys(costs, 0)
    for ballot, voters in groups.items():
        for key in ballot:
            if key not in ticks:
                message = f"{key!r} is ticked but is no option"
                raise ValueError(message)
            ticks[key] += voters

    return groups, ticks
