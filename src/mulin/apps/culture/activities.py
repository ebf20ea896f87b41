"""Registers activities with core."""

from __future__ import annotations

from mulin.apps.culture import arrangements, checks, entry_text, figures, news, owed, personal_data, retention
from mulin.apps.culture.actions import offers, placed_notices
from mulin.apps.culture.actions.holding import THREAD
from mulin.apps.culture.queries import activities, rolls
from mulin.core.people import availability, proofs
from mulin.core.places import bookings


def register_activities() -> None:
    """Register the activities' checks, tasks, notifications, bookings and other hooks with core."""
    placed_notices.register_placed_notifications()
    arrangements.register_activity_watch()
    offers.register_offer_notifications()
    checks.register_checks()
    entry_text.register_entry_text()
    figures.register_figures()
    news.register_news()
    owed.register_tasks()
    personal_data.register_personal_data()
    retention.register_retention()
    availability.register("activities", activities.list_shift_spans)
    bookings.register("activities", activities.list_activity_room_bookings)
    proofs.register(THREAD, rolls.recompute_certificate_minutes)
