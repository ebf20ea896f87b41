"""Registration of the activities' hooks with core."""

from __future__ import annotations

from mulin.apps.culture import arrangements, checks, entry_text, figures, news, personal_data, results, tasks
from mulin.apps.culture.actions import place_notices, waiting_list_offers
from mulin.apps.culture.actions.locking import THREAD
from mulin.apps.culture.queries import activities, attendance
from mulin.core.people import availability, certificates
from mulin.core.places import bookings


def register_activities() -> None:
    """Register the activities' checks, tasks, notifications, bookings and other hooks with core."""
    place_notices.register_admission_notifications()
    results.register_results()
    arrangements.register_activity_obstacle_check()
    waiting_list_offers.register_seat_offer_notifications()
    checks.register_checks()
    entry_text.register_entry_text()
    figures.register_figures()
    news.register_news()
    tasks.register_tasks()
    personal_data.register_history()
    availability.register("activities", activities.list_helper_shift_periods)
    bookings.register("activities", activities.list_activity_room_bookings)
    certificates.register(THREAD, attendance.recompute_certificate_minutes)
