"""The `AppConfig` of `sharing`."""

from django.apps import AppConfig


class SharingConfig(AppConfig):
    """The app configuration of lending books and things (借书借物)."""

    name = "mulin.apps.sharing"
    label = "sharing"
    verbose_name = "借书借物"

    def ready(self) -> None:
        """Register the app's policies, tasks, checks, room bookings and event handlers."""
        from mulin.apps.sharing import (
            arrangements,
            checks,
            entry_text,
            history,
            policies,
            public_texts,
            results,
            tasks,
        )
        from mulin.apps.sharing.actions import date_notices, reminders, request_expiry, response_deadlines
        from mulin.apps.sharing.imports import import_types
        from mulin.apps.sharing.own_items import list_own_loan_items
        from mulin.apps.sharing.queries import catalogue, loans
        from mulin.core import events
        from mulin.core.access.own_items import register_own_items
        from mulin.core.notifications import appointments
        from mulin.core.people import participation
        from mulin.core.places import bookings

        register_own_items("sharing", list_own_loan_items)
        policies.register_policies()
        results.register_results()
        import_types.register_imports()
        public_texts.register_public_texts()
        checks.register_checks()
        entry_text.register_entry_text()
        tasks.register_tasks()
        catalogue.register_search()
        history.register_history()
        arrangements.register_loan_obstacle_detection()
        response_deadlines.register_deadline_notifications()
        reminders.register_loan_reminders()
        bookings.register("sharing", loans.list_room_loan_bookings)
        participation.register("sharing", loans.list_borrower_ids)
        events.subscribe(events.PersonLeft, request_expiry.on_person_left)
        events.subscribe(events.PersonStayed, request_expiry.on_person_stayed)
        appointments.register(date_notices.STYLE)
