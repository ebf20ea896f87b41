"""The home services available at a place on a given day."""

from __future__ import annotations

from datetime import date

from django.db.models import QuerySet

from mulin.apps.nearby.models import HomeService
from mulin.core.places.queries import list_path_prefixes
from mulin.core.places.walking_network import build_in_force_filter


def list_home_services(path: str, day: date) -> QuerySet[HomeService]:
    """Return the home services that cover a place, or a place above it, on a given day."""
    services = HomeService.objects.filter(build_in_force_filter(day), place_path__in=list_path_prefixes(path))
    return services.order_by("need", "pk")
