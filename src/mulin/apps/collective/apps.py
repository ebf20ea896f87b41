"""The `AppConfig` of `collective`."""

from __future__ import annotations

from django.apps import AppConfig


class CollectiveConfig(AppConfig):
    """The app configuration of collective assets (集体资产)."""

    name = "mulin.apps.collective"
    label = "collective"
    verbose_name = "集体资产"

    def ready(self) -> None:
        """Register the app's hooks, voter roll and event handlers with core."""
        from mulin.apps.collective import (
            checks,
            entry_text,
            households,
            motions,
            personal_data,
            policies,
            results,
            tasks,
        )
        from mulin.apps.collective.actions import members, resolutions
        from mulin.apps.collective.imports import import_types
        from mulin.core import events
        from mulin.core.meetings.actions import eligibility
        from mulin.core.meetings.models import Capacity
        from mulin.core.notifications import kinds

        checks.register_checks()
        results.register_results()
        entry_text.register_entry_text()
        motions.register_draft_motion_provider()
        tasks.register_tasks()
        personal_data.register_history()
        policies.register_policies()
        import_types.register_imports()
        kinds.register(members.STAKE_NOTICE)
        eligibility.register_roll_source("stakeholders", Capacity.STAKEHOLDER, resolutions.list_voting_members)
        eligibility.register_household_matcher("collective", households.are_in_same_household)
        events.subscribe(events.ResolutionTookEffect, resolutions.on_resolution_took_effect)
        events.subscribe(events.ResolutionRevoked, resolutions.on_resolution_revoked)
