"""The `AppConfig` of the demo, which production does not install."""

from types import ModuleType

from django.apps import AppConfig
from django.conf import settings

from mulin.demo.clock import resume_demo_clock


class DemoConfig(AppConfig):
    """The Django app of the demo's clock, start page and tour."""

    name = "mulin.demo"
    label = "demo"
    verbose_name = "演示"

    def __init__(self, app_name: str, app_module: ModuleType | None) -> None:
        """Resume the demo's clock before any model is imported, because a field's default holds on to the function."""
        super().__init__(app_name, app_module)
        resume_demo_clock()

    def ready(self) -> None:
        """Register the job that prints the demo's newspaper."""
        if settings.MULIN_MODE == "demo":
            from mulin.demo import newspaper_issues

            newspaper_issues.register_newspaper_job()
