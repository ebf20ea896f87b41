"""The `AppConfig` of `nearby`."""

from django.apps import AppConfig


class NearbyConfig(AppConfig):
    """The app configuration of the ten-minute walking circle (十分钟生活服务圈)."""

    name = "mulin.apps.nearby"
    label = "nearby"
    verbose_name = "生活圈"

    def ready(self) -> None:
        """Register the app's policies, entry texts, news, checks and jobs."""
        from mulin.apps.nearby import checks, entry_text, news, policies, public_texts, results
        from mulin.apps.nearby.actions import map_files, siting
        from mulin.apps.nearby.imports import import_types

        policies.register_policies()
        results.register_results()
        import_types.register_imports()
        entry_text.register_entry_text()
        news.register_news()
        checks.register_checks()
        siting.register_siting_job()
        map_files.register_map_job()
        public_texts.register_public_texts()
