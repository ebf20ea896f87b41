"""The `AppConfig` of imports."""

from django.apps import AppConfig


class ImportsConfig(AppConfig):
    """Lists that are brought in."""

    name = "mulin.project.imports"
    label = "imports"
    verbose_name = "导入"

    def ready(self) -> None:
        """Say who sees imports, what they hold about people and for how long, and what runs in the background."""
        from mulin.project.imports import background, kept, personal_data, policies  # noqa: PLC0415

        policies.register()
        personal_data.register()
        kept.register()
        background.register()
