"""The `AppConfig` of `core.places`."""

from typing import Any

from django.apps import AppConfig
from django.apps.registry import Apps
from django.core.exceptions import FieldDoesNotExist
from django.db.models.signals import post_migrate


def _relabel_places(*, using: str, apps: Apps | None = None, **_signal: Any) -> None:
    from mulin.core.places.models import Place

    if apps is None:  # a flush, which leaves no places
        return
    try:
        apps.get_model("places", "Place")._meta.get_field("ended_on")
    except LookupError, FieldDoesNotExist:  # migrated to an earlier state
        return
    Place.objects.using(using).relabel()


class PlacesConfig(AppConfig):
    """The app of places (地方): the place tree, grids, facilities and the walking network."""

    name = "mulin.core.places"
    label = "places"
    verbose_name = "地方"

    def ready(self) -> None:
        """Register policies and texts; after migrations, seed the everyday needs and update the labels."""
        from mulin.core.places import change_log, labels, needs, policies
        from mulin.core.workbench.row_cells import find_fuller_label

        policies.register_policies()
        change_log.register_entry_texts()
        find_fuller_label.register(self.get_model("Place"), labels.find_label_with_community)
        post_migrate.connect(_relabel_places, sender=self)
        post_migrate.connect(needs.seed_default_needs, sender=self)
