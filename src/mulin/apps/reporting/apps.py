"""The `AppConfig` of `reporting`."""

from django.apps import AppConfig


class ReportingConfig(AppConfig):
    """The app configuration of mandatory reports (强制报告)."""

    name = "mulin.apps.reporting"
    label = "reporting"
    verbose_name = "强制报告"

    def ready(self) -> None:
        """Register the app's task, job and policy."""
        from mulin.apps.reporting import alerts, policies, tasks

        tasks.register_tasks()
        alerts.register_alert_job()
        policies.register_policies()
