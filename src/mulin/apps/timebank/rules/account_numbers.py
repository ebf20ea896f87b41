"""Time-bank account numbers, which are short and end in a check digit that reveals typing errors."""

from __future__ import annotations

from mulin.core.parsing.check_digits import compute_luhn_digit

ACCOUNT_NUMBER_BASE = 10_000
REPLACEMENT_CARD_BASE = 8_000_000  # replacement cards are numbered from here, far above any account


def compute_account_number(row_id: int) -> int:
    """Return the account number for a row id, with its check digit.

    >>> compute_account_number(1), compute_account_number(2)
    (100016, 100024)
    """
    digits = str(ACCOUNT_NUMBER_BASE + row_id)
    return int(f"{digits}{compute_luhn_digit(digits)}")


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
    return compute_luhn_digit(digits[:-1]) == check_digit
