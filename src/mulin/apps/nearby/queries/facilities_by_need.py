"""A community's facilities listed by need, for pages that have no walking times."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import NamedTuple

from mulin.apps.nearby.queries.canteens_and_errands import FacilityHours, list_current_facilities, list_facility_hours
from mulin.core.dates import to_local_date
from mulin.core.places.models import Facility, Need
from mulin.core.places.queries import get_community_path
from mulin.core.places.walking_network import build_in_force_filter


class NeedFacilities(NamedTuple):
    """A kind of everyday service (need) and the facilities that provide it."""

    need: Need
    openings: list[FacilityHours]


def group_facilities_by_service_type(
    needs: Iterable[Need], facilities: Iterable[Facility], now: datetime
) -> list[NeedFacilities]:
    """Group facilities and their hours by need, in the order of the needs, omitting unmet needs."""
    openings = list_facility_hours(list(facilities), home_path="", now=now)
    offers = []
    for need in needs:
        need_openings = [opening for opening in openings if opening.facility.need == need.code]
        if need_openings:
            offers.append(NeedFacilities(need, need_openings))
    return offers


def list_community_facilities(path: str, now: datetime) -> list[NeedFacilities]:
    """Return all facilities of the community that contains a place, grouped by need."""
    needs = Need.objects.filter(build_in_force_filter(to_local_date(now))).order_by("order", "pk")
    facilities = list_current_facilities(now).filter(place_path__startswith=get_community_path(path))
    return group_facilities_by_service_type(needs, facilities, now)
