"""The `AppConfig` of `diary`."""

from django.apps import AppConfig


class DiaryConfig(AppConfig):
    """App configuration of the workers' diary (民情日记)."""

    name = "mulin.apps.diary"
    label = "diary"
    verbose_name = "民情日记"

    def ready(self) -> None:
        """Register the policy, search, the nightly check and tasks."""
        from mulin.apps.diary import (
            checks,
            policies,
            profile,
            search,
            tasks,
        )
        from mulin.apps.diary.actions import listed_visits, recordings
        from mulin.core import events

        policies.register_policies()
        search.register_search()
        profile.register_profile()
        checks.register_checks()
        tasks.register_tasks()
        recordings.register_audio_conversion_job()
        events.subscribe(events.HomeVisitNoted, listed_visits.on_home_visit_noted)
