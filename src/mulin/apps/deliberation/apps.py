"""The `AppConfig` of `deliberation`."""

from django.apps import AppConfig


class DeliberationConfig(AppConfig):
    """The deliberation app: speeches, motions, vote counts, opinions and resolutions."""

    name = "mulin.apps.deliberation"
    label = "deliberation"
    verbose_name = "议事"

    def ready(self) -> None:
        """Register the room's event types and the app's policies, checks and event handlers."""
        from mulin.apps.deliberation import (
            checks,
            entry_text,
            figures,
            group_posts,
            history,
            news,
            policies,
            public_texts,
            results,
            tasks,
            worklog,
        )
        from mulin.apps.deliberation.actions import event_handlers, notifying
        from mulin.apps.deliberation.desk.meeting_record import build_meeting_page_additions
        from mulin.apps.deliberation.own_items import list_own_meeting_items
        from mulin.apps.deliberation.queries.option_ballots import list_final_spending_poll_results
        from mulin.apps.deliberation.queries.related_meetings import (
            build_matter_origin_meetings_filter,
            build_posting_period_end_subquery,
        )
        from mulin.apps.deliberation.rules import room
        from mulin.core.access.own_items import register_own_items
        from mulin.core.meetings import audience, rules
        from mulin.core.meetings.queries import upcoming
        from mulin.core.meetings.queries.related_meetings import register
        from mulin.core.meetings.views import record
        from mulin.core.notifications import contacts
        from mulin.core.publications import priorities

        register_own_items("deliberation", list_own_meeting_items)
        rules.register_event_types(room.ROOM_EVENT_TYPES, self.label)
        register(build_matter_origin_meetings_filter)
        record.register(self.label, build_meeting_page_additions)
        upcoming.register(self.label, build_posting_period_end_subquery)
        audience.register(self.label, notifying.list_participant_recipients)
        contacts.register(notifying.APP, notifying.get_objector_contacts)
        priorities.register(self.label, list_final_spending_poll_results)
        policies.register_policies()
        results.register_results()
        group_posts.register_group_posts()
        tasks.register_tasks()
        history.register_history()
        entry_text.register_entry_text()
        figures.register_figures()
        news.register_news()
        worklog.register_work_log()
        checks.register_checks()
        event_handlers.register_event_handlers()
        public_texts.register_public_texts()
