"""Reading OpenStreetMap tags: the everyday need a place meets, its hours and its step-free access."""

from __future__ import annotations

from collections.abc import Mapping

from mulin.core.places.models import StepFree
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.refusals import Refusal

KEYS = ("amenity", "shop", "leisure", "healthcare", "highway")
_NEEDS_BY_TAG: tuple[tuple[str, str, frozenset[str]], ...] = (  # need, key, values; the first that fits
    ("market", "shop", frozenset({"supermarket", "convenience", "greengrocer", "butcher", "seafood", "grocery"})),
    ("market", "amenity", frozenset({"marketplace"})),
    ("pharmacy", "amenity", frozenset({"pharmacy"})),
    ("pharmacy", "shop", frozenset({"chemist"})),
    ("clinic", "amenity", frozenset({"clinic", "doctors", "hospital"})),
    ("clinic", "healthcare", frozenset({"clinic", "doctor", "centre", "hospital"})),
    ("canteen", "amenity", frozenset({"canteen"})),
    ("service", "amenity", frozenset({"townhall"})),
    ("kindergarten", "amenity", frozenset({"kindergarten", "childcare"})),
    ("school", "amenity", frozenset({"school"})),
    ("activity", "amenity", frozenset({"community_centre", "social_centre"})),
    ("park", "leisure", frozenset({"park", "playground", "pitch", "fitness_station"})),
    ("bus", "highway", frozenset({"bus_stop"})),
    ("library", "amenity", frozenset({"library"})),
    ("toilet", "amenity", frozenset({"toilets"})),
    ("parcel", "amenity", frozenset({"post_office", "parcel_locker"})),
    ("repair", "shop", frozenset({"shoe_repair", "tailor", "locksmith", "repair"})),
)
_NON_RESIDENTIAL = frozenset(
    {"garage", "garages", "shed", "roof", "carport", "hut", "greenhouse", "barn", "ruins", "service"}
)


def get_service_type_from_osm_tags(tags: Mapping[str, str]) -> str:
    """Return the kind of service (need) that OpenStreetMap tags describe; empty if none or if private.

    >>> get_service_type_from_osm_tags({"amenity": "pharmacy"})
    'pharmacy'
    >>> get_service_type_from_osm_tags({"shop": "tailor"})
    'repair'
    >>> get_service_type_from_osm_tags({"shop": "boat"})
    ''
    >>> get_service_type_from_osm_tags({"amenity": "library", "access": "private"})
    ''
    """
    if tags.get("access") in {"private", "no"}:
        return ""
    return next((need for need, key, values in _NEEDS_BY_TAG if tags.get(key) in values), "")


def get_hours_from_osm_tags(tags: Mapping[str, str]) -> str:
    """Return the opening hours in OpenStreetMap tags in short form; empty if absent or too complex."""
    try:
        hours = parse_opening_hours(tags.get("opening_hours", ""))
    except Refusal:
        return ""
    return hours.text if hours else ""


def get_wheelchair_access_from_osm(tags: Mapping[str, str]) -> str:
    """Return the wheelchair access given in OpenStreetMap tags; empty if unknown."""
    step_free_by_tag = {"yes": StepFree.YES.value, "no": StepFree.NO.value}
    return step_free_by_tag.get(tags.get("wheelchair", ""), "")


def is_residential_building(tags: Mapping[str, str]) -> bool:
    """Return whether OpenStreetMap tags describe a building that people may live in."""
    return "building" in tags and tags["building"] not in _NON_RESIDENTIAL
