"""The `AppConfig` of `timebank`."""

from django.apps import AppConfig
from django.db.models.signals import post_migrate


class TimebankConfig(AppConfig):
    """App configuration of the time bank (爱心储蓄卡)."""

    name = "mulin.apps.timebank"
    label = "timebank"
    verbose_name = "爱心储蓄卡"

    def ready(self) -> None:
        """Register the app's policies, personal data, ledger guards, checks and event handlers."""
        from mulin.apps.timebank import (  # noqa: PLC0415
            book,
            checks,
            dealings,
            figures,
            merging,
            news,
            owed,
            personal_data,
            policies,
            profile,
            retention,
        )
        from mulin.apps.timebank.actions import (  # noqa: PLC0415
            claims,
            correcting,
            helping,
            leaving,
            notices,
            objecting,
            ruling,
        )
        from mulin.apps.timebank.actions.bringing import on_bringing_called_off, on_bringing_wanted  # noqa: PLC0415
        from mulin.apps.timebank.queries import helps, people  # noqa: PLC0415
        from mulin.core import events  # noqa: PLC0415
        from mulin.core.notifications import appointments  # noqa: PLC0415
        from mulin.core.people import availability, search  # noqa: PLC0415

        book.lock()
        policies.register()
        personal_data.register()
        merging.register()
        dealings.register()
        profile.register()
        retention.register()
        figures.register()
        checks.register()
        news.register()
        owed.register()
        post_migrate.connect(ruling.provide, sender=self)
        events.subscribe(events.HelpConfirmed, claims.on_help_confirmed)
        events.subscribe(events.PersonLeft, leaving.on_person_left)
        events.subscribe(events.PersonStayed, leaving.on_person_stayed)
        events.subscribe(events.PeopleMoved, leaving.on_people_moved)
        events.subscribe(events.BringingWanted, on_bringing_wanted)
        events.subscribe(events.BringingCalledOff, on_bringing_called_off)
        events.subscribe(events.VisitDenied, objecting.on_visit_denied)
        events.subscribe(events.VisitMoved, correcting.on_visit_moved)
        search.register_number_lookup(self.label, people.whose)
        availability.register("timebank", helps.coming)
        availability.register_booking_remark("timebank", helping.without_rules)
        appointments.register(notices.TO_SERVED, notices.TO_HELPER)
