"""Short ways to write the two sides of a figure in a test."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, date, datetime
from typing import Any
from zoneinfo import ZoneInfo

from mulin.core.refusals import Refusal

day = date.fromisoformat


def moment(text: str) -> datetime:
    """A time in Shanghai, given in UTC as the views give it: code that takes the UTC day for the local one shows."""
    return datetime.fromisoformat(text).replace(tzinfo=ZoneInfo("Asia/Shanghai")).astimezone(UTC)


def refusal_of(function: Callable[..., object], *args: Any, **kwargs: Any) -> str:
    """The sentence with which a call is refused; empty when it succeeds."""
    try:
        function(*args, **kwargs)
    except Refusal as refusal:
        return str(refusal) or "refused without a reason"
    return ""
