"""The `AppConfig` of `core.places`."""

from django.apps import AppConfig
from django.db.models.signals import post_migrate


class PlacesConfig(AppConfig):
    """地方."""

    name = "mulin.core.places"
    label = "places"
    verbose_name = "地方"

    def ready(self) -> None:
        """Name the policies of its models; provide the usual needs."""
        from mulin.core.places import needs, policies  # noqa: PLC0415

        policies.register()
        post_migrate.connect(needs.provide, sender=self)
