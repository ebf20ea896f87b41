"""The `AppConfig` of `sharing`."""

from django.apps import AppConfig


class SharingConfig(AppConfig):
    """The app configuration of lending books and things (借书借物)."""

    name = "mulin.apps.sharing"
    label = "sharing"
    verbose_name = "借书借物"

    def ready(self) -> None:
        """Register the app's policies, personal data, tasks, checks, room bookings and event handlers."""
        from mulin.apps.sharing import (  # noqa: PLC0415
            arrangements,
            checks,
            entry_text,
            history,
            news,
            personal_data,
            policies,
            public_texts,
            tasks,
        )
        from mulin.apps.sharing.actions import date_notices, reminders, request_expiry, response_deadlines  # noqa: PLC0415
        from mulin.apps.sharing.imports import import_types  # noqa: PLC0415
        from mulin.apps.sharing.queries import catalogue, loans  # noqa: PLC0415
        from mulin.core import events  # noqa: PLC0415
        from mulin.core.notifications import appointments  # noqa: PLC0415
        from mulin.core.people import participation  # noqa: PLC0415
        from mulin.core.places import bookings  # noqa: PLC0415

        policies.register_policies()
        import_types.register_imports()
        public_texts.register_public_texts()
        personal_data.register_personal_data()
        checks.register_checks()
        entry_text.register_entry_text()
        news.register_news()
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
