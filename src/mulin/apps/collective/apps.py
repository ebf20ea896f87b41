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
        from mulin.apps.collective import checks, entry_text, households, motions, news, owed, personal_data, policies  # noqa: PLC0415
        from mulin.apps.collective.actions import deciding  # noqa: PLC0415
        from mulin.core import events  # noqa: PLC0415
        from mulin.core.meetings.actions import eligibility  # noqa: PLC0415
        from mulin.core.meetings.models import Capacity  # noqa: PLC0415

        checks.register()
        entry_text.register()
        motions.register()
        news.register()
        owed.register()
        personal_data.register()
        policies.register()
        eligibility.register_roll_source("stakeholders", Capacity.STAKEHOLDER, deciding.adults)
        eligibility.register_household_matcher("collective", households.share_household)
        events.subscribe(events.ResolutionTookEffect, deciding.on_took_effect)
        events.subscribe(events.ResolutionRevoked, deciding.on_revoked)
