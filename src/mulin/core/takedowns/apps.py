"""The `AppConfig` of take-downs."""

from django.apps import AppConfig


class TakedownsConfig(AppConfig):
    """The app that takes down public texts and photos of any other."""

    name = "mulin.core.takedowns"
    label = "takedowns"
    verbose_name = "隐去"

    def ready(self) -> None:
        """Register the policies, entry texts, check and task, and the exceptions of core's own models."""
        from mulin.core.records import sealed_texts
        from mulin.core.takedowns import actions, checks, core_texts, entry_text, erasure, policies, tasks

        policies.register_policies()
        entry_text.register_entry_text()
        checks.register_checks()
        tasks.register_tasks()
        core_texts.register_public_texts()
        erasure.connect_erasure_signals()
        sealed_texts.register_erasure_listener(actions.on_text_erased)
