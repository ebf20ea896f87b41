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
            results,
            search,
            tasks,
            visit_findings,
        )
        from mulin.apps.diary.actions import listed_visits, recordings
        from mulin.core import events
        from mulin.core.worklog.signals import findings_wanted

        policies.register_policies()
        search.register_search()
        profile.register_profile()
        results.register_results()
        checks.register_checks()
        tasks.register_tasks()
        recordings.register_audio_conversion_job()
        findings_wanted.connect(visit_findings.map_note_findings)
        events.subscribe(events.HomeVisitNoted, listed_visits.on_home_visit_noted)
