"""The public summary of help requests without a helper: service and community, never who asked or why."""

from __future__ import annotations

from collections import Counter
from typing import NamedTuple

from mulin.apps.timebank.models import Help, Service
from mulin.core.places.queries import get_community_path, get_community_title


class ServiceDemand(NamedTuple):
    """The number of open requests for one service in one community."""

    path: str
    service: str
    requests: int

    @property
    def key(self) -> str:
        """Return the value that the volunteering button submits for this demand."""
        return f"{self.path}{self.service}"

    @property
    def title(self) -> str:
        """Return the label of the requested service."""
        return str(Service(self.service).label)

    @property
    def community(self) -> str:
        """Return the name of the community where the service is wanted."""
        return get_community_title(self.path)


def list_unmet_requests(home: str = "") -> list[ServiceDemand]:
    """Return the open requests by community and service: the `home` community first, then the longest waiting."""
    unmet = Help.objects.filter(state=Help.State.ASKED, helper=None, service__in=Service.values)
    places_and_services = unmet.order_by("asked_at", "pk").values_list("place_path", "service")
    request_counts = Counter((get_community_path(path), service) for path, service in places_and_services)

    demands = [ServiceDemand(path, service, count) for (path, service), count in request_counts.items()]
    return sorted(demands, key=lambda demand: demand.path != home)  # False sorts first; the rest keep their order
