"""Formatting the local days and times of meetings."""

from __future__ import annotations

from datetime import datetime

from mulin.core.dates import ZONE


def format_clock_time(at: datetime) -> str:
    """Format a moment as HH:MM in China Standard Time."""
    return at.astimezone(ZONE).strftime("%H:%M")


def parse_entry_datetime(text: str) -> datetime:
    """Parse an ISO 8601 timestamp from an entry's payload."""
    return datetime.fromisoformat(text)
