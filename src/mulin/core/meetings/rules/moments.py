"""Formatting the local days and times of meetings."""

from __future__ import annotations

from datetime import date, datetime
from zoneinfo import ZoneInfo

ZONE = ZoneInfo("Asia/Shanghai")


def day_of(at: datetime) -> date:
    """The day on the wall calendar."""
    return at.astimezone(ZONE).date()


def clock(at: datetime) -> str:
    """Hour and minute on the wall clock."""
    return at.astimezone(ZONE).strftime("%H:%M")


def moment(text: str) -> datetime:
    """A moment as an entry writes it."""
    return datetime.fromisoformat(text)
