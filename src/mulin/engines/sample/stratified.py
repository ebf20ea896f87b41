"""Stratified sampling: how many households per stratum, and which; the same list and seed give the same draw."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from functools import partial


def proportional(counts: Mapping[str, int], total: int, *, least: int = 2) -> dict[str, int]:
    """Allocate a sample in proportion to the size of each stratum, by largest remainders.

    Every stratum gets at least `least` households (one alone says nothing about its spread), never more than it has.

    Parameters
    ----------
    counts
        Households in each stratum.
    total
        Households to draw.
    least
        What even the smallest stratum gives, if it has them.

    Examples
    --------
    >>> proportional({"A": 300, "B": 100, "C": 3}, 40)
    {'A': 29, 'B': 9, 'C': 2}
    """
    sizes = {stratum: min(least, count) for stratum, count in counts.items()}
    unallocated = min(total, sum(counts.values())) - sum(sizes.values())
    while unallocated > 0:
        # Each round shares out the rest among the strata that still have households left.
        room = {stratum: counts[stratum] - sizes[stratum] for stratum in counts if counts[stratum] > sizes[stratum]}
        population = sum(counts[stratum] for stratum in room)

        # A stratum's fair share is `count * sample_size / population`, and its shortfall is that share less what it
        # has. With 300 of 403 households and a sample of 40, the share is 29.8, so a stratum that has 2 lacks 27.8.
        # The shortfall is kept multiplied by `population`, so that it is an exact integer.
        sample_size = sum(sizes[stratum] for stratum in room) + unallocated
        shortfall = {stratum: counts[stratum] * sample_size - sizes[stratum] * population for stratum in room}
        additions = {stratum: min(room[stratum], max(0, shortfall[stratum] // population)) for stratum in room}
        # A small stratum keeps its `least` even if that is more than its share. The others' shortfalls can then add up
        # to more than is left.
        additions = _cap_stratum_sample_sizes(additions, unallocated)
        if not any(additions.values()):  # only fractions are left, so the largest remainder gets one
            neediest = max(room, key=lambda stratum: (shortfall[stratum], counts[stratum], stratum))
            additions = {neediest: 1}

        for stratum, addition in additions.items():
            sizes[stratum] += addition
            unallocated -= addition

    return sizes


def _cap_stratum_sample_sizes(sizes: Mapping[str, int], budget: int) -> dict[str, int]:
    """Trim the strata's sample sizes, serving the largest first, so that their sum is at most `budget`."""
    capped_sizes = {}
    for stratum in sorted(sizes, key=lambda stratum: (-sizes[stratum], stratum)):
        capped_sizes[stratum] = min(sizes[stratum], budget)
        budget -= capped_sizes[stratum]
    return capped_sizes


def equal(counts: Mapping[str, int], total: int) -> dict[str, int]:
    """Allocate a sample equally among the strata; the others make up for a stratum that is too small.

    Examples
    --------
    >>> equal({"A": 300, "B": 100, "C": 3}, 43)
    {'A': 20, 'B': 20, 'C': 3}
    """
    sizes = dict.fromkeys(counts, 0)
    unallocated = min(total, sum(counts.values()))
    while unallocated:
        for stratum in sorted(counts, key=lambda stratum: (sizes[stratum], stratum)):
            if unallocated and sizes[stratum] < counts[stratum]:
                sizes[stratum] += 1
                unallocated -= 1
    return sizes


def draw(frame: Mapping[str, Iterable[str]], sizes: Mapping[str, int], seed: str) -> dict[str, list[str]]:
    """Sample each stratum without replacement, taking the lowest SHA-256 of seed, stratum and name.

    A hash cannot be steered by whoever chooses the words, and needs no generator whose version might change. The order
    of the list does not matter.

    Examples
    --------
    >>> draw({"A": ["h1", "h2", "h3"]}, {"A": 2}, "秋天")
    {'A': ['h2', 'h3']}
    """

    def compute_draw_hash(stratum: str, name: str) -> str:
        return hashlib.sha256(f"{seed}\n{stratum}\n{name}".encode()).hexdigest()

    sample = {}
    for stratum in sorted(frame):
        draw_order = sorted(frame[stratum], key=partial(compute_draw_hash, stratum))
        sample[stratum] = draw_order[: sizes.get(stratum, 0)]
    return sample
