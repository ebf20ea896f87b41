"""The rule for which agreed pairs can begin without exceeding a helper's capacity."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class ReadyPair:
    """A pair that both sides agreed to, and the active pairs that end when it begins."""

    pair: int
    helper: int
    ends: frozenset[int] = frozenset()


def list_pairs_within_capacity(
    ready: Sequence[ReadyPair], active: Mapping[int, set[int]], capacity: Mapping[int, int]
) -> list[ReadyPair]:
    """Return the agreed pairs that fit their helpers' capacity, earliest first, given the `active` pairs.

    Two helpers who swap households can only begin together:

    >>> swap = [ReadyPair(3, 1, frozenset({20})), ReadyPair(4, 2, frozenset({10}))]
    >>> [len(list_pairs_within_capacity(some, {1: {10}, 2: {20}}, {1: 1, 2: 1})) for some in (swap[:1], swap)]
    [0, 2]
    """
    left = list(ready)
    while True:
        ending = {pair for one in left for pair in one.ends}
        room = {one.helper: capacity[one.helper] - len(active.get(one.helper, set()) - ending) for one in left}
        fitting = []
        for one in left:
            room[one.helper] -= 1
            if room[one.helper] >= 0:
                fitting.append(one)
        if len(fitting) == len(left):
            return left
        # A pair that does not fit ends no other pair either, so the rest must be checked again.
        left = fitting
