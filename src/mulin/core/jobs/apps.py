"""The `AppConfig` of `core.jobs`."""

from django.apps import AppConfig


class JobsConfig(AppConfig):
    """The app of background jobs (后台任务)."""

    name = "mulin.core.jobs"
    label = "jobs"
    verbose_name = "后台任务"

    def ready(self) -> None:
        """Register the access policy of jobs."""
        from mulin.core.jobs import policies

        policies.register_policies()
