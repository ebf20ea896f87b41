"""The `AppConfig` of `mediation`."""

from __future__ import annotations

from django.apps import AppConfig


class MediationConfig(AppConfig):
    """The app configuration of people's mediation (人民调解)."""

    name = "mulin.apps.mediation"
    label = "mediation"
    verbose_name = "人民调解"

    def ready(self) -> None:
        """Register the app's checks, policies, tasks and other hooks with core."""
        from mulin.apps.mediation import checks, community_figures, entry_text, notices, policies, results, tasks
        from mulin.apps.mediation.own_items import list_own_mediation_items
        from mulin.core.access.own_items import register_own_items

        register_own_items("mediation", list_own_mediation_items)
        checks.register_checks()
        results.register_results()
        community_figures.register_figures()
        tasks.register_tasks()
        policies.register_policies()
        entry_text.register_entry_text()
        notices.register_notification_rules()
