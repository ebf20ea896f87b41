"""The rule for which agreed pairs can begin without exceeding a helper's capacity."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class ReadyPair:
    """A pair that both sides agreed to, and the active pairs that end when it begins."""

    pair: int
    helper: int
    replaced_pair_ids: frozenset[int] = frozenset()


def list_pairs_within_capacity(
    ready: Sequence[ReadyPair], active: Mapping[int, set[int]], capacity: Mapping[int, int]
) -> list[ReadyPair]:
    """Return the agreed pairs that fit their helpers' capacity, earliest first, given the `active` pairs.

    Two helpers who swap households can only begin together:

    >>> swap = [ReadyPair(3, 1, frozenset({20})), ReadyPair(4, 2, frozenset({10}))]
    >>> [len(list_pairs_within_capacity(some, {1: {10}, 2: {20}}, {1: 1, 2: 1})) for some in (swap[:1], swap)]
    [0, 2]
    """
    remaining = list(ready)
    while True:
        ending_ids = {pair_id for candidate in remaining for pair_id in candidate.replaced_pair_ids}
        room_by_helper = {}
        for candidate in remaining:
            staying_ids = active.get(candidate.helper, set()) - ending_ids
            room_by_helper[candidate.helper] = capacity[candidate.helper] - len(staying_ids)

        fitting_pairs = []
        for candidate in remaining:
            room_by_helper[candidate.helper] -= 1
            if room_by_helper[candidate.helper] >= 0:
                fitting_pairs.append(candidate)

        if len(fitting_pairs) == len(remaining):
            return remaining

        # A pair that does not fit ends no other pair either, so the rest must be checked again.
        remaining = fitting_pairs
