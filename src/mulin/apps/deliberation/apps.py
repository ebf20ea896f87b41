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
        from mulin.apps.deliberation.desk.after import extend_meeting_record  # noqa: PLC0415
        from mulin.apps.deliberation.queries.course import build_posting_end_subquery, build_remark_meetings_filter  # noqa: PLC0415
        from mulin.apps.deliberation.queries.ticking import list_settled_priorities  # noqa: PLC0415
        from mulin.apps.deliberation.rules import room  # noqa: PLC0415
        from mulin.core import priorities  # noqa: PLC0415
        from mulin.core.meetings import audience, rules  # noqa: PLC0415
        from mulin.core.meetings.queries import announced  # noqa: PLC0415
        from mulin.core.meetings.queries.course import register  # noqa: PLC0415
        from mulin.core.meetings.views import record  # noqa: PLC0415
        from mulin.core.notifications import contacts  # noqa: PLC0415

        rules.register_event_types(room.ROOM_EVENT_TYPES, self.label)
        register(build_remark_meetings_filter)
        record.register(self.label, extend_meeting_record)
        announced.register(self.label, build_posting_end_subquery)
        audience.register(self.label, informing.list_participant_recipients)
        contacts.register(informing.APP, informing.get_objector_contacts)
        priorities.register(self.label, list_settled_priorities)
        policies.register_policies()
        group_posts.register_group_posts()
        merging.register_merging()
        owed.register_tasks()
        personal_data.register_personal_data()
        dealings.register_history()
        retention.register_retention()
        entry_text.register_entry_text()
        figures.register_figures()
        news.register_news()
        checks.register_checks()
        listening.register_event_handlers()
