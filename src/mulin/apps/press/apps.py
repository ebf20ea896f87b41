"""The `AppConfig` of `press`."""

from django.apps import AppConfig


class PressConfig(AppConfig):
    """The app configuration of the community newspaper and website (社区报、社区网)."""

    name = "mulin.apps.press"
    label = "press"
    verbose_name = "社区报"

    def ready(self) -> None:
        """Register the app's policies, checks, jobs and other hooks, and subscribe to events."""
        from mulin.apps.press import (
            branding,
            checks,
            entry_text,
            event_reports,
            group_posts,
            issue_checks,
            news,
            policies,
            public_texts,
            results,
            search,
            tasks,
            working_methods,
        )
        from mulin.apps.press.actions import issues, photos, redaction, street_signs
        from mulin.core import events

        policies.register_policies()
        group_posts.register_group_posts()
        search.register_search()
        entry_text.register_entry_text()
        checks.register_checks()
        working_methods.register_working_methods()
        branding.register_branding()
        news.register_news()
        results.register_results()
        event_reports.register_event_reports()
        tasks.register_tasks()
        issues.register_layout_job()
        redaction.register_reprint_job()
        issue_checks.register_issue_checks()
        events.subscribe(events.ConsentWithdrawn, photos.on_consent_withdrawn)
        events.subscribe(events.FileRemoved, redaction.on_file_removed)
        events.subscribe(events.MapPictureMoved, street_signs.on_map_picture_moved)
        public_texts.register_public_texts()
