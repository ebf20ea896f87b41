"""The check digit of bank cards and time-bank accounts."""

from __future__ import annotations


def compute_luhn_digit(digits: str) -> int:
    """Return the Luhn digit (ISO/IEC 7812-1), which detects every wrong digit and nearly every swapped pair."""
    total = 0
    for position, digit in enumerate(reversed(digits)):
        weight = 2 if position % 2 == 0 else 1
        weighted = int(digit) * weight
        total += weighted - 9 if weighted > 9 else weighted  # the sum of its digits
    return -total % 10  # what is missing to the next multiple of ten


def has_luhn_check_digit(digits: str) -> bool:
    """Return whether a number ends in the Luhn digit of its other digits."""
    return compute_luhn_digit(digits[:-1]) == int(digits[-1])
