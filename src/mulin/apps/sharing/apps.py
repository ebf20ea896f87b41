"""The `AppConfig` of `sharing`."""

from django.apps import AppConfig


class SharingConfig(AppConfig):
    """The app configuration of lending books and things (借书借物)."""

    name = "mulin.apps.sharing"
    label = "sharing"
    verbose_name = "借书借物"

    def ready(self) -> None:
        """Register the app's policies, personal data, tasks, checks, room bookings and event handlers."""
        from mulin.apps.sharing import arrangements, checks, dealings, entry_text, news, owed, personal_data, policies  # noqa: PLC0415
        from mulin.apps.sharing.actions import clocks, date_notices, lapsing, reminding  # noqa: PLC0415
        from mulin.apps.sharing.queries import catalogue, loans  # noqa: PLC0415
        from mulin.core import events  # noqa: PLC0415
        from mulin.core.notifications import appointments  # noqa: PLC0415
        from mulin.core.people import taking_part  # noqa: PLC0415
        from mulin.core.places import bookings  # noqa: PLC0415

        policies.register()
        personal_data.register()
        checks.register()
        entry_text.register()
        news.register()
        owed.register()
        catalogue.register()
        dealings.register()
        arrangements.register()
        clocks.register()
        reminding.register()
        bookings.register("sharing", loans.booked)
        taking_part.register("sharing", loans.borrowers)
        events.subscribe(events.PersonLeft, lapsing.on_person_left)
        events.subscribe(events.PersonStayed, lapsing.on_person_stayed)
        appointments.register(date_notices.STYLE)
