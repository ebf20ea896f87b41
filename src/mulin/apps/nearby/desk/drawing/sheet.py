"""The community that one request of 标注地图 works on, with its ground and what belongs on it."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from urllib.parse import urlencode

from django.db.models.functions import Length
from django.urls import reverse

from mulin.apps.nearby.desk.drawing.ground import Ground
from mulin.apps.nearby.desk.drawing.scene import Query
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, Kind, Need, Place
from mulin.core.places.walking_network import build_in_force_filter


@dataclass(frozen=True)
class Sheet:
    """`kept_query` is what every address of the page repeats: the community, the picture and the window."""

    viewer: Viewer
    now: datetime
    community: Place
    ground: Ground | None
    kept_query: Query

    def build_url(self, step: str, query: Query | None = None) -> str:
        """Return the address at which a step asks something."""
        return f"{reverse('nearby:draw')}?{urlencode({**self.kept_query, 'step': step, **(query or {})})}"

    @cached_property
    def buildings(self) -> list[Place]:
        """The community's buildings by estate, in the order of their numbers."""
        buildings = Place.objects.standing().filter(kind=Kind.BUILDING, path__startswith=self.community.path)
        buildings = buildings.select_related("parent").defer("shape", "parent__shape")
        # Ordering by length first puts building 2 before building 10.
        return list(gate.filter_visible(buildings.order_by("parent_id", Length("code"), "code"), self.viewer, "list"))

    @cached_property
    def facilities(self) -> list[Facility]:
        """The community's facilities of today."""
        in_force = build_in_force_filter(to_local_date(self.now))
        facilities = Facility.objects.filter(in_force, place_path__startswith=self.community.path).order_by("pk")
        return list(gate.filter_visible(facilities, self.viewer, "list"))

    @cached_property
    def needs(self) -> list[Need]:
        """The kinds of facility, those of the ten-minute circle first."""
        needs = Need.objects.filter(build_in_force_filter(to_local_date(self.now)))
        return list(needs.order_by("-counts", "order", "pk"))
