"""Reading the times in a meeting's entries."""

from __future__ import annotations

from datetime import datetime


def parse_entry_datetime(text: str) -> datetime:
    """Parse an ISO 8601 timestamp from an entry's payload."""
    return datetime.fromisoformat(text)
