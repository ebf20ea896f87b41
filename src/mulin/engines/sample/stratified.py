"""Stratified sampling: how many households per stratum, and which; the same list and seed give the same draw."""

from __future__ import annotations

import hashlib
import math
from collections.abc import Iterable, Mapping
from fractions import Fraction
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
        open_counts = {stratum: count for stratum, count in counts.items() if count > sizes[stratum]}
        for stratum, addition in _allocate_one_round(open_counts, sizes, unallocated).items():
            sizes[stratum] += addition
            unallocated -= addition

    return sizes


def _compute_shortfalls(counts: Mapping[str, int], sizes: Mapping[str, int], unallocated: int) -> dict[str, Fraction]:
    """Return by how many households each stratum of `counts` is below its fair share of the sample.

    For example, with 300 of 403 households the fair share of a sample of 40 is 29.8, so a stratum with 2 lacks 27.8.
    """
    population = sum(counts.values())
    sample_size = sum(sizes[stratum] for stratum in counts) + unallocated
    fair_shares = {stratum: Fraction(count * sample_size, population) for stratum, count in counts.items()}
    return {stratum: fair_share - sizes[stratum] for stratum, fair_share in fair_shares.items()}


def _allocate_one_round(open_counts: Mapping[str, int], sizes: Mapping[str, int], unallocated: int) -> dict[str, int]:
    """Return how many households to add to which strata: at least one, and at most `unallocated` in all.

    `open_counts` are the numbers of households in the strata that are not used up, and `sizes` the samples so far.
    """
    shortfalls = _compute_shortfalls(open_counts, sizes, unallocated)
    additions = {}
    for stratum, shortfall in shortfalls.items():
        whole_households_lacking = max(0, math.floor(shortfall))
        households_left = open_counts[stratum] - sizes[stratum]
        additions[stratum] = min(whole_households_lacking, households_left)

    if any(additions.values()):
        return _cap_stratum_sample_sizes(additions, unallocated)

    # No stratum lacks a whole household, so the one with the largest remainder gets one.
    neediest = max(open_counts, key=lambda stratum: (shortfalls[stratum], open_counts[stratum], stratum))
    return {neediest: 1}


def _cap_stratum_sample_sizes(additions: Mapping[str, int], unallocated: int) -> dict[str, int]:
    """Trim the additions, serving the largest first, so that their sum is at most `unallocated`.

    They can exceed it, because a stratum that has more than its fair share gives nothing back. For example, the fair
    shares of a sample of 10 are 9 and 1, and both strata have 2 so far. The first lacks 7, but only 6 are unallocated.
    """
    capped_additions = {}
    for stratum in sorted(additions, key=lambda stratum: (-additions[stratum], stratum)):
        capped_additions[stratum] = min(additions[stratum], unallocated)
        unallocated -= capped_additions[stratum]
    return capped_additions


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
