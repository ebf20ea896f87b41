"""The `AppConfig` of `privacy`."""

from django.apps import AppConfig


class PrivacyConfig(AppConfig):
    """个人信息保护."""

    name = "mulin.apps.privacy"
    label = "privacy"
    verbose_name = "个人信息保护"

    def ready(self) -> None:
        """Name the policy, the tasks, and how long sheets are kept."""
        from mulin.apps.privacy import owed, policies, retention  # noqa: PLC0415

        retention.register()
        owed.register()
        policies.register()
