"""The `AppConfig` of imports."""

from django.apps import AppConfig


class ImportsConfig(AppConfig):
    """The Django app of spreadsheet imports."""

    name = "mulin.core.imports"
    label = "imports"
    verbose_name = "导入"

    def ready(self) -> None:
        """Register core's own types of import, and the policies, personal data and jobs of all imports."""
        from mulin.core.imports import background, personal_data, policies
        from mulin.core.imports.roll import import_types as resident_types
        from mulin.core.imports.street import import_types as street_types
        from mulin.core.imports.undo import undo_values

        resident_types.register_imports()
        street_types.register_imports()
        policies.register_policies()
        personal_data.register_personal_data()
        undo_values.register_retention()
        background.register_import_jobs()
