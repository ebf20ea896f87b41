"""The inputs and results that both rules share."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum


class State(StrEnum):
    """What became of an option."""

    CHOSEN = "chosen"
    TIED = "tied"  # level with others, and there is not enough for all of them
    WAITING = "waiting"  # would fit, but comes after a tie
    OUT = "out"


@dataclass(frozen=True)
class Line:
    """One option with its result. The last three figures are 0 for one that is chosen.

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
    """The result.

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
        """Keys of what is paid for."""
        return tuple(line.key for line in self.lines if line.state == State.CHOSEN)

    @property
    def spent(self) -> int:
        """What that costs."""
        return sum(line.cost for line in self.lines if line.state == State.CHOSEN)

    @property
    def left(self) -> int:
        """What remains."""
        return self.money - self.spent


def grouped(
    costs: Mapping[str, int], ballots: Iterable[Iterable[str]], money: int
) -> tuple[Counter[frozenset[str]], dict[str, int]]:
    """Equal ballots together, and each option's ticks. Raises ValueError for what cannot be counted."""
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
