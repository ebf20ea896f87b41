"""Counts of the adults and households registered at a place."""

from __future__ import annotations

from datetime import date

from django.db.models import Count, Q, QuerySet

from mulin.core.meetings.rules.statutory import ADULT
from mulin.core.people.models import Person
from mulin.core.people.rules.ages import build_under_age_filter
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Kind


def list_adult_residents(path: str, day: date) -> QuerySet[Person]:
    """Return a place's residents who are not known to be minors; for counting only, as it bypasses the gate."""
    residents = Person.objects.filter(build_presence_filter(day), place_path__startswith=path)
    return residents.exclude(build_under_age_filter(ADULT, day))


def count_electorate(path: str, day: date) -> dict[str, int]:
    """Count the adults registered at a place and the flats they live in."""
    door_count = Count("place", distinct=True, filter=Q(place__kind=Kind.DOOR))
    return list_adult_residents(path, day).aggregate(adults=Count("pk"), households=door_count)
