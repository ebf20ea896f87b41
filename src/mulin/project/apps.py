"""The `AppConfig` of the project."""

from types import ModuleType

from django.apps import AppConfig
from django.core.signals import request_finished
from django.db.models.signals import pre_migrate

from mulin.core.clock import guard_django_clock


class ProjectConfig(AppConfig):
    """The Django app that connects the signal handlers of the whole site."""

    name = "mulin.project"
    label = "project"
    verbose_name = "睦邻"

    def __init__(self, app_name: str, app_module: ModuleType | None) -> None:
        """Guard the clock before any model is imported, because a field's default holds on to the function."""
        super().__init__(app_name, app_module)
        guard_django_clock()

    def ready(self) -> None:
        """Connect the database's signal handlers."""
        from mulin.core.records.standby import close_read_only_connections
        from mulin.operations.moving import schemas

        pre_migrate.connect(schemas.on_pre_migrate)
        request_finished.connect(close_read_only_connections)
