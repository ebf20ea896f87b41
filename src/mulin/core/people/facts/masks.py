"""How a fact's value appears on a list that is posted in public."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import date
from typing import Any

from mulin.core.people.rules import phone

Mask = Callable[[Any], Any]
STARS = "***"


def hide_value(value: Any) -> Any:
    """Replace any known value with stars."""
    return value if value in (None, "") else STARS


def show_value(value: Any) -> Any:
    """Leave a value as it is."""
    return value


def hide_text(value: Any) -> Any:
    """Replace a text with stars, and leave the answer to a yes-or-no question about it."""
    return hide_value(value) if isinstance(value, str) else value


def mask_identity_number(value: Any) -> Any:
    """Keep the region and the last four signs of an identity number.

    >>> mask_identity_number("990101193503080124")
    '990101********0124'
    """
    if not isinstance(value, str) or not value:
        return value
    return value[:6] + "*" * (len(value) - 10) + value[-4:]


def mask_phone(value: Any) -> Any:
    """Hide the middle of a telephone number."""
    return phone.mask_phone(value) if isinstance(value, str) and value else value


def mask_house_number(value: Any) -> Any:
    """Hide the last number of an address.

    >>> mask_house_number("桂花新村1幢101室")
    '桂花新村1幢***室'
    """
    return re.sub(r"[0-9A-Za-z-]+(?=\D*$)", STARS, value) if isinstance(value, str) else value


def mask_to_year(value: Any) -> Any:
    """Keep only the year of a date."""
    return f"{value.year}年" if isinstance(value, date) else hide_text(value)
