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
    """Return the pairs of `ready` that fit their helpers' capacity. Where room is short, the earlier ones get it.

    `active` maps a helper's id to the ids of their active pairs, and `capacity` maps it to the most pairs allowed.

    For example, helpers 1 and 2 are both full and want to swap households. Each gets room only when the other's
    new pair replaces their old one, so one new pair cannot begin alone, but both can begin together:

    >>> active = {1: {10}, 2: {20}}
    >>> capacity = {1: 1, 2: 1}
    >>> first = ReadyPair(pair=30, helper=1, replaced_pair_ids=frozenset({20}))
    >>> second = ReadyPair(pair=40, helper=2, replaced_pair_ids=frozenset({10}))
    >>> list_pairs_within_capacity([first], active, capacity)
    []
    >>> list_pairs_within_capacity([first, second], active, capacity) == [first, second]
    True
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
