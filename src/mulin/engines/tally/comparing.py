"""Comparing two typists' readings of the same ballot papers."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from mulin.engines.tally.ballot import BLANK, FOR, Ballot, Reading


@dataclass(frozen=True)
class Difference:
    """One ballot line that two typists read differently.

    With empty post and name, the typist whose mark is `FOR` took the whole paper for void.
    """

    post: str
    name: str
    first: str
    second: str


@dataclass(frozen=True)
class Reconciled:
    """One counting table's ballot papers by serial number, sorted into agreed, disputed, waiting and skipped.

    Attributes
    ----------
    agreed
        Read alike, or decided by the scrutineer. Only these are counted.
    disputed
        Read differently and not yet decided.
    waiting
        Typed by one typist only.
    skipped
        Typed by neither, though a later paper was.
    """

    agreed: dict[int, Reading]
    disputed: dict[int, tuple[Difference, ...]]
    waiting: tuple[int, ...]
    skipped: tuple[int, ...]

    @property
    def settled(self) -> bool:
        """Return whether no ballot paper is disputed, waiting or skipped."""
        return not (self.disputed or self.waiting or self.skipped)


def differences(ballot: Ballot, first: Reading, second: Reading) -> tuple[Difference, ...]:
    """Return where two readings of a ballot paper differ, ignoring struck lines and the order of write-ins.

    Examples
    --------
    >>> from mulin.engines.tally import Post
    >>> differences(Ballot((Post("member", 1, ("A", "B")),)), Reading("o-"), Reading("ox"))
    (Difference(post='member', name='B', first='-', second='x'),)
    """
    ballot.check(first)
    if first == second or (first.void and second.void):
        return ()

    ballot.check(second)
    if first.void or second.void:
        first_mark = FOR if first.void else BLANK
        second_mark = FOR if second.void else BLANK
        return (Difference(post="", name="", first=first_mark, second=second_mark),)

    printed_differences = [
        Difference(post, name, first_mark, second_mark)
        for (post, name), first_mark, second_mark in zip(ballot.lines, first.marks, second.marks, strict=True)
        if first_mark != second_mark and name not in ballot.struck
    ]
    write_in_differences = []
    for post, name in sorted(set(first.written) ^ set(second.written)):
        first_mark, second_mark = (FOR, BLANK) if (post, name) in first.written else (BLANK, FOR)
        write_in_differences.append(Difference(post, name, first_mark, second_mark))

    return (*printed_differences, *write_in_differences)


def reconcile(
    ballot: Ballot,
    first: Mapping[int, Reading],
    second: Mapping[int, Reading],
    decided: Mapping[int, Reading] | None = None,
) -> Reconciled:
    """Compare all ballot papers that two typists entered at one counting table.

    Parameters
    ----------
    ballot
        What was printed.
    first, second
        Each typist's readings by running number, from 1.
    decided
        The scrutineer's readings. One replaces both typists' once both have typed that paper.

    Examples
    --------
    >>> from mulin.engines.tally import Post
    >>> ballot = Ballot((Post("member", 1, ("A", "B")),))
    >>> table = reconcile(ballot, {1: Reading("o-"), 2: Reading("-o")}, {1: Reading("-o")})
    >>> list(table.disputed), table.waiting, table.settled
    ([1], (2,), False)
    """
    agreed = {}
    disputed = {}
    for number in sorted(first.keys() & second.keys()):
        if decided and number in decided:
            agreed[number] = decided[number]
        elif paper_differences := differences(ballot, first[number], second[number]):
            disputed[number] = paper_differences
        else:
            agreed[number] = first[number]

    typed_numbers = first.keys() | second.keys()
    skipped = tuple(number for number in range(1, max(typed_numbers, default=0)) if number not in typed_numbers)
    waiting = tuple(sorted(first.keys() ^ second.keys()))
    return Reconciled(agreed, disputed, waiting, skipped)
