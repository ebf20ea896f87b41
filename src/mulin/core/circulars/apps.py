"""The `AppConfig` of `core.circulars`."""

from __future__ import annotations

from django.apps import AppConfig


class CircularsConfig(AppConfig):
    """The app configuration of circulars (街道下发)."""

    name = "mulin.core.circulars"
    label = "circulars"
    verbose_name = "街道下发"

    def ready(self) -> None:
        """Register the policies, tasks, retention periods, the column of 各社区 and the job that sends reminders."""
        from mulin.core.circulars import community_figures, policies, retention, tasks
        from mulin.core.circulars.actions import reminders

        policies.register_policies()
        tasks.register_tasks()
        retention.register_retention()
        community_figures.register_figures()
        reminders.register_reminder_job()
