"""The `AppConfig` of `deliberation`."""

from django.apps import AppConfig


class DeliberationConfig(AppConfig):
    """The deliberation app: speeches, motions, vote counts, opinions and resolutions."""

    name = "mulin.apps.deliberation"
    label = "deliberation"
    verbose_name = "议事"

    def ready(self) -> None:
        """Register the room's event types and the app's policies, personal data, checks and event handlers."""
        from mulin.apps.deliberation import (  # noqa: PLC0415
            checks,
            dealings,
            entry_text,
            figures,
            group_posts,
            merging,
            news,
            owed,
            personal_data,
            policies,
            retention,
        )
        from mulin.apps.deliberation.actions import informing, listening  # noqa: PLC0415
        from mulin.apps.deliberation.desk.after import extend_record  # noqa: PLC0415
        from mulin.apps.deliberation.queries.course import heard, posted_until  # noqa: PLC0415
        from mulin.apps.deliberation.queries.ticking import settled  # noqa: PLC0415
        from mulin.apps.deliberation.rules import room  # noqa: PLC0415
        from mulin.core import priorities  # noqa: PLC0415
        from mulin.core.meetings import audience, rules  # noqa: PLC0415
        from mulin.core.meetings.queries import announced  # noqa: PLC0415
        from mulin.core.meetings.queries.course import register  # noqa: PLC0415
        from mulin.core.meetings.views import record  # noqa: PLC0415
        from mulin.core.notifications import contacts  # noqa: PLC0415

        rules.register_event_types(room.VERBS, self.label)
        register(heard)
        record.register(self.label, extend_record)
        announced.register(self.label, posted_until)
        audience.register(self.label, informing.concerned)
        contacts.register(informing.APP, informing.contacts)
        priorities.register(self.label, settled)
        policies.register()
        group_posts.register()
        merging.register()
        owed.register()
        personal_data.register()
        dealings.register()
        retention.register()
        entry_text.register()
        figures.register()
        news.register()
        checks.register()
        listening.subscribe()
