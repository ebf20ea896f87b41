"""Queries for residents' most common questions: canteen hours and the papers an errand needs."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime

from django.db.models import QuerySet
from django.utils import timezone

from mulin.apps.nearby.models import Errand
from mulin.apps.nearby.queries.walking_times import is_facility_open, is_public_holiday
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.places.models import Facility
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import get_community_title
from mulin.core.places.walking_network import build_in_force_filter

CANTEEN = "canteen"


@dataclass(frozen=True)
class FacilityHours:
    """A facility with its opening hours in words; `is_open` is None where the hours are unknown."""

    facility: Facility
    community: str
    hours: str
    is_open: bool | None
    in_own_community: bool  # whether it lies in the resident's own community


@dataclass(frozen=True)
class ErrandPapers:
    """An errand, and the service counters that ask for exactly these documents."""

    title: str
    to_bring: tuple[str, ...]
    counters: list[FacilityHours] = field(default_factory=list)


def list_current_facilities(now: datetime) -> QuerySet[Facility]:
    """Return the publicly visible facilities that exist today."""
    facilities = Facility.objects.filter(build_in_force_filter(to_local_date(now)))
    return gate.filter_visible(facilities, ANONYMOUS, "list")


def list_facility_hours(facilities: list[Facility], home_path: str, now: datetime) -> list[FacilityHours]:
    """Return facilities with their hours, those of the resident's own community first."""
    local_now = timezone.localtime(now)
    is_holiday = is_public_holiday(local_now)

    openings = [
        FacilityHours(
            facility=facility,
            community=get_community_title(facility.place_path),
            hours=describe_opening_hours(parse_opening_hours(facility.hours)),
            is_open=is_facility_open(facility, local_now, holiday=is_holiday),
            in_own_community=bool(home_path) and facility.place_path.startswith(home_path),
        )
        for facility in facilities
    ]
    return sorted(
        openings, key=lambda opening: (not opening.in_own_community, opening.facility.place_path, opening.facility.pk)
    )


def list_canteens(home: str, now: datetime) -> list[FacilityHours]:
    """Return all canteens with their hours; `home` is the path of the community to list first, or empty."""
    return list_facility_hours(list(list_current_facilities(now).filter(need=CANTEEN)), home, now)


def list_documents_needed_for_errands(home: str, now: datetime) -> list[ErrandPapers]:
    """Return each errand with the documents to bring, once per distinct list that service counters ask for."""
    errands_by_facility: dict[Facility, list[Errand]] = {}
    for errand in Errand.objects.filter(facility__in=list_current_facilities(now)).select_related("facility"):
        errands_by_facility.setdefault(errand.facility, []).append(errand)

    errand_papers: dict[tuple[str, tuple[str, ...]], ErrandPapers] = {}
    for counter in list_facility_hours(list(errands_by_facility), home, now):
        for errand in errands_by_facility[counter.facility]:
            to_bring = tuple(errand.to_bring)
            papers = errand_papers.setdefault((errand.title, to_bring), ErrandPapers(errand.title, to_bring))
            papers.counters.append(counter)

    return list(errand_papers.values())
