"""The `AppConfig` of `governance`."""

from __future__ import annotations

from django.apps import AppConfig


class GovernanceConfig(AppConfig):
    """The self-government app (居民自治)."""

    name = "mulin.apps.governance"
    label = "governance"
    verbose_name = "居民自治"

    def ready(self) -> None:
        """Register the app's checks, policies, tasks, meeting audience and event handlers with core."""
        from mulin.apps.governance import checks, entry_text, policies, results, tasks
        from mulin.apps.governance.actions import demands, mandates
        from mulin.core import events
        from mulin.core.meetings import audience

        checks.register_checks()
        results.register_results()
        tasks.register_tasks()
        policies.register_policies()
        entry_text.register_entry_text()
        audience.register(self.label, demands.list_demand_signer_recipients)
        events.subscribe(events.AgendaClassified, mandates.on_agenda_classified)
        events.subscribe(events.ResolutionRevoked, mandates.on_resolution_revoked)
