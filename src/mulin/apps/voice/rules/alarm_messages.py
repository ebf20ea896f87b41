"""What became of the messages about an open danger, as `Voice.alarm_messages` keeps it. No address is kept."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TypedDict


class AlarmMessage(TypedDict):
    """One message to the duty worker or the secretary (`whom`); `failure` is a `Failure`, or "" if none is known."""

    whom: str
    receipt_id: str
    failure: str


def find_alarm_failure(messages: Iterable[AlarmMessage], whom: str) -> str | None:
    """Return why a post was not reached, if every message to it failed.

    >>> lost = AlarmMessage(whom="duty", receipt_id="", failure="no_money")
    >>> find_alarm_failure([lost], "duty"), find_alarm_failure([lost], "secretary")
    ('no_money', None)
    >>> find_alarm_failure([lost, AlarmMessage(whom="duty", receipt_id="7", failure="")], "duty") is None
    True
    """
    failures = [message["failure"] for message in messages if message["whom"] == whom]
    return failures[0] if failures and all(failures) else None
