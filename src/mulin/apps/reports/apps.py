"""The `AppConfig` of `reports`."""

from django.apps import AppConfig


class ReportsConfig(AppConfig):
    """The app configuration of briefs, the monthly report and hot topics."""

    name = "mulin.apps.reports"
    label = "reports"
    verbose_name = "建议和月报"

    def ready(self) -> None:
        """Register the policies, checks, topics job, entry text and the erasure of voices from topics."""
        from mulin.apps.reports import checks, community_figures, policies, results
        from mulin.apps.reports.actions import topics
        from mulin.apps.reports.entry_text import describe_brief_entry
        from mulin.apps.voice import personal_data
        from mulin.core.records import entry_text

        policies.register_policies()
        results.register_results()
        community_figures.register_figures()
        checks.register_checks()
        topics.register_hot_topics_job()
        entry_text.register(("brief",), describe_brief_entry)
        personal_data.register_voice_erasure_hook("reports.Topic", lambda voice: voice.topics.clear())
