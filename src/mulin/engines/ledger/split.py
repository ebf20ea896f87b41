"""Dividing a pool of minutes among claims so that the parts add up exactly."""

from __future__ import annotations

from collections.abc import Sequence


def _split_by_largest_remainder(total: int, weights: Sequence[int]) -> list[int]:
    total_weight = sum(weights)
    if total_weight == 0:
        return [0] * len(weights)

    parts = [total * weight // total_weight for weight in weights]
    remainders = [total * weight % total_weight for weight in weights]
    # The sort is stable, so that earlier claims win ties.
    largest_remainder_first = sorted(range(len(weights)), key=lambda index: -remainders[index])
    leftover = total - sum(parts)
    for index in largest_remainder_first[:leftover]:
        parts[index] += 1
    return parts


def _split_equally(total: int, claims: Sequence[int]) -> list[int]:
    low = 0
    high = max(claims)
    while low < high:  # highest level that can be given to all who ask for it
        level = (low + high + 1) // 2
        if sum(min(claim, level) for claim in claims) <= total:
            low = level
        else:
            high = level - 1

    parts = [min(claim, low) for claim in claims]
    leftover = total - sum(parts)
    unsatisfied_indexes = [index for index, claim in enumerate(claims) if claim > low]
    for index in unsatisfied_indexes[:leftover]:
        parts[index] += 1

    return parts


def pool_split(total: int, claims: Sequence[int], rule: str = "proportional") -> list[int]:
    """Share `total` minutes among claims; nobody gets more than claimed, nothing is lost by rounding.

    Parameters
    ----------
    total : int
        Minutes there are, >= 0.
    claims : sequence of int
        Minutes asked for, each >= 0; earlier claims win ties.
    rule : str
        `proportional` (largest remainder) or `equal` (the same for each, what one does not need goes to the others).

    Returns
    -------
    list of int
        Parts that sum to ``min(total, sum(claims))``.

    Raises
    ------
    ValueError
        A negative figure or an unknown rule.

    Examples
    --------
    >>> pool_split(100, [60, 60, 60])
    [34, 33, 33]
    >>> pool_split(100, [10, 60, 60], "equal")
    [10, 45, 45]

    """
    if total < 0 or any(claim < 0 for claim in claims):
        raise ValueError("minutes cannot be negative")
    if rule not in {"proportional", "equal"}:
        raise ValueError(f"unknown rule {rule}")
    if total >= sum(claims):
        return list(claims)
    if rule == "proportional":
        return _split_by_largest_remainder(total, claims)
    return _split_equally(total, claims)
