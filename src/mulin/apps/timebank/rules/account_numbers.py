"""Time-bank account numbers, which are short and end in a check digit that reveals typing errors."""

from __future__ import annotations

ACCOUNT_NUMBER_BASE = 10_000
REPLACEMENT_CARD_BASE = 8_000_000  # replacement cards are numbered from here, far above any account


def _compute_luhn_digit(digits: str) -> int:
    """Return the Luhn digit (ISO/IEC 7812-1), which detects every wrong digit and nearly every swapped pair."""
    total = 0
    for place, sign in enumerate(reversed(digits)):
        value = int(sign) * (2 - place % 2)
        total += value - 9 if value > 9 else value
    return -total % 10


def compute_account_number(row: int) -> int:
    """Return the account number for a row id, with its check digit.

    >>> compute_account_number(1), compute_account_number(2)
    (100016, 100024)
    """
    digits = str(ACCOUNT_NUMBER_BASE + row)
    return int(f"{digits}{_compute_luhn_digit(digits)}")


def is_account_number(text: str) -> bool:
    """Return whether a text is a well-formed account number with a valid check digit.

    >>> is_account_number("100016"), is_account_number("100061"), is_account_number("王")
    (True, False, False)
    """
    plain = text.strip()
    return (
        plain.isascii()
        and plain.isdecimal()
        and 6 <= len(plain) <= 9
        and _compute_luhn_digit(plain[:-1]) == int(plain[-1])
    )
