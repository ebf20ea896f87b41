"""Generation of tokens, PINs and passwords, and the MACs stored in their place.

The MAC key is derived from the secret key, so a copy of the database reveals no card, link or PIN.
"""

from __future__ import annotations

import re
import secrets
from itertools import pairwise

from django.conf import settings
from django.utils.crypto import salted_hmac

from mulin import canon
from mulin.core.parsing import normalize_input

PIN_LENGTH = 6
NUMBER_LENGTH = 8
FIRST_PASSWORD_LENGTH = 16


def derive_secret_bytes(purpose: str, value: str, secret: str | bytes | None = None) -> bytes:
    """Derive 32 bytes from a value with the secret key (HMAC-SHA256)."""
    return salted_hmac(f"mulin.access.{purpose}", value, secret=secret, algorithm="sha256").digest()


def compute_mac(purpose: str, value: str) -> str:
    """Return the hexadecimal MAC that is stored instead of a secret value."""
    return derive_secret_bytes(purpose, value).hex()


def compute_macs_for_all_keys(purpose: str, value: str) -> list[str]:
    """Return a value's MAC under the current key and under each of `SECRET_KEY_FALLBACKS`."""
    return [
        derive_secret_bytes(purpose, value, secret).hex()
        for secret in (settings.SECRET_KEY, *settings.SECRET_KEY_FALLBACKS)
    ]


def generate_token() -> str:
    """Return a random 128-bit token for a QR code or a link."""
    return secrets.token_urlsafe(16)


def _generate_random_characters(length: int) -> str:
    return "".join(secrets.choice(canon.ALPHABET) for _ in range(length))


def format_code_in_groups(code: str, size: int = 4) -> str:
    """Split a code into dash-separated groups for printing.

    >>> format_code_in_groups("7K3Q9XHB")
    '7K3Q-9XHB'
    """
    return "-".join(code[start : start + size] for start in range(0, len(code), size))


def generate_card_number() -> str:
    """Return a card number of 40 random bits, so that none can be guessed from another."""
    return _generate_random_characters(NUMBER_LENGTH)


def generate_initial_password() -> str:
    """Return an initial password to print: 80 random bits in groups of four characters."""
    return format_code_in_groups(_generate_random_characters(FIRST_PASSWORD_LENGTH))


def normalize_pin(typed: str) -> str:
    """Normalise a typed PIN: drop blanks, dashes and full stops, and fold full-width digits.

    >>> normalize_pin(" 12３ 456"), normalize_pin("123-456。")
    ('123456', '123456')
    """
    return re.sub(r"[\s.-]+", "", normalize_input(typed))


def _is_month_and_day(month: int, day: int) -> bool:
    return 1 <= month <= 12 and 1 <= day <= 31


def is_guessable_pin(pin: str) -> bool:
    """Return whether a PIN is easy to guess: a run, a repeat, a mirror, few digits or a birthday.

    >>> [is_guessable_pin(pin) for pin in ("123456", "112233", "121212", "520520", "198803", "880317", "472905")]
    [True, True, True, True, True, True, False]
    """
    digits = [int(digit) for digit in pin]
    has_few_digits = len(set(digits)) < 3
    steps = {(after - before) % 10 for before, after in pairwise(digits)}
    is_run = steps in ({1}, {9})  # counting up or down

    half = PIN_LENGTH // 2
    has_equal_halves = pin[:half] == pin[half:]
    is_mirrored = pin == pin[::-1]
    has_doubled_digits = pin[0::2] == pin[1::2]  # as in 112233
    is_repeat = has_equal_halves or is_mirrored or has_doubled_digits

    first_pair, middle_pair, last_pair = (int(pin[start : start + 2]) for start in (0, 2, 4))
    # YYMMDD or MMDDYY
    is_birthday = _is_month_and_day(middle_pair, last_pair) or _is_month_and_day(first_pair, middle_pair)
    is_year_and_month = first_pair in {19, 20} and 1 <= last_pair <= 12  # YYYYMM

    return has_few_digits or is_run or is_repeat or is_birthday or is_year_and_month


def is_well_formed_pin(text: str) -> bool:
    """Return whether a text is exactly six digits."""
    return len(text) == PIN_LENGTH and text.isascii() and text.isdigit()


def generate_pin() -> str:
    """Return a random PIN that is not easy to guess."""
    while True:
        pin = f"{secrets.randbelow(10**PIN_LENGTH):0{PIN_LENGTH}d}"
        if not is_guessable_pin(pin):
            return pin
