"""Apportionment of an amount by stakes, exact to the fen."""

from __future__ import annotations

from collections.abc import Sequence


def apportion_by_stakes(fen: int, stakes: Sequence[int]) -> list[int]:
    """Divide an amount in proportion to stakes by the largest remainder method; ties go to the first.

    >>> apportion_by_stakes(1000, [1, 1, 1]), apportion_by_stakes(100, [2, 5, 7])
    ([334, 333, 333], [14, 36, 50])
    """
    total_stakes = sum(stakes)
    divisions = [divmod(fen * stake, total_stakes) for stake in stakes]
    portions = [portion for portion, _remainder in divisions]
    remainders = [remainder for _portion, remainder in divisions]

    spare_fen = fen - sum(portions)
    by_largest_remainder = sorted(range(len(portions)), key=lambda index: -remainders[index])
    for index in by_largest_remainder[:spare_fen]:
        portions[index] += 1
    return portions


def count_fen_left_by_rounding(fen: int, stakes: Sequence[int]) -> int:
    """Return how many shareholders get one fen (cent) more than their rounded-down part of a payout."""
    total_stakes = sum(stakes)
    return fen - sum(fen * stake // total_stakes for stake in stakes)
