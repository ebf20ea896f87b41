"""The `AppConfig` of the portal."""

from django.apps import AppConfig


class PortalConfig(AppConfig):
    """门面."""

    name = "mulin.portal"
    label = "portal"
    verbose_name = "门面"

    def ready(self) -> None:
        """Say the commonest mistakes in plain words, and keep the four distances."""
        from mulin.portal import distances, wording  # noqa: PLC0415

        wording.speak_plainly()
        distances.register()
