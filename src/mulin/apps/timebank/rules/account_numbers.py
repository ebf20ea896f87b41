"""Time-bank account numbers, which are short and end in a check digit that reveals typing errors."""

from __future__ import annotations

ACCOUNT_NUMBER_BASE = 10_000
REPLACEMENT_CARD_BASE = 8_000_000  # replacement cards are numbered from here, far above any account


def _compute_luhn_digit(digits: str) -> int:
    """Return the Luhn digit (ISO/IEC 7812-1), which detects every wrong digit and nearly every swapped pair."""
    total = 0
    for position, digit in enumerate(reversed(digits)):
        weight = 2 if position % 2 == 0 else 1
        weighted = int(digit) * weight
        total += weighted - 9 if weighted > 9 else weighted  # the sum of its digits
    return -total % 10  # what is missing to the next multiple of ten


def compute_account_number(row_id: int) -> int:
    """Return the account number for a row id, with its check digit.

    >>> compute_account_number(1), compute_account_number(2)
    (100016, 100024)
    """
    digits = str(ACCOUNT_NUMBER_BASE + row_id)
    return int(f"{digits}{_compute_luhn_digit(digits)}")


def is_account_number(text: str) -> bool:
    """Return whether a text is a well-formed account number with a valid check digit.

    >>> is_account_number("100016"), is_account_number("100061"), is_account_number("王")
    (True, False, False)
    """
    digits = text.strip()
    is_well_formed = digits.isascii() and digits.isdecimal() and 6 <= len(digits) <= 9
    if not is_well_formed:
        return False

    check_digit = int(digits[-1])
    return _compute_luhn_digit(digits[:-1]) == check_digit
