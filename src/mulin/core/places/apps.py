"""The `AppConfig` of `core.places`."""

from django.apps import AppConfig
from django.db.models.signals import post_migrate


class PlacesConfig(AppConfig):
    """The app of places (地方): the place tree, grids, facilities and the walking network."""

    name = "mulin.core.places"
    label = "places"
    verbose_name = "地方"

    def ready(self) -> None:
        """Register the access policies and how lists name places, and seed the everyday needs after migrations."""
        from mulin.core.places import naming, needs, policies
        from mulin.core.workbench.columns import name_instances

        policies.register_policies()
        name_instances.register(self.get_model("Place"), naming.name_places_in_list)
        post_migrate.connect(needs.seed_default_needs, sender=self)
