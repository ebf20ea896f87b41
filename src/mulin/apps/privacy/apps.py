"""The `AppConfig` of `privacy`."""

from django.apps import AppConfig


class PrivacyConfig(AppConfig):
    """The app configuration of personal information protection (个人信息保护)."""

    name = "mulin.apps.privacy"
    label = "privacy"
    verbose_name = "个人信息保护"

    def ready(self) -> None:
        """Register the app's retention rule, tasks and policy."""
        from mulin.apps.privacy import policies, retention, tasks

        retention.register_retention()
        tasks.register_tasks()
        policies.register_policies()
