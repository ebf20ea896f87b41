"""Registers activities with core."""

from __future__ import annotations

from mulin.apps.culture import arrangements, checks, entry_text, figures, news, owed, personal_data, retention
from mulin.apps.culture.actions import offers, placed_notices
from mulin.apps.culture.actions.holding import THREAD
from mulin.apps.culture.queries import activities, rolls
from mulin.core.people import availability, proofs
from mulin.core.places import bookings


def register() -> None:
    """Register the activities' checks, tasks, notifications, bookings and other hooks with core."""
    placed_notices.register()
    arrangements.register()
    offers.register()
    checks.register()
    entry_text.register()
    figures.register()
    news.register()
    owed.register()
    personal_data.register()
    retention.register()
    availability.register("activities", activities.shifts)
    bookings.register("activities", activities.rooms_taken)
    proofs.register(THREAD, rolls.minutes_today)
