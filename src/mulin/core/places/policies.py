"""Permissions for places: doors are for staff; buildings and above, grids, ways and facilities are public."""

from __future__ import annotations

from django.db.models import QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, Grid, Kind, MapPicture, Place, PlaceChange, WayEdit


class PlacePolicy:
    """The access policy for places: buildings and above are public, and doors need `people.read`."""

    def visible(self, rows: QuerySet[Place], viewer: Viewer, purpose: str) -> QuerySet[Place]:
        """Filter places to the public ones and the doors whose residents the viewer may read."""
        return rows.exclude(kind=Kind.DOOR) | rows.filter(viewer.build_scope_filter("people.read", "path"))

    def may(self, viewer: Viewer, verb: str, row: Place) -> bool:
        """Allow reading a visible place, and changes to holders of `places.edit` there."""
        if verb == "read":
            return row.kind != Kind.DOOR or viewer.can("people.read", row.path)
        return viewer.can("places.edit", row.path)


def register_policies() -> None:
    gate.register(Place, PlacePolicy())
    gate.register(PlaceChange, gate.PermissionPolicy("places.edit", "place__path"))
    gate.register(Grid, gate.PublicPolicy("places.edit"))
    gate.register(Facility, gate.PublicPolicy("map.edit"))
    gate.register(MapPicture, gate.PermissionPolicy("map.edit"))
    gate.register(WayEdit, gate.PublicPolicy("map.edit"))
