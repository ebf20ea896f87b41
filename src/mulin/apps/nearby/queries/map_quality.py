"""Gaps and contradictions in the map data, as a list to work through."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, timedelta

from django.db.models import Q, QuerySet

from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.walking_network import WalkingMap, build_in_force_filter

RECHECK_AFTER = timedelta(days=365)


@dataclass(frozen=True)
class MapFault:
    """A problem in the map data; `path` (a building) or `facility` says where to fix it."""

    reason: str
    path: str = ""
    facility: Facility | None = None


def list_buildings_without_coordinates(viewer: Viewer) -> QuerySet[Place]:
    """Return the viewer's buildings that have no coordinates."""
    return (
        Place.objects.standing()
        .filter(viewer.build_scope_filter("map.edit", "path"), kind=Kind.BUILDING, lat_e7=None)
        .order_by("path")
    )


def list_disconnected_places(walking_map: WalkingMap, viewer: Viewer) -> list[MapFault]:
    """Return the buildings and facilities that no mapped path leads to, with the engine's reason."""
    # `doors` and `places` are the buildings and the facilities as points on the network, in the same order.
    building_faults = [MapFault(reason, walking_map.buildings[index]) for index, reason in walking_map.doors.report()]
    facilities = [(walking_map.facilities[index], reason) for index, reason in walking_map.places.report()]

    faults = [fault for fault in building_faults if viewer.can("map.edit", fault.path)]
    faults += [
        MapFault(reason, facility=facility)
        for facility, reason in facilities
        if viewer.can("map.edit", facility.place_path)
    ]
    return faults


def list_unapplied_map_corrections(walking_map: WalkingMap, viewer: Viewer) -> list[MapFault]:
    """Return the map corrections that had no effect because they lie too far from any path."""
    corrections_with_outcomes = zip(walking_map.edits, walking_map.net.outcomes, strict=True)
    return [
        MapFault(outcome.sentence, correction.place_path)
        for correction, outcome in corrections_with_outcomes
        if not outcome.applied and viewer.can("map.edit", correction.place_path)
    ]


def list_facilities_without_coordinates(viewer: Viewer, today: date) -> QuerySet[Facility]:
    """Return the viewer's current facilities that have no coordinates."""
    facilities = Facility.objects.filter(
        build_in_force_filter(today), viewer.build_scope_filter("map.edit"), lat_e7=None
    )
    return facilities.order_by("place_path", "need", "pk")


def list_facilities_to_check(viewer: Viewer, today: date) -> QuerySet[Facility]:
    """Return the facilities with unknown hours or step-free access, or not checked for a year."""
    check_overdue = Q(checked_on=None) | Q(checked_on__lt=today - RECHECK_AFTER)
    facilities = Facility.objects.filter(build_in_force_filter(today)).filter(viewer.build_scope_filter("map.edit"))
    return facilities.filter(Q(hours="") | Q(step_free="") | check_overdue).order_by("place_path", "need", "pk")
