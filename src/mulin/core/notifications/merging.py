"""Handling notifications, preferences and follows when two records of one person are merged."""

from __future__ import annotations

from mulin.core.people import merging
from mulin.core.people.merging import MergeRules


def register_merging() -> None:
    """Register the foreign keys that a merge points from the duplicate record to the kept one.

    A person has only one `Wish` (notification preference), and a merge leaves in place any row that the database
    refuses to move. If both records have a preference, the kept record's therefore wins.
    """
    moves = ("notifications.Wish.person", "notifications.Notification.person", "notifications.Follow.person")
    merging.register("notifications", MergeRules(moves=moves))
