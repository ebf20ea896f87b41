"""The `AppConfig` of the demo, which production does not install."""

from django.apps import AppConfig
from django.conf import settings


class DemoConfig(AppConfig):
    """The Django app of the demo's start page and tour."""

    name = "mulin.demo"
    label = "demo"
    verbose_name = "演示"

    def ready(self) -> None:
        """Register the job that prints the demo's newspaper."""
        if settings.MULIN_MODE == "demo":
            from mulin.demo import newspaper_issues

            newspaper_issues.register_newspaper_job()
