"""The `AppConfig` of the project, for its commands and the demo's templates."""

from django.apps import AppConfig
from django.conf import settings
from django.core.signals import request_finished
from django.db.models.signals import pre_migrate


class ProjectConfig(AppConfig):
    """The Django app that holds the settings, the commands and the demo."""

    name = "mulin.project"
    label = "project"
    verbose_name = "睦邻"

    def ready(self) -> None:
        """Register the nightly jobs, the operator's tasks and the database signal handlers."""
        from mulin.core.records.standby import close_read_only_connections  # noqa: PLC0415
        from mulin.project import nightly  # noqa: PLC0415
        from mulin.project.backup import schedule  # noqa: PLC0415
        from mulin.project.moving import schemas  # noqa: PLC0415
        from mulin.project.upkeep import tasks  # noqa: PLC0415

        nightly.register_nightly_jobs()
        schedule.register_backup_jobs()
        tasks.register_tasks()
        pre_migrate.connect(schemas.on_pre_migrate)
        request_finished.connect(close_read_only_connections)
        if settings.MULIN_MODE == "demo":
            from mulin.project.demo import newspaper_issues  # noqa: PLC0415

            newspaper_issues.register_newspaper_job()
