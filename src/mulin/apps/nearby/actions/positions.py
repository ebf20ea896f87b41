"""Putting a building or a facility on the map, moving it, and taking it off."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.db import transaction

from mulin.apps.nearby.actions.facilities import EDITABLE_FIELDS, MAP_EDIT_PERMISSION, FacilityDetails, update_facility
from mulin.apps.nearby.rules.points import Point
from mulin.core.gate import Viewer
from mulin.core.places import walking_network
from mulin.core.places.actions import validate_coordinates
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.permission import require_permission_at


def set_building_position(*, building: Place, point: Point | None, by: Viewer, now: datetime) -> None:
    """Set or clear a building's coordinates; this base data has no thread, so no entry is written."""
    require_permission_at(by, MAP_EDIT_PERMISSION, building.path)
    lon, lat = point or (None, None)
    validate_coordinates(lat, lon)
    with transaction.atomic():
        Place.objects.filter(pk=building.pk, kind=Kind.BUILDING).update(lon_e7=lon, lat_e7=lat)
        walking_network.invalidate_walking_map()


def set_facility_position(*, facility: Facility, point: Point | None, by: Viewer, now: datetime) -> None:
    """Set or clear a facility's coordinates, leaving its other details unchanged."""
    lon, lat = point or (None, None)
    stored_facility = Facility.objects.get(pk=facility.pk)
    details = FacilityDetails(**{name: getattr(stored_facility, name) for name in EDITABLE_FIELDS})
    update_facility(facility=stored_facility, said=replace(details, lon_e7=lon, lat_e7=lat), by=by, now=now)
