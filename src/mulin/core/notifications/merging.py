"""Handling notifications, preferences and follows when two records of one person are merged."""

from __future__ import annotations

from mulin.core.people import merging
from mulin.core.people.merging import MergeRules


def register_merging() -> None:
    """Register the rows that a merge moves; if both records have a preference, the kept record's wins."""
    moves = ("notifications.Wish.person", "notifications.Notification.person", "notifications.Follow.person")
    merging.register("notifications", MergeRules(moves=moves))
