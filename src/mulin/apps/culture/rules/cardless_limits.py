"""Limits on sign-ups made without a card that a worker has not yet checked."""

from __future__ import annotations

MOST_UNCHECKED = 300  # on one list, active or pending


def compute_unverified_sign_up_limit(places: int) -> int:
    """Return how many seats unverified sign-ups may take: a quarter, rounded up, and never all.

    >>> [compute_unverified_sign_up_limit(places) for places in (1, 2, 4, 5, 20, 21)]
    [0, 1, 1, 2, 5, 6]
    """
    quarter = (places + 3) // 4
    all_but_one = places - 1
    return max(0, min(quarter, all_but_one))
