"""Rounding in whole numbers, for figures that must not pass through a float."""

from __future__ import annotations


def divide_half_up(dividend: int, divisor: int) -> int:
    """Divide two integers, rounding a half up."""
    return (2 * dividend + divisor) // (2 * divisor)
