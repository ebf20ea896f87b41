"""Short helpers for testing the values on both sides of a limit."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, date, datetime
from typing import Any
from zoneinfo import ZoneInfo

from mulin.core.refusals import Refusal

day = date.fromisoformat


def moment(text: str) -> datetime:
    """Return a Shanghai time in UTC, as views pass it, which exposes code that takes the UTC day for the local one."""
    return datetime.fromisoformat(text).replace(tzinfo=ZoneInfo("Asia/Shanghai")).astimezone(UTC)


def refusal_of(function: Callable[..., object], *args: Any, **kwargs: Any) -> str:
    """Return the message with which a call is refused, or "" if it succeeds."""
    try:
        function(*args, **kwargs)
    except Refusal as refusal:
        return str(refusal) or "refused without a reason"
    return ""
