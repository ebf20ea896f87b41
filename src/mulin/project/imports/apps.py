"""The `AppConfig` of imports."""

from django.apps import AppConfig


class ImportsConfig(AppConfig):
    """The Django app of spreadsheet imports."""

    name = "mulin.project.imports"
    label = "imports"
    verbose_name = "导入"

    def ready(self) -> None:
        """Register the imports' policies, personal data, retention rules and background jobs."""
        from mulin.project.imports import background, personal_data, policies, undo_values  # noqa: PLC0415

        policies.register_policies()
        personal_data.register_personal_data()
        undo_values.register_import_undo_data()
        background.register_import_jobs()
