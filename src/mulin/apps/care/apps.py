"""The `AppConfig` of `care`."""

from django.apps import AppConfig


class CareConfig(AppConfig):
    """App configuration of paired neighbour care (结对帮扶)."""

    name = "mulin.apps.care"
    label = "care"
    verbose_name = "帮扶"

    def ready(self) -> None:
        """Register the app's policies, personal data, retention, figures, jobs, checks and event handlers."""
        from mulin.apps.care import (  # noqa: PLC0415
            checks,
            dealings,
            distances,
            entry_text,
            figures,
            merging,
            news,
            owed,
            paper,
            personal_data,
            policies,
            profile,
            retention,
            rounds,
        )
        from mulin.apps.care.actions import (  # noqa: PLC0415
            acts,
            emergency,
            leaving,
            notices,
            visits,
            whole_street,
            wrong_person,
        )
        from mulin.apps.care.queries import week  # noqa: PLC0415
        from mulin.core import events, pdf_response  # noqa: PLC0415
        from mulin.core.notifications import appointments, contacts  # noqa: PLC0415
        from mulin.core.people import availability  # noqa: PLC0415

        policies.register()
        personal_data.register()
        merging.register()
        dealings.register()
        profile.register()
        retention.register()
        entry_text.register()
        figures.register()
        distances.register()
        news.register()
        checks.register()
        owed.register()
        rounds.register()
        leaving.register()
        events.subscribe(events.HelpReviewed, visits.on_help_reviewed)
        events.subscribe(events.HelpMoved, wrong_person.on_help_moved)
        whole_street.register()
        contacts.register(acts.KIND, emergency.second)
        pdf_response.register_large_print_check(self.label, paper.sees_badly)
        availability.register("care", week.coming)
        appointments.register(notices.TO_HOME, notices.TO_HELPER)
